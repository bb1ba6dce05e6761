"""Reads a build's compile_commands.json, which has groups of sources and the options of g++.

  compile_commands.py BUILD     writes BUILD/clangd/compile_commands.json, which has each source and the options of clang
"""

import json
import re
import shlex
import subprocess
import sys
from functools import cache
from pathlib import Path


@cache
def _library_of(compiler: str) -> str:
    """The option that gives clang the C++ library of this compiler. By itself, clang would take Debian's older one."""
    libgcc = subprocess.check_output([compiler, "-print-libgcc-file-name"], text=True).strip()
    return f"--gcc-install-dir={Path(libgcc).parent}"


def _options_of(command: str) -> list[str]:
    """The options of a command of g++ that clang needs, each as one word."""
    command = re.sub(r" -(include|o|c|x) \S+| (-O|-W|-fP|--param=)\S+", "", command).replace(" -isystem ", " -isystem")
    compiler, *options = shlex.split(command)
    return [_library_of(compiler), *options]


def units_of(build: Path) -> dict[Path, list[str]]:
    """Each file that the compiler is started on, with its options."""
    return {Path(entry["file"]): _options_of(entry["command"])
            for entry in json.loads((build / "compile_commands.json").read_text())}


def sources_of(unit: Path) -> list[str]:
    return re.findall(r'#include "(.*)"', unit.read_text()) if unit.parent.name == "Unity" else [str(unit)]


def write_for_clangd(build: Path) -> None:
    entries = {source: {"directory": str(build), "file": source, "arguments": ["c++", *options, "-c", source]}
               for unit, options in units_of(build).items()
               for source in sources_of(unit) if not Path(source).is_relative_to(build)}
    (build / "clangd").mkdir(exist_ok=True)
    (build / "clangd/compile_commands.json").write_text(json.dumps(list(entries.values()), indent=1))


if __name__ == "__main__":
    write_for_clangd(Path(sys.argv[1]))
