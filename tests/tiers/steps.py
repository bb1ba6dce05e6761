"""Carries out the steps that stages need: each once, some in the background."""

import contextlib
import os
import signal
import subprocess
import threading
import time
from collections import deque
from collections.abc import Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from dataclasses import dataclass

from .progress import Progress
from .report import Report
from .stages import Step, steps_of, succeeds

SHOWN_LINES = 50  # of a step that failed in the background
# Linux may divide the processors among sessions first, so that a process's priority counts only within its session.
AT_LOWEST_PRIORITY = ["sh", "-c", '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec chrt --idle 0 "$@"', "sh"]


@dataclass(frozen=True)
class Ended:
    passed: bool
    text: str = ""  # to show
    cpu_seconds: float = 0


class Background:
    """Runs commands one after the other, at the lowest priority."""

    def __init__(self, report: Report) -> None:
        self._report = report
        self._thread = ThreadPoolExecutor(1)
        self._lock = threading.Lock()
        self._process: subprocess.Popen[str] | None = None
        self._stopped = False
        self._last_line = ""

    def add(self, command: Sequence[str]) -> Future[Ended]:
        return self._thread.submit(self._run, command)

    def wait_for(self, future: Future[Ended]) -> Ended:
        progress = Progress()
        while not wait([future], timeout=1).done:
            progress.show(self._last_line)
        return future.result()

    def _run(self, command: Sequence[str]) -> Ended:
        begin = time.monotonic()
        with self._lock:
            if self._stopped:
                return Ended(passed=False)
            # A session of its own has its own priority, and can be ended as a whole.
            self._process = process = subprocess.Popen(
                [*AT_LOWEST_PRIORITY, *command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                text=True, errors="replace", start_new_session=True)
        lines: deque[str] = deque(maxlen=SHOWN_LINES)
        with process:
            for line in process.stdout or ():
                self._last_line = line.rstrip()
                lines.append(self._last_line)
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
        cpu_seconds = usage.ru_utime + usage.ru_stime
        self._report.ended_in_background(cpu_seconds)
        passed = process.returncode == 0
        text = f"it took {time.monotonic() - begin:.0f} s in the background" if passed else "\n".join(lines)
        return Ended(passed, text, cpu_seconds)

    def stop(self) -> None:
        with self._lock, contextlib.suppress(ProcessLookupError):
            self._stopped = True
            if self._process and self._process.returncode is None:
                os.killpg(self._process.pid, signal.SIGTERM)
        self._thread.shutdown()


class Steps:
    def __init__(self, report: Report) -> None:
        self._report = report
        self._ended: dict[Step, bool] = {}  # whether it ended well
        self._background = Background(report)
        self._beside: dict[Step, Future[Ended]] = {}

    def begin_beside(self, needs: Sequence[Step]) -> None:
        """Runs the needs of the steps that go into the background, and then starts those steps in their order."""
        ready = [step for step in steps_of(needs)
                 if step.beside and step not in self._beside and not self.first_failed(step.needs)]
        self._beside |= {step: self._background.add(step.words()) for step in ready}

    def first_failed(self, needs: Sequence[Step]) -> Step | None:
        """Runs the steps that have not run yet, up to the first that fails."""
        return next((step for step in steps_of(needs) if not self._ends_well(step)), None)

    def wait_for_background(self) -> None:
        for step in self._beside:
            self._ends_well(step)

    def _ends_well(self, step: Step) -> bool:
        if step not in self._ended:
            self._ended[step] = False  # an interrupted step is undone too
            with self._report.timed(step.name) as times:
                if step in self._beside:
                    ended = self._background.wait_for(self._beside[step])
                    self._ended[step], times.cpu = ended.passed, ended.cpu_seconds
                    print(ended.text, flush=True)
                else:
                    self._ended[step] = succeeds(step.words())
            if not self._ended[step]:
                self._report.broken(step.name, "the step failed")
        return self._ended[step]

    def undo(self, but: Sequence[Step] = ()) -> None:
        """Ends all that steps left running, but for the steps that are still needed."""
        for step in [step for step in reversed(self._ended) if step.undo and step not in but]:
            del self._ended[step]
            with self._report.timed(f"end of {step.name}"):
                if not succeeds(step.undo):
                    self._report.broken(f"end of {step.name}", "the step failed")

    def end(self) -> None:
        self._background.stop()
        self.undo()
