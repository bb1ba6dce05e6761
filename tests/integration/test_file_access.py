"""No other user can read a node's files."""

import os
import stat
from pathlib import Path

from integration.lib.case import Case
from integration.lib.files import finish_jobs


def open_files(server, rights):
    """The node's files and folders that give any of these rights. The test's harness writes the log and the configuration."""
    paths = [path for path in Path(server.directory).rglob("*") if path.suffix != ".log" and path.name != "redis.conf"]
    return sorted(path.name for path in paths if path.stat().st_mode & rights)


class FileAccess(Case):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0))

    def write_all_kinds(self, server):
        server.call("SET", "card", "4111")
        for command in ("SAVE", "BGREWRITEAOF"):
            finish_jobs(server)
            server.call(command)
        finish_jobs(server)
        server.terminate()  # a running node renames its temporary files
        self.assertLessEqual({"dump.rdb", "appendonlydir", "nodes.conf"}, set(open_files(server, stat.S_IRUSR)))

    def test_new_files_are_closed_whatever_the_umask(self):
        server = self.server(cluster=False, appendonly="yes")
        self.write_all_kinds(server)
        self.assertEqual(open_files(server, stat.S_IRWXG | stat.S_IRWXO), [])

    def test_a_start_closes_the_nodes_own_files_and_no_others(self):
        server = self.server(cluster=False, appendonly="yes")
        self.write_all_kinds(server)
        directory = Path(server.directory)
        (directory / "set-aside").mkdir(exist_ok=True)
        for name in ("set-aside/slots-1.rdb", "notes.txt"):
            (directory / name).write_bytes((directory / "dump.rdb").read_bytes())
        for path in [directory / "dump.rdb", directory / "appendonlydir", *directory.glob("appendonlydir/*")]:
            path.chmod(0o755)
        server.restart()
        self.assertEqual(server.call("GET", "card"), b"4111")
        server.terminate()
        self.assertEqual(open_files(server, stat.S_IRWXG | stat.S_IRWXO), ["notes.txt"])

    def test_the_group_of_the_directory_gets_its_rights(self):
        server = self.server(cluster=False, appendonly="yes")
        server.terminate()
        Path(server.directory).chmod(0o2750)
        server.restart()
        self.write_all_kinds(server)
        self.assertIn("dump.rdb", open_files(server, stat.S_IRGRP))
        self.assertEqual(open_files(server, stat.S_IWGRP | stat.S_IRWXO), [])
