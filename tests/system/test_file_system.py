"""A node on a real ext4 in a loop file: the power is cut under load, and the disk is full, frozen or read-only."""

import fcntl
import os
import random
import struct
import tempfile
import time
from pathlib import Path

from integration.lib.files import ALWAYS, Counters, FilesCase, crash, fault, figure
from integration.lib.wait import until
from system.isolation import isolate, run

EXT4_IOC_SHUTDOWN, WITHOUT_LOG_FLUSH = 0x8004587D, 2


class FileSystem(FilesCase):
    def setUp(self):
        super().setUp()
        isolate()
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.image, self.disk = folder / "image", folder / "disk"
        self.disk.mkdir()
        run("mkfs.ext4", "-q", "-m", 0, self.image, "64M")
        self.mount()
        self.addCleanup(run, "umount", self.disk)

    def mount(self):
        # Without this option ext4 hides a missing sync before a rename.
        run("mount", "-o", "loop,noauto_da_alloc", self.image, self.disk)

    def cut_power(self, server):
        descriptor = os.open(self.disk, os.O_RDONLY)
        fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", WITHOUT_LOG_FLUSH))
        os.close(descriptor)
        server.kill()
        run("umount", self.disk)
        self.mount()

    def cut_under_load(self, server, seconds, may_lose=None):
        with Counters(server) as counters:
            end = time.monotonic() + seconds
            while time.monotonic() < end:
                if may_lose is None:
                    server.ask(random.choice(("BGREWRITEAOF", "BGSAVE")))
                time.sleep(random.random() / 30)
            cut = time.monotonic()
            self.cut_power(server)
        # A real cut also ends the process. Here it lives on, and a sync that overlaps the shutdown may falsely succeed.
        counters.verify(crash(server), before=cut - (may_lose or 0))

    def test_always_loses_nothing(self):
        server = self.node(dir=self.disk, **ALWAYS)
        for _ in range(20):
            self.cut_under_load(server, 0.2)

    def test_everysec_loses_a_second_and_the_time_of_a_sync(self):
        self.cut_under_load(self.node(dir=self.disk, appendonly="yes"), 3.5, may_lose=2)

    def test_a_missing_sync_of_the_commands_is_found(self):
        server = self.node(dir=self.disk, faults=True, **ALWAYS)
        server.call("SET", "k", 1)
        with fault(server, "skip sync *.incr.aof"), self.assertRaisesRegex(AssertionError, "was acknowledged"):
            self.cut_under_load(server, 0.2, may_lose=0)

    def test_a_missing_sync_before_a_rename_is_found(self):
        server = self.node(dir=self.disk, faults=True, **ALWAYS)
        with fault(server, "skip sync *.base"), self.assertRaisesRegex(AssertionError, "base.rdb': rdb: offset 0"):
            for _ in range(10):
                self.cut_under_load(server, 0.2)

    def test_a_full_disk(self):
        server = self.node(dir=self.disk, auto_aof_rewrite_percentage=0, **ALWAYS)
        (self.disk / "other").write_bytes(bytes(30 << 20))
        count = 0
        while (reply := server.ask("SET", count, bytes(100_000))) == "OK":
            count += 1
        self.assertRegex(str(reply), "^MISCONF.*No space left")
        self.assertEqual(server.call("STRLEN", 0), 100_000)
        server.call("CLUSTER", "SAVECONFIG")
        (self.disk / "other").unlink()
        until(lambda: server.ask("SET", "k", 1) == "OK", 10, "it recovers")

        self.assertRaises((OSError, EOFError), server.call, "SET", "larger than the disk", bytes(70 << 20))
        until(lambda: int(figure(server, "aof_current_size")) < 30 << 20, 10, "the file is cut back")
        self.assertEqual(crash(server).call("DBSIZE"), count + 1)

    def test_a_rewrite_makes_room(self):
        server = self.node(dir=self.disk, **ALWAYS)
        for _ in range(600):
            until(lambda: server.ask("SET", "k", bytes(100_000)) == "OK", 10, "the write is taken")
        self.assertIn("No space left", server.log())

    def test_a_frozen_disk(self):
        server = self.node(dir=self.disk, appendonly="yes")
        until(lambda: "Voter list" in server.log(), 20, "it has nothing more to save of the cluster's state")
        server.call("CLUSTER", "SAVECONFIG")
        with Counters(server) as counters:
            run("fsfreeze", "--freeze", self.disk)
            try:
                until(lambda: figure(server, "aof_last_write_status") == "err", 20, "it notices")
                self.assertRegex(str(server.ask("SET", "k", 1)), "^MISCONF")
                counters.verify(server)
            finally:
                run("fsfreeze", "--unfreeze", self.disk)
        until(lambda: server.ask("SET", "k", 1) == "OK", 10, "it recovers")

    def test_a_read_only_disk(self):
        server = self.node(dir=self.disk, **ALWAYS)
        with Counters(server) as counters:
            run("mount", "-o", "remount,abort", self.disk)  # as ext4 does after an error
            until(lambda: "MISCONF" in str(server.ask("SET", "k", 1)), 20, "it notices")
        counters.verify(server)
        server.kill()
        run("umount", self.disk)
        run("mount", "-o", "loop", self.image, self.disk)
        run("mount", "-o", "remount,ro", self.disk)
        self.assertIn("Read-only file system", self.refusal(server))
