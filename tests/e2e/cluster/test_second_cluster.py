"""A second cluster beside the first: neither sees the other, and its end leaves nothing behind."""

import subprocess
import unittest
from pathlib import Path

from e2e.kubernetes import groups, processes
from e2e.kubernetes.cluster import Cluster
from e2e.lib.kubernetes import ROOT, shared
from integration.lib.marks import extended

RUNS_ALONE = True  # a machine of two processors has enough to do with it


def interfaces() -> set[str]:
    return {path.name for path in Path("/sys/class/net").iterdir()}


def namespaces() -> set[str]:
    """Of all processes, zombies left out."""
    found = set()
    for pid in processes.running():
        try:
            processes.process(pid)
        except ProcessLookupError:
            continue
        found |= {processes.namespace(pid, kind) for kind in ("net", "pid", "mnt")}
    return found


@extended
class SecondCluster(unittest.TestCase):
    def test_it_is_apart_and_leaves_nothing(self) -> None:
        first = shared()
        first.here.enter("net")
        folder = ROOT / "build" / "e2e-second"
        cluster = Cluster(folder)
        cluster.down()
        before = (interfaces(), Path("/proc/self/mountinfo").read_text())
        cluster.up(ROOT / "build" / "image.tar")
        try:
            box = cluster.first_process()
            assert box is not None
            spaces = {processes.namespace(box.pid, kind) for kind in ("net", "pid", "mnt")}
            self.assertTrue(groups.left(cluster.instance.group))
            done = cluster.kubectl("create", "namespace", "only-here")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertNotIn("only-here", first.kubectl("get", "namespaces"))
        finally:
            cluster.down()
        self.assertFalse(folder.exists())
        self.assertEqual(groups.left(cluster.instance.group), [])
        self.assertEqual(processes.in_group(cluster.instance.group), [])
        self.assertFalse(namespaces() & spaces)
        self.assertEqual((interfaces(), Path("/proc/self/mountinfo").read_text()), before)
        named = subprocess.run(["pgrep", "--full", str(folder)], capture_output=True, text=True, check=False)
        self.assertEqual(named.stdout, "")
