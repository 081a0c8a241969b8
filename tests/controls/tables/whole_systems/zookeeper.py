"""The controls of `chapters/whole_systems/zookeeper.ipynb`."""

from tests.controls.mistakes import Edit, Without

RANK = "(synced, len(log), log)"

CONTROLS = {
    "lock": [
        Edit("if ahead else self.hold()", "if False else self.hold()", breaks="one live holder"),
        Without("Leader.on_start: set timer", breaks="c2 finishes"),
        Edit("if server == self.name else []", 'if self.name == "leader" else []', breaks="one live holder"),
    ],
    "sync": [
        Edit("return self.to_leader(Sync(client))", "return self.on_sync(None, client)", breaks="fresh"),
    ],
    "lock-three": [
        Edit('return self.call("list", "/lock")', "return self.hold()", breaks="holder is first"),
        Edit("if result is None else (self, ())", "if False else (self, ())", breaks="all done"),
    ],
    "pings": [
        Edit("return self.to_leader(Ping(client))", "return self, ()", breaks="sessions last"),
        Without("Leader.on_ping: set timer", breaks="sessions last"),
    ],
    "new-leader": [
        Edit("max(replies.values())[-1]", "self.log", breaks="nothing lost"),
        Edit(RANK, "(synced, -len(log), log)", breaks="nothing lost"),
    ],
    "restart": [
        Edit("sent.zxid != self.zxid_at(len(self.log) + 1)", "False", breaks="one holder"),
    ],
    "zab-stress": [
        # Without its epoch, a zxid lets an acknowledgement from an earlier epoch count.
        Edit("return self.epoch, position", "return position", breaks="nothing lost"),
        Edit('"discovering": AckEpoch,', '"discovering": AckEpoch | Forward,', breaks="one log per epoch"),
        Edit("if ack >= oldest]", "if ack >= oldest] * 3", breaks="nothing lost"),
        Edit("self.proposals[0]", "self.proposals[-1]", breaks="follows log"),
        Edit(RANK, "(0, len(log), log)", breaks="nothing lost"),
        Edit(RANK, "(-synced, len(log), log)", breaks="nothing lost"),
        Edit("if not self.is_majority(replies):", "if len(replies) < 2:", breaks="promises made"),
        Edit("if not self.is_majority(node.replies):", "if False:", breaks="nothing lost"),
        Edit("if epoch <= self.epoch:", "if False:", breaks="promises kept"),
        Edit("return not isinstance(sent, NewEpoch)", "return False", breaks="promises kept"),
        Edit('leader == self.name else "joining"', "leader == self.name else self.phase", breaks="promises kept"),
        Edit("synced=self.epoch, log=log", "log=log", breaks="caught up"),
        Edit("and sent.epoch != self.epoch", "and False", breaks="promises made"),
        Edit("phase=phase, replies=Map())", "phase=phase)", breaks="raises TypeError"),
        Edit("(Save(node.disk()), *effects)", "(*effects, Save(node.disk()))", breaks="promises made"),
        Edit("max(self.elected_in, self.epoch + 1)", "self.synced + 1", breaks="caught up"),
    ],
    "clients": [
        # A leader that has missed the next epoch would then go on proposing writes forever.
        Edit(" and not has_stalled", "", breaks="all served", is_rare=True),
        Edit("2 * len(replies) > 1 +", "2 * len(replies) >= 1 +", breaks="nothing lost"),
        Edit(', leader=None, phase="joining")', ', phase="following")', breaks="reads advance"),
        Edit('"joining": NewLeader', '"joining": Request | NewLeader', breaks="reads advance"),
        Edit("isinstance(send.message, Notify)", "True", breaks="unique names"),
        Edit('"following": Request | Propose', '"following": Propose', breaks="all served"),
        Edit(
            "(Send(self.leader, sent),)",
            "() if isinstance(sent, Forward) else (Send(self.leader, sent),)",
            breaks="all served",
        ),
        Edit("node.announce(UpToDate(epoch))", "node.to_leader(UpToDate(epoch))", breaks="all served"),
    ],
}
