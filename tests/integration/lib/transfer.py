"""For tests of backups, restores and imports: the commands, keys of every kind, and an own reading of all keys."""

import json
import os
import subprocess
import threading
import time
from collections.abc import Iterable
from typing import Any

from integration.lib.local import GUCCHO
from integration.lib.resp import Connection, ReplyError
from integration.lib.server import Server, die_with_parent
from integration.lib.wait import POLL_SECONDS, until

FAR = 4_000_000_000_000
ROOM_SECONDS = 20  # for a full node to find room for one reply
LIBRARY = "#!lua name=kept\nredis.register_function('kept', function() return 7 end)"
READ: dict[str, tuple[Any, ...]] = {"string": ("GET",), "hash": ("HGETALL",), "list": ("LRANGE", 0, -1), "set": ("SMEMBERS",),
                                    "zset": ("ZRANGE", 0, -1, "WITHSCORES"), "stream": ("XRANGE", "-", "+"),
                                    "TSDB-TYPE": ("TS.RANGE", "-", "+"),
                                    "ReJSON-RL": ("JSON.GET",), "MBbloom--": ("BF.SCANDUMP", 1),
                                    "MBbloomCF": ("CF.SCANDUMP", 1), "CMSk-TYPE": ("CMS.INFO",),
                                    "TopK-TYPE": ("TOPK.LIST", "WITHCOUNT"), "TDIS-TYPE": ("TDIGEST.QUANTILE", 0, 0.5, 1),
                                    "trietype0": ("FT.SUGGET", "", "MAX", 10**6, "WITHSCORES", "WITHPAYLOADS")}


def uri(server: Server) -> str:
    return f"{'rediss' if server.tls else 'redis'}://127.0.0.1:{server.port}"


class Program:
    """One run of the guccho command with --json."""

    executable = GUCCHO

    def __init__(self, *arguments: object, **environment: str) -> None:
        own = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
        self.process = subprocess.Popen([self.executable, *map(str, arguments), "--json"], stdin=subprocess.DEVNULL,
                                        stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, env=own | environment,
                                        preexec_fn=die_with_parent)
        self.lines: list[dict[str, Any]] = []
        self._reader = threading.Thread(target=self._read)
        self._reader.start()

    def _read(self) -> None:
        assert self.process.stdout is not None
        with self.process.stdout as output:
            for line in output:
                self.lines.append(json.loads(line))

    def end(self, seconds: float = 120) -> dict[str, Any]:
        """The last line."""
        try:
            self.process.wait(seconds)
        finally:
            self.kill()
        return self.lines[-1] if self.lines else {}

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()
        self._reader.join()

    def result(self) -> Any:
        last = self.end()
        assert self.process.returncode == 0, (self.process.returncode, self.lines[-10:])
        return last["result"]

    def error(self) -> str:
        last = self.end()
        assert self.process.returncode in (1, 2) and "error" in last, (self.process.returncode, self.lines[-10:])
        return str(last["error"])

    def wait_following(self, seconds: float = 60) -> None:
        """Until the import reports a small lag, from now on."""
        seen = len(self.lines)

        def is_close() -> bool:
            assert self.process.poll() is None, self.lines[-10:]
            return any(line.get("lagSeconds", 1) < 1 for line in self.lines[seen:])
        until(is_close, seconds, "the import follows")


def run_all(connection: Connection, commands: Iterable[tuple[Any, ...]]) -> None:
    for reply in connection.pipeline(list(commands)):
        if isinstance(reply, ReplyError):
            raise reply


