"""`./dev bench wide` has a row for each command on data."""

import re
import unittest
from pathlib import Path

from bench.lib.wide import rows
from bench.lib.wide.shapes import parse

PAGE = Path(__file__).resolve().parents[2] / "docs/commands.md"


class Rows(unittest.TestCase):
    def test_each_command_on_keys_has_one(self):
        on_keys = set(re.findall(r"(?m)^\| ([A-Z][^|a-z]*) \| (?:At its keys|Over the cluster: key by key) \|", PAGE.read_text()))
        self.assertGreater(len(on_keys), 200)
        commands = [words for texts in rows.ROWS.values() for text in texts for words in parse(text)]
        timed = {" ".join(words[:length]) for words in commands for length in (1, 2)}
        excused = {name for names in rows.WITHOUT_ROW.values() for name in names}
        self.assertEqual(on_keys - timed, excused, "tests/bench/lib/wide/rows.py needs a row for each")
