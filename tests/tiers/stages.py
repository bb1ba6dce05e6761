"""The kinds of work in a tier. A step prepares something; a stage has tests, which it can list and run by name."""

import contextlib
import enum
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from xml.etree import ElementTree

from . import catalog, causes, modules, outcomes, stamps
from .outcomes import Outcome
from .progress import Progress

ROOT = Path(__file__).resolve().parents[2]
JOBS = os.environ.get("JOBS") or str(len(os.sched_getaffinity(0)))
CASE_SECONDS = 600  # a unit test that takes longer hangs
END_SECONDS = 60  # for a command to clean up after an interruption


def succeeds(command: Sequence[str], environment: Mapping[str, str] | None = None,
             on_line: Callable[[str], None] | None = None) -> bool:
    """`on_line` takes the command's output in place of the terminal.
    After an interruption, the command gets the time to end the servers that it started."""
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE if on_line else None, text=True,
                          errors="replace", env={**os.environ, **(environment or {})}) as process:
        try:
            if on_line and process.stdout:
                for line in process.stdout:
                    on_line(line)
            return process.wait() == 0
        except KeyboardInterrupt:
            process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(END_SECONDS)
            process.kill()
            raise


def matches(filters: Sequence[str], name: str) -> bool:
    """A filter is a part of a name, or a regular expression. Any filter may match."""
    for part in filters:
        with contextlib.suppress(re.error):
            if part in name or re.search(part, name):
                return True
    return False


@dataclass(frozen=True, eq=False)
class Step:
    """A command that stages need. It runs once in a run. Its `undo` comes before the next stage that does not need it."""

    name: str
    command: Sequence[str]
    needs: Sequence[Step] = ()
    undo: Sequence[str] = ()
    beside: bool = False  # it runs in the background from the start, on processors that nothing else wants
    targets: Sequence[str] = ()  # the targets of CMake that it builds; they follow the command's words
    sign: str = ""  # a regular expression; a run with a filter needs the step only if the tests' modules match it

    def words(self) -> list[str]:
        return [*self.command, *self.targets]

    def building(self, targets: Sequence[str]) -> Step:
        """If this step is a build, it builds only these targets."""
        return replace(self, name=f"build {' '.join(targets)}", targets=targets) if self.targets else self


@dataclass(frozen=True, eq=False, kw_only=True)
class Stage:
    name: str
    needs: Sequence[Step] = ()
    # It waits for the steps in the background. A fully busy machine stalls a process now and then, which the tests with
    # short timeouts take for a failed node.
    needs_quiet: bool = True
    needs_to_narrow: Sequence[Step] = ()  # these steps run before narrowed()

    def tests(self) -> list[str]:
        raise NotImplementedError

    def narrowed(self, filters: Sequence[str]) -> Stage | None:
        """The stage with only the needs of the tests that match, or None if no test matches. It builds nothing."""
        return self if any(matches(filters, name) for name in self.tests()) else None

    def run(self, names: Sequence[str]) -> list[Outcome]:
        """Runs those tests and prints their reports. The runner counts a test without an outcome as failed."""
        raise NotImplementedError


@dataclass(frozen=True, eq=False, kw_only=True)
class Command(Stage):
    """One test: the command must exit with 0."""

    command: Sequence[str]

    def tests(self) -> list[str]:
        return [self.name]

    def run(self, names: Sequence[str]) -> list[Outcome]:
        begin = time.monotonic()
        return [Outcome(self.name, succeeds(self.command), time.monotonic() - begin)]


