"""Control groups, of version 1 (a tree for each controller) and of version 2 (one tree for all)."""

import os
import time
from dataclasses import dataclass
from pathlib import Path

CONTROLLERS = ("cpuset", "cpu", "io", "memory", "pids")  # what kubelet needs, in version 2's names
REMOVE_SECONDS = 10


@dataclass(frozen=True)
class Tree:
    path: Path
    version: int
    controllers: frozenset[str]


def trees(mounts: str) -> list[Tree]:
    """The mounted ones, by the text of /proc/mounts."""
    found: dict[Path, Tree] = {}
    for line in mounts.splitlines():
        _, path, kind, options, *_ = line.split()
        if kind in ("cgroup", "cgroup2"):
            found[Path(path)] = Tree(Path(path), 2 if kind == "cgroup2" else 1, frozenset(options.split(",")))
    return list(found.values())


def mounted() -> list[Tree]:
    return trees(Path("/proc/mounts").read_text())


def create(name: str) -> None:
    """Makes the group NAME (it may have several parts) in every tree, ready for processes and for groups in it."""
    here = mounted()
    for tree in here:
        folder = tree.path
        for part in Path(name).parts:
            if tree.version == 2 and len(here) == 1:
                _pass_on_controllers(folder)
            folder = folder / part
            folder.mkdir(exist_ok=True)
            if "cpuset" in tree.controllers:  # a new one has no processor and no memory, and takes no process
                for file in ("cpuset.cpus", "cpuset.mems"):
                    (folder / file).write_text((folder.parent / file).read_text())
        if tree.version == 2 and len(here) == 1:
            _pass_on_controllers(folder)


def set_cpu_weight(name: str, processes: int) -> None:
    """On a busy machine, the group gets as much CPU time as this many processes outside it."""
    for folder in left(name):
        for file, default in (("cpu.shares", 1024), ("cpu.weight", 100)):
            if (folder / file).exists():
                (folder / file).write_text(str(default * processes))


def _pass_on_controllers(folder: Path) -> None:
    """Lets the groups in this one have the controllers that it has."""
    have = (folder / "cgroup.controllers").read_text().split()
    passed = (folder / "cgroup.subtree_control").read_text().split()
    missing = [name for name in CONTROLLERS if name not in passed]
    lacking = [name for name in missing if name not in have]
    if lacking:
        raise RuntimeError(f"{folder} lacks the controllers {', '.join(lacking)}: a kubelet needs them")
    if missing:
        (folder / "cgroup.subtree_control").write_text(" ".join(f"+{name}" for name in missing))


def left(name: str) -> list[Path]:
    """Where the group exists."""
    return [tree.path / name for tree in mounted() if (tree.path / name).is_dir()]


def remove(name: str) -> None:
    """Removes the group and those in it. Their processes must have been killed; the kernel may still be at it."""
    deadline = time.monotonic() + REMOVE_SECONDS
    while (folders := left(name)):
        for top in folders:
            for folder, _, _ in os.walk(top, topdown=False):
                try:
                    Path(folder).rmdir()
                except OSError as error:
                    problem = error
        if time.monotonic() > deadline:
            raise RuntimeError(f"control groups are left: {problem}")
        time.sleep(0.02)
