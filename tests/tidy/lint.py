"""Runs clang-format, clang-tidy, ruff, mypy and shellcheck on the files that first-release.txt does not name.

  -m tidy.lint PYTHON_TOOLS CLANG_TIDY [FILE...]
"""

import os
import re
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from tidy.clang_tidy import ROOT, WORK, ClangTidy, passes
from tiers.progress import Progress

TYPED_TESTS = re.compile(r"tests/tiers/(?!test_|small_project)")  # the runner is a program, so mypy checks it


def new_files() -> list[str]:
    listed = subprocess.check_output(["git", "ls-files", "--cached", "--others", "--exclude-standard"], text=True)
    old = set(Path("tests/tidy/first-release.txt").read_text().splitlines())
    return [name for name in listed.splitlines() if name not in old and Path(name).is_file()]


def is_shell(name: str) -> bool:
    return name.endswith(".sh") or re.match(rb"#!.*\b(ba)?sh\n", Path(name).read_bytes()) is not None


def checks(tools: str, clang_tidy: str, chosen: list[str]) -> list[Callable[[], bool]]:
    new = new_files()
    files = chosen or new
    python = [name for name in files if name.endswith(".py")]
    runs = [(["clang-format-19", "--dry-run", "--Werror"], [name for name in files if name.endswith((".cc", ".h", ".proto"))]),
            ([f"{tools}/ruff", "check", "--no-cache", "--quiet", "--output-format=concise"], python),
            ([f"{tools}/mypy", "--strict", f"--cache-dir={WORK}/mypy"],
             [name for name in python if not name.startswith("tests/") or TYPED_TESTS.match(name)]),
            (["shellcheck"], list(filter(is_shell, files)))]
    return [*(partial(passes, command + names) for command, names in runs if names), *ClangTidy(clang_tidy, new).checks(files)]


def main() -> int:
    os.chdir(ROOT)
    due, progress = checks(sys.argv[1], sys.argv[2], sys.argv[3:]), Progress()
    results = []
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for result in pool.map(lambda check: check(), due):
            results.append(result)
            progress.show(f"{len(results)} of {len(due)} checks")
    print(f"{results.count(True)} of {len(results)} checks passed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
