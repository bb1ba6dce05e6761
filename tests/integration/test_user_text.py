"""A client's text stays text in the log, in INFO, in the configuration file and on the terminal."""

import json
import subprocess
from pathlib import Path

from integration.lib.case import Case
from integration.lib.server import GUCCHO
from integration.lib.stalled_replica import begin_full_sync
from integration.lib.wait import until

LOG = "redis.log(redis.LOG_WARNING, ARGV[1])"


class UserText(Case):
    def test_a_script_writes_one_line_of_the_log(self) -> None:
        server = self.server(cluster=False)
        text = "привет\n1:M forged\r\x1b[2J\x9b\u2028"
        server.call("EVAL", LOG, 0, text.encode() + b"\xff")
        self.assertIn(r"привет\x0a1:M forged\x0d\x1b[2J\xc2\x9b\xe2\x80\xa8\xff", server.log())
        server.call("CONFIG", "SET", "log-format", "json")
        server.call("EVAL", LOG, 0, text.encode())
        self.assertIn(text, [json.loads(line)["message"] for line in server.log().splitlines() if line.startswith("{")])

    def test_a_client_adds_no_field_to_info(self) -> None:
        server = self.server(cluster=False)
        server.ask("EVAL", "return {err='role:slave x'}", 0)
        self.assertEqual(server.info("errorstats"), {"errorstat_role_slave": "count=1"})
        with server.connect() as replica:
            begin_full_sync(replica, "ip-address", "x\r\nforged:1\r\n")
            until(lambda: "slave0" in server.info("replication"), 20, "the replica is listed")
            info = server.info("replication")
        self.assertIn("forged", info["slave0"])
        self.assertNotIn("forged", info)

    def test_a_data_file_is_no_configuration(self) -> None:
        folder = self.server(cluster=False).directory
        large, small = Path(folder, "large.rdb"), Path(folder, "small.rdb")
        with large.open("wb") as file:
            file.truncate(65 << 20)
        small.write_bytes(b"REDIS\x1b[2J" + b"x" * 100000)
        for path, reason in ((large, b"more than 64 MiB"), (small, rb"unknown directive 'REDIS\x1b[2J")):
            done = subprocess.run([GUCCHO.executable, path], capture_output=True, timeout=60, check=False, cwd=folder)
            self.assertEqual(done.returncode, 1)
            self.assertIn(path.name.encode(), done.stderr)
            self.assertIn(reason, done.stderr)
            self.assertLess(len(done.stderr), 1000)
