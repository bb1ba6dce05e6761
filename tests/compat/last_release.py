"""The programs of the last release, built once from its commit and kept in the cache. Tests upgrade from them.

  -m compat.last_release     builds them when the cache lacks them
"""

import fcntl
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from tiers.stamps import cache

ROOT = Path(__file__).resolve().parents[2]
VERSION = "0.5.0"
COMMIT = "0a889af423af7f9827053f833571c3d7ec23639b"
PROGRAMS = ("guccho", "guccho-node", "guccho-operator")  # only those that tests run
BINARIES = "build/release/bin"
# No test measures these programs, and they build fastest with -Og, even faster than with -O0.
# -w turns all warnings off, so the release's -Werror cannot stop a compiler that is newer than the release.
# Its format strings were checked at its release. Without symbols, its image is small.
# Debian's own compiler builds it, because its image has only Debian's C++ library.
OPTIONS = ["-DCMAKE_CXX_COMPILER=/usr/bin/g++", "-DGUCCHO_BUILD_TESTS=OFF", "-DCMAKE_EXE_LINKER_FLAGS=-s",
           "-DCMAKE_CXX_FLAGS_RELWITHDEBINFO=-Og -w -DFMT_CONSTEVAL= --param=ggc-min-heapsize=655360"]


def _folder() -> Path:
    return cache() / f"release-{COMMIT[:12]}"


def tree() -> Path:
    """The release's files, with its programs in BINARIES."""
    if not _folder().exists():
        raise FileNotFoundError(f"{_folder()} is not there: ./dev deps last-release makes it")
    return _folder()


def program(name: str) -> str:
    return str(tree() / BINARIES / name)


def archive(*paths: str) -> bytes:
    """The release's files as a tar archive, or only those below the paths."""
    if subprocess.run(["git", "cat-file", "-e", COMMIT], cwd=ROOT, check=False).returncode != 0:
        sys.exit(f"this clone lacks commit {COMMIT[:7]}, release {VERSION}: git fetch --unshallow brings it")
    return subprocess.check_output(["git", "archive", COMMIT, *paths], cwd=ROOT)


def _build(work: Path) -> None:
    work.mkdir()
    subprocess.run(["tar", "-x"], input=archive(), cwd=work, check=True)
    subprocess.run(["cmake", "--preset", "release", *OPTIONS], cwd=work, stdout=subprocess.DEVNULL, check=True)
    jobs = os.environ.get("JOBS") or str(len(os.sched_getaffinity(0)))
    subprocess.run(["ninja", "-C", "build/release", "-j", jobs, *PROGRAMS], cwd=work, check=True)
    built = (work / "build").rename(work.parent / "build")  # the objects go with the temporary folder
    (work / BINARIES).parent.mkdir(parents=True)
    (built / "release/bin").rename(work / BINARIES)


def main() -> None:
    cache().mkdir(parents=True, exist_ok=True)
    with open(f"{_folder()}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not _folder().exists():
            with tempfile.TemporaryDirectory(prefix=f"{_folder().name}.", dir=cache()) as work:
                _build(Path(work, "tree"))
                Path(work, "tree").rename(_folder())
    print(f"release {VERSION}: {_folder()}")


if __name__ == "__main__":
    main()
