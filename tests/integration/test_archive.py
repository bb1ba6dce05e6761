"""`guccho backup --follow` and `restore --at`: what comes back, and what is refused."""

import datetime
import subprocess
import time

from integration.lib.archive import age_keys, seconds_of, time_text
from integration.lib.archive_case import ArchiveCase, count_up, write
from integration.lib.marks import slow
from integration.lib.pages import metrics, open_pages
from integration.lib.s3 import RealS3
from integration.lib.transfer import Program, everything, expect_same, fill, uri
from integration.lib.wait import until


class Restores(ArchiveCase):
    @slow
    def test_the_second_before_a_flushall_comes_back_from_s3_into_another_shape(self):
        (cluster, port), (target, _), s3, key = self.routed(3, 1), self.routed(2), RealS3(), self.folder() / "key"
        self.addCleanup(s3.remove)
        count_up(port)
        archive = self.archive(cluster.servers[0], "--compress", "--encrypt-to", age_keys(key), place="s3://backups/a",
                               **s3.environment)
        fill(port)
        count_up(port)
        archive.wait_stored()
        wanted, before = everything(cluster.current_primaries()), time.time()
        write(port, ("FLUSHALL",), ("SET", "later", 1))
        archive.wait_stored()
        last = archive.stop()["checkpoint"]

        flush = archive.chains()[0]["flushes"][0]
        self.assertEqual(flush["command"], "FLUSHALL")
        self.assertGreater(seconds_of(flush["after"]), before)
        result = self.expect_restored(archive, target, flush["before"], wanted, "--identity", key)
        self.assertEqual(result["checkpoint"], flush["before"])
        result = self.expect_restored(archive, target, "latest", everything(cluster.current_primaries()), "--identity", key)
        self.assertEqual((result["checkpoint"], result["keys"]), (last, 1))

        in_delhi = datetime.datetime.fromtimestamp(before, datetime.timezone(datetime.timedelta(hours=5.5)))
        result = archive.restore(cluster.servers[0], str(in_delhi), "--match", "big*", "--identity", key).result()
        self.assertLessEqual(seconds_of(result["checkpoint"]), before)
        expect_same(everything(cluster.current_primaries()),
                    everything(target.servers) | {name: value for name, value in wanted.items() if name[1].startswith(b"big")})

    @slow
    def test_commands_of_a_single_node_replay_into_several_primaries(self):
        node, (target, _) = self.server(cluster=False), self.routed(3)
        write(node.port, ("RPUSH", "ids", 1, 2, 3), ("MSET", "w1", 9, "w2", 8, "w3", 7, "draft", "text"))
        archive = self.archive(node)
        write(node.port, ("RENAME", "draft", "page:1"), ("LMOVE", "ids", "ids", "LEFT", "RIGHT"), ("COPY", "ids", "c", "DB", 2),
              ("SWAPDB", 2, 3), ("SET", "page:2", "x" * 3_000_000), ("SET", "brief", 1, "PX", 3000), ("PERSIST", "brief"))
        at, wanted = archive.checkpoint(), everything([node])
        write(node.port, ("SORT", "ids", "BY", "w*", "STORE", "sorted"))
        archive.wait_stored()
        archive.stop()
        self.expect_restored(archive, target, at, wanted)
        self.expect_restored(archive, target, "latest", wanted := everything([node]))
        write(node.port, ("DEL", "page:1", "sorted"))
        self.assertEqual(archive.restore(node, at, "--match", "page:*").result()["kept"], 1)
        archive.restore(node, "latest", "--match", "sorted").result()
        expect_same(everything([node]), wanted)

    @slow
    def test_a_function_moves_to_another_library_and_many_keys_are_renamed(self):
        (cluster, port), (target, _) = self.routed(2), self.routed(3)
        code = "#!lua name=%s\nredis.register_function('f', function() return 1 end)"
        write(port, ("FUNCTION", "LOAD", code % "v1"))
        archive = self.archive(cluster.servers[0])
        write(port, *[("INCR", "one shard is behind")] * 20_000)
        for old, new in ("v1", "v2"), ("v2", "v3"):
            write(port, ("FUNCTION", "DELETE", old), ("FUNCTION", "LOAD", code % new))
        write(port, *(command for n in range(300) for command in (("SET", f"draft:{n}", n), ("RENAME", f"draft:{n}", n))))
        self.expect_restored(archive, target, archive.checkpoint(), everything(cluster.servers))
        self.assertNotIn("cmdstat_dump", target.servers[0].info("commandstats"), "each RENAME has copied its key")

    def test_the_empty_archive_of_a_cluster_made_anew_is_not_the_latest(self):
        old, new = self.server(cluster=False), self.server(cluster=False)
        count_up(old.port)
        archive = self.archive(old)
        at = archive.stop()["checkpoint"]
        archive.start(new).wait_stored()
        self.assertIn("Name a time with --at", archive.restore(new, "latest").error())
        self.assertEqual(archive.restore(new, at).result()["keys"], 100)

    @slow
    def test_bad_input_changes_no_key(self):
        node, keys = self.server(cluster=False), self.folder()
        age_keys(keys / "other")
        self.assertIn("TMPDIR", self.start("backup", "--follow", "--from", uri(node), "--to", keys, TMPDIR=f"{keys}/no").error())
        archive = self.archive(node, "--encrypt-to", age_keys(keys / "own"))
        write(node.port, ("SET", "big", "x" * 20_000_000))
        archive.wait_stored()
        archive.stop()
        write(node.port, ("FLUSHALL",), ("SET", "present", 1))

        def refusal(at="latest", key="own", flags=("--replace",)):
            error = archive.restore(node, at, *flags, *(("--identity", keys / key) if key else ())).error()
            self.assertEqual(node.call("KEYS", "*"), [b"present"])
            return error
        self.assertIn("has no time zone", refusal("2026-05-01T10:20:30"))
        self.assertIn("The first checkpoint after it", refusal("2020-05-01T10:20:30Z"))
        self.assertIn("The last checkpoint before it", refusal(time_text(time.time() + 5)))
        self.assertIn("is encrypted: --identity", refusal(key=None))
        self.assertIn("cannot be decrypted", refusal(key="other"))
        self.assertIn('"bog*" matches no key', refusal(flags=("--match", "big", "--match", "bog*")))
        node.call("CONFIG", "SET", "maxmemory", "8mb")
        self.assertIn("too small", refusal())
        last = max(archive.place.glob("*/log/*"))
        last.rename(keys / "aside")
        self.assertIn(f"the segment {last.name[:9]} is missing", refusal())
        (keys / "aside").rename(last)
        segment = min(archive.place.glob("*/log/*"))
        whole = segment.read_bytes()
        for changed in (whole[:-1] + bytes([whole[-1] ^ 1]), whole[:-1], whole.replace(b'"keys":0', b'"keys":1'), b""):
            segment.write_bytes(changed)
            self.assertIn(f"{segment}: it was changed", refusal())
            self.assertIn(str(segment), Program("backup", "verify", "--in", archive.place).error())
        segment.unlink()
        self.assertIn("the segment 000000001 is missing", refusal())

    @slow
    def test_the_peak_of_one_shard_counts_only_for_its_slots(self):
        cluster, port = self.routed(2, maxmemory="30mb")

        def fill_slot(tag):
            write(port, *(("SET", f"{{{tag}}}{n}", "x" * 20_000) for n in range(1100)))
        fill_slot("a")
        archive = self.archive(cluster.servers[0])
        fill_slot("b")
        archive.wait_stored()
        write(port, *(("DEL", f"{{b}}{n}") for n in range(1100)))
        at = archive.checkpoint()
        archive.stop()
        self.expect_restored(archive, cluster, at, everything(cluster.servers))

    def test_the_scratch_folder_of_a_killed_restore_is_removed(self):
        scratch = self.folder()
        (scratch / "guccho-spool-killed.d").mkdir()
        for name in ("guccho-spool-killed", "guccho-spool-killed.d/nodes.conf", "unrelated"):
            (scratch / name).touch()
        self.archive(self.server(cluster=False), TMPDIR=str(scratch)).stop()
        self.assertEqual([path.name for path in scratch.iterdir()], ["unrelated"])

    def test_public_tools_unpack_a_backup_and_a_segment(self):
        node, key = self.server(cluster=False), self.folder() / "key"
        write(node.port, ("SET", "first secret", 1))
        archive = self.archive(node, "--compress", "--encrypt-to", age_keys(key))
        write(node.port, ("SET", "second secret", 2))
        archive.wait_stored()
        archive.stop()
        self.assertFalse([file for file in archive.place.rglob("*") if file.is_file() and b"secret" in file.read_bytes()])
        output = subprocess.check_output(
            ["bash", "-eo", "pipefail", "-c", """age -d -i "$0" */shard-0.* | zstd -d > "$0.rdb"; redis-check-rdb "$0.rdb"
             for each in */log/*; do tail -n +2 "$each" | age -d -i "$0" | zstd -d; done""", key], cwd=archive.place)
        self.assertIn(b"1 keys read", output)
        self.assertIn(b"second secret", output)
        edited = key.read_text().replace("\n", " \r\n")
        key.write_bytes(edited.encode("utf-16"))
        self.assertRegex(Program("backup", "verify", "--in", archive.place, "--identity", key).error(),
                         f"{key.name}: .*save it as UTF-8")
        key.write_bytes(edited.encode("utf-8-sig"))
        Program("backup", "verify", "--in", archive.place, "--identity", key).result()
        self.assertIn("age1wrong", Program("backup", "--from", uri(node), "--to", archive.place, "--encrypt-to",
                                           "age1wrong").error())


