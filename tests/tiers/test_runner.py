"""The runner on a small project of its own."""

import re
import shutil
import signal
import subprocess
import sys
from unittest.mock import ANY

from integration.lib.wait import until
from tiers.small_project import COMMAND, DEEP, PROBE, QUICK, TESTS, SmallProject

# The step in the background ends while the stage "waiting" runs.
TABLE_WITH_COSTS = """
import sys
from .stages import Command, Step, Tier, When

SPIN = "import time\\nwhile time.process_time() < 1: pass\\n"
BUILD = Step("build", [sys.executable, "-c", SPIN + "open('built', 'w')"], beside=True)
SEARCHED = []
TIERS = [Tier("quick", When.GATE, [
    Command(name="waiting", command=["sh", "-c", "until [ -e built ]; do sleep .2; done; sleep .2"], needs_quiet=False),
    Command(name="spinning", needs=[BUILD], command=[sys.executable, "-c", SPIN]),
    Command(name="lint", command=["false"])])]
"""
OTHER_TESTS = """import unittest

class Long(unittest.TestCase):
    def test_message(self):
        self.addCleanup(self.fail, "a consequence")
        self.fail("many words\\n" * 1000)

class Unready(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        raise RuntimeError("no server")

    def test_never(self):
        pass
"""
# Only the first run of each test is slow and reads a wrong value.
RARE_FAULTS = """import os, unittest
from integration.lib.goals import expect_in_time

class Rare(unittest.TestCase):
    def setUp(self):
        self.first = not os.path.exists(self.id())
        open(self.id(), "w").close()

    def test_body(self):
        expect_in_time("gap", 9 * self.first, 1)
        self.assertFalse(self.first, "a write is gone")

    def test_cleanup(self):
        self.addCleanup(self.assertFalse, self.first, "a write is gone")
        expect_in_time("gap", 9 * self.first, 1)
"""
GTEST_OUTPUT = """[ RUN      ] Case.One
/source/tests/unit/a_test.cc:12: Failure
Expected equality of these values:
  keys
    Which is: 2
  3
[  FAILED  ] Case.One (0 ms)
"""


