"""Checks acceptor.pml with spin, and holds its table of conflicts to the code's."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

MODEL = Path(__file__).with_name("acceptor.pml")
CODE = Path(__file__).parents[2] / "node/cluster/acceptor/conflicts.h"
PROPOSALS = ["VOTE_A", "VOTE_B", "VOTE_T", "REELECTION", "CLAIM", "EPOCH", "ROSTER_P", "ROSTER_W"]
# The proposals that may begin, and how many of them in one execution. A winner loses a write only after its first roster.
ALL_PAIRS = (PROPOSALS, 2)
TRIPLES = [(["VOTE_A", other, "ROSTER_W"], 3) for other in ("REELECTION", "EPOCH", "VOTE_B")]
LARGER = [(["VOTE_A", "REELECTION", "CLAIM"], 3), (["VOTE_A", "REELECTION", "EPOCH", "ROSTER_P"], 4),
          (["VOTE_A", "VOTE_B", "EPOCH", "ROSTER_W"], 4)]
SCENARIOS = {3: [ALL_PAIRS, *TRIPLES, *LARGER], 4: [ALL_PAIRS, *TRIPLES], 5: [ALL_PAIRS, *TRIPLES]}


def rows_of_model():
    return re.findall(r"CONFLICT\((\d+), (\w+), (\w+),", MODEL.read_text())


class Acceptor(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        for voters in SCENARIOS:
            for command in (["spin", f"-DVOTERS={voters}", "-a", MODEL],
                            ["gcc", "-O1", "-w", "-DSAFETY", "-DNOREDUCE", "-DNOFAIR", "-o", f"pan{voters}", "pan.c"]):
                subprocess.run(command, cwd=cls.folder, check=True, timeout=300)

    def violation(self, voters, scenario, removed=0, added=0, dead=0):
        """Returns the assertion that an execution breaks, or None after an exhaustive search."""
        proposals, most = scenario
        settings = {"ALLOWED": sum(1 << PROPOSALS.index(name) for name in proposals), "MOST": most, "REMOVED_ROW": removed,
                    "ADDED_ROW": added, "DEAD_VOTERS": dead}
        output = subprocess.run([f"./pan{voters}", "-m100000", "-w22", "-n"], cwd=self.folder, text=True, capture_output=True,
                                env={**os.environ, **{name: str(value) for name, value in settings.items()}},
                                check=True, timeout=600).stdout
        if found := re.search(r"assertion violated (.*)", output):
            return found[1]
        self.assertIn("errors: 0", output)
        self.assertNotRegex(output, "not completed|too small")
        self.assertGreater(int(re.search(r"(\d+) states, stored", output)[1]), 500)
        return None

    def test_the_model_has_the_table_of_the_code(self):
        code = re.findall(r"\{Decision::k(\w+), +Obstacle::k(\w+)\}", CODE.read_text())
        self.assertEqual(rows_of_model(), [(str(number), *row) for number, row in enumerate(code, 1)])

    def test_no_execution_breaks_a_property(self):
        for voters, scenarios in SCENARIOS.items():
            for scenario in scenarios:
                with self.subTest(voters=voters, scenario=scenario):
                    self.assertIsNone(self.violation(voters, scenario))

    def test_each_conflict_is_needed(self):
        for number, *row in rows_of_model():
            with self.subTest(row=row):
                found = next(filter(None, (self.violation(3, scenario, removed=number) for scenario in SCENARIOS[3])), "")
                self.assertRegex(found, "acknowledged|owner|won", "no loss without this row: remove it from the code too")

    def test_a_conflict_too_many_makes_a_shard_wait(self):
        self.assertIsNotNone(self.violation(3, ALL_PAIRS, added=1))

    def test_a_claim_and_a_dead_candidate_can_wait_for_a_dead_voter(self):
        """This is the one known wait for a minority. docs/operating.md calls it MoveUndecided."""
        self.assertIn("dead", self.violation(3, ALL_PAIRS, dead=1))
