"""Nodes of one machine share the memory limit of the container that they all run in."""

import unittest
from pathlib import Path

from integration.lib.local import LocalCluster
from system.isolation import isolate, run


class Container(unittest.TestCase):
    def test_nodes_share_its_memory(self):
        isolate()
        run("mount", "-t", "tmpfs", "tmpfs", "/sys/fs/cgroup")
        Path("/sys/fs/cgroup/memory.max").write_text(f"{1 << 30}\n")
        cluster = LocalCluster(3, 0)
        self.addCleanup(cluster.remove)
        cluster.up().wait_settled()
        self.assertEqual([int(node.call("CONFIG", "GET", "maxmemory")[1]) for node in cluster.nodes()], [1 << 28] * 3)
