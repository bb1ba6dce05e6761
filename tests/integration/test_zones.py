"""Voters are chosen by zone and machine, and a shard's trouble stays in its shard."""

from integration.lib import zones
from integration.lib.cluster import Cluster
from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.server import GUCCHO, VALKEY, Server, kill_at_once
from integration.lib.wait import until

STARTS_FIRST = True


class ZoneCase(RouterCase):
    def form(self, cluster):
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        self.nodes, self.keys = cluster.start().form(), zones.shard_keys(cluster)
        zones.wait_served(cluster.servers, self.keys)
        cluster.wait_replicated()

    def form_crowded(self, primaries, replicas):
        self.form(zones.spread(Cluster(primaries, replicas, io_threads=1, cluster_allow_replica_migration="no"), crowded=True))
        zones.wait_chosen(self.nodes)

    def wait_rule(self, rule):
        ours = [server for server in self.nodes.living() if server.kind is GUCCHO]
        until(lambda: {server.info("guccho")["voters_rule"] for server in ours} == {rule}, 60, f"the rule is '{rule}'")

    def lose_the_first_zone(self):
        for server in zones.in_zone(self.nodes, "a"):
            server.freeze()
        zones.wait_served(self.nodes.living(), self.keys)


@slow
class Zones(ZoneCase):
    def test_the_zone_of_all_primaries_is_lost(self):
        self.form_crowded(3, 1)
        self.lose_the_first_zone()

    def test_the_zone_of_half_a_small_cluster_is_lost(self):
        self.form_crowded(2, 1)
        self.lose_the_first_zone()

    def test_machines_are_named_at_run_time_and_one_node_asks_for_classic_voters(self):
        self.form(Cluster(3, 1, io_threads=1))
        first = self.nodes.servers[0]
        self.assertRegex(str(first.ask("CONFIG", "SET", "cluster-announce-machine", "a b")), "a machine's name has up to")
        for server, machine in zip(self.nodes.servers, "xxyyzz", strict=True):
            server.call("CONFIG", "SET", "cluster-announce-machine", machine)
        self.wait_rule("chosen")
        for value, rule in (("classic", "primaries"), ("auto", "chosen")):
            first.call("CONFIG", "SET", "cluster-voters", value)
            self.wait_rule(rule)
        kill_at_once(self.nodes.servers[:2])
        zones.wait_served(self.nodes.living(), self.keys)

    def test_a_valkey_node_joins_is_elected_and_leaves(self):
        self.form_crowded(3, 1)
        first, valkey = self.nodes.servers[0], Server(VALKEY)
        self.addCleanup(valkey.remove)
        valkey.start().call("CLUSTER", "MEET", "127.0.0.1", first.port)
        self.wait_rule("primaries")
        until(lambda: valkey.ask("CLUSTER", "REPLICATE", first.node_id()) == "OK", 30, "Valkey follows")
        self.nodes.servers.append(valkey)
        for heir in (valkey, first):
            self.nodes.wait_healthy()
            heir.call("CLUSTER", "FAILOVER")
            zones.wait_served([heir], self.keys[:1])
        self.nodes.wait_healthy()
        gone = self.nodes.servers.pop().node_id()
        valkey.kill()
        for server in self.nodes.servers:
            server.ask("CLUSTER", "FORGET", gone)
        zones.wait_chosen(self.nodes)

    def test_a_person_replaces_a_lost_majority(self):
        self.form_crowded(3, 2)
        lost, left = self.nodes.servers[:6], self.nodes.servers[6:]
        names = [server.node_id() for server in lost]
        kill_at_once(lost)
        for server in left:
            until(lambda server=server: server.info("guccho")["shard_waits"] == "NoMajority", 30, f"{server} says why it waits")
            server.call("CLUSTER", "FAILOVER", "TAKEOVER", "ACCEPT-LOSS")
        for server in left:
            for name in names:
                server.ask("CLUSTER", "FORGET", name)
        left[0].call("CLUSTER", "FAILOVER", "TAKEOVER")
        zones.wait_served(left, self.keys)


class OneShardIsDown(RouterCase):
    def expect_refusals(self, client, name):
        for command in ("DBSIZE", "KEYS *", "SCAN 8192", "RANDOMKEY", "FLUSHALL", "FUNCTION FLUSH"):
            with self.subTest(command):
                self.assertRegex(str(client.ask(*command.split())), f"^CLUSTERDOWN .*{name}")

    def test_the_others_serve_and_commands_about_all_keys_name_it(self):
        for primaries in (3, 2):
            cluster = self.routed(primaries, io_threads=1, cluster_require_full_coverage="no", router_max_wait=100)
            first, lost = cluster.servers[:2]
            client, keys, name = self.raw(first), zones.shard_keys(cluster), lost.node_id()
            zones.wait_served(cluster.servers, keys)
            lost.kill()
            until(lambda first=first: first.cluster_info()["cluster_slots_ok"] != "16384", 20, "the loss is noticed")
            self.expect_refusals(client, name)
            for server in cluster.living():
                server.ask("CLUSTER", "FORGET", name)
            until(lambda first=first: first.cluster_info()["cluster_state"] == "ok", 20, "the others serve")
            self.expect_refusals(client, r"slot \d+ has no owner")
            self.assertEqual(client.call("INCR", keys[0]), 2)
