"""Waiting by condition: every wait of a test names what it waits for and has a deadline."""

import time
from pathlib import Path

from integration.lib.resp import ReplyError

POLL_SECONDS = 0.02


class Timeout(AssertionError):
    """A condition did not become true in time; the text says which, and what was seen last."""


def until(condition, seconds, what):
    """Polls condition() until it returns something true, and returns that. A lost
    connection, LOADING and CLUSTERDOWN count as "not yet"."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            seen = condition()
        except (OSError, EOFError, LookupError, ValueError, RuntimeError) as error:
            seen, shown = None, repr(error)
        except ReplyError as error:
            # A node that takes over a data set, or has just started, answers most commands so, as redis-server does.
            if not str(error).startswith(("LOADING", "CLUSTERDOWN")):
                raise
            seen, shown = None, repr(error)
        else:
            if seen:
                return seen
            shown = repr(seen)
        if time.monotonic() > deadline:
            raise Timeout(f"after {seconds} s still not: {what} (last seen: {shown})")
        time.sleep(POLL_SECONDS)


def until_stopped(pid: int) -> None:
    """Threads go on for a moment after SIGSTOP. A process that has ended counts as stopped."""
    def stands_still() -> bool:
        return all(stat.read_text().rpartition(")")[2].split()[0] in "TZ" for stat in Path(f"/proc/{pid}/task").glob("*/stat"))

    until(stands_still, 10, f"process {pid} stands still")


def hold(condition, seconds, what):
    """Requires condition() to stay true for that long: for what must not happen."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        if not condition():
            raise AssertionError(f"did not stay so for {seconds} s: {what}")
        time.sleep(POLL_SECONDS)
