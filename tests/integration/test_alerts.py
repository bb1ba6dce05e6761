"""All alerts against whole stories of a cluster, with the labels that the chart's PodMonitors give. And the pages, rules and
dashboards agree with each other."""

import json
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from integration.lib.marks import slow
from integration.lib.server import ROOT

RULES = Path(ROOT, "deploy/prometheus/alerts.yaml")
MINUTES = 45
NODES = {"job": "ops/guccho-operator-nodes", "container": "node", "endpoint": "metrics"}
OPERATOR = {"job": "ops/guccho-operator", "container": "operator", "endpoint": "metrics", "namespace": "ops",
            "pod": "guccho-operator-x"}


class Story:
    """The series of a healthy cluster with one replica, minute by minute, and what then happens to it."""

    def __init__(self, namespace):
        self.cluster = {"namespace": namespace, "cluster": "shop"}
        self.series = {}
        self.serve("shop-0-0", 16384)
        self.serve("shop-0-1", 0)
        self.condition("Ready", 1)
        for name in ("Degraded", "DataLost", "Reconciling", "Stalled", "Paused"):
            self.condition(name, 0)
        for name, value in {"instances_wanted": 2, "instances_ready": 2, "replicas_wanted": 1, "shards": 1,
                            "slots_to_move": 0}.items():
            self.operator(f"guccho_cluster_{name}", value)
        self.operator("guccho_operator_rounds_total", 1)
        self.operator("guccho_operator_last_round_failed", 0)

    def put(self, name, labels, value, since=0, until=MINUTES):
        """A value of None takes the series away."""
        text = ", ".join(f'{label}="{each}"' for label, each in sorted(labels.items()))
        self.series.setdefault(f"{name}{{{text}}}", [None] * MINUTES)[since:until] = [value] * (until - since)

    def operator(self, name, value, *times, **labels):
        self.put(name, OPERATOR | self.cluster | labels, value, *times)  # honorLabels: the series' own labels win

    def node(self, pod, name, value, *times, **labels):
        self.put(name, NODES | self.cluster | {"pod": pod} | labels, value, *times)

    def condition(self, name, value, *times):
        self.operator("guccho_cluster_condition", value, *times, condition=name)

    def serve(self, pod, slots, *times):
        for name, value in {"up": 1, "guccho_slots_owned": slots, "redis_cluster_slots_ok": 16384,
                            "redis_cluster_slots_assigned": 16384, "redis_memory_used_bytes": 10,
                            "guccho_memory_data_limit_bytes": 100, "guccho_failovers_total": 0,
                            "guccho_suspicions_total": 0}.items():
            self.node(pod, name, value, *times)
        self.node(pod, "redis_connected_slave_lag_seconds", 0 if slots else None, *times, slave_state="online")

    def silence(self, pod, since, until=MINUTES):
        for name, values in self.series.items():
            if f'pod="{pod}"' in name and NODES["job"] in name:
                values[since:until] = [0 if name.startswith("up{") else None] * (until - since)

    def sync(self, primary, since, until):
        self.node(primary, "redis_connected_slave_lag_seconds", None, since, until, slave_state="online")
        self.node(primary, "redis_connected_slave_lag_seconds", 0, since, until, slave_state="send_bulk")
        self.condition("Degraded", 1, since, until)

    def end(self, pod, reason, minute):
        self.operator("guccho_pod_last_end_timestamp_seconds", 60 * minute, minute, pod=pod, reason=reason)
        self.silence(pod, minute, minute + 1)

    def swap_roles(self, minute):
        self.serve("shop-0-0", 0, minute)
        self.serve("shop-0-1", 16384, minute)
        self.node("shop-0-1", "guccho_failovers_total", 1, minute)
        self.node("shop-0-1", "guccho_suspicions_total", 1, minute)

    def stop_serving(self, *times):
        self.silence("shop-0-0", *times)
        self.silence("shop-0-1", *times)
        self.condition("Ready", 0, *times)
        self.condition("Degraded", 1, *times)
        self.operator("guccho_cluster_instances_ready", 0, *times)

    def fill(self, policy):
        for pod in ("shop-0-0", "shop-0-1"):
            self.node(pod, "redis_memory_used_bytes", 100)
            self.node(pod, "redis_instance_info", 1, maxmemory_policy=policy)

    def inputs(self):
        def word(values, minute):
            if values[minute] is not None:
                return str(values[minute])
            return "stale" if minute > 0 and values[minute - 1] is not None else "_"
        return [{"series": name, "values": " ".join(word(values, minute) for minute in range(MINUTES))}
                for name, values in self.series.items()]


def slow_rollout(story):
    story.condition("Reconciling", 1, 2, 42)
    story.end("shop-0-1", "Rollout", 2)
    story.sync("shop-0-0", 3, 22)
    story.swap_roles(22)
    story.end("shop-0-0", "Rollout", 22)
    story.sync("shop-0-1", 23, 42)


def rollout_with_a_pause(story):
    story.operator("guccho_cluster_replicas_wanted", 0)
    story.condition("Reconciling", 1, 2, 8)
    story.end("shop-0-0", "Rollout", 2)
    story.stop_serving(2, 8)


def pause_without_end(story):
    rollout_with_a_pause(story)
    story.stop_serving(2)


def slow_scale_out(story):
    story.condition("Reconciling", 1, 2)
    story.operator("guccho_cluster_instances_wanted", 4, 2)
    for pod in ("shop-1-0", "shop-1-1"):
        story.serve(pod, 0, 3)
        story.node(pod, "redis_cluster_slots_ok", 0, 3, 6)
        story.node(pod, "redis_cluster_slots_assigned", 0, 3, 6)
    story.serve("shop-1-0", 200, 8)
    for minute in range(7, MINUTES):
        story.operator("guccho_cluster_slots_to_move", 8192 - 200 * (minute - 7), minute)


