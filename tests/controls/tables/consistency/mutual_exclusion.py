"""The controls of `chapters/consistency/mutual_exclusion.ipynb`."""

from distlib.consistency.leader_election import MUTEX_RULES
from distlib.consistency.leader_election.classic_elections import BullyProcess, RingProcess
from distlib.consistency.leader_election.mutual_exclusion import RicartAgrawala, TokenRingProcess, Voter, VotingProcess
from distlib.node import SetTimer
from tests.controls.mistakes import Edit, Patch, Swap


class ModestProcess(RingProcess):
    """Forwards a lower ID instead of its own, unless it has already taken part."""

    def on_election(self, source, candidate):
        return super().on_election(source, candidate) if self.participant else self._forward(candidate)


class ImpatientBully(BullyProcess):
    """Waits for an answer for less than the longest round trip."""

    def _call_election(self):
        node, effects = super()._call_election()
        return node, tuple(SetTimer(each.name, 1.9) if isinstance(each, SetTimer) else each for each in effects)


CONTROLS = {
    "asks-twice": [
        Patch(RicartAgrawala.release, "replace(self, deferred=frozenset())", "self", breaks="mutual exclusion"),
        Patch(RicartAgrawala.on_timer, ", *node._schedule()", ",", breaks="every request is granted"),
        Patch(RicartAgrawala.on_timer, "self.waits_seconds[1:]", "self.waits_seconds", breaks="requests run out"),
    ],
    "one-voter": [
        Patch(Voter.on_exit, "node.queue[:1]", "node.queue", breaks="mutual exclusion"),
        Patch(Voter.on_exit, "self.queue[1:]", "self.queue[1:2]", breaks="every request is granted"),
    ],
    "ricart-agrawala": [
        Swap("RicartAgrawala", MUTEX_RULES["advance the clock on a request"], breaks="mutual exclusion"),
        Patch(RicartAgrawala.acquire, "self.clock + 1", "self.clock", breaks="mutual exclusion"),
        Swap("RicartAgrawala", MUTEX_RULES["defer while holding the lock"], breaks="mutual exclusion"),
        Swap("RicartAgrawala", MUTEX_RULES["break ties by ID"], breaks="mutual exclusion"),
        Patch(RicartAgrawala.on_reply, "if node.missing", "if len(node.missing) > 1", breaks="mutual exclusion"),
        Swap("RicartAgrawala", MUTEX_RULES["send the deferred replies"], breaks="every request is granted"),
    ],
    "central-server": [
        Patch(Voter.on_request, "() if self.queue else ", "", breaks="mutual exclusion"),
    ],
    "token-ring": [
        Patch(TokenRingProcess.on_token, "self._enter()", "self._enter()[0].release()", breaks="mutual exclusion"),
    ],
    "maekawa": [
        Patch(VotingProcess.on_reply, "if node.missing", "if len(node.missing) > 1", breaks="mutual exclusion"),
    ],
    "ring-election": [
        Swap("RingProcess", ModestProcess, breaks="highest wins"),
        Patch(RingProcess.on_election, "candidate == self.number", "candidate >= self.number", breaks="highest wins"),
    ],
    "bully": [
        Swap("BullyProcess", ImpatientBully, breaks="one leader"),
    ],
    "bully-crash": [
        Patch(BullyProcess.on_election, "(Send(source, Answer()), *effects)", "effects", breaks="highest leads"),
        Patch(BullyProcess.on_timer, "self._call_election()", "(self, ())", breaks="successor chosen"),
        Patch(BullyProcess.on_timer, "self._call_election()", "self._win()", breaks="highest leads"),
    ],
    "timestamp-order": [
        Patch(RicartAgrawala.on_request, "max(self.clock, timestamp)", "timestamp", breaks="mutual exclusion"),
        Patch(RicartAgrawala.release, "replace(self, deferred=frozenset())", "self", breaks="mutual exclusion"),
    ],
    "central-server-five": [
        Patch(Voter.on_exit, "node.queue[:1]", "node.queue", breaks="mutual exclusion"),
        Patch(Voter.on_exit, "self.queue[1:]", "self.queue[1:2]", breaks="every request is granted"),
    ],
    "token-ring-five": [
        Patch(TokenRingProcess.on_token, "self.release()", "(self, ())", breaks="every request is granted"),
    ],
    "maekawa-nine": [
        Patch(Voter.on_exit, "node.queue[:1]", "self.queue[:1]", breaks="mutual exclusion"),
        Patch(VotingProcess.release, "self.peers", "self.peers[:1]", breaks="every request is granted"),
    ],
    "ring-seven": [
        Patch(RingProcess.on_election, " and self.participant", "", breaks="all decide"),
        Patch(RingProcess.on_coordinator, "leader == self.number", "False", breaks="all decide"),
    ],
}

EDITS = {
    "p3 leads again if p3 recovers between elections": [Edit("if saved:", "if False:")],
    "p3 leads again if p2 recovers between elections": [Edit(', CancelTimer("coordinator"))', ",)")],
}
