#!/usr/bin/python3
"""Runs the Python tests (tests/**/test_*.py): every file is a process of its own, a few side by side, since they mostly
wait for clusters. Prints one line a test, the reports of the failures, and "N passed, N failed".

  tests/run.py [--jobs N] [--server guccho|redis] [--allow-none] [FILTER...]     FILTER: part of file:Class.test, any may match

Those of tests/e2e need a Kubernetes: they run only with --under e2e or a folder in it (./dev e2e run). Those of
tests/system need root, and run only with --under system. Files that say
RUNS_ALONE = True, since they break what others use, come last and one after the other.
"""

import argparse
import concurrent.futures
import glob
import importlib.util
import os
import signal
import subprocess
import sys
import threading
import time
import unittest

TESTS = os.path.dirname(os.path.abspath(__file__))
FILE_SECONDS = 600  # a file that takes longer hangs
END_SECONDS = 60  # for what a test that hung started


class Result(unittest.TestResult):
    """Prints each test as it ends; asks a failed one for the logs of its servers while they still run."""

    def startTest(self, test):
        super().startTest(test)
        self._started = time.monotonic()
        self._bad = False

    def _report(self, test, error):
        self._bad = True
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
        print(f"skipped  {test.id()}: {reason}", flush=True)

    def stopTest(self, test):
        super().stopTest(test)
        seconds = time.monotonic() - self._started
        print(f"{'FAILED' if self._bad else 'ok':8} {test.id()}  {seconds:.1f} s", flush=True)


def load(path):
    name = os.path.relpath(path, TESTS)[:-3].replace(os.sep, ".")
    spec = importlib.util.spec_from_file_location(name, path)
    module = importlib.util.module_from_spec(spec)
    sys.modules[name] = module
    spec.loader.exec_module(module)
    return module


def tests_of(module, filters):
    """The tests of one file whose name matches."""
    suite = unittest.TestSuite()
    pending = [unittest.defaultTestLoader.loadTestsFromModule(module)]
    while pending:
        for item in pending.pop():
            if isinstance(item, unittest.TestSuite):
                pending.append(item)
            elif not filters or any(part in item.id() for part in filters):
                suite.addTest(item)
    return suite


def run_file(path, filters):
    result = Result()

    def time_is_up(*_):
        result.stop()
        raise TimeoutError("the time is up")  # where the test hangs: it fails there, shows its logs and cleans up

    signal.signal(signal.SIGTERM, time_is_up)
    tests_of(load(path), filters).run(result)
    # A subtest counts with its test.
    bad = len({getattr(test, "test_case", test).id() for test, _ in result.errors + result.failures + result.skipped})
    print(f"@counts {max(result.testsRun - bad, 0)} {bad}", flush=True)
    return 1 if bad else 0


class File:
    """A file with tests that are to run."""

    def __init__(self, path, filters):
        module = load(path)
        self.path = path
        self.alone = getattr(module, "RUNS_ALONE", False)
        self.tests = [test.id() for test in tests_of(module, filters)]


class Run:
    """Files side by side, each a process, within a limit for all of them together."""

    def __init__(self, filters, seconds):
        self.filters = filters
        self.seconds = seconds
        self.deadline = time.monotonic() + seconds if seconds else None
        self.passed = self.failed = 0
        self.not_reached = []
        self._lock = threading.Lock()

    def _seconds_left(self):
        return FILE_SECONDS if self.deadline is None else min(FILE_SECONDS, self.deadline - time.monotonic())

    def _run(self, file):
        seconds = self._seconds_left()
        if seconds <= 0:
            self.not_reached += file.tests
            return
        command = [sys.executable, os.path.abspath(__file__), "--file", file.path, *self.filters]
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                   text=True, errors="replace")
        try:
            output, _ = process.communicate(timeout=seconds)
        except subprocess.TimeoutExpired:
            process.terminate()
            try:
                output, _ = process.communicate(timeout=END_SECONDS)
            except subprocess.TimeoutExpired as hung:
                process.kill()
                output = (hung.output or b"").decode(errors="replace")
            print(f"{file.path}: still ran after {seconds:.0f} s", flush=True)
            ended = {line.split()[1] for line in output.splitlines() if line.startswith(("ok ", "FAILED "))}
            self.not_reached += [test for test in file.tests if test not in ended]
        body, found, counts = output.rpartition("@counts ")
        passed, failed = map(int, counts.split()) if found else (0, 1)
        with self._lock:
            self.passed += passed
            self.failed += failed
            print(body if found else output, end="", flush=True)

    def all_of(self, files, jobs):
        with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
            list(pool.map(self._run, files))

    def report(self):
        if self.not_reached:
            print(f"not reached within {self.seconds or FILE_SECONDS} s:", *sorted(self.not_reached), sep="\n  ")
            self.failed = max(self.failed, 1)
        print(f"{self.passed} passed, {self.failed} failed")
        return 1 if self.failed else 0


def files_under(folder):
    """Those of tests/e2e and tests/system only when they are asked for."""
    found = sorted(glob.glob(os.path.join(TESTS, folder or "", "**", "test_*.py"), recursive=True))
    apart = (os.path.join(TESTS, "e2e", ""), os.path.join(TESTS, "system", ""))
    return [path for path in found if folder or not path.startswith(apart)]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--jobs", type=int, default=3)
    parser.add_argument("--server", choices=["guccho", "redis"])
    parser.add_argument("--allow-none", action="store_true", help="no match is no failure")
    parser.add_argument("--under", metavar="FOLDER", help="only the tests in this folder of tests/")
    parser.add_argument("--seconds", type=int, help="a limit for all together; names what was not reached")
    parser.add_argument("--file", help=argparse.SUPPRESS)
    parser.add_argument("filters", nargs="*")
    arguments = parser.parse_args()
    if arguments.server:
        os.environ["GUCCHO_TEST_SERVER"] = arguments.server
    sys.path.insert(0, TESTS)
    if arguments.file:
        return run_file(arguments.file, arguments.filters)

    files = [File(path, arguments.filters) for path in files_under(arguments.under)]
    files = [file for file in files if file.tests]
    run = Run(arguments.filters, arguments.seconds)
    run.all_of([file for file in files if not file.alone], arguments.jobs)
    run.all_of([file for file in files if file.alone], 1)
    if not files and not arguments.allow_none:
        print("no test matches")
        run.failed = 1
    return run.report()


if __name__ == "__main__":
    sys.exit(main())
