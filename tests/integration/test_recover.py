"""`guccho recover` against files that real nodes have set aside."""

import shutil
import subprocess
import time
from pathlib import Path

from integration.lib import moves
from integration.lib.local import GUCCHO
from integration.lib.marks import slow
from integration.lib.router import key_in
from integration.lib.server import ROOT
from integration.lib.transfer import FAR, Program, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until
from integration.test_copies import TAG, CopiesCase, cut_off, set_aside

RELEASED = Path(ROOT, "tests/compat/released/3cb09ee9")


def own(name):
    return f"{{{TAG}}}{name}"


def counts(file):
    return {state: file[state] for state in ("absent", "equal", "different", "deleted")}


class Tails(CopiesCase):
    def depose(self):
        self.primary.freeze()
        self.nodes.wait_failover(0, self.primary)
        until(lambda: self.replica.ask("SET", TAG, 1) == "OK", 30, "the successor serves")
        self.primary.thaw()
        until(lambda: set_aside(self.primary, "tail-*.aof"), 30, "the old primary sets its tail aside")
        self.nodes.wait_healthy()

    def recover(self, *flags):
        return Program("recover", "--to", uri(self.replica), *flags).result()

    def test_a_tail_is_sorted_applied_and_discarded(self):
        self.form(cluster_databases=4)
        moved, leaving = key_in(5000, 5100), key_in(5101, 5200)
        big = {f"field{n}": n for n in range(5000)}
        fields = [word for pair in big.items() for word in pair]
        with self.primary.connect() as client:
            run_all(client, [("SET", key, "old") for key in (moved, own("gone"), own("changed"), own("timed"), own("read"))])
        self.nodes.wait_replicated()
        cut_off(self.replica)
        with self.primary.connect() as client:
            run_all(client, [("SET", own("new"), 1), ("INCR", own("new")), ("DEL", own("gone")), ("SET", own("changed"), "lost"),
                             ("PEXPIREAT", own("timed"), FAR), ("SADD", own("same"), "a", "b"), ("HSET", own("big"), *fields),
                             ("COPY", own("read"), own("copied"), "DB", 3), ("SET", leaving, 1)])
        moves.move(self.primary, self.nodes.servers[1], 5000, 5200)
        self.depose()
        self.replica.call("SADD", own("same"), "b", "a")
        self.replica.call("HSET", own("big"), *(word for pair in reversed(big.items()) for word in pair))
        self.replica.call("SET", own("read"), "newer")

        (file,) = self.recover()["files"]
        self.assertEqual(counts(file), {"absent": 2, "equal": 2, "different": 2, "deleted": 1})
        self.assertIn("the last 9 commands", file["reason"])
        self.assertNotIn(moved.encode(), set_aside(self.primary, "*.aof")[0].read_bytes(), "a move's clean-up is not recorded")
        self.assertIsNone(self.replica.call("GET", own("new")), "by default nothing changes")

        self.assertEqual(self.recover("--apply", "--match", "*new")["written"], 1)
        self.assertEqual([self.recover("--apply")["written"] for _ in range(2)], [1, 0])
        self.assertEqual(self.replica.call("MGET", own("new"), own("changed"), own("gone")), [b"2", b"old", b"old"])
        self.assertEqual([self.recover("--overwrite")["written"] for _ in range(2)], [2, 0])
        self.assertEqual(self.replica.call("MGET", own("changed"), own("gone"), own("read")), [b"lost", b"old", b"newer"])
        self.assertEqual(self.replica.call("PEXPIRETIME", own("timed")), FAR)
        with self.replica.connect() as client:
            self.assertEqual(client.pipeline([("SELECT", 3), ("GET", own("copied"))]), ["OK", b"old"])
        self.assertEqual(self.nodes.servers[1].call("GET", moved), b"old")

        outside = Program("recover", "--to", uri(self.replica), "--discard", "../nodes.conf")
        self.assertIn("no node has set aside", outside.error())
        self.recover("--discard", file["name"])
        self.assertEqual((set_aside(self.primary), self.primary.info("guccho")["set_aside_tails"]), ([], "0"))
        self.assertEqual(self.recover()["outcome"], "NoFiles")

    @slow
    def test_a_node_that_is_down_is_named(self):
        self.form()
        self.replica.kill()
        program = Program("recover", "--to", uri(self.primary))
        (gap,) = program.end()["result"]["nodesNotSearched"]
        self.assertEqual(program.process.returncode, 1)
        self.assertIn(str(self.replica.port), gap)


