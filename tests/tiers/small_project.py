"""A small project for the tests of the runner, with the real tests/run.py and the real ctest."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from tiers.stages import ROOT

COPIED = ["cmake/GucchoTests.cmake", "tests/run.py", "tests/integration/__init__.py",
          *(f"tests/integration/lib/{name}.py" for name in ("__init__", "marks", "goals"))]
# Every step and test notes its name in `ran`, and fails while a file broken/NAME exists. With broken/NAME.once it fails once.
PROBE = """#!/bin/sh
cd "$(dirname "$0")"
echo "$1" >>ran
# A signal can reach a test before it knows this process, which then stays. So it must not hold the run's output open.
if [ -e "hang/$1" ]; then exec >/dev/null 2>&1; fi
while [ -e "hang/$1" ]; do sleep .05; done
cat "broken/$1" 2>/dev/null
! rm "broken/$1.once" 2>/dev/null && [ ! -e "broken/$1" ]
"""
TABLE = """
from .stages import Command, CTests, PythonTests, Step, Tier, When

CONFIGURE = Step("configure", ["sh", "-c", "./probe configure && cmake -B build -G Ninja >/dev/null"])
DOWNLOAD = Step("download", ["./probe", "download"], beside=True)
CLUSTER = Step("cluster", ["./probe", "up"], [DOWNLOAD], undo=["./probe", "down"])
UNIT = CTests(name="unit", label="unit", needs=[CONFIGURE], needs_to_narrow=[CONFIGURE], folder="build")
PYTHON = PythonTests(name="python", folders=["some"], marks=["plain"])
SLOW = PythonTests(name="slow", folders=["some"], marks=["slow"])
SEARCHED = [UNIT, PYTHON, SLOW]
TIERS = [Tier("quick", When.GATE, [UNIT, PYTHON]),
         Tier("deep", When.DUE, [Command(name="e2e", needs=[CLUSTER], command=["./probe", "e2e"]), SLOW], inputs=["source"])]
"""
BUDGETS = """calibration_seconds = 0.05
cpu_seconds = {build = 6000, spinning = 0}
waiting_seconds = {}
"""
CMAKE = """cmake_minimum_required(VERSION 4.4)
project(small NONE)
enable_testing()
include(cmake/GucchoTests.cmake)
foreach(name a.Case.One a.Case.OneMore b.Case.Two)
  guccho_run(${name} unit COMMAND ${CMAKE_SOURCE_DIR}/probe ${name})
endforeach()
guccho_write_test_list()
"""
TESTS = """
import os, subprocess, unittest
from integration.lib.goals import expect_in_time
from integration.lib.marks import slow

class Some(unittest.TestCase):
    def test_first(self):
        if os.path.exists("broken/process"):
            os._exit(0)
        subprocess.run(["./probe", "first"], check=True)

    def test_first_again(self):
        subprocess.run(["./probe", "again"], check=True)

    @slow
    def test_goal(self):
        self.addCleanup(lambda: open("cleaned", "w").close())
        subprocess.run(["./probe", "goal"], check=True)
        if os.path.exists("broken/once"):
            os.remove("broken/once")
            expect_in_time("it", 9, 1)
        expect_in_time("it", 2.5 if os.path.exists("broken/time") else 0.5, 1)
"""
QUICK = ["a.Case.One", "a.Case.OneMore", "again", "b.Case.Two", "configure", "first"]
DEEP = ["down", "download", "e2e", "goal", "up"]
COMMAND = [sys.executable, "-B", "-m", "tiers"]


class SmallProject(unittest.TestCase):
    def setUp(self):
        self.project = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-tiers-")))
        # Other tests write into __pycache__ meanwhile.
        shutil.copytree(ROOT / "tests/tiers", self.project / "tests/tiers", ignore=shutil.ignore_patterns("__pycache__"))
        files = {"probe": PROBE, "tests/tiers/table.py": TABLE, "CMakeLists.txt": CMAKE, "tests/some/test_some.py": TESTS,
                 "source/a.cc": "one", ".ci/budgets.toml": BUDGETS, **{name: (ROOT / name).read_text() for name in COPIED}}
        for name, text in files.items():
            self.write(name, text)
        (self.project / "probe").chmod(0o755)
        subprocess.run(["git", "init", "--quiet"], cwd=self.project, check=True)
        self.options = {"cwd": self.project, "text": True, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT,
                        "env": {**os.environ, "PYTHONPATH": "tests", "XDG_CACHE_HOME": str(self.project / "cache")}}

    def write(self, name, text=""):
        (self.project / name).parent.mkdir(parents=True, exist_ok=True)
        (self.project / name).write_text(text)

    def mend(self):
        shutil.rmtree(self.project / "broken")

    def ran(self):
        return sorted((self.project / "ran").read_text().split())

    def run_with(self, *words, status=0):
        """Returns the names of the steps and tests that ran."""
        self.write("ran")
        done = subprocess.run([*COMMAND, *words], timeout=120, check=False, **self.options)
        self.output = done.stdout
        self.assertEqual(done.returncode, status, self.output)
        return self.ran()
