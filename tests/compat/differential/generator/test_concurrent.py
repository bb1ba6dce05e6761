"""Several clients send random commands on a few keys of all primaries. One order must explain all replies.

The model is a node alone, which the other tests here compare with Redis and Valkey."""

import collections
import dataclasses
import os
import random
import re
import time
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from compat.differential.generator import documents, servers, units, valkey_grammar, values
from compat.differential.generator.orders import Operation, OrderSearch, split_replies
from compat.differential.generator.player import Player
from compat.differential.generator.replies import elements, is_error
from integration.lib import moves
from integration.lib.background import Background
from integration.lib.marks import length, slow
from integration.lib.members import wait_members
from integration.lib.router import RouterCase
from integration.lib.slots import slot_of
from integration.lib.wait import until

SECONDS = length("GUCCHO_CONCURRENT_SECONDS", 12, 120)
SEED = int(os.environ.get("GUCCHO_TEST_SEED", "1"))
TAGS = ("b", "c", "a")  # one for each primary
KEY = re.compile(rb"\{.\}([a-z]+)0")
# These show how a node stores a value, or are not about data.
LEFT_OUT = re.compile(r"(object|memory|command|cluster|acl)\|.*|dump|pfdebug|keys|scan|clusterscan|migrate|restore-asking")
# Between independent writes, these read key by key.
KEY_BY_KEY = {"mget", "exists", "touch", "json.mget"}
NOT_RUN = re.compile(rb"-(EXECABORT .*: )?(CLUSTERDOWN|NOREPLICAS)")
ALL_DATA = b"""local keys, all = redis.call('KEYS', '*'), {redis.call('DBSIZE')} table.sort(keys)
local reads = {string = {'STRLEN'}, list = {'LRANGE', 0, -1}, set = {'SORT', 'ALPHA'}, zset = {'ZRANGE', 0, -1},
               hash = {'HLEN'}, stream = {'XRANGE', '-', '+'}, ['ReJSON-RL'] = {'JSON.GET'}}
for i, key in ipairs(keys) do
  local read = reads[redis.call('TYPE', key).ok]
  all[i + 1] = {key, redis.call(read[1], key, unpack(read, 2))}
end return all"""
PURGE = b"local n = 0 for _, key in ipairs(redis.call('KEYS', '*')) do n = n + redis.call('DEL', key) end return n"


def agreement(step):
    def agrees(theirs, ours):
        if is_error(theirs) or is_error(ours):
            return is_error(theirs) and ours.startswith((b"-ERR", b"-WRONGTYPE", b"-NOGROUP", b"-INVALIDOBJ"))
        return step.compare is not None and step.compare(theirs, ours)
    return agrees


def alone(step):
    return Operation([step.words], agreement(step))


def in_multi(steps):
    def agrees(theirs, ours):
        replies = elements(theirs), elements(ours)
        return all(replies) and all(a == b or agreement(step)(a, b) for step, a, b in zip(steps, *replies, strict=True))
    return Operation([[b"MULTI"], *(step.words for step in steps), [b"EXEC"]], agrees)


def may_block(step):
    return step.name.startswith(("bl", "br", "bz")) or b"BLOCK" in step.words


class Rounds:
    """The commands of one round are about one type, which has a key at each primary."""

    def __init__(self, payloads):
        self.rng = random.Random(SEED)
        self.generator = units.Generator(SEED, payloads, 2, more_lines=valkey_grammar.LINES)
        self.generator.state.tags = TAGS
        self.waiting = collections.defaultdict(lambda: collections.deque(maxlen=200))
        self.names = set()

    def step(self, kind):
        if kind == "json":
            self.waiting[kind].append(documents.step(self.rng, [f"{{{tag}}}json0" for tag in TAGS]))
        while not self.waiting[kind]:
            for step in self.generator.single():
                key = next(filter(None, map(KEY.fullmatch, step.words)), None)
                if key and not LEFT_OUT.fullmatch(step.name):
                    self.waiting[key[1].decode().replace("lexset", "zset").removeprefix("plain")].append(step)
        self.names.add(self.waiting[kind][0].name)
        return self.waiting[kind].popleft()

    def on_all_keys(self, name, kind):
        name = f"json.{name}" if kind == "json" and name in ("mset", "mget") else name
        values_of_key = {"mset": [self.rng.randrange(100)], "json.mset": ["$", self.rng.randrange(100)]}.get(name, [])
        return units.plain(name, *(word for tag in TAGS for word in (f"{{{tag}}}{kind}0", *values_of_key)),
                           *(["$"] if name == "json.mget" else []))

    def mixed(self, kind):
        chance, step = self.rng.random(), self.step(kind)
        if chance < 0.06:
            return alone(units.plain("eval", PURGE if chance < 0.01 else ALL_DATA, 0))
        if chance < 0.07:
            return in_multi([units.plain("flushdb"), step])
        if chance < 0.3 or may_block(step) or step.name in KEY_BY_KEY - {"mget"}:
            return in_multi([step, *(self.step(kind) for _ in range(self.rng.randrange(3)))])
        if chance < 0.45 and step.name not in units.NOT_IN_SCRIPTS:
            return alone(units.Step(step.name, [b"EVAL", units.PCALL, b"0", *step.words], compare=step.compare))
        return alone(step)

    def spanning(self, kind):
        """Each write has keys of all primaries, so MGET and EXISTS must show one moment."""
        if self.rng.random() < 0.2:
            return in_multi([self.step(kind), self.on_all_keys("mset", "beside")])
        return alone(self.on_all_keys(self.rng.choice(["mset", "mset", "del", "mget", "mget", "exists"]), kind))


