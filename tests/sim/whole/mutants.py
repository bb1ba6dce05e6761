#!/usr/bin/env python3
"""Shows that the simulator of the whole finds a wrong proof: each patch in mutants/ puts one into a copy of the project.

A patch begins with lines that say what it is for:
    what: keys of any foreign slot count as the remains of a move
    invariant: key_kept
    run: --seeds 1..300

  mutants.py [--jobs N] [NAME...]
"""
import pathlib
import re
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2]))
import planted


def prepare(tree: pathlib.Path, jobs: int) -> None:
    planted.copy(tree, ["cmake", "deploy", "node", "operator", "proto", "tests"])
    for name in ("CMakeLists.txt", "CMakePresets.json", "version.txt"):
        (tree / name).write_bytes((planted.ROOT / name).read_bytes())
    (tree / ".git").symlink_to(planted.ROOT / ".git")  # the core of the last release comes from there
    planted.configure(tree, "--preset", "release")
    planted.build(tree, "build/release", "whole_sim", jobs)


def find(tree: pathlib.Path, patch: pathlib.Path, jobs: int) -> str:
    header = planted.read_header(patch, {"what", "invariant", "run"})
    planted.build(tree, "build/release", "whole_sim", jobs, "the mutant does not compile")
    command = [tree / "build/release/bin/whole_sim", "--expect", header["invariant"], "--jobs", str(jobs), *header["run"].split()]
    found = re.search(r"^BROKEN .*", planted.run(command, f"not caught by: {header['run']}"), re.MULTILINE)
    return f"{header['what']}\n    {found[0] if found else ''}"


if __name__ == "__main__":
    sys.exit(planted.main(__doc__, pathlib.Path(__file__).parent / "mutants", prepare, find))
