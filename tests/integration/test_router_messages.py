"""Messages between nodes: their order and their count on the router port, and where they go."""

import re
import time

from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.router import RouterCase
from integration.lib.slots import slot_of
from integration.lib.spans import A, B, transaction
from integration.lib.wait import until

SET_AND_PUBLISH = "redis.call('SET', KEYS[1], 1); return redis.call('PUBLISH', 'events', ARGV[1])"
ACROSS = "redis.call('SET', KEYS[2], 1); " + SET_AND_PUBLISH


def received(server):
    return int(server.cluster_info().get("cluster_stats_messages_publish_received", 0))


class MessagesCase(RouterCase):
    def start(self, replicas=0, **directives):
        self.nodes = self.routed(3, replicas, io_threads=3, **directives)
        self.servers = self.nodes.servers
        self.client = self.raw(self.servers[0])

    def subscriber(self, server, *command):
        connection = self.raw(server)
        connection.call(*command)
        return connection

    def wait_informed(self, server):
        """Until its router asks no other node for a count."""
        def asks_nobody():
            before = [self.questions(other) for other in self.servers]
            self.raw(server).call("PUBLISH", "nobody", 1)
            return before == [self.questions(other) for other in self.servers]
        until(asks_nobody, 20, f"{server} knows all subscriptions")

    @staticmethod
    def questions(server):
        return server.info("commandstats").get("cmdstat_cluster|router")


class Order(MessagesCase):
    @slow
    def test_messages_of_all_nodes_and_ways_keep_their_order(self):
        self.start()
        # Three connections in a row are at all workers of a node.
        subscribers = [self.subscriber(server, "SUBSCRIBE", "events") for server in self.servers for _ in range(3)]
        pool = [self.raw(server) for _ in range(3) for server in self.servers]
        for server in self.servers:
            self.wait_informed(server)
        ways = (lambda client, n: client.call("PUBLISH", "events", n),
                lambda client, n: transaction(client, ("SET", f"job{n}", 1), ("PUBLISH", "events", n))[1],
                lambda client, n: transaction(client, ("SET", A, 1), ("PUBLISH", "events", n), ("SET", B, 1))[1],
                lambda client, n: client.call("EVAL", SET_AND_PUBLISH, 1, f"job{n}", n),
                lambda client, n: client.call("EVAL", ACROSS, 2, A, B, n))
        self.assertEqual({ways[n % len(ways)](pool[n % len(pool)], n) for n in range(500)}, {9})
        pipeline = []
        for n in range(500, 1100):
            pipeline += [[("PUBLISH", "events", n)], [("EVAL", SET_AND_PUBLISH, 1, f"job{n}", n)],
                         [("MULTI",), ("SET", f"job{n}", 1), ("PUBLISH", "events", n), ("EXEC",)]][n % 3 if n < 800 else 1]
        self.client.pipeline(pipeline)
        for subscriber in subscribers:
            self.assertEqual([int(subscriber.read()[2]) for _ in range(1100)], list(range(1100)))

    @slow
    def test_a_forwarded_script_follows_the_messages_for_other_workers(self):
        """No other node has a subscriber, so no receipt holds the script back."""
        self.start()
        subscribers = [self.subscriber(self.servers[0], "SUBSCRIBE", "events") for _ in range(3)]
        for server in self.servers:
            self.wait_informed(server)
        self.client.pipeline([("EVAL", SET_AND_PUBLISH, 1, B, n) if n % 2 else ("PUBLISH", "events", n) for n in range(3000)])
        for subscriber in subscribers:
            self.assertEqual([n for n in range(3000) if int(subscriber.read()[2]) != n], [])

    def test_strict_order_holds_for_a_script_that_does_not_name_publish(self):
        self.start(pipeline_order="strict")
        subscriber = self.subscriber(self.servers[1], "SUBSCRIBE", "events")
        self.wait_informed(self.servers[0])
        script = ("EVAL", "return redis.call(unpack(ARGV))", 1, B)
        self.client.pipeline([(*(script if n % 2 else ()), "PUBLISH", "events", n) for n in range(200)])
        self.assertEqual([int(subscriber.read()[2]) for _ in range(200)], list(range(200)))

    def test_the_reply_waits_for_the_subscribers_node_but_not_for_long(self):
        self.start(cluster_node_timeout=15000)
        frozen = self.servers[1]
        subscriber = self.subscriber(frozen, "SUBSCRIBE", "events")
        self.wait_informed(self.servers[0])
        frozen.freeze()
        began = time.monotonic()
        self.client.call("PUBLISH", "events", 0)
        self.assertGreater(time.monotonic() - began, 0.9)
        late = self.subscriber(self.servers[2], "SUBSCRIBE", "late")
        self.client.pipeline([("PUBLISH", "events", number) for number in range(1, 20)])
        self.assertLess(time.monotonic() - began, 10, "nobody waits for the node timeout")
        with frozen.connect() as publisher:
            publisher.send(b"PUBLISH late x\r\n")
            frozen.thaw()
            self.assertEqual(late.read(), [b"message", b"late", b"x"], "it doubts what it knew before it stood still")
        self.assertEqual([int(subscriber.read()[2]) for _ in range(20)], list(range(20)))


