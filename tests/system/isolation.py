"""Gives this process, and all that it starts, mounts and a network of their own. Both end with them."""

import ctypes
import subprocess

NEW_MOUNTS, NEW_NETWORK = 0x00020000, 0x40000000


def run(*command):
    done = subprocess.run(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False, timeout=300)
    assert done.returncode == 0, f"{command}: exit {done.returncode}\n{done.stdout}"
    return done.stdout


def isolate():
    if ctypes.CDLL(None, use_errno=True).unshare(NEW_MOUNTS | NEW_NETWORK) != 0:
        raise OSError(ctypes.get_errno(), "unshare: these tests need root")
    run("mount", "--make-rprivate", "/")
    run("ip", "link", "set", "lo", "up")
