"""The checksums of the AOF: damage is refused by its place, and other programs and repairs by hand keep working."""

import re
import subprocess

from integration.lib.files import ALWAYS, MANIFEST, FilesCase, aof_files, check_with_redis_tools, crash, finish_jobs, serve_all
from integration.lib.transfer import Program, uri


class Checksums(FilesCase):
    def stopped_with(self, *commands):
        """Returns a node that was killed after these commands, and its incremental file."""
        server = self.node(**ALWAYS)
        for command in commands:
            server.call(*command)
        server.kill()
        return server, aof_files(server)[-1]

    def test_a_changed_byte_is_refused_by_its_place(self):
        for size in (0, 3 << 20):
            with self.subTest(size=size):
                server, part = self.stopped_with(("SET", "a", 1), ("SET", "b", "x" * size + "amount=1000"), ("SET", "c", 3))
                whole = part.read_bytes()
                part.write_bytes(whole.replace(b"amount=1000", b"amount=9000"))
                refusal = self.refusal(server)
                first, last = map(int, re.search(r"offset (\d+): .* up to offset (\d+) do not match", refusal).groups())
                self.assertRegex(whole[first:last], rb"^\*3\r\n\$3\r\nSET\r\n\$1\r\nb\r\n[^#]*amount=1000\r\n$")
                self.assertIn("aof-load-wrong-checksum", refusal)
                part.write_bytes(whole)
                self.assertEqual(serve_all(server.start()).call("DBSIZE"), 3)

    def test_a_write_that_is_missing_with_its_line_is_refused(self):
        server, part = self.stopped_with(("SET", "a", 1), ("SET", "b", 2), ("SET", "c", 3))
        part.write_bytes(re.sub(rb"\*3\r\n\$3\r\nSET\r\n\$1\r\nb\r\n[^#]*#SUM [^\n]*\n", b"", part.read_bytes()))
        self.assertIn("do not match their checksum", self.refusal(server))

    def test_the_directive_loads_an_edited_file_and_is_needed_once(self):
        server, part = self.stopped_with(("SET", "a", 1), ("FLUSHALL",))
        part.write_bytes(part.read_bytes().replace(b"*1\r\n$8\r\nFLUSHALL\r\n", b""))
        self.assertIn("aof-load-wrong-checksum", self.refusal(server))
        reader = self.server(cluster=False)
        restore = ("restore", "--from", part.parent, "--to", uri(reader))
        self.assertIn("--wrong-checksum-ok", Program(*restore).error())
        Program(*restore, "--wrong-checksum-ok").result()
        self.assertEqual(reader.call("GET", "a"), b"1")

        server.directives["aof-load-wrong-checksum"] = "yes"
        finish_jobs(serve_all(server.start()))
        del server.directives["aof-load-wrong-checksum"]
        self.assertEqual(crash(server).call("GET", "a"), b"1")

    def test_redis_tools_skip_the_lines_and_a_cut_file_loads(self):
        server, part = self.stopped_with(("SET", "a", 1), ("SET", "b", 2))
        check_with_redis_tools(server)
        whole = part.read_bytes()
        part.write_bytes(whole[:whole.rindex(b"#SUM")] + b"*3\r\n$3\r\nSET\r\nno command")
        subprocess.run(["redis-check-aof", "--fix", MANIFEST], cwd=server.directory, input=b"y\n", capture_output=True,
                       check=True)
        self.assertEqual(serve_all(server.start()).call("DBSIZE"), 2)

    def test_an_emptied_file_before_another_one_is_refused(self):
        server, part = self.stopped_with(("SET", "a", 1))
        serve_all(server.start()).call("SET", "b", 2)
        server.kill()
        part.write_bytes(b"")
        self.assertIn("the file before it ends", self.refusal(server))