def new_cluster(story):
    story.stop_serving(0, 8)
    story.condition("Reconciling", 1, 0, 8)
    story.operator("guccho_cluster_shards", 0, 0, 8)


def deleted_cluster(story):
    story.silence("shop-0-0", 5)
    story.silence("shop-0-1", 5)
    for values in story.series.values():
        values[5:] = [None] * (MINUTES - 5)


def crash(story):
    story.swap_roles(5)
    story.end("shop-0-0", "OOMKilled", 5)


def stalled_change(story):
    story.condition("Stalled", 1, 5)
    story.operator("guccho_cluster_slots_to_move", 100, 5)
    story.operator("guccho_operator_last_round_failed", 1, 5)


def lost_replica(story):
    story.silence("shop-0-1", 5)
    story.node("shop-0-0", "redis_connected_slave_lag_seconds", None, 5, slave_state="online")
    story.condition("Degraded", 1, 5)


# Each story, and all alerts that fire during it.
STORIES = {
    "healthy": (lambda story: None, []),
    "full-cache": (lambda story: story.fill("allkeys-lru"), []),
    "slow-rollout": (slow_rollout, []),
    "rollout-with-a-pause": (rollout_with_a_pause, []),
    "slow-scale-out": (slow_scale_out, []),
    "new-cluster": (new_cluster, []),
    "deleted-cluster": (deleted_cluster, []),
    "brief-doubt": (lambda story: story.node("shop-0-0", "guccho_transactions_in_doubt", 2, 5, 8), []),
    "lasting-doubt": (lambda story: story.node("shop-0-0", "guccho_transactions_in_doubt", 2, 5), ["TransactionsInDoubt"]),
    "full-store": (lambda story: story.fill("noeviction"), ["MemoryNearLimit"]),
    "all-pods-down": (lambda story: story.stop_serving(5), ["AllPodsDown", "ClusterNotReady"]),
    "pause-without-end": (pause_without_end, ["AllPodsDown", "ClusterNotReady"]),
    "crash": (crash, ["Failover", "PodOutOfMemory"]),
    "stalled-change": (stalled_change, ["ChangeStalled"]),
    "lost-replica": (lost_replica, ["NoReplicaInSync", "ClusterDegraded"]),
}


class Alerts(unittest.TestCase):
    @slow
    def test_each_story_fires_its_alerts_and_no_other(self):
        inputs, expected = [], []
        for name, (tell, alerts) in STORIES.items():
            story = Story(name)
            tell(story)
            if not inputs:
                story.put("guccho_operator_leader", OPERATOR, 1)
            inputs += story.inputs()
            expected += [{"labels": f'{{namespace="{name}", alertname="Guccho{alert}"}}', "value": 1} for alert in alerts]
        fired = 'max by (namespace, alertname) (max_over_time(ALERTS{alertstate="firing"}[1h]))'
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
            json.dump({"rule_files": [str(RULES)], "evaluation_interval": "1m", "tests": [{
                "interval": "1m", "input_series": inputs,
                "promql_expr_test": [{"expr": fired, "eval_time": f"{MINUTES - 1}m", "exp_samples": expected}]}]}, file)
            file.flush()
            done = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_each_alert_has_an_entry_with_a_command(self):
        page = Path(ROOT, "docs/kubernetes/alerts.md").read_text()
        entries = dict(re.findall(r"(?ms)^### (\w+)\n(.*?)(?=^#|\Z)", page))
        self.assertCountEqual(entries, re.findall(r"- alert: (\w+)", RULES.read_text()))
        for name, entry in entries.items():
            self.assertRegex(entry, r"\n    kubectl ", name)

    def test_rules_and_dashboards_ask_only_for_documented_metrics(self):
        pages = "".join(Path(ROOT, "docs", name).read_text() for name in ("metrics.md", "kubernetes/operator-metrics.md"))
        for path in (RULES, *Path(ROOT, "deploy/grafana").glob("*.json")):
            text = re.sub(r"(?m)^ *#.*", "", path.read_text())
            names = {name.removesuffix("_bucket") for name in re.findall(r"(?<![:\w])(?:guccho|redis)_\w+", text)}
            self.assertEqual([name for name in names if f"`{name}`" not in pages], [], path)

    def test_each_alert_links_to_its_entry_and_to_a_panel(self):
        for name, rule in re.findall(r"(?s)- alert: (\w+)(.*?)(?=- alert:|\Z)", RULES.read_text()):
            self.assertIn(f"runbook_url: docs/kubernetes/alerts.md#{name.lower()}\n", rule)
            board, number = re.search(r"dashboard_url: /d/guccho-(\w+)\?viewPanel=(\d+)", rule).groups()
            panels = json.loads(Path(ROOT, f"deploy/grafana/{board}.json").read_text())["panels"]
            self.assertIn(int(number), [panel["id"] for panel in panels if panel["type"] != "row"], name)

    def test_the_dashboards_are_those_of_their_sources(self):
        with tempfile.TemporaryDirectory() as folder:
            subprocess.run([sys.executable, "-B", Path(ROOT, "deploy/dashboards/write_dashboards.py"), folder], check=True)
            for path in Path(ROOT, "deploy/grafana").glob("*.json"):
                self.assertTrue(path.read_text() == Path(folder, path.name).read_text(), "`./dev docs` writes them")
                numbers = [panel["id"] for panel in json.loads(path.read_text())["panels"]]
                self.assertCountEqual(numbers, set(numbers))
