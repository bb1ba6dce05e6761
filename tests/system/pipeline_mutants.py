#!/usr/bin/env python3
"""Shows that the judge of pipelines finds bugs. Each patch in mutants/ puts one into a copy of the node. It needs root.

A patch begins with these lines:
    what: the bug
    without: the kinds of commands that the judge leaves out, so that it cannot find the bug in another way

  pipeline_mutants.py [--jobs N] [NAME...]
"""

import os
import pathlib
import subprocess
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
import planted

SECONDS = 300  # of the judge, which stops at its first finding


def find(tree: pathlib.Path, patch: pathlib.Path, jobs: int) -> str:
    header = planted.read_header(patch, {"what", "without"})
    planted.build(tree, "build/release", "guccho-node", jobs, "the mutant does not compile")
    environment = dict(os.environ, GUCCHO_TEST_BINARIES=str(tree / "build/release/bin"),
                       GUCCHO_PIPELINES_WITHOUT=header["without"])
    began = time.monotonic()
    done = subprocess.run([str(planted.ROOT / "dev"), "pipelines", str(SECONDS), "1", "calm"], stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", env=environment, check=False)
    if "Illegal" not in done.stdout:
        raise planted.Failure(f"not found within {SECONDS} s:\n{done.stdout[-2000:]}")
    return f"{header['what']}, after {time.monotonic() - began:.0f} s"


if __name__ == "__main__":
    sys.exit(planted.main(__doc__, pathlib.Path(__file__).parent / "mutants", planted.copy_and_build_node, find))