def keys_of_every_kind(scale: int, timed_fields: bool) -> list[tuple[Any, ...]]:
    """Commands with one key each. Values of more than 128 kB travel in parts."""
    many = range(20_000)
    commands: list[tuple[Any, ...]] = [
        ("SET", b"", "no name"), ("SET", "long", os.urandom(700_000), "PXAT", FAR), ("SET", "packs", "a" * 900_000),
        ("PFADD", "log", *many), ("SADD", "numbers", 1, -70000, 2**40), ("ZADD", "scores", "-inf", "a", 0.1, "b", 1e300, "c"),
        ("RPUSH", "big list", *(f"item {n}" for n in many), "x" * 300_000), ("SADD", "big set", *(f"m{n}" for n in many)),
        ("ZADD", "big zset", *(word for n in many for word in (n / 7, f"m{n}"))), ("PEXPIREAT", "big zset", FAR),
        ("HSET", "big hash", *(word for n in many for word in (f"f{n}", n))),
        ("XGROUP", "CREATE", "no entries", "g", "$", "MKSTREAM")]
    for key, count in (("stream", 10), ("big stream", 8000)):
        commands += [("XADD", key, f"{n}-1", "n", n, "text", os.urandom(20)) for n in range(1, count)]
        commands += [("XGROUP", "CREATE", key, "g", 0), ("XGROUP", "CREATE", key, "idle", "$"),
                     ("XREADGROUP", "GROUP", "g", "ann", "COUNT", count // 2, "STREAMS", key, ">"),
                     ("XREADGROUP", "GROUP", "g", "bob", "COUNT", 2, "STREAMS", key, ">"), ("XDEL", key, "2-1", f"{count - 1}-1")]
    if timed_fields:
        commands += [("HSET", "timed", "a", 1, "b", 2), ("HPEXPIREAT", "timed", FAR, "FIELDS", 1, "a")]
    for n in range(scale):
        name = b"\xac\xed\x00\r\n%d" % n
        commands += [("SET", name, n), ("SET", name + b"t", b"\x00\xff", "PXAT", FAR + n), ("HSET", name + b"h", "f", n),
                     ("RPUSH", name + b"l", n, "x"), ("SADD", name + b"s", n, "x"), ("ZADD", name + b"z", n / 3, "x")]
    return commands


def fill(port: int, scale: int = 300, databases: Iterable[int] = (0, 5), timed_fields: bool = True) -> None:
    """Through a single server, or a router port."""
    with Connection(port) as connection:
        connection.call("FUNCTION", "LOAD", "REPLACE", LIBRARY)
        for database in databases:
            connection.call("SELECT", database)
            run_all(connection, keys_of_every_kind(scale, timed_fields) if database == 0 else [("SET", "long", database)])


def _read(connection: Connection, *command: Any) -> Any:
    """Repeats a command whose reply a full node has no room for. Raises any other error, and that one in the end."""
    deadline = time.monotonic() + ROOM_SECONDS
    while isinstance(reply := connection.ask(*command), ReplyError):
        if not str(reply).startswith("OOM") or time.monotonic() > deadline:
            reply.add_note(f"the reply to {command!r:.200}")
            raise reply
        time.sleep(POLL_SECONDS)
    return reply


def _read_all(connection: Connection, commands: list[tuple[Any, ...]]) -> list[Any]:
    """The replies of a pipeline may use up a full node's room, so a refused command is sent again alone."""
    return [_read(connection, *command) if isinstance(reply, ReplyError) else reply
            for command, reply in zip(commands, connection.pipeline(commands), strict=True)]


def _field_expiries(connection: Connection, key: bytes, fields: list[bytes]) -> Any:
    try:
        return _read(connection, "HPEXPIRETIME", key, "FIELDS", len(fields), *fields) if fields else []
    except ReplyError as error:
        if "unknown command" not in str(error):
            raise
        return [-1] * len(fields)


def _whole(connection: Connection, key: bytes, kind: str, value: Any) -> Any:
    if kind == "hash":
        fields = value[::2]
        times = _field_expiries(connection, key, fields)
        return dict(zip(fields, zip(value[1::2], times, strict=True), strict=True))
    if kind == "zset":
        return value[::2], [float(score) for score in value[1::2]]
    if kind == "stream":
        groups = [(group[1], group[7],
                   [(entry[0], entry[1]) for entry in _read(connection, "XPENDING", key, group[1], "-", "+", 10**6)])
                  for group in _read(connection, "XINFO", "GROUPS", key)]
        facts = _read(connection, "XINFO", "STREAM", key)
        return value, groups, facts[facts.index(b"last-generated-id") + 1]
    return set(value) if kind == "set" else value


def everything(servers: Iterable[Server]) -> dict[Any, Any]:
    """All keys with their expiries, and the libraries, by plain commands. An error reply is raised, and is never a value."""
    held: dict[Any, Any] = {}
    for server in servers:
        with server.connect() as connection:
            connection.ask("READONLY")
            for library in _read(connection, "FUNCTION", "LIST", "WITHCODE"):
                held["library", library[1]] = library[-1]
            for name in server.info("keyspace"):
                connection.ask("SELECT", name[2:])
                keys = _read(connection, "KEYS", "*")
                kinds = _read_all(connection, [("TYPE", key) for key in keys])
                values = _read_all(connection, [(READ[kind][0], key, *READ[kind][1:])
                                                for key, kind in zip(keys, kinds, strict=True)])
                expiries = _read_all(connection, [("PEXPIRETIME", key) for key in keys])
                for key, kind, value, expiry in zip(keys, kinds, values, expiries, strict=True):
                    held[name, key] = kind, _whole(connection, key, kind, value), expiry
    return held


def expect_same(seen: dict[Any, Any], wanted: dict[Any, Any]) -> None:
    wrong = [(key, repr(seen.get(key))[:300], repr(wanted.get(key))[:300])
             for key in seen.keys() | wanted.keys() if seen.get(key) != wanted.get(key)]
    assert not wrong, f"{len(wrong)} of {len(wanted)} differ (key, seen, wanted): {wrong[:4]}"
