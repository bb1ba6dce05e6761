"""Types the lines of the manual as a reader does."""

import json
import os
import re
import subprocess
import tempfile
from pathlib import Path

from e2e.kubernetes import programs
from integration.lib.server import BINARIES

from .case import Case
from .kubernetes import IMAGE, ROOT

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


def type_lines(case: Case, lines: list[str]) -> str:
    """In one shell, which ends at the first line that fails. Its background jobs end with it."""
    script = ["set -eE", "trap 'kill $(jobs -p) 2>/dev/null || true' EXIT", *lines]
    with tempfile.TemporaryDirectory(prefix="guccho-manual-") as folder:
        # A reader's kubectl has a namespace to work in; here it is this test's.
        config = json.loads(case.kubectl.kubeconfig.read_text())
        config["contexts"][0]["context"]["namespace"] = case.namespace
        Path(folder, "kubeconfig").write_text(json.dumps(config))
        environment = {**os.environ, "KUBECONFIG": f"{folder}/kubeconfig",
                       "PATH": f"{programs.folder()}:{BINARIES}:{os.environ['PATH']}"}
        done = subprocess.run(case.kubernetes.command("bash", "-c", "\n".join(script)), cwd=ROOT, env=environment, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False,
                              timeout=600)
    case.assertEqual(done.returncode, 0, f"{script}\n{done.stdout}")
    return done.stdout


def chapter(page: str, heading: str) -> str:
    """Returns the text below a heading of the second level, with its subsections."""
    return (MANUAL / page).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]


def follow(case: Case, page: str, without: str = "") -> str:
    """Its manifests are for larger machines, so the API server only judges them. `without` names a chapter to skip."""
    text = (MANUAL / page).read_text()
    if without:
        text = text.replace(chapter(page, without), "")
    for manifest in MANIFEST.findall(text):
        case.kubectl("apply", "--dry-run=server", "--namespace", case.namespace, "-f", "-", given=manifest)
    return type_lines(case, typed_lines(text))


def plugin(case: Case, *words: str) -> str:
    return type_lines(case, [" ".join(["kubectl guccho", *words])])
