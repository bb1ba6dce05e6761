"""The tiers: the stages of each, the steps that those need, and the inputs that name its stamp."""

import sys
from typing import Any

from .stages import ROOT, Command, CTests, PythonTests, Stage, Step, Tier, When


def dev(words: str) -> list[str]:
    return ["./dev", *words.split()]


# Steps.

PROGRAMS = ["guccho-node", "guccho-operator", "guccho"]
TEST_TOOLS = ["node_admin", "metrics_table", "scope_table", "operator_tables", "disk_faults", "thread_stalls", "tally-node",
              "tally-guccho"]
THREADED_TESTS = ["runtime_test", "oplog_test", "dataset_test", "replication_test"]

PACKAGES = Step("packages", dev("deps test"))


def build(name: str, preset: str, targets: list[str]) -> Step:
    return Step(f"build {name}", dev(f"build {preset}"), [PACKAGES], targets=targets, beside=preset != "release")


CONFIGURE = {preset: Step(f"configure {preset}", dev(f"build {preset} clangd"), [PACKAGES])
             for preset in ("release", "asan", "tsan")}


def ctests(name: str, label: str, *needs: Step, preset: str = "release", **options: Any) -> CTests:
    return CTests(name=name, label=label, needs=needs, needs_to_narrow=[CONFIGURE[preset]], folder=f"build/{preset}", **options)


RELEASE_BUILD = build("release", "release", ["all"])
PROGRAMS_BUILD = build("the programs", "release", [*PROGRAMS, *TEST_TOOLS])
SIMULATOR_BUILD = build("the simulator", "release", ["sim", "commit_sim"])
WHOLE_BUILD = build("the simulator of the whole", "release", ["whole_sim"])
API_TEST_BUILD = build("the API's test", "release", ["operator_kubernetes_live_test", "guccho-operator", "guccho-node"])
ASAN_BUILD = build("asan", "asan", ["all"])
ASAN_OPERATOR_BUILD = build("the operator's tests, asan", "asan", ["operator_tests"])
TSAN_BUILD = build("tsan", "tsan", ["guccho-node", *THREADED_TESTS])

VALKEY = Step("Valkey and redis-py", dev("deps valkey"), [PACKAGES])
# A step in the background cannot ask for sudo's password, so its needs install its packages.
SYSTEM_PACKAGES = Step("packages of the system tests", dev("deps system"), [PACKAGES])
CLIENTS = Step("client programs", dev("deps clients"), [VALKEY, SYSTEM_PACKAGES], beside=True,
               sign=r"tests/compat/(clients|suites)/|tests/integration/lib/s3\.py|import .*\bREDIS_8\b")
HISTORY_CHECKER = Step("the checker of histories", dev("deps checker"), [SYSTEM_PACKAGES])
LAST_RELEASE = Step("the last release", dev("deps last-release"), [PACKAGES], beside=True, sign=r"last_release\.py")
DEBIAN_PACKAGE = Step("Debian package", dev("package"), [PROGRAMS_BUILD])
KUBERNETES = Step("Kubernetes' programs", dev("e2e build"), [PACKAGES])
IMAGE = Step("image", dev("image"), [PROGRAMS_BUILD])
# A cluster of its own, so that a run leaves the one of `./dev e2e up` alone.
OWN_CLUSTER = {"GUCCHO_E2E": f"{ROOT}/build/e2e-tiers", "KUBECONFIG": ""}
_IN_OWN_CLUSTER = ["env", *(f"{name}={value}" for name, value in OWN_CLUSTER.items())]
CLUSTER = Step("Kubernetes of three nodes", [*_IN_OWN_CLUSTER, *dev("e2e again")], [KUBERNETES, IMAGE],
               undo=[*_IN_OWN_CLUSTER, *dev("e2e down")])

# Stages that a filter looks in. They need no root and no sanitizer.

TIDY = PythonTests(name="tidy", needs=[PACKAGES], folders=["tidy"])
UNIT = ctests("unit tests", "unit", RELEASE_BUILD, environment={"GUCCHO_TEST_SAMPLED": "1"})
# These tests call sampling_step(), so the stage above plays a fifth of their rounds.
SAMPLED = (r"\.(AnyShape|ArchiveHistories|PowerCut|Chaos|Seeds/Convergence)\.|"
           r"\.(DamagedStreams|RandomTransactionsAre|TheLastGoodBackup)")
ALL_ROUNDS = ctests("random unit tests, all rounds", "unit", RELEASE_BUILD, only=SAMPLED, needs_quiet=False)
SEEDS = ctests("simulator, 100 seeds", "simulator", RELEASE_BUILD)
INTEGRATION = PythonTests(name="comparison and integration", needs=[RELEASE_BUILD, VALKEY], programs=[*PROGRAMS, *TEST_TOOLS],
                          folders=["compat", "integration"], marks=["plain"], jobs=6)
