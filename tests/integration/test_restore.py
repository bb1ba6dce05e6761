"""`guccho restore`: its checks before it deletes, the files that it reads, and how it ends."""

import gzip
import os
import re
import signal
import subprocess
import time
from pathlib import Path

from integration.lib.local import GUCCHO
from integration.lib.marks import slow
from integration.lib.server import REDIS, ROOT
from integration.lib.slots import slot_of
from integration.lib.transfer import FAR, Program, everything, expect_same, fill, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until

JSON_TYPE = bytes.fromhex("8145e25238df912c02")  # a version that we do not read


def text(value):
    return b"\x80" + len(value).to_bytes(4, "big") + value


def string(key, value=b"v"):
    return b"\0" + text(key) + text(value)


def rdb(*records):
    return b"REDIS0010" + b"".join(records) + b"\xff" + bytes(8)


def aof(*lines):
    return "".join(f"*{len(line.split())}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in line.split())
                   for line in lines).encode()


def notes(program):
    program.result()
    return "\n".join(line["note"] for line in program.lines if "note" in line)


class RestoreCase(TransferCase):
    def setUp(self):
        super().setUp()
        self.node = self.server(cluster=False)
        self.node.call("SET", "precious", 1)

    def place(self, content):
        """A file with these bytes, or a folder with these files."""
        folder = self.folder()
        for name, data in (content if isinstance(content, dict) else {"file": content}).items():
            (folder / name).write_bytes(data)
        return folder if isinstance(content, dict) else folder / "file"

    def restore(self, content, *more, **environment):
        return self.start("restore", "--from", self.place(content), "--to", uri(self.node), "--replace", *more, **environment)

    def expect_refused(self, content, words, **environment):
        for more in (("--dry-run",), ()):
            self.assertRegex(self.restore(content, *more, **environment).error(), words)
            self.assertEqual(self.node.call("INCRBY", "precious", 0), 1)


