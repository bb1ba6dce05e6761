"""The programs that a cluster consists of, beyond Debian's packages: made once and kept outside the checkout.

Their folder is named by a hash of programs/, the recipe, so that each version of the project finds its own. It holds
kubernetes (with coredns), kubectl, helm and pause.
"""

import fcntl
import hashlib
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from tiers.stamps import cache

RECIPE = Path(__file__).with_name("programs")


def folder() -> Path:
    digest = hashlib.sha256()
    for path in sorted(RECIPE.iterdir()):
        content = path.read_bytes()
        digest.update(f"{path.name} {len(content)}\n".encode() + content)
    return cache() / f"kubernetes-{digest.hexdigest()[:16]}"


def program(name: str) -> Path:
    """The path of a program that was built; it is an error to ask before."""
    path = folder() / name
    if not path.exists():
        raise FileNotFoundError(f"{path} is not there: ./dev e2e build makes it")
    return path


def build(go: str) -> Path:
    """Makes what is missing, with this Go, and returns the folder. Others that want the same wait for it."""
    wanted = folder()
    if wanted.exists():
        return wanted
    cache().mkdir(parents=True, exist_ok=True)
    with open(f"{wanted}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not wanted.exists():
            # Beside its final place, so that it gets there in one step.
            made = Path(tempfile.mkdtemp(prefix=f"{wanted.name}.", dir=cache()))
            try:
                subprocess.run([RECIPE / "build.sh", go, made], stdout=sys.stderr, check=True)
                made.chmod(0o755)
                made.rename(wanted)
            finally:
                shutil.rmtree(made, ignore_errors=True)
    return wanted


if __name__ == "__main__":
    print(build(sys.argv[1]) if len(sys.argv) > 1 else folder())