class Counts(MessagesCase):
    def counts(self, command, channel):
        script = f"return redis.call('{command}', KEYS[1], 1)"
        return {self.client.call(command, channel, 1), transaction(self.client, (command, channel, 1))[0],
                self.client.call("EVAL", script, 1, channel)}

    @slow
    def test_scripts_and_transactions_count_all_nodes_at_once(self):
        self.start(replicas=1)
        for server in self.servers:
            self.wait_informed(server)
        for number, server in enumerate(self.servers):
            channel = f"news{number}"
            self.assertEqual(self.counts("PUBLISH", channel), {0})
            by_name = self.subscriber(server, "SUBSCRIBE", channel)
            self.assertEqual(self.counts("PUBLISH", channel), {1})
            by_pattern = self.subscriber(self.servers[1], "PSUBSCRIBE", "n*")
            self.subscriber(server, "SSUBSCRIBE", channel)
            self.assertEqual([self.counts("PUBLISH", channel), self.counts("SPUBLISH", channel)], [{2}, {1}])
            self.assertEqual([by_name.read()[0] for _ in range(6)], [b"message"] * 6)
            by_name.call("UNSUBSCRIBE")
            self.assertEqual(self.counts("PUBLISH", channel), {1})
            by_pattern.close()
            until(lambda channel=channel: self.counts("PUBLISH", channel) == {0}, 5, "a closed subscriber does not count")

    @slow
    def test_the_subscribers_of_a_dead_node_do_not_count_and_a_new_process_learns_the_others(self):
        self.start(replicas=1)
        replica = self.servers[4]
        subscribers = [self.subscriber(server, "SUBSCRIBE", "news") for server in (self.servers[1], replica)]
        replica.kill()
        until(lambda: self.counts("PUBLISH", "news") == {1}, 5, "one subscriber is left")
        replica.restart()
        self.nodes.wait_healthy()
        self.wait_informed(replica)
        self.assertEqual(self.raw(replica).call("PUBLISH", "news", "last"), 1)
        until(lambda: subscribers[0].read()[2] == b"last", 10, "the message arrives")

    @slow
    def test_shard_subscribers_on_a_replicas_cluster_port_count(self):
        self.start(replicas=1)
        self.wait_informed(self.servers[1])
        with self.nodes.replicas_of(self.nodes.owner_of(slot_of(B)))[0].connect() as subscriber:
            subscriber.call("SSUBSCRIBE", B)
            self.assertEqual(self.counts("SPUBLISH", B), {1})
            self.assertEqual([subscriber.read()[0] for _ in range(3)], [b"smessage"] * 3)

    def test_a_node_with_too_many_channels_gets_all_messages(self):
        self.start(memory_limit="64mb")
        subscriber = self.raw(self.servers[1])
        subscriber.pipeline([("SUBSCRIBE", f"channel{number}") for number in range(3000)])
        self.assertEqual(self.client.call("PUBLISH", "channel2999", "x"), 1)
        self.assertEqual(subscriber.read(), [b"message", b"channel2999", b"x"])
        self.subscriber(self.servers[1], "SSUBSCRIBE", A)
        self.assertEqual([self.counts("PUBLISH", "channel7"), self.counts("SPUBLISH", A)], [{1}, {1}])
        before = received(self.servers[1])
        self.client.pipeline([("PUBLISH", "nobody", 1)] * 50)
        until(lambda: received(self.servers[1]) >= before + 50, 10, "the node gets messages without a subscriber")


