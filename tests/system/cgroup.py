"""A control group with a memory limit, of version 1 or 2, as a container has it."""

import itertools
import os
from pathlib import Path

from integration.lib.wait import until

MIB = 1 << 20
_ROOT = Path("/sys/fs/cgroup")
_numbers = itertools.count()


class MemoryGroup:
    """A server with `server.cgroup = group.processes` starts in it."""

    def __init__(self, limit: int) -> None:
        self.limit = limit
        self._is_version_2 = (_ROOT / "cgroup.controllers").exists()
        name = f"guccho-memory-{os.getpid()}-{next(_numbers)}"
        if self._is_version_2:
            # A group that has processes can have no groups with a limit below it, so this one lies beside them.
            (_ROOT / "cgroup.subtree_control").write_text("+memory")
            self._folder = _ROOT / name
            settings = {"memory.max": limit, "memory.swap.max": 0}
        else:
            self._folder = _own_group_of_version_1() / name
            settings = {"memory.limit_in_bytes": limit, "memory.memsw.limit_in_bytes": limit}
        self._folder.mkdir()
        for file, value in settings.items():
            if "sw" not in file or (self._folder / file).exists():  # a kernel may not count swap
                (self._folder / file).write_text(str(value))
        self.processes = self._folder / "cgroup.procs"

    def raise_limit(self, limit: int) -> None:
        """As the kubelet does for a resize in place."""
        self.limit = limit
        # Version 1 refuses a limit of memory above that of memory and swap.
        for file in ("memory.memsw.limit_in_bytes", "memory.limit_in_bytes", "memory.max"):
            if (self._folder / file).exists():
                (self._folder / file).write_text(str(limit))

    def kills(self) -> int:
        """How many processes the kernel has ended for this limit."""
        events = (self._folder / ("memory.events" if self._is_version_2 else "memory.oom_control")).read_text()
        return int(dict(line.split() for line in events.splitlines())["oom_kill"])

    def anonymous_bytes(self) -> int:
        """All anonymous memory that counts against the limit, also if no process has it mapped."""
        counts = dict(line.split() for line in (self._folder / "memory.stat").read_text().splitlines())
        return int(counts["active_anon"]) + int(counts["inactive_anon"])

    def remove(self) -> None:
        """Its processes have ended."""
        until(lambda: self._folder.rmdir() is None, 10, f"{self._folder} is removed")


def _own_group_of_version_1() -> Path:
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        folder = _ROOT / "memory" / path.lstrip("/")
        if "memory" in controllers.split(",") and folder.is_dir():
            return folder
    return _ROOT / "memory"  # a container sees its own group as the root
