"""What a start does with each kind of damaged, missing or foreign file."""

from pathlib import Path

from integration.lib.files import ALWAYS, MANIFEST, FilesCase, aof_files, crash, serve_all
from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.wait import until

SET = encode("SET", "k", "later")
END = b"\xff" + bytes(8)


def data_files(server):
    return {path: path.read_bytes() for pattern in ("appendonlydir/*", "*.rdb") for path in Path(server.directory).glob(pattern)}


class Loader(FilesCase):
    def killed(self, tail=b"", **directives):
        """It has written k=1 into one incremental file and k=2 into the last, which gets the tail."""
        server = self.node(**ALWAYS, **directives)
        server.call("SET", "k", 1)
        crash(server).call("SET", "k", 2)
        server.kill()
        self.base, self.earlier, self.last = aof_files(server)
        self.size = self.last.stat().st_size
        self.last.write_bytes(self.last.read_bytes() + tail)
        return server

    def expect_refusal(self, server, *words):
        before = data_files(server)
        line = self.refusal(server)
        for word in words:
            self.assertIn(str(word), line)
        self.assertEqual(data_files(server), before)

    @slow
    def test_a_torn_end_is_cut_and_later_writes_stay(self):
        for tail in (SET[:1], SET[:-4], SET[:-1], encode("MULTI") + SET, bytes(9000), SET[:-5] + bytes(40), b"#GUC"):
            server = self.killed(tail)
            self.assertEqual(crash(server).call("INCR", "k"), 3)
            self.assertIn(f"last {len(tail)} bytes are dropped", server.log())
            self.assertEqual(self.last.stat().st_size, self.size)
            self.assertEqual(crash(server).call("GET", "k"), b"3")

    def test_the_lock_records_of_release_0_2_0_are_passed_over(self):
        lock = encode("PING", f"lock add 7 {'a' * 40} 7629")
        part = encode("MULTI") + SET + encode("PING", "lock part 7 1 *1\r\n+OK\r\n") + encode("EXEC")
        self.assertEqual(crash(self.killed(lock + part)).call("APPEND", "k", "!"), len("later!"))

    def test_a_torn_end_with_aof_load_truncated_no(self):
        self.expect_refusal(self.killed(SET[:-4], aof_load_truncated="no"), self.last, f"offset {self.size}", "truncated")

    @slow
    def test_what_cannot_be_replayed(self):
        for tail, why in ((b"junk\r\n", "no command"), (bytes(100), "no command"), (SET[:-2] + b"xx", "no command"),
                          (SET.replace(b"$5", b"$500"), "over other commands"), (encode("GRAPH.ADD", "k", 1), "not known"),
                          (encode("SET", "k"), "number of arguments"), (encode("LPUSH", "k", 1), "WRONGTYPE"),
                          (encode("SELECT", 16), "database"), (encode("RENAME", "a", "b"), "no such key"),
                          (encode("SUBSCRIBE", "x"), "no server replicates"), (encode("EXEC"), "without MULTI")):
            self.expect_refusal(self.killed(tail + SET), self.last, f"offset {self.size}", why)

    def test_an_earlier_file_is_torn_short_or_missing(self):
        server = self.killed()
        whole = self.earlier.read_bytes()
        self.earlier.write_bytes(whole[:-3])
        self.expect_refusal(server, self.earlier, "offset", "only the last file")
        self.earlier.write_bytes(whole[:whole.index(encode("SET", "k", 1))])
        self.expect_refusal(server, self.last, "the file before it ends at 0")
        self.earlier.unlink()
        self.expect_refusal(server, self.earlier, "No such file")

    @slow
    def test_a_bad_base_or_snapshot_file(self):
        with_aof, with_dump = self.killed(), self.unstarted()
        whole = self.base.read_bytes()
        for content, why in ((whole[:-9], "ends early"), (b"", "ends early"), (whole.replace(b"ctime", b"dtime"), "checksum"),
                             (b"REDIS0010" + b"\0\1k\1v" * 2 + END, '"k": duplicate key'),
                             (b"REDIS0010\0\1k\1v\2\1k\1\1m" + END, "duplicate key"),
                             (b"REDIS0015\x63" + END, "REDIS0015 has a record of type 99"), (b"VALKEY081\x17" + END, "path hash"),
                             (b"REDIS0010\7\1k\x81" + bytes(9) + END, "module type AAAAAAAAA"),
                             (b"REDIS0010\xfe\x10" + END, "database 16")):
            for server, path in ((with_aof, self.base), (with_dump, Path(with_dump.directory, "dump.rdb"))):
                path.write_bytes(content)
                self.expect_refusal(server, path, "offset", why)

    def test_the_manifest(self):
        server = self.killed()
        manifest = Path(server.directory, MANIFEST)
        text = manifest.read_text()
        for bad, why in ((text + "file x\n", "line 4"), (text + "file ../x seq 99 type h\n", "path"), ("", "no file"),
                         (text + text, "twice")):
            manifest.write_text(bad)
            self.expect_refusal(server, manifest, why)
        manifest.unlink()
        self.expect_refusal(server, "missing", self.base.name, self.last.name)
        manifest.write_bytes(("# by hand\n\n" + text.rstrip()).replace("\n", " \r\n").encode("utf-8-sig"))
        self.assertEqual(crash(server).call("GET", "k"), b"2")

    def test_files_that_the_manifest_does_not_list(self):
        server = self.killed(save="900 1")
        stray = self.last.with_name(f"appendonly.aof.{int(self.last.name.split('.')[2]) + 1}.incr.aof")
        temporary = [self.last.with_name("temp-appendonly.aof.base"), Path(server.directory, "temp-dump.rdb")]
        for path in (stray, *temporary):
            path.write_bytes(SET)
        self.assertEqual(crash(server).call("GET", "k"), b"2")
        self.assertIn(f"'{stray}' is not in the manifest", server.log())
        self.assertEqual([stray.read_bytes(), *map(Path.exists, temporary)], [SET, False, False])

    def test_an_aof_of_redis_6(self):
        server = self.unstarted(**ALWAYS)
        Path(server.directory, "appendonly.aof").write_bytes(SET)
        self.assertIn("Redis 6", self.refusal(server))

    def test_of_snapshot_file_and_aof_the_newer_one_wins(self):
        server = self.node(**ALWAYS)
        for command in ("SET k aof", "CONFIG SET appendonly no", "SET k dump", "SAVE"):
            server.call(*command.split())
        self.assertEqual(crash(server).call("GETSET", "k", "aof again"), b"dump")
        self.assertIn("Loading the snapshot file, since it is newer", server.log())
        server.directives["appendonly"] = "no"
        self.assertEqual(crash(server).call("GET", "k"), b"aof again")

    def test_without_a_mark_appendonly_decides(self):
        server = self.killed()
        Path(server.directory, "dump.rdb").write_bytes(b"REDIS0011\0\1k\1v" + END)
        self.assertEqual(crash(server).call("GET", "k"), b"2")
        server.directives["appendonly"] = "no"
        self.assertEqual(crash(server).call("GET", "k"), b"v")

    def test_appendonly_over_a_snapshot_file(self):
        server = self.unstarted(**ALWAYS)
        dump = Path(server.directory, "dump.rdb")
        dump.write_bytes(b"REDIS0010\0\1k\1v" + END)
        serve_all(server.start())
        self.assertIn("becomes the base of the AOF", server.log())
        dump.unlink()
        self.assertEqual(crash(server).call("GET", "k"), b"v")

    def test_two_nodes_with_the_same_files(self):
        for directives in (ALWAYS, {"save": "900 1"}):
            first = self.node(**directives)
            first.call("SET", "k", 1)
            first.call("SAVE")
            second = self.unstarted(dir=first.directory, cluster_config_file="second.conf", **directives)
            self.assertIn("in use by another node", self.refusal(second))
        self.assertEqual(self.node(dir=first.directory, cluster_config_file="third.conf").call("DBSIZE"), 0)

    def test_a_long_load_shows_progress_and_a_stop_leaves_the_files_alone(self):
        slow = encode("EVAL", "for i = 1, 500000 do end", 0, "x" * 4000)
        server = self.killed(slow * 2000, save="900 1")
        before = data_files(server)
        server.start(wait=False)
        until(lambda: 0 < float(server.info()["loading_loaded_perc"]) < 100, 20, "it loads")
        self.assertIn("LOADING", str(server.ask("PING")))
        self.assertIn("LOADING", str(server.ask("DBSIZE")))
        self.assertEqual(server.terminate(), 0)
        self.assertEqual(data_files(server), before)
