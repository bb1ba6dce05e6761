"""The operator and its chart on a Kubernetes that others run: proxies, admission webhooks, roles, several releases."""

import http.server
import json
import os
import select
import socket
import ssl
import subprocess
import threading
import time
import unittest
from base64 import b64encode
from pathlib import Path

from e2e.kubernetes import programs
from e2e.lib.api_server import ApiServer
from e2e.lib.kubectl import Object, until
from e2e.lib.loopback import WAIT_SECONDS, Loopback
from integration.lib.server import die_with_parent

CHART = Path(__file__).parents[3] / "deploy" / "helm" / "guccho-operator"
WEBHOOK_SECONDS = 2.5  # longer than the operator waits for a node


class SlowWebhook(http.server.ThreadingHTTPServer):
    """Admits everything, after WEBHOOK_SECONDS."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            time.sleep(WEBHOOK_SECONDS)
            review["response"] = {"uid": review.pop("request")["uid"], "allowed": True}
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(json.dumps(review).encode())

        def log_message(self, *_: object) -> None:
            pass

    def __init__(self, server: ApiServer) -> None:
        super().__init__(("127.0.0.1", 0), self.Handler)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(server.authority.with_name("apiserver.crt"), server.authority.with_name("apiserver.key"))
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.configuration = {"metadata": {"name": "slow"}, "webhooks": [{
            "name": "slow.example.com", "admissionReviewVersions": ["v1"], "sideEffects": "None", "timeoutSeconds": 30,
            "clientConfig": {"url": f"https://127.0.0.1:{self.server_port}",
                             "caBundle": b64encode(server.authority.read_bytes()).decode()},
            "rules": [{"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["statefulsets"]}]}]}
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()


class Tenancy(unittest.TestCase):
    world: Loopback

    @classmethod
    def setUpClass(cls) -> None:
        cls.world = cls.enterClassContext(Loopback())

    def describe(self) -> str:
        return self.world.describe()

    def release(self, namespace: str, name: str, *values: str) -> Object:
        """Installs or upgrades it, and returns the spec of its Deployment."""
        done = subprocess.run([programs.program("helm"), "upgrade", "--install", name, CHART, "--namespace", namespace,
                               "--create-namespace", "--disable-openapi-validation",
                               f"--kubeconfig={self.world.server.kubeconfig}", *(f"--set={each}" for each in values)],
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        spec: Object = self.world.call("GET", f"/apis/apps/v1/namespaces/{namespace}/deployments/{name}-operator")["spec"]
        return spec

    @staticmethod
    def flags(deployment: Object) -> dict[str, str]:
        return dict(each.split("=") for each in deployment["template"]["spec"]["containers"][0]["args"])

    def test_a_cluster_forms_behind_a_proxy_and_a_slow_webhook(self) -> None:
        world = self.world
        webhook = self.enterContext(SlowWebhook(world.server))
        self.addCleanup(webhook.shutdown)
        world.call("POST", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", webhook.configuration)
        world.add_machines(60)  # more than one page
        proxy = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        url = f"http://127.0.0.1:{proxy.getsockname()[1]}"
        os.mkfifo(world.folder / "authorities")  # reading the system's authorities is slow, and here would never end
        operator = world.start_operator(https_proxy=url, HTTPS_PROXY=url, http_proxy=url, grpc_proxy=url,
                                        no_proxy=".svc", NO_PROXY=".svc", SSL_CERT_FILE=str(world.folder / "authorities"))
        self.addCleanup(operator.kill)
        world.add_cluster("shop", primaries=1, replicasPerPrimary=1)
        world.start_pods("shop", 1)
        world.wait_ready("shop")
        self.assertEqual(select.select([proxy], [], [], 0)[0], [], "nothing connects to the proxy")
        self.assertIn(" default/shop: AssignSlots: ", world.operator_log())
        self.assertNotIn("statefulsets: no answer in time", world.operator_log())

    def test_releases_share_a_lease_exactly_when_they_share_clusters(self) -> None:
        def lease(deployment: Object) -> str:
            return self.flags(deployment).get("--lease-name", "guccho-operator")

        self.release("teams", "one", "watchNamespaces={default}", "leaseName=guccho-operator")  # the default of the program
        upgraded = self.release("teams", "one", "watchNamespaces={default}")
        self.assertEqual(lease(upgraded), "guccho-operator")
        other = self.release("teams", "two", "watchNamespaces={teams}")
        self.assertNotEqual(lease(other), lease(upgraded))
        moved = self.release("teams", "two", "watchNamespaces={teams,default}")
        self.assertEqual(lease(moved), lease(upgraded))
        self.assertEqual(moved["strategy"]["rollingUpdate"]["maxSurge"], 0, "its old pods hold another Lease")

    def test_the_roles_of_a_namespace_and_the_operators_own_pod(self) -> None:
        world = self.world
        controller = subprocess.Popen([programs.program("kubernetes"), "kube-controller-manager", "--secure-port=0",
                                       f"--kubeconfig={world.server.kubeconfig}", "--leader-elect=false",
                                       "--controllers=clusterrole-aggregation"], stdout=subprocess.DEVNULL,
                                      stderr=subprocess.DEVNULL, preexec_fn=die_with_parent)
        self.addCleanup(controller.wait)
        self.addCleanup(controller.kill)
        deployment = self.release("roles", "guccho", "allowPodTemplate=false")
        self.assertEqual(self.flags(deployment)["--allow-pod-template"], "false")

        # OpenShift demands the rules of `restricted`, and assigns the user itself.
        self.assertNotRegex(json.dumps(deployment), "runAsUser|runAsGroup|fsGroup")
        world.call("PATCH", "/api/v1/namespaces/roles",
                   {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
        world.call("POST", "/api/v1/namespaces/roles/pods?dryRun=All",
                   {"metadata": {"name": "operator"}, "spec": deployment["template"]["spec"]})

        def may(role: str, verb: str, subresource: str = "") -> bool:
            asked = {"namespace": "roles", "group": "guccho.io", "resource": "redisclusters", "verb": verb,
                     "subresource": subresource}
            review = world.call("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews",
                                {"spec": {"user": role, "resourceAttributes": asked}})
            return bool(review["status"]["allowed"])

        for role in ("admin", "edit", "view"):
            world.call("POST", "/apis/rbac.authorization.k8s.io/v1/namespaces/roles/rolebindings", {
                "metadata": {"name": role}, "subjects": [{"kind": "User", "name": role}],
                "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role}})
            until(lambda: may(role, "list"), WAIT_SECONDS, f"{role} may list", 0.1)
        for role in ("admin", "edit"):
            until(lambda: may(role, "create") and may(role, "delete") and may(role, "patch", "scale"), WAIT_SECONDS,
                  f"{role} may manage", 0.1)
            self.assertFalse(may(role, "update", "status"))
        self.assertFalse(may("view", "create") or may("view", "patch", "scale"))
        until(lambda: world.server.kubectl("get", "all", "--namespace=roles", "--as=view"), WAIT_SECONDS, "view gets all")
