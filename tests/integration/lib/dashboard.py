"""A real Prometheus with the configuration of the Compose demo, and the tables that the cluster's dashboard makes of it."""

import json
import re
import subprocess
import tempfile
import urllib.parse
import urllib.request
from pathlib import Path

from . import ports
from .server import ROOT, die_with_parent
from .wait import until

BOARD = json.loads(Path(ROOT, "deploy/grafana/cluster.json").read_text())
FIRST_SCREEN_ROWS = 20  # of Grafana's grid, in a window that is 900 pixels high
VARIABLES = {"namespace": "default", "cluster": "test", "shard": ".*", "pod": ".*", "__rate_interval": "5s", "__interval": "1s",
             "__range": "1m"}


class Dashboard:
    def __init__(self, operator_port):
        self.port = ports.take()[0]
        self._folder = tempfile.TemporaryDirectory(prefix="guccho-prometheus-")
        config = Path(ROOT, "deploy/compose/prometheus.yaml").read_text()
        Path(self._folder.name, "prometheus.yml").write_text(
            config.replace("cluster:9402", f"127.0.0.1:{operator_port}").replace("5s", "1s"))
        self._process = subprocess.Popen(
            ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", "--log.level=error",
             f"--web.listen-address=127.0.0.1:{self.port}"], cwd=self._folder.name, stdin=subprocess.DEVNULL,
            preexec_fn=die_with_parent)  # noqa: PLW1509, it calls prctl alone
        until(lambda: self.query("vector(1)"), 60, "Prometheus answers")

    def close(self):
        self._process.kill()
        self._process.wait()
        self._folder.cleanup()
        ports.give_back(self.port, 1)

    def query(self, expression):
        form = urllib.parse.urlencode({"query": re.sub(r"\$([a-z_]+)", lambda found: VARIABLES[found[1]], expression)})
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/api/v1/query", form.encode(), timeout=30) as answer:
            return json.load(answer)["data"]["result"]

    def empty_panels(self):
        return {panel["title"] for panel in BOARD["panels"]
                if "targets" in panel and not [each for target in panel["targets"] for each in self.query(target["expr"])]}

    def table(self, title):
        """Its rows in their order, each by the titles of the columns, and with the texts that stand for numbers."""
        panel = next(panel for panel in BOARD["panels"] if panel["title"] == title)
        rows = []
        for target in panel["targets"]:
            for series in self.query(target["expr"]):
                labels = series["metric"]
                row = next((row for row in rows if all(row.get(name, value) == value for name, value in labels.items())), {})
                if not row:
                    rows.append(row)
                row |= labels | {f"Value #{target['refId']}" if panel["targets"][1:] else "Value": float(series["value"][1])}
        titles = panel["transformations"][-1]["options"]["renameByName"]
        rows = [{column: row.get(name) for name, column in titles.items()} for row in rows]
        order = panel["options"]["sortBy"][0]
        rows.sort(key=lambda row: row[order["displayName"]] or 0, reverse=order["desc"])
        for override in panel["fieldConfig"]["overrides"]:
            column = override["matcher"]["options"]
            for setting in (each for each in override["properties"] if each["id"] == "mappings"):
                texts = {float(value): shown["text"] for value, shown in setting["value"][0]["options"].items()}
                rows = [row | {column: texts.get(row[column])} for row in rows]
        return rows