def play(client, operations):
    for operation in operations:
        operation.sent = time.monotonic()
        client.send(operation.encoded())
        operation.reply = split_replies(client.replies())[-1]
        operation.answered = time.monotonic()
    return operations


def key_by_key(operation):
    name, *keys = operation.requests[0]
    if name != b"MGET" or is_error(operation.reply):
        return [operation]
    return [dataclasses.replace(operation, requests=[[name, key]], reply=b"*1\r\n" + value)
            for key, value in set(zip(keys, elements(operation.reply), strict=True))]


class Faults(Background):
    """A slot of the first shard moves to the third one, whose primary is then killed, and back."""

    def __init__(self, cluster):
        self.cluster = cluster
        super().__init__(cluster.servers[0], 1)

    def move(self, source, target):
        def has_moved():
            moves.begin(source, target, slot, slot)
            return moves.ended(source)["state"] == "success"

        slot = slot_of(TAGS[0])
        until(has_moved, 60, "the slot moves")
        wait_members(self.cluster)

    def work(self, connection, client, turn):
        time.sleep(1)
        if turn == 1:
            return
        first, third = self.cluster.owner_of(0), self.cluster.owner_of(16383)
        self.move(first, third)
        third.kill()
        self.cluster.wait_failover(16383, third)
        third.restart()
        wait_members(self.cluster)
        self.move(self.cluster.owner_of(16383), first)


class ConcurrentCase(RouterCase):
    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.multiple(values, TAGS=TAGS, KEYS_OF_A_TYPE=1, OTHER_SLOT=0.9, WRONG_TYPE=0.0))
        self.enterContext(mock.patch.object(units, "SPOILT", 0))
        model = self.server(cluster=False, io_threads=1)
        self.model, self.rounds = self.player(model.port), Rounds(servers.payloads(model))
        self.pool = self.enterContext(ThreadPoolExecutor(4))

    def player(self, port):
        player = Player(port, 2)
        self.addCleanup(player.close)
        return player

    def form(self, **directives):
        cluster = self.routed(3, 1, io_threads=2, cluster_node_timeout=3000, router_max_wait=25000, **directives)
        self.clients = [self.player(cluster.servers[number].router_port) for number in (0, 1, 3, 4)]
        return cluster

    def play_round(self):
        """Returns the operations that have run, or None if the outcome of one is unknown."""
        rounds, first = self.rounds, self.clients[0]
        all_span = rounds.rng.random() < 0.25
        kind, make = ("num", rounds.spanning) if all_span else (rounds.rng.choice(values.TYPES), rounds.mixed)
        if rounds.rng.random() < 0.2:
            kind = "json"
        until(lambda: first.ask(b"EVAL", PURGE, b"0").startswith(b":"), 60, "the cluster is empty")
        played = play(first, [in_multi([rounds.step(kind) for _ in range(20)])])
        for own in self.pool.map(play, self.clients, [[make(kind) for _ in range(4)] for _ in self.clients]):
            played += own
        played += play(first, [alone(units.plain("eval", ALL_DATA, 0))])
        if any(operation.reply.startswith(b"-UNCERTAIN") for operation in played):
            return None
        played = [operation for operation in played if not NOT_RUN.match(operation.reply)]
        return played if all_span else [part for operation in played for part in key_by_key(operation)]


@slow
class Concurrent(ConcurrentCase):
    def test_one_order_explains_all_replies_through_moves_and_failovers(self):
        cluster = self.form(acknowledge="replica", linearizable_reads="yes")
        wait_members(cluster)
        checked, uncertain, end = 0, 0, time.monotonic() + SECONDS
        with Faults(cluster) as faults:
            while time.monotonic() < end or faults.is_short_of(2) or checked < 2000:
                if (operations := self.play_round()) is None:
                    uncertain += 1
                elif failure := OrderSearch(self.model, operations).failure():
                    self.fail(failure)
                else:
                    checked += len(operations)
        print(f"figure   {checked} operations of {len(self.rounds.names)} commands, {faults.rounds - 1} failovers, "
              f"{uncertain} rounds with UNCERTAIN")
        self.assertLess(uncertain, faults.rounds)

    def test_no_order_explains_commands_without_locks(self):
        self.form(router_atomic_commands="no")
        until(lambda: OrderSearch(self.model, self.play_round()).failure(), 120, "the search finds a round without an order")
