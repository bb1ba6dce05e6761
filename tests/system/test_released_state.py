"""`guccho up` on the whole state directory of a release. Its ports are fixed, so it gets a network of its own."""

import unittest
from pathlib import Path

from integration.lib.files import copy_released
from integration.lib.local import LocalCluster
from integration.lib.resp import Connection
from integration.lib.server import ROOT
from integration.lib.wait import until
from system.isolation import isolate


class ReleasedState(unittest.TestCase):
    def client_of(self, commit):
        """Starts the cluster that this commit left, with the same six nodes."""
        isolate()
        self.cluster = cluster = LocalCluster(3, 1)
        self.addCleanup(cluster.remove)
        self.describe = cluster.describe
        released = f"{ROOT}/tests/compat/released/{commit}/state/whole"
        copy_released(released, cluster.state)
        nodes = cluster.up(file=False).wait_settled().nodes()
        with open(f"{released}/status.json") as file:
            status = file.read()
        self.assertEqual([node.id in status for node in nodes], [True] * 6)
        return self.enterContext(Connection(nodes[0].router_port))

    def test_the_same_nodes_serve_again(self):
        self.assertEqual(self.client_of("c1e3da2").pipeline([("SET", key, 1) for key in "abc"]), ["OK"] * 3)

    def test_nodes_with_files_serve_their_keys_again(self):
        self.expect_keys(self.client_of("324818f"))

    def test_live_settings_users_and_the_ca_stay(self):
        client = self.client_of("0838aff")
        self.expect_keys(client)
        for node in self.cluster.nodes():
            self.assertEqual([node.call("CONFIG", "GET", name)[1] for name in ("acknowledge", "slowlog-max-len")],
                             [b"replica", b"77"])
        until(lambda: sum(b"acknowledge_copies:2" in node.call("INFO", "guccho") for node in self.cluster.nodes() if node.slots)
              == 3, 30, "each primary has an in-sync replica")
        self.assertEqual(client.call("MSET", "a", 1, "b", 2, "c", 3), "OK")
        login = Path(ROOT, "tests/compat/released/0838aff/state/whole/logins/cart")
        client.call("AUTH", "cart", (login / "password").read_text().strip())
        self.assertEqual(client.call("GET", "a"), b"1")
        self.assertRegex(str(client.ask("GET", "b")), "^NOPERM")
        self.assertIn((login / "ca.crt").read_text().strip(), Path(self.cluster.state, "logins/cart/ca.crt").read_text())

    def expect_keys(self, client):
        for database in (0, 3):
            client.call("SELECT", database)
            self.assertEqual(client.call("MGET", *"abc"), [f"{key} in {database}".encode() for key in "abc"])
        self.assertEqual(client.call("FCALL", "kept", 0), 7)