class Files(TransferCase):
    def setUp(self):
        super().setUp()
        self.node = self.server(cluster=False)
        self.aside = Path(self.node.directory, "set-aside")
        self.aside.mkdir()

    def put_aside(self, name, *commands):
        """A snapshot without the fields of 0.5.0, as 0.4.0 wrote them."""
        with self.node.connect() as client:
            run_all(client, [*commands, ("SAVE",), ("FLUSHALL",)])
        Path(self.node.directory, "dump.rdb").rename(self.aside / name)
        time.sleep(0.02)

    def recover(self, *flags):
        return Program("recover", "--to", uri(self.node), *flags)

    def test_the_newest_file_wins_and_a_damaged_one_holds_older_ones_back(self):
        self.put_aside("slots-1.rdb", ("MSET", "both", "older", "first", 1))
        self.put_aside("slots-2.rdb", ("SET", "both", "newer"))
        whole = (self.aside / "slots-2.rdb").read_bytes()
        (self.aside / "slots-2.rdb").write_bytes(whole.replace(b"newer", b"wrong"))
        program = self.recover("--apply")
        self.assertEqual(["error" in file for file in program.end()["result"]["files"]], [True, True])
        self.assertEqual((program.process.returncode, self.node.call("DBSIZE")), (1, 0))
        (self.aside / "slots-2.rdb").write_bytes(whole)
        self.assertEqual([self.recover("--overwrite").result()["written"] for _ in range(2)], [2, 0])
        self.assertEqual(self.node.call("MGET", "both", "first"), [b"newer", b"1"])

    def test_a_file_that_was_copied_keeps_its_place(self):
        self.put_aside("slots-1.rdb", ("SET", "both", "older"))
        time.sleep(1)  # a header has whole seconds
        self.put_aside("slots-2.rdb", ("SET", "both", "newer"))
        (self.aside / "slots-1.rdb").touch()
        self.recover("--apply").result()
        self.assertEqual(self.node.call("GET", "both"), b"newer")

    def test_a_cache_loses_no_key_to_it(self):
        self.put_aside("copy-1.rdb", *(("SET", f"k{n}", "x" * 1000) for n in range(5000)))
        self.node.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", "3mb")
        self.node.call("SET", "live", 1)
        self.assertIn("No key was changed", self.recover("--apply").end()["result"]["files"][0]["error"])
        self.assertEqual(self.node.call("KEYS", "*"), [b"live"])

    def test_a_stored_tail_with_only_commands_is_explained(self):
        (tail,) = RELEASED.rglob("tail-*.aof")
        shutil.copy(tail, self.aside)
        said = subprocess.run([GUCCHO, "recover", "--to", uri(self.node), "--apply"], capture_output=True, text=True, check=True)
        self.assertIn("Do not replay them", said.stdout)
        self.assertEqual(self.node.call("DBSIZE"), 0)
        self.recover("--discard", self.aside / tail.name).result()
        self.assertEqual(list(self.aside.iterdir()), [])

    def test_a_client_reaches_no_other_file(self):
        for request in (("READ", "../nodes.conf", 0), ("READ", "copy-/../../nodes.conf.rdb", 0), ("DISCARD", "../nodes.conf")):
            self.assertIn("not the name of a file", str(self.node.ask("CLUSTER", "SETASIDE", *request)))

    @slow
    def test_a_kill_at_any_moment_leaves_whole_keys_and_a_second_run_brings_the_rest(self):
        self.put_aside("copy-1.rdb", *(("RPUSH", f"k{n}", n, n) for n in range(100_000)))
        for least in (1, 30_000, 60_000):
            program = self.recover("--apply")
            until(lambda least=least: self.node.call("DBSIZE") >= least, 60, "keys arrive")
            program.kill()
        self.recover("--apply").result()
        self.assertEqual(counts(self.recover().result()["files"][0]),
                         {"absent": 0, "equal": 100_000, "different": 0, "deleted": 0})
