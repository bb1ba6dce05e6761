"""Time series on one node: the commands beside a model, the compaction rules, and bad input."""

import math
import random
import statistics
import struct

from integration.lib.case import Case
from integration.lib.series import info_of, samples_of
from integration.lib.transfer import run_all

NAN = float("nan")
AGGREGATIONS = {
    "min": min, "max": max, "sum": math.fsum, "avg": statistics.fmean, "count": len, "first": lambda values: values[0],
    "last": lambda values: values[-1], "range": lambda values: max(values) - min(values), "std.p": statistics.pstdev,
    "var.p": statistics.pvariance, "std.s": lambda values: statistics.stdev(values) if values[1:] else 0,
    "var.s": lambda values: statistics.variance(values) if values[1:] else 0,
}


def aggregate(samples, name, duration, alignment=0):
    buckets = {}
    for time, value in sorted(samples.items()):
        if not math.isnan(value):
            buckets.setdefault(max(time - (time - alignment) % duration, 0), []).append(value)
    return [(start, AGGREGATIONS[name](values)) for start, values in buckets.items()]


def bits(samples):
    return [(time, struct.pack("<d", value)) for time, value in samples]


class SeriesCase(Case):
    def setUp(self):
        super().setUp()
        self.node = self.server(cluster=False, io_threads=3)
        self.client = self.enterContext(self.node.connect())

    def add(self, key, samples):
        return self.client.call("TS.MADD", *(word for sample in samples for word in (key, *sample)))

    def read(self, key, *options):
        return samples_of(self.client.call("TS.RANGE", key, "-", "+", *options))

    def expect_near(self, seen, wanted):
        self.assertEqual([time for time, _ in seen], [time for time, _ in wanted])
        for (time, value), (_, right) in zip(seen, wanted, strict=True):
            self.assertAlmostEqual(value, right, delta=1e-5, msg=time)


