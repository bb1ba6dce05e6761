"""The manual's chapter on the archive, on a real S3 server: the ways back from a FLUSHALL."""

import os
import re
import tempfile
import time
from unittest import mock

from e2e.cluster.test_backups import BackupCase
from e2e.lib.kubernetes import until
from e2e.lib.manual import chapter, type_lines, typed_lines
from integration.lib.s3 import KEYS

COUNT = 500


class Archive(BackupCase):
    def fill(self, prefix: str) -> None:
        self.cli("demo", "mset", *(word for n in range(1, COUNT + 1) for word in (f"{prefix}:{n}", n)))

    def wait_archived(self) -> None:
        """Waits for a stored checkpoint that has all writes so far."""
        written = time.monotonic()

        def is_stored() -> bool:
            waited = time.monotonic() - written
            info = self.kubernetes.execute(self.pod("demo-0-0"), "guccho-cli", "info", "guccho")
            age = re.search(r"archive_checkpoint_age_seconds:([\d.]+)", info)
            return age is not None and float(age[1]) + 1 < waited
        until(is_stored, 60, "a later checkpoint is stored")

    def test_its_lines_undo_a_flushall(self) -> None:
        setup, recovery = chapter("backups.md", "The continuous archive").split("\n### Find the moment\n")
        recovery, rewind = recovery.split("\n### The whole cluster, in place\n")
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-key-"))
        self.enterContext(mock.patch.dict(os.environ, ENDPOINT=self.s3.endpoint, KEY_FILE=f"{folder}/key"))
        self.put_keys(**KEYS)
        self.make("demo", primaries=2, replicasPerPrimary=0)
        self.fill("in-base")
        self.assertIn("archive: current", type_lines(self, typed_lines(setup)))

        self.fill("cart")
        self.assertEqual(self.cli("demo", "dbsize"), str(2 * COUNT))
        self.wait_archived()
        self.assertEqual(self.cli("demo", "flushall"), "OK")
        self.cli("demo", "set", "cart:1", "newer")
        self.wait_archived()

        output = type_lines(self, typed_lines(recovery))
        self.assertIn(f"FLUSHALL between {self.status('earlier')['restore']['checkpoint']}", output)
        carts, values = [f"cart:{n}" for n in range(1, COUNT + 1)], [str(n) for n in range(1, COUNT + 1)]
        self.assertEqual(self.cli("earlier", "mget", *carts).split(), values)
        self.assertEqual(self.cli("demo", "mget", *carts).split(), ["newer", *values[1:]])
        self.assertEqual([self.cli(name, "dbsize") for name in ("earlier", "demo")], [str(2 * COUNT), str(COUNT)])
        self.assertIsNone(self.condition("ArchiveFailing", "demo"))

        before = self.status("earlier")["restore"]["checkpoint"]
        with mock.patch.dict(os.environ, BEFORE=before):
            self.assertIn(f"has {COUNT} keys", type_lines(self, typed_lines(rewind)))
        self.assertEqual((self.cli("demo", "dbsize"), self.cli("demo", "get", "cart:1")), (str(2 * COUNT), "1"))
        self.wait_archived()
        self.assertEqual((self.condition("DataLost", "demo") or {}).get("status"), "False")
        self.assertLess(self.status("demo")["archive"]["windows"][0]["from"], before)

        self.patch("demo", backup=None)
        until(lambda: not self.kubectl.items("jobs", "--namespace", self.namespace), 60, "no Job is left")
        self.assertIn("is good", type_lines(self, ["kubectl delete rdc/demo", "kubectl guccho backup demo --verify"]))
