"""Clients of cluster ports and of router ports that write to shared keys, and record each outcome.

Each write returns something of the state that it met, so a lost or repeated write shows in a later reply. The test says how many
clients read before the end.
"""

import collections
import contextlib
import itertools
import random
import threading
import time
from collections.abc import Iterator

from integration.lib.resp import Connection, ReplyError, encode
from system.history import Command, History, Operation, Recorder, now, text_of
from system.local_nodes import Node
from system.move_load import all_replies

CLIENTS = 12
PAUSE_SECONDS = 0.03  # the longest between two pipelines of a client
# A hasty client leaves a silent node and writes at its successor. A patient one gets whatever the old node answers in the end.
HASTY_SECONDS, PATIENT_SECONDS = 1.5, 90
REFUSALS = {"MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN", "LOADING", "READONLY", "EXECABORT"}  # these say: not executed

Pipeline = list[tuple[History, Operation]]


def requests_of(operation: Operation) -> list[Command]:
    return operation.commands if len(operation.commands) == 1 else [("MULTI",), *operation.commands, ("EXEC",)]


class Client(threading.Thread):
    """Subclasses say which histories a pipeline writes to, and at which port."""

    way = ""

    def __init__(self, load: Load, number: int, seconds: float) -> None:
        super().__init__(daemon=True)
        self.counts: collections.Counter[str] = collections.Counter()
        self.failure, self.answered_at = "", 0.0
        self._load, self._number, self._seconds = load, number, seconds
        self._dice, self._values = random.Random(f"{load.name} {number}"), itertools.count()
        self._connections: dict[int, Connection] = {}

    def choose_histories(self, count: int) -> list[History]:
        raise NotImplementedError

    def choose_port(self, slot: int) -> int:
        raise NotImplementedError

    def look_elsewhere(self) -> None:
        raise NotImplementedError

    def run(self) -> None:
        try:
            while not self._load.ending.wait(self._dice.uniform(0, PAUSE_SECONDS)):
                self._turn()
        except Exception as error:
            self.failure = f"client {self._number} of the {self.way} ended with {error!r}"
        for connection in self._connections.values():
            connection.close()

    def _write(self, history: History) -> Command:
        # No two values are equal, and their lengths differ, so that the reply of APPEND tells more.
        value = f"{self._number}.{next(self._values)}{'_' * self._dice.randrange(8)};"
        return self._dice.choice([("SET", history.text, value, "GET"), ("APPEND", history.text, value), ("INCR", history.counter),
                                  ("RPUSH", history.queue, value), ("LPOP", history.queue)])

    def _read(self, history: History) -> Command:
        return self._dice.choice(history.reads())

    def _turn(self) -> None:
        command = self._read if self._number >= CLIENTS - self._load.readers else self._write
        pipeline = [(history, Operation(self._number, [command(history) for _ in range(self._dice.choice((1, 1, 1, 3)))]))
                    for history in self.choose_histories(self._dice.randint(1, 3))]
        try:
            port = self.choose_port(pipeline[0][0].slot)
            if port not in self._connections:
                self._connections[port] = Connection(port, timeout=self._seconds)
        except (OSError, EOFError, LookupError, ReplyError):
            for history, _ in pipeline:
                self._load.recorder.refused(history)
            self.look_elsewhere()
            return
        try:
            self._exchange(port, pipeline)
        except (OSError, EOFError) as error:
            for history, operation in pipeline:
                self._load.recorder.unknown(history, operation)
            self.counts["given up" if isinstance(error, TimeoutError) else "closed"] += len(pipeline)
            self._connections.pop(port).close()
            self.look_elsewhere()
            if isinstance(error, TimeoutError) and self._seconds == PATIENT_SECONDS:
                raise AssertionError(f"port {port} left {pipeline[0][1].commands} without a reply") from error

    def _exchange(self, port: int, pipeline: Pipeline) -> None:
        """Takes each operation off the pipeline when its reply is there."""
        connection = self._connections[port]
        for _, operation in pipeline:
            operation.port, operation.call = port, now()
        connection.send(b"".join(encode(*request) for _, operation in pipeline for request in requests_of(operation)))
        while pipeline:
            replies = [connection.read() for _ in requests_of(pipeline[0][1])]
            self._record(*pipeline.pop(0), replies)

    def _record(self, history: History, operation: Operation, replies: list[object]) -> None:
        recorder, last, single = self._load.recorder, replies[-1], len(replies) == 1
        code = str(last).split()[0] if isinstance(last, ReplyError) else None
        results = replies if single else last
        assert single or replies[0] == "OK", f"port {operation.port} answered MULTI with {replies[0]!r}"
        if code == "UNCERTAIN":
            recorder.unknown(history, operation)
        elif code in REFUSALS:
            recorder.refused(history)
            self.look_elsewhere()
        elif isinstance(results, list) and not any(isinstance(result, ReplyError) for result in results):
            recorder.answered(history, operation, results)
            self.answered_at = time.monotonic()
        else:
            raise AssertionError(f"port {operation.port} answered {operation.commands} with {replies}")
        self.counts[code or "answered"] += 1


