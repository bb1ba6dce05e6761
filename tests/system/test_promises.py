"""The table of promises: each workload meets failures, restarts, changes of shape, and copies. See docs/internals/promises.md."""

import itertools
import tempfile
import time

from compat import last_release
from integration.lib.archive import Archive
from integration.lib.cluster import outrun_backlog
from integration.lib.local import LocalCluster
from integration.lib.members import wait_members
from integration.lib.resp import Connection, encode
from integration.lib.router import key_in
from integration.lib.server import GUCCHO, Kind
from integration.lib.transfer import Program, uri
from integration.lib.wait import hold, until
from integration.test_copies import cut_off
from system.promises.ordeal import Ordeal, info_at, is_complete
from system.promises.table import PARTLY_DONE, Allowed
from system.promises.workload import run_unit

STARTS_FIRST = True


def hand_over(cluster, replica):
    replica.call("CLUSTER", "FAILOVER")
    until(lambda: replica.role() == "master", 20, f"{replica} has taken over")
    cluster.wait_healthy()


class Failures(Ordeal):
    def test_a_failover(self):
        cluster, table = self.cluster_with_table(2, 1)
        wait_members(cluster)
        victim = cluster.servers[1]
        with table.running():
            victim.kill()
            cluster.wait_failover(16383, victim)
            victim.restart()
            wait_members(cluster)
        self.expect_kept_by(table, cluster)

    def test_a_full_sync(self):
        cluster, table = self.cluster_with_table(2, 1, repl_backlog_size="64kb")
        primary, replica = cluster.servers[1], cluster.servers[3]
        with table.running():
            replica.kill()
            outrun_backlog(primary, ("SET", key_in(9000, 16383), "x" * 100_000))
            replica.restart()
            cluster.wait_healthy()
            self.assertEqual(primary.info("stats")["sync_full"], "2")
            hand_over(cluster, replica)
        self.expect_kept_by(table, cluster)

    def test_a_replica_that_was_frozen_takes_over(self):
        cluster, table = self.cluster_with_table(2, 1)
        replica = cluster.servers[3]
        with table.running():
            replica.freeze()
            until(lambda: any(node.failed() for node in cluster.servers[0].cluster_nodes()), 20, "the replica has failed")
        table.take_turns()
        table.verify_at([server.port for server in cluster.living()])
        replica.thaw()
        cluster.wait_healthy()
        hand_over(cluster, replica)
        self.expect_kept_by(table, cluster)

    def test_a_replica_of_the_last_release(self):
        released = Kind("guccho", last_release.program("guccho-node"), {})
        cluster, table = self.cluster_with_table(2, 1, only_released=True, kinds=[GUCCHO, GUCCHO, released, released])
        with table.running():
            hand_over(cluster, cluster.servers[3])
        self.expect_kept_by(table, cluster)
        with table.running():
            hand_over(cluster, cluster.servers[1])
        self.expect_kept_by(table, cluster)

    def expect_others_served(self, cluster):
        with Connection(cluster.servers[0].router_port, timeout=2) as bystander:
            for low, high in ((0, 5000), (6000, 10000)):
                bystander.call("INCR", key_in(low, high, "bystander"))

    def keep_others_served(self, cluster):
        hold(lambda: self.expect_others_served(cluster) is None, 3, "the healthy shards answer")

    def test_a_shard_that_is_down(self):
        cluster, table = self.cluster_with_table(3, 0, appendonly="yes", cluster_require_full_coverage="no", router_max_wait=500)
        cluster.servers[2].terminate()
        with table.running(Allowed("CLUSTERDOWN")):
            until(lambda: cluster.servers[0].cluster_info()["cluster_slots_fail"] != "0", 20, "the shard has failed")
            self.expect_others_served(cluster)
        table.verify_at([server.port for server in cluster.living()])
        cluster.servers[2].restart()
        cluster.wait_healthy()
        table.take_turns(Allowed("CLUSTERDOWN"), turns=1)  # a blocked client has yet to read its refusal
        for client in table.clients:
            if client.workload.done and not client.problem:
                self.assertEqual(client.refusals == 0, client.workload.belongs_to_cluster, client.workload.name)
        self.expect_kept_by(table, cluster)

    def test_a_shard_that_is_frozen_or_busy(self):
        cluster, table = self.cluster_with_table(3, 0, cluster_node_timeout=20000, router_max_wait=20000)
        sick = cluster.servers[2]
        with table.running(), sick.connect() as runner:
            sick.freeze()
            self.keep_others_served(cluster)
            sick.thaw()
            runner.send(encode("DEBUG", "SLEEP", 3))
            self.keep_others_served(cluster)
            runner.read()
        self.expect_kept_by(table, cluster)

    def test_a_shard_that_refuses_writes(self):
        cluster, table = self.cluster_with_table(3, 0)
        for directive, value, refusal in (("min-replicas-to-write", 1, "NOREPLICAS"), ("maxmemory", 1, "OOM")):
            cluster.servers[2].call("CONFIG", "SET", directive, value)
            table.take_turns(Allowed(f"(EXECABORT.*|ERR.*)?{refusal}"))
            self.expect_others_served(cluster)
            cluster.servers[2].call("CONFIG", "SET", directive, 0)
            self.expect_kept_by(table, cluster)
        self.assertFalse(any(client.refusals for client in table.clients if client.workload.belongs_to_cluster))

    def test_slots_that_are_taken_without_their_keys(self):
        """The first node takes most slots of the second, which sets their keys aside."""
        cluster, table = self.cluster_with_table(2, 1)
        taker, owner = cluster.servers[:2]
        keys = owner.call("DBSIZE")
        with taker.connect() as connection:
            connection.pipeline([("CLUSTER", order, 8192, 16382) for order in ("DELSLOTSRANGE", "ADDSLOTSRANGE")]
                                + [("CLUSTER", "BUMPEPOCH")])
        until(lambda: owner.info("guccho")["set_aside_copies"] == "1", 20, "the keys are set aside")
        cluster.wait_healthy()
        recovered = Program("recover", "--to", uri(taker), "--apply").result()
        self.assertEqual(recovered["written"], keys - owner.call("DBSIZE"))
        self.expect_kept_by(table, cluster)

    def test_a_tail_that_is_set_aside_and_recovered(self):
        cluster, table = self.cluster_with_table(2, 1, acknowledge="primary")
        primary, replica = cluster.servers[1], cluster.servers[3]
        cluster.wait_replicated()
        cut_off(replica)
        table.take_turns()
        primary.freeze()
        cluster.wait_failover(16383, primary)
        primary.thaw()
        until(lambda: primary.info("guccho")["set_aside_tails"] == "1", 20, "the tail is set aside")
        replica.call("CONFIG", "SET", "masteruser", "", "masterauth", "")
        cluster.wait_healthy()
        program = Program("recover", "--to", uri(replica), "--overwrite", "--list")
        self.assertGreater(program.result()["written"], 0)
        for line in program.lines:  # it deletes no key, so the person does
            if line.get("state") == "deleted":
                replica.call("DEL", line["key"])
        table.close()
        self.expect_kept_by(table, cluster)

    def test_a_flush(self):
        cluster, table = self.cluster_with_table(2, 1)
        flushes = [[("FLUSHALL",)], [("FLUSHDB", "ASYNC")], [("SET", "a", 1), ("FLUSHALL",)],
                   [("EVAL", "redis.call('FLUSHALL')", 0)]]
        with Connection(cluster.servers[1].router_port) as connection:
            for commands in flushes:
                run_unit(connection, *commands)
                self.assertEqual(connection.pipeline([("DBSIZE",), ("FT._LIST",)]), [0, []], commands)
                table.begin()
                self.expect_kept_by(table, cluster)


