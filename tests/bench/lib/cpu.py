"""The CPU time of other processes, exact to the nanosecond. /proc/PID/stat counts in ticks of 10 ms."""

import ctypes
import os
import time
from collections.abc import Callable, Sequence

_libc = ctypes.CDLL(None)


def cpu_seconds(pid: int) -> float:
    """User and system time of all threads, including those that have ended."""
    clock = ctypes.c_int()
    if error := _libc.clock_getcpuclockid(pid, ctypes.byref(clock)):
        raise OSError(error, f"the CPU clock of process {pid}: {os.strerror(error)}")
    return time.clock_gettime(clock.value)


def cpu_micros(pids: Sequence[int], operations: int, work: Callable[[], object]) -> float:
    """The microseconds that these processes together spend on each operation of the work."""
    before = sum(map(cpu_seconds, pids))
    work()
    return (sum(map(cpu_seconds, pids)) - before) / operations * 1e6
