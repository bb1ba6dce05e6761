"""Goals of time. A shared CI machine stalls now and then, so only ./dev test all holds the product to the goal itself.

A bound that tells a right behaviour from a wrong one, such as "it did not wait for the timeout", is no goal: assert it directly.
"""

import inspect
import types
import unittest

from .marks import FULL_LENGTH

FACTOR = 1 if FULL_LENGTH else 3


class GoalMissed(AssertionError):
    """tests/run.py measures a test once more, alone, when this was its only failure."""


def allowed(goal):
    """The seconds that this run accepts."""
    return goal * FACTOR


def _running_test():
    """Returns the test that this thread runs, and a traceback from there to the caller."""
    frame, trace = inspect.currentframe().f_back, None
    while frame and frame.f_code is not unittest.TestCase.run.__code__:
        frame, trace = frame.f_back, types.TracebackType(trace, frame, frame.f_lasti, frame.f_lineno)
    if not frame:
        raise RuntimeError("expect_in_time() works only during a test, and in the test's own thread")
    while "__unittest" in trace.tb_frame.f_globals:  # unittest would end its report at such a frame
        trace = trace.tb_next
    return frame.f_locals["self"], trace


def _raise(error):
    raise error


def expect_in_time(what, seconds, goal, detail=""):
    """Prints the figure, and fails the test after its last assertion when the figure is above the allowed time.

    A failure at once would skip the checks of the data in just the run that went wrong, and the second run could pass.
    """
    test, trace = _running_test()
    figure = f"{what}: {seconds:.2f} s (goal {goal:g} s, allowed {allowed(goal):g} s)"
    print(f"figure   {figure}", flush=True)
    if seconds >= allowed(goal):
        test.addCleanup(_raise, GoalMissed(f"{figure} {detail}".rstrip()).with_traceback(trace))
