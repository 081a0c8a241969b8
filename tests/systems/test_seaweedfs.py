from __future__ import annotations

import shutil
import subprocess
from contextlib import closing, suppress
from http.client import HTTPConnection
from time import monotonic

import pytest

from distlib.systems.seaweedfs import SeaweedFS
from distlib.systems.server import program, wait_until
from tests.systems.monday import quoted

pytestmark = pytest.mark.labs


def test_a_file_survives_one_server_failure_and_is_recovered_from_disk() -> None:
    with SeaweedFS(3) as seaweed:
        file = seaweed.write(b"news")
        volume = int(file.partition(",")[0])
        first, second = seaweed.copies()[volume]
        seaweed.servers[first].kill()
        assert seaweed.read(file) == b"news"
        seaweed.servers[second].kill()
        assert seaweed.read(file) is None
        seaweed.start()
        wait_until("the file", lambda: seaweed.read(file) == b"news", timeout_seconds=30)


def test_a_replaced_server_holds_a_good_replica_after_the_next_crash_only_if_it_returns_empty() -> None:
    def repair() -> None:
        shell = [program("weed"), "shell", f"-master={seaweed.master.inner_address}"]
        commands = quoted("file_systems/lab_seaweedfs", "lock;")
        subprocess.run(shell, input=f"{commands}\n", text=True, capture_output=True, check=True, timeout=300)
        wait_until("two replicas of each volume", lambda: replica_counts() == {2}, timeout_seconds=30)

    def crash(server: int) -> None:
        seaweed.servers[server].kill()
        wait_until("the master to notice", lambda: server not in set().union(*seaweed.copies().values()), 30)

    def write_to(volume: int) -> str:
        deadline = monotonic() + 120
        while monotonic() < deadline:
            with suppress(OSError):  # the master may choose a volume whose writes still go to the dead server
                if volume_of(file := seaweed.write(b"news")) == volume:
                    return file
        pytest.fail(f"No write to volume {volume} was acknowledged.")

    def status_at(server: int, file: str) -> int:
        with closing(HTTPConnection(seaweed.servers[server].address, timeout=30)) as connection:
            connection.request("GET", f"/{file}")
            return connection.getresponse().status

    def volume_of(file: str) -> int:
        return int(file.partition(",")[0])

    def replica_counts() -> set[int]:
        return {len(servers) for servers in seaweed.copies().values()}

    with SeaweedFS(3) as seaweed:
        before = seaweed.write(b"news")
        # For minutes, a server forwards a volume's writes to the replicas that it last looked up, even dead ones.
        # So use a volume that hasn't been written to.
        volume = min(seaweed.copies().keys() - {volume_of(before)})
        replaced, second = seaweed.copies()[volume]
        crash(replaced)
        repair()
        since = write_to(volume)
        (third,) = seaweed.copies()[volume] - {second}

        # With its old volumes, the server hides the next crash from the repair, although it lacks the file.
        seaweed.servers[replaced].start()
        crash(second)
        wait_until("the stale replica to count", lambda: seaweed.copies()[volume] == {replaced, third}, 30)
        assert status_at(replaced, since) == 404

        seaweed.servers[second].start()
        crash(replaced)
        wait_until("two replicas elsewhere", lambda: replica_counts() == {2}, timeout_seconds=30)
        directory = seaweed.servers[replaced].log.parent
        shutil.rmtree(directory)
        directory.mkdir()
        seaweed.servers[replaced].start()
        crash(second)
        repair()
        crash(third)
        assert [status_at(replaced, before), status_at(replaced, since)] == [200, 200]


def test_the_master_replaces_a_lost_replica_when_configured_to_even_without_a_filer() -> None:
    with SeaweedFS(3, repair_minutes=1) as seaweed:
        volume = int(seaweed.write(b"news").partition(",")[0])
        first, second = seaweed.copies()[volume]
        seaweed.servers[first].kill()
        wait_until("the master to notice", lambda: seaweed.copies()[volume] == {second}, timeout_seconds=30)
        wait_until("a second copy", lambda: len(seaweed.copies()[volume]) == 2, timeout_seconds=180)


def test_a_write_to_a_paused_server_times_out() -> None:
    with SeaweedFS(2, timeout_seconds=0.5) as seaweed:
        seaweed.write(b"news")
        seaweed.servers[0].pause()
        with pytest.raises(OSError, match="timed out"):
            # It takes a moment for all of the server's threads to stop.
            list(map(seaweed.write, 100 * [b"more news"]))


def test_a_repair_interval_of_zero_is_rejected() -> None:
    with pytest.raises(ValueError, match="`repair_minutes` must be at least 1, got 0"):
        SeaweedFS(3, repair_minutes=0)


def test_a_single_server_is_rejected() -> None:
    with pytest.raises(ValueError, match=r"`server_count` must be at least 2.*got 1"):
        SeaweedFS(1)
