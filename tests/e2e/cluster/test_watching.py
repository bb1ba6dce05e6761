"""A Prometheus reads the nodes and the operator: whatever the dashboards and alerts ask for is there."""

import functools
import json
import re

from e2e.lib.clusters import CHART, REQUESTS, SYSTEM, ClusterCase, helm
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until
from e2e.lib.manual import plugin
from e2e.lib.monitoring import KINDS, Prometheus, definition

STARTS_FIRST = True
EVERYTHING = "metrics.podMonitor.enabled=true,metrics.prometheusRule.enabled=true,metrics.dashboards.enabled=true"
THRESHOLD = re.compile(r"\s(?:==|!=|>=|<=|>|<)\s[\d.]+(?:\s\*\s[\d.]+)*")
# Matchers on a state that a healthy cluster is not in, and on conditions that a status may leave out while they are False.
STATE = re.compile(r'\b(reason|status|maxmemory_policy|slave_state|'
                   r'condition(?=="(?:Reconciling|Stalled|DrainBlocked|ForeignKeys|CopySetAside|ClockSkew|BackupFailing|'
                   r'Hibernated)"))'
                   r'(?:=~|!=|=)"[^"]*"')
SELECTOR = re.compile(r"(?<![:\w])(?:(?:guccho|redis)_\w+|up(?={))(?:{[^}]*})?")


def always_true(expression: str) -> list[str]:
    """The expression for a cluster in whatever state: without its thresholds, and with `and` for `unless`. Each of its
    selectors follows, since `or` would hide one that finds nothing."""
    text = STATE.sub(r'\1=~".*"', THRESHOLD.sub("", " ".join(expression.split())))
    return [text.replace(" unless ", " and ").replace(" or vector(0)", "").replace("absent(", "max("), *SELECTOR.findall(text)]


class Watching(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        for kind in KINDS:
            known = definition(kind)
            name = known["metadata"]["name"]
            if not self.kubectl.attempt("get", "crd", name).stdout:
                self.kubectl.apply(known)
                self.addCleanup(self.kubectl, "delete", "crd", name)
            self.kubectl("wait", "--for=condition=Established", f"crd/{name}", "--timeout=30s")

    def test_every_query_finds_its_series(self) -> None:
        rendered = helm("template", "guccho", CHART, "--set", EVERYTHING, "--show-only", "templates/metrics.yaml")
        until(lambda: self.kubectl("apply", "--server-side", "--filename", "-", given=rendered), 30, "the kinds are served")
        self.addCleanup(self.kubectl, "delete", "--ignore-not-found", "--filename", "-", given=rendered)
        self.apply({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "disk"},
                    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}},
                   {"apiVersion": "guccho.io/v1", "kind": "RedisBackupStore", "metadata": {"name": "disk"},
                    "spec": {"volume": {"claimName": "disk"}}})
        self.make(primaries=3, resources={**REQUESTS, "limits": {"memory": "256Mi"}},
                  backup={"storeName": "disk", "archive": {}, "schedules": [{"name": "yearly", "cron": "0 0 1 1 *", "keep": 1}]},
                  persistence={"mode": "log", "storage": {"size": "1Gi", "storageClassName": "local"}})
        self.wait_settled(6)
        self.apply({"apiVersion": "guccho.io/v1", "kind": "RedisBackup", "metadata": {"name": "now"},
                    "spec": {"clusterName": "shop", "storeName": "disk"}})
        self.assertIn("ERR", plugin(self, "cli -- incrby counter many || true"))
        self.assertIn("OK", plugin(self, "cli -- ft.create books prefix 1 book: schema title text"))
        self.assertEqual(plugin(self, "cli -- ft.search books sea").strip(), "0")
        with self.load(), Prometheus(self.kubernetes, self.client(), SYSTEM) as prometheus:
            missing = sorted({*self.dashboard_queries(), *self.alerts(prometheus)})
            self.assertGreater(len(missing), 40)

            problems = functools.partial(prometheus.problems, (self.namespace, SYSTEM))

            def nothing_missing() -> bool:
                missing[:] = [query for query in missing if not prometheus.query(query)]
                return not missing
            try:
                until(nothing_missing, 60, "every query returns series")
            except AssertionError:
                self.fail("\n".join(["these return nothing:", *missing, *problems()]))
            # Each target has only its last scrape's health, and a busy machine lets a scrape time out.
            try:
                until(lambda: not problems(), 60, "every target is read, and every rule is evaluated")
            except AssertionError:
                self.assertEqual(problems(), [])
            roles = f'group by (shard, role) (guccho_node_role{{namespace="{self.namespace}"}})'
            until(lambda: len(prometheus.query(roles)) == 6, 60, "each shard has both roles")
            shards = json.loads(plugin(self, "top --once --json --interval 0.5"))["shards"]
            self.assertCountEqual([shard["primary"][:-1] for shard in shards], ["shop-0-", "shop-1-", "shop-2-"])
            self.expect_a_failing_backup_by_name(prometheus)

    def expect_a_failing_backup_by_name(self, prometheus: Prometheus) -> None:
        self.apply({"apiVersion": "guccho.io/v1", "kind": "RedisBackupStore", "metadata": {"name": "lost"},
                    "spec": {"volume": {"claimName": "lost"}}},
                   {"apiVersion": "guccho.io/v1", "kind": "RedisBackup", "metadata": {"name": "nightly"},
                    "spec": {"clusterName": "shop", "storeName": "lost"}})
        failing = f'guccho_backup_failing{{namespace="{self.namespace}", backup="RedisBackup/nightly"}} == 1'
        until(lambda: prometheus.query(failing), 180, "the metric names the backup")

    def dashboard_queries(self) -> list[str]:
        boards = self.kubectl.items("configmaps", "--namespace", SYSTEM, "--selector", "grafana_dashboard=1")
        self.assertEqual(len(boards), 2)
        found = []
        for board in [json.loads(text) for each in boards for text in each["data"].values()]:
            queries = [target["expr"] for panel in board["panels"] for target in panel.get("targets", [])]
            queries += [self.values(variable) for variable in board["templating"]["list"] if variable["type"] == "query"]
            queries += [annotation["expr"] for annotation in board["annotations"]["list"]]
            found += [each for query in queries for each in always_true(self.chosen(query))]
        return found

    def values(self, variable: Object) -> str:
        """The series that a variable takes its values from, label_values(SERIES, LABEL): they must have the label."""
        found = re.fullmatch(r"label_values\((\w+)(?:{(.+)})?, (\w+)\)", variable["query"]["query"])
        assert found is not None, variable
        series, chosen, label = found.groups()
        return f'{series}{{{chosen + ", " if chosen else ""}{label}!=""}}'

    def chosen(self, query: str) -> str:
        """With this test's cluster chosen in the dashboard."""
        for variable, value in {"$namespace": self.namespace, "$cluster": "shop", "$pod": ".*", "$shard": ".*",
                                "$__rate_interval": "5s", "$__interval": "1s", "$__range": "1m"}.items():
            query = query.replace(variable, value)
        self.assertNotRegex(query, r"\$\D")
        return query

    def alerts(self, prometheus: Prometheus) -> list[str]:
        """With its expression in place of each recorded series, which a healthy cluster does not have."""
        rules = [rule for group in prometheus.rules for rule in group["rules"]]
        queries = [rule["expr"] for rule in rules]
        for rule in rules:
            if "record" in rule:
                queries = [query.replace(rule["record"], f"({rule['expr']})") for query in queries]
        return [each for query in queries for each in always_true(query)]
