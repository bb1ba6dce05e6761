"""Goals of time. A shared CI machine stalls now and then, so only ./dev test all holds the product to the goal itself.

A bound that tells a right behaviour from a wrong one, such as "it did not wait for the timeout", is no goal: assert it directly.
"""

from .marks import FULL_LENGTH

FACTOR = 1 if FULL_LENGTH else 3


class GoalMissed(AssertionError):
    """tests/run.py measures a test once more, alone, when this was its only failure."""


def allowed(goal):
    """The seconds that this run accepts."""
    return goal * FACTOR


def expect_in_time(what, seconds, goal, detail=""):
    """Prints the figure, and fails when it is above the allowed time."""
    figure = f"{what}: {seconds:.2f} s (goal {goal:g} s, allowed {allowed(goal):g} s)"
    print(f"figure   {figure}", flush=True)
    if seconds >= allowed(goal):
        raise GoalMissed(f"{figure} {detail}".rstrip())
