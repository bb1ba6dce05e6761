"""The test cluster's record of its processes keeps the entry of every writer."""

import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from e2e.kubernetes.cluster import Cluster
from e2e.kubernetes.processes import Process


class State(unittest.TestCase):
    def test_writers_at_the_same_time_lose_nothing(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-state-")))
        entries = {f"n{number}": Process(number, "1") for number in range(200)}
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda name: Cluster(folder)._write_state(**{name: entries[name]}), entries))
        self.assertEqual(Cluster(folder)._read_state(), entries)
