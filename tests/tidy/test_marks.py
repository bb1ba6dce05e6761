"""Each rare branch of the cluster core is demanded by a run of the simulator."""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).parents[2]


class Core(unittest.TestCase):
    def test_a_run_must_reach_each_mark(self):
        marks = re.findall(r'"([a-z-]+)",', (ROOT / "node/cluster/marks.h").read_text())
        runs = "".join(path.read_text() for path in (ROOT / "tests/sim").rglob("CMakeLists.txt"))
        demanded = ",".join(re.findall(r"(?:--reach|REACH) ([a-z,-]+)", runs))
        self.assertEqual(set(marks), set(demanded.split(",")))
