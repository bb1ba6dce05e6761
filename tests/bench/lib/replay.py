"""A load generator that sends prepared requests and compares every reply.

It drives the loads that redis-benchmark 7.0 cannot: memcached's protocol, and the same keys over several ports. Neither Debian
nor conda-forge has memtier_benchmark.
"""

import contextlib
import itertools
import select
import socket
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from .load import BenchmarkFailed

SILENCE_SECONDS = 60
FILL_BYTES = 1 << 16  # of values in one write

Batch = tuple[bytes, bytes]  # the requests of one write, and their replies


class Command(NamedTuple):
    request: bytes  # with %012d for the number of the key, so keys have the names that redis-benchmark gives them
    reply: bytes

    def batches(self, keys: Iterable[int], pipeline: int) -> Iterator[Batch]:
        rest, replies = iter(keys), self.reply * pipeline
        while requests := [self.request % key for key in itertools.islice(rest, pipeline)]:
            yield b"".join(requests), replies[:len(requests) * len(self.reply)]


def resp_commands(size: int) -> dict[str, Command]:
    value = b"$%d\r\n%s\r\n" % (size, b"x" * size)
    return {"get": Command(b"*2\r\n$3\r\nGET\r\n$16\r\nkey:%012d\r\n", value),
            "set": Command(b"*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n" + value, b"+OK\r\n")}


def memcached_commands(size: int) -> dict[str, Command]:
    """The meta commands, whose replies do not repeat the key."""
    value = b"%d\r\n%s\r\n" % (size, b"x" * size)
    return {"get": Command(b"mg key:%012d v\r\n", b"VA " + value), "set": Command(b"ms key:%012d " + value, b"HD\r\n")}


def replay(batches_by_port: dict[int, Iterable[Batch]], clients: int) -> None:
    """Spreads the clients evenly over the ports. Each client sends a batch, and waits for its replies before the next."""
    with contextlib.ExitStack() as stack:
        poll = stack.enter_context(select.epoll())
        connections: dict[int, tuple[socket.socket, Iterator[Batch]]] = {}
        awaited: dict[int, bytes] = {}

        def send_next(descriptor: int) -> None:
            connection, batches = connections[descriptor]
            if batch := next(batches, None):
                connection.sendall(batch[0])
                awaited[descriptor] = batch[1]
            else:
                poll.unregister(descriptor)
                awaited.pop(descriptor, None)

        for port, batches in batches_by_port.items():
            shared = iter(batches)
            for _ in range(clients // len(batches_by_port)):
                connection = stack.enter_context(socket.create_connection(("127.0.0.1", port)))
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                connections[connection.fileno()] = connection, shared
                poll.register(connection, select.EPOLLIN)
        for descriptor in connections:
            send_next(descriptor)
        while awaited:
            events = poll.poll(SILENCE_SECONDS)
            if not events:
                raise BenchmarkFailed(f"no reply for {SILENCE_SECONDS} s")
            for descriptor, _ in events:
                expected = awaited[descriptor]
                received = connections[descriptor][0].recv(len(expected))
                if received == expected:
                    send_next(descriptor)
                elif received and expected.startswith(received):
                    awaited[descriptor] = expected[len(received):]
                else:
                    raise BenchmarkFailed(f"expected {expected[:100]!r}, received {received[:200]!r}")


def fill(port: int, write: Command, keys: Sequence[int]) -> None:
    replay({port: write.batches(keys, max(1, FILL_BYTES // len(write.request)))}, clients=2)
