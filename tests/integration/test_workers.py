"""A node with several workers gives the results of one server."""

import itertools
import random
import re
import time
import unittest
from pathlib import Path

from integration.lib.case import Case
from integration.lib.precedence import Operation, contradiction
from integration.lib.resp import ReplyError, encode
from integration.lib.slots import slot_of
from integration.lib.wait import until

WORKERS = 4
# Two keys of each partition.
KEYS = [key for partition in range(WORKERS)
        for key in itertools.islice((f"k{n}" for n in itertools.count() if slot_of(f"k{n}") % WORKERS == partition), 2)]
# The second key is not declared. The comment makes each script a new one, which the node does not know to need it.
SCRIPT = """local first = redis.call('INCR', KEYS[1]) redis.call('PUBLISH', KEYS[1], first)
            for _ = 1, tonumber(ARGV[2]) do end
            return {first, redis.call('INCR', ARGV[1])} -- %d"""
WAITS = "while redis.call('TIME')[1] + 0 < ARGV[1] + 0 do end"


def random_operation(dice, work):
    """Its requests, the keys that it writes and reads, in the order of its last reply."""
    one, two, three = dice.sample(KEYS, 3)
    return dice.choice((
        ([("INCR", one)], [one], []),
        ([("INCR", one)], [one], []),
        ([("GET", one)], [], [one]),
        ([("GET", one)], [], [one]),
        ([("MGET", one, two, three)], [], [one, two, three]),
        ([("MULTI",), ("INCR", one), ("INCR", two), ("GET", three), ("EXEC",)], [one, two], [three]),
        ([("EVAL", SCRIPT % dice.randrange(400), 1, one, two, work)], [one, two], []),
    ))


def play_round(clients, dice, depth, work):
    """All clients send a pipeline before any of them reads."""
    plans = [[random_operation(dice, work) for _ in range(depth)] for _ in clients]
    batches = [b"".join(encode(*request) for requests, _, _ in plan for request in requests) for plan in plans]
    sent = time.monotonic()
    for client, batch in zip(clients, batches, strict=True):
        client.send(batch)
    for number, (client, plan) in enumerate(zip(clients, plans, strict=True)):
        for requests, writes, reads in plan:
            reply = [client.read() for _ in requests][-1]
            versions = [int(each or 0) for each in (reply if isinstance(reply, list) else [reply])]
            yield Operation(number, str(requests), sent, time.monotonic(), dict(zip(writes, versions, strict=False)),
                            dict(zip(reads, versions[len(writes):], strict=True)))


class Judge(unittest.TestCase):
    def test_it_sees_a_write_overtake_another(self):
        data, flag = Operation(0, "data", 0, 9, wrote={"data": 1}), Operation(0, "flag", 0, 9, wrote={"flag": 1})
        self.assertEqual(contradiction([data, flag, Operation(1, "", 0, 9, read={"flag": 0, "data": 1})]), [])
        self.assertIn(flag, contradiction([data, flag, Operation(1, "", 0, 9, read={"flag": 1, "data": 0})]))

    def test_it_sees_an_old_value_after_the_reply_to_a_write(self):
        write = Operation(0, "", 0, 1, wrote={"key": 1})
        self.assertIn(write, contradiction([write, Operation(1, "", 2, 3, read={"key": 0})]))


