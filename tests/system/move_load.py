"""Clients that write keys of all types, and know which values each key may hold afterwards.

A write is *confirmed* when WAIT, on the same connection, says that all replicas of that primary have it. Any other write may
or may not survive. So a string, a field or a member must hold its last confirmed value, or a value that was sent later.
"""

import binascii
import collections
import itertools
import random
import threading
import time
from collections.abc import Callable
from typing import NamedTuple

from integration.lib.cluster import SLOTS
from integration.lib.resp import Connection, ReplyError
from integration.lib.server import NodeLine
from integration.lib.wait import until

BIG = 1200  # elements; a value with more than 1,024 travels in parts
WAIT_MS = 200
# A client waits out every fault. If it gave up on a stalled node, that node could run the old write after a newer one.
REPLY_SECONDS = 120
HURRY_SECONDS = 0.15
FAR_FUTURE_MS = 4_000_000_000_000


def slot_of(name):
    """Of a name without a hash tag. Much faster than slots.slot_of()."""
    return binascii.crc_hqx(name, 0) % SLOTS


def slot_of_key(key):
    return slot_of(key[1:key.index(b"}")] if key.startswith(b"{") else key)


def padded(number):
    return b"%0200d" % number


def brief(value):
    return repr(int(value) if isinstance(value, bytes) and value.isdigit() else value)[:60]


def pairs(flat):
    return dict(zip(flat[::2], flat[1::2], strict=True))


class Write(NamedTuple):
    command: tuple
    confirm: Callable[[object], None] = lambda _: None  # takes the reply


class Parts:
    """A value whose parts are set and removed one by one. None stands for a part that is absent."""

    def __init__(self, key, size):
        self.key, self._size, self._allowed = key, size, {}

    def first_writes(self):
        return [self._write(number, False) for number in range(self._size)]

    def writes(self, number, dice):
        return [self._write(number, dice.random() < 0.05)]

    def _write(self, number, removes):
        part = b"%d" % (number % self._size)
        command, value = (self.removal(part), None) if removes else self.setting(part, number)
        self._allowed.setdefault(part, [None]).append(value)
        return Write(command, lambda _: self._allowed.update({part: [value]}))

    def problems(self, connection):
        found = self.read(connection)
        for part in sorted(self._allowed.keys() | found.keys()):
            confirmed, *later = allowed = self._allowed.get(part, [None])
            if found.get(part) not in allowed:
                yield (f"part {part.decode()} is {brief(found.get(part))}; "
                       f"confirmed: {brief(confirmed)}, later writes: {len(later)}")


class Hash(Parts):
    def setting(self, part, number):
        return ("HSET", self.key, part, padded(number)), padded(number)

    def removal(self, part):
        return "HDEL", self.key, part

    def read(self, connection):
        return pairs(connection.call("HGETALL", self.key))


class SortedSet(Parts):
    def setting(self, part, number):
        return ("ZADD", self.key, number, part), b"%d" % number

    def removal(self, part):
        return "ZREM", self.key, part

    def read(self, connection):
        return pairs(connection.call("ZRANGE", self.key, 0, -1, "WITHSCORES"))


class Set(Parts):
    def writes(self, number, dice):
        return [self._write(number, dice.random() < 0.5)]

    def setting(self, part, number):
        return ("SADD", self.key, part), True

    def removal(self, part):
        return "SREM", self.key, part

    def read(self, connection):
        return dict.fromkeys(connection.call("SMEMBERS", self.key), True)


class Strings(Parts):
    """Each part is a key of its own. Two of three writes give it an expiry."""

    def setting(self, part, number):
        expiry = FAR_FUTURE_MS + number if number % 3 else -1
        return ("SET", self.key + part, number, *(("PXAT", expiry) if expiry > 0 else ())), (b"%d" % number, expiry)

    def removal(self, part):
        return "DEL", self.key + part

    def read(self, connection):
        replies = all_replies(connection, [(command, self.key + part) for part in self._allowed
                                           for command in ("GET", "PEXPIRETIME")])
        return {part: (value, expiry) for part, value, expiry in zip(self._allowed, replies[::2], replies[1::2], strict=True)
                if value is not None}


