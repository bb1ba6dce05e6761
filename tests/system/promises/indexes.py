"""The workloads of search."""

import json
import struct
import time

from integration.lib.resp import Connection
from system.promises.workload import Command, Connect, Workload, expect


def count(connection: Connection, index: str, query: str = "*") -> int:
    return int(connection.call("FT.SEARCH", index, query, "LIMIT", 0, 0)[0])


def words(first: int, amount: int) -> list[str]:
    return [f"w{number}" for number in range(first, first + amount)]


class TextIndexes(Workload):
    groups = ("search",)

    def definitions(self) -> list[Command]:
        return [("FT.CREATE", self.name, "PREFIX", 1, self.key(""), "SCHEMA", "body", "TEXT", "tag", "TAG", "number", "NUMERIC")]

    def step(self, number: int) -> list[Command]:
        return [("HSET", self.key(number), "body", f"common kind{number % 5}", "tag", "step", "number", number)]

    def verify(self, connection: Connection) -> None:
        expect(count(connection, self.name, "common"), self.done)
        expect(count(connection, self.name, "kind0 @tag:{step}"), len(range(0, self.done, 5)))
        rows = connection.call("FT.AGGREGATE", self.name, "common", "GROUPBY", 0, "REDUCE", "SUM", 1, "@number", "AS", "sum")
        expect(int(rows[1][1]) if self.done else 0, sum(range(self.done)))

    def bulk(self) -> list[Command]:
        return [("HSET", self.key(f"bulk{number}"), "body", " ".join(words(number, 20)), "tag", "bulk", "number", number,
                 "padding", "x" * 1000) for number in range(2000)]

    def heavy_reads(self) -> list[Command]:
        return [("FT.SEARCH", self.name, "|".join(words(2000, 4000)), "SORTBY", "number", "LIMIT", 0, 10),
                ("FT.SEARCH", self.name, "@tag:{bulk}", "SORTBY", "number", "LIMIT", 0, 1000),
                ("FT.AGGREGATE", self.name, "@tag:{bulk}", "LOAD", "*", "SORTBY", 2, "@number", "ASC", "MAX", 2000)]

    def heavy_write(self, key: str) -> list[Command]:
        return [("HSET", key, "body", " ".join(words(10**6, 20_000)))]


class VectorIndexes(Workload):
    DIMENSIONS = 64

    def definitions(self) -> list[Command]:
        return [("FT.CREATE", self.name, "ON", "JSON", "PREFIX", 1, self.key(""), "SCHEMA", "$.tag", "AS", "tag", "TAG",
                 "$.points[*]", "AS", "point", "VECTOR", "HNSW", 6, "TYPE", "FLOAT32", "DIM", self.DIMENSIONS,
                 "DISTANCE_METRIC", "L2")]

    def point(self, number: int) -> list[float]:
        return [number, *[0] * (self.DIMENSIONS - 1)]

    def document(self, key: str, tag: str, *numbers: int) -> Command:
        return ("JSON.SET", key, "$", json.dumps({"tag": tag, "points": [self.point(number) for number in numbers]}))

    def nearest(self, number: int, amount: int, among: str = "*") -> Command:
        return ("FT.SEARCH", self.name, f"{among}=>[KNN {amount} @point $point EF_RUNTIME 200 AS distance]", "PARAMS", 2, "point",
                struct.pack(f"{self.DIMENSIONS}f", *self.point(number)), "SORTBY", "distance", "LIMIT", 0, amount, "DIALECT", 2)

    def step(self, number: int) -> list[Command]:
        return [self.document(self.key(number), "step", number)]

    def verify(self, connection: Connection) -> None:
        expect(count(connection, self.name, "@tag:{step}"), self.done)
        if self.done:
            expect(connection.call(*self.nearest(self.done, 1), "NOCONTENT"), [1, self.key(self.done - 1).encode()])

    def bulk(self) -> list[Command]:
        return [self.document(self.key(f"bulk{number}"), "bulk", -1000 - number) for number in range(2000)]

    def heavy_reads(self) -> list[Command]:
        return [self.nearest(0, 2000, "@tag:{bulk}")]

    def heavy_write(self, key: str) -> list[Command]:
        return [self.document(key, "heavy", *range(-9000, -8800))]


class Aliases(Workload):
    """Each step points the alias at the next of three indexes, which have one, two and three documents."""

    def definitions(self) -> list[Command]:
        indexes = [("FT.CREATE", name, "PREFIX", 1, name, "SCHEMA", "number", "NUMERIC") for name in map(self.key, (1, 2, 3))]
        documents = [("HSET", self.key(f"{size}:{number}"), "number", number) for size in (1, 2, 3) for number in range(size)]
        return [*indexes, *documents, *(("FT.ALIASADD", name, self.key(1)) for name in (self.name, self.key("fixed")))]

    def step(self, number: int) -> list[Command]:
        return [("FT.ALIASUPDATE", self.name, self.key(1 + (number + 1) % 3))]

    def verify(self, connection: Connection) -> None:
        expect(count(connection, self.name), 1 + self.done % 3)

    def heavy_reads(self) -> list[Command]:
        """The steps may go on meanwhile, so this uses an alias that they leave alone."""
        query = " ".join(f"-@number:[{number} {number}]" for number in range(10, 3000))
        return [("FT.SEARCH", self.key("fixed"), query, "LIMIT", 0, 0)]


class Cursors(Workload):
    ROWS = 50
    LONGEST_PAUSE = 240  # seconds; a node ends a cursor that nobody reads for 300

    def __init__(self) -> None:
        super().__init__()
        self._cursor = 0
        self._read_at = 0.0
        self._next_row = 0

    def definitions(self) -> list[Command]:
        self._cursor = 0  # it has ended with its index
        return [("FT.CREATE", self.name, "PREFIX", 1, self.key(""), "SCHEMA", "number", "NUMERIC"),
                *(("HSET", self.key(number), "number", number) for number in range(self.ROWS))]

    def open_session(self, connect: Connect) -> Connection:
        self._cursor = 0
        return connect()

    def use_session(self, session: Connection, other: Connection) -> None:
        now = time.monotonic()
        pause, self._read_at = now - self._read_at, now
        if self._cursor == 0 or pause > self.LONGEST_PAUSE:
            self._next_row = 0
            rows, self._cursor = session.call("FT.AGGREGATE", self.name, "@number:[0 +inf]", "SORTBY", 2, "@number", "ASC",
                                              "MAX", self.ROWS, "WITHCURSOR", "COUNT", 1)
        else:
            rows, self._cursor = session.call("FT.CURSOR", "READ", self.name, self._cursor)
        expect(rows[1:], [[b"number", b"%d" % self._next_row]] if self._next_row < self.ROWS else [])
        self._next_row += 1

    def bulk(self) -> list[Command]:
        return [("HSET", self.key(f"bulk{number}"), "number", -1 - number, "padding", "x" * 1000) for number in range(2000)]

    def heavy_reads(self) -> list[Command]:
        """Nobody reads these cursors to their end."""
        return [("FT.AGGREGATE", self.name, "@number:[-inf -1]", "LOAD", "*", "SORTBY", 2, "@number", "ASC", "MAX", 2000,
                 "WITHCURSOR", "COUNT", 1, "MAXIDLE", 500)]
