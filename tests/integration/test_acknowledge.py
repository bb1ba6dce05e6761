"""`acknowledge replica`: an OK means that each replica that can be elected has the write."""

from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.members import copies, wait_members
from integration.lib.router import RouterCase, key_in, move_slots
from integration.lib.server import REDIS
from integration.lib.slots import slot_of
from integration.lib.wait import hold, until

KEY, OTHER = key_in(0, 5000), key_in(6000, 10000)


class MemberCase(RouterCase):
    def shard(self, primaries=3, replicas=1, **directives):
        self.nodes = self.routed(primaries, replicas, acknowledge="replica", **directives)
        wait_members(self.nodes)
        primary = self.nodes.owner_of(0)
        return primary, *self.nodes.replicas_of(primary)

    def sent(self, server, *command):
        client = self.enterContext(server.connect())
        client.send(resp.encode(*command))
        return client


class Replies(MemberCase):
    @slow
    def test_writes_and_reads_wait_for_a_stalled_member_and_nothing_else_does(self):
        primary, replica = self.shard(cluster_node_timeout=15000, router_max_wait=30000, io_threads=2)
        replica.freeze()
        writer = self.sent(primary, "SET", KEY, 1)
        until(lambda: primary.info("guccho")["unacknowledged_bytes"] != "0", 10, "the write has run")
        reader = self.sent(primary, "GET", KEY)
        self.assertEqual(self.raw(primary).pipeline([("PING",), ("INCR", OTHER)]), ["PONG", 1])
        self.assertFalse(writer.has_input(0.3) or reader.has_input(0))
        replica.thaw()
        self.assertEqual((writer.read(), reader.read()), ("OK", b"1"))

    def test_a_deposed_primary_never_answers_a_write_that_its_successor_lacks(self):
        primary, stalled, successor = self.shard(1, 2, cluster_node_timeout=15000, router_max_wait=30000)
        stalled.freeze()
        writer = self.sent(primary, "SET", KEY, 1)
        self.assertFalse(writer.has_input(0.1))
        successor.call("CLUSTER", "FAILOVER", "TAKEOVER", "ACCEPT-LOSS")
        self.assertEqual(writer.read_to_end(), b"")

    @slow
    def test_the_writers_of_a_stalled_shard_take_bounded_memory(self):
        primary, replica = self.shard(cluster_node_timeout=15000, router_max_wait=30000)
        replica.freeze()
        writers = [self.sent(primary, "SET", KEY, "x" * 100_000) for _ in range(500)]
        until(lambda: primary.info("clients")["blocked_clients"] != "0", 10, "writers wait")
        self.assertLess(int(primary.info("guccho")["unacknowledged_bytes"]), 48 << 20)
        replica.thaw()
        self.assertEqual({writer.read() for writer in writers}, {"OK"})

    @slow
    def test_min_replicas_to_write_allows_no_ok_for_one_copy(self):
        primary, replica = self.shard(cluster_node_timeout=500, min_replicas_to_write=1)
        replica.freeze()
        self.assertEqual(self.sent(primary, "SET", KEY, 1).read_to_end(), b"")
        self.assertRegex(str(primary.ask("SET", KEY, 2)), "^NOREPLICAS")
        self.assertEqual(primary.call("EXISTS", KEY), 1)
        for client in (self.raw(primary), self.raw(self.nodes.servers[1])):
            self.assertEqual(client.pipeline([("EVAL", "return 1", 1, KEY), ("EVAL", "return 2", 2, KEY, OTHER)]), [1, 2])
            script = "redis.call('SET', KEYS[2], 1) redis.call('DEL', KEYS[1])"
            self.assertRegex(str(client.ask("EVAL", script, 2, KEY, OTHER)), "^NOREPLICAS")
            self.assertEqual(client.call("EXISTS", OTHER), 0)

    def test_a_wrong_acknowledgement_ends_the_link(self):
        primary, replica = self.shard(1, 2)[:2]
        for words in (("x", 1), (1,), (10**12, 1), (0, 0)):
            replication = primary.info("replication")
            with self.subTest(words), primary.connect() as link:
                link.call("REPLCONF", "set-cluster-node-id", "a" * 40)
                link.call("PSYNC", replication["master_replid"], int(replication["master_repl_offset"]) + 1)
                link.send(resp.encode("REPLCONF", "RECEIVED", *words))
                link.read_to_end()
        self.assertEqual(copies(primary), 3)


