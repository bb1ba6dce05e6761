"""The table of promises has a workload for each value type and for each group of commands."""

import re
import unittest
from pathlib import Path

from system.promises.workloads import WORKLOADS

NODE = Path(__file__).resolve().parents[2] / "node"


class Workloads(unittest.TestCase):
    def test_each_value_type_has_one(self):
        types = {source.parent.name for source in NODE.glob("types/*/type.cc")}
        self.assertIn("string", types)
        self.assertEqual(types, {workload.value_type for workload in WORKLOADS} - {""}, "see docs/internals/promises.md")

    def test_each_group_of_commands_has_one(self):
        groups = {group for source in NODE.rglob("*.cc") for group in re.findall(r'\.group = "([^"]+)"', source.read_text())}
        self.assertEqual(groups, {group for workload in WORKLOADS for group in workload.groups}, "see docs/internals/promises.md")

    def test_each_one_presses_on_memory(self):
        for workload in (kind() for kind in WORKLOADS):
            self.assertTrue(workload.heavy_reads() or workload.heavy_write("key"), workload.name)
