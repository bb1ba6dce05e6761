"""Runs clang-format, clang-tidy, ruff, mypy and shellcheck on the files that first-release.txt does not name.

  -m tidy.lint PYTHON_TOOLS CLANG_TIDY [FILE...]     clang-tidy takes its options and headers from the release build

clang-tidy takes minutes, so a group of sources that has passed leaves a stamp, and runs again only after a change.
"""

import json
import os
import re
import shlex
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from tiers import stamps

ROOT = Path(__file__).resolve().parents[2]
WORK = Path("build/lint")
TYPED_TESTS = re.compile(r"tests/tiers/(?!test_)")  # the runner is a program, so mypy checks it
# clang refuses cpprestsdk's json.h with the constexpr unique_ptr of C++23.
FOR_CPPREST = """#include <version>
#undef _GLIBCXX23_CONSTEXPR
#define _GLIBCXX23_CONSTEXPR
#pragma push_macro("__cpp_constexpr_dynamic_alloc")
#include <bits/stl_construct.h>
#include <string>
#undef __cpp_constexpr_dynamic_alloc
#include <bits/unique_ptr.h>
#pragma pop_macro("__cpp_constexpr_dynamic_alloc")
"""
# It also refuses a format string in chrono.h of fmt 10.1. The build checks format strings anyway.
FOR_FMT_CHRONO = "#define FMT_CONSTEVAL\n"


def new_files() -> list[str]:
    listed = subprocess.check_output(["git", "ls-files", "--cached", "--others", "--exclude-standard"], text=True)
    old = set(Path("tests/tidy/first-release.txt").read_text().splitlines())
    return [name for name in listed.splitlines() if name not in old and Path(name).is_file()]


def is_shell(name: str) -> bool:
    return name.endswith(".sh") or re.match(rb"#!.*\b(ba)?sh\n", Path(name).read_bytes()) is not None


def sources_of(entry: dict[str, str]) -> list[str]:
    """What one run of the compiler takes: a source, or a group of them."""
    path = Path(entry["file"])
    names = re.findall(r'#include "(.*)"', path.read_text()) if path.parent.name == "Unity" else [str(path)]
    return [os.path.relpath(name) for name in names]


def write_groups(files: list[str]) -> tuple[list[dict[str, str]], list[str]]:
    """Groups these sources as the build does, each one once, and writes how the groups are compiled.
    Returns the groups, and the sources that the release build does not compile."""
    WORK.mkdir(parents=True, exist_ok=True)
    left = {name for name in files if name.endswith(".cc")}
    entries: list[dict[str, str]] = []
    for entry in json.loads(Path("build/release/compile_commands.json").read_text()):
        sources = [name for name in sources_of(entry) if name in left]
        if not sources:
            continue
        left -= set(sources)
        group = ROOT / WORK / f"group{len(entries)}.cc"
        text = "".join(Path(name).read_text() for name in sources)
        head = (FOR_CPPREST if "<cpprest/" in text else "") + (FOR_FMT_CHRONO if "<fmt/chrono.h>" in text else "")
        group.write_text(head + "".join(f'#include "{name}"  // NOLINT(bugprone-suspicious-include)\n' for name in sources))
        # Without g++'s precompiled header, which clang cannot read.
        command = re.sub(r" -include \S+| -W\S+", "", entry["command"]).replace(entry["file"], str(group)) + " -w"
        entries.append({"directory": entry["directory"], "file": str(group), "command": command})
    (WORK / "compile_commands.json").write_text(json.dumps(entries))
    return entries, sorted(left)


def stamp_of(group: dict[str, str], new: list[str], version: str) -> stamps.Stamp:
    """By everything that clang-tidy reads for the group, and by the files of which it reports."""
    command = shlex.split(re.sub(r" -o \S+", "", group["command"]))
    rule = subprocess.run([*command, "-M"], cwd=group["directory"], capture_output=True, text=True, check=False).stdout
    paths = [Path(group["directory"], name) for name in shlex.split(rule.replace("\\\n", " "))[1:]]
    # The group's own number and the checkout's place change nothing.
    read = [os.path.relpath(path) if path.is_relative_to(ROOT) else str(path) for path in paths[1:]]
    options = [word.replace(str(ROOT), "") for word in command if word != group["file"]]
    reported = sorted(set(read) & set(new))
    return stamps.Stamp("clang-tidy", stamps.tree_hash(ROOT, [".clang-tidy", *read], version, *options, *reported))


def passes(command: list[str]) -> bool:
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        print(done.stdout, flush=True)
    return done.returncode == 0


def checks(tools: str, clang_tidy: str, chosen: list[str]) -> list[Callable[[], bool]]:
    new = new_files()
    files = chosen or new
    headers = "|".join(re.escape(name) for name in new if name.endswith((".h", ".cc")))
    tidy = [clang_tidy, "--quiet", f"-p={WORK}", f"--header-filter=({headers})$"]
    version = subprocess.check_output([clang_tidy, "--version"], text=True)

    def group_passes(group: dict[str, str]) -> bool:
        stamp = stamp_of(group, new, version)
        if stamp.exists():
            return True
        if not passes([*tidy, group["file"]]):
            return False
        stamp.leave()
        return True

    python = [name for name in files if name.endswith(".py")]
    groups, alone = write_groups(files)
    runs = [(["clang-format-19", "--dry-run", "--Werror"], [name for name in files if name.endswith((".cc", ".h", ".proto"))]),
            ([f"{tools}/ruff", "check", "--no-cache", "--quiet", "--output-format=concise"], python),
            ([f"{tools}/mypy", "--strict", f"--cache-dir={WORK}/mypy"],
             [name for name in python if not name.startswith("tests/") or TYPED_TESTS.match(name)]),
            (["shellcheck"], list(filter(is_shell, files))),
            *((tidy, [name]) for name in alone)]
    return [*(partial(passes, command + names) for command, names in runs if names),
            *(partial(group_passes, group) for group in groups)]


def main() -> int:
    os.chdir(ROOT)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(lambda check: check(), checks(sys.argv[1], sys.argv[2], sys.argv[3:])))
    print(f"{results.count(True)} of {len(results)} checks passed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