class Restarts(Ordeal):
    def restart(self, cluster, table):
        for server in cluster.servers:
            self.assertEqual(server.terminate(), 0)
        for server in cluster.servers:
            table.verify_at([server.restart().port])  # the first one has only its own files
        cluster.wait_healthy()
        table.close()
        self.expect_kept_by(table, cluster)

    def test_from_a_snapshot(self):
        self.restart(*self.cluster_with_table(2, 0, save="3600 1"))

    def test_from_an_aof_with_each_kind_of_base(self):
        cluster, table = self.cluster_with_table(2, 0, appendonly="yes", save='""')
        self.restart(cluster, table)
        for preamble in ("yes", "no"):
            with table.running():
                for server in cluster.servers:
                    server.call("CONFIG", "SET", "aof-use-rdb-preamble", preamble)
                    server.call("BGREWRITEAOF")
                until(lambda: all(server.info("persistence")["aof_rewrite_in_progress"] == "0" for server in cluster.servers),
                      20, "the rewrites have ended")
            table.take_turns()
            self.restart(cluster, table)


class Operations(Ordeal):
    def local(self, replicas):
        cluster = LocalCluster(2, replicas, config={"io-threads": "2"})
        self.addCleanup(cluster.remove)
        return cluster.up().wait_settled()

    def change(self, cluster, table, allowed, **spec):
        cluster.write(**spec)
        with table.running(allowed):
            cluster.kill_operator()
            cluster.up()
            until(lambda: not cluster.is_settled(), 20, "the operator has seen the change")
            cluster.wait_settled(120)
            for node in cluster.nodes():
                self.assertEqual(info_at(node.port)["search_builds"] if node.slots else "0", "0", "Ready came too early")
        self.expect_kept(table, [node.port for node in cluster.nodes()])

    def test_a_scale_out_and_a_scale_in(self):
        cluster = self.local(replicas=0)
        entry = cluster.nodes()[0].router_port
        table = self.table_at(lambda: entry)
        for primaries in (3, 2):
            self.change(cluster, table, Allowed(), primaries=primaries)

    def test_a_rollout(self):
        cluster = self.local(replicas=1)
        ports = itertools.cycle([node.router_port for node in cluster.nodes()])
        table = self.table_at(lambda: next(ports))
        # A node that has just started may not have heard yet from one that restarts beside it.
        allowed = Allowed(f"Cursor not found|{PARTLY_DONE}", closed_connections=True)
        self.change(cluster, table, allowed, config={"io-threads": "3"})


