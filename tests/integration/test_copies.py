"""No copy is destroyed on a guess: histories choose among copies, and a copy that no primary has is set aside.

The simulator has the cases of the protocol (sim --copies). These tests go through the real files and syncs.
"""

import os
import re
import shutil
import subprocess
import time
from pathlib import Path

from integration.lib import moves, resp
from integration.lib.files import ALWAYS, allow_faults, aof_files, fault, serve_all
from integration.lib.local import LocalCluster
from integration.lib.marks import slow
from integration.lib.members import wait_members
from integration.lib.router import key_in
from integration.lib.server import Server, kill_at_once
from integration.lib.transfer import Program, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until

TAG = key_in(0, 100)


def write(server, stem, count=100, value="1"):
    with server.connect() as client:
        run_all(client, (("SET", f"{{{TAG}}}{stem}{n}", value) for n in range(count)))


def count_keys(server, stem):
    return len(server.call("KEYS", f"{{{TAG}}}{stem}*"))


def set_aside(server, pattern="*"):
    return sorted(Path(server.directory, "set-aside").glob(pattern))


def cut_off(replica):
    replica.call("CONFIG", "SET", "masteruser", "nobody", "masterauth", "wrong")
    replica.call("CLIENT", "KILL", "TYPE", "master")
    until(lambda: replica.info("replication")["master_link_status"] == "down", 30, "the replica is cut off")


class CopiesCase(TransferCase):
    def form(self, **directives):
        self.nodes = self.cluster(3, 1, io_threads=1, **{"acknowledge": "primary", **directives})
        self.primary, self.replica = self.nodes.servers[0], self.nodes.servers[3]
        write(self.primary, "first")
        self.nodes.wait_replicated()

    def expect_no_alarm(self):
        for server in self.nodes.servers:
            self.assertEqual(set_aside(server, "copy-*") + set_aside(server, "slots-*"), [])
            self.assertNotIn("DataLost", server.log())

    def lose_a_tail(self, stop, value="1"):
        """The replica takes over without the primary's last writes, and takes writes of its own."""
        cut_off(self.replica)
        time.sleep(0.6)  # a shorter gap counts as a link that lasted until the failure
        write(self.primary, "tail", value=value)
        time.sleep(1.2)  # for the primary's heartbeat to the voters
        stop()
        self.nodes.wait_failover(0, self.primary)
        until(lambda: self.replica.ask("SET", TAG, 1) == "OK", 30, "the successor serves")
        write(self.replica, "later")

    def expect_tail_in_file(self):
        self.nodes.wait_healthy()
        successor = self.nodes.owner_of(0)
        self.assertEqual([count_keys(successor, stem) for stem in ("first", "tail", "later")], [100, 0, 100])
        self.assertEqual([file.suffix for file in set_aside(self.primary, "tail-*")], [".aof", ".rdb"])
        recovered = Program("recover", "--to", uri(successor), "--apply").result()
        self.assertEqual((recovered["absent"], recovered["different"], recovered["written"]), (100, 0, 100))
        self.assertEqual(count_keys(successor, "tail"), 100)
        self.assertEqual(self.primary.info("guccho")["set_aside_tails"], "1")


@slow
class Failovers(CopiesCase):
    def test_an_old_primary_with_a_longer_log_loses_and_its_tail_comes_from_the_aof(self):
        self.form(appendonly="yes")
        self.lose_a_tail(self.primary.kill, value="x" * 30_000)
        self.assertRegex(self.replica.log(), "DataLost: .* lacks at least 30[0-9]{5} bytes")
        with self.replica.connect() as client:
            client.call("SET", TAG, 2)
            self.assertEqual(client.call("WAITAOF", 1, 0, 30_000)[0], 1, "the successor's writes are in its AOF")
        self.replica.kill()
        for server in (self.primary, self.replica):
            server.start(wait=False)
        self.expect_tail_in_file()

    def test_without_files_the_tail_comes_from_the_log(self):
        self.form()
        self.lose_a_tail(self.primary.freeze)
        self.primary.thaw()
        until(lambda: self.primary.role() == "slave", 30, "the old primary follows")
        self.expect_tail_in_file()

    def test_a_tail_that_only_a_snapshot_has_makes_a_whole_copy(self):
        self.form(save="3600 1")
        self.lose_a_tail(lambda: (self.primary.call("SAVE"), self.primary.kill()))
        self.primary.start()
        self.nodes.wait_healthy()
        (copy,) = set_aside(self.primary)
        reader = self.server(cluster=False)
        Program("restore", "--from", copy, "--to", uri(reader), "--match", "*").result()
        self.assertEqual((count_keys(reader, "first"), count_keys(reader, "tail")), (100, 100))

    def test_a_full_disk_does_not_keep_a_failover_from_healing(self):
        self.form()
        Path(self.primary.directory, "set-aside").write_text("in the way")
        self.lose_a_tail(self.primary.freeze)
        self.primary.thaw()
        until(lambda: "TailNotSetAside" in self.primary.log(), 30, "the old primary says what it discards")
        self.nodes.wait_healthy()

    def test_ordinary_changes_raise_no_alarm(self):
        self.form(repl_ping_replica_period=1, **ALWAYS)
        self.primary.kill()
        self.nodes.wait_failover(0, self.primary)
        self.primary.start()
        self.nodes.wait_healthy()
        for server in self.nodes.servers:
            server.terminate()
            server.start()
            self.nodes.wait_healthy()
        source, target = self.nodes.owner_of(0), self.nodes.owner_of(16383)
        moves.move(source, target, 0, 5460)
        until(lambda: len(self.nodes.replicas_of(target)) == 3, 30, "the emptied shard follows the target")
        self.nodes.wait_replicated()
        self.expect_no_alarm()
        self.assertEqual(count_keys(target, "first"), 100)


