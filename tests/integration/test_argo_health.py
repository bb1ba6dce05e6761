"""The manual's health check for Argo CD, run by a node's Lua."""

import json
import re
import textwrap
from pathlib import Path

from integration.lib.case import Case

PAGE = Path(__file__).parents[2] / "docs" / "kubernetes" / "tools.md"


class ArgoHealth(Case):
    def test_each_state_that_lasts_ends_a_sync(self):
        [check] = re.findall(r"(?s)health\.guccho\.io_RedisCluster: \|\n(.*?)```", PAGE.read_text())
        script = f"local function check(obj)\n{textwrap.dedent(check)}end\nreturn check(cjson.decode(ARGV[1])).status"
        server = self.server(cluster=False)
        stalled = [{"type": "Stalled", "status": "True", "message": "why"}]
        for status, health in (({"phase": "Ready"}, b"Healthy"),
                               ({"phase": "Hibernated"}, b"Healthy"),
                               ({"phase": "Reconciling", "conditions": stalled}, b"Degraded"),
                               ({"phase": "Reconciling"}, b"Progressing"),
                               ({"phase": "Hibernated", "observedGeneration": 1}, b"Progressing")):
            resource = {"metadata": {"generation": 2}, "status": {"observedGeneration": 2} | status}
            self.assertEqual(server.call("EVAL", script, 0, json.dumps(resource)), health, status)
