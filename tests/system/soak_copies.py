"""A cluster under `guccho up` scales in and out, loses all its processes at once, and gets volumes back from copies.

No tier runs this file. GUCCHO_SOAK_SECONDS says for how long it runs, and GUCCHO_SOAK_SEED which faults it has:

    GUCCHO_SOAK_SECONDS=3600 /usr/bin/python3 -m unittest system.soak_copies        # in the folder tests
"""

import collections
import contextlib
import os
import random
import shutil
import signal
import tempfile
import threading
import time
from pathlib import Path

from integration.lib import resp
from integration.lib.case import Case
from integration.lib.local import LocalCluster

SECONDS = int(os.environ.get("GUCCHO_SOAK_SECONDS", 120))
SEED = int(os.environ.get("GUCCHO_SOAK_SEED", 1))


def send_signal(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class Writer(threading.Thread):
    """Writes each key once, through any router port."""

    def __init__(self, ports):
        super().__init__()
        self.ports, self.acknowledged, self.is_done = ports, [], False

    def run(self):
        number = 0
        while not self.is_done:
            port = random.choice(self.ports)
            with contextlib.suppress(OSError, EOFError, resp.ReplyError), resp.Connection(port, timeout=3) as client:
                for _ in range(50):
                    number += 1
                    if client.call("SET", f"k{number}.", number) == "OK":
                        self.acknowledged.append(number)
                    time.sleep(0.004)
            time.sleep(0.02)


class Copies(Case):
    def test_everysec(self):
        self.soak("everysec")

    def test_always(self):
        self.soak("always")

    def soak(self, fsync):
        self.rng, self.counts = random.Random(SEED), collections.Counter()
        self.local = LocalCluster(4, 1, persistence={"mode": "log"}, durability={"acknowledge": "replica"},
                                  config={"appendfsync": fsync})
        self._started.append(self.local)
        self.addCleanup(self.local.remove)
        self.local.up().wait_settled()
        writer = Writer([node.router_port for node in self.local.nodes()[:6]])
        writer.start()
        try:
            end = time.monotonic() + SECONDS
            while time.monotonic() < end:
                self.one_round()
                self.local.wait_settled(120)
                self.check(list(writer.acknowledged))
        except Exception as error:
            kept = tempfile.mkdtemp(prefix="guccho-soak-")
            shutil.copytree(self.local.directory, kept, ignore=shutil.ignore_patterns("*.sock"), dirs_exist_ok=True)
            error.add_note(f"The logs and the data files are in {kept}.")
            raise
        finally:
            writer.is_done = True
            writer.join()
        print(f"figure   {fsync}: {len(writer.acknowledged)} keys, {dict(self.counts)}")

    def one_round(self):
        nodes = self.local.nodes()
        copied = self.copy_volume(self.rng.choice(nodes)) if self.rng.random() < 0.5 else None
        if self.rng.random() < 0.7:
            self.local.spec["primaries"] = 7 - self.local.spec["primaries"]
            self.local.run("scale", "--primaries", str(self.local.spec["primaries"]))
            self.counts[f"scaled to {self.local.spec['primaries']}"] += 1
        time.sleep(self.rng.uniform(0, 4))
        self.kill_all(copied)

    def data_of(self, place):
        return Path(self.local.state, "nodes", place, "data")

    def copy_volume(self, node):
        copy = Path(self.local.directory, "volume")
        shutil.rmtree(copy, ignore_errors=True)
        send_signal([node.pid], signal.SIGSTOP)
        time.sleep(0.05)
        shutil.copytree(self.data_of(node.place), copy, ignore=shutil.ignore_patterns("*.sock"))
        send_signal([node.pid], signal.SIGCONT)
        return node.place, copy

    def kill_all(self, copied):
        """The operator and the supervisors stand still meanwhile, so the volume is back before its node starts."""
        keepers = [self.local.operator.pid]
        send_signal(keepers, signal.SIGSTOP)
        keepers += [pid for pid, _ in self.local.supervisors().values()]
        send_signal(keepers, signal.SIGSTOP)
        children = (Path(f"/proc/{pid}/task/{pid}/children") for pid in keepers[1:])
        pids = [int(child) for file in children if file.exists() for child in file.read_text().split()]
        for number in (signal.SIGSTOP, signal.SIGKILL):
            send_signal(pids, number)
        time.sleep(0.2)
        self.counts["kills of all"] += 1
        if copied and self.data_of(copied[0]).exists():
            shutil.rmtree(self.data_of(copied[0]))
            copied[1].rename(self.data_of(copied[0]))
            self.counts["volumes returned"] += 1
        send_signal(keepers, signal.SIGCONT)
        time.sleep(2)

    def check(self, numbers):
        with resp.Connection(self.local.nodes()[0].router_port, timeout=60) as client:
            for at in range(0, len(numbers), 1000):
                part = numbers[at:at + 1000]
                values = client.call("MGET", *(f"k{number}." for number in part))
                self.assertEqual([number for number, value in zip(part, values, strict=True) if value != b"%d" % number], [])
        files = list(Path(self.local.state).glob("nodes/*/data/set-aside/*"))
        self.counts["most files set aside"] = max(self.counts["most files set aside"], len(files))
