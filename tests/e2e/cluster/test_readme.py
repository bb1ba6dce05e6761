"""The README's way to a first cluster, and then the manual's pages, line by line as a reader types them."""

import json
import os
import re
import subprocess
import tempfile
import time
from pathlib import Path

from e2e.kubernetes import programs
from e2e.lib import kstatus
from e2e.lib.case import Case
from e2e.lib.clusters import helm, install_operator
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import IMAGE, ROOT, until
from integration.lib.goals import expect_in_time
from integration.lib.marks import smoke

RUNS_ALONE = True  # it installs the operator, which all others use
READY_SECONDS = 60
MANUAL = ROOT / "docs" / "kubernetes"
# The harness has made the image and loaded it into its machines, which are not kind's.
DONE_BY_THE_HARNESS = ("./dev image", "kind load image-archive build/image.tar")
MANIFEST = re.compile(r"^```yaml\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def typed_lines(text: str) -> list[str]:
    """The indented lines, in their order. Only the image is the reader's own."""
    repository, _, tag = IMAGE.rpartition(":")
    lines = [line[4:] for line in MANIFEST.sub("", text).splitlines() if line.startswith("    ")]
    return [line.replace("localhost/guccho:dev", IMAGE).replace("=localhost/guccho ", f"={repository} ")
            .replace("image.tag=dev", f"image.tag={tag}") for line in lines if line not in DONE_BY_THE_HARNESS]


@smoke
class Readme(Case):
    def setUp(self) -> None:
        super().setUp()
        folder = tempfile.TemporaryDirectory(prefix="guccho-readme-")
        self.addCleanup(folder.cleanup)
        # A reader's kubectl has a namespace to work in; here it is this test's.
        self.kubeconfig = Path(folder.name) / "kubeconfig"
        config = json.loads(self.kubectl.kubeconfig.read_text())
        config["contexts"][0]["context"]["namespace"] = self.namespace
        self.kubeconfig.write_text(json.dumps(config))
        helm("uninstall", "guccho", "--ignore-not-found", "--wait", "--timeout", "60s")
        self.addCleanup(install_operator)

    def type(self, lines: list[str]) -> str:
        """In one shell, which ends at the first line that fails. Its background jobs end with it."""
        script = ["set -eE", "trap 'kill $(jobs -p) 2>/dev/null || true' EXIT", *lines]
        environment = {**os.environ, "KUBECONFIG": str(self.kubeconfig),
                       "PATH": f"{programs.folder()}:{os.environ['PATH']}"}
        done = subprocess.run(self.kubernetes.command("bash", "-c", "\n".join(script)), cwd=ROOT, env=environment, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False,
                              timeout=400)
        self.assertEqual(done.returncode, 0, f"{script}\n{done.stdout}")
        return done.stdout

    def follow(self, page: str) -> str:
        """Its manifests are for larger machines, so the API server only judges them."""
        text = (MANUAL / page).read_text()
        for manifest in MANIFEST.findall(text):
            self.kubectl("apply", "--dry-run=server", "--namespace", self.namespace, "-f", "-", given=manifest)
        return self.type(typed_lines(text))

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
        self.type(lines[:ready])
        expect_in_time("README's lines up to Ready", time.monotonic() - begin, READY_SECONDS)
        self.assertRegex(self.type(lines[ready:]), r"(?m)^OK\n(.*\n)*hello$")

        until(self.is_done_without_warnings, 120, "kstatus calls it done, and the sample raises no warning")
        self.follow("connect.md")
        until(lambda: self.type(["kubectl exec demo-0-0 -- guccho-cli -p 6380 get visits"]).strip().isdigit(), 30,
              "the application counts")
        self.assertIn("Ready: every slot is served", self.follow("troubleshooting.md"))
        # No container has crashed here, so there is no earlier log.
        self.type([line.replace("logs --previous", "logs") for line in typed_lines((MANUAL / "alerts.md").read_text())])
        until(self.follows_the_scale_out, 30, "kstatus sees their scale-out")
        self.follow("production.md")
        self.follow("install.md")
