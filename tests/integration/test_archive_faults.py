"""The archive through failovers, scaling, its own death, and a store that fails."""

import shutil
import signal
from pathlib import Path

from integration.lib import moves
from integration.lib.archive_case import ArchiveCase, count_up, write
from integration.lib.marks import slow
from integration.lib.router import key_in
from integration.lib.s3 import StandIn
from integration.lib.transfer import Program, everything, uri
from integration.lib.wait import until

MEGABYTE = "x" * (1 << 20)


@slow
class OfTheCluster(ArchiveCase):
    def test_one_chain_goes_through_a_failover_and_scaling(self):
        (cluster, port), (target, _) = self.routed(3, 1, cluster_allow_replica_migration="no"), self.routed(2)
        first, second, third = cluster.servers[:3]
        leaving, staying = key_in(0, 999, "leaving"), key_in(3000, 4000, "staying")
        write(port, ("RPUSH", leaving, 1, 2, 3))
        archive, seen = self.archive(first), []

        def note():
            count_up(port)
            seen.append((archive.checkpoint(), everything(cluster.current_primaries())))
        write(port, ("LMOVE", leaving, staying, "LEFT", "LEFT"))
        cluster.servers.append(new := self.server(cluster_allow_replica_migration="no"))
        first.call("CLUSTER", "MEET", "127.0.0.1", new.port)
        until(lambda: all(cluster._knows_all(server) for server in cluster.servers), 60, "all know the new node")
        moves.move(first, new, 0, 2000)
        note()
        moves.move(new, first, 0, 999)
        moves.move(new, third, 1000, 2000)
        note()
        cluster.wait_replicated()
        second.kill()
        cluster.wait_failover(8000, second)
        note()
        self.assertEqual(len(archive.chains()), 1, archive.notes())
        for at, wanted in seen:
            self.expect_restored(archive, target, at, wanted)

    def test_the_writes_that_a_failover_loses_stay_in_the_archive(self):
        (cluster, port), (target, _) = self.routed(3, 1, acknowledge="primary"), self.routed(1)
        primary, replica = cluster.servers[1], cluster.servers[4]
        archive = self.archive(cluster.servers[0])
        count_up(port)
        good, wanted = archive.checkpoint(), everything(cluster.current_primaries())
        cluster.wait_replicated()
        replica.call("CONFIG", "SET", "masteruser", "nobody", "masterauth", "wrong")
        replica.call("CLIENT", "KILL", "TYPE", "master")
        until(lambda: replica.info("replication")["master_link_status"] == "down", 30, "the replica is cut off")
        count_up(port)
        undone, lost = archive.checkpoint(), everything(cluster.current_primaries())
        primary.kill()
        replica.ask("CLUSTER", "FAILOVER", "FORCE")
        cluster.wait_failover(8000, primary)
        count_up(port)
        self.expect_restored(archive, target, archive.checkpoint(), everything(cluster.current_primaries()))
        self.expect_restored(archive, target, good, wanted)
        self.expect_restored(archive, target, undone, lost)
        self.assertEqual(len(archive.chains()), 1, archive.notes())

    def test_the_chain_before_a_loss_is_held_and_others_are_pruned_whole(self):
        node, (target, _) = self.server(cluster=False), self.routed(1)
        archive = self.archive(node, "--keep", 1, "--cluster-id", "one")
        count_up(node.port)
        Program("backup", "--from", uri(node), "--to", archive.place, "--cluster-id", "one").result()
        count_up(node.port)
        at, wanted = archive.checkpoint(), everything([node])
        node.kill()
        node.restart()
        until(lambda: any(note.startswith("held ") for note in archive.notes()), 60, "the first chain is held")
        self.assertIn(f"the earlier '{archive.chains()[0]['id']}' has 100", archive.restore(target.servers[0], "latest").error())
        archive.stop()
        second = archive.chains()[1]["id"]
        archive.flags += ("--base-every", "2s")
        archive.start(node)
        until(lambda: not (archive.place / second).exists(), 60, "the second chain is removed")
        archive.stop()
        self.expect_restored(archive, target, at, wanted)


