"""etcd on loopback: a cluster of members that talk to each other through proxies.

Theory of operation
-------------------
Members talk over long-lived HTTP streams. The member that *receives* opens a stream, at the address that the sender
advertises, so what member i says to member j runs from i's address to j. In front of each address stands a proxy. The
delay on what comes out of it is the delay of all that its member says to the others; and since a stream's opener names
itself in a header, one receiver can be told from another, and any pair can be cut.

A client talks JSON to a member's gateway, without a proxy: put, range, lease and so on. Keys and values travel as
base64. It was tried with etcd 3.4 and 3.5.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import subprocess
import time
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import AbstractContextManager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, Self

import httpx

from distlib.node import Complete, Invoke
from distlib.systems.proxy import Proxy
from distlib.systems.server import LOOPBACK, Server, data_folder, free_ports, program, wait_until

__all__ = ["Etcd", "EtcdCluster", "Status", "what_clients_see"]

_HEADER = "X-Server-From"


@dataclass(frozen=True)
class Status:
    """What a member says: its number, and that of the leader it knows (0 for none)."""

    member: int
    leader: int


class Etcd(Server):
    """One member of a cluster; :class:`EtcdCluster` makes them."""

    def __init__(self, name: str, command: Sequence[str], folder: Path, client_port: int) -> None:
        self.url = f"http://{LOOPBACK}:{client_port}"
        super().__init__(name, command, log=folder / f"{name}.log", is_ready=self._answers)

    def client(self, timeout_seconds: float = 5.0) -> httpx.Client:
        """Return a new connection to this member's gateway."""
        # Nothing is encrypted on loopback; to load the certificates would take longer than most calls.
        return httpx.Client(base_url=self.url, timeout=timeout_seconds, trust_env=False, verify=False)

    def status(self) -> Status:
        """Return what the member says of itself."""
        with self.client(1.0) as client:
            said = _answer(client.post("/v3/maintenance/status", json={}))
        return Status(member=int(said["header"]["member_id"]), leader=int(said.get("leader", 0)))

    def put(self, key: str, value: str, client: httpx.Client | None = None) -> None:
        """Write a value; returns when the cluster has committed it.

        If that was not acknowledged, it is an `httpx.HTTPError`, and the value may have been written all the same.
        """
        with contextlib.ExitStack() as stack:
            client = client or stack.enter_context(self.client())
            _answer(client.post("/v3/kv/put", json={"key": _encoded(key), "value": _encoded(value)}))

    def get(self, key: str, client: httpx.Client | None = None, *, serializable: bool = False) -> str | None:
        """Return the value of a key, or None if it has none.

        With `serializable` the member answers from what it has, without asking whether that is the newest.
        """
        with contextlib.ExitStack() as stack:
            client = client or stack.enter_context(self.client())
            said = _answer(client.post("/v3/kv/range", json={"key": _encoded(key), "serializable": serializable}))
        values = said.get("kvs", [])
        return base64.b64decode(values[0].get("value", "")).decode() if values else None

    def save_snapshot(self) -> Path:
        """Write all that this member has committed to a file, also if no majority is left, and return its path."""
        path = data_folder("etcd-snapshot-") / "snapshot.db"
        _run("etcdctl", f"--endpoints={self.url}", "snapshot", "save", str(path))
        return path

    def _answers(self) -> bool:
        # A member that has no leader yet answers this, too.
        with contextlib.suppress(httpx.HTTPError):
            self.status()
            return True
        return False


