"""The base class of the tests: removes what it started, and shows the servers' logs when a test fails."""

import os
import re
import unittest

from .cluster import Cluster
from .server import Server

SANITIZER_REPORT = re.compile(r"(?:ERROR|WARNING): \w+Sanitizer|: runtime error: ")


class Case(unittest.TestCase):
    maxDiff = 4000

    def setUp(self):
        self._started = []

    def tearDown(self):
        """A sanitizer ends a node at its first report, which the test misses when it asks that node nothing more."""
        for started in self._started:
            for server in started.servers if isinstance(started, Cluster) else [started]:
                if isinstance(server, Server) and os.path.isfile(server.log_path):
                    log = server.log()
                    if found := SANITIZER_REPORT.search(log):
                        self.fail(f"{server}: {log[found.start():][:6000]}")

    def server(self, *arguments, **options):
        """A started server that ends with the test."""
        server = Server(*arguments, **options)
        self._started.append(server)
        self.addCleanup(server.remove)
        return server.start()

    def cluster(self, *arguments, form=True, **options):
        """A started cluster that ends with the test."""
        cluster = Cluster(*arguments, **options)
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        cluster.start()
        return cluster.form() if form else cluster

    def describe(self):
        """Called by the runner at a failure, while the servers still run."""
        parts = []
        for started in self._started:
            parts.append(started.describe() if isinstance(started, Cluster)
                         else f"--- {started}\n{started.tail()}")
        return "\n".join(parts)
