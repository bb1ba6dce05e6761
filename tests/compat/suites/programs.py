"""The test suites of programs that were written for one server, unmodified and without hash tags.

Each suite runs against redis-server, and then against a router port of 3+3. A test that passes on the first must pass on the
second, unless exclusions/programs.txt names it with its cause. The cache keeps the sources and the results of redis-server."""

import hashlib
import os
import re
import shutil
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path

from integration.lib.server import REDIS, ROOT, Kind, die_with_parent, version_of

from . import fetch, redis_py
from .report import FAILED, PASSED, SKIPPED, Exclusions

Results = dict[str, tuple[str, str]]  # It maps a test to its outcome and the text of its failure.

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "guccho", "suites")
LOGS = Path(fetch.SUITES, "programs")
PLUGIN = Path(__file__).with_name("pytest_plugin.py")
TEST_SECONDS = 30
PYTEST = "pytest==8.3.5 pytest-timeout==2.4.0"
# The suites insist on port 6379, so each gets a network of its own. The workers that a test leaves behind end with the
# namespace of processes, whose first process is a shell because that reaps orphans.
ISOLATED = ["unshare", "--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
            "sh", "-c", 'ip link set lo up && "$@"; exit', "sh"]


@dataclass(frozen=True)
class Program:
    package: str  # It is spelled as in the name of the source archive.
    version: str
    requirements: str
    tests: str = "tests"
    conftest: str = ""  # A file beside this one, if the archive lacks the fixtures.

    def fetched(self) -> tuple[Path, Path]:
        """Returns the folder of the sources, and a Python that has the requirements."""
        sources, python = fetch.python_sdist(self.package, self.version, f"{PYTEST} {self.requirements}".split(), CACHE)
        return Path(sources), Path(python)


PROGRAMS = {
    "rq": Program("rq", "3.1.0", "redis==6.4.0 click==8.5.1 croniter==8.0.1 psutil==7.2.2"),
    "django-cacheops": Program("django_cacheops", "7.2", "redis==6.4.0 django==5.2.20 funcy==2.1 pytest-django==4.11.1 "
                               "before_after==1.0.0 jinja2==3.1.6 dill==0.4.1"),
    "walrus": Program("walrus", "0.9.8", "redis==6.4.0", "walrus/tests/__init__.py"),
    # Its other files need Sentinel, or no server at all.
    "channels_redis": Program("channels_redis", "4.3.0", "redis==6.4.0 channels==4.3.2 django==5.2.20 asgiref==3.14.0 "
                              "pytest-asyncio==0.26.0 async-timeout==5.0.1 cryptography==51.0.1",
                              "tests/test_core.py tests/test_pubsub.py"),
    "tasktiger": Program("tasktiger", "0.26.3", "redis==4.6.0 click==8.5.1 structlog==26.1.0 croniter==8.0.1 "
                         "freezefrog==0.4.1 pytz==2025.2 psutil==7.2.2"),
    # Its other files need no server, or a conftest.py that the archive lacks.
    "spinach": Program("spinach", "0.0.25", "redis==6.4.0 blinker==1.9.0", "tests/test_redis_brokers.py"),
    "pottery": Program("pottery", "3.0.1", "redis==6.4.0 pytest-asyncio==0.26.0",
                       "--asyncio-mode=auto --ignore=tests/test_doctests.py tests", "pottery_fixtures.py"),
}


def chosen(only: list[str] | None) -> list[str]:
    if unknown := set(only or ()) - set(PROGRAMS):
        sys.exit(f"There is no program {', '.join(sorted(unknown))}. Choose from {', '.join(PROGRAMS)}.")
    return only or list(PROGRAMS)


def prepare(only: list[str] | None = None) -> None:
    for name in chosen(only):
        PROGRAMS[name].fetched()


