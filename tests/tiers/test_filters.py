"""What `./dev test FILTER` builds in this project, and what bare ctest and clangd find in its release build."""

import contextlib
import json
import re
import subprocess
import unittest
from pathlib import Path

from tiers import catalog, stamps, table
from tiers.stages import ROOT

BUILD = "build/release"


class Filters(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(ROOT))

    def needs(self, stage, *filters):
        return [step.name for step in stage.narrowed(filters).needs]

    def test_the_sources_name_the_same_cases_as_the_programs(self):
        named = {name for entry in catalog.read(BUILD) if entry.label == "unit" for name in entry.tests()}
        self.assertEqual(named, {re.sub(r"(/.*/).*", r"\1", name) for name in table.UNIT.tests()})

    def test_a_unit_test_needs_only_its_program(self):
        self.assertEqual(self.needs(table.UNIT, "AnElectionUnderWayIsWaitedFor"), ["build cluster_test"])
        self.assertEqual(self.needs(table.UNIT, "^slots_test", "rdb_compat"), ["build rdb_roundtrip slots_test"])
        with_parameter = next(name for name in table.UNIT.tests() if name.startswith("store_test.Seeds/"))
        self.assertEqual(self.needs(table.UNIT, with_parameter), ["build store_test"])
        self.assertEqual(self.needs(table.MORE_SEEDS, "sim_commits"), ["build commit_sim"])
        self.assertIsNone(table.UNIT.narrowed(["test_wait"]))

    def test_a_python_test_needs_only_the_programs_that_its_modules_start(self):
        self.assertEqual(self.needs(table.INTEGRATION, "test_watch.")[0], "build guccho-node")
        self.assertEqual(self.needs(table.SLOW, "test_scopes.")[0], "build guccho-node node_admin scope_table")
        self.assertIn("guccho-operator", self.needs(table.SLOW, "test_upgrade.")[0])

    def test_only_its_users_wait_for_the_last_release_and_the_client_programs(self):
        slow = {table.LAST_RELEASE.name, table.CLIENTS.name}
        for name, wanted in (("test_upgrade.", {table.LAST_RELEASE.name}), ("clients.test_clients.", {table.CLIENTS.name}),
                             ("generator.test_random.", set())):
            self.assertEqual(slow.intersection(self.needs(table.SLOW, name)), wanted)

    def test_bare_ctest_runs_the_quick_tier_and_finds_each_program(self):
        tests = json.loads(subprocess.check_output(["ctest", "--test-dir", BUILD, "--show-only=json-v1"]))["tests"]
        self.assertEqual([test["name"] for test in tests if not Path(test.get("command", [""])[0]).is_file()], [])
        self.assertCountEqual([test["name"] for test in tests], [*table.UNIT.tests(), *table.SEEDS.tests(), "servers",
                                                                 "python.tidy", "python.compat", "python.integration"])

    def test_clangd_has_a_command_for_each_source(self):
        known = {entry["file"] for entry in json.loads(Path(BUILD, "clangd/compile_commands.json").read_text())}
        self.assertEqual([name for name in stamps.files_in(ROOT, ["*.cc"]) if str(ROOT / name) not in known],
                         ["tests/fuzz/libfuzzer.cc"])  # only the preset "fuzz" builds it
