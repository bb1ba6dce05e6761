#!/usr/bin/env python3
"""Runs the Python tests (tests/**/test_*.py): every file is a process of its own, a few side by side, since they mostly
wait for clusters. Prints one line a test, the reports of the failures, and "N passed, N failed".

  tests/run.py [OPTION...] [FILTER...]     FILTER: a part of folder.file.Class.test; any may match

Those of tests/e2e need a Kubernetes: they run only with --under e2e or a folder in it (./dev e2e run). Those of
tests/system and tests/release need root, and run only with --under. Files that say
RUNS_ALONE = True, since they break what others use, come last and one after the other. Long files say STARTS_FIRST = True,
so that no processor idles while they end. A test that only missed a goal of time
is measured once more after those, alone. The output has both figures, and the second one counts.
"""

import argparse
import concurrent.futures
import glob
import importlib.util
import os
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback
import unittest

from integration.lib import goals, marks
from tiers import causes, outcomes
from tiers.outcomes import Outcome, within

TESTS = os.path.dirname(os.path.abspath(__file__))
FILE_SECONDS = 1800 if marks.FULL_LENGTH else 1000  # a file that takes longer hangs
END_SECONDS = 60  # for what a test that hung started


class Result(unittest.TestResult):
    """Prints each test as it ends; asks a failed one for the logs of its servers while they still run."""

    def __init__(self, record):
        super().__init__()
        self._record = record
        self._cause = ""
        self._only_slow = False

    def startTest(self, test):
        super().startTest(test)
        self._started = time.monotonic()
        self._bad = False
        self._only_slow = True
        self._cause = ""

    def _note(self, outcome):
        if self._record:
            outcomes.append(self._record, [outcome])

    def _report(self, test, error):
        self._bad = True
        if self._only_slow and not isinstance(error[1], goals.GoalMissed):
            self._cause = ""  # any other failure matters more than a missed goal
        self._only_slow = self._only_slow and isinstance(error[1], goals.GoalMissed)
        if isinstance(test, unittest.TestCase):
            self._cause = self._cause or causes.of_exception(error[1])  # a later failure often follows from the first
        else:  # its name is like "setUpClass (folder.file.Class)"
            self._note(Outcome(test.id().partition("(")[2].rstrip(")"), passed=False, cause=causes.of_exception(error[1])))
        report = [self._exc_info_to_string(error, test)]
        if hasattr(test, "describe"):
            try:
                report.append(test.describe())
            except Exception as problem:
                report.append(f"(no logs: {problem!r})")
        print("\n".join(report), flush=True)

    def addError(self, test, error):
        super().addError(test, error)
        self._report(test, error)

    def addFailure(self, test, error):
        super().addFailure(test, error)
        self._report(test, error)

    def addSubTest(self, test, subtest, error):
        super().addSubTest(test, subtest, error)
        if error:
            print(subtest.id())
            self._report(test, error)

    def addSkip(self, test, reason):
        super().addSkip(test, reason)
        self._bad = True
        self._only_slow = False
        self._cause = f"skipped: {reason}"
        print(f"skipped  {test.id()}: {reason}", flush=True)

    def stopTest(self, test):
        super().stopTest(test)
        seconds = time.monotonic() - self._started
        print(f"{'FAILED' if self._bad else 'ok':8} {test.id()}  {seconds:.1f} s", flush=True)
        self._note(Outcome(test.id(), not self._bad, seconds, self._cause, self._bad and self._only_slow))


def module_name(path):
    return os.path.relpath(path, TESTS)[:-3].replace(os.sep, ".")


def load(path):
    name = module_name(path)
    spec = importlib.util.spec_from_file_location(name, path)
    module = importlib.util.module_from_spec(spec)
    sys.modules[name] = module
    spec.loader.exec_module(module)
    return module


class Choice:
    """Which tests the command line asks for."""

    def __init__(self, arguments):
        self._filters, self._exact, self._marks = arguments.filters, arguments.exact, arguments.marked or marks.MARKS

    def names(self, name):
        return not self._filters or any(within(name, part) if self._exact else part in name for part in self._filters)

    def tests_of(self, module):
        chosen, pending = [], [unittest.defaultTestLoader.loadTestsFromModule(module)]
        while pending:
            for item in pending.pop():
                if isinstance(item, unittest.TestSuite):
                    pending.append(item)
                elif self.names(item.id()) and marks.mark_of(item) in self._marks:
                    chosen.append(item)
        return chosen


def run_file(path, choice, record):
    result = Result(record)

    def end(*_):
        if not result.shouldStop:  # a second signal must not break the cleaning up
            result.stop()
            # Raised where the test is: it fails there, shows its logs and cleans up. until() would swallow an OSError.
            raise AssertionError("the time is up, or the run was interrupted")

    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, end)
    unittest.TestSuite(choice.tests_of(load(path))).run(result)
    return 1 if result.errors or result.failures or result.skipped else 0


class File:
    """A file with tests that are to run. One that cannot be imported counts as one test, whatever the choice."""

    def __init__(self, path, choice):
        self.path, self.name = path, module_name(path)
        self.cause = "it did not run to its end"  # of a test without an outcome
        self.starts_first = False
        try:
            module = load(path)
        except Exception as error:
            self.cause = causes.of_exception(error)
            self.alone, self.tests, self.error = False, [self.name], traceback.format_exc()
        else:
            self.alone, self.error = getattr(module, "RUNS_ALONE", False), None
            self.starts_first = getattr(module, "STARTS_FIRST", False)
            self.tests = [test.id() for test in choice.tests_of(module)]


