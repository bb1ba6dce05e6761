"""Shows how far a long stage has come, without filling the log."""

import time

INTERVAL_SECONDS = 15


class Progress:
    def __init__(self) -> None:
        self._begin = self._shown = time.monotonic()

    def show(self, text: str) -> None:
        """Prints the text, unless the last one was printed less than an interval ago."""
        now = time.monotonic()
        if now - self._shown >= INTERVAL_SECONDS:
            self._shown = now
            print(f"   after {now - self._begin:.0f} s: {text}", flush=True)
