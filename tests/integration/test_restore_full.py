"""What a full cluster holds fits a cluster of the same size: by restore, by import and as a standby."""

import itertools
import os
import random

from integration.lib.marks import length, slow
from integration.lib.resp import Connection, ReplyError
from integration.lib.transfer import FAR, Program, everything, expect_same, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until

STARTS_FIRST = True
POLICIES = ("noeviction", "allkeys-lru", "volatile-ttl", "allkeys-lfu", "volatile-lru", "allkeys-random", "volatile-lfu",
            "volatile-random")
TYPES = ("string", "list", "set", "numbers", "zset", "hash", "timed hash", "stream")
FIRST_SEED = int(os.environ.get("GUCCHO_FULL_SEED", "0"))


def commands_for(chance, kind, key, count, size):
    """They make a value of `count` elements with `size` bytes each."""
    if kind == "string":
        return [("SET", key, chance.randbytes(count * size))]
    items = [chance.randbytes(size) for _ in range(count)]
    if kind == "stream":
        return [*(("XADD", key, "*", "f", item) for item in items), ("XGROUP", "CREATE", key, "g", 0),
                ("XREADGROUP", "GROUP", "g", "c", "COUNT", 1 + count // 2, "STREAMS", key, ">")]
    pairs = [word for pair in enumerate(items) for word in pair]
    return {"list": [("RPUSH", key, *items)], "set": [("SADD", key, *items)], "numbers": [("SADD", key, *range(count))],
            "zset": [("ZADD", key, *pairs)], "hash": [("HSET", key, *pairs)],
            "timed hash": [("HSET", key, *pairs), ("HPEXPIREAT", key, FAR, "FIELDS", 1, 0)]}[kind]


def figure(server, name):
    return int(server.info("everything")[name])


def evictions(cluster):
    return sum(figure(server, "evicted_keys") for server in cluster.servers)


def is_full(server):
    facts = server.info("everything")
    return facts["evicted_keys"] != "0" or "errorstat_OOM" in facts


def fill_to_limit(chance, cluster, port, largest, shortest):
    kinds = chance.sample(TYPES, chance.randint(2, len(TYPES)))
    with Connection(port) as client:
        for batch in itertools.count():
            commands = [("SELECT", chance.choice((0, 0, 7)))]
            for number in range(20):
                key, total = f"{batch}:{number}", int(shortest * (largest / shortest) ** chance.random())
                count = min(int((total / shortest) ** chance.random()), 3000)
                commands += commands_for(chance, chance.choice(kinds), key, count, total // count)
                commands += [("PEXPIREAT", key, FAR + number)] * chance.randint(0, 1)
            for reply in client.pipeline(commands):
                # A stream may be refused or evicted before it gets its group.
                assert not isinstance(reply, ReplyError) or "OOM" in str(reply) or "GROUP" in str(reply), reply
            if all(map(is_full, cluster.servers)):
                return


def held_at_rest(cluster):
    """The keys, and the evictions up to the moment of reading them."""
    def read():
        before = evictions(cluster)
        try:
            held = everything(cluster.servers)
        except (KeyError, ReplyError):  # a key was evicted meanwhile
            return None
        return (held, before) if evictions(cluster) == before else None
    return until(read, 60, "the evictions end")


class FullClusters(TransferCase):
    def expect_copy(self, cluster, wanted, evicted_before, policy):
        held, evicted = held_at_rest(cluster)
        missing = wanted.keys() - held.keys()
        self.assertEqual(len(missing), evicted - evicted_before)
        for key in missing:
            self.assertTrue(policy.startswith("allkeys") or (policy.startswith("volatile") and wanted[key][2] > 0), key)
        expect_same(held, {key: value for key, value in wanted.items() if key not in missing})
        return len(missing)

    def play(self, seed, primaries, largest, shortest, **limit):
        chance, policy = random.Random(seed), POLICIES[seed % len(POLICIES)]
        directives = {"maxmemory_policy": policy, "io_threads": chance.randint(1, 2), **limit}
        source, port = self.routed(primaries, **directives)
        twin, place = self.cluster(primaries, 0, **directives), self.folder()
        own, other = uri(source.servers[0]), uri(twin.servers[0])
        standby = self.start("import", "--from", own, "--to", other) if chance.randint(0, 1) else None
        if standby:
            standby.wait_following()
        fill_to_limit(chance, source, port, largest, shortest)
        # The source must keep its keys while they are read.
        for server in source.servers:
            server.call("CONFIG", "SET", "maxmemory-policy", "noeviction")
        wanted = everything(source.servers)

        copying = standby or self.start("import", "--from", own, "--to", other)
        if not standby:
            copying.wait_following()
        Program("takeover", "--to", other).result()
        copying.result()
        self.expect_copy(twin, wanted, 0, policy)

        Program("backup", "--from", own, "--to", place).result()
        if "memory_limit" in limit and policy != "noeviction":
            # Its data limit varies, and evictions of the old keys would spoil the count.
            twin.servers[0].call("FLUSHDB", "SYNC")
        evicted = evictions(twin)
        result = Program("restore", "--from", place, "--to", other, "--replace").result()
        self.assertEqual(result["keys"], len(wanted))
        if "maxmemory" in limit:
            self.assertEqual(self.expect_copy(twin, wanted, evicted, policy), result.get("evicted", 0))
        else:  # the buffers of this test's reads cost keys too
            self.assertGreaterEqual(self.expect_copy(twin, wanted, evicted, policy), result.get("evicted", 0))
        source.remove()
        twin.remove()

    @slow
    def test_filled_to_maxmemory(self):
        for seed in range(FIRST_SEED, FIRST_SEED + length("GUCCHO_FULL_ROUNDS", 3, 64)):
            with self.subTest(seed=seed):
                self.play(seed, 2, 600_000, 4, maxmemory="3mb")

    @slow
    def test_filled_to_the_memory_limit(self):
        for seed in range(FIRST_SEED, FIRST_SEED + length("GUCCHO_FULL_ROUNDS", 1, 16)):
            with self.subTest(seed=seed):
                self.play(seed, 1, 400_000, 300, memory_limit="64mb", repl_backlog_size="1mb")

    def test_a_cache_evicts_its_excess_afterwards_and_counts_it(self):
        node, place = self.server(cluster=False, maxmemory_policy="allkeys-lru"), self.folder()
        with node.connect() as client:
            run_all(client, [("SET", n, "v" * 1000) for n in range(2000)])
        Program("backup", "--from", uri(node), "--to", place).result()
        full = figure(node, "mem_account_data")
        # With the second limit, only the store's own few kB are too much.
        for limit in (full - 100_000, full + 3000):
            node.call("FLUSHALL")
            node.call("CONFIG", "SET", "maxmemory", limit)
            result = Program("restore", "--from", place, "--to", uri(node)).result()
            self.assertEqual(node.call("DBSIZE"), 2000 - result["evicted"])

    @slow
    def test_each_type_takes_the_room_that_it_had_and_that_a_dry_run_names(self):
        node, chance = self.server(cluster=False), random.Random(1)
        shapes = (200, 3, 8), (5, 700, 8), (1, 12_000, 25), (2, 2, 150_000)
        for kind, (keys, count, size) in itertools.product(TYPES, shapes):
            with self.subTest(kind=kind, count=count), node.connect() as client:
                client.call("FLUSHALL", "SYNC")
                run_all(client, [command for key in range(keys) for command in commands_for(chance, kind, key, count, size)])
                before = figure(node, "mem_account_data")
                client.call("SAVE")
                restoring = ("restore", "--from", f"{node.directory}/dump.rdb", "--to", uri(node), "--replace")
                named = Program(*restoring, "--dry-run").result()["primaries"][0]["bytes"]
                Program(*restoring).result()
                after = figure(node, "mem_account_data")
                self.assertLess(after, before * 1.06)
                self.assertAlmostEqual(named / after, 1, delta=0.07)
