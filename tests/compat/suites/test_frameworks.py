"""Celery, Sidekiq, BullMQ and Django on a router port; the other frameworks by ./dev suites."""

import unittest

from compat.suites import frameworks
from compat.suites.report import Exclusions, Report
from integration.lib.marks import slow


@slow
class Frameworks(unittest.TestCase):
    def test_they_work_while_a_primary_dies(self):
        report = Report(frameworks.run(None, None, frameworks.QUICK), Exclusions("frameworks"))
        report.print()
        self.assertFalse({name: report.results[name][1].splitlines()[-2:] for name in report.failed})
        self.assertEqual(len(report.passed), 8)
