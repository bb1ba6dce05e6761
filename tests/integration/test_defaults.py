"""The default settings: an OK means that the write is on a second machine, or synced to disk."""

import re
import time
from pathlib import Path

from integration.lib import resp
from integration.lib.files import allow_faults, fault
from integration.lib.limits import failing_disk
from integration.lib.marks import slow
from integration.lib.members import copies, wait_members
from integration.lib.router import RouterCase, key_in
from integration.lib.server import DEFAULTS, kill_at_once
from integration.lib.wait import hold, until

KEY = key_in(0, 5000)
APART = {"assume_separate_machines": "yes"}


def syncs(server):
    return server.info("guccho")["acknowledge_syncs"] == "1"


class DefaultsCase(RouterCase):
    def formed(self, primaries, replicas, **directives):
        cluster = self.cluster(primaries, replicas, kinds=[DEFAULTS] * (primaries * (1 + replicas)), form=False, **directives)
        for server in cluster.servers:
            server.kill()
            allow_faults(server)
            server.start()
        wait_members(cluster.form())
        return cluster

    def sent(self, server, *command):
        client = self.enterContext(server.connect())
        client.send(resp.encode(*command))
        return client

    def assert_serves(self, server, value=1):
        until(lambda: server.ask("SET", KEY, value) == "OK", 15, f"{server} takes a write")
        self.assertEqual(server.call("GET", KEY), str(value).encode())


