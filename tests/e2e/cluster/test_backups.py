"""Backups on a real S3 server, restores and standbys."""

import os
from typing import Any
from unittest import mock

from e2e.kubernetes.instance import BOX_ADDRESS
from e2e.lib.clusters import ClusterCase
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until
from e2e.lib.manual import follow
from integration.lib.s3 import KEYS, RealS3

KEY_COUNT = 20_000
FILL = "for n = 1, ARGV[1] do redis.call('set', 'key:' .. n, n) end"


def resource(kind: str, name: str, **spec: object) -> Object:
    return {"apiVersion": "guccho.io/v1", "kind": kind, "metadata": {"name": name}, "spec": spec}


class BackupCase(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        with self.kubernetes.network():
            self.s3 = RealS3(BOX_ADDRESS, tuple(self.kubernetes.command()))
        self.addCleanup(self.s3.remove)

    def cli(self, name: str, *words: object) -> str:
        return self.kubernetes.execute(self.pod(f"{name}-0-0"), "guccho-cli", "-p", "6380", *map(str, words)).strip()

    def backups(self, phase: str | None = None) -> list[Object]:
        return [each for each in self.kubectl.items("redisbackups", "--namespace", self.namespace)
                if phase in (None, each.get("status", {}).get("phase"))]

    def put_keys(self, **keys: str) -> None:
        self.apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s3-keys"}, "stringData": keys})


class Disaster(BackupCase):
    def apply_manifest(self, endpoint: str, **spec: Any) -> None:
        self.put_keys(**KEYS)
        self.apply(resource("RedisBackupStore", "s3", s3={"endpoint": endpoint, "bucket": "backups", "secretName": "s3-keys"}),
                   self.resource(backup={"storeName": "s3", "schedules": [{"name": "often", "cron": "* * * * *", "keep": 1}]},
                                 bootstrap={"restore": {"storeName": "s3", "ifMissing": "StartEmpty"}}, **spec))

    def test_the_namespace_is_deleted_and_the_manifest_brings_every_key_back(self) -> None:
        self.apply_manifest(self.s3.endpoint, primaries=1)
        self.wait_condition("Ready", seconds=180)
        self.assertEqual(self.status()["restore"], {"phase": "StartedEmpty", "asked": mock.ANY})
        self.cli("shop", "eval", FILL, 0, KEY_COUNT)
        with self.load() as load:
            # The first may be from before the keys.
            first = until(lambda: self.backups("Completed"), 180, "a scheduled backup")[0]["status"]["id"]
            # The schedule goes while its next backup runs, which still prunes the first one.
            until(lambda: any(each.get("status", {}).get("id") != first for each in self.backups()), 180, "the next one")
            self.patch(backup={"schedules": None})
            until(lambda: [each.get("status", {}).get("phase") for each in self.backups()] == ["Completed"], 180,
                  "the older object has gone with its files")
        self.expect_right(load)
        newest = self.backups()[0]["status"]
        self.assertNotEqual(newest["id"], first)
        until(lambda: self.status()["backup"]["lastID"] == newest["id"], 60, "the status names the newest backup")
        self.assertGreater(newest["keys"], KEY_COUNT)

        namespace = self.kubectl.get("namespace", self.namespace)["metadata"]
        self.kubectl("delete", "namespace", self.namespace, "--wait=false")
        until(lambda: self.kubectl.attempt("get", "namespace", self.namespace).returncode != 0, 180, "the namespace is gone")
        self.kubectl.apply({"apiVersion": "v1", "kind": "Namespace",
                            "metadata": {key: namespace[key] for key in ("name", "labels")}})

        spec = {"primaries": 3, "replicasPerPrimary": 0, "tls": {}}
        self.apply_manifest(f"http://{BOX_ADDRESS}:1", **spec)
        self.assertIn("s3://backups/", self.wait_condition("RestoreFailing", seconds=240)["message"])
        self.assertEqual(self.wait_condition("Ready", status="False")["reason"], "Restoring")
        self.assertRegex(self.cli("shop", "set", "too early", 1), "^LOADING")
        self.apply_manifest(self.s3.endpoint, **spec)
        self.wait_condition("Ready", seconds=180)
        self.assertEqual(self.status()["restore"],
                         {"phase": "Restored", "backup": newest["id"], "keys": newest["keys"], "asked": mock.ANY})
        self.assertEqual(self.cli("shop", "dbsize"), str(newest["keys"]))
        numbers = range(1, KEY_COUNT + 1, 7)
        self.assertEqual(self.cli("shop", "mget", *(f"key:{n}" for n in numbers)).split(), [str(n) for n in numbers])


class Manual(BackupCase):
    def test_its_lines_do_what_it_says(self) -> None:
        self.make("demo", primaries=1, replicasPerPrimary=0)
        self.cli("demo", "eval", FILL, 0, KEY_COUNT)
        with mock.patch.dict(os.environ, KEYS | {"ENDPOINT": self.s3.endpoint, "SOURCE": f"{self.address('demo')}:6380"}):
            output = follow(self, "backups.md", without="The continuous archive")  # test_archive.py types that chapter
        self.assertRegex(output, rf"before-upgrade +demo +Completed +{KEY_COUNT} ")
        self.assertEqual([self.cli(name, "dbsize") for name in ("restored", "standby")], [str(KEY_COUNT)] * 2)
        self.assertEqual(self.status("standby")["follow"], {"phase": "TakenOver", "complete": True})
        until(lambda: self.cli("standby", "set", "own", 1) == "OK", 10, "the standby takes writes")
        self.patch("standby", follow={"address": f"{self.address('demo')}:6380", "secretName": "demo-app"})
        self.wait_condition("FollowRefused", "standby")
        self.assertEqual(self.cli("standby", "incr", "own"), "2")

        self.apply({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "disk"},
                    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}},
                   resource("RedisBackupStore", "disk", volume={"claimName": "disk"}),
                   *(resource("RedisBackup", name, clusterName="restored", storeName="disk", deletionPolicy="Delete")
                     for name in "ab"))
        until(lambda: {"a", "b"} <= {each["metadata"]["name"] for each in self.backups("Completed")}, 120, "both are made")
        for name in "ab":
            self.kubectl("delete", "redisbackup", name, "--namespace", self.namespace)
        kept = self.kubectl.items("events", "--namespace", self.namespace, "--field-selector", "reason=FilesKept")
        self.assertEqual([(each["involvedObject"]["name"], "no good backup" in each["message"]) for each in kept], [("b", True)])
