"""The guccho command on a terminal and in a pipe, and with files that are odd or huge."""

import contextlib
import fcntl
import json
import os
import pty
import resource
import socket
import struct
import subprocess
import termios
import unittest
from pathlib import Path

from integration.lib.local import COMMAND_SECONDS, GUCCHO, LocalCluster
from integration.lib.marks import slow
from integration.lib.server import die_with_parent
from integration.lib.wait import until


def on_a_terminal(*arguments, typed=b""):
    """The exit status and the lines of the command, on a terminal of 80 columns."""
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 80, 0, 0))
    with subprocess.Popen([GUCCHO, *arguments], stdin=theirs, stdout=theirs, stderr=theirs) as process:
        os.close(theirs)
        os.write(ours, typed)
        shown = b""
        with contextlib.suppress(OSError):  # Linux reports the end of a terminal as an error
            while more := os.read(ours, 65536):
                shown += more
    os.close(ours)
    return process.returncode, shown.decode().splitlines()


class CommandLine(unittest.TestCase):
    def cluster(self, *shape, **spec):
        cluster = LocalCluster(*shape, **spec)
        self.addCleanup(cluster.remove)
        return cluster

    @slow
    def test_from_standard_input_to_down(self):
        cluster = self.cluster(1, 1, persistence={"mode": "snapshot"})
        self.describe = cluster.describe
        ours, theirs = socket.socketpair()  # Node.js gives its children such an input
        with ours, theirs, open(cluster.log_path, "ab") as log:
            ours.sendall(Path(cluster.file).read_bytes())
            cluster.operator = subprocess.Popen([GUCCHO, "up", "--state", cluster.state, "-f", "-"], stdin=theirs, stdout=log,
                                                stderr=log, preexec_fn=die_with_parent)
        until(lambda: Path(cluster.state, "resource.json").exists(), 60, "the resource is applied")
        cluster.wait_settled()

        _, lines = on_a_terminal("status", "--state", cluster.state)
        self.assertLessEqual(max(map(len, lines)), 80)
        self.assertRegex("\n".join(lines), r"\n0-1 .*, router \d+")
        self.assertIn("IN SYNC", cluster.run("status").stdout, "a pipe gets all columns")

        self.assertEqual(on_a_terminal("down", "--state", cluster.state, typed=b"yep\n")[0], 1)
        self.assertEqual(on_a_terminal("down", "--state", cluster.state, typed=b"Y \n")[0], 0)
        status = json.loads(cluster.run("status", "--json").stdout)
        self.assertEqual((status["phase"], status["ready"]), ("Down", False))
        self.assertEqual([status["conditions"]["Degraded"][field] for field in ("status", "reason")], ["False", "ShutDown"])
        for command in (["status"], ["plan"], ["plan", "-f", cluster.file], ["rebalance"]):
            self.assertEqual(cluster.run(*command).stdout,
                             "test: Down, by `guccho down`; `guccho up` starts it again from its files\n")

    def test_a_password_file_of_standard_input_is_in_the_working_directory(self):
        cluster = self.cluster(1, 0, auth={"passwordFile": "password"})
        done = subprocess.run([GUCCHO, "plan", "--state", cluster.state, "-f", "-"], input=Path(cluster.file).read_text(),
                              cwd=cluster.directory, capture_output=True, text=True, timeout=COMMAND_SECONDS, check=False)
        self.assertRegex(done.stderr, f"^guccho: standard input: .*{cluster.directory}/password")

    def test_an_error_quotes_control_characters_as_text(self):
        cluster = self.cluster(1, 0, **{"\x1b[2J\nforged": 1})
        self.assertRegex(cluster.run("plan", "-f", cluster.file, check=False).stderr, r"^.*\\x1b\[2J\\x0aforged.*\n$")

    @slow
    def test_huge_files_are_refused_in_little_memory(self):
        def limit():
            resource.setrlimit(resource.RLIMIT_DATA, (128 << 20, 128 << 20))
        cluster = self.cluster(1, 0)
        for text, error in (("a: [" + "1," * 1_400_000 + "]", "more than 100000 values"),
                            ("[" + "1," * 1_400_000 + "]", "more than 100000 values"),
                            ('["a" "b",' + "1," * 1_400_000 + "]", "line 1: end of sequence flow not found"),
                            ("[" * 2_800_000, "nested deeper than 64")):
            Path(cluster.file).write_text(text)
            done = subprocess.run([GUCCHO, "plan", "--state", cluster.state, "-f", cluster.file], preexec_fn=limit,
                                  capture_output=True, text=True, timeout=COMMAND_SECONDS, check=False)
            self.assertIn(error, done.stderr)
