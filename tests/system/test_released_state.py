"""`guccho up` on the whole state directory of a release. Its ports are fixed, so it gets a network of its own."""

import unittest

from integration.lib.files import copy_released
from integration.lib.local import LocalCluster
from integration.lib.resp import Connection
from integration.lib.server import ROOT
from system.isolation import isolate


class ReleasedState(unittest.TestCase):
    def test_the_same_nodes_serve_again(self):
        isolate()
        cluster = LocalCluster(3, 1)
        self.addCleanup(cluster.remove)
        self.describe = cluster.describe
        released = f"{ROOT}/tests/compat/released/c1e3da2/state/whole"
        copy_released(released, cluster.state)
        nodes = cluster.up(file=False).wait_settled().nodes()
        with open(f"{released}/status.json") as file:
            status = file.read()
        self.assertEqual([node.id in status for node in nodes], [True] * 6)
        with Connection(nodes[0].router_port) as client:
            self.assertEqual(client.pipeline([("SET", key, 1) for key in "abc"]), ["OK"] * 3)
