"""The table of tiers against the project: a tier's inputs cover all that it builds and imports, and no test is left out."""

import contextlib
import os
import re
import subprocess
import tomllib
import unittest
from pathlib import Path

from tiers import budgets, catalog, modules, schedule, seeds, stamps, table
from tiers.stages import ROOT, CTests, PythonTests, When, steps_of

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
                files = modules.imported_by(stage.tests()) | {"tests/run.py"}
                self.assertIn("tests/integration/lib/__init__.py", files)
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
                       if not {table.ASAN_BUILD, table.ASAN_OPERATOR_BUILD, table.TSAN_BUILD} & set(stage.needs)
                       and stage is not table.ALL_ROUNDS]
        listed = subprocess.check_output(["ctest", "--test-dir", BUILD, "-C", "deep", "-N"], text=True)
        # The tiers run the Python tests without CTest.
        ctests = [name for name in re.findall(r"#\d+: (.*)", listed) if not re.fullmatch(r"servers|python\.\w+", name)]
        for kind, everything in ((PythonTests, PythonTests(name="", folders=folders).tests()), (CTests, ctests)):
            in_tiers = [name for stage in unsanitized if isinstance(stage, kind) for name in stage.tests()]
            self.assertEqual(sorted(in_tiers), sorted(everything))

    def test_each_program_with_sampled_tests_plays_all_their_rounds_somewhere(self):
        sampled = {entry.name for entry in catalog.read(str(BUILD))
                   if any("sampling_step()" in (ROOT / name).read_text() for name in entry.sources)}
        self.assertEqual({name.partition(".")[0] for name in table.ALL_ROUNDS.tests()}, sampled)

    def test_each_step_and_stage_of_ci_has_a_budget(self):
        names = {name for tier in table.TIERS if tier.when is not When.NIGHTLY for name in schedule.work_of(tier)}
        found = tomllib.loads(budgets.FILE.read_text())
        self.assertEqual(set(found["cpu_seconds"]), names)
        self.assertLessEqual(set(found["waiting_seconds"]), names)

    def test_each_tier_that_ci_may_leave_out_has_inputs(self):
        self.assertEqual(STAMPED, [tier for tier in table.TIERS if tier.when is When.DUE])

    def test_the_workflows_name_their_tiers(self):
        for file, tiers in (("nightly", table.TIERS), ("test", [tier for tier in table.TIERS if tier.when is not When.NIGHTLY])):
            named = re.search(r"(?s)'\[(.*?)\]'", (ROOT / f".github/workflows/{file}.yml").read_text()).group(1)
            self.assertCountEqual(re.findall(r'"(.*?)"', named), [tier.name for tier in tiers])

    def test_a_seed_reaches_each_random_python_test(self):
        text = "".join((ROOT / name).read_text() for name in FILES if re.fullmatch(r"tests/(?!tiers).*\.py", name))
        self.assertEqual(set(re.findall(r'"(GUCCHO_\w+_SEED)"', text)), set(seeds.VARIABLES))

    def test_stages_have_names_of_their_own(self):
        """./dev test --failed finds them by name."""
        names = [stage.name for tier in table.TIERS for stage in tier.stages]
        self.assertEqual(len(set(names)), len(names))
