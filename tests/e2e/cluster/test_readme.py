"""The README's way to a first cluster, and then the manual's pages, line by line as a reader types them."""

import re
import time

from e2e.lib import kstatus
from e2e.lib.case import Case
from e2e.lib.clusters import HELM_WAIT, helm, install_operator
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import ROOT, until
from e2e.lib.manual import MANIFEST, MANUAL, follow, type_lines, typed_lines
from integration.lib.goals import expect_in_time
from integration.lib.marks import smoke

RUNS_ALONE = True  # it installs the operator, which all others use
READY_SECONDS = 60


@smoke
class Readme(Case):
    def setUp(self) -> None:
        super().setUp()
        helm("uninstall", "guccho", "--ignore-not-found", *HELM_WAIT)
        self.addCleanup(install_operator)

    def demo(self) -> Object:
        return self.kubectl.get("rdc", "demo", "--namespace", self.namespace)

    def is_done_without_warnings(self) -> bool:
        """The placement is the scheduler's, and not the sample's."""
        demo = self.demo()
        true = {each["type"] for each in demo["status"]["conditions"] if each["status"] == "True"} - {"PlacementLimited"}
        return kstatus.verdict(demo).startswith("Current") and true == {"Ready", "ClusterFormed", "SlotsAssigned"}

    def follows_the_scale_out(self) -> bool:
        """The scale-out can end before the page's last line does."""
        demo = self.demo()
        verdict = kstatus.verdict(demo)
        return verdict.startswith("InProgress") or (verdict.startswith("Current") and demo["status"]["readyInstances"] == 8)

    def test_its_lines_make_a_cluster_that_serves(self) -> None:
        chapter = re.split(r"^## ", (ROOT / "README.md").read_text(), flags=re.MULTILINE)[1]
        self.assertTrue((ROOT / "deploy/manifests/samples/demo.yaml").read_text().endswith(MANIFEST.findall(chapter)[0]))
        lines = typed_lines(chapter)
        ready = next(number for number, line in enumerate(lines) if line.startswith("kubectl wait ")) + 1
        begin = time.monotonic()
        type_lines(self, lines[:ready])
        expect_in_time("README's lines up to Ready", time.monotonic() - begin, READY_SECONDS)
        self.assertRegex(type_lines(self, lines[ready:]), r"(?m)^OK\n(.*\n)*hello$")

        until(self.is_done_without_warnings, 120, "kstatus calls it done, and the sample raises no warning")
        follow(self, "connect.md")
        until(lambda: type_lines(self, ["kubectl exec demo-0-0 -- guccho-cli -p 6380 get visits"]).strip().isdigit(), 30,
              "the application counts")
        self.assertIn("Ready: every slot is served", follow(self, "troubleshooting.md"))
        # No container has crashed here, so there is no earlier log. test_recover.py has keys to recover.
        type_lines(self, [line.replace("logs --previous", "logs") for line in typed_lines((MANUAL / "alerts.md").read_text())
                          if "guccho recover" not in line])
        until(self.follows_the_scale_out, 30, "kstatus sees their scale-out")
        follow(self, "production.md")
        follow(self, "install.md")