class Samples(SeriesCase):
    def test_each_kind_of_value_comes_back_with_its_bits_and_takes_few_bytes(self):
        chance = random.Random(1)
        count, odd = 30_000, [0.0, -0.0, NAN, 5e-324, -1.7976931348623157e308, 2.0**53, 1e-9, 1 / 3]
        kinds = {"counter": (1.2, lambda n: 5 * n + chance.randrange(6)), "random": (7.6, lambda n: chance.random()),
                 "gauge": (3, lambda n: NAN if n % 100 == 0 else round(chance.gauss(20, 2), 2)),
                 "odd": (9, lambda n: chance.choice(odd))}
        for key, (most_bytes, value_at) in kinds.items():
            samples = [(1_700_000_000_000 + 1000 * n, float(value_at(n))) for n in range(count)]
            self.client.call("TS.CREATE", key)
            self.add(key, samples)
            self.client.call("RESTORE", "copy", 0, self.client.call("DUMP", key), "REPLACE")
            self.assertTrue(bits(self.read("copy")) == bits(samples), key)
            self.assertLess(self.client.call("MEMORY", "USAGE", key) / count, most_bytes, key)

    def test_random_writes_and_deletions_agree_with_a_model(self):
        chance = random.Random(2)
        for key, options in (("packed", ()), ("small", ("UNCOMPRESSED", "CHUNK_SIZE", 64))):
            model = {}
            self.client.call("TS.CREATE", key, "DUPLICATE_POLICY", "last", *options)
            for _ in range(60):
                times = [chance.randrange(3000) << chance.choice((0, 0, 0, 0, 51)) for _ in range(chance.randrange(1, 200))]
                samples = [(time, chance.randrange(-999, 999) / 4) for time in (sorted(times) if times[0] % 2 else times)]
                self.add(key, samples)
                model.update(samples)
                first = chance.randrange(3000)
                last = first + chance.choice((0, 5, 100, 1500, 2**62))
                gone = [model.pop(time) for time in list(model) if first <= time <= last]
                self.assertEqual(self.client.call("TS.DEL", key, first, last), len(gone))
                self.assertEqual(self.read(key), sorted(model.items()))
                self.assertEqual(samples_of(self.client.call("TS.REVRANGE", key, 500, 2500, "COUNT", 300)),
                                 [each for each in sorted(model.items(), reverse=True) if 500 <= each[0] <= 2500][:300])
                self.assertEqual(info_of(self.client, key)["totalSamples"], len(model))

    def test_aggregations_agree_with_a_model_in_both_directions(self):
        chance = random.Random(3)
        model = {time: NAN if time % 17 == 0 else chance.randrange(-50, 50) / 2 for time in chance.sample(range(9000), 1500)}
        self.client.call("TS.CREATE", "s")
        self.add("s", model.items())
        kept = {time: value for time, value in model.items() if 1000 <= time <= 8000 and -9 <= value <= 20}
        for name in AGGREGATIONS:
            for duration in (7, 2500):
                self.expect_near(self.read("s", "ALIGN", 3, "AGGREGATION", name, duration), aggregate(model, name, duration, 3))
                rows = self.client.call("TS.REVRANGE", "s", 1000, 8000, "FILTER_BY_VALUE", -9, 20, "AGGREGATION", name, duration)
                self.expect_near(samples_of(rows), aggregate(kept, name, duration)[::-1])

    def test_empty_buckets_and_the_weighted_average_use_the_neighbours(self):
        self.client.call("TS.CREATE", "s")
        self.add("s", [(10, 0), (30, "nan"), (50, 40), (55, 20)])
        rows = [[10, "0", "0", "0", "0"], [20, "0", "0", "15", "0"], [30, "0", "0", "25", "1"], [40, "0", "0", "35", "0"],
                [50, "60", "20", "30", "0"]]
        query = ("AGGREGATION", "sum,last,twa,countnan", 10, "EMPTY")
        self.assertEqual(self.client.call("TS.RANGE", "s", 0, 999, *query), rows)
        self.assertEqual(self.client.call("TS.REVRANGE", "s", 20, 40, *query, "BUCKETTIMESTAMP", "mid", "COUNT", 2),
                         [[45, "0", "0", "30", "0"], [35, *rows[2][1:]]])
        self.assertEqual(self.read("s", "AGGREGATION", "twa", 20)[0], (0, 0), "a NaN behind a bucket ends its line")
        self.client.call("TS.ADD", "s", 2**63 - 1, 1)
        self.assertIn("more than 1000000", str(self.client.ask("TS.RANGE", "s", "-", "+", "AGGREGATION", "min", 1, "EMPTY")))
        self.assertEqual(self.client.call("TS.REVRANGE", "s", "-", "+", "COUNT", 2, "AGGREGATION", "min", 1, "EMPTY"),
                         [[2**63 - 1, "1"], [2**63 - 2, "NaN"]])

    def test_an_average_survives_a_sum_that_overflows(self):
        self.client.call("TS.CREATE", "s")
        self.add("s", [(1, 1.5e308), (2, 1.5e308), (3, "nan"), (4, 0)])
        self.assertAlmostEqual(self.read("s", "AGGREGATION", "avg", 10)[0][1] / 1e308, 1)

    def test_values_are_spelled_as_redis_spells_them(self):
        texts = ["0", "-0", "-12.5", "2.5E-1", "4503599627370496", "2E16", "9007199254740994", "-1.25E300", "NaN"]
        self.client.call("TS.CREATE", "s")
        self.add("s", [(time, repr(float(text))) for time, text in enumerate(texts)])
        self.assertEqual([text for _, text in self.client.call("TS.RANGE", "s", "-", "+")], texts)
        for text in ("inf", "+1", "1.", ".1", "01", "1e400", "", "1 "):
            self.assertEqual(str(self.client.ask("TS.ADD", "new", 1, text)), "ERR TSDB: invalid value")
        self.assertEqual(self.client.call("EXISTS", "new"), 0)

    def test_a_policy_decides_a_duplicate(self):
        for policy, result in (("first", 5), ("last", 3), ("min", 3), ("max", 5), ("sum", 8), ("block", 5)):
            self.client.call("TS.ADD", policy, 1, 5, "DUPLICATE_POLICY", policy)
            self.assertEqual(self.client.ask("TS.ADD", policy, 1, 3) == 1, policy != "block")
            self.assertEqual(self.client.ask("TS.ADD", policy, 1, "nan") == 1, policy in {"first", "last"})
            self.assertEqual(self.read(policy), [(1, result)])
        self.client.call("TS.ALTER", "last", "IGNORE", 10, 1)
        self.assertEqual(self.add("last", [(11, 4), (12, 4), (13, 5.5)]), [1, 12, 13])
        self.assertEqual([self.client.call(name, "sum", 2, "TIMESTAMP", 7) for name in ("TS.INCRBY", "TS.INCRBY")], [7, 7])
        self.client.call("TS.DECRBY", "sum", 0.5, "TIMESTAMP", 8)
        self.assertEqual(self.read("sum"), [(1, 8), (7, 12), (8, 11.5)])

    def test_retention_frees_old_samples_and_they_never_come_back(self):
        self.client.call("TS.CREATE", "s", "RETENTION", 10)
        self.add("s", ((time, time / 3) for time in range(20_000)))
        self.assertLess(self.client.call("MEMORY", "USAGE", "s"), 8000)
        self.assertIn("older than retention", str(self.client.ask("TS.ADD", "s", 19_988, 1)))
        self.client.call("COPY", "s", "longer")
        self.client.call("TS.ALTER", "longer", "RETENTION", 0)
        self.assertEqual(self.client.call("TS.DEL", "s", 19_991, "+"), 9)
        self.assertEqual([[time for time, _ in self.read(key)] for key in ("s", "longer")],
                         [[19_989, 19_990], list(range(19_989, 20_000))])

    def test_a_damaged_chunk_changes_nothing(self):
        def chunk(count, used_bits, first, last, stream):
            fields = (8, count, used_bits, 0, first, last, 0, 0, 32, 32)
            return b"".join(bytes((2, field)) for field in fields) + b"\x05\x08" + stream.to_bytes(8, "little")

        step_of_3 = 0b0_00011_01
        self.client.call("TS.ADD", "s", 9, 1)
        for damaged in (b"", chunk(2, 8, 10, 13, step_of_3)[:-1], chunk(2, 7, 10, 13, step_of_3), chunk(2, 8, 10, 14, step_of_3),
                        chunk(2, 8, 9, 12, step_of_3), chunk(2, 8, 10, 10, 0), chunk(9, 8, 10, 13, step_of_3)):
            self.assertIn("damaged", str(self.client.ask("TS.LOADCHUNK", "s", damaged)))
        self.client.call("TS.LOADCHUNK", "s", chunk(2, 8, 10, 13, step_of_3))
        self.assertEqual(self.read("s"), [(9, 1), (10, 0), (13, 0)])


