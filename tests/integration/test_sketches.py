"""Cuckoo filters, count-min sketches, Top-K lists and t-digests: their answers, their limits, and their copies."""

import bisect
import collections
import random
import struct
import sys

from integration.lib import moves
from integration.lib.case import Case
from integration.lib.router import RouterCase, key_in
from integration.lib.slots import slot_of
from integration.lib.transfer import Program, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until

# These are MurmurHash64A of "hello" with the seed 0, and MurmurHash2 with the seeds 0 and 1919.
WIDE_HASH, ROW_HASH, FINGERPRINT = 0x1E68D17C457BF117, 0xE56129CB, 0x234DAD03


def figures(server, command, key):
    reply = server.call(command, key)
    return dict(zip(reply[::2], reply[1::2], strict=True))


def numbers(reply):
    return [float(text) for text in reply]


class OneNode(Case):
    def setUp(self):
        super().setUp()
        self.node = self.server(cluster=False)
        self.client = self.enterContext(self.node.connect())
        self.call = self.client.call

    def expect_errors(self, *cases):
        for words, request in cases:
            self.assertIn(words, str(self.client.ask(*request.split())), request)


class CuckooFilters(OneNode):
    def test_an_item_takes_the_slots_that_it_takes_in_redis(self):
        self.call("CF.RESERVE", "f", 64, "BUCKETSIZE", 1, "MAXITERATIONS", 3, "EXPANSION", 0)
        self.assertEqual(self.call("CF.INSERT", "f", "ITEMS", *["hello"] * 3), [1, 1, -1])
        fingerprint, slots = WIDE_HASH % 255 + 1, bytearray(64)
        slots[WIDE_HASH % 64] = slots[(WIDE_HASH ^ fingerprint * 0x5BD1E995) % 64] = fingerprint
        self.assertEqual([self.call("CF.SCANDUMP", "f", cursor) for cursor in (0, 1, 65)],
                         [[1, struct.pack("<4Q3H", 2, 64, 0, 1, 1, 3, 0)], [65, slots], [0, None]])
        self.assertEqual([self.call(command, "f", "hello") for command in ("CF.COUNT", "CF.ADDNX", "CF.DEL", "CF.COUNT")],
                         [2, 0, 1, 1])

    def test_a_filter_grows_and_shrinks_without_losing_an_item(self):
        self.call("CF.RESERVE", "f", 96, "BUCKETSIZE", 3, "EXPANSION", 2)
        self.assertEqual(self.call("CF.INSERT", "f", "ITEMS", *range(5000)), [1] * 5000)
        self.assertEqual(figures(self.node, "CF.INFO", "f")["Number of filters"], 6)
        self.assertEqual(self.client.pipeline([("CF.DEL", "f", item) for item in range(4999, 4899, -1)]), [1] * 100)
        self.assertEqual(self.call("CF.MEXISTS", "f", *range(4900)), [1] * 4900)
        self.call("CF.INSERT", "same", "CAPACITY", 64, "ITEMS", *["a"] * 20, "b")
        self.assertEqual(figures(self.node, "CF.INFO", "same")["Number of filters"], 5)
        self.client.pipeline([("CF.DEL", "same", "a")] * 20)
        self.assertEqual(figures(self.node, "CF.INFO", "same")["Number of filters"], 1)
        self.assertEqual(self.call("CF.MEXISTS", "same", "a", "b"), [0, 1])

    def test_the_deletes_of_a_big_filter_share_its_compaction(self):
        self.call("CF.RESERVE", "f", 64, "EXPANSION", 32768)
        self.call("CF.INSERT", "f", "ITEMS", *["hello"] * 5)
        self.call("CF.LOADCHUNK", "f", 65, bytes(64))
        self.assertEqual(self.call("CF.COUNT", "f", "hello"), 1)
        self.client.pipeline([("CF.ADD", "f", "passing"), ("CF.DEL", "f", "passing")] * (WIDE_HASH % 2**20 // 16 + 1))
        self.assertEqual(self.call("CF.SCANDUMP", "f", 1)[1].count(WIDE_HASH % 255 + 1), 1, "the item is in the first table")
        self.assertEqual(figures(self.node, "CF.INFO", "f")["Number of filters"], 2)
        self.call("CF.COMPACT", "f")
        self.assertEqual(figures(self.node, "CF.INFO", "f")["Number of filters"], 1)

    def test_growth_ends_at_maxmemory_and_at_the_directive(self):
        self.call("CONFIG", "SET", "maxmemory", "64mb")
        self.call("CF.RESERVE", "f", 4096, "EXPANSION", 32768)
        self.assertEqual(self.call("CF.INSERT", "f", "ITEMS", *["a"] * 5, "b"), [1, 1, 1, 1, -1, -1])
        self.expect_errors(("OOM", "CF.ADD f a"))
        self.call("CONFIG", "SET", "cf-max-expansions", 1)
        self.expect_errors(("Maximum expansions", "CF.ADD f b"))
        self.assertEqual(figures(self.node, "CF.INFO", "f")["Number of items inserted"], 4)


class CountMinSketches(OneNode):
    def test_no_estimate_is_too_low_and_few_exceed_the_error(self):
        self.call("CMS.INITBYPROB", "s", 0.002, 0.01)
        counts = {item: 3000 // item for item in range(1, 3000)}
        self.call("CMS.INCRBY", "s", *(word for pair in counts.items() for word in pair))
        total = sum(counts.values())
        self.assertEqual(figures(self.node, "CMS.INFO", "s"), {"width": 1000, "depth": 7, "count": total})
        excess = [found - count for found, count in zip(self.call("CMS.QUERY", "s", *counts), counts.values(), strict=True)]
        self.assertGreaterEqual(min(excess), 0)
        self.assertLess(sum(each > 0.002 * total for each in excess), 30)

    def test_an_item_has_the_counter_that_it_has_in_redis_which_saturates(self):
        self.call("CMS.INITBYDIM", "s", 1000, 1)
        self.call("CMS.LOADCHUNK", "s", ROW_HASH % 1000 * 4 + 5, struct.pack("<I", 2**32 - 3))
        self.assertEqual(list(map(str, self.call("CMS.INCRBY", "s", "hello", 1, "hello", 2**63 - 1))),
                         [str(2**32 - 2), "CMS: INCRBY overflow"])
        self.assertEqual(self.call("CMS.QUERY", "s", "hello", "other"), [2**32 - 1, 0])

    def test_a_merge_is_whole_or_absent(self):
        for key, count in (("a", 10), ("b", 3)):
            self.call("CMS.INITBYDIM", key, 5000, 4)
            self.call("CMS.INCRBY", key, "both", count, key, 1)
        self.call("CMS.INITBYDIM", "narrow", 4, 5000 // 2)
        before = self.call("DUMP", "a")
        self.expect_errors(("overflow", "CMS.MERGE a 2 a b WEIGHTS 1 -1"), ("overflow", "CMS.MERGE a 1 b WEIGHTS 2000000000"),
                           ("not equal", "CMS.MERGE a 2 b narrow"), ("negative", "CMS.INCRBY a x 1 y -1"))
        self.assertEqual(self.call("DUMP", "a"), before)
        self.call("CMS.MERGE", "a", 3, "a", "b", "a", "WEIGHTS", 3, 2, -1)
        self.assertEqual(self.call("CMS.QUERY", "a", "both", "a", "b"), [26, 2, 2])
        self.assertEqual(figures(self.node, "CMS.INFO", "a")["count"], 30)


class TopKLists(OneNode):
    def test_the_list_has_the_most_frequent_items(self):
        items = random.Random(1).choices(range(1, 2000), [1 / rank for rank in range(1, 2000)], k=30_000)
        self.call("TOPK.RESERVE", "t", 20, 200, 5, 0.9)
        self.call("TOPK.ADD", "t", *items)
        listed = self.call("TOPK.LIST", "t", "WITHCOUNT")
        for place, (item, count) in enumerate(collections.Counter(items).most_common(5)):
            self.assertEqual(int(listed[2 * place]), item)
            self.assertTrue(0.95 * count <= listed[2 * place + 1] <= count, listed)
        self.assertEqual(self.call("TOPK.QUERY", "t", 1, 1999), [1, 0])

    def test_an_increment_wears_a_bucket_down_as_its_units_would(self):
        def units_lost(write):
            self.client.pipeline([("DEL", "t"), ("TOPK.RESERVE", "t", 1, 1, 1, 0.8), ("TOPK.INCRBY", "t", "listed", 9999)])
            rounds = [("TOPK.LOADCHUNK", "t", 9, struct.pack("<II", FINGERPRINT, 10)), write, ("TOPK.COUNT", "t", "new")] * 300
            return 300 - sum(count for (count,) in self.client.pipeline(rounds)[2::3]) / 300

        expected = sum(0.8**-count for count in range(1, 11)) - 1
        for write in (("TOPK.ADD", "t", *["new"] * 300), ("TOPK.INCRBY", "t", "new", 300)):
            self.assertAlmostEqual(units_lost(write), expected, delta=3)

    def test_items_keep_their_names_while_others_are_pushed_out(self):
        names = [b"%d" % number * (number % 7 * 300) + b"%d" % number for number in range(1, 100)]
        self.call("TOPK.RESERVE", "t", 3, 5000, 3, 0.9)
        pushed_out = [self.call("TOPK.INCRBY", "t", name, count)[0] for count, name in enumerate(names, 1)]
        self.assertEqual((pushed_out, self.call("TOPK.LIST", "t")), ([None] * 3 + names[:-3], names[:-4:-1]))
        self.assertLess(self.call("MEMORY", "USAGE", "t"), 200_000)
        *answers, error = self.call("TOPK.INCRBY", "t", b"a\0b", 500, "x", -1, "y", 600)
        self.assertEqual((answers, "increment must be" in str(error)), ([names[-3]], True))
        self.call("RESTORE", "copy", 0, self.call("DUMP", "t"))
        self.assertEqual(self.call("TOPK.QUERY", "copy", b"a\0b", "a", "y"), [1, 0, 0])


class TDigests(OneNode):
    def test_few_values_give_exact_answers(self):
        self.call("TDIGEST.CREATE", "d")
        self.assertEqual([self.call("TDIGEST.RANK", "d", 1), self.call("TDIGEST.MIN", "d")], [[-2], b"nan"])
        self.call("TDIGEST.ADD", "d", 20)
        self.call("RESTORE", "lone", 0, self.call("DUMP", "d"))
        self.assertEqual([self.call(f"TDIGEST.{name}", "lone", value) for name, value in (("QUANTILE", 0.5), ("CDF", 20))],
                         [[b"20"], [b"0.5"]])
        self.call("TDIGEST.ADD", "d", 40, 10, 20, 60)
        self.assertEqual(numbers(self.call("TDIGEST.QUANTILE", "d", 0, 0.3, 0.7, 1)), [10, 20, 40, 60])
        self.assertEqual(numbers(self.call("TDIGEST.CDF", "d", 5, 20, 30, 70)), [0, 0.4, 0.6, 1])
        self.assertEqual(self.call("TDIGEST.RANK", "d", 5, 10, 20, 60, 70), [-1, 0, 2, 4, 5])
        self.assertEqual(self.call("TDIGEST.REVRANK", "d", 5, 10, 20, 60, 70), [5, 4, 3, 0, -1])
        self.assertEqual(self.call("TDIGEST.BYRANK", "d", 0, 3, 5), [b"10", b"40", b"inf"])
        self.assertEqual(self.call("TDIGEST.BYREVRANK", "d", 0, 1, 5), [b"60", b"40", b"-inf"])
        self.assertEqual(self.call("TDIGEST.TRIMMED_MEAN", "d", 0.2, 0.6), b"20")

    def test_merged_digests_estimate_all_their_values_and_reads_change_nothing(self):
        generator = random.Random(1)
        values = [generator.expovariate(1) for _ in range(20_000)]
        for key, part in (("a", values[:5000]), ("b", values[5000:])):
            self.call("TDIGEST.CREATE", key, "COMPRESSION", 200)
            self.call("TDIGEST.ADD", key, *part)
        source = [self.call("DUMP", "b"), self.call("TDIGEST.INFO", "b")]
        self.call("TDIGEST.MERGE", "a", 1, "b")
        self.call("TDIGEST.QUANTILE", "b", 0.5)
        self.assertEqual([self.call("DUMP", "b"), self.call("TDIGEST.INFO", "b")], source)
        values.sort()
        for share in (0.001, 0.1, 0.5, 0.99):
            (estimate,) = numbers(self.call("TDIGEST.QUANTILE", "a", share))
            self.assertAlmostEqual(bisect.bisect(values, estimate) / len(values), share, delta=0.15 * min(share, 1 - share))
            self.assertAlmostEqual(numbers(self.call("TDIGEST.CDF", "a", estimate))[0], share, delta=0.0001)

    def test_the_largest_values_and_weights_do_not_overflow(self):
        self.call("TDIGEST.CREATE", "d", "COMPRESSION", 1)
        self.call("TDIGEST.ADD", "d", *[sys.float_info.max, -sys.float_info.max] * 32)
        replies = self.client.pipeline([("TDIGEST.MERGE", "d", 1, "d")] * 48)
        self.assertEqual(list(map(str, replies)), ["OK"] * 47 + ["ERR T-Digest: overflow detected"])
        self.expect_errors(("overflow", "TDIGEST.ADD d 1"))
        self.call("RESTORE", "copy", 0, self.call("DUMP", "d"))
        answers = [*self.call("TDIGEST.QUANTILE", "copy", 0.3, 0.5), *self.call("TDIGEST.CDF", "copy", 0),
                   self.call("TDIGEST.TRIMMED_MEAN", "copy", 0, 1)]
        self.assertTrue(all(abs(number) <= sys.float_info.max for number in numbers(answers)), answers)


class Limits(OneNode):
    def test_what_does_not_fit_is_refused_before_it_takes_memory(self):
        large = ("CF.RESERVE k 1000000000", "CF.INSERT k CAPACITY 1000000000 ITEMS a", "CMS.INITBYDIM k 100000000 3",
                 "CMS.INITBYPROB k 0.00000002 0.1", "TOPK.RESERVE k 10 100000000 2 0.9")
        self.expect_errors(("invalid init", "CMS.INITBYDIM k 1073741824 1"), ("invalid init", "CMS.INITBYPROB k 1e-300 1e-300"),
                           ("invalid init", "CMS.INITBYDIM k 1 4097"), ("100,000", "TOPK.RESERVE k 100001"),
                           ("at most", "TDIGEST.CREATE k COMPRESSION 10001"))
        for request in large:
            self.call(*request.split())
            self.assertLess(self.call("MEMORY", "USAGE", "k"), 4 << 20)
            self.call("DEL", "k")
        self.call("CONFIG", "SET", "maxmemory", "100mb")
        self.expect_errors(*(("maxmemory", request) for request in large))
        self.client = self.enterContext(self.server(cluster=False, memory_limit="200mb").connect())
        self.expect_errors(*(("OOM", request) for request in large))
        self.assertEqual(self.client.call("DBSIZE"), 0)

    def test_a_damaged_chunk_changes_nothing(self):
        self.client.pipeline([("CF.INSERT", "CF", "CAPACITY", 8, "ITEMS", "a"), ("CMS.INITBYDIM", "CMS", 2, 1),
                              ("TOPK.RESERVE", "TOPK", 1, 1, 1, 1), ("TOPK.ADD", "TOPK", "a")])
        for key in ("CF", "CMS", "TOPK"):
            before = self.call("DUMP", key)
            self.expect_errors(*((words, f"{key}.LOADCHUNK {key} {cursor} abc") for words, cursor in (
                ("position", -1), ("exists", 1), ("Couldn't load", 3), ("Couldn't load", 10), ("Couldn't load", 2**63 - 1))))
            self.assertIn("Couldn't create", str(self.client.ask(f"{key}.LOADCHUNK", "new", 1, bytes(38))))
            self.assertEqual(self.call("DUMP", key), before)
        self.expect_errors(("Couldn't load", "TOPK.LOADCHUNK TOPK 0 abc"))
        self.assertEqual((self.call("TOPK.LIST", "TOPK"), self.call("DBSIZE")), ([b"a"], 3))


class Sketches:
    """One sketch of each type in one slot. Their snapshots come in parts if they are big."""

    def __init__(self, is_big, tag="{s}"):
        self.keys = cuckoo, count_min, top_k, digest = [f"{tag}{name}{int(is_big)}" for name in ("cf", "cms", "topk", "td")]
        scale = 1000 if is_big else 1
        self.creation = [("CF.RESERVE", cuckoo, 300 * scale, "BUCKETSIZE", 3), ("CMS.INITBYDIM", count_min, 333 * scale, 3),
                         ("TOPK.RESERVE", top_k, 50, 21 * scale, 3, 0.9), ("TDIGEST.CREATE", digest, "COMPRESSION", 5 * scale)]

    def writes(self, seed):
        cuckoo, count_min, top_k, digest = self.keys
        items = random.Random(seed).choices(range(3000), k=400)
        return [("CF.INSERT", cuckoo, "ITEMS", *items, *[seed] * 8), *(("CF.DEL", cuckoo, item) for item in items[:50]),
                ("CMS.INCRBY", count_min, *items), ("TOPK.ADD", top_k, *items), ("TOPK.INCRBY", top_k, *items[:40]),
                ("TDIGEST.ADD", digest, *items), ("TDIGEST.CDF", digest, 100)]

    def run(self, server, *seeds, creates=False):
        with server.connect() as client:
            for request in [*(self.creation if creates else ()), *(write for seed in seeds for write in self.writes(seed))]:
                client.call(*request)

    def answers(self, server):
        cuckoo, count_min, top_k, digest = self.keys
        items = range(3000)
        with server.connect() as client:
            client.ask("READONLY")
            return [client.call(*request) for request in (
                ("CF.INFO", cuckoo), ("CF.SCANDUMP", cuckoo, 1), ("CF.MEXISTS", cuckoo, *items), ("CMS.INFO", count_min),
                ("CMS.QUERY", count_min, *items), ("TOPK.LIST", top_k, "WITHCOUNT"), ("TOPK.COUNT", top_k, *items),
                ("TDIGEST.CDF", digest, *items), ("DUMP", digest))]


class Copies(TransferCase):
    def expect_same_from_now_on(self, sketches, *servers):
        for server in servers:
            sketches.run(server, 100)
        first, *others = (sketches.answers(server) for server in servers)
        self.assertTrue(all(other == first for other in others))

    def test_a_late_replica_and_an_aof_with_other_defaults_give_the_same_answers(self):
        both = Sketches(False), Sketches(True)
        (primary,) = self.cluster(1, 0, repl_diskless_sync_delay=0).servers
        for sketches in both:
            sketches.run(primary, 1, creates=True)
        replica = self.server(appendonly="yes", cf_bucket_size=200, cf_max_expansions=1)
        primary.call("CLUSTER", "MEET", "127.0.0.1", replica.port)
        until(lambda: replica.ask("CLUSTER", "REPLICATE", primary.node_id()) == "OK", 20, "the replica knows the primary")
        until(lambda: replica.info("replication")["master_link_status"] == "up", 20, "the replica follows")
        for sketches in both:
            sketches.run(primary, 2, 3)
        with primary.connect() as client:
            client.pipeline([("CONFIG", "SET", "maxmemory", "100mb", "cf-expansion-factor", 32768), ("CF.ADD", "new", "a"),
                             ("CF.INSERT", "refused", "CAPACITY", 4096, "ITEMS", *["a"] * 6, "b"),
                             ("CF.INSERT", "refused", "ITEMS", "c", "a", "d"), ("CF.INSERT", "new", "CAPACITY", 4, "ITEMS", "b")])
            self.assertEqual(client.call("WAITAOF", 0, 1, 20000), [0, 1])

        def state(server):
            with server.connect() as client:
                client.call("READONLY")
                return [*(each.answers(server) for each in both), client.call("DUMP", "new"), client.call("DUMP", "refused")]

        expected = state(primary)
        self.assertTrue(state(replica) == expected)
        replica.terminate()
        replica.start()
        self.assertTrue(until(lambda: state(replica), 20, "it has loaded") == expected)
        self.assertEqual(primary.info("stats")["sync_full"], "1")

    def test_they_go_through_a_payload_and_a_file(self):
        source, by_payload = self.server(cluster=False), self.server(cluster=False)
        both = Sketches(False), Sketches(True)
        for sketches in both:
            sketches.run(source, 1, 2, creates=True)
            for key in sketches.keys:
                source.call("COPY", key, "copy", "REPLACE")
                by_payload.call("RESTORE", key, 0, source.call("DUMP", "copy"))
        source.call("SAVE")
        source.terminate()
        source.start()
        until(lambda: source.call("DBSIZE"), 20, "it has loaded")
        for sketches in both:
            self.expect_same_from_now_on(sketches, source, by_payload)

    def test_they_go_through_a_restore(self):
        source, restored = self.server(cluster=False), self.server(cluster=False)
        both = Sketches(False), Sketches(True)
        for sketches in both:
            sketches.run(source, 1, 2, creates=True)
        source.call("SAVE")
        Program("restore", "--from", f"{source.directory}/dump.rdb", "--to", uri(restored)).result()
        self.assertEqual(Program("compare", "--from", uri(source), "--to", uri(restored)).result()["keys"], 8)
        for sketches in both:
            self.expect_same_from_now_on(sketches, source, restored)

    def test_they_move_with_their_slot(self):
        cluster, twin = self.cluster(2, 0), self.server(cluster=False)
        source = cluster.owner_of(slot_of("s"))
        (target,) = (server for server in cluster.servers if server is not source)
        both = Sketches(False), Sketches(True)
        for sketches in both:
            for server in (source, twin):
                sketches.run(server, 1, 2, creates=True)
        moves.move(source, target, slot_of("s"), slot_of("s"))
        for sketches in both:
            self.expect_same_from_now_on(sketches, twin, target)


class Router(RouterCase):
    def test_a_merge_takes_keys_of_several_primaries(self):
        client = self.raw(self.routed(2, 0, notify_keyspace_events="KEA").servers[0])
        here, there = key_in(0, 8191), key_in(8192, 16383)
        for key, count in ((here, 1), (there, 10)):
            client.pipeline([("CMS.INITBYDIM", key, 100, 3), ("CMS.INCRBY", key, "a", count), ("EXPIRE", key, 1000)])
        self.assertIn("overflow", str(client.ask("CMS.MERGE", here, 1, there, "WEIGHTS", -1)))
        self.assertIn("number of keys", str(client.ask("CMS.MERGE", here, 3, there, here)))
        client.call("CMS.MERGE", here, 2, here, there, "WEIGHTS", 1, 2)
        self.assertEqual((client.call("CMS.QUERY", here, "a"), client.call("TTL", here) > 0), ([21], True))
        client.pipeline([("DEL", here, there), ("TDIGEST.CREATE", there), ("TDIGEST.ADD", there, 1, 2)])
        replies = client.pipeline([("MULTI",), ("TDIGEST.MERGE", here, 1, there), ("TDIGEST.ADD", here, 3),
                                   ("TDIGEST.MERGE", there, 1, here), ("TDIGEST.BYRANK", there, *range(5)), ("EXEC",)])
        self.assertEqual(replies[-1], ["OK", "OK", "OK", [b"1", b"1", b"2", b"2", b"3"]])
