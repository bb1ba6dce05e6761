"""Plays a seed's sequence to a router port and to a redis-server without cluster support. The router port goes first:
what it refuses for a listed reason, redis-server must not do either."""

import collections
import re
from contextlib import closing

from . import campaign, differences
from .coverage import Coverage
from .dataset import compare_data
from .player import Player, encode
from .replies import elements, end_of
from .steps import Step, Unit, plain
from .units import Generator
from .values import TYPES

DATABASES = 3
DATA_EVERY = 5  # batches
# The router port sends these to all nodes, and refuses them inside MULTI.
ORDERS = {"acl|deluser", "acl|setuser", "client|kill", "client|pause", "client|unpause", "config|resetstat", "config|rewrite",
          "config|set", "slowlog|reset"}
UNKNOWN_COMMAND = [b"REFUSED"]  # as the refusal does, it spoils a transaction


def databases(g):
    def number():
        return g.rng.choice([0, 0, *range(DATABASES), 16])

    key, other = (g.key(g.rng.choice(TYPES)) for _ in range(2))
    step = g.rng.choice([plain("select", number()), plain("move", key, number()), plain("swapdb", number(), number()),
                         plain("copy", key, other, "DB", number(), "REPLACE")])
    if g.rng.random() < 0.8:
        return Unit([step, plain("dbsize")])
    inner = [step, plain("append", key, "x")]
    return Unit([plain("multi"), *(Step("queued", each.words) for each in inner), plain("exec", inner=inner)])


def sort_by_other_keys(g):
    tags = [g.state.pick_tag(g.rng) for _ in range(3)]
    source, pattern = f"{{{tags[0]}}}tags", g.rng.choice(["{*}num1", "{*}str2", "{*}hash1->f1"])
    return Unit([plain("rpush", source, *tags), plain("sort", source, "BY", "nosort", "GET", pattern, "STORE", g.key("list")),
                 plain("del", source)])


def is_played(unit):
    """A client that says READONLY asks for a replica's stale data. A script may call CLUSTER as on the cluster port."""
    return not any(b"READONLY" in step.words or (step.name.startswith("cluster") and step.words[0] == b"EVAL") or
                   (step.name == "queued" and b"|".join(step.words[:2]).lower().decode("latin-1") in ORDERS)
                   for step in unit.steps)


class Game:
    """refusals: {pattern of an error: why}. unequal: {command: why its replies are not compared}."""

    def __init__(self, redis_port, router_port, seed, payloads, refusals, unequal):
        self.players = [Player(port, 2 + seed % 2) for port in (redis_port, router_port)]
        self.generator = Generator(seed, payloads, 2 + seed % 2, [(8, databases), (2, sort_by_other_keys)])
        self.redis_port, self.refusals, self.unequal = redis_port, refusals, unequal
        self.refused = collections.Counter()
        self.coverage, self.history = Coverage(), []

    def close(self):
        for player in self.players:
            player.close()

    def play(self, batches):
        for number in range(1, batches + 1):
            batch, alone = campaign.gather(self.generator.next)
            self._play_batch([unit for unit in batch if is_played(unit)])
            if alone:
                campaign.walk(self, alone, self.coverage, self.history)
            if number % DATA_EVERY == 0 or number == batches:
                self._compare_data(self.players)

    def compare_copy(self, port):
        with closing(Player(self.redis_port, 2)) as redis, closing(Player(port, 2)) as copy:
            copy.ask(b"READONLY")
            self._compare_data([redis, copy])

    def _play_batch(self, batch):
        steps = [step for unit in batch for step in unit.steps]
        requests = [step.words for step in steps]
        ours = exchange(self.players[1], steps, requests)
        left_out = set()
        for at, step in enumerate(steps):
            lost_watch = "watch" in self.unequal and step.inner and ours[at][0] in (b"*-1\r\n", b"_\r\n")
            if lost_watch or (ours[at] and self._is_refusal(ours[at][0])):
                requests[at] = [b"DISCARD"] if step.inner is not None else UNKNOWN_COMMAND
                left_out.add(step)
            for back, (inner, reply) in enumerate(reversed(executed(step, ours[at])), 1):
                if self._is_refusal(reply):
                    requests[at - back] = [b"PING"]
                    left_out.add(inner)
        theirs = exchange(self.players[0], steps, requests)
        replies = dict(zip(steps, zip(theirs, ours, strict=True), strict=True))
        for unit in batch:
            self.history.append(unit)
            for step in unit.steps:
                self._judge(step, *replies[step], left_out)
            if unit.check and (problem := unit.check(*([replies[step][side][0] for step in unit.steps] for side in (0, 1)))):
                raise campaign.Difference(self.history, unit.steps[-1], b"", b"", problem)

    def _is_refusal(self, reply):
        found = [pattern for pattern in self.refusals if reply[:1] == b"-" and re.search(pattern, reply)]
        self.refused.update(found[:1])
        return bool(found)

    def _judge(self, step, theirs, ours, left_out):
        self.coverage.commands += 1
        if step in left_out or step.name in self.unequal or theirs == ours:
            return
        left, right = executed(step, theirs), executed(step, ours)
        if left and len(left) == len(right):
            for (inner, a), (_, b) in zip(left, right, strict=True):
                self._judge(inner, [a], [b], left_out)
            return
        for a, b in zip(theirs, ours, strict=True):
            if a != b:
                campaign.judge(step, a, b, self.history)

    def _compare_data(self, players):
        for number in reversed(range(DATABASES)):
            for player in players:
                player.ask(b"SELECT", b"%d" % number)
            found = compare_data(players, lambda _, *what: differences.reason("data", *what),
                                 encodings="object|encoding" not in self.unequal)
            if found:
                raise campaign.Difference(self.history, Step("data", found[1]), *found[2:], f"database {number}")


def executed(step, replies):
    """Of an EXEC that ran: [(the queued step, its reply)]."""
    inside = elements(replies[0]) if step.inner else None
    return list(zip(step.inner, inside, strict=True)) if inside and len(inside) == len(step.inner) else []


def exchange(player, steps, requests):
    """All requests in one pipeline. Returns the replies of each step."""
    player.send(b"".join(map(encode, requests)))
    data, at, found = player.replies(), 0, []
    for step in steps:
        found.append([])
        for _ in range(step.replies):
            while data.startswith(b">2\r\n$10\r\ninvalidate\r\n", at):  # a router may invalidate more than it must
                at = end_of(data, at)
            begin, at = at, end_of(data, at)
            found[-1].append(data[begin:at])
    assert at == len(data), f"more replies than requests: {data[at:]!r}"
    return found
