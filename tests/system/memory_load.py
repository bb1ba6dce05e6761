"""Clients that press on a node's memory in every way at once, and count the keys that they make and delete."""

import collections
import random
import socket
import threading
import time
from collections.abc import Callable, Sequence

from integration.lib.resp import Connection, ReplyError, encode

MIB = 1 << 20
# Every value is the beginning of these bytes, which no compression shortens.
NOISE = random.Random(1).randbytes(64 * MIB)
SIZES = (1000, 30, 10_000, 100, 100_000, 3000, 600_000)
A_DAY = 86400

Command = Sequence[object]
Work = Callable[[Connection, random.Random], None]


def is_oom(reply: object) -> bool:
    return isinstance(reply, ReplyError) and "OOM" in str(reply)


class Load:
    """`port` says where the next connection goes. `tags` are the hash tags of the keys; the first one's slot never moves."""

    def __init__(self, port: Callable[[random.Random], int], tags: list[str], limit: int, policy: str) -> None:
        self._port, self._tags, self._limit = port, tags, limit
        self._evicts = policy != "noeviction"
        self._expiry: list[object] = ["EX", A_DAY] if policy.startswith("volatile") else []
        self._lock = threading.Lock()
        self._stopping = threading.Event()
        self._threads: list[threading.Thread] = []
        self._serial = 0
        self._old: collections.deque[list[str]] = collections.deque()  # batches of keys, for deletion
        self._size = SIZES[0]
        self.keys = 0  # made and not deleted
        self.samples: dict[str, int] = {}  # keys that nobody deletes or changes, with the size of their value
        self.counts: collections.Counter[str] = collections.Counter()
        self.problems: list[str] = []

    def __enter__(self) -> Load:
        self._stopping.clear()
        careful: list[Work] = [self._strings, self._collections, self._huge_string, self._big_values, self._scripts]
        # The node may close these to save memory, and they make no keys.
        careless: list[Work] = [self._huge_reads, self._deep_pipeline, self._publisher, *[self._slow_subscriber] * 4]
        self._threads = [threading.Thread(target=self._run, args=(work, work in careless, self._next_serial()), daemon=True)
                         for work in careful + careless]
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopping.set()
        for thread in self._threads:
            thread.join()

    def fill(self, is_full: Callable[[], bool]) -> None:
        """Writes until the node is full, or refuses."""
        rng = random.Random(self._next_serial())
        size = 20_000 if self._limit > 512 * MIB else 2000
        with Connection(self._port(rng), timeout=60) as connection:
            while not is_full() and self._write_strings(connection, rng, size, self._limit // 256):
                pass

    def _run(self, work: Work, careless: bool, seed: int) -> None:
        rng = random.Random(seed)
        while not self._stopping.is_set():
            try:
                with Connection(self._port(rng), timeout=60) as connection:
                    for _ in range(20):
                        if not self._stopping.is_set():
                            work(connection, rng)
            except (OSError, EOFError, AssertionError) as error:
                if careless and not isinstance(error, (AssertionError, socket.timeout)):
                    self.counts["closed"] += 1
                    self._stopping.wait(0.2)
                    continue
                self.problems.append(f"{work.__name__}: {error!r}")
                return

    def _next_serial(self) -> int:
        with self._lock:
            self._serial += 1
            return self._serial

    def _count(self, keys: int) -> None:
        with self._lock:
            self.keys += keys

    def _allow_only_oom(self, replies: Sequence[object]) -> None:
        for reply in replies:
            assert not isinstance(reply, ReplyError) or is_oom(reply), str(reply)
        self.counts["refused"] += sum(map(is_oom, replies))

    # Writers.

    def _write_strings(self, connection: Connection, rng: random.Random, size: int, most_bytes: int) -> bool:
        serial = self._next_serial()
        keys = [f"{{{rng.choice(self._tags)}}}{serial}:{number}" for number in range(max(1, min(2000, most_bytes // size)))]
        value = NOISE[:size]
        replies = connection.pipeline([("SET", key, value, *self._expiry) for key in keys])
        self._allow_only_oom(replies)
        made = [key for key, reply in zip(keys, replies, strict=True) if reply == "OK"]
        self._count(len(made))
        self.counts["MiB written"] += len(made) * size // MIB
        if made and size <= 20_000 and len(self.samples) < 500:
            self.samples[made.pop()] = size
        if not self._evicts:
            self._old.append(made)
        return not any(map(is_oom, replies))

    def _strings(self, connection: Connection, rng: random.Random) -> None:
        """Values change in size every second."""
        self._size = SIZES[int(time.monotonic()) % len(SIZES)]
        if not self._write_strings(connection, rng, self._size, 2 * MIB):
            self._delete_some(connection, rng)
        self._stopping.wait(0.03)

    def _delete_some(self, connection: Connection, rng: random.Random) -> None:
        """Half of the keys of some batches, which leaves holes."""
        for _ in range(min(16, len(self._old))):
            batch = self._old.popleft()
            rng.shuffle(batch)
            half = len(batch) // 2
            replies = connection.pipeline([("DEL", key) for key in batch[half:]])
            assert replies == [1] * len(replies), f"keys are gone: {set(replies)}"
            self._count(-len(replies))
            if half:
                self._old.append(batch[:half])

    def _change(self, connection: Connection, key: str, *commands: Command) -> None:
        """Runs commands that make the key if it is not there."""
        expire = [("EXPIRE", key, A_DAY)] if self._expiry else []
        replies = connection.pipeline([("MULTI",), ("EXISTS", key), *commands, *expire, ("EXISTS", key), ("EXEC",)])
        outcome = replies[-1]
        if isinstance(outcome, ReplyError):
            assert any(map(is_oom, replies)), str(outcome)
            self.counts["refused"] += 1
            return
        self._allow_only_oom(outcome)
        self._count(outcome[-1] - outcome[0])

    @staticmethod
    def _add(kind: str, key: str, members: list[bytes]) -> list[Command]:
        if kind == "hash":
            return [("HSET", key, *(word for member in members for word in (member[:12], member)))]
        if kind == "zset":
            return [("ZADD", key, *(word for member in members for word in (member[0], member)))]
        if kind == "stream":
            return [("XADD", key, "*", "field", member) for member in members[:200]]
        return [({"set": "SADD", "list": "RPUSH", "hll": "PFADD"}[kind], key, *members)]

    @staticmethod
    def _members(rng: random.Random, count: int, size: int) -> list[bytes]:
        first = rng.randrange(len(NOISE) - count - size)
        return [NOISE[at:at + size] for at in range(first, first + count)]

    def _collections(self, connection: Connection, rng: random.Random) -> None:
        key = f"{{{rng.choice(self._tags)}}}{self._next_serial()}"
        count, size = rng.choice([(5, 20), (100, 40), (1500, 30), (50, 5000), (2, 300_000)])
        kind = rng.choice(["hash", "zset", "stream", "set", "list", "hll"])
        self._change(connection, key, *self._add(kind, key, self._members(rng, count, size)))
        self._stopping.wait(0.03)

    def _huge_string(self, connection: Connection, rng: random.Random) -> None:
        key = f"{{{self._tags[0]}}}huge"
        value = NOISE[:min(len(NOISE), self._limit // rng.choice([16, 32, 64]))]
        self._change(connection, key, ("SET", key, value))
        self._stopping.wait(1 if self._limit < 512 * MIB else 4)

    def _big_values(self, connection: Connection, rng: random.Random) -> None:
        """One value of each type grows to a twentieth of the limit."""
        kind = rng.choice(["hash", "zset", "stream", "set", "list", "bitmap"])
        key = f"{{{self._tags[0]}}}big-{kind}"
        if kind == "bitmap":
            self._change(connection, key, ("SETBIT", key, rng.randrange(self._limit // 20 * 8), 1))
        elif (connection.call("MEMORY", "USAGE", key) or 0) > self._limit // 20:
            self._count(-connection.call("UNLINK", key))
        else:
            self._change(connection, key, *self._add(kind, key, self._members(rng, 1000, self._limit // 500_000)))
        self._stopping.wait(0.05)

    def _scripts(self, connection: Connection, rng: random.Random) -> None:
        """Scripts that would take all memory: in Lua, and as data."""
        hoard = "local t = {} for i = 1, 1e9 do t[i] = string.rep('x', 100000 + i) end"
        append = """local part = string.rep('x', 100000)
                    for i = 1, ARGV[1] do if type(redis.pcall('APPEND', KEYS[1], part)) == 'table' then break end end
                    return redis.call('DEL', KEYS[1])"""
        key = f"{{{self._tags[0]}}}scratch"
        if rng.random() < 0.5:
            reply = connection.ask("EVAL", hoard, 1, key)
            assert is_oom(reply), f"the script got all memory: {reply}"
        else:
            self._change(connection, key, ("EVAL", append, 1, key, min(self._limit // 4, 64 * MIB) // 100_000))
            self._count(-connection.call("DEL", key))  # the script may have been cut short
        self._stopping.wait(3 if self._limit < 512 * MIB else 10)

    # Readers.

    def _huge_reads(self, connection: Connection, _: random.Random) -> None:
        value = connection.ask("GET", f"{{{self._tags[0]}}}huge")
        self._allow_only_oom([value, connection.ask("LRANGE", f"{{{self._tags[0]}}}big-list", 0, 3000)])
        assert not isinstance(value, bytes) or NOISE.startswith(value), "the huge string has other bytes"
        self.counts["huge strings read"] += isinstance(value, bytes)
        self._stopping.wait(1 if self._limit < 512 * MIB else 4)

    def _deep_pipeline(self, connection: Connection, rng: random.Random) -> None:
        """Asks for 160 MB and reads two seconds later."""
        keys = [key for key, size in list(self.samples.items()) if size >= 2000]
        ranges = [("GETRANGE", f"{{{self._tags[0]}}}huge", 0, 99_999)] * 1600
        commands: list[Command] = [*ranges, *(("GET", key) for key in keys)]
        rng.shuffle(commands)
        connection.send(b"".join(encode(*command) for command in commands))
        self._stopping.wait(2)
        for _ in commands:
            reply = connection.read()
            assert not isinstance(reply, bytes) or NOISE.startswith(reply), "a reply has other bytes"
            self._allow_only_oom([reply])
        self.counts["deep pipelines"] += 1
        self._stopping.wait(3)

    def _publisher(self, connection: Connection, _: random.Random) -> None:
        self._allow_only_oom(connection.pipeline([("PUBLISH", "news", NOISE[:10_000])] * 30))
        self._stopping.wait(0.1)

    def _slow_subscriber(self, connection: Connection, _: random.Random) -> None:
        connection.send(encode("SUBSCRIBE", "news"))
        self._stopping.wait(5)