class Checks(RestoreCase):
    def test_a_dry_run_shows_the_result_and_changes_nothing(self):
        result = self.restore(rdb(string(b"a"), string(b"b")), "--dry-run").result()
        self.assertEqual((result["outcome"], result["keys"], result["keysToDelete"]), ("WouldRestore", 2, 1))
        self.assertEqual((self.node.call("INCR", "precious"), self.node.call("DBSIZE")), (2, 1))

    @slow
    def test_files_that_cannot_be_restored_delete_nothing(self):
        good = rdb(string(b"k"))
        for content, words in (({"a.rdb": good, "b.rdb.gz": gzip.compress(good)}, 'a.rdb and .*b.rdb.gz .*same keys.*"k"'),
                               (rdb(string(b"k"), string(b"k")), "same keys twice"), (b"", "no RDB"), (b"# text\r\n", "no RDB"),
                               ({"a.rdb": good, "b.rdb": b""}, "no RDB"), (good[:-1], "ends early"), (good * 2, "bytes follow"),
                               (good + b"abc", "bytes follow"), (gzip.compress(good)[:-1], "gzip: the file ends early"),
                               (gzip.compress(good)[:-8] + bytes(8), "gzip: incorrect"),
                               (rdb(b"\xf5" + text(b"#!lua name=bad\n(")), "library does not load"),
                               (aof("SET k v", "NOSUCH k"), "NOSUCH"), (aof("SELECT 16", "SET k v"), "database 16"),
                               (aof("SET k v") + b"?" + aof("SET k v"), "no command"),
                               ({"m.manifest": b"file a seq 1 type i\nfile b seq 2 type i\n", "a": aof("SET k v")[:-3],
                                 "b": b""}, "other files follow")):
            with self.subTest(words):
                self.expect_refused(content, words)
        self.assertEqual(self.restore({"a.rdb": good, "b.rdb": rdb(b"\xfe\x01", string(b"k"))}).result()["keys"], 2)

    @slow
    def test_limits_of_the_target_delete_nothing(self):
        self.node.call("CONFIG", "SET", "proto-max-bulk-len", "1mb")
        self.expect_refused(rdb(b"\x02" + text(b"set") + b"\x01" + text(bytes(2 << 20))), "proto-max-bulk-len")
        self.node.call("CONFIG", "SET", "maxmemory", "500kb")
        self.expect_refused(rdb(*(string(b"%d" % n) for n in range(20_000))), "too small")
        overwrites = aof(*["SET k " + "v" * 1000] * 1000)
        self.expect_refused(overwrites, "if each command of the AOF adds data")
        self.node.call("FLUSHALL")
        self.assertEqual(self.restore(overwrites).result()["keys"], 1)

    @slow
    def test_the_user_needs_the_rights_for_this_data_and_no_more(self):
        content = rdb(string(b"app:1"), b"\xfe\x01\x02" + text(b"app:2") + b"\x01" + text(b"m")) + aof("INCR app:3")
        login = {"GUCCHO_USER": "ops", "GUCCHO_PASSWORD": "pw"}
        for rules in ("~app:1", "~app:[12]", "%R~*", "~* -sadd", "~* -select", "~* -function", "~* -wait",
                      "~* -incr", "~* -multi"):
            with self.subTest(rules):
                self.node.call("ACL", "SETUSER", "ops", "reset", "on", ">pw", "+@all", *rules.split())
                self.expect_refused(content, "NOPERM", **login)
        self.node.call("ACL", "SETUSER", "ops", "resetkeys", "~app:*", "+@all", "-@stream", "-config")
        self.assertEqual(self.restore(content, **login).result()["keys"], 3)

    def test_a_refused_select_locks_a_transfer_out(self):
        source = self.server(REDIS, cluster=False, repl_diskless_sync_delay=0)
        with source.connect() as client:
            run_all(client, [("SELECT", 1), ("SET", "k", 1), ("SELECT", 0), ("SET", "k", 0)])
            program = self.start("import", "--from", uri(source), "--to", uri(self.node), "--replace")
            program.wait_following()
            client.call("SET", "k", "right")
            until(lambda: self.node.call("GET", "k") == b"right", 10, "the write arrives")
            self.node.call("ACL", "SETUSER", "default", "-select")
            run_all(client, [("SELECT", 1), ("SET", "k", "wrong")])
        self.assertIn("NOPERM", program.error())
        self.assertEqual(self.node.call("GET", "k"), b"right")


