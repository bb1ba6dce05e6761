"""Redis and the last release number no messages. Their events and shard messages come through the router's relay."""

from compat import last_release
from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.server import GUCCHO, REDIS, Kind
from integration.lib.spans import A, B
from integration.lib.wait import until


class OlderNodes(RouterCase):
    def start(self, kind):
        """A belongs to the new node, and B to the older one."""
        self.new, self.old, _ = self.routed(3, kinds=[GUCCHO, kind, GUCCHO], notify_keyspace_events="K$").servers

    def subscribers(self, server, key):
        connections = []
        for command in (("SUBSCRIBE", "news"), ("SSUBSCRIBE", key), ("SUBSCRIBE", f"__keyspace@0__:{key}")):
            connections.append(self.raw(server))
            connections[-1].call(*command)
        return connections

    def expect_each_once(self, subscribers, sender, key):
        for command in (("PUBLISH", "news", "set"), ("SPUBLISH", key, "set"), ("SET", key, 1)):
            sender.call(*command)
        for subscriber in subscribers:
            self.assertEqual(subscriber.read()[2], b"set")
            self.assertEqual(subscriber.call("PING"), [b"pong", b""])

    def expect_gaps_at_a_broken_relay(self):
        near, far = self.subscribers(self.new, A), self.subscribers(self.new, B)
        self.expect_each_once([near[0], *far], self.old, B)
        with self.old.connect() as admin:
            for line in admin.call("CLIENT", "LIST", "TYPE", "pubsub").decode().splitlines():
                admin.call("CLIENT", "KILL", "ID", line.split()[0].removeprefix("id="))
        self.assertEqual([subscriber.read_to_end() for subscriber in far[1:]], [b""] * 2)
        self.expect_each_once([near[0], near[1]], self.new, A)

    def test_redis(self):
        self.start(REDIS)
        self.expect_gaps_at_a_broken_relay()

    @slow
    def test_the_last_release(self):
        self.start(Kind("guccho", last_release.program("guccho-node"), {}))
        self.expect_each_once(self.subscribers(self.old, A), self.new, A)
        self.expect_gaps_at_a_broken_relay()

    def test_a_refused_relay_closes_the_subscriber_and_asks_again(self):
        self.start(REDIS)
        self.old.call("ACL", "SETUSER", "default", "-ssubscribe")
        refused = self.raw(self.new)
        refused.call("SSUBSCRIBE", B)
        self.old.call("ACL", "SETUSER", "default", "+ssubscribe")
        self.assertEqual(refused.read_to_end(), b"")

        def arrives():
            subscriber = self.raw(self.new)
            subscriber.call("SSUBSCRIBE", B)
            self.old.call("SPUBLISH", B, "late")
            return subscriber.read()[2] == b"late"
        until(arrives, 10, "a message arrives")