class Queue:
    """A value that gets growing numbers at its end, and keeps the last ones."""

    def __init__(self, key, size):
        self.key, self._size, self._confirmed = key, size, collections.deque(maxlen=size)

    def first_writes(self):
        return [write for number in range(self._size) for write in self.writes(number, None)]

    def writes(self, number, _):
        push, *trim = self.commands(number)
        return [Write(push, lambda _: self._confirmed.append(number)), *map(Write, trim)]

    def problems(self, connection):
        found = self.read(connection)
        if len(found) < self._size:
            yield f"it has {len(found)} elements instead of {self._size}"
        if wrong := [pair for pair in itertools.pairwise(found) if pair[0] >= pair[1]]:
            yield f"elements are repeated or out of order: {wrong[:10]}"
        if found and (lost := sorted({number for number in self._confirmed if number >= found[0]} - set(found))):
            yield f"{len(lost)} confirmed elements are missing, from {lost[0]} to {lost[-1]}"


class List(Queue):
    def commands(self, number):
        return ("RPUSH", self.key, padded(number)), ("LTRIM", self.key, -self._size, -1)

    def read(self, connection):
        return list(map(int, connection.call("LRANGE", self.key, 0, -1)))


class Stream(Queue):
    def commands(self, number):
        return [("XADD", self.key, "MAXLEN", self._size, f"{number}-1", "number", number)]

    def read(self, connection):
        return [int(fields[1]) for _, fields in connection.call("XRANGE", self.key, "-", "+")]


class Counter:
    """Shows a write that is lost or applied twice, even if later writes follow."""

    def __init__(self, key):
        self.key, self._confirmed, self._later, self._jumps = key, 0, 0, []

    def first_writes(self):
        return self.writes(0, None)

    def writes(self, *_):
        self._later += 1
        return [Write(("INCR", self.key), self._confirm)]

    def _confirm(self, value):
        if not self._confirmed < value <= self._confirmed + self._later:
            self._jumps.append(f"at {time.strftime('%H:%M:%S')}, INCR gave {self._describe(value)}")
        self._confirmed, self._later = value, 0

    def _describe(self, value):
        return f"{value}; confirmed: {self._confirmed}, later writes: {self._later}"

    def problems(self, connection):
        yield from self._jumps
        if not self._confirmed <= (value := int(connection.call("GET", self.key) or 0)) <= self._confirmed + self._later:
            yield f"it is {self._describe(value)}"


def all_replies(connection, commands):
    """Like pipeline(), in batches that fit the sockets' buffers, and it raises an error reply."""
    replies = [reply for at in range(0, len(commands), 500) for reply in connection.pipeline(commands[at:at + 500])]
    for reply in replies:
        if isinstance(reply, ReplyError):
            raise reply
    return replies