class Rules(SeriesCase):
    """The keys lie in several slots and partitions."""

    def link(self, source, destination, name, *grid):
        self.client.ask("TS.CREATE", source, "DUPLICATE_POLICY", "last")
        self.client.call("TS.CREATE", destination)
        self.client.call("TS.CREATERULE", source, destination, "AGGREGATION", name, *grid)

    def links_of(self, key):
        info = info_of(self.client, key)
        return info["sourceKey"], [rule[0] for rule in info["rules"]]

    def test_destinations_follow_late_samples_deletions_and_a_reload(self):
        chance, model, newest = random.Random(4), {}, 0
        for name in AGGREGATIONS:
            self.link("s", name, name, 50, 7)
        for turn in range(40):
            samples = [(newest := newest + chance.randrange(1, 30), chance.choice((NAN, 1, 2.5, -4))) for _ in range(9)]
            samples.append((chance.randrange(newest), 7))
            self.add("s", samples)
            model.update(samples)
            first = max(newest - chance.randrange(400), 0)
            last = first + chance.randrange(200)
            self.client.call("TS.DEL", "s", first, last)
            model = {time: value for time, value in model.items() if not first <= time <= last}
            if turn % 10 == 0:
                self.client.call("RESTORE", "s", 0, self.client.call("DUMP", "s"), "REPLACE")
            for name in AGGREGATIONS:
                self.expect_near(self.read(name, "LATEST"), aggregate(model, name, 50, 7))

    def test_a_weighted_average_reaches_to_the_ends_of_its_bucket(self):
        self.link("s", "twa", "twa", 10)
        self.add("s", [(0, 0), (5, 10), (15, 30), (25, 30)])
        self.assertEqual((self.read("twa"), self.client.call("TS.GET", "twa", "LATEST")), ([(0, 10), (10, 27.5)], [20, "30"]))

    def test_transactions_and_scripts_write_the_destination_and_break_its_watch(self):
        for name in "abcd":
            self.link("s", name, "count", 1)
        with self.node.connect() as watcher:
            watcher.call("WATCH", "a")
            self.client.pipeline([("MULTI",), ("TS.ADD", "s", 1, 1), ("TS.ADD", "s", 2, 1), ("EXEC",)])
            self.assertEqual(watcher.pipeline([("MULTI",), ("EXEC",)]), ["OK", None])
        self.client.call("EVAL", "return redis.call('TS.INCRBY', KEYS[1], 1, 'TIMESTAMP', 3)", 1, "s")
        self.client.call("TS.ADD", "s", 4, 1)
        self.assertEqual([self.read(name) for name in "abcd"], [[(1, 1), (2, 1), (3, 1)]] * 4)

    def test_a_rule_follows_a_rename_and_ends_with_either_key(self):
        self.link("s", "a", "sum", 10)
        self.link("s", "b", "sum", 10)
        for request, words in ((("s", "a"), "src rule"), (("a", "b"), "source rule"), (("s", "s"), "different")):
            self.assertIn(words, str(self.client.ask("TS.CREATERULE", *request, "AGGREGATION", "min", 5)))
        run_all(self.client, [("RENAME", "s", "t"), ("RENAME", "a", "c"), ("COPY", "t", "copy"), ("DEL", "b"), ("TS.CREATE", "b"),
                              ("RESTORE", "restored", 0, self.client.call("DUMP", "s"))])
        for key in ("t", "copy", "restored"):
            self.add(key, [(1, 2), (11, 1)])
        self.assertEqual([self.links_of(key) for key in ("t", "c", "b", "copy", "restored")],
                         [(None, [b"c"]), (b"t", []), (None, []), (None, []), (None, [])])
        self.assertEqual((self.read("c"), self.read("b")), ([(0, 2)], []))
        self.client.call("TS.DELETERULE", "t", "c")
        self.client.call("TS.ADD", "t", 21, 1)
        self.assertEqual((self.links_of("c"), self.read("c", "LATEST")), ((None, []), [(0, 2)]))

    def test_a_compaction_policy_makes_the_destinations(self):
        self.assertIn("Invalid compaction policy", str(self.client.ask("CONFIG", "SET", "ts-compaction-policy", "max:1x:1h")))
        self.client.call("CONFIG", "SET", "ts-compaction-policy", "max:2s:1M;sum:10m:0:3m")
        self.client.call("TS.ADD", "s", 5, 4, "LABELS", "k", "v")
        self.client.call("TS.ADD", "s", 2500, 1)
        self.assertEqual(self.client.call("TS.MGET", "SELECTED_LABELS", "time_bucket", "FILTER", "k=v", "aggregation!="),
                         [[b"s_MAX_2000", [[b"time_bucket", b"2000"]], [0, "4"]],
                          [b"s_SUM_10_3", [[b"time_bucket", b"10"]], [3, "4"]]])
        self.assertEqual(info_of(self.client, "s_MAX_2000")["retentionTime"], 60_000)