class Files(RestoreCase):
    def test_modules_are_refused_by_name_or_counted(self):
        unused, index = (b"\xf7" + JSON_TYPE + b"\x02\x01\x02" + count + b"\0" for count in (b"\0", b"\1"))
        key = b"\xfc" + FAR.to_bytes(8, "little") + b"\x07" + text(b"doc") + JSON_TYPE + b"\x05" + text(b"{}") + b"\0"
        self.expect_refused(rdb(key), '"doc" has the module type ReJSON-RL.*--skip-modules')
        self.expect_refused(rdb(index), "ReJSON-RL")
        self.expect_refused(aof("GRAPH.ADD doc 1"), "GRAPH.ADD")
        self.assertEqual(self.restore(rdb(unused, string(b"k"))).result(), {"outcome": "Restored", "id": "", "keys": 1})
        content = rdb(unused, index, key, string(b"k")) + aof("GRAPH.ADD doc 1", "RENAME doc other")
        result = self.restore(content, "--skip-modules").result()
        self.assertEqual([result[f"skippedModule{kind}"] for kind in ("Keys", "Records", "Commands")], [1, 1, 1])
        self.assertEqual((self.node.call("KEYS", "*"), self.node.call("TTL", "k")), ([b"k"], -1))

    def test_the_first_index_of_redis_is_named_and_a_selection_passes_over_modules(self):
        of_search = b"\x81" + sum(
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".index(letter) << (58 - 6 * place)
            for place, letter in enumerate("ft_index0")
        ).to_bytes(8, "big")
        index = b"\xf7" + of_search + b"\x02\x01\x02\x01\x05" + text(b"books\0") + b"\0"
        self.expect_refused(rdb(index), "such as books.*guccho import")
        content = rdb(index, b"\x07" + text(b"doc") + JSON_TYPE + b"\x05" + text(b"{}") + b"\0", string(b"k")) + aof(
            "GRAPH.ADD f 1", "SET k 2"
        )
        self.start("restore", "--from", self.place(content), "--to", uri(self.node), "--match", "k").result()
        self.assertEqual(self.node.call("GET", "k"), b"2")
        self.assertIn(
            "ReJSON-RL", self.start("restore", "--from", self.place(content), "--to", uri(self.node), "--match", "d*").error()
        )

    def test_bloom_commands_of_valkey_are_refused_since_its_filters_have_another_hash(self):
        self.expect_refused(rdb(b"\xfa" + text(b"valkey-ver") + text(b"9.1.0")) + aof("BF.ADD f a"), '"BF.ADD" of "f"')
        self.restore(rdb(b"\xfa" + text(b"redis-ver") + text(b"8.0.0")) + aof("BF.ADD f a")).result()
        self.assertEqual(self.node.call("BF.EXISTS", "f", "a"), 1)

    def test_json_commands_keep_the_meaning_that_their_server_gave_them(self):
        def of(field, version, *lines):
            return rdb(b"\xfa" + text(field) + text(version)) + aof(*lines)

        self.expect_refused(
            of(b"valkey-ver", b"9.1.0", 'JSON.SET a $ {"s":"x"}', "JSON.CLEAR a $.s"), '"JSON.CLEAR" of "a".*BGREWRITEAOF'
        )
        self.expect_refused(
            of(b"redis-ver", b"8.8.0", "JSON.SET a $ []", "RENAME a b", "JSON.ARRINSERT b $ 5 1"), "JSON.ARRINSERT"
        )
        latin_1 = b"\x07" + text(b"menu") + JSON_TYPE[:-1] + b"\x03\x05" + text(b'"caf\xe9"') + b"\0"
        self.expect_refused(rdb(latin_1), "in the key menu")
        self.restore(of(b"valkey-ver", b"9.1.0", "JSON.SET a $ 1", f"PEXPIREAT a {FAR}", "JSON.SET a . 2")).result()
        self.assertEqual([self.node.call("JSON.GET", "a"), self.node.call("TTL", "a")], [b"2", -1])
        emptied = (
            'JSON.SET a $ {"k":1}',
            "JSON.DEL a $.k",
            "JSON.SET b $ []",
            "JSON.DEL b $[0]",
            "JSON.SET c $ [1,2]",
            "JSON.DEL c $[0]",
        )
        for version, keys in ((b"7.4.0", [b"a", b"b", b"c"]), (b"8.0.0", [b"b", b"c"])):
            self.restore(of(b"redis-ver", version, *emptied)).result()
            self.assertEqual(sorted(self.node.call("KEYS", "*")), keys)

    @slow
    def test_an_aof_folder_fills_a_cluster(self):
        target = self.cluster(3, 0)
        for kind, directives in ((REDIS, {"aof_timestamp_enabled": "yes"}), (REDIS, {"aof_use_rdb_preamble": "no"}), (None, {})):
            source = self.server(kind, cluster=False, appendonly="yes", appendfsync="always", **directives)
            with source.connect() as client:
                run_all(client, [("RPUSH", "queue", 1, 2, 3), ("SADD", "a", 1), ("SET", "old", 1), ("BGREWRITEAOF",)])
                until(lambda own=client: b"aof_rewrite_in_progress:0" in own.call("INFO"), 20, "the AOF is rewritten")
                run_all(client, [("RENAME", "old", "new"), ("MULTI",), ("RPOPLPUSH", "queue", "done"),
                                 ("SADD", "b", 2), ("EXEC",),
                                 ("SUNIONSTORE", "c", "a", "b"), ("SET", "large", "x" * 2_000_000), ("MOVE", "a", 3)])
            if "aof_timestamp_enabled" in directives:
                source.call("CONFIG", "SET", "appendfsync", "no")
                fill(source.port, 20, timed_fields=False)
            program = Program("restore", "--from", Path(source.directory, "appendonlydir"),
                              "--to", uri(target.servers[0]), "--replace")
            self.assertEqual(notes(program), "")
            expect_same(everything(target.servers), everything([source]))

    def test_half_a_transaction_at_the_end_of_an_aof_is_left_out(self):
        self.assertIn("left out", notes(self.restore(aof("SET k 1", "MULTI", "SET k 2", "EXEC")[:-2])))
        self.assertEqual(self.node.call("GET", "k"), b"1")

    def test_a_renamed_part_gets_a_warning(self):
        half = rdb(*(string(b"%d" % n) for n in range(300) if slot_of(str(n)) < 8192))
        self.assertIn("shard seems to be missing", notes(self.restore(half)))
        self.assertIn("base of an AOF", notes(self.restore(rdb(b"\xfa" + text(b"aof-base") + text(b"1")))))

    @slow
    def test_the_lines_of_the_manual(self):
        work = self.folder()
        source = self.server(REDIS, cluster=False, directory=str(work), appendonly="yes", repl_diskless_sync_delay=0)
        for server in (source, self.node):
            server.call("SET", "k", "v" * 500_000)
        source.call("CONFIG", "SET", "rdbcompression", "no")
        source.call("SAVE")
        data = (work / "dump.rdb").read_bytes()
        (work / "dump.rdb.gz").write_bytes(gzip.compress(data[:1 << 17]) + gzip.compress(data[1 << 17:]))
        Program("backup", "--from", uri(self.node), "--to", work / "backups").result()
        lines = re.findall(r"^    (.*guccho restore .*)\n", Path(ROOT, "docs", "restore.md").read_text(), re.MULTILINE)
        self.assertGreaterEqual(len(lines), 5)
        environment = os.environ | {"PATH": f"{Path(GUCCHO).parent}:{os.environ['PATH']}",
                                    "URI": uri(self.node), "OLD": uri(source)}
        for line in [*lines, 'guccho restore --from <(cat dump.rdb.gz) --to "$URI"']:
            self.assertIn('--to "$URI"', line)
            self.node.call("FLUSHALL")
            done = subprocess.run(["bash", "-c", line], cwd=work, env=environment, capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 0, line + done.stderr)
            self.assertEqual(self.node.call("STRLEN", "k"), 0 if "--dry-run" in line else 500_000, line)


