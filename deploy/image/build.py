#!/usr/bin/env python3
"""Makes the project's image from programs that were built here: Debian's packages are one layer, the programs another.

mmdebstrap, as root, makes the layer of packages. It is kept outside the checkout until the Dockerfile or Debian has
others.
"""

import argparse
import fcntl
import hashlib
import os
import platform
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

import archive
import dockerfile

ROOT = Path(__file__).resolve().parents[2]
# Nobody reads these in a container. Licences stay.
UNREAD = ["/usr/share/man/*", "/usr/share/info/*", "/usr/share/locale/*", "/usr/share/doc/*"]
MAKE_BASE = ["mmdebstrap", "--quiet", "--mode=root", "--variant=essential", "--format=tar",
             *(f"--dpkgopt=path-exclude={path}" for path in UNREAD),
             "--dpkgopt=path-include=/usr/share/doc/*/copyright",
             "--skip=output/dev",  # container programs bring it along, and without root cannot unpack it
             '--customize-hook=rm -f "$1/etc/resolv.conf" "$1/etc/hostname"']  # this machine's
KEPT = 3  # layers of packages: checkouts of several versions use one each


def packages_layer(image: dockerfile.Image, suite: str, architecture: str) -> Path:
    """The layer below the programs, with its digest in a file beside it."""
    home = Path(os.environ.get("XDG_CACHE_HOME") or Path("~/.cache").expanduser()) / "guccho"
    home.mkdir(parents=True, exist_ok=True)
    # Also by Debian's present versions, so that its corrections get in.
    offered = subprocess.run(["apt-cache", "policy", *image.packages], capture_output=True, text=True, check=True,
                             env={**os.environ, "LC_ALL": "C"}).stdout
    versions = [line for line in offered.splitlines() if not line.startswith(" ") or "Candidate:" in line]
    recipe = "\n".join([suite, architecture, *MAKE_BASE, *image.packages, *image.commands, *versions])
    wanted = home / f"image-{hashlib.sha256(recipe.encode()).hexdigest()[:16]}.tar"
    with open(home / "image.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # whoever wants the same waits for it
        if wanted.exists():
            wanted.touch()  # the order of their use
        else:
            print("making the image's layer of packages, once", flush=True)
            with tempfile.TemporaryDirectory(prefix=f"{wanted.stem}.", dir=home) as work:
                made = Path(work) / "layer.tar"
                hooks = [f'--customize-hook=chroot "$1" sh -ec {shlex.quote(command)}' for command in image.commands]
                subprocess.run([*MAKE_BASE, f"--architectures={architecture}", f"--include={' '.join(image.packages)}",
                                *hooks, suite, made], check=True)
                made.rename(wanted)
        drop_unused(home)
    return wanted


def drop_unused(home: Path) -> None:
    """All layers but those that were used last."""
    for old in sorted(home.glob("image-*.tar"), key=lambda path: path.stat().st_mtime)[:-KEPT]:
        for path in (old, old.with_suffix(".digest"), old.with_suffix(".lock")):
            path.unlink(missing_ok=True)


def known_digest(path: Path) -> str:
    """Of a file that never changes."""
    beside = path.with_suffix(".digest")
    if not beside.exists():
        new = beside.with_suffix(f".{os.getpid()}")
        new.write_text(archive.digest(path))
        new.replace(beside)
    return beside.read_text()


def build(out: Path, name: str, preset: str, tree: Path) -> None:
    suite = platform.freedesktop_os_release()["VERSION_CODENAME"]  # the programs need this system's libraries
    is_cross = preset == "arm64"
    architecture = "arm64" if is_cross else subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip()
    image = dockerfile.last_stage((tree / "Dockerfile").read_text(), suite)
    base = packages_layer(image, suite, architecture)
    out.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="image.", dir=out.parent) as work:
        programs = Path(work) / "programs.tar"
        archive.layer(programs, {inside: tree / source.replace("build/release/", f"build/{preset}/")
                                 for inside, source in image.files.items()})
        archive.write(out, name, architecture, image.config,
                      [(base, known_digest(base)), (programs, archive.digest(programs))])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--out", type=Path, required=True)
    parser.add_argument("--name", default="localhost/guccho:dev")
    parser.add_argument("--tree", type=Path, default=ROOT, help="the checkout whose Dockerfile and programs to take")
    parser.add_argument("--preset", choices=("release", "arm64"), default="release", help="the build to take")
    arguments = parser.parse_args()
    build(arguments.out, arguments.name, arguments.preset, arguments.tree)
    print(f"{arguments.out}: {arguments.name}, {arguments.out.stat().st_size >> 20} MB")
    return 0


if __name__ == "__main__":
    sys.exit(main())
