"""The ways in which Redis' manual repairs an AOF and restores a backup, and the files that a node has not loaded."""

import re
import shutil
import subprocess
from pathlib import Path

from integration.lib.files import ALWAYS, MANIFEST, FilesCase, aof_files, crash, fault, finish_jobs, serve_all
from integration.lib.resp import encode
from integration.lib.wait import until

BOTH = {**ALWAYS, "save": "3600 1"}
FOREIGN = b"REDIS0010\0\1k\7foreign\xff" + bytes(8)


def dump_of(server):
    return Path(server.directory, "dump.rdb")


def kept_dumps(server):
    return [path.read_bytes() for path in sorted(Path(server.directory).glob("*.rdb.kept-*"))]


def check_aof(server, *options):
    done = subprocess.run(["redis-check-aof", *options, MANIFEST], cwd=server.directory, input="y\n", capture_output=True,
                          text=True, check=False)
    assert done.returncode == 0, done.stdout


def value_after_start(server):
    return serve_all(server.restart()).call("GET", "k")


class Repairs(FilesCase):
    def stopped_after(self, *commands, **directives):
        server = self.node(**BOTH, **directives)
        for command in commands:
            server.call(*command.split())
        server.terminate()
        return server

    def test_a_flushall_is_cut_off(self):
        flush = encode("FLUSHALL")
        for edit, directives in ((lambda text: text[:text.index(flush)], {}),
                                 (lambda text: text.replace(flush, b""), {"aof_load_wrong_checksum": "yes"})):
            server = self.stopped_after("SET k precious", "FLUSHALL", **directives)
            last, unloaded = aof_files(server)[-1], dump_of(server).read_bytes()
            last.write_bytes(edit(last.read_bytes()))
            self.assertEqual(value_after_start(server), b"precious")
            self.assertEqual(crash(server).call("GET", "k"), b"precious")
            server.call("SAVE")
            self.assertEqual(kept_dumps(server), [unloaded])

    def test_redis_check_aof_fix(self):
        server = self.stopped_after("SET k first", "SET k second")
        last = aof_files(server)[-1]
        last.write_bytes(last.read_bytes().replace(b"$6\r\nsecond", b"?6\r\nsecond"))
        self.assertIn("no command", self.refusal(server))
        check_aof(server, "--fix")
        self.assertEqual(value_after_start(server), b"first")

    def test_truncation_to_a_timestamp(self):
        server = self.node(aof_timestamp_enabled="yes", **BOTH)
        server.call("SET", "k", "precious")
        good = int(re.findall(rb"#TS:(\d+)\r\n", aof_files(server)[-1].read_bytes())[-1])
        until(lambda: int(server.call("TIME")[0]) > good, 5, "the next second")
        server.call("SET", "k", "mistake")
        offset = server.info()["master_repl_offset"]
        self.assertEqual(crash(server).info()["master_repl_offset"], offset, "times are no part of the log")
        server.terminate()
        manifest = Path(server.directory, MANIFEST)
        lines = manifest.read_text().splitlines(keepends=True)
        while b"mistake" not in aof_files(server)[-1].read_bytes():  # as redis-check-aof advises
            lines.pop()
            manifest.write_text("".join(lines))
        check_aof(server, "--truncate-to-timestamp", str(good))
        self.assertEqual(value_after_start(server), b"precious")

    def test_an_older_appendonlydir_is_restored(self):
        server = self.stopped_after("SET k backup")
        aof = Path(server.directory, "appendonlydir")
        shutil.copytree(aof, aof.with_name("backup"))
        serve_all(server.restart()).call("SET", "k", "later")
        server.terminate()
        shutil.rmtree(aof)
        aof.with_name("backup").rename(aof)
        self.assertEqual(value_after_start(server), b"backup")

    def test_an_older_dump_is_restored_with_appendonly_no(self):
        server = self.stopped_after("SET k backup")
        backup = dump_of(server).read_bytes()
        serve_all(server.restart()).call("SET", "k", "later")
        server.terminate()
        dump_of(server).write_bytes(backup)
        server.directives["appendonly"] = "no"
        self.assertEqual(value_after_start(server), b"backup")
        self.assertEqual(crash(server).call("GET", "k"), b"backup")
        server.call("CONFIG", "SET", "appendonly", "yes")
        finish_jobs(server)
        server.directives["appendonly"] = "yes"
        self.assertEqual(crash(server).call("GET", "k"), b"backup")

        server.kill()
        Path(server.directory, MANIFEST + ".kept-1").rename(Path(server.directory, MANIFEST))
        dump_of(server).unlink()
        self.assertEqual(value_after_start(server), b"later")


class UnloadedFiles(FilesCase):
    def test_an_aof_that_lost_to_the_snapshot_file_stays(self):
        server = self.node(**ALWAYS)
        for command in ("SET k aof", "CONFIG SET appendonly no", "SET k dump", "SAVE"):
            server.call(*command.split())
        before = {path: path.read_bytes() for path in aof_files(server)}
        self.assertEqual(crash(server).call("GET", "k"), b"dump")
        server.call("BGREWRITEAOF")
        finish_jobs(server)
        self.assertEqual({path: path.read_bytes() for path in before}, before)
        self.assertIn("manifest.kept-1", server.log())

    def test_a_snapshot_file_that_came_while_the_node_ran_stays(self):
        server = self.node(save="3600 1")
        dump_of(server).write_bytes(FOREIGN)
        server.call("SAVE")
        server.terminate()
        self.assertEqual(kept_dumps(server), [FOREIGN])

    def test_ordinary_days_keep_nothing(self):
        server = self.node(**BOTH)
        for end, appendonly in ((server.terminate, "yes"), (server.kill, "yes"), (server.kill, "no")):
            server.call("SAVE")
            count = server.call("INCR", "k")
            end()
            server.directives["appendonly"] = appendonly
            self.assertEqual(int(value_after_start(server)), count)
        server.call("CONFIG", "SET", "appendonly", "yes")
        finish_jobs(server)
        server.terminate()
        self.assertEqual(list(Path(server.directory).glob("**/*.kept-*")), [])

    def test_a_save_that_the_aof_lacks_wins(self):
        server = self.node(faults=True, appendonly="yes", appendfsync="no")
        with server.connect() as connection:
            connection.pipeline([("SET", "k", "synced"), ("WAITAOF", 1, 0, 0), ("SET", "k", "saved")])
        with fault(server, "fail sync *.aof"):
            server.call("SAVE")
            server.kill()
        last = aof_files(server)[-1]
        last.write_bytes(last.read_bytes().replace(encode("SET", "k", "saved"), b""))
        self.assertEqual(value_after_start(server), b"saved")
