"""Runs every check over the project, and shows that each check finds what it looks for in a tree with planted faults."""

import os
import pathlib
import subprocess
import tempfile
import unittest

import planted
from integration.lib.server import ROOT
from tidy import check, rules


class Project(unittest.TestCase):
    """The project itself violates nothing."""

    @classmethod
    def setUpClass(cls):
        cls.tree = check.Tree(ROOT)


def add_project_tests():
    for each in check.CHECKS:
        def test(self, each=each):
            found = each(self.tree)
            if found:
                self.fail("\n" + "\n".join(found))
        setattr(Project, f"test_{each.__name__}", test)


add_project_tests()

class Rules(unittest.TestCase):
    def test_they_name_folders_that_exist(self):
        named = {*rules.ALLOWED, *rules.PURE, *rules.RUNTIME_USERS, *sum(rules.ALLOWED.values(), []),
                 *sum(rules.CONFINED.values(), [])}
        self.assertEqual([folder for folder in sorted(named) if not os.path.isdir(os.path.join(ROOT, folder))], [])


class PlantedBugs(unittest.TestCase):
    """Whether tests find them is seen late (tests/sim/mutants.py) or by hand; that they are about today's sources, here."""

    def test_their_patches_apply(self):
        patches = sorted(pathlib.Path(ROOT, "tests").rglob("mutants/*.patch"))
        self.assertGreaterEqual(len(patches), 20)
        for patch in patches:
            with self.subTest(patch.stem):
                planted.check_applies(ROOT, patch)


CLEAN = {
    "docs/a.md": "# The `a.b` page\n## Twice\n## Twice\n[a](#the-ab-page) [b](a.md#twice-1) [c](../node) `[d](code)`\n"
                 "[e](https://example.com/e.md)\n```\n# Comment\n[f](code)\n```\n",
    "docs/paths.md": "`node/base/a.h` `base/a.h` `s.cc` `slots/s` `node/store/` `../base` `node/NAME/a.h` `node/*/b.h`\n"
                     "`dump.rdb` `store/dump.rdb` `guccho.io/cluster` `rdc/demo` `build/image.tar` `test_theirs.py`\n",
    "docs/rules.md": "The operator issues a certificate, by ru" "le 2.\n",
    "node/base/cites.h": "// It follows rule 2 of docs/rules.md.\n",
    "CHANGELOG.md": "`node/base/gone.h`\n",
    "node/base/CMakeLists.txt": "guccho_library(guccho_base SOURCES a.cc)\n",
    "node/base/a.cc": "// A file of the base.\n",
    "node/base/a.h": "// A header of the base.\n",
    "node/slots/CMakeLists.txt": "guccho_library(guccho_slots SOURCES s.cc DEPS guccho_base)\n",
    "node/slots/s.cc": '// A pure file, which has no clock: std::mutex.\n#include "node/base/a.h"\n#include <vector>\n',
    "node/store/CMakeLists.txt": "guccho_library(guccho_store SOURCES DEPS guccho_slots)\n",
    "node/store/t.h": '// A header that sees the base through the slots.\n#include "node/base/a.h"\n',
}

