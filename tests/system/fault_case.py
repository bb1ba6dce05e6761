"""The base of the tests that strike a `guccho up` cluster: a network of its own, and one log that outlives a failure."""

import contextlib
import os
import re
import shutil
import signal
import tempfile
import unittest
from collections.abc import Callable, Iterator, Mapping, Sequence

from integration.lib.local import LocalCluster
from system.isolation import isolate
from system.local_nodes import prepare_network
from system.move_journal import Journal, Move

PATIENCE = 180  # seconds, for each wait


def listed(counts: Mapping[str, int]) -> str:
    return ", ".join(f"{name}: {count}" for name, count in sorted(counts.items())) or "none"


def interrupt(*_: object) -> None:
    raise AssertionError("the run was interrupted")


class FaultCase(unittest.TestCase):
    def prepare(self, sizes: Sequence[int], on_move: Callable[[Move], None] = lambda _: None, **spec: object) -> None:
        """The cluster begins with the first of these numbers of primaries, and has ports for the greatest."""
        isolate()
        if signal.getsignal(signal.SIGINT) is signal.default_int_handler:
            # After a KeyboardInterrupt, unittest would not clean up, and the nodes would go on running.
            for number in (signal.SIGINT, signal.SIGTERM):
                signal.signal(number, interrupt)
        self.cluster = LocalCluster(max(sizes), 1, **spec)
        self.addCleanup(self.cluster.remove)
        self.cluster.write(primaries=sizes[0])
        self._node_program = prepare_network(self.cluster.directory)
        self.kept = tempfile.mkdtemp(prefix=f"guccho-{type(self).__name__.lower()}-")
        self.journal = Journal(self.cluster, os.path.join(self.kept, "all.log"), on_move)
        self.journal.start()
        self.addCleanup(self.journal.close)

    def start_operator(self) -> LocalCluster:
        return self.cluster.up("--node-program", self._node_program)

    def is_scaled(self) -> bool:
        """A replica that has missed the last moves of its shard has no proof, and sets its copy or those slots aside.

        The scale-in then waits for a person. The copy is discarded unread, so the checks show that it had no last key.
        """
        blocked = self.cluster.status()["conditions"].get("ScaleInBlocked", {})
        if blocked.get("reason") == "KeysSetAside":
            for name in re.findall(r"(?:copy|slots)-[\w-]+\.rdb", blocked["message"]):
                self.journal.note(f"discarding {name}")
                self.cluster.run("recover", "--discard", name, check=False)  # a node may be down
        return self.cluster.is_settled()

    def summary(self) -> str:
        raise NotImplementedError

    @contextlib.contextmanager
    def reporting(self) -> Iterator[None]:
        """Prints the summary at the end. A failure gets the cluster's status, and keeps the logs."""
        try:
            yield
        except Exception as error:
            status = self.cluster.run("status", check=False)
            error.add_note(f"--- guccho status\n{status.stdout}{status.stderr}--- the last rounds\n{self.journal.history()}\n"
                           f"--- the logs of the nodes, the operator and the test are kept in {self.journal.path}")
            raise
        finally:
            print(self.summary())
        shutil.rmtree(self.kept)