@dataclass(frozen=True, eq=False, kw_only=True)
class CTests(Stage):
    """Tests that CMake registers. A GoogleTest case is named BINARY.Suite.Case, and has a process of its own."""

    folder: str
    label: str
    only: str = ""  # regular expressions on the names
    without: str = "^$"
    entries: Sequence[catalog.Entry] = ()  # if there are any, only their programs are up to date
    environment: Mapping[str, str] = field(default_factory=dict)

    def _ctest(self) -> list[str]:
        """The stage's needs do the work of the fixtures."""
        return ["ctest", "--test-dir", self.folder, "--build-config", "deep", "--fixture-exclude-any", "."]

    def _numbers(self) -> dict[str, int]:
        listed = subprocess.check_output([*self._ctest(), "--show-only=json-v1"], text=True)
        return {test["name"]: number for number, test in enumerate(json.loads(listed)["tests"], 1)}

    def _takes(self, name: str) -> bool:
        return bool(re.search(self.only, name)) and not re.search(self.without, name)

    def _entries(self) -> Sequence[catalog.Entry]:
        return self.entries or [entry for entry in catalog.read(self.folder) if entry.label == self.label]

    def tests(self) -> list[str]:
        entries = self._entries()
        return [name for name in self._numbers() if self._takes(name) and any(entry.has(name) for entry in entries)]

    def narrowed(self, filters: Sequence[str]) -> Stage | None:
        without_parameter = [*filters, *(re.sub(r"(?<=\w/)\w+\$?$", "", part) for part in filters)]
        entries = [entry for entry in self._entries()
                   if any(self._takes(name) and matches(without_parameter, name) for name in entry.tests())]
        targets = sorted({entry.target for entry in entries} - {""})
        needs = [step.building(targets) for step in self.needs if targets or not step.targets]
        return replace(self, needs=needs, entries=entries) if entries else None

    def run(self, names: Sequence[str]) -> list[Outcome]:
        numbers = self._numbers()
        print(f"{len(names)} tests of {self.folder}; only failures are shown", flush=True)
        progress = Progress()

        def show_progress(line: str) -> None:
            if ended := re.match(r" *(\d+)/\d+ Test ", line):
                progress.show(f"{ended.group(1)} of {len(names)} tests")

        with tempfile.NamedTemporaryFile(prefix="guccho-junit-") as report:
            succeeds([*self._ctest(), "--parallel", JOBS, "--timeout", str(CASE_SECONDS),
                      "--output-junit", report.name, "--test-output-truncation", "head",
                      "--tests-information", ",".join(["0,0,0", *(str(numbers[name]) for name in names)])],
                     self.environment, show_progress)
            cases = ElementTree.parse(report.name).findall("testcase")
        found = []
        for case in cases:
            name, seconds, output = case.attrib["name"], float(case.attrib["time"]), case.findtext("system-out", "")
            passed = case.get("status") == "run"  # a skipped test has another status too, and so counts as failed
            if not passed:
                print(f"{output}\nFAILED   {name}  {seconds:.1f} s", flush=True)
            found.append(Outcome(name, passed, seconds, "" if passed else causes.of_output(output)))
        return found


@dataclass(frozen=True, eq=False, kw_only=True)
class PythonTests(Stage):
    """Tests that tests/run.py finds in these folders of tests/."""

    folders: Sequence[str]
    marks: Sequence[str] = ()  # empty: with any mark
    filters: Sequence[str] = ()
    jobs: int = 3
    seconds: int = 0  # for all of them together; 0: only each file has a limit
    root: bool = False
    programs: Sequence[str] = ()  # if there are any, a run with a filter builds only those that its tests start
    environment: Mapping[str, str] = field(default_factory=dict)

    def _command(self) -> list[str]:
        return [sys.executable, "-B", "tests/run.py", *(f"--under={folder}" for folder in self.folders)]

    def tests(self) -> list[str]:
        marks = [f"--marked={mark}" for mark in self.marks]
        return subprocess.check_output([*self._command(), "--list", *marks, *self.filters], text=True).split()

    def narrowed(self, filters: Sequence[str]) -> Stage | None:
        names = [name for name in self.tests() if matches(filters, name)]
        text = modules.text_of(names)
        needs = [step for step in self.needs if re.search(step.sign, text)]
        if self.programs:
            targets = modules.programs_in(text, self.programs)
            needs = [step.building(targets) for step in needs if targets or not step.targets]
        return replace(self, needs=needs) if names else None

    def run(self, names: Sequence[str]) -> list[Outcome]:
        # sudo drops the environment, so the variables that tests read are named.
        kept = {name: value for name, value in os.environ.items()
                if name.startswith(("GUCCHO_", "XDG_CACHE_")) or name in ("HOME", "PATH")}
        variables = [f"{name}={value}" for name, value in {**kept, **self.environment}.items()]
        sudo = ["sudo"] if self.root and os.geteuid() != 0 else []
        # Not in /tmp, where root may not append to another user's file.
        with tempfile.NamedTemporaryFile(prefix="outcomes-", dir="build") as record:
            succeeds([*sudo, "env", *variables, *self._command(), f"--jobs={self.jobs}", f"--seconds={self.seconds}",
                      f"--record={record.name}", "--exact", *names])
            return outcomes.read(record.name)


class When(enum.Enum):
    """When a tier runs besides each night."""

    GATE = enum.auto()  # in each run of CI
    DUE = enum.auto()  # in CI, if it lacks a stamp and fits the time that is left
    NIGHTLY = enum.auto()  # never


@dataclass(frozen=True)
class Tier:
    name: str
    when: When
    stages: Sequence[Stage]
    inputs: Sequence[str] = ()  # files and folders; a tier without inputs has no stamp and always runs
    left_to_others: Sequence[str] = ()  # folders among the inputs whose changes other tiers test, so this one does not run

    def files(self, root: Path) -> list[str]:
        return stamps.files_in(root, [*self.inputs, *(f":(exclude){folder}" for folder in self.left_to_others)])


def steps_of(needs: Sequence[Step]) -> list[Step]:
    """These steps and the ones below them, each once and after its own needs."""
    found: dict[Step, None] = {}
    for step in needs:
        found |= dict.fromkeys([*steps_of(step.needs), step])
    return list(found)
