"""The programs of the last release, built once from its commit and kept in the cache. Tests upgrade from them.

Tests with the mark older-release need the programs of an older release, which lacks features that the last one has.

  -m compat.last_release [VERSION]     builds them when the cache lacks them; the default is the last release
"""

import fcntl
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

from tiers.stamps import cache

ROOT = Path(__file__).resolve().parents[2]
VERSION = "0.4.0"
OLDER_VERSION = "0.3.0"  # it has no timeline histories, JSON documents or indexes
BINARIES = "build/release/bin"
# No test measures these programs, and they build fastest with -Og, even faster than with -O0.
# -w turns all warnings off, so the release's -Werror cannot stop a compiler that is newer than the release.
# Its format strings were checked at its release. Without symbols, its image is small.
OPTIONS = ["-DGUCCHO_BUILD_TESTS=OFF", "-DCMAKE_EXE_LINKER_FLAGS=-s",
           "-DCMAKE_CXX_FLAGS_RELWITHDEBINFO=-Og -w -DFMT_CONSTEVAL= --param=ggc-min-heapsize=655360"]


class Release(NamedTuple):
    commit: str
    programs: tuple[str, ...]  # only those that tests run
    deps_step: str  # the argument of ./dev deps that builds them


RELEASES = {
    "0.4.0": Release("3cb09ee941aa0741c31549cdcca8037a474ef1f6", ("guccho", "guccho-node", "guccho-operator"), "last-release"),
    "0.3.0": Release("15e9b1bd2549e810d3185dca9bc05c88e7d6c95d", ("guccho", "guccho-node"), "older-release"),
}


def _folder(version: str) -> Path:
    return cache() / f"release-{RELEASES[version].commit[:12]}"


def tree(version: str = VERSION) -> Path:
    """The release's files, with its programs in BINARIES."""
    if not _folder(version).exists():
        raise FileNotFoundError(f"{_folder(version)} is not there: ./dev deps {RELEASES[version].deps_step} makes it")
    return _folder(version)


def program(name: str, version: str = VERSION) -> str:
    return str(tree(version) / BINARIES / name)


def archive(*paths: str, version: str = VERSION) -> bytes:
    """The release's files as a tar archive, or only those below the paths."""
    commit = RELEASES[version].commit
    if subprocess.run(["git", "cat-file", "-e", commit], cwd=ROOT, check=False).returncode != 0:
        sys.exit(f"this clone lacks commit {commit[:7]}, release {version}: git fetch --unshallow brings it")
    return subprocess.check_output(["git", "archive", commit, *paths], cwd=ROOT)


def _build(version: str, work: Path) -> None:
    work.mkdir()
    subprocess.run(["tar", "-x"], input=archive(version=version), cwd=work, check=True)
    subprocess.run(["cmake", "--preset", "release", *OPTIONS], cwd=work, stdout=subprocess.DEVNULL, check=True)
    jobs = os.environ.get("JOBS") or str(len(os.sched_getaffinity(0)))
    subprocess.run(["ninja", "-C", "build/release", "-j", jobs, *RELEASES[version].programs], cwd=work, check=True)
    built = (work / "build").rename(work.parent / "build")  # the objects go with the temporary folder
    (work / BINARIES).parent.mkdir(parents=True)
    (built / "release/bin").rename(work / BINARIES)


def main(version: str = VERSION) -> None:
    if version not in RELEASES:
        sys.exit(f"no recipe for release '{version}': {' or '.join(RELEASES)}")
    cache().mkdir(parents=True, exist_ok=True)
    with open(f"{_folder(version)}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not _folder(version).exists():
            with tempfile.TemporaryDirectory(prefix=f"{_folder(version).name}.", dir=cache()) as work:
                _build(version, Path(work, "tree"))
                Path(work, "tree").rename(_folder(version))
    print(f"release {version}: {_folder(version)}")


if __name__ == "__main__":
    main(*sys.argv[1:2])