class Labels(SeriesCase):
    def test_the_index_follows_each_way_in_which_a_key_comes_and_goes(self):
        def found():
            return b" ".join(self.client.call("TS.QUERYINDEX", "k=v")).decode()

        run_all(self.client, [("TS.CREATE", key, "LABELS", "k", "v") for key in "abcdef"])
        run_all(self.client, [("DEL", "a"), ("SET", "b", 1), ("RENAME", "c", "x"), ("COPY", "x", "y"), ("MOVE", "d", 1),
                              ("TS.ALTER", "e", "LABELS", "k", "w"), ("PEXPIREAT", "f", 1)])
        self.assertEqual(found(), "x y")
        self.client.call("SWAPDB", 0, 1)
        self.assertEqual(found(), "d")
        run_all(self.client, [("FLUSHDB", "ASYNC"), ("TS.CREATE", "d")])
        self.assertEqual(found(), "")
        self.client.call("SELECT", 1)
        self.assertEqual(found(), "x y")

    def test_a_timestamp_behind_the_labels_is_no_label(self):
        self.client.call("TS.INCRBY", "s", 1, "LABELS", "k", "v", "TIMESTAMP", 5)
        self.assertEqual(self.client.call("TS.MGET", "WITHLABELS", "FILTER", "k=v"), [[b"s", [[b"k", b"v"]], [5, "1"]]])

    def test_what_is_newer_than_redis_8_8_is_refused_by_its_name(self):
        for name in ("TS.NRANGE", "TS.NREVRANGE", "TS.READ", "TS.QUERYLABELS"):
            self.assertIn(name, str(self.client.ask(name, "s")))
        self.assertIn("EXCLUDEEMPTY", str(self.client.ask("TS.MRANGE", "-", "+", "EXCLUDEEMPTY", "FILTER", "k=v")))
