"""What is given to clusters and to Prometheus beside the programs: the charts, the manifests made from them, the alerts."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from e2e.kubernetes import programs
from e2e.lib.api_server import ApiServer
from e2e.lib.kubectl import until

DEPLOY = Path(__file__).parents[3] / "deploy"
CHARTS = DEPLOY / "helm"
EVERYTHING = "metrics.podMonitor.enabled=true,metrics.prometheusRule.enabled=true,metrics.dashboards.enabled=true"


def run(*command: str | Path, **environment: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False, env=os.environ | environment)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(map(str, command))}:\n{done.stdout}{done.stderr}")
    return done.stdout


def helm(*arguments: str | Path) -> str:
    return run(programs.program("helm"), *arguments)


def queries_in(part: object) -> list[str]:
    """Of a dashboard, with their legends."""
    if isinstance(part, list):
        return [query for each in part for query in queries_in(each)]
    if not isinstance(part, dict):
        return []
    own = [part[key] for key in ("expr", "query", "legendFormat") if isinstance(part.get(key), str)]
    return own + queries_in(list(part.values()))


class Deploy(unittest.TestCase):
    def test_the_charts_are_sound(self) -> None:
        helm("lint", "--strict", CHARTS / "guccho-operator", CHARTS / "redis-cluster")
        rendered = helm("template", "x", CHARTS / "guccho-operator", "--set", EVERYTHING)
        for kind in ("PodMonitor", "PrometheusRule", "ConfigMap"):
            self.assertIn(f"kind: {kind}\n", rendered)
        self.assertEqual(re.findall(r"^  (\S+\.json):", rendered, re.MULTILINE), ["guccho-cluster.json", "guccho-operator.json"])

    def test_short_certificates_get_a_shorter_warning(self) -> None:
        rendered = helm("template", "x", CHARTS / "guccho-operator", "--set",
                        f"{EVERYTHING},metrics.prometheusRule.certificateHours=6")
        self.assertIn("(guccho_tls_certificate_expiry_timestamp_seconds) - time() < 6 * 3600\n", rendered)

    def test_the_label_of_a_cluster_can_have_another_name(self) -> None:
        rendered = helm("template", "x", CHARTS / "guccho-operator", "--set", f"{EVERYTHING},metrics.clusterLabel=rdc",
                        "--show-only", "templates/metrics.yaml")
        first, second, *monitors, rules = rendered.split("\n---\n")
        self.assertEqual([each.count("targetLabel: rdc}") for each in monitors], [1, 1])
        for board in (first, second):
            self.assertNotRegex(" ".join(queries_in(json.loads(json.loads(board.split(".json:\n")[1])))), r"(?<!\$)\bcluster\b")
        self.assertNotRegex(re.sub(r"#.*", "", rules), r"labels\.cluster|(?<![-/\w])cluster(!?=|[,)])")
        self.assertIn("-l guccho.io/cluster={{ $labels.rdc }}", rules)

    def test_the_chart_has_the_files_and_other_folders_link_to_them(self) -> None:
        self.assertEqual([path for path in CHARTS.rglob("*") if path.is_symlink()], [], "Helm warns of each link")
        linked = {path.resolve() for folder in ("manifests/crd", "grafana", "prometheus") for path in (DEPLOY / folder).iterdir()}
        self.assertEqual(linked, {path.resolve() for path in (CHARTS / "guccho-operator/files").rglob("*.*")})

    def test_wrong_values_are_refused_by_name(self) -> None:
        with self.assertRaisesRegex(AssertionError, "(?s)replicas.*(string|integer)"):
            helm("template", "x", CHARTS / "guccho-operator", "--set-string", "replicas=many")
        with self.assertRaisesRegex(AssertionError, "primaries"):
            helm("template", "x", CHARTS / "redis-cluster", "--set", "spec.primaries=0")

    def test_the_chart_of_a_cluster_refuses_the_fields_that_the_crds_would_drop(self) -> None:
        render = ("template", "x", CHARTS / "redis-cluster", "--set")
        for value, name in (("spec.persistance.mode=log", "persistance"), ("spec.persistence.storage.sise=1Gi", "sise"),
                            ("spec.imagePullSecrets[0].name=a,spec.imagePullSecrets[0].key=b", "key"),
                            ("spec.persistence.mode=lok", "mode"), ("users.a.rules=+get,users.a.userName=b", "userName")):
            with self.assertRaisesRegex(AssertionError, f"(?s)schema.*{name}"):
                helm(*render, value)
        helm(*render, "spec.config.hz=20,spec.config.maxmemory=1gb,spec.podTemplate.spec.priorityClassName=high,spec.tls=null")

    def test_the_chart_of_a_cluster_takes_each_sample(self) -> None:
        every_field = DEPLOY.parent / "tests/unit/operator_model/every-field.yaml"
        values = Path(self.enterContext(tempfile.TemporaryDirectory()), "values.yaml")
        for sample in (every_field, *(DEPLOY / "manifests" / "samples").iterdir()):
            [cluster] = [part for part in sample.read_text().split("\n---\n") if "\nkind: RedisCluster\n" in part]
            values.write_text(re.findall(r"(?m)^spec:.*\n(?:[ #].*\n|\n)*", cluster + "\n")[0])
            helm("template", "x", CHARTS / "redis-cluster", "--values", values)

    def test_the_manifest_is_the_chart(self) -> None:
        made = run(DEPLOY / "manifests" / "render.sh", HELM=str(programs.program("helm")))
        self.assertEqual((DEPLOY / "manifests" / "operator.yaml").read_text(), made,
                         "deploy/manifests/render.sh >deploy/manifests/operator.yaml makes it anew")

    def test_the_manual_leaves_out_only_what_kubernetes_1_28_lacks(self) -> None:
        manifest = DEPLOY / "manifests" / "operator.yaml"
        [script] = re.findall(r"sed '(.*)' operator.yaml", (DEPLOY.parent / "docs/kubernetes/install.md").read_text())
        whole, kept = manifest.read_text(), run("sed", script, manifest)
        self.assertIn(f"sed '{script}' operator.yaml", whole)
        self.assertNotIn("\nkind: ValidatingAdmissionPolicy", kept)
        self.assertEqual(re.findall(r"(?m)^kind: (.*)", whole.removeprefix(kept)),
                         ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"])

    def test_an_api_server_takes_them(self) -> None:
        with ApiServer() as server:
            until(lambda: server.kubectl.get("namespace", "kube-node-lease"), 60, "the API server made its namespaces")
            server.kubectl("apply", "--server-side", "--filename", str(DEPLOY / "manifests" / "operator.yaml"))
            server.kubectl.wait_for_kinds()
            cluster = helm("template", "shop", CHARTS / "redis-cluster")
            server.kubectl("create", "--dry-run=server", "--filename", "-", given=cluster)
            removed = server.kubectl("delete", "--filename", str(DEPLOY / "manifests" / "operator.yaml"),
                                     "--selector", "app.kubernetes.io/name=guccho-operator", "--output", "name")
            self.assertIn("deployment.apps/guccho-operator", removed)
            self.assertNotRegex(removed, "customresourcedefinition|namespace/")

    def test_each_alert_fires_when_it_shall(self) -> None:
        rules = DEPLOY / "prometheus" / "alerts.yaml"
        cases = Path(__file__).with_name("alerts_test.yaml").read_text()
        for name in [line.split()[-1] for line in rules.read_text().splitlines() if "- alert:" in line]:
            self.assertIn(f"alertname: {name}\n", cases)
        # The cases leave the links out, which tests/integration/test_alerts.py checks.
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "rules.yaml").write_text(re.sub(r"(?m)^ +\w+_url: .*\n", "", rules.read_text()))
            Path(folder, "cases.yaml").write_text(cases.replace("ALERTS", f"{folder}/rules.yaml"))
            run("promtool", "test", "rules", f"{folder}/cases.yaml")

    def test_the_links_of_alerts_get_the_given_addresses(self) -> None:
        addresses = "metrics.prometheusRule.grafanaUrl=https://g.example/,metrics.prometheusRule.manualUrl=https://m.example/docs"
        rendered = helm("template", "x", CHARTS / "guccho-operator", "--set", f"{EVERYTHING},{addresses}")
        for link in ("dashboard_url: https://g.example/d/guccho-", "runbook_url: https://m.example/docs/kubernetes/alerts.md#"):
            self.assertEqual(rendered.count(link), rendered.count("- alert: "))

    def test_dashboards_select_by_labels_and_a_chosen_data_source(self) -> None:
        for path in (DEPLOY / "grafana").glob("*.json"):
            board = json.loads(path.read_text())
            self.assertEqual(board["templating"]["list"][0]["type"], "datasource")
            for panel in board["panels"]:
                self.assertEqual(panel["datasource"]["uid"], "${datasource}", panel["title"])
