"""Stamps: empty files in the cache that say "this check passed on exactly these inputs"."""

import hashlib
import os
import subprocess
import time
from collections.abc import Iterable
from pathlib import Path

UNUSED_SECONDS = 30 * 24 * 3600
HASH_LENGTH = 32


def cache() -> Path:
    """Where the project keeps results that take long to make and belong to no checkout."""
    return Path(os.environ.get("XDG_CACHE_HOME") or Path("~/.cache").expanduser()) / "guccho"


def files_in(root: Path, inputs: Iterable[str]) -> list[str]:
    """The files that git tracks or would add, of these files and folders."""
    listed = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *inputs],
                                     cwd=root, text=True)
    return sorted({name for name in listed.split("\0") if name and os.path.lexists(root / name)})


def tree_hash(root: Path, files: Iterable[str], *words: str) -> str:
    """Of the files as they are on disk, committed or not: names, contents, links and the right to execute."""
    digest = hashlib.sha256(repr(words).encode())
    for name in files:
        path = root / name
        if path.is_symlink():
            kind, content = "link", os.fsencode(path.readlink())
        else:
            kind, content = "program" if path.stat().st_mode & 0o100 else "file", path.read_bytes()
        digest.update(os.fsencode(f"{kind} {len(content)} {name}\0") + content)
    return digest.hexdigest()[:HASH_LENGTH]


class Stamp:
    def __init__(self, check: str, inputs_hash: str) -> None:
        self.path = cache() / "stamps" / f"{check}-{inputs_hash}"

    def exists(self) -> bool:
        """Using a stamp keeps it from being dropped as unused."""
        try:
            os.utime(self.path)
        except FileNotFoundError:
            return False
        return True

    def leave(self) -> None:
        self.path.parent.mkdir(parents=True, exist_ok=True)
        self.path.touch()

    def remove(self) -> None:
        self.path.unlink(missing_ok=True)


def last_valid(check: str) -> float:
    """When one of the check's stamps was last left or used, in seconds since 1970; 0 if it has none."""
    return max((path.stat().st_mtime for path in (cache() / "stamps").glob(f"{check}-{'?' * HASH_LENGTH}")), default=0)


def drop_unused() -> None:
    for path in (cache() / "stamps").glob("*"):
        if time.time() - path.stat().st_mtime > UNUSED_SECONDS:
            path.unlink(missing_ok=True)