class Endings(RestoreCase):
    def held_restore(self, place):
        """A restore that has closed the node, and waits for a replica that is frozen."""
        cluster = self.cluster(1, 1, cluster_node_timeout=60_000)
        self.node, replica = cluster.servers
        replica.freeze()
        program = self.start("restore", "--from", place, "--to", uri(self.node))
        until(lambda: "LOADING" in str(self.node.ask("GET", "k")), 20, "the node is closed")
        return program, replica

    def test_expired_keys_do_not_count_as_restored(self):
        result = self.restore(rdb(b"\xfc" + (1000).to_bytes(8, "little"), string(b"gone"), string(b"k"))).result()
        self.assertEqual((result["keys"], result["expired"]), (1, 1))

    @slow
    def test_an_interruption_says_how_to_open_the_cluster(self):
        program, replica = self.held_restore(place := self.place(rdb(string(b"k"))))
        program.process.send_signal(signal.SIGINT)
        self.assertIn("run the same command again", program.error())
        replica.thaw()
        self.assertIn("a restore has not ended", Program("takeover", "--to", uri(self.node), "--force").error())
        self.assertIn("LOADING", Program("backup", "--from", uri(self.node), "--to", self.folder(), "--wait", 0).error())
        self.assertEqual(Program("restore", "--from", place, "--to", uri(self.node)).result()["keys"], 1)

    def test_it_outlasts_its_files_and_the_idle_timeout(self):
        program, replica = self.held_restore(place := self.place({"dump.rdb": rdb(string(b"k"))}))
        (place / "dump.rdb").unlink()
        with self.node.connect() as client:
            run_all(client, [("CONFIG", "SET", "timeout", 1), ("CLIENT", "PAUSE", 3000, "WRITE")])
        began = time.monotonic()
        replica.thaw()
        self.assertNotIn("trying again", notes(program))
        self.assertGreater(time.monotonic() - began, 2)
