#!/usr/bin/python3
"""Runs ruff, mypy, shellcheck and clang-tidy on the files that the first release did not have (first-release.txt).

  lint.py PYTHON_TOOLS CLANG_TIDY [FILE...]     after a release build, whose compiler options and headers clang-tidy takes
"""

import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WORK = Path("build/lint")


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


def write_groups(files: list[str]) -> list[str]:
    """Groups these sources as the build does, each one once, and writes how the groups are compiled."""
    WORK.mkdir(parents=True, exist_ok=True)
    left = {name for name in files if name.endswith(".cc")}
    entries: list[dict[str, str]] = []
    for entry in json.loads(Path("build/release/compile_commands.json").read_text()):
        sources = [name for name in sources_of(entry) if name in left]
        if not sources:
            continue
        left -= set(sources)
        group = ROOT / WORK / f"group{len(entries)}.cc"
        group.write_text("".join(f'#include "{name}"  // NOLINT(bugprone-suspicious-include)\n' for name in sources))
        # Without g++'s precompiled header, which clang cannot read.
        command = re.sub(r" -include \S+| -W\S+", "", entry["command"]).replace(entry["file"], str(group)) + " -w"
        # clang refuses cpprestsdk's json.h with the constexpr unique_ptr of C++23, which this macro switches on.
        if any("<cpprest/" in Path(name).read_text() for name in sources):
            command += " -U__cpp_constexpr_dynamic_alloc"
        entries.append({"directory": entry["directory"], "file": str(group), "command": command})
    (WORK / "compile_commands.json").write_text(json.dumps(entries))
    return [entry["file"] for entry in entries] + sorted(left)


def commands(tools: str, clang_tidy: str, chosen: list[str]) -> list[list[str]]:
    new = new_files()
    files = chosen or new
    python = [name for name in files if name.endswith(".py")]
    headers = "|".join(re.escape(name) for name in new if name.endswith((".h", ".cc")))
    runs = [([f"{tools}/ruff", "check", "--no-cache", "--quiet", "--output-format=concise"], python),
            ([f"{tools}/mypy", "--strict", f"--cache-dir={WORK}/mypy"],
             [name for name in python if not name.startswith("tests/")]),
            (["shellcheck"], list(filter(is_shell, files)))]
    runs += [([clang_tidy, "--quiet", f"-p={WORK}", f"--header-filter=({headers})$"], [name])
             for name in write_groups(files)]
    return [command + names for command, names in runs if names]


def passes(command: list[str]) -> bool:
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        print(done.stdout, flush=True)
    return done.returncode == 0


def main() -> int:
    os.chdir(ROOT)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(passes, commands(sys.argv[1], sys.argv[2], sys.argv[3:])))
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
