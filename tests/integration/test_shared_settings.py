"""Directives and users that were set through the router port reach nodes that join or restart."""

from integration.lib.local import LocalCluster
from integration.lib.resp import Connection
from integration.lib.router import RouterCase
from integration.lib.wait import until

CART = ("cart", "on", ">secret", "~cart:*", "+@read", "(~log +append)")


def value(server, directive):
    return server.call("CONFIG", "GET", directive)[1].decode()


class SharedSettings(RouterCase):
    def setUp(self):
        super().setUp()
        self.nodes = self.routed(2, 0)
        self.first, self.second = self.nodes.servers
        self.client = self.raw(self.first)

    def restart(self, server):
        """The mark has the last name, so the other directives have come before it."""
        self.client.call("ACL", "SETUSER", "zz-mark")
        server.terminate()
        server.restart()
        until(lambda: b"zz-mark" in server.call("ACL", "USERS"), 20, "the settings have come")

    def test_a_new_node_and_a_restarted_one_get_them(self):
        self.client.call("CONFIG", "SET", "notify-keyspace-events", "Egx", "replica-priority", 5, "appendonly", "yes")
        self.client.call("ACL", "SETUSER", *CART)
        self.restart(self.first)
        joined = self.join(self.nodes)
        until(lambda: joined.call("ACL", "LIST") == self.second.call("ACL", "LIST"), 20, "the new node has the users")
        for server in (self.first, joined):
            self.assertEqual([value(server, name) for name in ("notify-keyspace-events", "replica-priority", "appendonly")],
                             ["gxE", "100", "no"])
            self.assertEqual(self.raw(server).call("AUTH", "cart", "secret"), "OK")

    def test_the_configuration_of_a_node_wins(self):
        self.client.call("CONFIG", "SET", "slowlog-max-len", 7, "acllog-max-len", 8)
        self.second.directives["slowlog-max-len"] = 9
        self.restart(self.second)
        self.assertEqual([value(self.second, "slowlog-max-len"), value(self.second, "acllog-max-len")], ["9", "8"])

    def test_what_was_taken_back_does_not_return(self):
        self.client.call("CONFIG", "SET", "slowlog-max-len", 7, "acllog-max-len", 8)
        for name in ("deleted", "by-hand"):
            self.client.call("ACL", "SETUSER", name, "on", "nopass")
        self.client.call("CONFIG", "SET", "slowlog-max-len", 128)
        self.client.call("ACL", "DELUSER", "deleted")
        self.first.call("CONFIG", "SET", "acllog-max-len", 128)
        self.first.call("ACL", "DELUSER", "by-hand")
        self.second.directives["user"] = "deleted on nopass"
        self.restart(self.second)
        self.assertEqual([value(self.second, "slowlog-max-len"), value(self.second, "acllog-max-len")], ["128", "128"])
        self.assertEqual(self.second.call("ACL", "USERS"), [b"default", b"zz-mark"])

    def test_a_restricted_user_can_neither_read_nor_plant_them(self):
        self.client.call("ACL", "SETUSER", "ops", "on", "nopass", "+cluster")
        with self.first.connect() as link:
            link.pipeline([("AUTH", "ops", ""), ("CLUSTER", "ROUTER", "HELLO")])
            for words in ((), ("user ops", 1, "on nopass ~* +@all")):
                self.assertRegex(str(link.ask("CLUSTER", "ROUTER", "SETTINGS", *words)), "^NOPERM")


class UnderTheOperator(RouterCase):
    def test_the_resource_wins_and_the_status_lists_the_rest(self):
        cluster = LocalCluster(primaries=1, replicas=0, config={"slowlog-max-len": "128"})
        self.addCleanup(cluster.remove)
        cluster.up().wait_settled()
        with Connection(cluster.node("0-0").router_port) as client:
            client.call("CONFIG", "SET", "notify-keyspace-events", "Egx", "slowlog-max-len", 7)
            cluster.spec["primaries"] = 2
            cluster.run("scale", "--primaries", "2")
            cluster.wait_settled()
            with Connection(cluster.node("1-0").port) as new:
                self.assertEqual([value(new, "notify-keyspace-events"), value(new, "slowlog-max-len")], ["gxE", "128"])
            until(lambda: cluster.status()["setByClients"] == ["notify-keyspace-events"], 20, "the status lists it")
            client.call("CONFIG", "SET", "notify-keyspace-events", "")
            until(lambda: cluster.status()["setByClients"] == [], 20, "it is dropped")
