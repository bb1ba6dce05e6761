"""Groups of a few plain clients play short rounds of pipelines on fresh keys, and record each round's history."""

import collections
import contextlib
import dataclasses
import itertools
import queue
import random
import threading
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from integration.lib.cluster import slot_ranges
from integration.lib.resp import Connection, ReplyError, encode
from integration.lib.server import Server
from integration.lib.slots import names_in
from system.history import Operation, now, text_of
from system.history_load import PATIENT_SECONDS, REFUSALS
from system.pipeline_commands import (
    MIXED,
    PLAIN_READER,
    PLAIN_WRITER,
    READER,
    WRITER,
    Author,
    Keys,
    Style,
    choose_kinds,
    requests_of,
)

GROUPS = 3
TAGS = [tag for low, high in slot_ranges(3) for tag in names_in(low, high, 3, prefix="")]  # at first, three of each primary
# The checker may have to try each way to interleave the pipelines that overlap. So at most two clients pipeline their writes.
CASTS = ((WRITER, READER, READER), (WRITER, READER, PLAIN_READER), (PLAIN_WRITER, READER, READER),
         (PLAIN_WRITER, PLAIN_WRITER, READER, PLAIN_READER), (MIXED, MIXED, PLAIN_READER), (MIXED, MIXED, PLAIN_WRITER),
         (WRITER, WRITER, READER), (WRITER, MIXED, PLAIN_READER, PLAIN_WRITER))
ROUND_SECONDS, MOST_OF_A_CLIENT = 0.06, 120  # a client begins no pipeline after that time, or after so many operations
LONGEST_THOUGHT = 0.002  # seconds between two pipelines of a client
LONGEST_PAUSE, RUSH_SECONDS = 0.8, 0.25  # the pauses between the rounds of a group leave the processors to others


@dataclasses.dataclass
class Round:
    number: int
    tags: list[str]
    owners: list[Server]  # of the tags, when the round began
    kinds: list[str]
    nodes: list[Server]  # of the clients
    operations: list[Operation] = dataclasses.field(default_factory=list)
    outcomes: list[str] = dataclasses.field(default_factory=list)  # "answered", "closed" or the code of an error
    is_over: bool = False

    @property
    def spread(self) -> str:
        return "one primary" if len(set(self.owners)) == 1 else "several primaries"

    def __str__(self) -> str:
        places = ", ".join(f"{{{tag}}} at port {owner.router_port}" for tag, owner in zip(self.tags, self.owners, strict=True))
        return f"round {self.number} of {' '.join(self.kinds)}, with {places}"


class Client:
    """It keeps a connection to each node over many rounds, and uses one of them in a round."""

    def __init__(self) -> None:
        self._connections: dict[Server, Connection] = {}

    def close(self) -> None:
        for connection in self._connections.values():
            connection.close()

    def reaches(self, node: Server) -> bool:
        if node in self._connections and self._connections[node].has_input(0):  # the node has ended since the last round
            self._connections.pop(node).close()
        if node not in self._connections:
            with contextlib.suppress(ConnectionError):
                self._connections[node] = Connection(node.router_port, timeout=PATIENT_SECONDS)
        return node in self._connections

    def exchange(self, node: Server, pipeline: Sequence[Operation], played: Round) -> bool:
        """Returns whether each operation has run. One that was refused stays out of the history, and so must have no effect."""
        connection, requests, outcomes = self._connections[node], list(map(requests_of, pipeline)), []
        data, call = b"".join(encode(*request) for each in requests for request in each), now()
        try:
            connection.send(data)
            for operation, each in zip(pipeline, requests, strict=True):
                outcomes.append(self._note(operation, [connection.read() for _ in each][-1]))
        except (ConnectionError, EOFError):
            self._connections.pop(node).close()
            outcomes += ["closed"] * (len(pipeline) - len(outcomes))
        for operation, outcome in zip(pipeline, outcomes, strict=True):
            operation.port, operation.call = node.router_port, call
            if outcome == "answered" or outcome not in REFUSALS and not operation.only_reads:
                played.operations.append(operation)
        played.outcomes.extend(outcomes)
        return set(outcomes) == {"answered"}

    @staticmethod
    def _note(operation: Operation, reply: object) -> str:
        """Any other error counts as a reply, which the checker then finds wrong."""
        if isinstance(reply, ReplyError) and (code := str(reply).split()[0]) in (*REFUSALS, "UNCERTAIN"):
            return code
        replies = reply if operation.wrapper else [reply]
        assert isinstance(replies, list) and len(replies) == len(operation.commands), f"{operation} got {reply!r}"
        operation.end = now()
        operation.replies = ["WRONGTYPE" if text.startswith("WRONGTYPE") else text for text in map(text_of, replies)]
        return "answered"


