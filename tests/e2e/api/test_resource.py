"""The RedisCluster resource: the API server takes what the project takes, and refuses others for the same field."""

import http.client
import json
import ssl
import unittest
from pathlib import Path
from typing import Any

from e2e.lib import kstatus
from e2e.lib.api_server import ApiServer

ROOT = Path(__file__).resolve().parents[3]
MANIFESTS = ROOT / "deploy" / "manifests"
# The unit test operator_model_test holds the embedded schema to the same table.
CASES = ROOT / "tests" / "e2e" / "admission" / "cases.json"


class Resource(unittest.TestCase):
    server: ApiServer

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(ApiServer())
        cls.server.kubectl.apply(MANIFESTS / "crd")
        cls.server.kubectl.wait_for_kinds()

    def describe(self) -> str:
        return self.server.logs(30)

    def test_the_definition_is_accepted_as_it_is(self) -> None:
        """The API server reports what it took and does not follow, and drops fields that it does not know."""
        kubectl = self.server.kubectl
        definition = kubectl.get("customresourcedefinition", "redisclusters.guccho.io")
        conditions = {each["type"]: each for each in definition["status"]["conditions"]}
        self.assertEqual(conditions["Established"]["status"], "True")
        self.assertNotIn("NonStructuralSchema", conditions)
        # kubectl compares what is stored with the file, after defaults.
        difference = kubectl.attempt("diff", "--server-side", "--force-conflicts", "--filename", str(MANIFESTS / "crd"))
        self.assertEqual((difference.returncode, difference.stdout), (0, ""), difference.stderr)

    def test_the_samples_are_accepted(self) -> None:
        samples = sorted((MANIFESTS / "samples").glob("*.yaml"))
        self.assertGreater(len(samples), 0)
        for sample in samples:
            with self.subTest(sample.name):
                self.server.kubectl("create", "--filename", str(sample), "--validate=strict")

    def test_the_objects_that_releases_stored_are_accepted(self) -> None:
        stored = sorted(ROOT.glob("tests/compat/released/*/kubernetes/*.json"))
        self.assertGreaterEqual(len(stored), 18)
        for path in stored:
            with self.subTest(path):
                sent = json.loads(path.read_text()) | {"metadata": {"name": "stored"}}
                self.server.kubectl("create", "--dry-run=server", "--validate=strict", "--filename", "-", given=json.dumps(sent))

    def test_deployment_tools_wait_for_a_resource_that_no_operator_has_seen(self) -> None:
        self.server.kubectl.apply({"apiVersion": "guccho.io/v1", "kind": "RedisCluster", "metadata": {"name": "unseen"},
                                   "spec": {"primaries": 1}})
        self.assertRegex(kstatus.verdict(self.server.kubectl.get("rdc", "unseen")), "^InProgress")

    def test_it_judges_by_the_table(self) -> None:
        for case in json.loads(CASES.read_text()):
            sent = {"apiVersion": "guccho.io/v1", "kind": "RedisCluster", "metadata": {"name": "case"},
                    **case["resource"]}
            with self.subTest(case["what"]):
                status, answer = self.try_to_create(sent)
                if "refused" in case:
                    self.assertIn(status, (400, 422), answer)
                    self.assertIn(case["refused"], answer["message"])
                else:
                    self.assertEqual(status, 201, answer)
                    self.assertEqual(answer["spec"], case.get("stored", answer["spec"]))

    def try_to_create(self, resource: dict[str, Any]) -> tuple[int, dict[str, Any]]:
        """What the API server answers without storing anything. Not by kubectl, which takes long for so many."""
        token = json.loads(self.server.kubeconfig.read_text())["users"][0]["user"]["token"]
        trust = ssl.create_default_context(cafile=str(self.server.authority))
        connection = http.client.HTTPSConnection("127.0.0.1", self.server.port, context=trust, timeout=60)
        try:
            connection.request(
                "POST", "/apis/guccho.io/v1/namespaces/default/redisclusters?dryRun=All&fieldValidation=Strict",
                json.dumps(resource), {"Authorization": f"Bearer {token}", "Content-Type": "application/json"})
            response = connection.getresponse()
            return response.status, json.loads(response.read())
        finally:
            connection.close()
