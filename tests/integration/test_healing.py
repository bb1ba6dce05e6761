"""A shard comes back without an operator, while the dead stay dead. The simulator has the cases of the protocol."""

import contextlib
from pathlib import Path

from integration.lib.case import Case
from integration.lib.cluster import Cluster
from integration.lib.files import ALWAYS, allow_faults, aof_files, fault
from integration.lib.marks import slow
from integration.lib.members import wait_members
from integration.lib.router import key_in
from integration.lib.server import kill_at_once
from integration.lib.wait import hold, until

KEY = key_in(0, 100)


class HealingCase(Case):
    def form(self, **directives):
        self.nodes = Cluster(3, 1, io_threads=1, **directives)
        self._started.append(self.nodes)
        self.addCleanup(self.nodes.remove)
        for server in self.nodes.servers:
            allow_faults(server)
        self.nodes.start().form()
        if "acknowledge" in directives:
            wait_members(self.nodes)
        self.primary, self.replica = self.nodes.servers[0], self.nodes.servers[3]
        self.primary.call("SET", KEY, 1)
        self.nodes.wait_replicated()

    def expect_takeover(self):
        until(lambda: self.replica.ask("GET", KEY) == b"1", 60, "the replica serves")
        self.assertEqual(self.replica.call("INCR", KEY), 2)


@slow
class PowerCut(HealingCase):
    def setUp(self):
        super().setUp()
        self.form(acknowledge="replica", **ALWAYS)
        self.note = Path(self.replica.directory, "appendonlydir/appendonly.aof.in-sync")

    def restart_all_but_the_primary(self):
        for server in self.nodes.servers[1:]:
            server.restart()

    def expect_wait(self):
        until(lambda: "NoMember" in self.replica.log(), 30, "the replica says why it waits")
        self.assertEqual(self.replica.role(), "slave")

    def test_an_in_sync_replica_takes_over_also_after_a_torn_write_and_a_second_cut(self):
        kill_at_once(self.nodes.servers)
        with aof_files(self.replica)[-1].open("ab") as file:
            file.write(b"*3\r\n$3\r\nSE")
        self.replica.restart()
        until(lambda: self.replica.log().count("Ready to accept") == 2, 20, "the replica has loaded its files")
        self.replica.kill()
        self.restart_all_but_the_primary()
        self.expect_takeover()
        self.assertNotIn("DataLost", self.replica.log())
        self.assertFalse(self.note.exists())

    def test_a_replica_that_has_acknowledged_from_memory_waits(self):
        self.replica.call("CONFIG", "SET", "appendfsync", "everysec")
        self.primary.call("SET", KEY, 2)
        kill_at_once(self.nodes.servers)
        self.restart_all_but_the_primary()
        self.expect_wait()

    def test_a_replica_with_a_repaired_file_waits(self):
        kill_at_once(self.nodes.servers)
        part = aof_files(self.replica)[-1]
        whole = part.read_bytes()
        write = whole.rindex(b"*3\r\n")
        part.write_bytes(whole[:write] + b"damage" + whole[write:])
        self.replica.restart(wait=False)
        until(lambda: not self.replica.alive(), 20, "the replica refuses its file")
        part.write_bytes(whole[:write])
        self.restart_all_but_the_primary()
        self.expect_wait()


class Disks(HealingCase):
    def test_a_primary_that_cannot_write_hands_over(self):
        self.form(appendonly="yes")
        with fault(self.primary, "fail write *"):
            with contextlib.suppress(OSError, EOFError):  # the first write that fails gets no reply
                self.primary.ask("SET", KEY, 1)
            self.expect_takeover()
        self.assertIn("PrimaryCannotWrite", self.replica.log())

    @slow
    def test_a_replica_that_cannot_write_either_stays_one(self):
        self.form(appendonly="yes")
        with fault(self.replica, "fail write *"), fault(self.primary, "fail write *"):
            with contextlib.suppress(OSError, EOFError):
                self.primary.ask("SET", KEY, 1)
            hold(lambda: self.replica.role() == "slave", 5, "the roles stay")

    @slow
    def test_an_election_ends_while_each_sync_is_slow(self):
        self.form(cluster_node_timeout=1000)
        with contextlib.ExitStack() as faults:
            for server in self.nodes.servers:
                faults.enter_context(fault(server, "slow sync *"))
            self.primary.kill()
            self.expect_takeover()
        self.assertEqual([server.role() for server in self.nodes.servers[1:3]], ["master"] * 2)