class Files(DefaultsCase):
    def test_a_node_alone_syncs_each_write_and_keeps_it(self):
        node = self.server(DEFAULTS, cluster=False)
        node.kill()
        allow_faults(node)
        node.start().call("SET", "a", 1)
        with fault(node, "hang sync *incr*"):
            writer = self.sent(node, "SET", "b", 2)
            self.assertFalse(writer.has_input(0.3))
        self.assertEqual(writer.read(), "OK")
        node.kill()
        self.assertEqual(node.restart().call("MGET", "a", "b"), [b"1", b"2"])

    def test_nodes_that_share_a_directory_each_have_their_aof(self):
        first = self.server(DEFAULTS, cluster=False)
        second = self.server(DEFAULTS, cluster=False, directory=first.directory, cluster_config_file="second.conf")
        for node in (first, second):
            node.call("SET", "port", node.port)
            node.kill()
        for node in (second, first):
            self.assertEqual(int(node.restart().call("GET", "port")), node.port)

    def test_a_rewritten_file_gives_the_same_files(self):
        for given, changes in (({}, ()), ({}, ("appendonly", "no")), ({}, ("save", "60 1")), ({"save": '""'}, ()),
                               ({"appendonly": "yes"}, ("appendfsync", "auto")), ({"save": '""'}, ("appendonly", "yes"))):
            with self.subTest(given=given, changes=changes):
                node = self.server(DEFAULTS, cluster=False, **given)
                if changes:
                    node.call("CONFIG", "SET", *changes)
                node.call("CONFIG", "REWRITE")
                rewritten = Path(node.directory, "rewritten.conf")
                Path(node.directory, "redis.conf").rename(rewritten)
                before = node.call("CONFIG", "GET", "append*")
                node.kill()
                node.directives = {"include": rewritten}
                self.assertEqual(node.restart().call("CONFIG", "GET", "append*"), before)

    def test_a_replica_on_the_same_machine_spares_no_sync(self):
        primary, _ = self.formed(1, 1).servers
        with fault(primary, "hang sync *incr*"):
            self.assertFalse(self.sent(primary, "SET", KEY, 1).has_input(0.3))

    def test_beside_a_second_machine_a_reply_waits_only_for_its_write(self):
        primary, replica = self.formed(1, 1, **APART).servers
        until(lambda: not syncs(primary), 10, "replies no longer wait for the disk")
        self.assert_serves(primary)
        with fault(primary, "hang write *incr*"):
            writer = self.sent(primary, "SET", KEY, 1)
            self.assertFalse(writer.has_input(0.3))
        self.assertEqual(writer.read(), "OK")
        with fault(primary, "hang sync *incr*"):
            hold(lambda: self.sent(primary, "SET", KEY, 2).has_input(1), 1.3, "writes go on during a sync")
            replica.kill()
            writer = self.sent(primary, "SET", KEY, 3)
            self.assertFalse(writer.has_input(0.3))
            self.assertNotIn("OneCopy", primary.log(), "the replica is not dropped before the log is on disk")
        self.assertEqual((writer.read(), copies(primary)), ("OK", 1))
        until(lambda: "OneCopy" in primary.log(), 10, "the drop is logged")

    @slow
    def test_the_crash_of_every_process_costs_no_write_and_raises_no_alarm(self):
        for directives in ({}, APART):
            with self.subTest(directives):
                cluster = self.formed(3, 1, **directives)
                with cluster.owner_of(0).connect() as client:
                    for _ in range(200):
                        client.call("INCR", KEY)
                kill_at_once(cluster.servers)
                for server in cluster.servers:
                    server.restart()
                wait_members(cluster)
                self.assertEqual(cluster.owner_of(0).call("GET", KEY), b"200")
                self.assertEqual([server for server in cluster.servers if "DataLost" in server.log()], [])

    def losses(self, cluster):
        return [line for server in cluster.servers for line in server.log().splitlines()
                if "DataLost" in line or "may lack its last writes" in line]

    def restart_on_other_machines(self, cluster):
        """Each AOF names the kernel that may still hold its last writes. Another kernel has another number."""
        kill_at_once(cluster.servers)
        for server in cluster.servers:
            for part in Path(server.directory).glob("*/*.incr.aof"):
                part.write_bytes(re.sub(rb" kernel=\d+", b" kernel=1", part.read_bytes()))
            server.restart()
        wait_members(cluster)

    def test_a_forced_deletion_of_all_pods_raises_no_alarm_on_other_machines(self):
        cluster = self.formed(1, 1, shutdown_linger=60, **APART)
        primary, replica = cluster.servers
        until(lambda: not syncs(primary), 10, "replies no longer wait for the disk")
        # Kubernetes sends SIGTERM to all pods, and SIGKILL two seconds later.
        for server in (replica, primary):
            server.process.terminate()
            until(lambda server=server: "Answering clients" in server.log(), 15, f"{server} lingers")
        until(lambda: syncs(primary), 2, "replies wait for the disk again")
        self.assert_serves(primary, 7)
        self.restart_on_other_machines(cluster)
        self.assertEqual(primary.call("GET", KEY), b"7")
        self.assertEqual(self.losses(cluster), [])

    def test_a_power_cut_of_all_machines_raises_the_alarm(self):
        cluster = self.formed(1, 1, **APART)
        until(lambda: not syncs(cluster.servers[0]), 10, "replies no longer wait for the disk")
        self.assert_serves(cluster.servers[0])
        self.restart_on_other_machines(cluster)
        self.assertNotEqual(self.losses(cluster), [])


