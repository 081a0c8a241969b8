"""Ask which replies the Ricart-Agrawala algorithm defers, and in which order its processes enter."""

from __future__ import annotations

from collections.abc import Mapping
from random import Random

from book.question_bank.markdown import bullets, table
from book.question_bank.marking import Scheme
from distlib.consistency.leader_election.mutual_exclusion import RicartAgrawala
from distlib.node import Send, Step

SCHEME = Scheme(
    8,
    {
        "(a) Every process's deferred replies, or one mark if only one process is wrong": 2,
        "(b) The order of entry": 1,
        "(c) The number of messages": 1,
        "(d) Exactly the processes that enter, with the reason that entering needs every reply": 1,
    },
)


class Run:
    """The chapter's processes, once the waiting processes' concurrent requests have all arrived."""

    def __init__(self, names: list[str], holder: str, timestamps: Mapping[str, int]) -> None:
        self.processes = {
            name: RicartAgrawala(
                name,
                tuple(peer for peer in names if peer != name),
                state="held" if name == holder else "released",
                clock=timestamps.get(name, 1) - 1,
            )
            for name in names
        }
        self.in_flight: list[tuple[str, Send]] = []
        self.messages = 0
        for name in timestamps:
            self._take(name, self.processes[name].on_timer("request"))
        self._deliver_all()

    def finish(self, crashed: str = "") -> list[str]:
        """Let each holder exit in turn, and return the processes that enter. A crashed process takes no more steps."""
        self.processes.pop(crashed, None)
        holders = []
        while holder := next((name for name, process in self.processes.items() if process.state == "held"), None):
            holders.append(holder)
            self._take(holder, self.processes[holder].on_timer("exit"))
            self._deliver_all()
        return holders[1:]

    def _take(self, name: str, step: Step[RicartAgrawala]) -> None:
        self.processes[name], effects = step
        self.in_flight += [(name, effect) for effect in effects if isinstance(effect, Send)]

    def _deliver_all(self) -> None:
        while self.in_flight:
            sender, send = self.in_flight.pop(0)
            self.messages += 1
            if send.target in self.processes:
                self._take(send.target, self.processes[send.target].on_message(sender, send.message))


def draw(chance: Random) -> tuple[str, str]:
    """Ask for the run. Two of the four requests tie, and the order of entry isn't that of the IDs."""
    names = [f"p{number}" for number in range(1, chance.randint(6, 7) + 1)]
    while True:
        holder, *waiting = chance.sample(names, 5)
        timestamps = {name: chance.randint(2, 9) for name in sorted(waiting)}
        run = Run(names, holder, timestamps)
        deferred = {name: ", ".join(sorted(process.deferred)) or "none" for name, process in run.processes.items()}
        order = run.finish()
        if len({*timestamps.values()}) == 3 and order not in (sorted(order), sorted(order, reverse=True)):
            break
    crashed = chance.choice(order[1:])
    survivors = Run(names, holder, timestamps).finish(crashed)
    question = (
        f"The processes p1 to {names[-1]} share a lock by the Ricart\N{EN DASH}Agrawala algorithm, and the lower ID "
        f"wins a tie. While {holder} holds the lock, four processes request it concurrently, with the timestamps "
        f"below. Every request arrives before {holder} exits, and no process makes another request.\n\n"
        + table(["Process", *timestamps], [["Timestamp", *timestamps.values()]])
        + "\n\n"
        + bullets(
            [
                f"(a) Just before {holder} exits, whose requests has each process deferred?",
                "(b) In which order do the four processes enter?",
                "(c) How many messages do their four entries cost in all?",
                f"(d) Suppose that {crashed} crashes just before {holder} exits, and never recovers. All its earlier "
                "messages arrive. Which processes still enter? Explain why.",
            ]
        )
    )
    blocked = [name for name in order if name not in (*survivors, crashed)]
    fate = f"but {' and '.join(blocked)} will wait forever for its reply" if blocked else "so it blocks no process"
    lines = [
        f"(b) They enter in the order of their pairs: **{', '.join(order)}**.",
        f"(c) Each entry costs {len(names) - 1} requests and as many replies, which makes **{run.messages}** messages.",
        f"(d) **{', '.join(survivors)}** will enter. A process needs a reply from every other process. {crashed} has "
        f"already replied to every request with a lower pair than its own, {fate}.",
    ]
    return question, (
        "(a) The holder defers every request, and a waiting process defers those with a higher pair (timestamp, ID) "
        "than its own. The other processes reply immediately.\n\n"
        f"{table(['Process', *deferred], [['Defers', *deferred.values()]])}\n\n{bullets(lines)}"
    )
