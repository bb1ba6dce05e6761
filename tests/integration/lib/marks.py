"""Marks that say in which tier a test runs, and how long it runs there. CONTRIBUTING.md has the tiers.

A mark stands on a test or on its class. A test without one is "plain".
"""

import os

MARKS = ("plain", "slow", "smoke", "extended")
FULL_LENGTH = os.environ.get("GUCCHO_TEST_FULL") == "1"  # ./dev test all sets it


def _marker(mark):
    def marked(test):
        test.tier_mark = mark
        return test
    return marked


slow = _marker("slow")  # ./dev test leaves it to the tier "system"
smoke = _marker("smoke")  # of tests/e2e/cluster: every CI run has it
extended = _marker("extended")  # of tests/e2e/cluster: only the tier "extended" has it


def mark_of(test):
    method = getattr(test, test.id().rpartition(".")[2], None)
    return getattr(method, "tier_mark", None) or getattr(test, "tier_mark", "plain")


def length(variable, short, full):
    """Seconds or rounds of a long test: the environment variable if it is set, else the length for this run."""
    return int(os.environ.get(variable, full if FULL_LENGTH else short))
