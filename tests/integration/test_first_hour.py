"""What the guccho command says is true, and says what to do next."""

import fcntl
import os
import pty
import re
import shutil
import signal
import socket
import struct
import subprocess
import termios
import unittest
import urllib.request
from pathlib import Path

from integration.lib import ports
from integration.lib.local import GUCCHO, LocalCluster
from integration.lib.marks import slow
from integration.lib.server import BINARIES, folder_for_programs
from integration.lib.wait import until


class FirstHour(unittest.TestCase):
    def cluster(self, *shape):
        cluster = LocalCluster(*shape)
        self.addCleanup(cluster.remove)
        self.describe = cluster.describe
        return cluster

    @slow
    def test_from_plan_to_down(self):
        cluster = self.cluster(3, 1)
        cluster.state = f"{cluster.directory}/guccho/test"

        def listed():
            return subprocess.check_output([GUCCHO, "list"], env={"XDG_STATE_HOME": cluster.directory}, text=True).split()[1]
        self.assertIn("shard 2", cluster.run("plan", "-f", cluster.file).stdout)
        self.assertFalse(os.path.exists(cluster.state))
        cluster.up().wait_settled()
        self.assertNotIn("Z ! ", Path(cluster.log_path).read_text())
        self.assertNotIn("no operator", cluster.run("status").stdout)
        self.assertIn("Ctrl-C", cluster.run("up", check=False).stderr)
        self.assertEqual(listed(), "Ready")
        cluster.kill_operator(signal.SIGINT)
        for command in (["status"], ["scale", "--primaries", "3"], ["rebalance"]):
            self.assertIn("no operator runs", cluster.run(*command).stdout)
        cluster.run("down", "--yes")
        self.assertEqual(listed(), "Down")
        self.assertIn("`guccho up` starts it again", cluster.run("status").stdout)

    @slow
    def test_mistakes_get_advice(self):
        for typed, meant in (("stauts", "status"), ("up --flie x", "--file"), ("up x.yaml", "-f x.yaml")):
            done = subprocess.run([GUCCHO, *typed.split()], capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 2)
            self.assertIn(f"did you mean '{meant}'?", done.stderr)
        cluster = self.cluster(1, 0)
        for spec, advice in (({"primaires": 3}, "did you mean 'primaries'?"),
                             ({"primaries": 3, "resources": {"limits": {"memory": "5GB"}}}, "5Gi"),
                             ({"primaries": 3, "config": {"maxmemory": "5Gi"}}, "5gb"),
                             ({"primaries": 3, "config": {"metrics-port": 9121}}, "spec.local.firstMetricsPort")):
            cluster.spec = spec
            cluster.write()
            self.assertIn(advice, cluster.run("plan", "-f", cluster.file, check=False).stderr)

    @slow
    def test_a_password_file_from_windows_and_its_change(self):
        cluster = self.cluster(1, 0)
        file = Path(cluster.directory, "password")
        file.write_text("geheim\r\n", "utf-8-sig")
        cluster.write(auth={"passwordFile": str(file)})
        cluster.up().wait_settled()
        self.assertEqual(cluster.node("0-0").call("AUTH", "geheim"), "OK")
        file.write_text("another \r\n")
        client = self.enterContext(cluster.node("0-0").connect())
        until(lambda: client.ask("AUTH", "another") == "OK", 30, "the node takes the new password")

    @slow
    def test_a_busy_port_is_named_and_metrics_ports_come_by_a_rollout(self):
        cluster = self.cluster(1, 2)
        busy = cluster.spec["local"]["firstPort"]
        self.enterContext(socket.create_server(("127.0.0.1", busy)))
        cluster.up().wait_settled()
        self.assertEqual(sum(f"in use by another program: {busy};" in line for line in cluster.events()), 1)
        cluster.kill_operator(signal.SIGINT)
        first = cluster.spec["local"]["firstMetricsPort"] = ports.take_block(3)
        cluster.write()
        cluster.up()
        for port in range(first, first + 3):
            until(lambda: b"redis_up 1" in urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics").read(), 60, "a page")

    @slow
    def test_a_node_comes_back_after_its_program_moved(self):
        cluster = self.cluster(1, 1)
        program = shutil.copy(f"{BINARIES}/guccho-node", folder_for_programs(cluster.directory))
        cluster.up("--node-program", program).wait_settled()
        cluster.kill_operator(signal.SIGINT)
        os.remove(program)
        cluster.run("kill", "0-1")
        until(lambda: "126" in cluster.node("0-1").state, 20, "it cannot start")
        cluster.up().wait_settled()

    def test_the_live_table_fits_a_small_terminal(self):
        cluster = self.cluster(3, 2)
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 20, 80, 0, 0))
        cluster.operator = subprocess.Popen([GUCCHO, "up", "--state", cluster.state, "-f", cluster.file], stdout=theirs)
        os.close(theirs)
        shown = bytearray()
        until(lambda: shown.extend(os.read(ours, 65536)) or re.search(rb"router \d+ +following", shown), 60, "a replica")
        cluster.kill_operator()
        self.assertLess(max(map(int, re.findall(rb"\x1b\[(\d+)A", shown))), 20)