class EtcdCluster(AbstractContextManager["EtcdCluster"]):
    """Members `m1`, `m2` … of one cluster, with a proxy in front of what each says to the others.

    A leader shows that it is there every `heartbeat_ms`. Before a follower stands for election it waits for a time that
    etcd draws from [election, 2 election). The members begin with the `snapshot` that one of another cluster has saved.
    """

    def __init__(
        self, member_count: int = 3, *, heartbeat_ms: int = 100, election_ms: int = 1000, snapshot: Path | None = None
    ) -> None:
        if member_count < 1:
            raise ValueError(f"`member_count` must be at least 1, got {member_count}")
        if heartbeat_ms < 1:
            raise ValueError(f"`heartbeat_ms` must be at least 1, got {heartbeat_ms}")
        if election_ms < 5 * heartbeat_ms:
            raise ValueError(f"`election_ms` must be at least 5 heartbeats = {5 * heartbeat_ms}, got {election_ms}")
        self.heartbeat_ms, self.election_ms = heartbeat_ms, election_ms
        folder = data_folder("etcd-", in_memory=True)  # a forced write costs no disk
        names = [f"m{number}" for number in range(1, member_count + 1)]
        ports = free_ports(3 * member_count)  # in one call, because two calls may return the same port
        own, client, advertised = (dict(zip(names, ports[start::3], strict=True)) for start in range(3))
        self._numbers: dict[int, str] = {}
        self.proxies: dict[str, Proxy] = {}
        peers = ",".join(f"{name}=http://{LOOPBACK}:{advertised[name]}" for name in names)
        self.members: dict[str, Etcd] = {}
        for name in names:
            options: dict[str, Any] = {
                "name": name, "data-dir": folder / name, "listen-peer-urls": f"http://{LOOPBACK}:{own[name]}",
                "initial-advertise-peer-urls": f"http://{LOOPBACK}:{advertised[name]}", "initial-cluster": peers,
                "listen-client-urls": f"http://{LOOPBACK}:{client[name]}",
                "advertise-client-urls": f"http://{LOOPBACK}:{client[name]}",
                "heartbeat-interval": heartbeat_ms, "election-timeout": election_ms, "log-level": "warn",
                "initial-cluster-token": folder.name,
            }  # fmt: skip
            if snapshot is not None:
                restore(snapshot, {key: options[key] for key in KNOWN_TO_ALL})
            command = [program("etcd"), "--pre-vote", *(f"--{key}={value}" for key, value in options.items())]
            self.members[name] = Etcd(name, command, folder, client[name])
        tags = {name: f"{_HEADER}: {number:x}\r" for name, number in member_numbers(advertised, folder.name).items()}
        for name in names:
            self.proxies[name] = Proxy(own[name], port=advertised[name], tags=tags)

    # ---- Its life

    def start(self) -> Self:
        """Start all members, and wait until they have a leader."""
        with ThreadPoolExecutor(len(self.members)) as starters:  # a member answers once it has found the others
            list(starters.map(Server.start, self.members.values()))
        self.leader()
        return self

    def stop(self) -> None:
        """Stop all members and proxies for certain."""
        for member in self.members.values():
            member.stop()
        for proxy in self.proxies.values():
            proxy.stop()

    def __enter__(self) -> Self:
        return self.start()

    def __exit__(self, *error: object) -> None:
        self.stop()

    # ---- Who leads

    def leader(self, among: Iterable[str] | None = None, timeout_seconds: float = 30.0) -> str:
        """Return the leader that a majority of the members names, and wait for it if there is none.

        Only the members `among` those that are named are asked, and accepted; by default, all that run.
        """
        asked = sorted(among if among is not None else self.members)
        found: list[str] = []

        def agreed() -> bool:
            statuses = {}
            for name in asked:
                if self.members[name].is_running():
                    with contextlib.suppress(httpx.HTTPError):
                        statuses[name] = self.members[name].status()
            self._numbers.update({status.member: name for name, status in statuses.items()})
            named = [self._numbers.get(status.leader) for status in statuses.values() if status.leader]
            found[:] = [name for name in statuses if named.count(name) > len(self.members) / 2 and name in asked]
            return bool(found)

        wait_until(f"a leader among {', '.join(asked)}", agreed, timeout_seconds)
        return found[0]

    # ---- The network between members

    def delay(self, seconds: Mapping[str, float]) -> None:
        """Delay what members say to the others, in seconds each. A round trip between two takes the sum of theirs."""
        for name, delay in seconds.items():
            self.proxies[name].delay(delay, "from target")
            self.proxies[name].delay(0, "to target")

    def isolate(self, name: str) -> None:
        """Cut all that a member says to the others, and all that they say to it. Clients still reach it."""
        for other, proxy in self.proxies.items():
            proxy.cut(tag=None if other == name else name)

    def heal(self) -> None:
        """Take back all cuts."""
        for name, proxy in self.proxies.items():
            for tag in (None, *self.members):
                if tag != name:
                    proxy.heal(tag=tag)