def run_suite(name: str, kind: Kind, not_run: list[str]) -> Path:
    """Runs the tests in a copy of the sources, since they write there. Returns the file that pytest_plugin has filled."""
    program = PROGRAMS[name]
    sources, python = program.fetched()
    results = LOGS / f"{name}.{kind}.jsonl"
    LOGS.mkdir(parents=True, exist_ok=True)
    results.write_text("")
    with tempfile.TemporaryDirectory(prefix="guccho-test-") as folder:
        # The plugin lies in the copy, so that no other module of ours can hide one of the program.
        copy = shutil.copytree(sources, Path(folder, "sources"))
        shutil.copy(PLUGIN, copy)
        if program.conftest:
            shutil.copy(Path(__file__).with_name(program.conftest), Path(copy, "conftest.py"))
        environment = dict(os.environ, PATH=f"{python.parent}:{os.environ['PATH']}", TMPDIR=folder,
                           GUCCHO_NOT_RUN="\n".join(not_run), GUCCHO_RESULTS=str(results))
        fetch.run(*ISOLATED, sys.executable, "-B", "-m", "compat.suites.default_port", kind.name, str(copy),
                  str(results.with_suffix(".log")), str(python), "-m", "pytest", "-p", "pytest_plugin", "-q", "--tb=short",
                  "--disable-warnings", "--durations=5", f"--timeout={TEST_SECONDS}", *program.tests.split(),
                  env=environment | {"PYTHONPATH": os.path.join(ROOT, "tests")}, preexec_fn=die_with_parent)
    return results


def read(path: Path) -> Results:
    """Some tests of tasktiger have a new UUID in their name at each run."""
    return redis_py.read(re.sub(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "UUID", path.read_text()).splitlines())


def reference(name: str, not_run: list[str], anew: bool) -> Results:
    """Returns the results on redis-server. They hold until a version, the plugin or the choice of tests changes."""
    program = PROGRAMS[name]
    inputs = repr((program, PYTEST, PLUGIN.read_text(), not_run, version_of(REDIS.checked_executable())))
    kept = program.fetched()[0].with_name(f"redis-{hashlib.sha256(inputs.encode()).hexdigest()[:12]}.jsonl")
    if anew or not kept.exists():
        Path(shutil.copy(run_suite(name, REDIS, not_run), f"{kept}.{os.getpid()}")).replace(kept)
    return read(kept)


def passed(results: Results) -> int:
    return sum(outcome == PASSED for outcome, _ in results.values())


def compare(wanted: Results, got: Results) -> Results:
    """Only the tests that pass on redis-server count. Such a test also fails if it was skipped or never ran."""
    results = {} if passed(wanted) else {"the run as a whole": (FAILED, "No test passes on redis-server.")}
    for test, (expected, _) in wanted.items():
        outcome, text = got.get(test, (FAILED, "It did not run."))
        if expected != PASSED:
            results[test] = (SKIPPED, "")
        elif outcome == PASSED:
            results[test] = (PASSED, "")
        else:
            errors = [line for line in text.splitlines() if line.startswith("E ")]  # The log has the whole text.
            results[test] = (FAILED, "\n".join(errors[:3]) or text)
    return results


def run(kind: Kind, exclusions: Exclusions, only: list[str] | None = None) -> Results:
    """A run against redis-server renews the results that the cache keeps."""
    results = {}
    for name in chosen(only):
        not_run = [pattern.removeprefix(f"{name} ") for pattern in exclusions.not_run if pattern.startswith(f"{name} ")]
        started = time.monotonic()
        wanted = reference(name, not_run, anew=kind is REDIS)
        found = compare(wanted, wanted if kind is REDIS else read(run_suite(name, kind, not_run)))
        ours = "" if kind is REDIS else f", and {passed(found)} of those on 3+3"
        print(f"{name} {PROGRAMS[name].version}: {passed(wanted)} of {len(wanted)} tests pass on redis-server{ours} "
              f"({time.monotonic() - started:.0f} s, {os.path.relpath(LOGS / f'{name}.{kind}.log')})", flush=True)
        results |= {f"{name} {test}": result for test, result in found.items()}
    return results