class ClusterClient(Client):
    way = "cluster port"
    _owners: list[tuple[range, int]] | None = None

    def choose_histories(self, count: int) -> list[History]:
        return [self._load.recorder.reserve(count, self._dice)] * count

    def choose_port(self, slot: int) -> int:
        if self._owners is None:
            with Connection(self._dice.choice(self._load.nodes).port, timeout=HASTY_SECONDS) as connection:
                self._owners = [(range(low, high + 1), owner[1]) for low, high, owner, *_ in connection.call("CLUSTER", "SLOTS")]
        return [port for slots, port in self._owners if slot in slots][0]

    def look_elsewhere(self) -> None:
        self._owners = None


class RouterClient(Client):
    way = "router port"
    _port: int | None = None

    def choose_histories(self, count: int) -> list[History]:
        return [self._load.recorder.reserve(1, self._dice) for _ in range(count)]

    def choose_port(self, slot: int) -> int:
        # Without a change now and then, all clients would gather at the nodes that no fault has met.
        if self._port is None or self._dice.random() < 0.01:
            self._port = self._dice.choice(self._load.nodes).router_port
        return self._port

    def look_elsewhere(self) -> None:
        self._port = None


class Load:
    """The clients of one round, and their histories. The test keeps `nodes` current."""

    def __init__(self, name: str, nodes: list[Node], readers: int = 0) -> None:
        self.readers = readers  # so many of the clients only read
        self.name, self.nodes, self.recorder, self.ending = name, nodes, Recorder(name), threading.Event()
        kinds = itertools.cycle(itertools.product((ClusterClient, RouterClient), (HASTY_SECONDS, PATIENT_SECONDS)))
        self._clients = [kind(self, number, seconds) for number, (kind, seconds) in zip(range(CLIENTS), kinds, strict=False)]

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        for client in self._clients:
            client.start()
        try:
            yield
        finally:
            self.ending.set()
        for client in self._clients:
            client.join()
        self._expect_no_failure()

    def _expect_no_failure(self) -> None:
        failures = [client.failure for client in self._clients if client.failure]
        assert not failures, "\n".join(failures)

    def all_answered_since(self, moment: float) -> bool:
        self._expect_no_failure()
        return all(client.answered_at > moment for client in self._clients)

    def read_all_keys(self, port: int) -> bool:
        """Ends each history with a read of its keys at this router port. Call it when the clients have ended."""
        histories, call = self.recorder.histories, now()
        with Connection(port, timeout=PATIENT_SECONDS) as connection:
            try:
                replies = iter(all_replies(connection, [read for history in histories for read in history.reads()]))
            except ReplyError as error:  # on a busy machine, a failover may come without a fault
                raise LookupError(error) from error
        for history in histories:
            reads = history.reads()
            history.operations.append(Operation(CLIENTS, reads, port, call, now(), [text_of(next(replies)) for _ in reads]))
        return True

    def counts(self) -> collections.Counter[str]:
        counts: collections.Counter[str] = collections.Counter()
        for client in self._clients:
            counts.update({f"{client.way} {name}": count for name, count in client.counts.items()})
        return counts
