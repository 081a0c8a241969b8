from __future__ import annotations

import subprocess
from contextlib import closing, suppress
from http.client import HTTPConnection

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


def test_the_labs_repair_survives_the_dead_servers_return_and_a_second_failure() -> None:
    def repair() -> None:
        shell = [program("weed"), "shell", f"-master={seaweed.master.inner_address}"]
        commands = quoted("file_systems/lab_seaweedfs", "lock;")
        subprocess.run(shell, input=f"{commands}\n", text=True, capture_output=True, check=True, timeout=300)

    def write_to(volumes: set[int]) -> str:
        for _ in range(1000):
            with suppress(OSError):  # a server may still send its writes to the dead replica
                if volume_of(file := seaweed.write(b"news")) in volumes:
                    return file
        pytest.fail(f"No write to the volumes {volumes} was acknowledged.")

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
        placement = seaweed.copies()
        # Choose a server with a volume that hasn't been written to, whose locations no other server has cached.
        dead = min(placement[next(volume for volume in placement if volume != volume_of(before))])
        on_dead = {volume for volume, servers in placement.items() if dead in servers}
        seaweed.servers[dead].kill()
        wait_until("the master to notice", lambda: 1 in replica_counts(), timeout_seconds=30)
        repair()
        wait_until("two replicas of each volume", lambda: replica_counts() == {2}, timeout_seconds=30)
        since = write_to(on_dead)

        seaweed.servers[dead].start()
        wait_until("the stale replica", lambda: dead in seaweed.copies()[volume_of(since)], timeout_seconds=30)
        assert status_at(dead, since) == 404
        assert seaweed.read(since) == b"news"

        repair()
        wait_until("two replicas of each volume", lambda: replica_counts() == {2}, timeout_seconds=30)
        for file in (before, since):
            assert [status_at(server, file) for server in seaweed.copies()[volume_of(file)]] == [200, 200]
        seaweed.servers[min(seaweed.copies()[volume_of(since)])].kill()
        assert [seaweed.read(before), seaweed.read(since)] == [b"news", b"news"]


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