class Copies(Ordeal):
    def folder(self):
        return self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-promises-"))

    def other_shape(self):
        return self.routed(3, 0, io_threads=3, maxmemory="100mb")

    def expect_copied(self, table, target, progress=None):
        until(lambda: all(is_complete(info_at(server.port)) for server in target.servers), 30, "the copy is complete")
        table.move_to(lambda: target.servers[0].router_port, progress)
        self.expect_kept_by(table, target)

    def test_a_backup_into_another_shape(self):
        source, table = self.cluster_with_table(2, 0)
        target, folder, progress = self.other_shape(), self.folder(), table.progress()
        Program("backup", "--from", uri(source.servers[0]), "--to", folder).result()
        table.take_turns()
        for flags in ((), ("--replace",)):
            Program("restore", "--from", folder, "--to", uri(target.servers[0]), *flags).result()
            self.expect_copied(table, target, progress)

    def test_a_point_in_time(self):
        source, table = self.cluster_with_table(2, 0)
        archive = Archive(self.folder())
        self.addCleanup(archive.kill)
        with table.running():
            archive.start(source.servers[0]).wait_stored()
        table.take_turns()
        moment, progress = archive.checkpoint(), table.progress()
        time.sleep(0.01)
        table.take_turns()
        archive.wait_stored()
        target = self.other_shape()
        archive.restore(target.servers[0], moment).result()
        self.expect_copied(table, target, progress)

    def test_an_import_and_its_takeover(self):
        source, table = self.cluster_with_table(2, 0)
        target = self.other_shape()
        both = ("--from", uri(source.servers[0]), "--to", uri(target.servers[0]))
        with table.running():
            follower = Program("import", *both)
            self.addCleanup(follower.kill)
            follower.wait_following()
        table.take_turns()
        Program("takeover", *both[2:]).result()
        follower.result()
        Program("compare", *both).result()
        self.expect_copied(table, target)