class NoSilentLoss(MessagesCase):
    def subscribers_of_all_kinds(self, server, key):
        return [self.subscriber(server, *command)
                for command in (("SUBSCRIBE", "news"), ("SSUBSCRIBE", key), ("SUBSCRIBE", f"__keyspace@0__:{key}"))]

    def send_all_kinds(self, key, client=None):
        replies = (client or self.client).pipeline([("PUBLISH", "news", "set"), ("SPUBLISH", key, "set"), ("SET", key, 1)])
        self.assertEqual(replies[2], "OK")

    def expect_messages(self, subscribers, count=1):
        for subscriber in subscribers:
            self.assertEqual([subscriber.read()[2] for _ in range(count)], [b"set"] * count)
            self.assertEqual(subscriber.call("PING"), [b"pong", b""])

    def freeze_until_unlinked(self, frozen, sender):
        name = frozen.call("CLUSTER", "MYID")
        frozen.freeze()
        until(lambda: any(line.startswith(name) and b"fail" in line for line in sender.call("CLUSTER", "NODES").splitlines()),
              20, "the sender gives the frozen node up")

    @slow
    def test_a_short_break_is_bridged_and_a_gap_closes_the_subscribers(self):
        self.start(replicas=1, notify_keyspace_events="K$", cluster_node_timeout=1000, memory_limit="256mb")
        frozen = self.servers[4]
        subscribers = self.subscribers_of_all_kinds(frozen, A)
        self.freeze_until_unlinked(frozen, self.servers[0])
        for _ in range(20):
            self.send_all_kinds(A)
        frozen.thaw()
        self.expect_messages(subscribers, 20)
        self.nodes.wait_healthy()
        self.freeze_until_unlinked(frozen, self.servers[0])
        self.client.call("PUBLISH", "news", "x" * 1_000_000)
        self.send_all_kinds(A)
        frozen.thaw()
        self.assertEqual([subscriber.read_to_end() for subscriber in subscribers], [b""] * 3)

    @slow
    def test_a_message_that_ends_with_its_sender_closes_the_subscriber(self):
        self.start(replicas=1, cluster_node_timeout=1000)
        sender, frozen = self.servers[3:5]
        subscriber = self.subscriber(frozen, "SUBSCRIBE", "news")
        self.freeze_until_unlinked(frozen, sender)
        self.raw(sender).call("PUBLISH", "news", "answered")
        sender.kill()
        frozen.thaw()
        self.assertEqual(subscriber.read_to_end(), b"")

    @slow
    def test_a_primarys_end_closes_only_the_subscribers_of_its_events_and_a_handover_none(self):
        self.start(replicas=1, notify_keyspace_events="K$")
        owner = self.nodes.owner_of(slot_of(B))
        near, far = self.subscribers_of_all_kinds(self.servers[0], A), self.subscribers_of_all_kinds(self.servers[0], B)
        owner.terminate()
        owner.restart()
        self.nodes.wait_healthy()
        self.send_all_kinds(B)
        self.expect_messages([near[0], *far])
        self.nodes.owner_of(slot_of(B)).kill()
        self.assertEqual(far.pop().read_to_end(), b"")
        for key in (A, B):
            self.send_all_kinds(key)
        self.expect_messages([near[0], far[0]], 2)
        self.expect_messages([*near[1:], far[1]])

    @slow
    def test_a_forwarded_command_that_meets_a_failover_closes_its_subscribers(self):
        """The router cannot know whether the failed primary has published."""
        self.start(replicas=1, cluster_node_timeout=1000)
        owner = self.nodes.owner_of(slot_of(B))
        replica = self.nodes.replicas_of(owner)[0]
        until(lambda: owner.call("CLUSTER", "MYSHARDID") == replica.call("CLUSTER", "MYSHARDID"), 10, "the shard has one ID")
        other, subscriber = (self.subscriber(self.servers[3], "SUBSCRIBE", name) for name in ("other", "events"))
        self.client.call("SET", B, 0)
        owner.freeze()
        self.client.send(encode("MULTI") + encode("INCR", B) + encode("PUBLISH", "events", 1) + encode("EXEC"))
        self.assertEqual([self.client.read() for _ in range(4)][3][0], 1)
        subscriber.read_to_end()
        self.assertEqual(other.call("PING"), [b"pong", b""])

    @slow
    def test_a_node_that_is_cut_off_refuses_publish(self):
        self.start(router_max_wait=200)
        for server in self.servers[1:]:
            server.kill()
        until(lambda: "CLUSTERDOWN" in str(self.raw(self.servers[0]).ask("PUBLISH", "news", 1)), 20, "the node refuses")

    def test_a_shard_message_over_the_limit_closes_only_its_subscribers(self):
        self.start()
        self.client.call("CONFIG", "SET", "client-output-buffer-limit", "pubsub 1mb 0 0")
        closed = self.subscriber(self.servers[0], "SSUBSCRIBE", B)
        others = [self.subscriber(self.servers[0], "SSUBSCRIBE", f"{{{B}}}2") for _ in range(3)]
        self.client.pipeline([("SPUBLISH", B, "x" * 2_000_000), ("SPUBLISH", f"{{{B}}}2", "next")])
        self.assertEqual([other.read()[2] for other in others], [b"next"] * 3)
        self.assertRaises(EOFError, closed.read)

    @slow
    def test_a_restarted_node_answers_subscribe_when_its_peers_send_to_it(self):
        self.start(replicas=1, cluster_node_timeout=5000)
        *others, restarted = self.servers
        publishers = [self.raw(server) for server in others]
        for _ in range(3):
            restarted.kill()
            restarted.start()
            subscriber = self.subscriber(restarted, "SUBSCRIBE", "events")
            for number, publisher in enumerate(publishers):
                publisher.call("PUBLISH", "events", number)
            self.assertCountEqual([int(subscriber.read()[2]) for _ in publishers], range(len(publishers)))

    @slow
    def test_a_message_arrives_though_its_sender_was_forgotten_a_moment_ago(self):
        self.start(replicas=1, cluster_node_timeout=5000)
        subscriber, leaving = self.subscriber(self.servers[0], "SUBSCRIBE", "events"), self.servers[5]
        self.wait_informed(leaving)
        time.sleep(2)  # only a node that was a member for a second has this grace
        self.servers[0].call("CLUSTER", "FORGET", leaving.call("CLUSTER", "MYID"))
        leaving.call("PUBLISH", "events", "last")
        self.assertEqual(subscriber.read()[2], b"last")


@slow
class Reach(MessagesCase):
    def test_a_dead_node_makes_a_relay_send_no_more_to_the_others(self):
        self.start(replicas=1)
        self.raw(self.servers[0], protocol=3).call("CLIENT", "TRACKING", "ON")
        self.servers[5].kill()
        before, began = self.pings(self.servers[1]), time.monotonic()
        time.sleep(1)
        self.assertLess(self.pings(self.servers[1]) - before, 5 + 3 * (time.monotonic() - began))

    @staticmethod
    def pings(server):
        return int(re.search(r"calls=(\d+)", server.info("commandstats")["cmdstat_ping"])[1])

    def test_a_message_goes_only_to_nodes_with_a_subscriber(self):
        self.start(replicas=1)
        publisher, listening, *others = self.servers
        with listening.connect() as subscriber, publisher.connect() as client:
            subscriber.call("SUBSCRIBE", "news")
            self.wait_informed(publisher)
            client.pipeline([("PUBLISH", "news", number) for number in range(5000)])
            until(lambda: received(listening) >= 5000, 10, "the messages are counted")
        # The probes of wait_informed() may have gone everywhere.
        self.assertLess(max(map(received, others)), 1000)
