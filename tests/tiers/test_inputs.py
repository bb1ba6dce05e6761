"""The table of tiers against the project: a tier's inputs cover all that it builds and imports, and no test is left out."""

import ast
import contextlib
import functools
import os
import subprocess
import tomllib
import unittest
from pathlib import Path

from tiers import budgets, stamps, table
from tiers.stages import ROOT, CTests, PythonTests, steps_of

BUILD = ROOT / "build/release"  # it has every target of the sanitizer builds too
STAMPED = [tier for tier in table.TIERS if tier.inputs]
FILES = set(stamps.files_in(ROOT, ["."]))


def ninja(*words):
    return subprocess.check_output(["ninja", "-C", BUILD, "-t", *words], text=True).splitlines()


def in_project(names):
    return {os.path.relpath(BUILD / name.strip(), ROOT) for name in names} & FILES


def built_from(targets):
    """Sources, the headers that the compiler read for them, and the files that CMake read in their folders and above."""
    inputs = ninja("inputs", *targets)
    sources = in_project([*inputs, *(line for line in ninja("deps", *(name for name in inputs if name.endswith(".o")))
                                     if line.startswith(" "))])
    folders = {str(folder) for name in sources for folder in Path(name).parents}
    read_by_cmake = in_project(line.replace("|", "") for line in ninja("query", "build.ninja"))
    return sources | {name for name in read_by_cmake if str(Path(name).parent) in {*folders, "cmake"}}


@functools.cache
def imports_of(name):
    """The project's files that this one imports, with the packages above them."""
    package, modules = Path(name).relative_to("tests").parent.parts, set()
    for node in ast.walk(ast.parse((ROOT / name).read_text())):
        if isinstance(node, ast.Import):
            modules |= {tuple(each.name.split(".")) for each in node.names}
        elif isinstance(node, ast.ImportFrom):
            above = package[:len(package) - node.level + 1] if node.level else ()
            base = (*above, *(node.module.split(".") if node.module else ()))
            modules |= {(*base, each.name) for each in node.names}
    paths = {"/".join(["tests", *module[:length]]) for module in modules for length in range(1, len(module) + 1)}
    return {path + ending for path in paths for ending in (".py", "/__init__.py")} & FILES


def imported_by(tests):
    found, pending = set(), {"tests/run.py", *(f"tests/{'/'.join(name.split('.')[:-2])}.py" for name in tests)}
    while pending:
        found |= pending
        pending = {other for name in pending for other in imports_of(name)} - found
    return found


class Inputs(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(ROOT))

    def expect_covered(self, tier, files):
        self.assertEqual(sorted(files - set(stamps.files_in(ROOT, tier.inputs))), [],
                         f"tests/tiers/table.py: the inputs of {tier.name} lack these")

    def test_the_system_tier_has_the_files_that_a_tier_leaves_to_others(self):
        system = next(tier for tier in STAMPED if tier.name == "system")
        for tier in STAMPED:
            self.assertLessEqual(set(stamps.files_in(ROOT, tier.inputs)) - set(tier.files(ROOT)), set(system.files(ROOT)))

    def test_they_cover_the_dependencies_of_the_build(self):
        for tier in STAMPED:
            with self.subTest(tier.name):
                files = built_from([target for stage in tier.stages for step in steps_of(stage.needs) for target in step.targets])
                self.assertLess({"node/cluster/core.h", "node/base/crc.cc", "node/bus/CMakeLists.txt", "version.txt"}, files)
                self.expect_covered(tier, files)

    def test_they_cover_the_modules_of_the_tests(self):
        pairs = [(tier, stage) for tier in STAMPED for stage in tier.stages if isinstance(stage, PythonTests)]
        for tier, stage in pairs:
            with self.subTest(stage.name):
                files = imported_by(stage.tests())
                self.assertIn("tests/integration/lib/marks.py", files)
                self.expect_covered(tier, files)

    def test_each_input_counts_unless_it_is_left_to_others(self):
        """test_runner.py shows that a change to one of a tier's files makes the tier run."""
        def below(parts):
            return {name for name in FILES if any(name == part or name.startswith(f"{part}/") for part in parts)}

        for tier in STAMPED:
            self.assertEqual([part for part in [*tier.inputs, *tier.left_to_others] if not below([part])], [])
            self.assertEqual(set(tier.files(ROOT)), below(tier.inputs) - below(tier.left_to_others), tier.name)

    def test_every_test_is_in_a_tier(self):
        folders = [path.name for path in (ROOT / "tests").iterdir() if path.is_dir()]
        unsanitized = [stage for tier in table.TIERS for stage in tier.stages
                       if not {table.ASAN_BUILD, table.ASAN_OPERATOR_BUILD, table.TSAN_BUILD} & set(stage.needs)]
        for everything in (PythonTests(name="", folders=folders), CTests(name="", folder=str(BUILD))):
            in_tiers = [name for stage in unsanitized if type(stage) is type(everything) for name in stage.tests()]
            self.assertEqual(sorted(in_tiers), sorted(everything.tests()))

    def test_each_step_and_stage_of_ci_has_a_budget(self):
        stages = [stage for tier in table.TIERS if tier.name not in ("long", "by-hand") for stage in tier.stages]
        names = {each.name for stage in stages for each in [stage, *steps_of(stage.needs)]}
        self.assertEqual(set(tomllib.loads(budgets.FILE.read_text())["cpu_seconds"]), names)

    def test_stages_have_names_of_their_own(self):
        """./dev test --failed finds them by name."""
        names = [stage.name for tier in table.TIERS for stage in tier.stages]
        self.assertEqual(len(set(names)), len(names))