def what_clients_see(
    cluster: EtcdCluster, key: str, *, serializable: bool = False, writes: int = 50
) -> list[tuple[str, Invoke | Complete]]:
    """Write 0, 1, 2 … to a key, read it at every member meanwhile, and kill the leader in the middle.

    All members must run, and do again at the end, and nobody has written the key yet. See :meth:`Etcd.get` for how to
    read. Return what the clients recorded, for :func:`~distlib.judge.linearizability.check_linearizable`.
    """
    leader = cluster.members[cluster.leader()]
    follower = next(member for member in cluster.members.values() if member is not leader)
    notes: list[tuple[str, Invoke | Complete]] = []

    def ask(who: str, question: tuple[str, ...], call: Callable[[], Hashable]) -> str:
        """Return who asks next: a question without an answer stays open, so the next one gets a new name."""
        notes.append((who, Invoke(question)))
        try:
            notes.append((who, Complete(call())))
        except httpx.HTTPError:
            return who + "'"
        return who

    def write() -> None:
        who = "writer"
        with follower.client(1) as connection:
            for number in range(1, writes + 1):
                if number == writes // 2:
                    leader.kill()
                value = str(number)
                who = ask(who, ("write", value), partial(follower.put, key, value, connection))

    def read(member: Etcd, writing: Future[None]) -> None:
        who = member.name
        # One connection for all: to open one takes longer than to read, and what is new for a moment only is not seen.
        with member.client() as connection:
            while member.is_running() and not writing.done():
                who = ask(who, ("read",), partial(member.get, key, connection, serializable=serializable))
                time.sleep(0.01)

    ask("writer", ("write", "0"), partial(follower.put, key, "0"))
    everybody = cluster.members.values()
    wait_until("everybody to know of it", lambda: all(each.get(key, serializable=True) for each in everybody), 30)
    with ThreadPoolExecutor(1 + len(cluster.members)) as clients:
        writing = clients.submit(write)
        reading = [clients.submit(read, member, writing) for member in everybody]
    for each in (writing, *reading):
        each.result()  # raises what went wrong
    leader.start()
    return notes


KNOWN_TO_ALL = ("name", "data-dir", "initial-cluster", "initial-cluster-token", "initial-advertise-peer-urls")
"""What a member must be told when it is restored. Without it, each would be a cluster of its own."""


def restore(snapshot: Path, options: Mapping[str, Any]) -> None:
    """Make the data folder of a new member from a snapshot."""
    tool = program("etcdutl", "etcdctl")  # the second one before etcd 3.5
    _run(tool, "snapshot", "restore", str(snapshot), *(f"--{key}={value}" for key, value in options.items()))


def _run(name: str, *arguments: str) -> None:
    done = subprocess.run([program(name), *arguments], capture_output=True, text=True, timeout=60, check=False)
    if done.returncode:
        raise RuntimeError(f"{name} {' '.join(arguments)} failed: {done.stderr.strip()}")


def member_numbers(peers: Mapping[str, int], token: str) -> dict[str, int]:
    """Return the number of each member of a new cluster.

    etcd takes it from the member's advertised address and the cluster's token: the first eight bytes of a SHA-1.
    """
    return {
        name: int.from_bytes(hashlib.sha1(f"http://{LOOPBACK}:{port}{token}".encode()).digest()[:8], "big")
        for name, port in peers.items()
    }


def _encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _answer(response: httpx.Response) -> dict[str, Any]:
    response.raise_for_status()
    said: dict[str, Any] = response.json()
    if "error" in said:
        raise httpx.HTTPError(str(said["error"]))
    return said
