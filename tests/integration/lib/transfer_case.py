"""The base of the tests of backups, restores and imports."""

import shutil
import tempfile
from pathlib import Path
from typing import Any

from integration.lib import ports
from integration.lib.case import Case
from integration.lib.cluster import Cluster
from integration.lib.transfer import Program


class TransferCase(Case):
    def folder(self) -> Path:
        folder = tempfile.mkdtemp(prefix="guccho-backups-")
        self.addCleanup(shutil.rmtree, folder)
        return Path(folder)

    def routed(self, primaries: int, replicas: int = 0, **directives: Any) -> tuple[Cluster, int]:
        """A cluster of ours, and the router port of its first node."""
        cluster, port = Cluster(primaries, replicas, **directives), ports.take()[0]
        cluster.servers[0].directives["router-port"] = port
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        return cluster.start().form(), port

    def start(self, *arguments: object, **environment: str) -> Program:
        program = Program(*arguments, **environment)
        self.addCleanup(program.kill)
        return program
