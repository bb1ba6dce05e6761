"""Workloads whose steps concern several shards, and those that live in a connection."""

from integration.lib.resp import Connection, Push, ReplyError, encode
from integration.lib.server import CALL_SECONDS
from system.promises.workload import MIB, NOISE, SPREAD, Command, Connect, Workload, elements, expect

COUNT_UP = "for _, key in ipairs(KEYS) do redis.call('INCR', key) end"
# It holds 6 MB in Lua, and then gives 2 MB.
HOARD = """local parts = {} for i = 1, 60 do parts[i] = string.rep('x', 100000 + i) end
           return {unpack(parts, 1, 20)}"""
FILL = "for i = 1, 2000 do redis.call('RPUSH', KEYS[1], string.rep('x', 1000)) end"


class Counters(Workload):
    """Each step adds one to all its keys."""

    def keys(self) -> list[str]:
        return [self.key(number) for number in range(SPREAD)]

    def verify(self, connection: Connection) -> None:
        expect([int(value or 0) for value in connection.call("MGET", *self.keys())], [self.done] * SPREAD)


class Transactions(Counters):
    groups = ("transactions",)

    def step(self, number: int) -> list[Command]:
        return [("INCR", key) for key in self.keys()]

    def heavy_write(self, key: str) -> list[Command]:
        return [*(("RPUSH", key, value) for value in elements(10_000, 200)), *(("EXISTS", other) for other in self.keys())]


class Scripts(Counters):
    groups = ("scripting",)

    def step(self, number: int) -> list[Command]:
        return [("EVAL", COUNT_UP, SPREAD, *self.keys())]

    def heavy_reads(self) -> list[Command]:
        return [("EVAL_RO", HOARD, 1, self.key(0)), ("EVAL_RO", HOARD, SPREAD, *self.keys())]

    def heavy_write(self, key: str) -> list[Command]:
        return [("EVAL", FILL, 1 + SPREAD, key, *self.keys())]


class Functions(Counters):
    def definitions(self) -> list[Command]:
        functions = (f"redis.register_function('{name}', function(KEYS) {code} end)"
                     for name, code in (("count_up", COUNT_UP), ("fill", FILL)))
        hoard = f"redis.register_function{{function_name='hoard', flags={{'no-writes'}}, callback=function() {HOARD} end}}"
        return [("FUNCTION", "LOAD", "REPLACE", "\n".join(["#!lua name=promises", *functions, hoard]))]

    def step(self, number: int) -> list[Command]:
        return [("FCALL", "count_up", SPREAD, *self.keys())]

    def heavy_reads(self) -> list[Command]:
        return [("FCALL_RO", "hoard", 1, self.key(0))]

    def heavy_write(self, key: str) -> list[Command]:
        return [("FCALL", "fill", 1, key)]


class Renames(Workload):
    """One document wanders from key to key, and so from shard to shard."""

    groups = ("generic",)

    def definitions(self) -> list[Command]:
        return [("JSON.SET", self.key(0), "$", "[1]")]

    def step(self, number: int) -> list[Command]:
        return [("RENAME", self.key(number % SPREAD), self.key((number + 1) % SPREAD))]

    def verify(self, connection: Connection) -> None:
        expect([connection.call("JSON.GET", self.key(number)) for number in range(SPREAD)],
               [b"[1]" if number == self.done % SPREAD else None for number in range(SPREAD)])

    def bulk(self) -> list[Command]:
        return [("SADD", self.key("bulk"), *elements(40_000, 60))]

    def heavy_reads(self) -> list[Command]:
        return [("DUMP", self.key("bulk"))]

    def heavy_write(self, key: str) -> list[Command]:
        return [("COPY", self.key("bulk"), key)]


class Listings(Workload):
    """Commands that ask all shards."""

    groups = ("server",)

    def step(self, number: int) -> list[Command]:
        return [("SET", self.key(number), 1)]

    def verify(self, connection: Connection) -> None:
        expect(len(connection.call("KEYS", self.key("[0-9]*"))), self.done)
        assert connection.call("DBSIZE") >= self.done, "DBSIZE lacks keys"

    def bulk(self) -> list[Command]:
        return [("SET", self.key("bulk").encode() + name, 1) for name in elements(2000, 1000)]

    def heavy_reads(self) -> list[Command]:
        return [("KEYS", self.key("bulk*")), ("COMMAND", "DOCS")]


class SlotMaps(Workload):
    """A cluster-aware client asks the cluster port of the same node."""

    groups = ("cluster",)

    def open_session(self, connect: Connect) -> Connection:
        with connect() as connection:
            return Connection(int(connection.call("CONFIG", "GET", "port")[1]), timeout=CALL_SECONDS)

    def use_session(self, session: Connection, other: Connection) -> None:
        expect(sum(last + 1 - first for first, last, *_ in session.call("CLUSTER", "SLOTS")), 16384)

    def heavy_reads(self) -> list[Command]:
        return [("COMMAND", "GETKEYS", "MGET", *elements(60_000, 40))]


class BlockedClients(Workload):
    def __init__(self) -> None:
        super().__init__()
        self._uses = 0
        self._sessions = 0

    def _block(self, session: Connection) -> None:
        session.send(encode("BLPOP", *(self.key(f"{self._sessions}:{number}") for number in range(SPREAD)), 0))

    def open_session(self, connect: Connect) -> Connection:
        self._sessions += 1  # the last session may have left an element
        session = connect()
        self._block(session)
        return session

    def use_session(self, session: Connection, other: Connection) -> None:
        self._uses += 1
        key = self.key(f"{self._sessions}:{self._uses % SPREAD}")
        other.call("RPUSH", key, self._uses)
        reply = session.read()
        if isinstance(reply, ReplyError):
            raise reply
        expect(reply, [key.encode(), b"%d" % self._uses])
        self._block(session)

    def heavy_reads(self) -> list[Command]:
        return [("BLPOP", *(f"{{waits}}{number:0100}" for number in range(10_000)), 0.2)]


class Subscriptions(Workload):
    groups = ("pubsub",)

    def __init__(self) -> None:
        super().__init__()
        self._uses = 0

    def open_session(self, connect: Connect) -> Connection:
        session = connect()
        session.call("SUBSCRIBE", self.key("news"))
        return session

    def use_session(self, session: Connection, other: Connection) -> None:
        self._uses += 1
        other.call("PUBLISH", self.key("news"), self._uses)
        expect(session.read(), [b"message", self.key("news").encode(), b"%d" % self._uses])

    def heavy_reads(self) -> list[Command]:
        return [("PUBLISH", self.key("unheard"), NOISE[:2 * MIB]),
                ("SUBSCRIBE", *(self.key(f"{number:0100}") for number in range(10_000)))]


class Tracking(Workload):
    groups = ("connection",)

    def __init__(self) -> None:
        super().__init__()
        self._uses = 0

    def open_session(self, connect: Connect) -> Connection:
        session = connect(protocol=3)
        session.call("CLIENT", "TRACKING", "ON")
        return session

    def use_session(self, session: Connection, other: Connection) -> None:
        self._uses += 1
        key = self.key(self._uses % SPREAD)
        session.send(encode("GET", key))
        while isinstance(reply := session.read(), Push):
            pass
        if isinstance(reply, ReplyError):
            raise reply
        other.call("INCR", key)
        while session.read() not in ([b"invalidate", [key.encode()]], [b"invalidate", None]):
            pass

    def heavy_reads(self) -> list[Command]:
        names = [f"{{tracked}}{number:0100}" for number in range(10_000)]
        return [("HELLO", 3), ("CLIENT", "TRACKING", "ON"), ("EXISTS", *names)]
