"""`guccho backup` with list, verify and prune, and `guccho restore`, on folders."""

import json
import os
import random
import re
import shutil
import subprocess
import time
from pathlib import Path

from integration.lib.local import GUCCHO, LocalCluster
from integration.lib.marks import length, slow
from integration.lib.resp import Connection
from integration.lib.server import REDIS, ROOT, VALKEY
from integration.lib.transfer import Program, everything, expect_same, fill, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until


def back_up(cluster, place, *more):
    return Program("backup", "--from", uri(cluster.living()[0]), "--to", place, *more).result()


def restore(place, cluster, *more):
    return Program("restore", "--from", place, "--to", uri(cluster.living()[0]), *more)


def listed(place):
    return {each["id"]: each["whole"] for each in Program("backup", "list", "--in", place).result()["backups"]}


def shard_files(folder):
    return sorted(folder.glob("shard-*"))


class Backups(TransferCase):
    @slow
    def test_a_backup_from_replicas_fills_clusters_of_other_sizes(self):
        (cluster, port), place = self.routed(3, 1), self.folder()
        fill(port)
        cluster.wait_replicated()
        wanted = everything(cluster.current_primaries())
        made = Program("backup", "--from", f"127.0.0.1:{port}", "--to", place).result()
        self.assertEqual((made["keys"], made["shards"]), (len(wanted) - 1, 3))
        manifest = json.loads((place / made["id"] / "manifest.json").read_text())
        self.assertEqual([file["node"] for file in manifest["files"]], [server.node_id() for server in cluster.servers[3:]])
        for primaries in (1, 4):
            target = self.cluster(primaries, 0, io_threads=2)
            self.assertEqual(restore(place, target).result(),
                             {"outcome": "Restored", **{name: made[name] for name in ("id", "keys", "cluster", "time")}})
            expect_same(everything(target.servers), wanted)
            self.assertEqual(Program("compare", "--from", f"127.0.0.1:{port}", "--to",
                                     uri(target.servers[0])).result()["different"], 0)

    def test_redis_server_loads_the_files(self):
        (cluster, port), place = self.routed(2), self.folder()
        fill(port, timed_fields=False)
        loaded = []
        for file in shard_files(place / back_up(cluster, place)["id"]):
            shutil.copy(file, (folder := self.folder()) / "dump.rdb")
            loaded.append(self.server(REDIS, cluster=False, directory=str(folder)))
        expect_same(everything(loaded), everything(cluster.servers))

    @slow
    def test_files_of_redis_and_valkey_are_restored(self):
        target, place = self.cluster(3, 0), self.folder()
        for kind in (REDIS, VALKEY):
            source = self.server(kind, cluster=False)
            fill(source.port, timed_fields=kind is VALKEY)
            source.call("SAVE")
            restore(shutil.copy(Path(source.directory, "dump.rdb"), place / f"{kind}.rdb"), target, "--replace").result()
            expect_same(everything(target.servers), everything([source]))
        self.assertRegex(restore(place, target, "--replace").error(), "same keys")
        expect_same(everything(target.servers), everything([source]))
        source.call("FLUSHALL")
        source.call("SET", "second file", 1)
        source.call("SAVE")
        shutil.copy(Path(source.directory, "dump.rdb"), place / "redis.rdb")
        self.assertEqual(restore(place, target, "--replace").result()["keys"], len(everything(target.servers)) - 1)

    def test_a_cluster_with_keys_is_refused_unless_they_are_to_go(self):
        (cluster, port), place = self.routed(2), self.folder()
        with Connection(port) as client:
            client.call("SET", "old", 1)
            back_up(cluster, place)
            client.call("MSET", "old", 2, "new", 2)
            self.assertIn("the cluster has 2 keys", restore(place, cluster).error())
            self.assertEqual(restore(place, cluster, "--if-empty").result()["outcome"], "HadKeys")
            self.assertEqual(client.call("MGET", "old", "new"), [b"2", b"2"])
            restore(place, cluster, "--replace").result()
            self.assertEqual(client.call("MGET", "old", "new"), [b"1", None])

    @slow
    def test_a_damaged_backup_is_named_and_nothing_is_deleted_for_it(self):
        (cluster, port), place = self.routed(2), self.folder()
        fill(port, 20)
        back_up(cluster, place, "--id", "good")
        wanted = everything(cluster.servers)

        def change(file):
            data = bytearray(file.read_bytes())
            data[len(data) // 2] ^= 1
            file.write_bytes(data)

        def edit_manifest(old, new):
            return lambda file: (manifest := file.with_name("manifest.json")).write_text(manifest.read_text().replace(old, new))

        for damage, words, whole in ((Path.unlink, r"shard-0\S* is missing", False), (change, r"shard-0\S*: ", True),
                                     (lambda file: os.truncate(file, 1000), r"shard-0\S* has 1000 bytes instead of", False),
                                     (edit_manifest('"version": 1', '"version": 3'), "manifest.json: it has version 3", False),
                                     (edit_manifest("0-8191", "0-8190"), "each slot once", False),
                                     (edit_manifest("{", "[{"), "manifest.json: parse error", False)):
            with self.subTest(words):
                back_up(cluster, place, "--id", "newest")
                damage(shard_files(place / "newest")[0])
                self.assertEqual(listed(place), {"good": True, "newest": whole})
                self.assertRegex(Program("backup", "verify", "--in", place).error(), words)
                self.assertRegex(restore(place, cluster, "--replace").error(), words)
                self.assertIn("no good backup", Program("backup", "prune", "--in", place, "--id", "good").error())
                Program("backup", "prune", "--in", place, "--keep", 1).end()
                self.assertEqual(Program("backup", "prune", "--in", place, "--id", "newest").result(), {"removed": ["newest"]})
        expect_same(everything(cluster.servers), wanted)

    def test_keep_counts_one_series_and_removes_old_leftovers(self):
        cluster, place = self.cluster(1, 0), self.folder()
        back_up(cluster, place, "--id", "by-hand")
        for name, hours in (("broken", 25), ("running", 1)):
            (place / name).mkdir()
            (file := place / name / "shard-0.0123abcd.rdb").write_text("half")
            os.utime(file, (time.time() - 3600 * hours,) * 2)
        (place / "notes.txt").write_text("not ours")
        removed = [back_up(cluster, place, "--id", name, "--series", "daily", "--keep", 2)["removed"] for name in "abcd"]
        self.assertEqual(removed, [[], [], ["a"], ["b"]])
        self.assertEqual(listed(place), {"running": False, "by-hand": True, "c": True, "d": True})
        self.assertTrue((place / "notes.txt").exists())

    def test_an_absent_backup_counts_as_none_only_in_an_empty_place(self):
        cluster, place = self.cluster(1, 0), self.folder()
        self.assertIn("no backup", restore(place, cluster).error())
        self.assertEqual(restore(place, cluster, "--missing-ok").result(), {"outcome": "NoBackup"})
        (place / "shard-0.0123abcd.rdb").write_text("half")
        self.assertIn("no finished backup", restore(place, cluster, "--missing-ok").error())

    @slow
    def test_a_target_that_is_too_small_is_named_and_goes_on_serving(self):
        source, place = self.cluster(1, 0), self.folder()
        with source.servers[0].connect() as connection:
            run_all(connection, [("SET", n, "x") for n in range(100_000)] + [("SELECT", 3), ("SET", "k", 1)])
        back_up(source, place)
        target = self.cluster(1, 0, maxmemory="100kb", maxmemory_policy="allkeys-lru", databases=3)
        self.assertIn("keys in database 3", restore(place, target).error())
        target = self.cluster(1, 0, maxmemory="100kb", maxmemory_policy="allkeys-lru")
        node = target.servers[0]
        self.assertIn("too small", restore(place, target).error())
        self.assertEqual(node.call("DBSIZE"), 0)
        node.call("CONFIG", "SET", "maxmemory", "1mb")
        self.assertRegex(restore(place, target).error(), "too small.*maxmemory is 1.0 MiB")
        self.assertIsNone(node.call("GET", 1))
        node.call("CONFIG", "SET", "maxmemory", 0)
        self.assertEqual(restore(place, target).result()["keys"], 100_001)

    def test_a_hold_ends_by_itself(self):
        node = self.cluster(1, 0).servers[0]
        with node.connect() as holder, node.connect() as writer:
            holder.call("CLUSTER", "BACKUP", "HOLD", 1000)
            self.assertRegex(str(writer.ask("CLUSTER", "BACKUP", "HOLD", 10)), "Another backup")
            began = time.monotonic()
            writer.call("SET", "k", 1)
            self.assertRegex(str(holder.ask("CLUSTER", "BACKUP", "RELEASE")), "has ended by itself")
            self.assertLess(time.monotonic() - began, 10)
            self.assertRegex(str(holder.ask("CLUSTER", "BACKUP", "HOLD", 1001)), "1 to 1000")

    def test_wrong_words_are_told_at_once(self):
        node, place = self.server(cluster=False, requirepass="right"), self.folder()
        other = self.server(REDIS, cluster=False)
        (place / "file").write_text("no folder")
        for words, arguments in (("WRONGPASS", (f"redis://:wrong@127.0.0.1:{node.port}", "--to", place)),
                                 ("NOAUTH", (uri(node), "--to", place)), ("nodes of Guccho", (uri(other), "--to", place)),
                                 ("no place", (uri(other), "--to", "gs://bucket")), ("redis://", ("http://host", "--to", place)),
                                 ("is no name", (uri(other), "--to", place, "--id", "../up")),
                                 ("Not a directory", (f"redis://right@127.0.0.1:{node.port}", "--to", place / "file"))):
            self.assertIn(words, Program("backup", "--from", *arguments).error())
        self.assertEqual(Program("backup", "--from", uri(node), "--to", place, GUCCHO_PASSWORD="right\n").result()["keys"], 0)

    @slow
    def test_killed_at_random_moments_and_run_again(self):
        (cluster, port), place = self.routed(2), self.folder()
        fill(port, 8000)
        wanted, target, chance = everything(cluster.servers), self.cluster(3, 1), random.Random(1)

        def moments_within(program):
            began = time.monotonic()
            program.result()
            whole = time.monotonic() - began
            return [chance.uniform(0, whole) for _ in range(length("GUCCHO_KILL_ROUNDS", 8, 100))]

        def start_backup(*more):
            return Program("backup", "--from", uri(cluster.servers[0]), "--to", place, *more)

        for number, delay in enumerate(moments_within(start_backup())):
            program = start_backup("--id", number)
            time.sleep(delay)
            program.kill()
            if listed(place).get(str(number)):
                Program("backup", "verify", "--in", place, "--id", number).result()
            self.assertEqual(start_backup("--id", number, "--keep", 1).result()["keys"], len(wanted) - 1)
        for delay in moments_within(restore(place, target)):
            for primary in target.current_primaries():
                primary.call("FLUSHALL")
            program = restore(place, target)
            time.sleep(delay)
            program.kill()
            sizes = [primary.ask("DBSIZE") for primary in target.current_primaries()]
            restore(place, target, "--if-empty").result()
            for size, primary in zip(sizes, target.current_primaries(), strict=True):
                self.assertTrue(size in (0, primary.call("DBSIZE")) or str(size).startswith("LOADING"), size)
        expect_same(everything(target.current_primaries()), wanted)

    @slow
    def test_a_state_directory_never_leads_to_another_server(self):
        local, place = LocalCluster(1, 0), self.folder()
        self.addCleanup(local.remove)
        local.up().wait_settled()
        Program("backup", "--state", local.state, "--to", place).result()
        local.run("down", "--yes")
        stranger = self.server(cluster=False, port=local.spec["local"]["firstPort"])
        stranger.call("SET", "precious", 1)
        restoring = ("restore", "--state", local.state, "--from", place, "--replace")
        self.assertIn("another server answers", Program(*restoring).error())
        self.assertEqual(stranger.call("GET", "precious"), b"1")
        shutil.rmtree(Path(local.state, "nodes", "0-0"))
        self.assertIn("none has started", Program(*restoring).error())

    @slow
    def test_the_lines_of_the_manual(self):
        local = LocalCluster(2, 1, auth={"passwordFile": "password"})
        self.addCleanup(local.remove)
        Path(local.directory, "password").write_text("a secret\n")
        local.up().wait_settled()
        text = Path(ROOT, "docs", "backup.md").read_text()
        lines = re.findall(r"^    ((?:guccho|age|age-keygen) (?!.*s3://).*)\n", text, re.MULTILINE)
        self.assertGreaterEqual(len(lines), 6)
        work = self.folder()
        (work / "state" / "guccho").mkdir(parents=True)
        (work / "state" / "guccho" / "test").symlink_to(local.state)
        address = Path(local.state, "logins", "default", "uri").read_text().strip()
        subprocess.run(["redis-cli", "-u", address, "set", "k", "v"], check=True, capture_output=True)
        environment = os.environ | {"PATH": f"{Path(GUCCHO).parent}:{os.environ['PATH']}",
                                    "XDG_STATE_HOME": str(work / "state"), "URI": address}
        for line in lines:
            if "dump.rdb" in line:
                source = self.server(REDIS, cluster=False, directory=str(work))
                source.call("SET", "k", "v")
                source.call("SAVE")
            # The line with `age -d` must choose among several backups.
            for _ in range(2 if "--encrypt-to" in line else 1):
                done = subprocess.run(line, shell=True, cwd=work, env=environment, capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, 0, line + done.stderr)
        self.assertEqual(len(list(work.glob("sealed/*/manifest.json"))), 2)
        self.assertEqual((work / "shard-0.rdb").read_bytes()[:5], b"REDIS")
        until(lambda: subprocess.run(["redis-cli", "-u", address, "get", "k"], capture_output=True,
                                     check=True).stdout == b"v\n", 5, "the key is back")