# (check, file, what is written into it, the start of the finding)
PLANTED = [
    ("results_of_parsers_are_checked", "node/slots/s.cc", "// A file that trusts.\nint a = *b::parse_slot(c);\n",
     "node/slots/s.cc:2: the result of a parser"),
    ("results_of_parsers_are_checked", "node/slots/s.cc", "// A file that trusts.\nint a = decode(b(c))->d;\n",
     "node/slots/s.cc:2: the result of a parser"),
    ("includes_follow_the_rule", "node/slots/s.cc", '// A file that breaks it.\n#include "node/store/t.h"\n',
     "node/slots/s.cc:2: node/slots may not include node/store/t.h"),
    ("includes_follow_the_rule", "node/runtime/worker/w.h", '// A worker that knows too much.\n#include "node/runtime/router/r.h"\n',
     "node/runtime/worker/w.h:2: node/runtime/worker may not include node/runtime/router/r.h"),
    ("includes_follow_the_rule", "node/new/n.h", "// A folder without a rule.\n", "node/new/n.h:1: this folder has no entry"),
    ("includes_follow_the_rule", "node/slots/s.cc", "// A file with brackets.\n#include <node/base/a.h>\n",
     "node/slots/s.cc:2: include our own headers in quotes"),
    ("links_follow_the_rule", "node/slots/CMakeLists.txt",
     "guccho_library(guccho_slots SOURCES s.cc\n  DEPS guccho_base guccho_store)\n",
     "node/slots/CMakeLists.txt:1: node/slots may not link node/store"),
    ("includes_are_linked", "node/slots/CMakeLists.txt", "guccho_library(guccho_slots SOURCES s.cc)\n",
     "node/slots/s.cc:2: node/slots includes node/base/a.h but does not link node/base"),
    ("sources_are_built", "node/slots/orphan.cc", "// A file that is never built.\n", "node/slots/orphan.cc:1: no CMake"),
    ("pure_folders_are_pure", "node/slots/s.cc", "// A file with a lock.\nstd::mutex m;\n",
     "node/slots/s.cc:2: node/slots is pure and may not say 'std::mutex'"),
    ("pure_folders_are_pure", "node/slots/s.cc", "// A file with a clock.\nauto t = std::chrono::steady_clock::now();\n",
     "node/slots/s.cc:2: node/slots is pure and may not say 'steady_clock'"),
    ("pure_folders_are_pure", "node/slots/s.cc", "// A file with a socket.\nint s = socket(AF_INET, SOCK_STREAM, 0);\n",
     "node/slots/s.cc:2: node/slots is pure and may not say 'socket('"),
    ("pure_folders_are_pure", "node/slots/s.cc", '// A file with a file.\nFILE* f = fopen("x", "r");\n',
     "node/slots/s.cc:2: node/slots is pure and may not say 'fopen('"),
    ("pure_folders_are_pure", "node/slots/s.cc", "// A file with a thread.\n#include <thread>\n",
     "node/slots/s.cc:2: node/slots is pure and may not include <thread>"),
    ("pure_folders_are_pure", "node/slots/s.cc", "// A file with a system header.\n#include <sys/socket.h>\n",
     "node/slots/s.cc:2: node/slots is pure and may not include <sys/socket.h>"),
    ("pure_folders_are_pure", "node/slots/s.cc", '// A file that logs.\n#include "node/base/log.h"\n',
     "node/slots/s.cc:2: node/slots is pure and may not include node/base/log.h"),
    ("third_party_headers_stay_confined", "node/base/a.h", "// A header that is slow to compile.\n#include <grpcpp/grpcpp.h>\n",
     "node/base/a.h:2: <grpcpp/grpcpp.h> is for"),
    ("runtime_types_do_not_leak", "node/base/a.h", "// A header that knows too much.\nruntime::Worker* w;\n",
     "node/base/a.h:2: names a type of the runtime"),
    ("keys_leave_by_the_door", "node/base/a.cc", "// A file of the base.\nvoid f(K& keyspace) { keyspace.flush_slot({}); }\n",
     "node/base/a.cc:2: drops keys"),
    ("keys_leave_by_the_door", "node/base/a.cc", "// A file of the base.\nauto p = discard::pass(Proof::kFile);\n",
     "node/base/a.cc:2: drops keys or gives a proof"),
    ("only_one_file_prefetches", "node/base/a.cc", "// A file of the base.\nvoid f(int* p) { __builtin_prefetch(p); }\n",
     "node/base/a.cc:2: use prefetch()"),
    ("files_say_what_they_are_for", "node/base/a.h", "#pragma once\n// Too late to say it here.\n", "node/base/a.h:1: the first"),
    ("files_say_what_they_are_for", "tests/x.py", "#!/usr/bin/python3\nimport os\n", "tests/x.py:1: the first line"),
    ("files_say_what_they_are_for", "node/base/a.h", "// short\n", "node/base/a.h:1: the first line"),
    ("nothing_is_marked_unfinished", "node/base/a.h", "// A header.\n// TO" "DO: the rest\n", "node/base/a.h:2: marks unfin"),
    ("no_path_of_one_machine", "README.md", "Look in /wor" "k/main for it.\n", "README.md:1: exists on one machine only"),
    ("nothing_cites_what_readers_lack", "README.md", "As iss" "ue 3 asks.\n", "README.md:1: state the fact"),
    ("nothing_cites_what_readers_lack", "node/base/a.h", '// See "Done' ' when".\n', "node/base/a.h:1: state the fact"),
    ("nothing_cites_what_readers_lack", "node/base/a.h", "// By ru" "le 4.\n", "node/base/a.h:1: name the page"),
    ("nothing_cites_what_readers_lack", "node/base/a.h", "// An aim of the des" "ign.\n", "node/base/a.h:1: name the page"),
    ("only_types_tell_types_apart", "node/store/t.h", "// A switch.\nswitch (t) {\n  case store::Type::kSet:\n",
     "node/store/t.h:3: tells value types apart"),
    ("only_types_tell_types_apart", "node/store/t.h", "// A chain.\nif (t == Type::kSet) a();\nif (t == Type::kHash) b();\n",
     "node/store/t.h:3: tells value types apart"),
    ("few_command_names_are_compared", "node/runtime/r.h", "// Many names.\n" + 16 * 'if (spec.name == "get") a();\n',
     "node/runtime/r.h:2: compares a command's name with 'get'"),
    ("layers_look_down", "node/runtime/worker/notify/n.h", '// A part.\n#include "node/runtime/worker/execution/e.h"\n',
     "node/runtime/worker/notify/n.h:2: the layer notify may not include execution"),
    ("layers_look_down", "node/runtime/worker/upkeep/u.h", '// A part.\n#include "node/runtime/worker/worker.h"\n',
     "node/runtime/worker/upkeep/u.h:2: the layer upkeep may not include worker.h"),
    ("layers_look_down", "node/runtime/router/links/l.h", '// A part.\n#include "node/runtime/router/fanout/f.h"\n',
     "node/runtime/router/links/l.h:2: the layer links may not include fanout"),
    ("layers_look_down", "node/runtime/router/pubsub/p.h", '// A part.\n#include "node/runtime/worker/worker.h"\n',
     "node/runtime/router/pubsub/p.h:2: takes the whole worker"),
    ("core_has_no_tangle", "node/cluster/roles/r.h", '// A protocol.\n#include "node/cluster/core.h"\n',
     "node/cluster/roles/r.h:2: takes the whole core"),
    ("core_has_no_tangle", "node/cluster/roles/r.h", "// A protocol.\nmutable int state;\n",
     "node/cluster/roles/r.h:2: `mutable` opens a protocol's state"),
    ("markdown_links_resolve", "README.md", "```\n```\n[a link\nof two lines](a.md)\n", "README.md:4: no such file"),
    ("markdown_links_resolve", "README.md", '<img src="docs/a.svg">\n', "README.md:1: no such file"),
    ("markdown_links_resolve", "README.md", "[a]: docs/b.md\n", "README.md:1: no such file"),
    ("markdown_links_resolve", "README.md", "[`a`](docs/a.md#comment)\n", "README.md:1: no such heading"),
    ("markdown_links_resolve", "README.md", "[a](#twice)\n", "README.md:1: no such heading"),
    ("markdown_source_paths_exist", "README.md", "`a.h` and\n`node/store/a.h`\n", "README.md:2: no such source path"),
    ("markdown_source_paths_exist", "README.md", "`ase/a.h`\n", "README.md:1: no such source path"),
    ("markdown_source_paths_exist", "README.md", "`gone.cc`\n", "README.md:1: no such source path"),
    ("markdown_source_paths_exist", "README.md", "`store/a`\n", "README.md:1: no such source path"),
    ("markdown_source_paths_exist", "README.md", "`docs/gone.md`\n", "README.md:1: no such source path"),
    ("markdown_source_paths_exist", "README.md", "`lib/gone.py`\n", "README.md:1: no such source path"),
]


class Checks(unittest.TestCase):
    """Each check finds its fault, and finds nothing where there is none."""

    def tree(self, changes):
        directory = tempfile.TemporaryDirectory(prefix="guccho-tidy-")
        self.addCleanup(directory.cleanup)
        subprocess.run(["git", "init", "-q", directory.name], check=True)
        for name, text in {**CLEAN, **changes}.items():
            path = os.path.join(directory.name, name)
            os.makedirs(os.path.dirname(path), exist_ok=True)
            with open(path, "w") as file:
                file.write(text)
        return check.Tree(directory.name)

    def test_a_clean_tree_passes(self):
        tree = self.tree({})
        for each in check.CHECKS:
            self.assertEqual(each(tree), [], each.__name__)

    def test_planted_faults_are_found(self):
        for name, file, text, finding in PLANTED:
            with self.subTest(check=name, finding=finding):
                found = getattr(check, name)(self.tree({file: text}))
                self.assertTrue(any(line.startswith(finding) for line in found), f"found only {found}")

    def test_every_check_has_a_planted_fault(self):
        self.assertEqual({each.__name__ for each in check.CHECKS}, {name for name, *_ in PLANTED})
