"""Big jobs that a worker does in steps, so that other clients are served meanwhile."""

import re

from integration.lib.case import Case
from integration.lib.payloads import of_version
from integration.lib.resp import ReplyError, encode
from integration.lib.wait import until

FILL = "for number = 1, ARGV[1] do redis.call('SET', 'key:' .. number, 'value') end"


def used_memory(info):
    return int(re.search(rb"used_memory:(\d+)", info)[1])


class InSteps(Case):
    def node(self, **directives):
        return self.server(cluster=False, save='""', appendonly="no", **directives)

    def test_flushall_answers_when_the_memory_is_free_and_others_are_served_before(self):
        for workers in (1, 3):
            node = self.node(io_threads=workers)
            with self.subTest(workers=workers), node.connect() as flusher, node.connect() as other:
                empty = used_memory(other.call("INFO", "memory"))

                def sees_the_frees(flusher=flusher, other=other, empty=empty):
                    flusher.call("EVAL", FILL, 0, 200_000)
                    flusher.send(encode("FLUSHALL") + encode("INFO", "memory"))
                    while other.call("DBSIZE") != 0:
                        pass
                    is_early = not flusher.has_input(0)
                    self.assertEqual(flusher.read(), "OK")
                    self.assertLess(used_memory(flusher.read()), empty + 100_000)
                    return is_early

                until(sees_the_frees, 30, "a client is served while FLUSHALL waits")

    def test_flushall_in_a_transaction_frees_at_once(self):
        with self.node().connect() as client:
            empty = used_memory(client.call("INFO", "memory"))
            client.call("EVAL", FILL, 0, 50_000)
            replies = client.pipeline([("MULTI",), ("FLUSHALL",), ("INFO", "memory"), ("EXEC",)])
            self.assertLess(used_memory(replies[-1][1]), empty + 100_000)

    def test_a_big_payload_is_restored_whole_or_not_at_all(self):
        members = [f"member:{number:06}" for number in range(6000)] + ["long" * 50_000]
        with self.node().connect() as client:
            client.call("SADD", "set", *members)
            client.call("HSET", "hash", *(word for member in members for word in (member, member)))
            for key, read in (("set", "SMEMBERS"), ("hash", "HVALS")):
                payload = client.call("DUMP", key)
                client.call("RESTORE", "copy", 100_000, payload)
                self.assertEqual(sorted(client.call(read, "copy")), sorted(member.encode() for member in members))
                self.assertGreater(client.call("TTL", "copy"), 0)
                client.call("DEL", "copy")
                for damaged in (payload[:-5], payload.replace(b"member:000001", b"member:000002")):
                    with self.assertRaisesRegex(ReplyError, "Bad data format"):
                        client.call("RESTORE", "copy", 0, of_version(damaged, 10))
                    self.assertEqual(client.call("EXISTS", "copy"), 0)

    def test_the_many_subscriptions_of_a_closed_client_all_end(self):
        node, names = self.node(), [f"name:{number}" for number in range(2000)]
        with node.connect() as subscriber:
            for command in ("SUBSCRIBE", "SSUBSCRIBE", "PSUBSCRIBE"):
                subscriber.send(encode(command, *names))
                self.assertEqual([subscriber.read()[1].decode() for _ in names], names)
            self.assertEqual(node.call("PUBLISH", names[-1], "text"), 2)

        def counts():
            return node.call("PUBSUB", "CHANNELS"), node.call("PUBSUB", "SHARDCHANNELS"), node.call("PUBSUB", "NUMPAT")

        until(lambda: counts() == ([], [], 0), 5, "the subscriptions have ended")

    def test_many_flushed_scripts_are_gone_at_once(self):
        with self.node().connect() as client:
            loads = [("SCRIPT", "LOAD", f"return {number}") for number in range(5000)]
            names = client.pipeline(loads)
            client.call("SCRIPT", "FLUSH")
            self.assertEqual(set(client.call("SCRIPT", "EXISTS", *names)), {0})
            self.assertEqual(client.pipeline(loads), names)
            self.assertEqual(client.call("EVALSHA", names[-1], 0), 4999)

    def test_a_difference_with_many_small_keys_takes_linear_time(self):
        members, others = 50_000, [f"small:{number}" for number in range(50_000)]
        for add, score, subtract in (("SADD", (), ("SDIFFSTORE", "rest")),
                                     ("ZADD", (1,), ("ZDIFFSTORE", "rest", 1 + len(others)))):
            with self.subTest(add), self.node().connect(timeout=5) as client:
                client.call(add, "big", *(word for number in range(members) for word in (*score, number)))
                client.pipeline([(add, key, *score, 2 * number, *score, "other") for number, key in enumerate(others[:1000])])
                self.assertEqual(client.call(*subtract, "big", *others), members - 1000)
