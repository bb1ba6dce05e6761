"""Writers that change keys of all types at random, for a copy that must end up equal."""

import contextlib
import random
import threading
import time
from collections.abc import Callable
from typing import Any

from compat.moving import Client
from integration.lib.resp import ReplyError
from integration.lib.transfer import FAR


class Changes(threading.Thread):
    """`port` says where to begin again after a failure. With `anywhere`, the keys of a command lie in any slots."""

    def __init__(self, port: Callable[[], int], anywhere: bool, timed_fields: bool = False) -> None:
        super().__init__()
        self._port, self._anywhere, self._timed_fields = port, anywhere, timed_fields
        self._chance, self._ended = random.Random(1), threading.Event()
        self.done = 0
        self.start()

    def end(self) -> None:
        self._ended.set()
        self.join()

    def run(self) -> None:
        while not self._ended.is_set():
            with contextlib.suppress(OSError, EOFError), contextlib.closing(Client(self._port())) as client:
                while not self._ended.wait(0.0005):
                    with contextlib.suppress(ReplyError):  # RENAME of an absent key, and the like
                        self._change(client)
                        self.done += 1
            time.sleep(0.02)

    def _change(self, client: Client) -> None:
        pick, tag = self._chance.randrange, b"{\x00%d}" % self._chance.randrange(60)

        def key(kind: str) -> bytes:
            return (b"\xff\x00%d" % pick(40) if self._anywhere else tag + b"%d" % pick(3)) + kind.encode()
        s, t, h, n = key("string"), key("string"), key("hash"), pick(50)
        x = key("stream")
        commands: list[tuple[Any, ...]] = [
            ("SET", s, n), ("SET", s, n, "PXAT", FAR + n), ("INCR", s), ("INCRBYFLOAT", key("real"), 0.5), ("APPEND", s, n),
            ("SET", key("brief"), n, "PX", 5), ("MSET", s, n, t, n + 1), ("DEL", s, key("list"), key("set")), ("RENAME", s, t),
            ("COPY", h, key("hash"), "REPLACE"), ("PEXPIREAT", h, FAR + n), ("PERSIST", h), ("HINCRBY", h, n % 9, 1),
            ("HDEL", h, n % 9), ("RPUSH", key("list"), n, b"\x00"), ("LPOP", key("list")), ("SADD", key("set"), n, n + 1),
            ("LMOVE", key("list"), key("list"), "LEFT", "RIGHT"), ("RPOPLPUSH", key("list"), key("list")), ("SPOP", key("set")),
            ("SMOVE", key("set"), key("set"), n), ("SUNIONSTORE", key("set"), key("set"), key("set")),
            ("ZINCRBY", key("zset"), n / 4, n % 9), ("ZPOPMIN", key("zset")), ("PFADD", key("log"), n),
            ("ZUNIONSTORE", key("zset"), 2, key("zset"), key("zset"), "AGGREGATE", "MAX"), ("SETBIT", key("bits"), n, 1),
            ("XADD", x, "MAXLEN", 20, "*", "n", n), ("XGROUP", "CREATE", x, "g", 0), ("SORT", key("set"), "STORE", key("list")),
            ("XREADGROUP", "GROUP", "g", n % 3, "COUNT", 1, "STREAMS", x, ">"),
            ("EVAL", "redis.call('set', KEYS[1], 1) return redis.call('incr', KEYS[2])", 2, s, key("count"))]
        if self._timed_fields:
            commands += [("HSETEX", h, "PXAT", FAR + n, "FIELDS", 1, n % 9, n), ("HPERSIST", h, "FIELDS", 1, n % 9)]
        client.call(tag, *self._chance.choice(commands))
