"""A workload for each type of value, and for each group of commands on one."""

import itertools
import json
from typing import Any

from integration.lib.resp import Connection
from system.promises.workload import MIB, NOISE, SPREAD, Command, Workload, elements, expect

FAR = 4_000_000_000_000
MANY = 60_000  # elements of a heavy request


def texts(numbers: range) -> list[bytes]:
    return [b"%d" % number for number in numbers]


class ValueWorkload(Workload):
    """The steps take turns among its keys."""

    def add(self, key: str, number: int) -> list[Command]:
        raise NotImplementedError

    def read(self, connection: Connection, key: str) -> Any:
        raise NotImplementedError

    def expected(self, numbers: range) -> Any:
        return texts(numbers)

    def step(self, number: int) -> list[Command]:
        return self.add(self.key(number % SPREAD), number)

    def verify(self, connection: Connection) -> None:
        for first in range(SPREAD):
            expect(self.read(connection, self.key(first)), self.expected(range(first, self.done, SPREAD)))

    def bulk(self) -> list[Command]:
        return self.heavy_write(self.key("bulk"))


class Strings(ValueWorkload):
    groups, value_type = ("string",), "string"

    def add(self, key: str, number: int) -> list[Command]:
        return [("APPEND", key, f"{number} ")]

    def read(self, connection: Connection, key: str) -> Any:
        return (connection.call("GET", key) or b"").split()

    def heavy_write(self, key: str) -> list[Command]:
        return [("SET", key, NOISE[:4 * MIB])]

    def heavy_reads(self) -> list[Command]:
        return [("GET", self.key("bulk")), ("MGET", *[self.key("bulk"), self.key("absent")] * 3)]


class Bitmaps(ValueWorkload):
    groups = ("bitmap",)

    def add(self, key: str, number: int) -> list[Command]:
        return [("SETBIT", key, number, 1)]

    def read(self, connection: Connection, key: str) -> Any:
        return connection.call("BITCOUNT", key)

    def expected(self, numbers: range) -> Any:
        return len(numbers)

    def bulk(self) -> list[Command]:
        return [("SET", self.key("bulk"), NOISE[:4 * MIB])]

    def heavy_write(self, key: str) -> list[Command]:
        return [("BITOP", "NOT", key, self.key("bulk"))]

    def heavy_reads(self) -> list[Command]:
        return [("BITFIELD_RO", self.key("bulk"), *(word for at in range(MANY) for word in ("GET", "i64", at)))]


