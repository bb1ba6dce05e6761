"""The day of need: finding the moment in an archive, and getting it back."""

import json
import signal
import time
from pathlib import Path

from integration.lib.archive import Archive, seconds_of
from integration.lib.archive_case import ArchiveCase, write
from integration.lib.local import LocalCluster
from integration.lib.marks import slow
from integration.lib.s3 import StandIn
from integration.lib.transfer import Program, uri
from integration.lib.wait import until

MEGABYTE = "x" * (1 << 20)


class Recovery(ArchiveCase):
    def setUp(self):
        super().setUp()
        self.node, self.target = self.server(cluster=False), self.server(cluster=False)

    @slow
    def test_a_shift_gives_keys_and_fields_the_time_that_they_had_left(self):
        wide = [word for n in range(600) for word in (n, n)]
        write(self.node.port, ("SET", "plain", 1), ("HSET", "small", "timed", 1, "plain", 2), ("HSET", "wide", *wide))
        archive = self.archive(self.node)
        end = int(time.time() * 1000) + 4000
        write(self.node.port, ("SET", "session", 1, "PXAT", end), ("HPEXPIREAT", "small", end, "FIELDS", 1, "timed"),
              ("HPEXPIREAT", "wide", end, "FIELDS", 1, 7), ("SELECT", 2), ("SET", "other", 1, "PXAT", end))
        at = archive.checkpoint()
        until(lambda: self.node.call("EXISTS", "session") == 0, 30, "the key has expired")
        plain = archive.restore(self.target, at).result()
        self.assertEqual((plain["keys"], plain["expired"]), (3, 2))
        for flags in (["--replace"], ["--match", "*", "--overwrite"]):
            with self.subTest(flags):
                began = time.time() * 1000
                self.assertEqual(archive.restore(self.target, at, "--shift-ttl", *flags).result()["keys"], 5)
                left = end - seconds_of(at) * 1000
                for new_end in (self.target.call("PEXPIRETIME", "session"),
                                *self.target.call("HPEXPIRETIME", "small", "FIELDS", 1, "timed"),
                                *self.target.call("HPEXPIRETIME", "wide", "FIELDS", 1, 7)):
                    self.assertTrue(began - 2 <= new_end - left <= time.time() * 1000, (began, new_end, left))
                self.assertEqual(self.target.call("HPEXPIRETIME", "small", "FIELDS", 1, "plain"), [-1])
                self.assertEqual(self.target.call("PEXPIRETIME", "plain"), -1)

    def test_the_list_shows_a_mass_deletion_and_the_time_before_it_comes_back(self):
        write(self.node.port, ("SELECT", 3), *(("SET", n, n) for n in range(500)), ("SELECT", 4), ("SET", "a", 1))
        archive = self.archive(self.node)
        write(self.node.port, ("SELECT", 3), ("UNLINK", *range(400)))
        archive.wait_stored()
        write(self.node.port, ("SELECT", 4), ("FLUSHDB",))
        archive.stop()
        chain, = archive.chains()
        self.assertEqual([(each["keys"], each["databases"]) for each in chain["deletions"]], [(400, [3])])
        self.assertEqual([each["database"] for each in chain["flushes"]], [4])
        result = archive.restore(self.target, f"{seconds_of(chain['deletions'][0]['before']):.3f}").result()
        self.assertEqual((result["keys"], result["cluster"]), (501, chain["cluster"]))

    @slow
    def test_latest_is_the_newer_of_backup_and_chain_and_both_are_verified(self):
        archive = self.archive(self.node)

        def back_up(state):
            write(self.node.port, ("SET", "state", state))
            return Program("backup", "--from", uri(self.node), "--to", archive.place).result()["id"]

        def latest():
            archive.restore(self.target, "latest", "--replace").result()
            return self.target.call("GET", "state")
        back_up("first backup")
        write(self.node.port, ("SET", "state", "chain"))
        archive.stop()
        self.assertEqual(latest(), b"chain")
        newest = back_up("second backup")
        self.assertEqual(latest(), b"second backup")
        verified = Program("backup", "verify", "--in", archive.place).result()
        self.assertEqual((verified["verified"], verified["notVerified"]), ([archive.chains()[0]["id"], newest], 1))
        pruned = Program("backup", "prune", "--in", archive.place, "--keep", 1).result()
        self.assertEqual([(each["series"], each["backups"]) for each in pruned["leftOut"]], [("archive", 1)])

    @slow
    def test_a_rollback_to_fewer_keys_is_no_loss_but_a_later_flush_is(self):
        place = self.folder()

        def back_up(keys):
            write(self.node.port, *(("SET", n, n) for n in range(keys)))
            return Program("backup", "--from", uri(self.node), "--to", place).result()["id"]
        small = back_up(10)
        back_up(100)
        Program("restore", "--from", place, "--to", uri(self.node), "--id", small, "--replace").result()
        back_up(11)
        self.assertEqual(Archive(place).restore(self.target, "latest").result()["keys"], 11)
        self.node.call("FLUSHALL")
        back_up(1)
        self.assertIn("the earlier", Archive(place).restore(self.target, "latest", "--replace").error())


@slow
class Trouble(ArchiveCase):
    def test_an_outage_gives_bounded_segments_and_each_line_of_progress_names_the_cause(self):
        node, s3 = self.server(cluster=False), StandIn()
        self.addCleanup(s3.remove)
        archive = self.archive(node, place="s3://backups/a", **s3.environment)
        uploads = []
        s3.refuse = lambda _method, _path: (503, "SlowDown")
        for _ in range(4):
            write(node.port, *[("SET", "filler", MEGABYTE)] * 5)
            seen = len(archive.runs[0].lines)
            until(lambda seen=seen: len(archive.runs[0].lines) > seen + 1, 30, "a checkpoint has passed")
        until(lambda: "SlowDown" in archive.runs[0].lines[-1].get("problem", ""), 30, "the progress has the error")
        s3.refuse = lambda method, path: uploads.append(path) if method == "PUT" else None
        archive.wait_stored()
        self.assertGreaterEqual(len({path for path in uploads if ".segment" in path}), 4)

    def test_guccho_up_keeps_the_archive_of_its_file(self):
        cluster = LocalCluster(2, 0, backup={"storeName": "disk", "archive": {}})
        self.addCleanup(cluster.remove)
        self.assertIn("the file has no RedisBackupStore disk", cluster.run("up", "-f", cluster.file, check=False).stderr)
        with open(cluster.file, "a") as file:
            file.write("\n---\n" + json.dumps({"apiVersion": "guccho.io/v1", "kind": "RedisBackupStore",
                                               "metadata": {"name": "disk"}, "spec": {"volume": {"claimName": "backups"}}}))
        cluster.up().wait_settled()
        until(lambda: "archive: current, last checkpoint" in cluster.run("status").stdout, 60, "the status has its age")
        write(cluster.nodes()[0].router_port, ("SET", "order", "paid"))
        self.assertEqual(cluster.kill_operator(signal.SIGINT), 0)
        archive, target = Archive(Path(cluster.directory, "backups/default/test")), self.server(cluster=False)
        archive.restore(target, "latest").result()
        self.assertEqual(target.call("GET", "order"), b"paid")
        end = archive.windows()[-1][1]
        cluster.up(file=False)
        until(lambda: archive.windows()[-1][1] > end, 60, "the archive goes on")
        self.assertEqual(len(archive.chains()), 1)