class Load:
    """`finished` gets each round, or the exception that has ended a group. The test keeps `owners` current."""

    def __init__(self, servers: Sequence[Server], seed: int, left_out: str = "") -> None:
        self.keys, self.owners = TAGS, dict.fromkeys(TAGS, servers[0])
        self.finished: queue.SimpleQueue[Round | Exception] = queue.SimpleQueue()
        self._servers, self._seed, self._left_out = servers, seed, left_out
        self._numbers, self._changes, self._is_ending = itertools.count(1), threading.Condition(), False
        self._newest: Round | None = None
        self._rush_node: Server | None = None
        self._rush_end = 0.0

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        groups = [threading.Thread(target=self._play, args=[random.Random(f"{self._seed} {group}")], daemon=True)
                  for group in range(GROUPS)]
        for group in groups:
            group.start()
        try:
            yield
        finally:
            with self._changes:
                self._is_ending = True
                self._changes.notify_all()
        for group in groups:
            group.join()

    def rush(self, coordinator: Server | None = None) -> None:
        """The groups do not pause for a moment. It returns in the middle of that, so that a fault meets pipelines under way."""
        with self._changes:
            self._rush_node, self._rush_end = coordinator, time.monotonic() + 2 * RUSH_SECONDS
            self._changes.notify_all()
        time.sleep(RUSH_SECONDS)

    def running_round(self, seconds: float) -> Round | None:
        """Waits for one, but no longer than that."""
        with self._changes:
            return self._newest if self._changes.wait_for(lambda: self._newest and not self._newest.is_over, seconds) else None

    def _is_rushing(self) -> bool:
        return time.monotonic() < self._rush_end

    def _play(self, dice: random.Random) -> None:
        clients = [Client() for _ in range(max(map(len, CASTS)) + 1)]
        try:
            with ThreadPoolExecutor(len(clients)) as threads:
                while not self._is_ending:
                    self.finished.put(played := self._play_round(clients, threads, dice))
                    with self._changes:
                        self._changes.wait_for(lambda: self._is_ending or self._is_rushing() and "answered" in played.outcomes,
                                               dice.uniform(0, LONGEST_PAUSE))
        except Exception as error:
            self.finished.put(error)
        for client in clients:
            client.close()

    def _choose_tags(self, dice: random.Random) -> list[str]:
        """Commands for one primary follow each other on one link, where a lock or a slot move can refuse one of them."""
        by_owner = collections.defaultdict(list)
        for tag in dice.sample(TAGS, len(TAGS)):
            by_owner[self.owners[tag]].append(tag)
        fullest, *others = sorted(by_owner.values(), key=lambda tags: len(tags) < 2)
        if not others or dice.random() < 0.35:
            return fullest[:dice.randint(2, 3)]
        return [*fullest[:dice.randint(1, 2)], *(tags[0] for tags in others[:dice.randint(1, 2)])]

    def _play_round(self, clients: Sequence[Client], threads: ThreadPoolExecutor, dice: random.Random) -> Round:
        cast, tags = dice.choice(CASTS), self._choose_tags(dice)
        nodes = dice.choices(dice.sample(self._servers, min(len(self._servers), dice.choice((1, 2, 6, 6)))), k=len(cast))
        if dice.random() < 0.5:
            # When a lock ends, the owner's own clients go on before a router has repeated what the owner had refused.
            nodes[-1] = self.owners[tags[0]]
        if self._is_rushing() and self._rush_node:
            nodes[dice.randrange(len(nodes))] = self._rush_node
        played = Round(next(self._numbers), tags, [self.owners[tag] for tag in tags], choose_kinds(dice, self._left_out), nodes)
        keys = Keys.named(tags, played.number)
        parts = [threads.submit(self._send, clients[number], number, style, played, keys, random.Random(dice.random()))
                 for number, style in enumerate(cast)]
        with self._changes:
            self._newest = played
            self._changes.notify_all()
        for part in parts:
            part.result()
        played.is_over = True
        if clients[-1].reaches(node := dice.choice(self._servers)):
            clients[-1].exchange(node, [Operation(len(cast), [read], only_reads=True) for read in keys.reads()], played)
        if clients[-1].reaches(node):
            unchecked = dataclasses.replace(played, operations=[], outcomes=[])
            clients[-1].exchange(node, [Operation(len(cast), [("DEL", *keys.all())])], unchecked)
        return played

    @staticmethod
    def _send(client: Client, number: int, style: Style, played: Round, keys: Keys, dice: random.Random) -> None:
        """A client stops at the first operation that may not have run, which keeps the unknown outcomes few."""
        author, node, sent = Author(number, style, played.kinds, keys, dice), played.nodes[number], 0
        end, thought = time.monotonic() + ROUND_SECONDS, dice.choice((0, LONGEST_THOUGHT)) if style.is_pipelined else 0
        goes_on = client.reaches(node)
        while goes_on and sent < MOST_OF_A_CLIENT and time.monotonic() < end:
            time.sleep(dice.uniform(0, thought))
            goes_on = client.exchange(node, pipeline := author.pipeline(), played)
            sent += len(pipeline)
