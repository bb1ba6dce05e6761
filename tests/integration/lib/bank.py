"""Clients of the router ports that pay, move coins by LMOVE, pass deeds on by RENAME, and check that nothing is torn."""

import collections
import contextlib
import functools
import random
import re
import threading
import time
from collections.abc import Callable, Sequence

from . import ledger
from .background import Background
from .ledger import ACCOUNTS, ACKNOWLEDGED, BIG, HASHES, REFUSED, TOTAL, UNCERTAIN, Command, Ledger, Payment
from .resp import Connection, ReplyError
from .router import key_in
from .server import Server
from .spans import transaction
from .transfer import run_all
from .wait import until

PATIENCE = 180  # seconds, for each reply
LATE_SECONDS = 60  # an uncertain command can still be on its way for this long
WRITER_PAUSE, READER_PAUSE, RUSH_SECONDS = 0.2, 0.5, 0.25
CLOSED = ReplyError("UNCERTAIN the connection closed")


def outcome_of(reply: object) -> str:
    if isinstance(reply, ReplyError):
        return UNCERTAIN if str(reply).startswith("UNCERTAIN") else REFUSED
    return REFUSED if reply is None else ACKNOWLEDGED


class Teller:
    """One client's connection, which it can take to another node."""

    def __init__(self) -> None:
        self.port, self.connection = 0, None

    def close(self) -> None:
        if self.connection:
            self.connection.close()
        self.port, self.connection = 0, None

    def reaches(self, port: int) -> bool:
        if port != self.port:
            self.close()
            with contextlib.suppress(ConnectionError):
                self.connection, self.port = Connection(port, timeout=PATIENCE), port
        return self.connection is not None

    def attempt(self, request: Callable[[Connection], object]) -> object:
        try:
            reply = request(self.connection)
        except (ConnectionError, EOFError):
            self.close()
            return CLOSED
        assert not (isinstance(reply, list) and any(isinstance(each, ReplyError) for each in reply)), f"EXEC gave {reply}"
        return reply


class Lists:
    """Lists that together hold the numbers below `size`, in order. One client changes them, so it can foresee each reply."""

    def __init__(self, name: str, count: int, size: int) -> None:
        self.keys = [key_in(index % 3 * 5500, index % 3 * 5500 + 5000, f"{name}:{size}:{index}") for index in range(count)]
        self.size, self._doubts, self._seen_at = size, collections.defaultdict(list), time.monotonic()

    def _send(self, teller: Teller, command: Command) -> object:
        reply = teller.attempt(lambda client: client.ask(*command))
        if outcome_of(reply) == UNCERTAIN:
            self._doubts[command].append(time.monotonic())
        return reply

    def _explain(self, command: Command) -> None:
        """The command has run without an acknowledgement, so one of its attempts must have been uncertain."""
        doubts = self._doubts[command]
        assert doubts and doubts.pop() > self._seen_at - LATE_SECONDS, (
            f"{command} ran twice or despite a refusal, or an acknowledged write was lost")


class Coins(Lists):
    """LMOVE shifts the border between two lists."""

    def __init__(self, size: int) -> None:
        super().__init__("coins", 2, size)
        self._border = size // 2
        self.opening = [("RPUSH", self.keys[0], *range(self._border)), ("RPUSH", self.keys[1], *range(self._border, size))]
        self._moves = {-1: ("LMOVE", *self.keys, "RIGHT", "LEFT"), 1: ("LMOVE", *reversed(self.keys), "LEFT", "RIGHT")}

    def step(self, teller: Teller, dice: random.Random) -> object:
        shift = -1 if dice.randrange(self.size) < self._border else 1
        reply = self._send(teller, self._moves[shift])
        if outcome_of(reply) == ACKNOWLEDGED or reply is None:
            empty_at = 0 if shift < 0 else self.size
            before = empty_at if reply is None else int(reply) + (shift < 0)
            for _ in range(abs(before - self._border)):
                self._explain(self._moves[1 if before > self._border else -1])
            self._border, self._seen_at = before if reply is None else before + shift, time.monotonic()
        return reply