class Run:
    """Files side by side, each a process, within a limit for all of them together."""

    def __init__(self, seconds, record):
        self._deadline = time.monotonic() + seconds if seconds else None
        self._record = record
        self._lock = threading.Lock()
        self._processes = []
        self.outcomes = []
        self.measure_again = []  # files, each with the tests that were only slow

    def interrupt(self, *_):
        """The files that run clean up, and no other one starts."""
        self._deadline = time.monotonic()
        for process in self._processes:
            process.terminate()

    def _seconds_left(self):
        return FILE_SECONDS if self._deadline is None else min(FILE_SECONDS, self._deadline - time.monotonic())

    def _process(self, file, record):
        """Returns whether the file's process ended well, and its output."""
        seconds = self._seconds_left()
        if file.error or seconds <= 0:
            return False, file.error or ""
        command = [sys.executable, os.path.abspath(__file__), "--file", file.path, "--record", record, "--exact", *file.tests]
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                   text=True, errors="replace")
        self._processes.append(process)
        try:
            output, _ = process.communicate(timeout=seconds)
            return process.returncode == 0, output
        except subprocess.TimeoutExpired:
            process.terminate()
        try:
            output, _ = process.communicate(timeout=END_SECONDS)
        except subprocess.TimeoutExpired as hung:
            process.kill()
            output = (hung.output or b"").decode(errors="replace")
        return False, f"{output}{file.name}: still ran after {seconds:.0f} s\n"

    def _run(self, file):
        with tempfile.NamedTemporaryFile(prefix="guccho-outcomes-") as record:
            ended_well, output = self._process(file, record.name)
            found = outcomes.read(record.name)
        ended = {outcome.name for outcome in found}
        missing = [name for name in file.tests if name not in ended]
        if not missing and not ended_well and all(outcome.passed for outcome in found):
            missing = [file.name]  # it failed after its last test
        found += [Outcome(name, passed=False, cause=file.cause) for name in missing]
        slow = [outcome.name for outcome in found if outcome.only_slow and file not in self.measure_again]
        found = [outcome for outcome in found if outcome.name not in slow]
        with self._lock:
            if slow:
                file.tests = slow
                self.measure_again.append(file)
                output += "".join(f"again    {name}  is measured once more, alone\n" for name in slow)
            self.outcomes += found
            print(output + "".join(f"FAILED   {name}  did not run to its end\n" for name in missing), end="", flush=True)
            if self._record:
                outcomes.append(self._record, found)

    def all_of(self, files, jobs):
        with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
            list(pool.map(self._run, files))

    def report(self):
        failed = sum(not outcome.passed for outcome in self.outcomes)
        print(f"{len(self.outcomes) - failed} passed, {failed} failed")
        return 1 if failed else 0


def files_under(folders):
    """Those of tests/e2e, tests/system and tests/release only when they are asked for."""
    found = [path for folder in folders or [""]
             for path in sorted(glob.glob(os.path.join(TESTS, folder, "**", "test_*.py"), recursive=True))]
    apart = tuple(os.path.join(TESTS, name, "") for name in ("e2e", "system", "release"))
    return [path for path in found if folders or not path.startswith(apart)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--jobs", type=int, default=3)
    parser.add_argument("--server", choices=["guccho", "redis"])
    parser.add_argument("--allow-none", action="store_true", help="no match is no failure")
    parser.add_argument("--under", metavar="FOLDER", action="append", help="only the tests in this folder of tests/")
    parser.add_argument("--marked", choices=marks.MARKS, action="append", help="only the tests with this mark")
    parser.add_argument("--exact", action="store_true", help="each FILTER is the whole name of a file, a class or a test")
    parser.add_argument("--list", action="store_true", help="print the names of the tests, and run none")
    parser.add_argument("--seconds", type=int, help="a limit for all together; tests that were not reached fail")
    parser.add_argument("--record", metavar="FILE", help="append each test's outcome to this file, as a line of JSON")
    parser.add_argument("--file", help=argparse.SUPPRESS)
    parser.add_argument("filters", nargs="*")
    arguments = parser.parse_args()
    if arguments.server:
        os.environ["GUCCHO_TEST_SERVER"] = arguments.server
    choice = Choice(arguments)
    if arguments.file:
        return run_file(arguments.file, choice, arguments.record)

    files = [File(path, choice) for path in files_under(arguments.under)]
    files = [file for file in files if file.tests]
    if arguments.list:
        print("".join(f"{name}\n" for file in files for name in file.tests), end="")
        return 0
    if not files and not arguments.allow_none:
        print("no test matches\n0 passed, 1 failed")
        return 1
    run = Run(arguments.seconds, arguments.record)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, run.interrupt)
    files.sort(key=lambda file: not file.starts_first)
    run.all_of([file for file in files if not file.alone], arguments.jobs)
    run.all_of([file for file in files if file.alone], 1)
    run.all_of(run.measure_again, 1)
    return run.report()


if __name__ == "__main__":
    sys.exit(main())