@slow
class Volumes(CopiesCase):
    def copy_volume(self, server):
        snapshot = self.folder() / "volume"
        server.freeze()
        shutil.copytree(server.directory, snapshot, ignore=shutil.ignore_patterns("*.sock"))
        server.thaw()
        return snapshot

    def return_volume(self, server, snapshot):
        kill_at_once(self.nodes.servers)
        shutil.rmtree(server.directory)
        shutil.move(snapshot, server.directory)

    def roll_primary_back(self):
        self.form(acknowledge="replica", **ALWAYS)
        wait_members(self.nodes)
        snapshot = self.copy_volume(self.primary)
        write(self.primary, "later")
        self.return_volume(self.primary, snapshot)

    def test_the_replica_takes_over_from_a_primary_whose_volume_returned_from_a_snapshot(self):
        self.roll_primary_back()
        for server in reversed(self.nodes.servers):
            server.start(wait=False)
        until(lambda: self.replica._answers() and self.replica.role() == "master", 60, "the replica takes over")
        self.nodes.wait_healthy()
        self.assertEqual(count_keys(self.replica, "later"), 100)
        self.expect_no_alarm()

    def test_a_primary_whose_snapshot_calls_it_a_replica_hands_its_slots_over(self):
        self.form(acknowledge="replica", **ALWAYS)
        wait_members(self.nodes)
        snapshot = self.copy_volume(self.replica)
        self.replica.call("CLUSTER", "FAILOVER")
        until(lambda: self.replica.ask("SET", TAG, 1) == "OK" and self.primary.role() == "slave", 30, "the roles change")
        wait_members(self.nodes)
        write(self.replica, "later")
        self.return_volume(self.replica, snapshot)
        for server in self.nodes.servers:
            server.start(wait=False)
        until(lambda: self.primary._answers() and self.primary.role() == "master", 60, "the former primary takes over")
        self.nodes.wait_healthy()
        self.assertEqual(count_keys(self.primary, "later"), 100)
        self.expect_no_alarm()

    def test_a_silent_replica_sets_the_missing_writes_aside(self):
        self.roll_primary_back()
        for server in self.nodes.servers:
            if server is not self.replica:
                server.start()
        until(lambda: self.primary.ask("SET", TAG, 1) == "OK", 60, "the primary serves its files")
        self.replica.start()
        until(lambda: "DataLost" in self.primary.log(), 30, "the primary reports the loss")
        self.nodes.wait_healthy()
        (tail,) = set_aside(self.replica, "*.aof")
        self.assertEqual(tail.read_bytes().count(b"later"), 100)

    def roll_back_behind_a_move(self, victim):
        """Returns a key that has moved to the first shard since. The other node of that shard stays down."""
        self.form(acknowledge="replica", **ALWAYS)
        wait_members(self.nodes)
        moved, source = key_in(6000, 6100), self.nodes.servers[1]
        source.call("SET", moved, "moved")
        victim = getattr(self, victim)
        snapshot = self.copy_volume(victim)
        moves.move(source, self.primary, 6000, 6100)
        until(lambda: all("6000-6100" in Path(each.directory, "nodes.conf").read_text() for each in self.nodes.servers), 30,
              "all nodes have saved the move")
        self.return_volume(victim, snapshot)
        for server in self.nodes.servers:
            if server is victim or server not in (self.primary, self.replica):
                server.start(wait=False)
        return moved

    def wait_for_state(self, server, state):
        until(lambda: server._answers() and server.info("guccho").get("shard_waits") == state, 60, f"{server} says {state}")

    def test_an_outdated_primary_waits_for_its_replica_also_after_a_restart(self):
        moved = self.roll_back_behind_a_move("primary")
        self.wait_for_state(self.primary, "FilesOutdated")
        self.primary.kill()
        self.primary.start()
        self.wait_for_state(self.primary, "FilesOutdated")
        self.replica.start()
        until(lambda: self.replica.ask("GET", moved) == b"moved", 60, "the replica serves the moved key")
        self.nodes.wait_healthy()
        self.expect_no_alarm()

    def test_accept_loss_ends_the_wait_of_an_outdated_primary(self):
        moved = self.roll_back_behind_a_move("primary")
        self.wait_for_state(self.primary, "FilesOutdated")
        self.primary.call("CLUSTER", "FAILOVER", "FORCE", "ACCEPT-LOSS")
        until(lambda: self.primary.ask("GET", moved) is None, 60, "the primary serves its files")
        self.replica.start()
        until(lambda: set_aside(self.replica, "*.rdb"), 60, "the replica sets the moved key aside")
        self.nodes.wait_healthy()
        Program("recover", "--to", uri(self.primary), "--apply").result()
        self.assertEqual(self.primary.call("GET", moved), b"moved")

    def test_a_replica_from_before_a_move_is_not_elected(self):
        moved = self.roll_back_behind_a_move("replica")
        self.wait_for_state(self.replica, "CopyOutdated")
        self.primary.start()
        self.nodes.wait_healthy()
        self.assertEqual(self.primary.call("GET", moved), b"moved")
        wait_members(self.nodes)
        self.primary.kill()
        until(lambda: self.replica.ask("GET", moved) == b"moved", 60, "the replica has caught up, and is elected")
        self.assertNotIn("DataLost", self.replica.log())

    def test_a_damaged_history_is_unknown_and_the_data_loads(self):
        self.form(appendonly="yes")
        kill_at_once(self.nodes.servers)
        for part in aof_files(self.primary)[1:] + aof_files(self.replica)[1:]:
            damaged, count = re.subn(rb"history=\w", b"history=?", part.read_bytes())
            self.assertEqual(count, 1)
            part.write_bytes(damaged)
        self.nodes.start().wait_healthy()
        self.assertEqual(count_keys(self.nodes.owner_of(0), "first"), 100)
        self.assertEqual(set_aside(self.primary, "copy-*") + set_aside(self.replica, "copy-*"), [])


