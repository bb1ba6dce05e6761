"""The servers of one run, and pipelines to them."""

import contextlib
import re
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from integration.lib import resp
from integration.lib.cluster import Cluster
from integration.lib.router import routed_cluster
from integration.lib.server import Kind, Server
from integration.lib.wait import until

from ..cpu import cpu_seconds
from .shapes import Command

CONNECTIONS = 12
MOST_BATCH_BYTES = 200_000
SECONDS = 120
END_REQUEST, END_REPLY = resp.encode("ECHO", "end of the batch"), b"$16\r\nend of the batch\r\n"
ERROR = re.compile(rb"(?m)^-[A-Z]{3,} [^\r]*")


class Refused(Exception):
    """A server answered with an error."""


def batches(requests: Iterable[bytes], depth: int) -> list[bytes]:
    """Pipelines of up to `depth` requests. Each ends with a known reply, so nobody has to parse the others."""
    made: list[list[bytes]] = []
    size = 0
    for request in requests:
        if not made or len(made[-1]) == depth or size + len(request) > MOST_BATCH_BYTES:
            made.append([])
            size = 0
        made[-1].append(request)
        size += len(request)
    return [b"".join([*batch, END_REQUEST]) for batch in made]


def encode_all(commands: Iterable[Command]) -> Iterator[bytes]:
    return (resp.encode(*command) for command in commands)


def read_batch(connection: resp.Connection) -> int:
    """Returns the size of the replies."""
    replies = connection.read_until(END_REPLY)
    if error := ERROR.search(replies):
        raise Refused(error[0].decode(errors="replace"))
    return len(replies)


@dataclass(eq=False)
class Contestant:
    label: str
    servers: list[Server]
    connections: list[resp.Connection]

    def play(self, pipelines: list[bytes]) -> int:
        """Keeps a pipeline under way on each connection. Returns the size of the replies."""
        size = 0
        for first in range(0, len(pipelines), CONNECTIONS):
            turn = list(zip(self.connections, pipelines[first:first + CONNECTIONS], strict=False))
            for connection, pipeline in turn:
                connection.send(pipeline)
            refusals = []
            for connection, _ in turn:
                try:
                    size += read_batch(connection)
                except Refused as refusal:
                    refusals.append(refusal)
            if refusals:
                raise refusals[0]
        return size

    def run_in_order(self, pipelines: list[bytes]) -> None:
        for pipeline in pipelines:
            self.play([pipeline])

    def call(self, *words: object) -> object:
        return self.connections[0].call(*words)

    def cpu_seconds(self) -> float:
        """Of all its processes, once they have finished the work that follows a reply."""
        def read() -> float:
            return sum(cpu_seconds(server.process.pid) for server in self.servers)

        before, deadline = read(), time.monotonic() + 2
        while True:
            time.sleep(0.0003)
            now = read()
            if (now - before < 50e-6 and not any(map(is_running, self.servers))) or time.monotonic() > deadline:
                return now
            before = now


def is_running(server: Server) -> bool:
    """The CPU clock of another process lags while one of its threads runs."""
    states = []
    for path in Path(f"/proc/{server.process.pid}/task").glob("*/stat"):
        with contextlib.suppress(OSError):  # the thread has ended
            states.append(path.read_text().rpartition(") ")[2][0])
    return "R" in states


@contextlib.contextmanager
def connected(label: str, servers: list[Server], ports: list[int]) -> Iterator[Contestant]:
    with contextlib.ExitStack() as stack:
        connections = [stack.enter_context(resp.Connection(ports[i % len(ports)], timeout=SECONDS)) for i in range(CONNECTIONS)]
        yield Contestant(label, servers, connections)


@contextlib.contextmanager
def alone(label: str, kind: Kind, workers: int = 1, has_replica: bool = False) -> Iterator[Contestant]:
    """A server without cluster mode."""
    servers = [Server(kind, cluster=False, io_threads=workers)]
    if has_replica:
        servers.append(Server(kind, cluster=False, replicaof=f"127.0.0.1 {servers[0].port}"))
    with contextlib.ExitStack() as stack:
        for server in servers:
            stack.callback(server.remove)
            server.start()
        if has_replica:
            until(lambda: servers[1].info("replication")["master_link_status"] == "up", SECONDS, "the replica has synced")
        yield stack.enter_context(connected(label, servers, [servers[0].port]))


@contextlib.contextmanager
def behind_routers(label: str, kind: Kind) -> Iterator[Contestant]:
    """Three primaries with a replica each. The connections use all router ports."""
    cluster: Cluster = routed_cluster(3, 1, kinds=[kind] * 6, io_threads=1, cluster_node_timeout=15_000)
    try:
        cluster.start().form()
        with connected(label, cluster.servers, [server.router_port for server in cluster.servers]) as contestant:
            yield contestant
    finally:
        cluster.remove()