RUNNER = PythonTests(name="the runner of the tiers", needs=[RELEASE_BUILD], folders=["tiers"], needs_quiet=False)
MORE_SEEDS = ctests("simulator, more seeds, moves and replay", "sim", SIMULATOR_BUILD, needs_quiet=False)
WHOLE = ctests("simulator of the whole", "whole-sim", WHOLE_BUILD, needs_quiet=False)
ALL_SEEDS = ctests("simulators, all seeds", "long", SIMULATOR_BUILD, WHOLE_BUILD)
SLOW = PythonTests(name="slow integration", needs=[PROGRAMS_BUILD, VALKEY, CLIENTS, LAST_RELEASE],
                   programs=[*PROGRAMS, *TEST_TOOLS], folders=["compat", "integration"], marks=["slow"], jobs=5)
MODEL = PythonTests(name="the acceptor's model", needs=[SYSTEM_PACKAGES], folders=["model"], needs_quiet=False)

SEARCHED: list[Stage] = [TIDY, UNIT, SEEDS, INTEGRATION, RUNNER, MORE_SEEDS, WHOLE, SLOW]

# Environments of the sanitizers. A report ends the process, which fails its test.

ASAN = {"GUCCHO_TEST_BINARIES": f"{ROOT}/build/asan/bin",
        "GUCCHO_CHAOS_SEEDS": "3"}  # a seed takes seconds here; the release build plays all
ASAN_ALL_ROUNDS = {**ASAN, "GUCCHO_TEST_FULL": "1"}
# These play a change at each of its points, or 1,000 archives, which takes minutes under ASan. The release build runs them.
SWEEPS = r"^operator_engine_test\.(Restart\.|Primaries\.(ADeathHalfWay|AnotherOperator|TakenBack))|\.ArchiveHistories\."
NO_PAGES = r"\.DefragmentationGivesSparsePagesBack$"  # under ASan the slab allocator has no pages
TSAN = {"GUCCHO_TEST_BINARIES": f"{ROOT}/build/tsan/bin",
        "TSAN_OPTIONS": "halt_on_error=1"}


def on_the_cluster(name: str, marks: list[str], *needs: Step) -> PythonTests:
    return PythonTests(name=name, needs=[*needs, CLUSTER], folders=["e2e/cluster"], marks=marks, root=True, jobs=4,
                       seconds=2400, environment=OWN_CLUSTER, needs_quiet=False)


# Inputs. test_inputs.py holds them to the dependencies of the builds, and to the modules that the tests import.

EVERY_TIER = ["dev", "CMakeLists.txt", "CMakePresets.json", "cmake", "version.txt", "tests/CMakeLists.txt", "tests/tiers",
              "tests/tidy/compile_commands.py"]
PYTHON_HARNESS = ["tests/run.py", "tests/integration/__init__.py", "tests/integration/lib"]
PRODUCT = ["node", "operator", "proto", "deploy", "Dockerfile"]
# The simulators' libraries, and those that the simulator of the whole adds.
CORE = [f"node/{name}" for name in ("CMakeLists.txt", "base", "slots", "timelines", "discard", "bus", "cluster", "outcomes",
                                     "locks")]
SIMULATED_OPERATOR = [
    "tests/compat/__init__.py", "tests/compat/last_release.py", "deploy/helm/guccho-operator/files",
    *(f"operator/{name}" for name in ("CMakeLists.txt", "model", "settings", "plan", "engine")),
    *(f"operator/backend/{name}" for name in ("CMakeLists.txt", "answer.h", "backend.h", "node_admin.h", "resources.h")),
    *(f"node/{name}" for name in ("config", "acl", "admin"))]
ALL_CPP = ["node", "operator", "proto", "deploy/helm/guccho-operator/files", "deploy/manifests", "tests/unit", "tests/sim",
           "tests/fuzz", "tests/bench", "tests/compat", "tests/integration"]