class Strangers(TransferCase):
    def take_all_slots(self, old, **directives):
        """An administrator gives all slots to an empty node, and moves no key."""
        new = self.server(**directives)
        old.call("CLUSTER", "MEET", "127.0.0.1", new.port)
        until(lambda: new.cluster_info()["cluster_slots_assigned"] == "16384", 30, "the new node knows the owner")
        new.call("CLUSTER", "BUMPEPOCH")
        until(lambda: int(new.cluster_info()["cluster_my_epoch"]) > int(old.cluster_info()["cluster_my_epoch"])
              or new.call("CLUSTER", "BUMPEPOCH") is None, 30, "the new node has the greater epoch")
        return new

    def steal(self, new, first, last):
        with new.connect() as client:
            client.send(b"".join(resp.encode("CLUSTER", order, first, last) for order in ("DELSLOTSRANGE", "ADDSLOTSRANGE")))
            self.assertEqual([client.read(), client.read()], ["OK", "OK"])

    def owner_with_keys(self, **directives):
        server = Server(io_threads=2, **directives)
        self._started.append(server)
        self.addCleanup(server.remove)
        allow_faults(server)
        write(serve_all(server.start()), "own")
        return server

    def expect_in_file(self, server, pattern):
        until(lambda: server.info("guccho")["set_aside_copies"] == "1", 60, "the copy is set aside")
        (copy,) = set_aside(server, pattern)
        reader = self.server(cluster=False)
        Program("restore", "--from", copy, "--to", uri(reader)).result()
        self.assertEqual(count_keys(reader, "own"), 100)
        return copy

    def test_a_node_that_loses_slots_sets_their_keys_aside(self):
        old = self.owner_with_keys()
        self.steal(self.take_all_slots(old), 0, 100)
        copy = self.expect_in_file(old, "slots-*.rdb")
        self.assertEqual(old.call("DBSIZE"), 0)
        os.utime(copy, (0, 0))
        time.sleep(1.5)
        self.assertTrue(copy.exists(), "a wrong clock removes no new file")
        old.call("CONFIG", "SET", "set-aside-max-age", 1)
        until(lambda: old.info("guccho")["set_aside_copies"] == "0", 30, "the file is removed by its age")
        self.assertFalse(copy.exists())

    @slow
    def test_so_does_a_node_that_loses_them_while_it_loads(self):
        old = self.owner_with_keys(appendonly="yes")
        old.call("EVAL", "for n = 1, 500000 do redis.call('SET', KEYS[1], n) end", 1, key_in(200, 300))
        new = self.take_all_slots(old)
        old.terminate()
        self.steal(new, 0, 100)
        old.start()
        self.expect_in_file(old, "slots-*.rdb")
        self.assertEqual(old.call("DBSIZE"), 1)

    @slow
    def test_keys_that_could_not_be_set_aside_outlast_a_restart_and_a_move_back(self):
        old = self.owner_with_keys(appendonly="yes")
        new = self.take_all_slots(old)
        moves.move(old, new, 16383, 16383)
        with fault(old, "fail write temp-slots"):
            self.steal(new, 0, 100)
            until(lambda: "CopyNotSetAside" in old.log(), 30, "the node keeps the keys")
            old.kill()
        old.start()
        until(lambda: old.cluster_info()["cluster_state"] == "ok", 30, "the node serves")
        moves.move(new, old, 0, 100)
        self.expect_in_file(old, "slots-*.rdb")

    def test_a_copy_that_is_discarded_before_the_sync_does_not_come_back(self):
        old = self.owner_with_keys()
        new = self.take_all_slots(old)
        self.steal(new, 0, 16383)
        (copy,) = until(lambda: set_aside(old, "copy-*.rdb"), 30, "the copy is set aside")
        old.call("CLUSTER", "SETASIDE", "DISCARD", copy.name)
        until(lambda: old.info("replication").get("master_link_status") == "up", 30, "the node follows")
        self.assertEqual((old.call("DBSIZE"), set_aside(old)), (0, []))

    def test_a_file_beyond_the_limit_in_bytes_is_refused(self):
        old = self.owner_with_keys(appendonly="yes", set_aside_max_bytes=500)
        new = self.take_all_slots(old)
        self.steal(new, 0, 16383)
        until(lambda: "set-aside-max-bytes" in old.info().get("replica_sync_error", ""), 30, "the node names the limit")
        self.assertEqual((old.call("DBSIZE"), set_aside(old)), (100, []))
        old.call("CONFIG", "SET", "set-aside-max-bytes", "1mb")
        self.expect_in_file(old, "copy-*.rdb")

    def test_an_unrelated_copy_stays_until_it_can_be_set_aside(self):
        old = self.owner_with_keys()
        new = self.take_all_slots(old)
        with fault(old, "fail write temp-copy"):
            self.steal(new, 0, 16383)
            until(lambda: "CopyNotSetAside" in old.info().get("replica_sync_error", ""), 30, "the node says why it does not sync")
            self.assertEqual(old.call("DBSIZE"), 100)
        self.expect_in_file(old, "copy-*.rdb")
        until(lambda: old.info("replication")["master_link_status"] == "up", 60, "the node syncs")
        self.assertEqual(old.call("DBSIZE"), 0)

    def test_a_mistyped_meet_joins_no_clusters(self):
        one, other = self.owner_with_keys(), self.owner_with_keys()
        one.call("CLUSTER", "MEET", "127.0.0.1", other.port)
        until(lambda: all("AnotherCluster" in server.log() for server in (one, other)), 30, "both refuse")
        until(lambda: [len(server.cluster_nodes()) for server in (one, other)] == [1, 1], 30, "the handshake has ended")
        self.assertEqual([one.call("DBSIZE"), other.call("DBSIZE")], [100, 100])


