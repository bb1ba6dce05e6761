"""The charts show the figures that docs/performance.md has now."""

import unittest
from xml.etree import ElementTree

from bench.lib.figures import CHARTS, FOLDER, PAGE, description, table_of


class Charts(unittest.TestCase):
    def test_each_was_drawn_from_the_present_table(self):
        drawn = {path.stem: ElementTree.parse(path).findtext("{*}title") for path in FOLDER.glob("*.svg")}
        self.assertEqual(drawn, {chart.name: description(chart, table_of(chart, PAGE.read_text())) for chart in CHARTS},
                         "./dev bench charts draws them again")