class HyperLogLogs(ValueWorkload):
    groups = ("hyperloglog",)

    def add(self, key: str, number: int) -> list[Command]:
        return [("PFADD", key, number // SPREAD % 10)]  # so few that the count is exact

    def read(self, connection: Connection, key: str) -> Any:
        return connection.call("PFCOUNT", key)

    def expected(self, numbers: range) -> Any:
        return min(len(numbers), 10)

    def heavy_write(self, key: str) -> list[Command]:
        return [("PFADD", key, *elements(MANY, 40))]

    def heavy_reads(self) -> list[Command]:
        return [("PFCOUNT", self.key("bulk"), *(self.key(f"absent{number}") for number in range(500)))]


class Lists(ValueWorkload):
    groups, value_type = ("list",), "list"

    def add(self, key: str, number: int) -> list[Command]:
        return [("RPUSH", key, number)]

    def read(self, connection: Connection, key: str) -> Any:
        return connection.call("LRANGE", key, 0, -1)

    def heavy_write(self, key: str) -> list[Command]:
        return [("RPUSH", key, *elements(MANY, 40))]

    def heavy_reads(self) -> list[Command]:
        return [("LRANGE", self.key("bulk"), 0, -1), ("SORT_RO", self.key("bulk"), "ALPHA")]


class Sets(ValueWorkload):
    groups, value_type = ("set",), "set"

    def add(self, key: str, number: int) -> list[Command]:
        return [("SADD", key, number)]

    def read(self, connection: Connection, key: str) -> Any:
        return sorted(connection.call("SMEMBERS", key), key=int)

    def heavy_write(self, key: str) -> list[Command]:
        return [("SADD", key, *elements(MANY, 40))]

    def heavy_reads(self) -> list[Command]:
        return [("SMEMBERS", self.key("bulk")), ("SUNION", self.key("bulk"), *(self.key(f"absent{n}") for n in range(SPREAD)))]


class SortedSets(ValueWorkload):
    groups, value_type = ("sorted-set",), "zset"

    def add(self, key: str, number: int) -> list[Command]:
        return [("ZINCRBY", key, number, number)]

    def read(self, connection: Connection, key: str) -> Any:
        return connection.call("ZRANGE", key, 0, -1, "WITHSCORES")

    def expected(self, numbers: range) -> Any:
        return [text for text in texts(numbers) for _ in range(2)]

    def heavy_write(self, key: str) -> list[Command]:
        return [("ZADD", key, *(word for member in elements(MANY // 2, 40) for word in (member[0], member)))]

    def heavy_reads(self) -> list[Command]:
        return [("ZRANGE", self.key("bulk"), 0, -1), ("ZUNION", 3, self.key("bulk"), self.key("bulk"), self.key("absent"))]


class Places(ValueWorkload):
    groups = ("geo",)
    ALL = ("FROMLONLAT", 0, 0, "BYRADIUS", 9000, "km", "ASC")

    def add(self, key: str, number: int) -> list[Command]:
        return [("GEOADD", key, number / 1000, 0, number)]

    def read(self, connection: Connection, key: str) -> Any:
        return connection.call("GEOSEARCH", key, *self.ALL)

    def heavy_write(self, key: str) -> list[Command]:
        return [("GEOADD", key, *(word for number in range(MANY // 3) for word in (number / 1000, 0, number)))]

    def heavy_reads(self) -> list[Command]:
        return [("GEOSEARCH", self.key("bulk"), *self.ALL, "WITHCOORD", "WITHDIST")]


class Hashes(ValueWorkload):
    groups, value_type = ("hash",), "hash"

    def add(self, key: str, number: int) -> list[Command]:
        return [("HINCRBY", key, number, number)]

    def read(self, connection: Connection, key: str) -> Any:
        return sorted(connection.call("HVALS", key), key=int)

    def heavy_write(self, key: str) -> list[Command]:
        return [("HSET", key, *elements(MANY, 40))]

    def heavy_reads(self) -> list[Command]:
        return [("HGETALL", self.key("bulk"))]


class FieldExpiry(ValueWorkload):
    def add(self, key: str, number: int) -> list[Command]:
        return [("HSETEX", key, "PXAT", FAR + number, "FIELDS", 1, number, "value")]

    def read(self, connection: Connection, key: str) -> Any:
        fields = connection.call("HKEYS", key)
        return sorted(connection.call("HPEXPIRETIME", key, "FIELDS", len(fields), *fields)) if fields else []

    def expected(self, numbers: range) -> Any:
        return [FAR + number for number in numbers]

    def heavy_write(self, key: str) -> list[Command]:
        return [("HSETEX", key, "PXAT", FAR, "FIELDS", MANY // 2, *elements(MANY, 40))]

    def heavy_reads(self) -> list[Command]:
        return [("HPEXPIRETIME", self.key("bulk"), "FIELDS", MANY, *elements(MANY, 40))]


class Streams(ValueWorkload):
    groups, value_type = ("stream",), "stream"

    def add(self, key: str, number: int) -> list[Command]:
        return [("XADD", key, "*", "number", number)]

    def read(self, connection: Connection, key: str) -> Any:
        return [fields[1] for _, fields in connection.call("XRANGE", key, "-", "+")]

    def heavy_write(self, key: str) -> list[Command]:
        return [("XADD", key, "1-1", *elements(MANY, 40))]

    def heavy_reads(self) -> list[Command]:
        return [("XRANGE", self.key("bulk"), "-", "+"), ("XREAD", "STREAMS", self.key("bulk"), self.key("absent"), 0, 0)]


class ConsumerGroups(ValueWorkload):
    def definitions(self) -> list[Command]:
        return [("XGROUP", "CREATE", self.key(number), "group", 0, "MKSTREAM") for number in range(SPREAD)]

    def add(self, key: str, number: int) -> list[Command]:
        return [("XADD", key, f"1-{number}", "number", number), ("XREADGROUP", "GROUP", "group", "ann", "STREAMS", key, ">")]

    def read(self, connection: Connection, key: str) -> Any:
        return [(entry[0], entry[1], entry[3]) for entry in connection.call("XPENDING", key, "group", "-", "+", 10**6)]

    def expected(self, numbers: range) -> Any:
        return [(b"1-%d" % number, b"ann", 1) for number in numbers]

    def heavy_write(self, key: str) -> list[Command]:
        entries = [("XADD", key, f"1-{number}", "field", value) for number, value in enumerate(elements(10_000, 100))]
        return [*entries, ("XGROUP", "CREATE", key, "group", 0), ("XREADGROUP", "GROUP", "group", "ann", "STREAMS", key, ">")]

    def heavy_reads(self) -> list[Command]:
        return [("XREADGROUP", "GROUP", "group", "ann", "STREAMS", self.key("bulk"), 0),
                ("XCLAIM", self.key("bulk"), "group", "ann", 0, *(f"1-{number}" for number in range(10_000)))]


class JsonDocuments(ValueWorkload):
    groups, value_type = ("json",), "json"

    def definitions(self) -> list[Command]:
        return [("JSON.SET", self.key(number), "$", '{"numbers":[]}') for number in range(SPREAD)]

    def add(self, key: str, number: int) -> list[Command]:
        return [("JSON.ARRAPPEND", key, "$.numbers", number)]

    def read(self, connection: Connection, key: str) -> Any:
        return json.loads(connection.call("JSON.GET", key))

    def expected(self, numbers: range) -> Any:
        return {"numbers": list(numbers)}

    def heavy_write(self, key: str) -> list[Command]:
        return [("JSON.SET", key, "$", json.dumps([{"number": number, "inner": [[number]]} for number in range(MANY)]))]

    def heavy_reads(self) -> list[Command]:
        return [("JSON.GET", self.key("bulk"), "$..*"), ("JSON.GET", self.key("bulk"), "INDENT", " " * 2, "NEWLINE", "\n")]


class BloomFilters(ValueWorkload):
    """The filters begin so small that they grow several times. The first 39,000 steps meet no false positive."""

    groups, value_type = ("bf",), "bloom"

    def definitions(self) -> list[Command]:
        return [("BF.RESERVE", self.key(number), 1e-30, 13) for number in range(SPREAD)]

    def add(self, key: str, number: int) -> list[Command]:
        return [("BF.INSERT", key, "NOCREATE", "ITEMS", number)]

    def read(self, connection: Connection, key: str) -> Any:
        numbers = range(int(key.rpartition(":")[2]), self.done + SPREAD, SPREAD)
        return connection.call("BF.CARD", key), list(itertools.compress(numbers, connection.call("BF.MEXISTS", key, *numbers)))

    def expected(self, numbers: range) -> Any:
        return len(numbers), list(numbers)

    def heavy_write(self, key: str) -> list[Command]:
        return [("BF.INSERT", key, "CAPACITY", 3_000_000, "ITEMS", *elements(MANY // 3, 40))]

    def heavy_reads(self) -> list[Command]:
        return [("BF.MEXISTS", self.key("bulk"), *elements(MANY, 40)), ("BF.SCANDUMP", self.key("bulk"), 1)]


class Suggestions(ValueWorkload):
    groups, value_type = ("suggestion",), "suggestions"

    def add(self, key: str, number: int) -> list[Command]:
        return [("FT.SUGADD", key, f"Größe {number:08}", number + 1, "INCR", "PAYLOAD", number)]

    def read(self, connection: Connection, key: str) -> Any:
        found = connection.call("FT.SUGGET", key, "GRÖSSE", "WITHSCORES", "WITHPAYLOADS", "MAX", 10**6)
        scores = (round(float(rank) * 10**0.5) for rank in found[1::3])  # each text is nine characters longer
        return list(zip(scores, found[2::3], strict=True))

    def expected(self, numbers: range) -> Any:
        return [(number + 1, b"%d" % number) for number in reversed(numbers)]

    def heavy_write(self, key: str) -> list[Command]:
        return [("FT.SUGADD", key, f"text {number}", 1, "PAYLOAD", payload) for number, payload in enumerate(elements(5000, 500))]

    def heavy_reads(self) -> list[Command]:
        return [("FT.SUGGET", self.key("bulk"), "test", "FUZZY", "WITHPAYLOADS", "MAX", MANY)]
