"""`./dev test ci` on a small project: the order of the tiers after the gate, and those that it leaves out."""

import os
import subprocess
import time

from tiers.small_project import SmallProject

TABLE = """
from .stages import Command, Step, Tier, When

SHARED = Step("shared", ["./probe", "shared"])
BUILD = Step("build", ["./probe", "build"], beside=True)

def tier(name, when, *needs):
    return Tier(name, when, [Command(name=name, needs=needs, command=["./probe", name])],
                inputs=[f"source/{name}"] if when is When.DUE else [])

SEARCHED = []
TIERS = [tier("quick", When.GATE, SHARED), tier("a", When.DUE, SHARED), tier("a-b", When.DUE), tier("c", When.DUE, BUILD),
         tier("night", When.NIGHTLY)]
"""


class Schedule(SmallProject):
    def setUp(self):
        super().setUp()
        self.write("tests/tiers/table.py", TABLE)
        self.waits(quick=60)

    def waits(self, **seconds):
        self.write(".ci/budgets.toml", "calibration_seconds = 0.05\ncpu_seconds = {}\n[waiting_seconds]\n"
                   + "".join(f"{name} = {value}\n" for name, value in seconds.items()))

    def order(self, *words, status=0):
        self.run_with(*words, status=status)
        return [name for name in (self.project / "ran").read_text().split() if name not in ("shared", "build")]

    def stamps(self):
        return {path.name.rpartition("-")[0]: path for path in (self.project / "cache/guccho/stamps").glob("*")}

    def left_out(self):
        """The lines between the last two empty ones."""
        return self.output.split("\n\n")[-2].splitlines()

    def test_the_gate_always_runs_and_the_last_lines_name_the_other_tiers(self):
        self.assertEqual(self.order("ci"), ["quick", "a", "a-b", "c"])
        self.write("source/c", "changed")
        self.assertEqual(self.order("ci"), ["quick", "c"])
        self.assertEqual(self.left_out(), ["a: left out, since it has passed with these inputs",
                                           "a-b: left out, since it has passed with these inputs",
                                           "night: left out, since only the nightly workflow runs it"])
        self.assertEqual(self.order("gate"), ["quick"])

    def test_the_tier_that_has_waited_longest_is_first(self):
        self.run_with("a", "a-b")
        for name, hours in (("a", 2), ("a-b", 1)):
            os.utime(self.stamps()[name], (time.time() - hours * 3600,) * 2)
            self.write(f"source/{name}", "changed")
        self.assertEqual(self.order("ci"), ["quick", "c", "a", "a-b"])

    def test_without_stamps_the_commit_rotates_the_tiers(self):
        tiers, firsts = ["a", "a-b", "c"], set()
        git = ["git", "-C", self.project, "-c", "user.name=test", "-c", "user.email=test@localhost"]
        while len(firsts) < 2:
            subprocess.run([*git, "commit", "--quiet", "--allow-empty", "--no-gpg-sign", "-m", "next"], check=True)
            first = int(subprocess.check_output([*git, "rev-parse", "HEAD"]), 16) % len(tiers)
            if first not in firsts:
                firsts.add(first)
                self.assertEqual(self.order("ci"), ["quick", *tiers[first:], *tiers[:first]])
                for path in self.stamps().values():
                    path.unlink()

    def test_a_tier_starts_only_if_it_fits_with_the_builds_that_it_still_needs(self):
        self.waits(quick=60, shared=3000, a=3000, c=3000, build=3000)
        self.assertEqual(self.order("ci"), ["quick", "a", "a-b"])
        self.assertNotIn("build", self.ran())
        self.assertIn("c: left out, since it would end at minute 100 of 78", self.left_out())
        self.assertEqual(self.order("ci", "--minutes", "101"), ["quick", "c"])

    def test_a_slow_gate_raises_the_estimates(self):
        self.write("tests/tiers/table.py", TABLE.replace('["./probe", "shared"]', '["sleep", "1"]'))
        self.waits(quick=0.5, c=2400)
        self.assertEqual(self.order("ci"), ["quick", "a", "a-b"])

    def test_a_failure_fails_the_run_and_stops_no_other_tier(self):
        for name in ("quick", "a"):
            self.write(f"broken/{name}")
        self.assertEqual(self.order("ci", status=1), ["quick", "a", "a-b", "c"])
        self.assertEqual(set(self.stamps()), {"a-b", "c"})

    def test_another_seed_reaches_the_tests_and_leaves_no_stamp(self):
        self.write("probe", '#!/bin/sh\necho "$GUCCHO_TEST_SEED,$GUCCHO_SEED_OFFSET" >>ran\n')
        self.assertEqual(self.order("--seed", "7", "a-b"), ["7,7000"])
        self.assertEqual(self.stamps(), {})