class Writer(threading.Thread):
    """The only client of the keys with one hash tag. It writes a few times a second, and without rest while its slot moves."""

    def __init__(self, tag, ports, seed, journal):
        super().__init__(daemon=True)
        self.slot, self.counts, self.failure = slot_of(tag), collections.Counter(), None
        self.paused, self.confirmed_at = threading.Lock(), 0.0
        prefix = b"{%s}" % tag
        self.values = [Counter(prefix + b"counter"), Hash(prefix + b"hash", BIG), List(prefix + b"list", BIG),
                       Strings(prefix + b"string:", 40), SortedSet(prefix + b"zset", 150), Set(prefix + b"set", 50),
                       Stream(prefix + b"stream", 50)]
        self._fleeting = prefix + b"fleeting"
        self._ports, self._dice, self._journal = ports, random.Random(f"{seed} {tag}"), journal
        self._numbers = itertools.count(BIG)
        self._port, self._connection, self._node_id, self._replicas = None, None, None, 1
        self._confirmed_by = None
        self._wake, self._hurry_until, self._ending = threading.Event(), 0.0, False

    def first_writes(self):
        return [write for value in self.values for write in value.first_writes()]

    def hurry(self):
        self._hurry_until = time.monotonic() + HURRY_SECONDS
        self._wake.set()

    def end(self):
        self._ending = True
        self._wake.set()

    def run(self):
        try:
            while not self._ending:
                with self.paused:
                    self._turn()
                self._wake.wait(0.002 if time.monotonic() < self._hurry_until else self._dice.uniform(0.2, 0.6))
                self._wake.clear()
        except Exception as error:
            self.failure = f"the client of slot {self.slot} at port {self._port} ended with {error!r}"
        self._disconnect(None)

    def _turn(self):
        try:
            if not self._connection:
                self._port = self._port or self._dice.choice(self._ports)
                self._connection = Connection(self._port, timeout=REPLY_SECONDS)
                self._node_id = self._connection.call("CLUSTER", "MYID")
            self._write_batch()
        except TimeoutError:
            raise
        except (OSError, EOFError, ReplyError):
            self.counts["lost connections"] += 1
            self._disconnect(None)

    def _disconnect(self, next_port):
        if self._connection:
            self._connection.close()
        self._connection, self._port = None, next_port

    def _write_batch(self):
        number = next(self._numbers)
        chosen = [*self.values[:3], self._dice.choice(self.values[3:])]
        writes = [write for value in chosen for write in value.writes(number, self._dice)]
        writes.append(Write(("SET", self._fleeting, number, "PX", self._dice.randint(1, 50))))
        commands = [write.command for write in writes]
        if in_transaction := self._dice.random() < 0.25:
            commands = [("MULTI",), *commands, ("EXEC",)]
        before, *replies, acknowledged, after, known = self._connection.pipeline(
            [("ROLE",), *commands, ("WAIT", self._replicas, WAIT_MS), ("ROLE",), ("CLUSTER", "REPLICAS", self._node_id)])
        errors = [str(reply).split() for reply in replies if isinstance(reply, ReplyError)]
        if in_transaction:
            replies = replies[-1] if isinstance(replies[-1], list) else [ReplyError()] * len(writes)
        done = [(write, reply) for write, reply in zip(writes, replies, strict=True) if not isinstance(reply, ReplyError)]
        if self._all_replicas_have_it(acknowledged, [before, after], known) and done:
            self._confirm(done)
        else:
            self.counts["unconfirmed writes"] += len(done)
        if errors:
            self.counts[errors[0][0]] += 1
            if errors[0][0] == "MOVED":
                self._disconnect(int(errors[0][2].rpartition(":")[2]))
                self._wake.set()
            elif errors[0][0] != "TRYAGAIN":
                self._disconnect(None)

    def _all_replicas_have_it(self, acknowledged, roles, known):
        """An emptied shard follows its target for a while. So one replica's answer must not stand in for another's."""
        if any(isinstance(reply, ReplyError) for reply in (acknowledged, *roles, known)):
            return False
        if any(role[0] != b"master" for role in roles):
            return False
        replicas = {int(port) for role in roles for _, port, _ in role[2]} | {NodeLine(line.decode()).port for line in known}
        self._replicas = max(1, len(replicas))
        return acknowledged >= self._replicas

    def _confirm(self, done):
        for write, reply in done:
            write.confirm(reply)
        self.counts["confirmed writes"] += len(done)
        self.confirmed_at = time.monotonic()
        if self._confirmed_by != self._node_id:
            self._confirmed_by = self._node_id
            self._journal.note(f"{self._node_id[:8].decode()} at port {self._port} confirms writes to slot {self.slot}",
                               [range(self.slot, self.slot + 1)])


class Load:
    """A writer in each 512 slots, which is the most that one order of the operator moves, and keys that are written once."""

    def __init__(self, ports, seed, journal):
        tags = {slot_of(tag) // 512: tag for tag in (b"t%d" % number for number in range(2000))}
        self.writers = [Writer(tag, ports, seed, journal) for tag in tags.values()]
        self._constants = {key: key * 10 for key in (b"constant:%d" % number for number in range(4096))}

    def fill(self, primary, slots):
        """Writes the first data of these slots, and waits for the replica."""
        writes = [write for writer in self.writers if writer.slot in slots for write in writer.first_writes()]
        writes += [Write(("SET", key, value)) for key, value in self._constants.items() if slot_of(key) in slots]
        with Connection(primary.port, timeout=REPLY_SECONDS) as connection:
            replies = all_replies(connection, [write.command for write in writes])
            until(lambda: connection.call("WAIT", 1, 1000) >= 1, REPLY_SECONDS, "the replica has the first data")
        for write, reply in zip(writes, replies, strict=True):
            write.confirm(reply)

    def problems(self, connection, slots):
        """Yields (key, problem) for the keys of these slots."""
        for writer in self.writers:
            for value in writer.values if writer.slot in slots else []:
                for problem in itertools.islice(value.problems(connection), 3):
                    yield value.key, problem
        keys = [key for key in self._constants if slot_of(key) in slots]
        for key, value in zip(keys, all_replies(connection, [("GET", key) for key in keys]), strict=True):
            if value != self._constants[key]:
                yield key, f"it is {brief(value)}; it was written once, before the first move"

    def counts(self):
        return sum((writer.counts for writer in self.writers), collections.Counter())
