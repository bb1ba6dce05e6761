"""Volumes of the test cluster, which tests of persistence build on: they keep data over a pod's end, grow, and go."""

from e2e.lib.case import Case
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until
from e2e.lib.pods import sleeper
from integration.lib.marks import extended


@extended
class Storage(Case):
    def test_a_volume_keeps_its_data_grows_and_goes_with_its_claim(self) -> None:
        claim: Object = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "data"},
                         "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": "local",
                                  "resources": {"requests": {"storage": "1Gi"}}}}
        self.apply(claim)
        first = self.using_the_claim("first")
        self.kubernetes.execute(first, "sh", "-c", "echo kept >/data/file")
        self.kubectl("delete", "pod", "first", "--namespace", self.namespace)
        second = self.using_the_claim("second")
        self.assertEqual(self.kubernetes.execute(second, "cat", "/data/file"), "kept\n")

        claim["spec"]["resources"]["requests"]["storage"] = "2Gi"
        self.apply(claim)
        until(lambda: self.claim()["status"]["capacity"]["storage"] == "2Gi", 30, "the claim has grown")
        volume = self.claim()["spec"]["volumeName"]
        self.kubectl("delete", "pod/second", "persistentvolumeclaim/data", "--namespace", self.namespace)
        until(lambda: volume not in self.kubectl("get", "persistentvolumes"), 30, "the volume is gone")

    def claim(self) -> Object:
        return self.kubectl.get("persistentvolumeclaim", "data", "--namespace", self.namespace)

    def using_the_claim(self, name: str) -> Object:
        pod = sleeper(name)
        pod["spec"]["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]
        self.apply(pod)
        return self.wait_pod_ready(name)
