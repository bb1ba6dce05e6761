"""rueidis with its default options, at each port that stands for one server. `./dev deps clients` builds the program."""

import subprocess

from compat.clients.programs import BUILT
from integration.lib.marks import slow
from integration.lib.router import RouterCase


@slow
class Defaults(RouterCase):
    def mode_at(self, port, *primary_name):
        """Runs the program, and returns the mode that rueidis has chosen."""
        run = subprocess.run([BUILT / "rueidis-client", f"127.0.0.1:{port}", *primary_name], capture_output=True, text=True,
                             timeout=60, check=False)
        self.assertEqual(run.returncode, 0, run.stderr)
        return run.stdout.strip()

    def test_a_node_alone_while_it_is_new_and_with_keys(self):
        server = self.server(cluster=False, io_threads=2)
        self.assertEqual([self.mode_at(server.port), self.mode_at(server.port)], ["standalone"] * 2)

    def test_the_router_port(self):
        self.assertEqual(self.mode_at(self.routed(3).servers[0].router_port), "standalone")

    def test_the_sentinel_port(self):
        server, port = self.routed(3).servers[0], self.spare_port()
        server.call("CONFIG", "SET", "router-sentinel-port", port)
        self.assertEqual(self.mode_at(port, "mymaster"), "sentinel")