class Deed(Lists):
    """RENAME passes one list around a ring of names."""

    def __init__(self, size: int) -> None:
        super().__init__("deed", 4, size)
        self._ring, self.opening = collections.deque(self.keys), [("RPUSH", self.keys[0], *range(size))]

    def step(self, teller: Teller, _: random.Random) -> object:
        command = ("RENAME", self._ring[0], self._ring[1])
        reply = self._send(teller, command)
        if reply == ReplyError("ERR no such key"):
            self._explain(command)
        elif reply != "OK":
            return reply
        self._ring.rotate(-1)
        self._seen_at = time.monotonic()
        return reply


class Bank(Background):
    """Fills an empty cluster. Each client sends one kind of request, and the first problem stops them all."""

    def __init__(self, servers: Sequence[Server], seed: int = 1) -> None:
        self.ledger, self._lists = Ledger(), [Coins(10), Coins(2 * BIG), Deed(3), Deed(BIG)]
        self.keys = [*ACCOUNTS, *(key for lists in self._lists for key in lists.keys)]
        self.done, self.outcomes, self.errors = collections.Counter(), collections.Counter(), collections.Counter()
        self._ports, self._counting = [server.router_port for server in servers], threading.Condition()
        self._rush_ports, self._rush_end = self._ports, 0.0
        ways = [Payment.by_multi, Payment.by_watch, Payment.by_script, Payment.by_undeclared_keys]
        self._jobs = [*((f"pay_{way.__name__}", functools.partial(self._pay, way), WRITER_PAUSE) for way in ways * 2),
                      ("pay_in_a_pipeline", self._pay_in_a_pipeline, WRITER_PAUSE),
                      *((f"{type(each).__name__.lower()}_{each.size}", each.step, WRITER_PAUSE) for each in self._lists),
                      ("sum_by_multi", self._sum_by_multi, READER_PAUSE), ("sum_by_script", self._sum_by_script, READER_PAUSE)]
        self._declared = [ACCOUNTS, ACCOUNTS[:1]]
        self._dice = [random.Random(f"{seed}:{client}") for client in range(len(self._jobs))]
        with Connection(self._ports[0], timeout=PATIENCE) as client:
            run_all(client, [*Ledger.OPENING, *(command for lists in self._lists for command in lists.opening)])
        super().__init__(self, len(self._jobs))

    def connect(self) -> contextlib.closing[Teller]:
        return contextlib.closing(Teller())

    def work(self, teller: Teller, client: int, turn: int) -> None:
        (name, job, pause), dice = self._jobs[client], self._dice[client]
        ports = self._rush_ports if time.monotonic() < self._rush_end else self._ports
        port = teller.port if teller.port in ports and turn % 10 else dice.choice(ports)
        if self.problems or not teller.reaches(port):
            time.sleep(pause)
            return
        try:
            reply = job(teller, dice)
        except Exception as problem:
            self.problems.append(f"{time.strftime('%T')} {name} at port {port}: {problem!r}")
            return
        with self._counting:
            self.outcomes[outcome_of(reply)] += 1
            self.done[name] += outcome_of(reply) == ACKNOWLEDGED
            if isinstance(reply, ReplyError):
                self.errors[re.sub(r"\w*\d[\w.:]*", "N", str(reply))[:100]] += 1
            # Readers keep their pace in a rush, since they lock all accounts.
            if pause == READER_PAUSE or isinstance(reply, ReplyError) or time.monotonic() > self._rush_end:
                self._counting.wait(dice.uniform(0, 2 * pause))

    def rush(self, coordinator: Server | None = None) -> None:
        """Writers do not pause for a moment. It returns in the middle of that, so that a fault meets transactions under way."""
        with self._counting:
            self._rush_ports = [coordinator.router_port] if coordinator else self._ports
            self._rush_end = time.monotonic() + 2 * RUSH_SECONDS
            self._counting.notify_all()
        time.sleep(RUSH_SECONDS)

    def _pay(self, way: Callable[[Payment, Connection], object], teller: Teller, dice: random.Random) -> object:
        payment, port = self.ledger.begin(*dice.sample(ACCOUNTS, 2), dice.randint(1, 9999)), teller.port
        reply = teller.attempt(functools.partial(way, payment))
        payment.answered_at = time.time()
        payment.story, payment.outcome = f"{way.__name__} at port {port}, {time.strftime('%T')}: {reply}", outcome_of(reply)
        return reply

    def _pay_in_a_pipeline(self, teller: Teller, dice: random.Random) -> object:
        """The router may commit these payments together. Each has its own outcome."""
        payments = [self.ledger.begin(*dice.sample(ACCOUNTS, 2), dice.randint(1, 9999)) for _ in range(3)]
        commands, port = [command for each in payments for command in (("MULTI",), *each.commands(), ("EXEC",))], teller.port
        answered = teller.attempt(lambda client: tuple(client.pipeline(commands)))
        replies = answered[4::5] if isinstance(answered, tuple) else [answered] * len(payments)
        for payment, reply in zip(payments, replies, strict=True):
            payment.answered_at = time.time()
            payment.story, payment.outcome = f"a pipeline at port {port}, {time.strftime('%T')}: {reply}", outcome_of(reply)
        return replies[-1]

    def _sum_by_multi(self, teller: Teller, _: random.Random) -> object:
        commands = [ledger.get(key) if key in ACCOUNTS else ("LLEN", key) for key in self.keys]
        reply = teller.attempt(lambda client: transaction(client, *commands))
        if not isinstance(reply, ReplyError):
            held = dict(zip(self.keys, map(int, reply), strict=True))
            for keys, total in [(ACCOUNTS, TOTAL), *((lists.keys, lists.size) for lists in self._lists)]:
                assert (seen := sum(map(held.get, keys))) == total, f"{keys[0]} and its kin hold {seen} instead of {total}"
        return reply

    def _sum_by_script(self, teller: Teller, dice: random.Random) -> object:
        reply = teller.attempt(lambda client: ledger.sum_by_script(client, dice.choice(self._declared)))
        assert isinstance(reply, ReplyError) or reply == TOTAL, f"the accounts hold {reply} instead of {TOTAL}"
        return reply

    def wait_served(self) -> None:
        """Waits until each kind of request has succeeded again, or a client has a problem."""
        waiting = {name: self.done[name] for name, _, _ in self._jobs}

        def served() -> bool:
            if not self.problems and (names := [name for name, before in waiting.items() if self.done[name] == before]):
                raise LookupError(f"{names} do not")
            return True
        until(served, PATIENCE, "all kinds of requests succeed")

    def check(self, port: int, due: list[Payment], earlier: Ledger | None = None) -> list[Payment]:
        """Reads all keys at a router port, which may be that of a restored backup. Returns the payments that it finds."""
        replies = _insist(port, [*Ledger.READING, *(("HLEN", key) for key in HASHES),
                                 *(("LRANGE", key, 0, -1) for lists in self._lists for key in lists.keys)])
        for lists in self._lists:
            parts = {key: replies["LRANGE", key, 0, -1] for key in lists.keys}
            assert [int(each) for part in parts.values() for each in part] == list(range(lists.size)), (
                f"torn lists (key, length, ends): {[(key, len(part), part[:1], part[-1:]) for key, part in parts.items()]}")
        assert (sizes := {key: replies["HLEN", key] - 1 for key in HASHES}) == HASHES, f"the hashes have changed: {sizes}"
        return (earlier or self.ledger).check(replies, due)

    def check_as_of(self, port: int, seconds: float) -> None:
        """For a restore to that time, after the clients have stopped."""
        with Connection(port) as client:
            earlier = self.ledger.as_of(int(client.call("GET", "audits") or 0))
        self.check(port, [each for each in earlier.acknowledged() if each.answered_at < seconds], earlier)

    def audit(self) -> None:
        """Checks the cluster, and clears the receipts away. An earlier backup then needs check_as_of()."""
        found = self.check(self._ports[0], self.ledger.acknowledged())
        assert not self.problems, self.problems
        removals = [("HDEL", ledger.receipts_of(account), "none", *(each.number for each in found if each.source == account))
                    for account in ACCOUNTS]
        _insist(self._ports[0], [("SET", "audits", self.ledger.book(found)), *removals])


def _insist(port: int, commands: list[Command]) -> dict[Command, object]:
    """Repeats a transaction until it succeeds, and returns the reply to each command."""
    def replies() -> dict[Command, object]:
        with Connection(port, timeout=PATIENCE) as client:
            if isinstance(reply := transaction(client, *commands), ReplyError):
                raise RuntimeError(reply)
        return dict(zip(commands, reply, strict=True))
    return until(replies, PATIENCE, f"a transaction over all accounts succeeds at port {port}")