@slow
class StateDirectories(TransferCase):
    def test_a_copy_is_refused_while_the_original_runs_and_a_moved_directory_works(self):
        cluster = LocalCluster(3, 1, persistence={"mode": "log"})
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        cluster.up().wait_settled()
        with resp.Connection(cluster.nodes()[0].router_port) as client:
            run_all(client, (("SET", f"k{n}", n) for n in range(100)))
        original, copy = cluster.state, cluster.state + "2"
        subprocess.run(["cp", "-a", original, copy], check=False)  # files come and go meanwhile

        def expect_refusal(*command):
            cluster.state = copy
            refused = cluster.run(*command, check=False)
            cluster.state = original
            self.assertEqual(refused.returncode, 1)
            self.assertIn("are copies of one cluster", refused.stderr)
        expect_refusal("up")
        expect_refusal("down", "--yes", "--purge")
        expect_refusal("kill", "0-1")
        cluster.down()
        cluster.up().wait_settled()
        expect_refusal("up")

        cluster.down()
        cluster.state = original + "3"
        os.rename(original, cluster.state)
        cluster.up().wait_settled()
        with resp.Connection(cluster.nodes()[0].router_port) as client:
            self.assertEqual(client.call("DBSIZE"), 100)
        self.assertFalse(os.path.exists(original))
        self.assertNotIn("DataLost", "".join(cluster.events()))
