"""./dev release: every file that users download is there, has its checksum, and carries the number of version.txt."""

import json
import tarfile
import tempfile
import unittest
from pathlib import Path

from integration.lib.server import ROOT, VERSION
from system.isolation import run

REPOSITORY = "registry.example/team/guccho"
CHARTS = ("guccho-operator", "redis-cluster")


class Release(unittest.TestCase):
    def test_its_files_belong_together(self):
        work = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-release-")))
        out = work / "out"
        run("env", f"GUCCHO_IMAGE={REPOSITORY}", f"{ROOT}/dev", "release", out)
        package = out / f"guccho_{VERSION}_{run('dpkg', '--print-architecture').strip()}.deb"
        image, manifest = out / f"guccho-image-{VERSION}.tar", out / f"guccho-operator-{VERSION}.yaml"
        charts = [out / f"{chart}-{VERSION}.tgz" for chart in CHARTS]
        self.assertEqual(sorted(out.iterdir()), sorted([package, image, manifest, *charts, out / "SHA256SUMS"]))
        self.assertEqual(run("env", "-C", out, "sha256sum", "--check", "--strict", "SHA256SUMS").count(": OK\n"), 5)

        self.assertEqual(run("dpkg-deb", "--field", package, "Version").strip(), VERSION)
        run("dpkg-deb", "--extract", package, work)
        with tarfile.open(image) as archive:
            described, = json.load(archive.extractfile("manifest.json"))
            with tarfile.open(fileobj=archive.extractfile(described["Layers"][-1])) as layer:
                layer.extractall(work)
        for folder in ("usr/bin", "usr/local/bin"):
            for program in ("guccho", "guccho-node", "guccho-operator"):
                self.assertEqual(run(work / folder / program, "--version").split()[:2], [program, VERSION])

        # The manifest and the chart ask for the image by the name that it has when it is loaded.
        self.assertEqual(described["RepoTags"], [f"{REPOSITORY}:{VERSION}"])
        self.assertIn(f"image: {REPOSITORY}:{VERSION}\n", manifest.read_text())
        for chart, path in zip(CHARTS, charts, strict=True):
            with tarfile.open(path) as archive:
                self.assertIn(f"appVersion: {VERSION}\n", archive.extractfile(f"{chart}/Chart.yaml").read().decode())
        with tarfile.open(charts[0]) as archive:
            self.assertIn(f"repository: {REPOSITORY}\n", archive.extractfile(f"{CHARTS[0]}/values.yaml").read().decode())
            crd = archive.extractfile(f"{CHARTS[0]}/files/redisclusters.guccho.io.yaml").read()
        self.assertIn(b"kind: CustomResourceDefinition", crd)
