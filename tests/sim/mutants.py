#!/usr/bin/env python3
"""Shows that the simulator finds bugs: each patch in mutants/ puts one into a copy of the pure libraries, and the
invariant that the patch names must break.

A patch begins with lines that say what it is for:
    what: a voter forgets that it has voted
    invariant: vote_once
    run: --seeds 1..40 --primaries 1 --replicas 2
With the line "program: commit_sim", the simulator of commits runs.
With a line "holds: OPTIONS", that run of the mutant must also pass, which shows what another rule guards alone.
A change to the cluster core changes what each seed plays. So `sim` goes on beyond the last seed until the invariant breaks.
The output has the seed: put it into the patch if the search took long.
A patch changes only the product, since a bug in the simulator's own model shows nothing about that.
A patch that no longer applies, does not compile, or is not caught within the time is a failure that says so.
"""
import pathlib
import re
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
import planted  # noqa: E402

COPIED = ["cmake", "node/base", "node/slots", "node/timelines", "node/discard", "node/bus", "node/cluster", "node/outcomes", "node/locks",
          "tests/sim"]
LAST_SEED = 10**9
CPU_SECONDS = 240  # limit for one mutant's seeds, which a busy machine does not shorten

TOP = """cmake_minimum_required(VERSION 4.4)
project(guccho_mutants VERSION 1.0.0 LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # the scan would turn off unity builds and ccache
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
include(GucchoTargets)
find_package(Threads REQUIRED)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
add_subdirectory(node/base)
add_subdirectory(node/slots)
add_subdirectory(node/timelines)
add_subdirectory(node/discard)
add_subdirectory(node/bus)
add_subdirectory(node/cluster)
add_subdirectory(node/outcomes)
add_subdirectory(node/locks)
set_target_properties(guccho_cluster guccho_locks PROPERTIES UNITY_BUILD OFF)  # a patch then costs one small file
set(GUCCHO_SIM_ONLY ON)
add_subdirectory(tests/sim)
set_target_properties(commit_sim PROPERTIES UNITY_BUILD OFF)
"""


def prepare(tree, jobs):
    planted.copy(tree, COPIED)
    (tree / "CMakeLists.txt").write_text(TOP)
    planted.configure(tree, "-S", tree, "-B", tree / "build/dev", "-G", "Ninja", "-DCMAKE_BUILD_TYPE=RelWithDebInfo",
                      "-DCMAKE_CXX_FLAGS_RELWITHDEBINFO=-O2", "-DCMAKE_UNITY_BUILD=ON", planted.SMALL_GROUPS)
    planted.build(tree, "build/dev", "sim", jobs)


def find(tree, patch, jobs):
    header = planted.read_header(patch, {"what", "invariant", "run"})
    assert not re.search(r"(?m)^\+\+\+ b/(?!node/)", patch.read_text()), f"{patch.name} changes more than the product"
    program = header.get("program", "sim")
    planted.build(tree, "build/dev", program, jobs, "the mutant does not compile")
    options = header["run"]
    if program == "sim":
        options = re.sub(r"(--seeds \d+\.\.)\d+", rf"\g<1>{LAST_SEED}", options) + f" --jobs {jobs}"
    command = [tree / "build/dev/bin" / program, "--expect", header["invariant"], *options.split()]
    if "holds" in header:
        planted.run([tree / "build/dev/bin" / program, *header["holds"].split(), "--jobs", str(jobs)], "an invariant broke")
    begin = time.monotonic()
    output = planted.run(["prlimit", f"--cpu={CPU_SECONDS}", *command], f"not caught within {CPU_SECONDS} s of CPU by: {options}")
    found = re.search(rf"^BROKEN {header['invariant']}.*(\n.*again with.*)?", output, re.MULTILINE)
    return f"{header['what']}\n    {time.monotonic() - begin:.1f} s  {found[0] if found else ''}"


if __name__ == "__main__":
    sys.exit(planted.main(__doc__, pathlib.Path(__file__).parent / "mutants", prepare, find))