class AtTheNodes(ArchiveCase):
    def test_it_is_no_replica_and_an_idle_node_stores_nothing(self):
        node = self.server(cluster=False, repl_ping_replica_period=1)
        open_pages(node, self.addCleanup)
        node.kill()
        node.restart()
        self.assertNotIn("guccho_archive_checkpoint_age_seconds", metrics(node))
        archive = self.archive(node)
        until(lambda: list(archive.place.glob("*/log/*.segment")), 30, "the first segment is stored")
        archive.wait_stored()
        self.assertEqual(len(list(archive.place.glob("*/log/*"))), 1)
        until(lambda: metrics(node).get("guccho_archive_checkpoint_age_seconds", 9) < 2, 30, "the checkpoint is young")
        with node.connect() as client:
            self.assertEqual(client.pipeline([("SET", "a", 1), ("WAIT", 1, 600)])[1], 0)
        self.assertEqual(node.info("replication")["connected_slaves"], "0")
        node.call("CONFIG", "SET", "min-replicas-to-write", 1)
        self.assertIn("NOREPLICAS", str(node.ask("SET", "a", 2)))
        archive.kill()
        until(lambda: metrics(node)["guccho_archive_checkpoint_age_seconds"] > 3, 30, "the age grows")

    def test_a_node_reports_the_id_that_its_first_snapshot_names(self):
        node = self.server(cluster=False, rdbcompression="no")
        write(node.port, *(("SET", n, "x" * 100_000) for n in range(300)))
        with node.connect() as link, node.connect() as client:
            link.call("REPLCONF", "capa", "eof")
            history = link.call("PSYNC", "?", -1).split()[1]
            self.assertIn(f"replid:{history}", client.call("CLUSTER", "ARCHIVE", "REPORT", -1).decode())

    def test_a_hold_without_a_release_does_not_wait_for_the_timer(self):
        node = self.server(cluster=False, hz=1)
        began = time.monotonic()
        for _ in range(10):
            write(node.port, ("CLUSTER", "BACKUP", "TRYHOLD", 5), ("SET", "a", 1))
        self.assertLess(time.monotonic() - began, 5)
