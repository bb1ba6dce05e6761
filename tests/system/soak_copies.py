"""A cluster under `guccho up` scales in and out, loses all its processes at once, and gets volumes back from copies.

After each round, `guccho recover --apply` must bring back each key of a file, and change no live key. With `always`, no
acknowledged write may be missing before that.

No tier runs this file. GUCCHO_SOAK_SECONDS says for how long it runs, and GUCCHO_SOAK_SEED which faults it has:

    GUCCHO_SOAK_SECONDS=3600 python3 -m unittest system.soak_copies        # in the folder tests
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
from integration.lib.transfer import Program

SECONDS = int(os.environ.get("GUCCHO_SOAK_SECONDS", 120))
SEED = int(os.environ.get("GUCCHO_SOAK_SEED", 1))


def send_signal(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class Writer(threading.Thread):
    """Adds, overwrites and deletes keys through any router port."""

    def __init__(self, ports, seed):
        super().__init__()
        self.ports, self.rng, self.is_done = ports, random.Random(seed), False
        self.turn = threading.Lock()  # whoever holds it stops the writes
        self.allowed = {}  # for each key: its acknowledged value, and those of later writes without a reply
        self.counts = collections.Counter()

    def write(self, client):
        number = self.counts.total()
        kind = self.rng.choice(["added", "added", "overwritten", "deleted"]) if self.allowed else "added"
        key = f"k{len(self.allowed) if kind == 'added' else self.rng.randrange(len(self.allowed))}."
        value = None if kind == "deleted" else b"%d" % number
        self.counts[kind] += 1
        self.allowed.setdefault(key, {None}).add(value)
        client.call(*(("DEL", key) if value is None else ("SET", key, value)))
        # A write without a reply may still arrive, so it stays allowed until the next check.
        if len(self.allowed[key]) <= 2:
            self.allowed[key] = {value}

    def run(self):
        while not self.is_done:
            port = self.rng.choice(self.ports)
            with contextlib.suppress(OSError, EOFError, resp.ReplyError), resp.Connection(port, timeout=3) as client:
                for _ in range(50):
                    with self.turn:
                        self.write(client)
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
        writer = Writer([node.router_port for node in self.local.nodes()[:6]], SEED)
        writer.start()
        try:
            end = time.monotonic() + SECONDS
            while time.monotonic() < end:
                self.one_round()
                self.settle(writer, may_lose=fsync != "always")
        except Exception as error:
            kept = tempfile.mkdtemp(prefix="guccho-soak-")
            shutil.copytree(self.local.directory, kept, ignore=shutil.ignore_patterns("*.sock"), dirs_exist_ok=True)
            error.add_note(f"The logs and the data files are in {kept}.")
            raise
        finally:
            writer.is_done = True
            writer.join()
        print(f"figure   {fsync}: {dict(writer.counts)}, {dict(self.counts)}")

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

    def settle(self, writer, may_lose):
        """A scale-in waits for the files that are set aside, so they are recovered meanwhile."""
        end = time.monotonic() + 180
        while True:
            with contextlib.suppress(AssertionError):
                self.local.wait_settled(20)
                break
            self.assertLess(time.monotonic(), end, "the cluster does not settle")
            if "KeysSetAside" in self.local.run("status", "--json").stdout:
                with writer.turn:
                    self.check(writer.allowed, may_lose)
        with writer.turn:
            self.check(writer.allowed, may_lose)

    def read(self, keys):
        with resp.Connection(self.local.nodes()[0].router_port, timeout=60) as client:
            values = [value for at in range(0, len(keys), 1000) for value in client.call("MGET", *keys[at:at + 1000])]
        return dict(zip(keys, values, strict=True))

    def recover(self, *flags):
        program = Program("recover", "--state", self.local.state, *flags)
        return program.result(), program.lines

    def check(self, allowed, may_lose):
        keys = list(allowed)
        before = self.read(keys)
        wrong = [key for key in keys if before[key] not in allowed[key]]
        self.counts["writes lost"] += len(wrong)
        if not may_lose:
            self.assertEqual([(key, before[key], allowed[key]) for key in wrong[:20]], [])
        result, lines = self.recover("--apply", "--list")
        after = self.read(keys) if result["files"] else before
        self.assertEqual([key for key in keys if before[key] is not None and after[key] != before[key]], [], "live keys stay")
        in_files = [line["key"] for line in lines if line.get("state") in ("absent", "equal", "different")]
        self.assertEqual([key for key in in_files if after[key] is None], [], "each key of a file is back")
        self.counts["keys recovered"] += result.get("written", 0)
        for name in {file["name"] for file in result["files"]}:
            self.counts[f"files {name.split('-')[0]}"] += 1
            self.recover("--discard", name)
        allowed.update((key, {value}) for key, value in after.items())