class NoHang(DefaultsCase):
    def test_one_of_two_nodes_goes_on_alone(self):
        cluster = self.formed(1, 1, cluster_node_timeout=500)
        primary, replica = cluster.servers
        for stop, start in ((replica.kill, replica.restart), (replica.freeze, replica.thaw)):
            stop()
            self.assertEqual(primary.call("INCR", KEY), int(primary.call("GET", KEY)))
            start()
            wait_members(cluster)
        self.assertEqual(primary.terminate(), 0)
        self.assertEqual(replica.call("INCR", KEY), 3)

    @slow
    def test_a_takeover_of_two_nodes(self):
        cluster = self.formed(1, 1)
        first, second = cluster.servers
        self.assert_serves(first)
        self.assertEqual((second.call("CLUSTER", "FAILOVER", "TAKEOVER"), second.role()), ("OK", "master"))
        self.assertEqual(second.call("INCR", KEY), 2)
        wait_members(cluster)
        second.kill()
        self.assertRegex(str(first.ask("CLUSTER", "FAILOVER", "TAKEOVER")), "^ERR NoMajority.*ACCEPT-LOSS")
        first.call("CLUSTER", "FAILOVER", "TAKEOVER", "ACCEPT-LOSS")
        self.assertEqual(first.call("INCR", KEY), 3)

    @slow
    def test_half_of_the_voters_suffice(self):
        restarted, dead = self.formed(2, 0, cluster_require_full_coverage="no").servers
        listed = {"voters_rule": "all", "electorate_size": "2"}
        until(lambda: restarted.info("guccho").items() >= listed.items(), 20, "both nodes are on the voter list")
        dead.kill()
        restarted.kill()
        self.assert_serves(restarted.restart())
        primary, _, replica, other_replica = self.formed(2, 1).servers
        kill_at_once([replica, other_replica])
        self.assert_serves(primary)

    @slow
    def test_a_held_reply_ends_in_time_and_later_commands_get_the_reason(self):
        primary, *replicas = self.formed(1, 2, cluster_node_timeout=500, router_max_wait=1500).servers
        for replica in replicas:
            replica.freeze()
        began = time.monotonic()
        self.assertEqual(self.sent(primary, "SET", KEY, 1).read_to_end(), b"")
        self.assertLess(time.monotonic() - began, 5)
        self.assertRegex(str(primary.ask("GET", KEY)), "^CLUSTERDOWN")
        for replica in replicas:
            replica.thaw()
        self.assert_serves(primary, 2)

    @slow
    def test_a_primary_that_cannot_save_its_state_says_so(self):
        primary, replica = self.formed(1, 1, cluster_node_timeout=500, router_max_wait=1500).servers
        with failing_disk(primary):
            primary.ask("CLUSTER", "SAVECONFIG")
            replica.kill()
            self.assertEqual(self.sent(primary, "SET", KEY, 1).read_to_end(), b"")
            until(lambda: "StateNotSaved" in str(primary.ask("GET", KEY)), 10, "the refusal names the reason")
        self.assert_serves(primary, 2)

    @slow
    def test_a_long_node_timeout_does_not_let_a_frozen_replica_end_connections(self):
        primary, replica = self.formed(3, 1, cluster_node_timeout=15000).servers[::3]
        replica.freeze()
        self.assertEqual(primary.call("INCR", KEY), 1)


class Wait(RouterCase):
    @slow
    def test_it_confirms_no_write_of_an_earlier_term(self):
        cluster = self.routed(3, 1, acknowledge="primary")
        primary, other, _, replica = cluster.servers[:4]
        clients = [self.raw(other), self.raw(primary), self.enterContext(primary.connect())]
        for client in clients:
            client.call("SET", KEY, 1)
        for successor, former in ((replica, primary), (primary, replica)):
            successor.call("CLUSTER", "FAILOVER")
            cluster.wait_failover(0, former)
            cluster.wait_healthy()
        for client in clients:
            self.assertEqual(client.call("WAIT", 1, 2000), 0)
            self.assertEqual(client.pipeline([("SET", KEY, 2), ("WAIT", 1, 5000)]), ["OK", 1])


class Moves(DefaultsCase):
    @slow
    def test_the_target_of_a_forgotten_source_removes_its_half_copy(self):
        source, target, _, _, replica, _ = self.formed(3, 1).servers
        source.call("SET", KEY, 1)
        replica.freeze()  # The move waits for it.
        # valkey-cli 9.1 sends the zero byte.
        source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE\0", 0, 5000, "NODE", target.node_id())
        until(lambda: target.call("CLUSTER", "COUNTKEYSINSLOT", target.call("CLUSTER", "KEYSLOT", KEY)) == 1, 20, "it is copied")
        target.call("CLUSTER", "FORGET", source.node_id())
        until(lambda: "their copy is removed" in target.log(), 10, "the copy is removed")
        self.assertEqual(source.call("GET", KEY), b"1")
