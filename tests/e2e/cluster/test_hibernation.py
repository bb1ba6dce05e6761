"""A cluster hibernates and wakes with all its keys, also when one pod comes back late."""

import time

from e2e.cluster.test_persistence import STORAGE
from e2e.lib.clusters import ClusterCase
from e2e.lib.kubectl import Refused
from e2e.lib.kubernetes import until

KEYS = 300


class Hibernation(ClusterCase):
    def names(self, kinds: str) -> list[str]:
        return self.kubectl("get", kinds, "--namespace", self.namespace, "--output=name").split()

    def ask(self, *command: str) -> str:
        return self.kubernetes.execute(self.pod("shop-0-0"), "guccho-cli", "-p", "6380", *command).strip()

    def test_it_is_refused_without_persistence(self) -> None:
        with self.assertRaisesRegex(Refused, "spec.hibernate.*the keys would end with the pods"):
            self.apply(self.resource(primaries=1, hibernate=True, persistence={"mode": "none"}))

    def test_all_pods_stop_and_every_key_comes_back(self) -> None:
        self.apply({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "disk"},
                    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}},
                   {"apiVersion": "guccho.io/v1", "kind": "RedisBackupStore", "metadata": {"name": "disk"},
                    "spec": {"volume": {"claimName": "disk"}}})
        self.make(primaries=3, persistence={"mode": "snapshot", "storage": STORAGE},
                  backup={"storeName": "disk", "archive": {}, "schedules": [{"name": "yearly", "cron": "0 0 1 1 *", "keep": 1}]})
        self.wait_settled(6)
        until(lambda: self.status()["archive"]["phase"] == "Current", 120, "the archive is current")
        self.ask("mset", *(word for n in range(KEYS) for word in (f"key:{n}", str(n))))
        kept = self.names("pvc,secrets,services")

        self.patch(hibernate=True)
        self.wait_condition("Hibernated")
        until(lambda: not self.pods(), 60, "the archiver has ended too")
        status = self.status()
        self.assertEqual((status["phase"], status.get("backup", {}).get("due")), ("Hibernated", None))
        self.assertEqual({each["type"] for each in status["conditions"] if each["status"] == "True"},
                         {"ClusterFormed", "Hibernated"})
        self.assertEqual(self.names("pvc,secrets,services"), kept)

        # A quota lets all pods start but one, for many node timeouts.
        self.apply({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "five"}, "spec": {"hard": {"pods": 5}}})
        self.patch(hibernate=False)
        until(lambda: len(self.pods()) == 5, 60, "five pods exist")
        time.sleep(20)
        self.assertEqual(self.status()["hibernation"]["state"], "Waking")
        self.kubectl("delete", "quota", "five", "--namespace", self.namespace)
        self.wait_settled(6)
        self.assertEqual(self.ask("mget", *(f"key:{n}" for n in range(KEYS))).split(), [str(n) for n in range(KEYS)])
        self.assertEqual(self.ask("config", "get", "cluster-replica-no-failover").split()[-1], "no")
        self.wait_condition("DataLost", status="False", seconds=1)
        until(lambda: self.status()["archive"]["phase"] == "Current", 120, "the archive goes on")
