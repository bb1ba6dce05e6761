"""Loaded into each run of pytest: leaves out what GUCCHO_NOT_RUN names, tells in GUCCHO_RESULTS what became of each test, and
keeps redis-py's conftest from tracing allocations, which would make every test ten times as slow."""

import fnmatch
import json
import multiprocessing
import os
import tracemalloc

tracemalloc.start = lambda *frames: None
tracemalloc.stop = lambda: None
# TaskTiger gives a worker 0.4 s to start. That suffices for a fork, but not for the default of Python 3.14, which imports anew.
multiprocessing.set_start_method("fork", force=True)


def pytest_collection_modifyitems(config, items):
    patterns = [pattern.replace("[", "[[]") for pattern in os.environ["GUCCHO_NOT_RUN"].splitlines()]
    left_out = [item for item in items if any(fnmatch.fnmatchcase(item.nodeid, pattern) for pattern in patterns)]
    if left_out:
        config.hook.pytest_deselected(items=left_out)
        items[:] = [item for item in items if item not in left_out]


def pytest_runtest_logreport(report):
    """Setup, call and end of a test report one by one; a passed setup says nothing yet."""
    if report.when == "call" or report.outcome != "passed":
        with open(os.environ["GUCCHO_RESULTS"], "a") as file:
            file.write(json.dumps([report.nodeid, report.outcome, report.longreprtext]) + "\n")


def pytest_unconfigure() -> None:
    """A failed test can leave its workers behind, and Python would wait for them forever when it exits."""
    for child in multiprocessing.active_children():
        child.kill()
