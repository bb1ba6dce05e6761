"""The operator's client, reflector, Lease and store against a real API server: the cases are in live_test.cc."""

import os
import subprocess
import unittest
from pathlib import Path

from e2e.lib.api_server import ApiServer
from integration.lib.server import BINARIES

MANIFESTS = Path(__file__).resolve().parents[3] / "deploy" / "manifests"


class KubernetesClient(unittest.TestCase):
    def test_against_a_real_server(self) -> None:
        with ApiServer() as server:
            server.kubectl.apply(MANIFESTS / "crd")
            server.kubectl.wait_for_kinds()
            environment = {**os.environ, "GUCCHO_TEST_KUBECONFIG": str(server.kubeconfig)}
            run = subprocess.run([Path(BINARIES) / "operator_kubernetes_live_test"], env=environment, text=True,
                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, timeout=300)
            self.assertEqual(run.returncode, 0, f"{run.stdout}\n{server.logs(20)}")
