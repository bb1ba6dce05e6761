"""Directives and users that were set through the router port hold at every node, and after every restart."""

from pathlib import Path

from integration.lib.local import LocalCluster
from integration.lib.marks import slow
from integration.lib.resp import Connection, encode
from integration.lib.router import RouterCase, with_router_port
from integration.lib.server import Server, kill_at_once
from integration.lib.wait import until

CART = ("cart", "on", ">secret", "~cart:*", "+@read", "(~log +append)")


def value(server, directive):
    return server.call("CONFIG", "GET", directive)[1].decode()


def differing(server):
    return int(server.info("guccho")["members_with_other_settings"])


def restart(*servers):
    kill_at_once(servers)
    for server in servers:
        server.restart()


class SharedSettings(RouterCase):
    def setUp(self):
        super().setUp()
        self.nodes = self.routed(2, 0)
        self.first, self.second = self.nodes.servers
        self.client = self.raw(self.first)

    def test_a_new_node_gets_them_and_each_node_keeps_them(self):
        self.client.call("CONFIG", "SET", "notify-keyspace-events", "Egx", "replica-priority", 5, "appendonly", "yes")
        self.client.call("ACL", "SETUSER", *CART)
        users = self.first.call("ACL", "LIST")
        joined = self.join(self.nodes, notify_keyspace_events="Kl")
        until(lambda: joined.call("ACL", "LIST") == users, 20, "the new node has the users")
        self.client.call("CONFIG", "SET", "timeout", 500)
        kill_at_once(self.nodes.servers)
        for server in self.nodes.servers:
            server.restart()
            self.assertEqual([value(server, name) for name in ("notify-keyspace-events", "replica-priority", "appendonly",
                                                               "timeout")], ["gxE", "100", "yes", "500"])
            self.assertEqual(server.call("ACL", "LIST"), users)
            server.kill()

    def test_a_node_that_was_down_has_the_changes_before_its_first_reply(self):
        self.client.call("ACL", "SETUSER", "former", "on", "nopass", "+ping")
        self.second.kill()
        self.assertEqual(self.client.pipeline([("ACL", "DELUSER", "former"), ("ACL", "SETUSER", *CART)]), [1, "OK"])
        self.second.restart(wait=False)
        with until(self.second.connect, 20, "its port is open") as early:
            self.assertEqual(early.call("ACL", "USERS"), [b"cart", b"default"])

    @slow
    def test_a_frozen_node_shows_as_different_and_catches_up(self):
        self.second.freeze()
        self.assertEqual(self.client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru"), "OK")
        until(lambda: differing(self.first) == 1, 20, "INFO counts it")
        self.second.thaw()
        until(lambda: value(self.second, "maxmemory-policy") == "allkeys-lru" and differing(self.first) == 0, 20, "it has it")

    def test_the_reply_names_a_node_that_cannot_apply_a_change(self):
        self.join(self.nodes)
        self.second.call("CONFIG", "SET", "acknowledge", "primary")
        self.assertIn(self.second.node_id(), str(self.client.ask("CONFIG", "SET", "linearizable-reads", "yes")))
        self.assertIn("SettingRefused", self.second.log())
        self.assertEqual(self.client.call("CONFIG", "SET", "timeout", 500), "OK")
        self.second.call("CONFIG", "SET", "acknowledge", "auto")
        until(lambda: value(self.second, "linearizable-reads") == "yes", 20, "it has tried again")

    @slow
    def test_a_change_whose_node_dies_before_its_reply_is_at_all_nodes_or_at_none(self):
        third = self.join(self.nodes)
        self.second.call("CLUSTER", "SAVECONFIG")
        self.second.freeze()
        self.client.send(encode("ACL", "SETUSER", *CART))
        until(lambda: b"cart" in third.call("ACL", "USERS"), 20, "one other node has the user")
        self.first.kill()
        self.second.kill()
        self.assertIn(b"cart", self.second.restart().call("ACL", "USERS"))

    def test_a_later_edit_of_the_configuration_wins_at_its_node(self):
        self.client.call("CONFIG", "SET", "slowlog-max-len", 7, "acllog-max-len", 8)
        self.second.directives["slowlog-max-len"] = 9
        for _ in range(2):
            self.second.terminate()
            self.second.restart()
            self.assertEqual([value(self.second, "slowlog-max-len"), value(self.second, "acllog-max-len")], ["9", "8"])
        self.client.call("CONFIG", "SET", "slowlog-max-len", 10)
        restart(self.second)
        self.assertEqual(value(self.second, "slowlog-max-len"), "10")

    def test_a_rewrite_is_no_edit(self):
        self.client.pipeline([("CONFIG", "SET", "timeout", 500), ("CONFIG", "REWRITE"), ("CONFIG", "SET", "timeout", 600)])
        self.first.directives["timeout"] = 500  # as its file has it now
        restart(self.first, self.second)
        self.assertEqual([value(server, "timeout") for server in self.nodes.servers], ["600", "600"])

    def test_what_was_taken_back_does_not_return(self):
        self.second.directives["user"] = "configured on nopass"
        restart(self.second)
        self.nodes.wait_healthy()
        self.client.pipeline([("ACL", "SETUSER", "by-hand", "on", "nopass"), ("ACL", "DELUSER", "configured")])
        self.client.call("ACL", "DELUSER", "again")
        for server in self.nodes.servers:
            server.call("ACL", "DELUSER", "by-hand")
            server.call("ACL", "SETUSER", "again")
            server.terminate()
        for server in self.nodes.servers:
            self.assertEqual(server.restart().call("ACL", "USERS"), [b"again", b"default"])

    def test_an_empty_node_brings_no_settings_into_a_cluster(self):
        joined = with_router_port(Server())
        self.nodes.servers.append(joined)
        self.raw(joined.start()).call("CONFIG", "SET", "maxmemory", "9mb", "timeout", 1000)
        self.client.call("CONFIG", "SET", "timeout", 500)
        joined.call("CLUSTER", "MEET", "127.0.0.1", self.first.port)
        self.nodes.wait_healthy()
        self.client.call("CONFIG", "SET", "acllog-max-len", 8)
        self.assertEqual({value(server, "timeout") for server in self.nodes.servers}, {"500"})
        self.assertNotEqual(value(self.first, "maxmemory"), value(joined, "maxmemory"))

    def test_a_restricted_user_can_neither_read_nor_plant_them(self):
        self.client.call("ACL", "SETUSER", "ops", "on", "nopass", "+cluster")
        with self.first.connect() as link:
            link.pipeline([("AUTH", "ops", ""), ("CLUSTER", "ROUTER", "HELLO")])
            for words in ((), ("user ops", 1, "on nopass ~* +@all")):
                self.assertRegex(str(link.ask("CLUSTER", "ROUTER", "SETTINGS", *words)), "^NOPERM")


class OneNode(RouterCase):
    def setUp(self):
        super().setUp()
        port = self.spare_port()
        self.node = self.server(cluster=False, router_port=port)
        self.node.router_port = port
        self.file = Path(self.node.directory, "nodes.conf.settings")

    def test_only_the_router_port_saves_a_setting(self):
        self.node.call("CONFIG", "SET", "timeout", 500)
        client = self.raw(self.node)
        client.pipeline([("MULTI",), ("ACL", "SETUSER", *CART), ("EXEC",), ("CONFIG", "SET", "requirepass", "first")])
        restart(self.node)
        self.assertRegex(str(self.node.ask("GET", "a")), "^NOAUTH")
        self.node.password = "first"
        self.assertEqual((value(self.node, "timeout"), self.node.call("ACL", "USERS")), ("0", [b"cart", b"default"]))

    def test_an_administrator_replaces_a_forgotten_password_in_the_configuration(self):
        self.raw(self.node).call("CONFIG", "SET", "requirepass", "forgotten")
        self.node.directives["requirepass"] = "known"
        restart(self.node)
        self.assertEqual([self.node.ask("AUTH", word) == "OK" for word in ("forgotten", "known")], [False, True])

    def test_a_torn_end_is_dropped_and_other_damage_is_named(self):
        self.raw(self.node).pipeline([("CONFIG", "SET", "timeout", 500), ("ACL", "SETUSER", *CART)])
        self.node.kill()
        whole = self.file.read_bytes()
        self.file.write_bytes(whole[:-9] + bytes(20))
        self.assertEqual((value(self.node.restart(), "timeout"), self.node.call("ACL", "USERS")), ("500", [b"default"]))
        self.node.kill()
        self.file.write_bytes(whole.replace(b"timeout", b"timeoat"))
        self.assertEqual(self.node.restart(wait=False).process.wait(20), 1)
        self.assertIn("nodes.conf.settings': line 2 is damaged", self.node.log())

    def test_a_setting_that_cannot_be_saved_gets_no_ok(self):
        self.file.mkdir()
        self.assertRegex(str(self.raw(self.node).ask("CONFIG", "SET", "timeout", 500)), "^ERR SettingsNotSaved")
        self.file.rmdir()
        until(self.file.is_file, 20, "the node has tried again")
        restart(self.node)
        self.assertEqual(value(self.node, "timeout"), "500")


class UnderTheOperator(RouterCase):
    def test_the_fields_of_the_resource_are_refused_and_the_status_lists_the_rest(self):
        cluster = LocalCluster(primaries=1, replicas=0, config={"slowlog-max-len": "64"})
        self.addCleanup(cluster.remove)
        cluster.users = {"cart": {"rules": "+get"}}
        cluster.write()
        cluster.up().wait_settled()
        first = cluster.node("0-0")
        with Connection(first.router_port) as client, first.connect() as at_node:
            until(lambda: b"cart" in client.call("ACL", "USERS"), 20, "the RedisUser is there")
            for words, field in (("CONFIG SET timeout 5 slowlog-max-len 7", "spec.config.slowlog-max-len"),
                                 ("CONFIG SET requirepass x", "spec.auth"), ("ACL SETUSER default >x", "spec.auth"),
                                 ("CONFIG SET appendonly no", "spec.persistence.mode"), ("ACL DELUSER cart", "RedisUser")):
                self.assertIn(field, str(client.ask(*words.split())))
            self.assertIn("spec.auth", str(at_node.ask("CONFIG", "SET", "requirepass", "x")))
            self.assertEqual(value(client, "timeout"), "0")

            client.call("CONFIG", "SET", "notify-keyspace-events", "Egx", "slowlog-max-len", 64)
            cluster.spec["primaries"] = 2
            cluster.run("scale", "--primaries", "2")
            cluster.wait_settled()
            with Connection(cluster.node("1-0").port) as new:
                self.assertEqual([value(new, "notify-keyspace-events"), value(new, "slowlog-max-len")], ["gxE", "64"])
            until(lambda: cluster.status()["setByClients"] == ["notify-keyspace-events"], 20, "the status lists it")
            at_node.call("CONFIG", "SET", "notify-keyspace-events", "Kl")
            until(lambda: cluster.condition("SettingsDiffer") == "True", 30, "the status shows the difference")
            client.call("CONFIG", "SET", "notify-keyspace-events", "")
            until(lambda: (status := cluster.status())["setByClients"] == [] and "SettingsDiffer" not in status["conditions"], 30,
                  "it is dropped")