@slow
class Members(MemberCase):
    def test_a_dropped_replica_is_not_elected_and_joins_again(self):
        primary, replica = self.shard(cluster_node_timeout=500, appendonly="yes", appendfsync="always")
        replica.freeze()
        primary.call("SET", KEY, "x" * (32 << 20))  # more than the sockets hold
        self.assertEqual(copies(primary), 1)
        primary.kill()
        replica.thaw()
        until(lambda: "NoMember" in replica.log(), 20, "it says why it does not stand")
        hold(lambda: replica.role() == "slave", 1, "it is not elected")
        primary.restart()
        wait_members(self.nodes)
        self.assertEqual(self.nodes.owner_of(0).call("STRLEN", KEY), 32 << 20)

    def test_a_dead_replica_is_dropped_at_once_and_an_order_accepts_the_loss(self):
        primary, replica = self.shard(cluster_node_timeout=15000)
        replica.kill()
        self.assertTrue(self.sent(primary, "SET", KEY, 1).has_input(5))
        primary.kill()
        replica.restart()
        self.assertIn("Add ACCEPT-LOSS", str(replica.ask("CLUSTER", "FAILOVER", "FORCE")))
        replica.call("CLUSTER", "FAILOVER", "FORCE", "ACCEPT-LOSS")
        self.nodes.wait_failover(0, primary)
        self.assertIn("DataLost", replica.log())

    def test_a_primary_that_comes_back_empty_waits_for_its_member(self):
        primary, member, restarted = self.shard(1, 2, cluster_node_timeout=300)
        primary.call("SET", KEY, 1)
        member.freeze()
        for server in (primary, restarted):
            server.kill()
        for server in (primary, restarted):
            server.restart()
        hold(lambda: "CLUSTERDOWN" in str(primary.ask("GET", KEY)), 4, "it serves nothing")
        member.thaw()
        wait_members(self.nodes)
        self.assertEqual(self.nodes.owner_of(0).call("GET", KEY), b"1")

    def test_a_running_cluster_switches_it_on_and_off(self):
        cluster = self.routed(3, 1, acknowledge="primary")
        primary = cluster.owner_of(0)
        replica = cluster.replicas_of(primary)[0]
        for server in cluster.servers:
            server.call("CONFIG", "SET", "acknowledge", "replica")
        wait_members(cluster)
        move_slots(primary, cluster.owner_of(6000), [slot_of(KEY)])
        self.assertEqual(self.raw(primary).call("INCR", KEY), 1)
        replica.call("CLUSTER", "FAILOVER")
        cluster.wait_failover(0, primary)
        wait_members(cluster)
        for server in cluster.servers:
            server.call("CONFIG", "SET", "acknowledge", "primary")
        primary.terminate()
        primary.restart()
        cluster.wait_healthy()
        self.assertEqual(copies(replica), 0)
        replica.kill()
        self.assertEqual(cluster.wait_failover(0, replica), primary)


class Refusals(MemberCase):
    def test_a_node_of_another_server_cannot_join(self):
        primary = self.shard(1, 2)[0]
        stranger = self.server(REDIS)
        stranger.call("CLUSTER", "MEET", "127.0.0.1", primary.port)
        until(lambda: "AcknowledgeUnknown" in primary.log(), 10, "the handshake is refused")
        self.assertEqual(len(primary.cluster_nodes()), 3)

    @slow
    def test_a_cluster_that_cannot_keep_the_promise(self):
        node = self.cluster(3, 0, kinds=[None, None, REDIS]).servers[0]
        self.assertRegex(str(node.ask("CONFIG", "SET", "acknowledge", "replica")), r"\(redis\) does not know")
        info = node.info("guccho")
        self.assertEqual((info["acknowledge_mode"], info["acknowledge_fallback"]), ("primary", "OtherServer"))