@slow
class OfTheArchive(ArchiveCase):
    def setUp(self):
        super().setUp()
        self.node, self.target = self.server(cluster=False), self.routed(2)[0]

    def expect_current(self, archive):
        count_up(self.node.port)
        self.expect_restored(archive, self.target, archive.checkpoint(), everything([self.node]))

    def test_a_killed_archiver_resumes_or_shows_the_gap(self):
        archive = self.archive(self.node)
        for megabytes, chains in ((10, 1), (100, 2)):
            count_up(self.node.port)
            archive.kill()
            write(self.node.port, *[("SET", "filler", MEGABYTE)] * megabytes)
            self.expect_current(archive.start(self.node))
            self.assertEqual(len(archive.chains()), chains, archive.notes())
        self.assertEqual(archive.listing()["gaps"][-1]["to"], archive.chains()[1]["time"])

    def test_a_standby_continues_the_chain_and_the_thawed_leader_hides_nothing(self):
        archive = self.archive(self.node).start(self.node)
        leader, standby = archive.runs
        until(lambda: any(note.startswith("standing by") for note in archive.notes()), 60, "the second one stands by")
        leader.process.send_signal(signal.SIGSTOP)
        self.node.call("CLIENT", "KILL", "TYPE", "replica")
        count_up(self.node.port)
        at, wanted = archive.checkpoint(), everything([self.node])
        standby.kill()
        write(self.node.port, *[("SET", "filler", MEGABYTE)] * 100)
        leader.process.send_signal(signal.SIGCONT)
        until(lambda: len(archive.chains()) == 2, 60, "the first one has closed the chain, and begun another")
        self.expect_restored(archive, self.target, at, wanted)

    def test_a_stranger_at_the_address_is_refused_by_name(self):
        archive = self.archive(self.node, "--keep", 1)
        count_up(self.node.port)
        archive.wait_stored()
        wanted = everything([self.node])
        self.node.kill()
        for file in Path(self.node.directory).glob("nodes.conf*"):
            file.unlink()
        self.node.restart()
        stranger = self.node.call("CLUSTER", "MYID").decode()
        until(lambda: f"{stranger}, which is no member" in "".join(archive.notes()), 60, "the archiver names it")
        archive.stop()
        self.assertEqual(len(archive.chains()), 1, archive.notes())
        self.expect_restored(archive, self.target, "latest", wanted)

    def test_a_removed_chain_is_replaced(self):
        archive = self.archive(self.node)
        shutil.rmtree(archive.place / archive.chains()[0]["id"], ignore_errors=True)
        until(archive.chains, 60, "there is a new base")
        self.expect_current(archive)

    def test_writes_go_on_while_the_store_is_away(self):
        s3 = StandIn()
        self.addCleanup(s3.remove)
        archive = self.archive(self.node, place="s3://backups/a", **s3.environment)
        s3.refuse = lambda _method, _path: (403, "AccessDenied")
        write(self.node.port, *[("SET", "filler", MEGABYTE)] * 80)
        until(lambda: float(self.node.info("guccho").get("archive_checkpoint_age_seconds", 0)) > 4, 60, "the age grows")
        until(lambda: "AccessDenied" in "".join(archive.notes()), 60, "the archiver says why")
        s3.refuse = lambda _method, _path: None
        self.expect_current(archive)
        self.assertEqual(len(archive.chains()), 1, archive.notes())

    def test_a_frozen_archiver_stops_no_writer_at_the_memory_limit(self):
        self.node.call("CONFIG", "SET", "memory-limit", "128mb")
        archive = self.archive(self.node)
        archive.runs[0].process.send_signal(signal.SIGSTOP)
        for _ in range(100):
            write(self.node.port, *[("SET", "filler", "x" * 20_000)] * 100)
        self.assertIn("it is an archiver", self.node.log())
        archive.runs[0].process.send_signal(signal.SIGCONT)
        self.expect_current(archive)
