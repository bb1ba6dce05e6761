"""Files in a cluster: who serves after a restart, and where replication goes on."""

import os
import shutil
import signal
from pathlib import Path

from integration.lib.data import Writer
from integration.lib.files import ALWAYS, Counters, FilesCase, aof_files, check_with_redis_tools, figure, finish_jobs
from integration.lib.local import LocalCluster
from integration.lib.marks import slow
from integration.lib.resp import Connection, encode
from integration.lib.wait import until


def kill_all(cluster):
    for server in cluster.living():
        server.process.send_signal(signal.SIGSTOP)
    for server in cluster.servers:
        server.kill()


class Restarts(FilesCase):
    def shard(self, **directives):
        """Its replicas stand for no election by themselves."""
        cluster = self.cluster(1, 2, cluster_replica_no_failover="yes", io_threads=2, **directives)
        cluster.servers[0].call("SET", "k", "old")
        cluster.wait_replicated()
        return cluster

    def expect_everywhere(self, cluster, value):
        until(lambda: [Writer.held_by(server).get(b"k") for server in cluster.servers] == [value] * 3, 30, f"all have {value}")
        cluster.wait_healthy()

    @slow
    def test_all_at_once_and_replicas_continue(self):
        cluster = self.cluster(3, 1, repl_ping_replica_period=3600, **ALWAYS)
        writer = Writer(cluster)
        for _ in range(2):
            writer.write(600)
            for primary in cluster.current_primaries():
                with primary.connect() as client:
                    client.call("EVAL", "return", 0)
                    self.assertEqual(client.call("WAITAOF", 1, 1, 15000), [1, 1])
            old = cluster.servers[0].info()["master_replid"]
            kill_all(cluster)
            cluster.start().wait_healthy()
            writer.verify()
            info = cluster.servers[0].info()
            self.assertEqual([info["master_replid2"], info["sync_full"], info["sync_partial_ok"]], [old, "0", "1"])
            self.assertNotEqual(info["master_replid"], old)
            self.assertNotIn("may lack", cluster.servers[0].log())

    @slow
    def test_replicas_that_start_first_with_less_do_not_take_over(self):
        cluster = self.cluster(1, 2, acknowledge="primary", **ALWAYS)
        primary, *replicas = cluster.servers
        for replica in replicas:
            replica.freeze()
        primary.call("SET", "k", "acknowledged")
        kill_all(cluster)
        for replica in replicas:
            replica.restart()
        until(lambda: any(node.failed() for node in replicas[0].cluster_nodes()), 20, "the primary is missed")
        primary.restart()
        self.expect_everywhere(cluster, b"acknowledged")

    @slow
    def test_a_replica_with_more_than_the_snapshot_takes_over(self):
        cluster = self.shard(save="900 1")
        primary = cluster.servers[0]
        primary.call("SAVE")
        primary.call("SET", "k", "new")
        cluster.wait_replicated()
        primary.kill()
        primary.restart()
        self.expect_everywhere(cluster, b"new")
        self.assertIn("Successful partial", primary.log())

    @slow
    def test_an_old_copy_of_a_complete_aof_does_not_pass_for_complete(self):
        cluster = self.shard(**ALWAYS)
        primary = cluster.servers[0]
        aof = aof_files(primary)[0].parent
        primary.kill()
        shutil.copytree(aof, aof.with_name("backup"))
        primary.restart()
        cluster.wait_healthy()
        primary.call("SET", "k", "new")
        cluster.wait_replicated()
        primary.kill()
        shutil.rmtree(aof)
        aof.with_name("backup").rename(aof)
        primary.restart()
        self.expect_everywhere(cluster, b"new")

    def test_nor_does_one_that_was_switched_off(self):
        cluster = self.shard(**ALWAYS)
        primary = cluster.servers[0]
        primary.call("CONFIG", "SET", "appendonly", "no")
        primary.call("SET", "k", "new")
        cluster.wait_replicated()
        primary.call("CLUSTER", "SAVECONFIG")
        primary.kill()
        primary.restart()
        self.expect_everywhere(cluster, b"new")

    @slow
    def test_a_replica_that_is_ahead_does_not_continue_on_another_history(self):
        cluster = self.shard(**ALWAYS)
        primary, ahead, other = cluster.servers
        other.terminate()  # or it would take over with the write
        primary.call("SET", "unacknowledged", 1)
        until(lambda: ahead.call("DBSIZE") == 2, 10, "the replica has the write")
        ahead.freeze()
        primary.kill()
        last = aof_files(primary)[-1]
        os.truncate(last, last.read_bytes().index(encode("SET", "unacknowledged", 1)))
        primary.restart()
        other.restart()
        until(lambda: primary.ask("SET", "k", "x" * 500) == "OK", 20, "it serves")
        ahead.thaw()
        self.expect_everywhere(cluster, b"x" * 500)
        self.assertEqual([ahead.call("DBSIZE"), other.call("DBSIZE")], [1, 1])
        (tail,) = Path(ahead.directory, "set-aside").glob("tail-*.aof")
        self.assertEqual(tail.read_bytes(), encode("SET", "unacknowledged", 1))

    def test_only_what_a_move_left_in_foreign_slots_is_deleted(self):
        target, source, _ = self.cluster(3, 0, **ALWAYS).servers
        target.call("CLUSTER", "SAVECONFIG")  # news of other nodes reach the disk a moment later
        source.call("SET", "c", 1)
        with target.connect() as link:
            link.call("CLUSTER", "IMPORTSLOTS", "BEGIN", source.node_id(), "token", 7365, 7365)
            link.call("RESTORE-ASKING", "c", 0, source.call("DUMP", "c"))
            target.kill()
        with aof_files(target)[-1].open("ab") as last:
            last.write(encode("SET", "a", "of the third node"))
        target.restart()
        until(lambda: target.call("DBSIZE") == 0, 20, "both keys are gone")
        (kept,) = Path(target.directory, "set-aside").iterdir()
        self.assertIn(b"\x01a", kept.read_bytes())
        self.assertNotIn(b"\x01c\xc0\x01", kept.read_bytes())

    def test_a_replica_that_was_reset_stays_empty(self):
        replica = self.shard(**ALWAYS).servers[1]
        replica.call("CLUSTER", "RESET", "HARD")
        replica.terminate()
        self.assertEqual(replica.restart().call("DBSIZE"), 0)

    @slow
    def test_bgsave_rewrite_and_full_sync_at_once(self):
        primary, replica = self.node(**ALWAYS), self.server(io_threads=3, **ALWAYS)
        primary.call("EVAL", "for i = 1, 200000 do redis.call('SET', 'key:' .. i, 'value of ' .. i) end", 0)
        replica.call("CLUSTER", "MEET", "127.0.0.1", primary.port)
        with Counters(primary) as counters:
            until(lambda: replica.ask("CLUSTER", "REPLICATE", primary.node_id()) == "OK", 20, "it follows")
            for server in (primary, replica):
                server.call("BGSAVE")
                server.call("BGREWRITEAOF")
            until(lambda: replica.info()["master_link_status"] == "up", 30, "the full sync ends")
            finish_jobs(replica)
            replica.call("BGREWRITEAOF")
            for server in (primary, replica):
                finish_jobs(server)
                self.assertEqual(figure(server, "rdb_last_bgsave_status"), "ok")
                self.assertEqual(figure(server, "aof_last_bgrewrite_status"), "ok")
        with primary.connect() as client:
            self.assertEqual(client.pipeline([("SET", "last", 1), ("WAITAOF", 1, 1, 15000)])[1], [1, 1])
        self.assertEqual(primary.info()["sync_full"], "1")
        for server in (replica, primary):
            server.kill()
            check_with_redis_tools(server)
            alone = self.node(dir=server.directory, cluster_config_file="alone.conf", **ALWAYS)
            counters.verify(alone)
            self.assertEqual(alone.call("DBSIZE"), 200_009)