class SeveralWorkers(Case):
    def start(self, **options):
        self.node = self.server(cluster=False, io_threads=WORKERS, **options)
        return [self.enterContext(self.node.connect()) for _ in range(2 * WORKERS)]

    def test_pipelines_give_a_history_of_one_server(self):
        clients, dice, history = self.start(appendonly="yes"), random.Random(1), []
        subscriber = self.enterContext(self.node.connect())
        subscriber.call("SUBSCRIBE", KEYS[0])
        # The last rounds saturate the workers, which then release their partitions after each command.
        for depth, work in [(5, 0)] * 40 + [(100, 0)] * 8 + [(400, 100_000)] * 2:
            history += play_round(clients, dice, depth, work)
        self.assertEqual(contradiction(history), [])
        self.assertGreater(int(self.node.info("guccho")["partition_waits"]), 0)

        published = sorted(each.wrote[KEYS[0]] for each in history if "EVAL" in each.text and next(iter(each.wrote)) == KEYS[0])
        self.assertEqual([int(subscriber.read()[2]) for _ in published], published)

        # The log has the writes in an order of one server too.
        log = b"".join(part.read_bytes() for part in sorted(Path(self.node.directory).glob("appendonlydir/*.incr.aof")))
        logged = [line.decode() for line in log.split(b"\r\n") if line.startswith(b"k")]
        counters = {key: itertools.count(1) for key in KEYS}
        place = {(key, next(counters[key])): index for index, key in enumerate(logged)}
        for number in range(len(clients)):
            places = [place[write] for each in history if each.client == number for write in each.wrote.items()]
            self.assertEqual(places, sorted(places))

    def test_the_subscribers_of_all_workers_get_messages_in_one_order(self):
        clients, rounds, depth = self.start(), 10, 100
        publishers, subscribers = clients[:WORKERS], clients[WORKERS:]
        for subscriber in subscribers:
            subscriber.call("SUBSCRIBE", "news")
        # The scripts make each turn so long that those of several workers overlap.
        work = encode("EVAL", "for i = 1, 5000 do end", 0)
        for first in range(0, rounds * depth, depth):
            for number, publisher in enumerate(publishers):
                publisher.send(b"".join(encode("PUBLISH", "news", f"{number}:{first + i}") + work for i in range(depth)))
            for publisher in publishers:
                self.assertEqual([publisher.read() for _ in range(2 * depth)], [WORKERS, None] * depth)
        orders = {tuple(subscriber.read()[2] for _ in range(WORKERS * rounds * depth)) for subscriber in subscribers}
        self.assertEqual(len(orders), 1)

    def test_a_long_script_delays_only_the_commands_on_its_partition(self):
        runner, *others = self.start(busy_reply_threshold=1500)
        runner.send(encode("EVAL", WAITS, 1, KEYS[0], int(time.time()) + 1000))
        waiting = []

        def runs():
            waiting.append(self.enterContext(self.node.connect()))
            waiting[-1].send(encode("GET", KEYS[1]))
            return not waiting[-1].has_input(0.05)

        until(runs, 4, "the script holds its partition")
        # One of these has the script's worker, and so do some of the new connections.
        for client in [*others, *(self.enterContext(self.node.connect()) for _ in range(WORKERS))]:
            replies = client.pipeline([("PING",), ("SET", KEYS[2], 1), ("MGET", KEYS[2], KEYS[4])])
            self.assertEqual(replies, ["PONG", "OK", [b"1", None]])
        self.assertFalse(waiting[-1].has_input(0))
        self.assertRegex(str(waiting[-1].read()), "^BUSY ")
        for client in others:
            self.assertEqual(client.call("GET", KEYS[2]), b"1")
        others[0].call("SCRIPT", "KILL")
        self.assertIsInstance(runner.read(), ReplyError)

    def test_a_big_value_changes_its_partition_without_a_copy(self):
        client = self.start()[0]
        client.pipeline([("ZADD", KEYS[0], *itertools.chain(*((n, f"member:{n}") for n in range(start, start + 1000))))
                         for start in range(0, 100_000, 1000)])
        used = int(self.node.info("memory")["used_memory"])
        for old, new in itertools.pairwise([*KEYS[::2], KEYS[1]]):
            replies = client.pipeline([("MULTI",), ("RENAME", old, new), ("INFO", "memory"), ("EXEC",)])
            # After a copy, the old value would still wait to be freed.
            self.assertLess(int(re.search(rb"used_memory:(\d+)", replies[-1][1])[1]), used * 1.05)
            self.assertEqual(client.call("ZREMRANGEBYRANK", new, 0, 999), 1000)
        self.assertEqual(client.pipeline([("MOVE", KEYS[1], 3), ("SELECT", 3), ("ZRANGE", KEYS[1], 0, 0), ("DEL", KEYS[1])]),
                         [1, "OK", [b"member:4000"], 1])
        until(lambda: int(self.node.info("memory")["allocator_active"]) < used * 0.8, 10, "the memory goes back")
