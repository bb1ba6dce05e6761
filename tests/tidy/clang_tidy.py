"""Runs clang-tidy on the groups of sources that the release build compiles, with that build's options.

That takes minutes, so a group that has passed leaves a stamp, and runs again only after a change. Each run of clang-tidy
spends two seconds on the libraries' headers, so one run takes a batch of groups.
"""

import os
import re
import shlex
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from tidy import compile_commands
from tiers import stamps

ROOT = Path(__file__).resolve().parents[2]
WORK = ROOT / "build/lint"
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
# The build checks warnings and format strings. clang also refuses a format string in chrono.h of fmt 10.1.
OWN_OPTIONS = ["-w", "-DFMT_CONSTEVAL="]
# No check looks into the functions of libraries. Without their bodies, clang instantiates far fewer templates.
PRECOMPILE = ["-x", "c++-header", "-fpch-instantiate-templates", "-Xclang", "-skip-function-bodies"]
PRECOMPILED = WORK / "headers.pch"
GROUPS_IN_BATCH = 5


def passes(command: list[str], shows_failure: bool = True) -> bool:
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0 and shows_failure:
        print(done.stdout, flush=True)
    return done.returncode == 0


@dataclass(frozen=True)
class Group:
    sources: list[str]
    options: list[str]
    namespaces: set[str]  # "" stands for the global one
    uses_cpprest: bool
    stamp: stamps.Stamp


def batches_of(groups: list[Group]) -> list[list[Group]]:
    """File-local names can conflict within a namespace, so the groups of a batch share none."""
    batches: list[list[Group]] = []
    for group in groups:
        for batch in batches:
            if len(batch) < GROUPS_IN_BATCH and not any(
                    group.namespaces & other.namespaces or group.uses_cpprest or other.uses_cpprest for other in batch):
                batch.append(group)
                break
        else:
            batches.append([group])
    return batches


class ClangTidy:
    def __init__(self, program: str, reported: list[str]) -> None:
        """`reported`: the files whose findings count."""
        self._compiler = program.replace("clang-tidy", "clang++")
        self._reported = {name for name in reported if name.endswith((".h", ".cc"))}
        self._command = [program, "--quiet", "--config-file=.clang-tidy",
                         f"--header-filter=({'|'.join(map(re.escape, sorted(self._reported)))})$"]
        # The versions of these packages stand for the system's headers in a stamp.
        self._system = subprocess.check_output(["dpkg-query", "--show", program, "*-dev"], text=True)
        self._options = {file: [*options, *OWN_OPTIONS]
                         for file, options in compile_commands.units_of(Path("build/release")).items()}

    def checks(self, files: list[str]) -> list[Callable[[], bool]]:
        """One check for each batch with some of these sources, and for each source that the build does not compile."""
        WORK.mkdir(parents=True, exist_ok=True)
        left = {name for name in files if name.endswith(".cc")}
        groups = []
        for file, options in self._options.items():
            if sources := [name for name in map(os.path.relpath, compile_commands.sources_of(file)) if name in left]:
                left -= set(sources)
                groups.append(self._group_of(sources, options))
        batches = batches_of([group for group in groups if not group.stamp.exists()])
        if batches:
            self._precompile()
        return [*(partial(self._check, WORK / f"batch{number}.cc", batch) for number, batch in enumerate(batches)),
                *(partial(passes, [*self._command, "-p=build/release", name]) for name in sorted(left))]

    def _check(self, file: Path, batch: list[Group]) -> bool:
        head, header = (FOR_CPPREST, []) if batch[0].uses_cpprest else ("", ["-include-pch", str(PRECOMPILED)])
        file.write_text(head + "".join(f'#include "{name}"  // NOLINT(bugprone-suspicious-include)\n'
                                       for group in batch for name in group.sources))
        options = dict.fromkeys(word for group in batch for word in group.options)
        if passes([*self._command, str(file), "--", *options, *header], shows_failure=len(batch) == 1):
            for group in batch:
                group.stamp.leave()
            return True
        # Only a group alone shows whether the finding is its own, or comes from the batch.
        return len(batch) > 1 and False not in [self._check(file, [group]) for group in batch]

    def _precompile(self) -> None:
        """clang cannot read the precompiled headers of g++. The one of the tests lacks only nlohmann/json."""
        source = next(file for file in self._options if file.match("guccho_test_headers.dir/cmake_pch.hxx.cxx"))
        options = [word for word in self._options[source] if "GTEST" not in word]  # sources of the product lack that macro
        subprocess.run([self._compiler, *options, *PRECOMPILE, "-include", "nlohmann/json.hpp", source.with_suffix(""),
                        "-o", PRECOMPILED], check=True)

    def _group_of(self, sources: list[str], options: list[str]) -> Group:
        text = "".join(Path(name).read_text() for name in sources)
        namespaces = set(re.findall(r"(?m)^namespace (\S+) \{", text))
        if not namespaces or "\nint main(" in text:
            namespaces.add("")
        return Group(sources, options, namespaces, "<cpprest/" in text, self._stamp_of(sources, options))

    def _stamp_of(self, sources: list[str], options: list[str]) -> stamps.Stamp:
        """By the project's files that clang-tidy reads for the group, and by those of which it reports."""
        # -MG lists a library's header by its name, and does not read it.
        own = [word for word in options if word.startswith(("-D", "-std", f"-I{ROOT}"))]
        rule = subprocess.run([self._compiler, *own, "-nostdinc", "-M", "-MG", "-x", "c++", "-"], capture_output=True, text=True,
                              input="".join(f'#include "{name}"\n' for name in sources), check=False).stdout
        read = sorted({*sources, *(os.path.relpath(name) for name in shlex.split(rule.replace("\\\n", " "))
                                   if os.path.isfile(name))})
        if ".pb.h" in rule:
            read += sorted(map(str, Path("proto").rglob("*.proto")))
        words = [word.replace(str(ROOT), "") for word in options]  # the checkout's place changes nothing
        reported = sorted(self._reported.intersection(read))
        return stamps.Stamp("clang-tidy", stamps.tree_hash(ROOT, [".clang-tidy", *read], self._system, *words, *reported))
