"""`guccho up` on the whole state directory of a release. Its ports are fixed, so it gets a network of its own."""

import unittest

from integration.lib.files import copy_released
from integration.lib.local import LocalCluster
from integration.lib.resp import Connection
from integration.lib.server import ROOT
from system.isolation import isolate


class ReleasedState(unittest.TestCase):
    def client_of(self, commit):
        """Starts the cluster that this commit left, with the same six nodes."""
        isolate()
        cluster = LocalCluster(3, 1)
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
        client = self.client_of("324818f")
        for database in (0, 3):
            client.call("SELECT", database)
            self.assertEqual(client.call("MGET", *"abc"), [f"{key} in {database}".encode() for key in "abc"])
        self.assertEqual(client.call("FCALL", "kept", 0), 7)