@slow
class Resource(FilesCase):
    def local(self, *shape, **spec):
        cluster = LocalCluster(*shape, **spec)
        self.addCleanup(cluster.remove)
        self.describe = cluster.describe
        cluster.up().wait_settled()
        self.assertEqual(self.routed(cluster, lambda n: ("SET", n, n)), ["OK"] * 300)
        return cluster

    def routed(self, cluster, command):
        with Connection(cluster.nodes()[0].router_port) as client:
            return client.pipeline([command(n) for n in range(300)])

    def expect_data(self, cluster):
        self.assertEqual(self.routed(cluster.wait_settled(), lambda n: ("GET", n)), [b"%d" % n for n in range(300)])
        self.assertIn(cluster.condition("DataLost"), (False, "False"))

    def test_down_and_up_and_a_change_of_mode(self):
        cluster = self.local(3, 1, persistence={"mode": "snapshot"})
        for mode in ("snapshot", "log", "snapshot"):
            cluster.down()
            cluster.write(persistence={"mode": mode})
            self.expect_data(cluster.up())

    def kill_nodes(self, nodes):
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for node in nodes:
                os.kill(node.pid, number)

    def keys_in(self, cluster, shard):
        return max((node.keys or 0 for node in cluster.nodes() if node.place.startswith(f"{shard}-")), default=0)

    def test_all_are_killed_at_rest_and_while_slots_move(self):
        cluster = self.local(1, 1, persistence={"mode": "log"}, config={"appendfsync": "always"})
        primary = next(node for node in cluster.nodes() if node.slots)
        primary.call("EVAL", "for i = 1, 50000 do redis.call('SET', 'key:' .. i, i) end", 0)
        self.kill_nodes(cluster.nodes())
        self.expect_data(cluster)
        for primaries in (2, 1):
            before = self.keys_in(cluster, primaries - 1)
            cluster.run("scale", "--primaries", str(primaries), "--bytes-per-second", "700k")
            cluster.spec["primaries"] = primaries
            until(lambda: self.keys_in(cluster, primaries - 1) > before, 60, "keys arrive at the target")
            self.kill_nodes(cluster.nodes())
            cluster.run("scale", "--bytes-per-second", "0")
            cluster.wait_settled()
            self.assertEqual(self.routed(cluster, lambda n: ("EXISTS", n)), [1] * 300)
            self.assertEqual(sum(node.keys for node in cluster.nodes() if node.slots), 50_300)

    def test_the_status_tells_of_a_node_that_cannot_save(self):
        cluster = self.local(1, 0, persistence={"mode": "snapshot"})
        node = cluster.nodes()[0]
        in_the_way = Path(node.call("CONFIG", "GET", "dir")[1].decode(), "dump.rdb")
        in_the_way.mkdir()
        node.call("BGSAVE")
        until(lambda: "PersistenceFailing" in cluster.status()["conditions"], 20, "the condition")
        until(lambda: any("Is a directory" in line for line in cluster.events()), 40, "the event")
        self.assertIn("cannot write its files", cluster.run("status", check=False).stdout)
        in_the_way.rmdir()
        cluster.wait_settled()