TIERS = [
    Tier("quick", When.GATE, [TIDY, UNIT, SEEDS, INTEGRATION]),
    Tier("lint", When.GATE, [RUNNER, Command(name="lint", needs=[PACKAGES], command=dev("lint"), needs_quiet=False)]),
    # The Kubernetes tiers come early, since they leave processors to the builds in the background.
    Tier("kubernetes-smoke", When.GATE, [
        PythonTests(name="Kubernetes' API", needs=[API_TEST_BUILD, KUBERNETES], folders=["e2e/api"], needs_quiet=False,
                    environment={"GOGC": "400"}),  # each kubectl and API server then starts with less garbage collection
        on_the_cluster("Kubernetes, smoke", ["smoke"]),
    ]),
    Tier("kubernetes", When.DUE, [on_the_cluster("Kubernetes, clusters", ["plain"], LAST_RELEASE, CLIENTS)],
         inputs=[*EVERY_TIER, *PYTHON_HARNESS, *PRODUCT, "tests/e2e", "tests/compat/__init__.py", "tests/compat/last_release.py",
                 "tests/compat/clients", "docs/kubernetes", "docs/security.md", "docs/tutorial.md",
                 "tests/integration/CMakeLists.txt", "tests/integration/tools", "tests/integration/tally"],
         # These tests send few kinds of commands. The smoke tier sends them too, and "system" moves slots and fails over.
         left_to_others=["node/commands", *(str(path.relative_to(ROOT)) for path in sorted(ROOT.glob("node/types/*/commands")))]),
    # No real time passes in the simulators, so they run while those builds end.
    Tier("sim", When.GATE, [MORE_SEEDS, ALL_ROUNDS, MODEL]),
    Tier("whole-sim", When.DUE, [WHOLE], inputs=[*EVERY_TIER, "tests/sim", *CORE, *SIMULATED_OPERATOR]),
    Tier("asan", When.DUE, [
        ctests("unit tests, asan and ubsan", "unit", ASAN_BUILD, preset="asan", environment=ASAN,
               without=f"^operator_|{SWEEPS}|{NO_PAGES}"),
        PythonTests(name="nodes under asan and ubsan", needs=[ASAN_BUILD], programs=["guccho-node"], folders=["integration"],
                    filters=[f".test_{name}."
                             for name in ("order", "router", "blocking", "scripts", "span_faults", "long_values", "workers")],
                    environment=ASAN, jobs=4),
    ], inputs=[*EVERY_TIER, *PYTHON_HARNESS, *ALL_CPP]),
    Tier("tsan", When.DUE, [
        ctests("unit tests, tsan", "unit", TSAN_BUILD, preset="tsan", environment=TSAN,
               only=f"^({'|'.join(THREADED_TESTS)})[._]"),
        PythonTests(name="nodes under tsan", needs=[TSAN_BUILD], programs=["guccho-node"], folders=["integration"],
                    filters=["integration.test_order", "Aof.test_it_rewrites", "Aof.test_switched", "SeveralWorkers",
                             "AnyKey.test_an_undone", "AnyKey.test_a_pipeline", "AnyKey.test_a_refused"], environment=TSAN),
    ], inputs=[*EVERY_TIER, *PYTHON_HARNESS, "node", "proto", "tests/integration", "tests/unit/CMakeLists.txt",
               *(f"tests/unit/{name.removesuffix('_test')}" for name in THREADED_TESTS)]),
    Tier("system", When.DUE, [
        SLOW,
        PythonTests(name="package, file system and soaks", needs=[SYSTEM_PACKAGES, HISTORY_CHECKER, DEBIAN_PACKAGE, LAST_RELEASE],
                    folders=["system"], root=True, jobs=4),
        PythonTests(name="the files of a release", needs=[KUBERNETES, IMAGE], folders=["release"]),  # Helm is among the programs
    ], inputs=[*EVERY_TIER, *PYTHON_HARNESS, *PRODUCT, "README.md",
               *(f"tests/{name}" for name in ("integration", "compat", "system", "release"))]),
    Tier("long", When.DUE, [
        ctests("the operator's unit tests, asan", "unit", ASAN_OPERATOR_BUILD, preset="asan", environment=ASAN_ALL_ROUNDS,
               only="^operator_", without=SWEEPS),
        ALL_SEEDS,
    ], inputs=[*EVERY_TIER, *ALL_CPP]),
    Tier("mutants", When.NIGHTLY, [
        ctests("the simulator's mutants", "mutants", CONFIGURE["release"]),
        Command(name="the mutants of the door", needs=[PACKAGES], command=[sys.executable, "tests/sim/whole/mutants.py"]),
        Command(name="the comparison's mutants", needs=[PACKAGES],
                command=[sys.executable, "tests/compat/differential/mutants.py"]),
        Command(name="the mutants of pipelines", needs=[PACKAGES], command=[sys.executable, "tests/system/pipeline_mutants.py"]),
    ]),
    Tier("suites", When.NIGHTLY, [Command(name="client suites", needs=[PACKAGES], command=dev("suites"))]),
    Tier("fuzz", When.NIGHTLY, [Command(name="each fuzz target", needs=[PACKAGES], command=dev("fuzz all 180"))]),
    Tier("extended", When.NIGHTLY, [
        ctests("the operator's sweeps, asan", "unit", ASAN_BUILD, ASAN_OPERATOR_BUILD, preset="asan",
               environment=ASAN_ALL_ROUNDS, only=SWEEPS),
        on_the_cluster("Kubernetes, long tests and the harness", ["extended"], CLIENTS),
        # An edited source leaves its group, so each source must compile alone.
        Command(name="each source alone", needs=[PACKAGES], command=dev("build dev")),
    ]),
]
