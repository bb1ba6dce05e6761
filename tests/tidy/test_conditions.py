"""Each condition that the operator can set has a row in the table of conditions, and an entry in the manual."""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The ways in which the sources begin a condition, or a trouble that becomes one: its type is the first word.
SETTERS = re.compile(r'''\b(?:put|put_hold|add|none)\(\s*"([A-Z]\w+)",
                       | "([A-Z]\w+)",\s*"[A-Z]\w+",(?!\s*"[A-Z]\w+"[,}])
                       | "([A-Z]\w+)",\s*(?:ConditionStatus::|progress\b|reason\b)''', re.VERBOSE)


class Conditions(unittest.TestCase):
    def test_each_has_an_entry_and_each_entry_a_condition(self) -> None:
        sources = [*(ROOT / "operator/plan" / name for name in ("status.cc", "status_ready.cc", "transfers.cc")),
                   ROOT / "operator/plan/old_release.cc",
                   ROOT / "operator/engine/reconciler.cc", ROOT / "operator/engine/rival_watch.h",
                   ROOT / "operator/engine/settings_keeper.cc", *(ROOT / "operator").glob("settings/*.cc"),
                   *(ROOT / "operator").glob("backend/**/*.cc")]
        types = {"".join(match) for source in sources for match in SETTERS.findall(source.read_text())}
        table = (ROOT / "operator/model/conditions.h").read_text()
        self.assertEqual(sorted(types), sorted(re.findall(r'\.type = "(\w+)"', table)))
        page = (ROOT / "docs/kubernetes/troubleshooting.md").read_text()
        self.assertEqual(types, set(re.findall(r"^### (\w+)$", page, re.MULTILINE)))