class Runner(SmallProject):
    def listed_failures(self):
        return [line for line in self.list_with_causes() if not line.startswith(" ")]

    def list_with_causes(self):
        return self.output.partition("== failures")[2].splitlines()[1:-2]

    def test_the_list_of_failures_says_where_and_why(self):
        self.write("broken/a.Case.One", GTEST_OUTPUT)
        self.write("broken/b.Case.Two", "==1==ERROR\nSUMMARY: AddressSanitizer: heap-use-after-free a.cc:7\n" + "00 00\n" * 9)
        self.write("tests/some/test_other.py", OTHER_TESTS)
        self.run_with(status=1)
        listed = self.list_with_causes()
        self.assertEqual([line[:80] for line in listed], [
            "unit: a.Case.One",
            "    tests/unit/a_test.cc:12",
            "    Expected equality of these values: keys Which is: 2 3",
            "unit: b.Case.Two",
            "    SUMMARY: AddressSanitizer: heap-use-after-free a.cc:7",
            "python: some.test_other.Unready",
            '    tests/some/test_other.py:11: raise RuntimeError("no server")',
            "    RuntimeError: no server",
            "python: some.test_other.Long.test_message",
            r'''    tests/some/test_other.py:6: self.fail("many words\n" * 1000)''',
            "    AssertionError: many words many words many words many words many words many ",
            ANY,
            "python: some.test_other.Unready.test_never",
            "    it did not run to its end"])
        self.assertLess(max(map(len, listed)), 200)
        self.run_with("--failed", "--list")  # as .ci/run ends
        self.assertCountEqual(self.output.splitlines(), listed)

    def test_a_run_goes_on_after_failures_and_lists_them_all(self):
        for name in ("a.Case.One", "first", "e2e"):
            self.write(f"broken/{name}")
        self.assertEqual(self.run_with("quick", "deep", status=1), sorted(QUICK + DEEP))
        self.assertEqual(self.listed_failures(), ["unit: a.Case.One", "python: some.test_some.Some.test_first", "e2e: e2e"])
        self.assertTrue(self.output.endswith("\n4 passed, 3 failed\n"), self.output)
        self.assertRegex(self.output, r"(?s)== time.* unit\n.*== slowest tests.* s  unit: b.Case.Two\n")

    def test_each_stage_has_its_own_cpu_time_beside_its_budget(self):
        self.write("tests/tiers/table.py", TABLE_WITH_COSTS)
        self.run_with(status=1)
        self.assertRegex(self.output, r"(?s)== lint\n.*\n2 passed, 1 failed\n")
        rows = {line[22:]: line[7:20].split() for line in self.output.partition("== time\n")[2].splitlines()}
        self.assertEqual(rows["waiting"], ["0:00"])
        self.assertEqual(rows["spinning  <- over its budget"], ["0:01", "0:00"])
        scale = float(re.search(r"multiplied by (\S+)", self.output).group(1))
        self.assertEqual(rows["build"][0], "0:01")
        self.assertAlmostEqual(int(rows["build"][1].partition(":")[0]), 100 * scale, delta=1.5)

    def test_failed_runs_exactly_the_failures_until_they_pass(self):
        for name in ("a.Case.One", "first"):
            self.write(f"broken/{name}")
        self.run_with(status=1)
        self.assertEqual(self.run_with("--failed", status=1), ["a.Case.One", "configure", "first"])
        (self.project / "broken/first").unlink()
        self.run_with("test_first")
        self.mend()
        self.assertEqual(self.run_with("--failed"), ["a.Case.One", "configure"])
        self.assertEqual(self.run_with("--failed"), [])

    def test_a_failed_step_stops_only_the_stages_that_need_it(self):
        self.write("broken/configure")
        self.write("broken/up")
        self.assertEqual(self.run_with("quick", "deep", status=1),
                         ["again", "configure", "down", "download", "first", "goal", "up"])
        self.assertIn('unit: not run, since "configure" failed', self.listed_failures())
        self.mend()
        self.assertEqual(self.run_with("--failed"),
                         ["a.Case.One", "a.Case.OneMore", "b.Case.Two", "configure", "down", "download", "e2e", "up"])

    def test_an_interrupted_run_cleans_up_and_is_resumed(self):
        self.write("hang/goal")
        self.write("ran")
        with subprocess.Popen([*COMMAND, "quick", "deep"], **self.options) as run:
            try:
                until(lambda: "goal" in self.ran(), 60, "the test hangs")
            finally:
                run.send_signal(signal.SIGTERM)
                output, _ = run.communicate(timeout=60)
        self.assertEqual((run.returncode, self.ran()), (130, sorted(QUICK + DEEP)), output)
        self.assertTrue((self.project / "cleaned").exists())
        shutil.rmtree(self.project / "hang")
        self.assertEqual(self.run_with("--failed"), ["goal"])

    def test_a_file_that_ends_early_or_cannot_be_imported_fails(self):
        self.write("broken/process")
        self.write("tests/some/test_other.py", "import not_there\n")
        self.run_with(status=1)
        self.assertEqual(sorted(self.listed_failures()), [
            "python: some.test_other", "python: some.test_some.Some.test_first", "python: some.test_some.Some.test_first_again"])

    def test_a_long_file_starts_first(self):
        self.write("tests/some/test_the_longest.py", f"{TESTS}\nSTARTS_FIRST = True\n")
        done = subprocess.run([sys.executable, "-B", "tests/run.py", "--under=some", "--jobs=1", "test_first_again"],
                              timeout=120, check=True, **self.options)
        self.assertEqual(re.findall(r"ok +some\.(\w+)", done.stdout), ["test_the_longest", "test_some"])

    def test_a_stamp_spares_a_tier_until_an_input_changes(self):
        self.assertEqual(self.run_with("--changed", "deep"), DEEP)
        self.write("elsewhere.txt")
        self.assertEqual(self.run_with("--changed", "quick", "deep"), QUICK)
        self.assertEqual(self.run_with("deep"), DEEP)
        for change in (lambda: self.write("source/a.cc", "two"), lambda: self.write("source/new.h"),
                       lambda: (self.project / "source/a.cc").chmod(0o755), (self.project / "source/a.cc").unlink):
            change()
            self.assertEqual(self.run_with("--changed", "deep"), DEEP)

    def test_no_second_try_leaves_a_stamp(self):
        self.run_with("deep")
        self.write("broken/e2e.once")
        self.assertEqual(self.run_with("deep", status=1), DEEP)
        self.run_with("--failed")
        self.run_with("deep", "e2e", "goal")
        self.assertEqual(self.run_with("--changed", "deep"), DEEP)

    def test_inputs_that_change_during_a_run_get_no_stamp(self):
        self.write("probe", PROBE.replace(">>ran", "| tee -a ran >>source/a.cc"))
        self.run_with("deep")
        self.assertEqual(list((self.project / "cache").rglob("deep-*")), [])

    def test_a_filter_reaches_single_tests(self):
        self.assertEqual(self.run_with("Case.Two"), ["b.Case.Two", "configure"])
        self.assertEqual(self.run_with("One$", "test_goal"), ["a.Case.One", "configure", "goal"])
        self.assertEqual(self.run_with("deep", "goal"), ["goal"])
        self.run_with("no(such", status=1)
        self.assertIn("no(such: no test matches", self.output)

    def test_repeat_fails_when_one_of_the_runs_fails(self):
        self.write("broken/again.once")
        self.assertEqual(self.run_with("--repeat", "3", "first_again", status=1), ["again"] * 3 + ["configure"])
        self.assertIn("2 of 3 passed  some.test_some.Some.test_first_again", self.output)

    def test_only_all_holds_a_figure_to_its_goal(self):
        self.write("broken/time")
        self.run_with("deep")
        self.assertIn("it: 2.50 s (goal 1 s, allowed 3 s)", self.output)
        self.assertEqual(self.run_with("all", status=1), sorted([*QUICK, *DEEP, "goal"]))
        self.assertEqual(self.run_with("--failed", status=1), ["goal", "goal"])
        self.assertRegex("".join(self.list_with_causes()), r"test_some.py:\d+: expect_in_time.*GoalMissed: it: 2.50 s")

    def test_a_part_of_all_holds_a_figure_to_its_goal_too(self):
        self.write("broken/time")
        self.assertEqual(self.run_with("--full", "deep", status=1), sorted([*DEEP, "goal"]))

    def test_a_missed_goal_hides_no_wrong_value(self):
        self.write("tests/some/test_rare.py", RARE_FAULTS)
        self.run_with("test_rare", status=1)
        self.assertEqual("".join(self.list_with_causes()).count(": a write is gone"), 2, self.output)
        self.assertNotIn("measured once more", self.output)

    def test_a_missed_goal_fails_under_plain_unittest_too(self):
        self.write("broken/once")
        done = subprocess.run([sys.executable, "-B", "-m", "unittest", "some.test_some.Some.test_goal"], **self.options)
        self.assertRegex(done.stdout, r"(?s)it: 0.50 s.*in test_goal.*GoalMissed: it: 9.00 s.*FAILED")

    def test_a_goal_that_was_missed_once_is_measured_again(self):
        self.write("broken/once")
        self.assertEqual(self.run_with("deep"), sorted([*DEEP, "goal"]))
        self.assertRegex(self.output, r"(?s)it: 9.00 s.*measured once more.*it: 0.50 s")

    def test_wrong_options_are_refused_before_anything_runs(self):
        for words in (["--repeat", "3"], ["--repeat", "0", "x"], ["--failed", "deep"], ["--changed", "deeep"], ["--fast"],
                      ["ci", "deep"], ["--minutes", "5"], ["--seed", "0"], ["--seed", "2", "--changed"], ["--full", "ci"]):
            self.assertEqual(self.run_with(*words, status=2), [])
