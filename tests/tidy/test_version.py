"""version.txt is the one place of the release number."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from integration.lib.server import ROOT, VERSION

COPIES = ["deploy/helm/guccho-operator/Chart.yaml", "deploy/helm/redis-cluster/Chart.yaml", "deploy/manifests/operator.yaml"]


def texts(root):
    return [Path(root, name).read_text() for name in ["version.txt", *COPIES]]


class Version(unittest.TestCase):
    def setUp(self):
        self.copy = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-version-")))
        for name in ["dev", "version.txt", *COPIES]:
            (self.copy / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(Path(ROOT, name), self.copy / name)

    def dev_version(self, *words):
        return subprocess.run([self.copy / "dev", "version", *words], capture_output=True, text=True, check=False)

    def test_the_copies_are_up_to_date(self):
        self.assertEqual(self.dev_version().stdout, f"{VERSION}\n")
        self.assertEqual(texts(self.copy), texts(ROOT), "./dev version brings them up to date")

    def test_a_new_number_replaces_every_copy(self):
        self.dev_version("71.82.93")
        self.assertEqual(texts(self.copy), [text.replace(VERSION, "71.82.93") for text in texts(ROOT)])

    def test_a_wrong_number_changes_nothing(self):
        for wrong in ("1.2", "v1.2.3", "1.2.3-rc1", "01.2.3", "1.2.3#"):
            self.assertIn(f"'{wrong}' is not three numbers", self.dev_version(wrong).stderr)
        self.assertEqual(texts(self.copy), texts(ROOT))

    def test_the_changelog_begins_with_it(self):
        self.assertEqual(re.findall(r"(?m)^## (\S+)", Path(ROOT, "CHANGELOG.md").read_text())[0], VERSION)
