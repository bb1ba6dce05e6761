"""Backups and restores on an API server. The test plays the Job controller and the kubelet, and runs each Job's real command."""

import base64
import os
import signal
import subprocess
import unittest
from collections.abc import Callable
from typing import Any

from e2e.kubernetes import programs
from e2e.lib.kubectl import Object, until
from e2e.lib.loopback import CLUSTERS, CORE, WAIT_SECONDS, Loopback
from integration.lib.resp import Connection
from integration.lib.server import BINARIES

OURS = "/apis/guccho.io/v1/namespaces/default"
JOBS = "/apis/batch/v1/namespaces/default/jobs"
RUNS: Object = {"running": {}}
FAILED = {"terminated": {"exitCode": 1, "message": '{"error": "Connection refused"}'}}
SILENT_SUCCESS = {"terminated": {"exitCode": 0}}


def config_error(message: str) -> Object:
    return {"waiting": {"reason": "CreateContainerConfigError", "message": message}}


def soon(condition: Callable[[], Any], what: str) -> Any:
    return until(condition, WAIT_SECONDS, what, 0.1)


class Jobs(unittest.TestCase):
    world: Loopback

    @classmethod
    def setUpClass(cls) -> None:
        cls.world = cls.enterClassContext(Loopback())
        cls.world.add_machines(1)
        cls.world.start_operator()
        soon(lambda: cls.add("RedisBackupStore", {"name": "disk"}, volume={"claimName": "disk"}), "the store is made")
        cls.start("shop")
        cls.world.wait_ready("shop")

    @classmethod
    def add(cls, kind: str, metadata: Object, **spec: Any) -> Object:
        return cls.world.call("POST", f"{OURS}/{kind.lower()}s",
                              {"apiVersion": "guccho.io/v1", "kind": kind, "metadata": metadata, "spec": spec})

    @classmethod
    def start(cls, name: str, **spec: Any) -> None:
        cls.world.add_cluster(name, primaries=1, replicasPerPrimary=0, **spec)
        cls.world.start_pods(name, 1)

    def job(self, name: str) -> Object:
        found: Object = soon(lambda: self.world.call("GET", f"{JOBS}/{name}"), f"Job {name} exists")
        return found

    def back_up(self, name: str, cluster: str = "shop", **spec: Any) -> Object:
        """Returns the Job of a new RedisBackup."""
        made = self.add("RedisBackup", {"name": name}, clusterName=cluster, storeName="disk", **spec)
        return self.job(f"{cluster}-backup-{made['metadata']['uid'][:8]}")

    def status(self, backup: str, field: str) -> Object:
        """Waits until the status has this field."""
        path = f"{OURS}/redisbackups/{backup}"
        soon(lambda: field in self.world.call("GET", path).get("status", {}), f"{backup} has {field}")
        return dict(self.world.call("GET", path)["status"])

    def event(self, name: str, reason: str) -> str:
        path = f"{CORE}/events?fieldSelector=involvedObject.name={name},reason={reason}"
        return str(soon(lambda: self.world.call("GET", path)["items"], f"{name} has the event {reason}")[0]["message"])

    def add_pod(self, job: Object, own: Object, sidecar: Object) -> None:
        name, template = job["metadata"]["name"], job["spec"]["template"]
        template["spec"]["containers"].append({"name": "proxy", "image": "proxy"})
        owner = {"apiVersion": "batch/v1", "kind": "Job", "name": name, "uid": job["metadata"]["uid"]}
        template["metadata"].update(name=name, ownerReferences=[owner])
        template["metadata"]["labels"]["job-name"] = name
        self.world.call("POST", f"{CORE}/pods", template)
        self.world.call("PATCH", f"{CORE}/pods/{name}/status", {"status": {"containerStatuses": [
            {"name": "guccho", "state": own}, {"name": "proxy", "state": sidecar}]}})

    def login(self, cluster: str) -> tuple[str, str]:
        """Returns the node's address and its password."""
        return (self.world.call("GET", f"{CORE}/pods/{cluster}-0-0")["status"]["podIP"],
                base64.b64decode(self.world.call("GET", f"{CORE}/secrets/{cluster}-app")["data"]["password"]).decode())

    def mount_secrets(self, job: Object) -> str:
        """Returns the folder that stands for the container's /etc/guccho."""
        root = self.world.folder / job["metadata"]["uid"]
        for volume in (each for each in job["spec"]["template"]["spec"]["volumes"] if "secret" in each):
            data = self.world.call("GET", f"{CORE}/secrets/{volume['secret']['secretName']}")["data"]
            (root / volume["name"]).mkdir(parents=True, exist_ok=True)
            for item in volume["secret"]["items"]:
                (root / volume["name"] / item["path"]).write_bytes(base64.b64decode(data[item["key"]]))
        return str(root)

    def run_command(self, job: Object) -> Object:
        """Returns the state of the container afterwards."""
        cluster, result = job["metadata"]["labels"]["guccho.io/transfer-for"], self.world.folder / "result"
        address, password = self.login(cluster)
        secrets = self.mount_secrets(job)
        words = [word.replace(f"$({cluster.upper()}_SERVICE_HOST)", address).replace("=/backups", f"={self.world.folder}")
                 .replace("/dev/termination-log", str(result)).replace("=/etc/guccho", f"={secrets}")
                 for word in job["spec"]["template"]["spec"]["containers"][0]["args"]]
        done = subprocess.run([f"{BINARIES}/guccho", *words], env=os.environ | {"GUCCHO_PASSWORD": password},
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return {"terminated": {"exitCode": 0, "message": result.read_text()}}

    def complete(self, job: Object) -> None:
        self.add_pod(job, self.run_command(job), RUNS)

    def collect(self, job: Object) -> None:
        """Waits until the operator deletes the Job, and plays the garbage collector."""
        name = job["metadata"]["name"]
        soon(lambda: "deletionTimestamp" in self.job(name)["metadata"], f"{name} is deleted")
        self.world.call("PATCH", f"{JOBS}/{name}", {"metadata": {"finalizers": None}})

    def start_plugin(self, *words: str) -> subprocess.Popen[str]:
        environment = os.environ | {"KUBECONFIG": str(self.world.server.kubeconfig), "PATH": str(programs.folder())}
        process = self.enterContext(subprocess.Popen([f"{BINARIES}/kubectl-guccho", *words], env=environment,
                                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(process.kill)
        return process

    def plugin(self, *words: str) -> tuple[subprocess.Popen[str], str]:
        """Starts `kubectl guccho`, and also returns the name of the object that it waits for."""
        process = self.start_plugin(*words, "--store=disk")
        assert process.stdout is not None
        self.assertRegex(line := process.stdout.readline(), "^waiting for ")
        return process, line.split()[-1]

    def has_job(self, name: str) -> bool:
        return bool(self.world.call("GET", f"{JOBS}?fieldSelector=metadata.name={name}")["items"])

    def test_a_sidecar_neither_fakes_a_success_nor_hides_a_failure(self) -> None:
        for name, sidecar in (("ends", SILENT_SUCCESS), ("stays", RUNS)):
            job = self.back_up(name)
            self.add_pod(job, FAILED, sidecar)
            self.assertEqual(self.status(name, "message")["message"], "Connection refused")
        pods = f"{CORE}/pods?fieldSelector=metadata.name={job['metadata']['name']}"
        soon(lambda: not self.world.call("GET", pods)["items"], "the pod makes way for the next attempt")

    def test_a_success_without_a_result_needs_the_stores_word(self) -> None:
        job = self.back_up("untold")
        self.add_pod(job, SILENT_SUCCESS, RUNS)
        self.collect(job)
        self.complete(self.job(job["metadata"]["name"].replace("backup", "lookup")))
        self.assertIn("the store does not have", self.event("untold", "BackupFailed"))

    def test_an_object_that_comes_back_finds_its_backup(self) -> None:
        job = self.back_up("saved")
        self.assertIn("--from=rediss://[$(SHOP_SERVICE_HOST)]:6379", job["spec"]["template"]["spec"]["containers"][0]["args"])
        self.complete(job)
        before = self.status("saved", "time")
        self.assertIn(before["id"], self.event("shop", "BackupCompleted"))
        self.collect(job)
        saved = self.world.call("GET", f"{OURS}/redisbackups/saved")
        self.world.call("DELETE", f"{OURS}/redisbackups/saved")
        self.add("RedisBackup", {key: saved["metadata"][key] for key in ("name", "annotations")}, **saved["spec"])
        self.complete(self.job(job["metadata"]["name"].replace("backup", "lookup")))
        after = self.status("saved", "time")
        self.assertEqual((after["phase"], after["id"], after["time"]), ("Completed", before["id"], before["time"]))

    def test_the_backup_before_a_loss_stays_until_a_person_lets_it_go(self) -> None:
        self.start("cart")
        self.world.wait_ready("cart")
        address, password = self.login("cart")
        with Connection(6379, address) as connection:
            connection.call("AUTH", password)
            connection.call("SET", "key", 1)
        self.complete(job := self.back_up("good", "cart", series="s", keep=1, deletionPolicy="Delete"))
        self.collect(job)
        unaware = self.back_up("after", "cart", series="s", keep=1)
        self.world.call("PATCH", f"{CLUSTERS}/cart/status", {"status": {"lastLoss": "2026-01-01T00:00:00Z"}})
        self.collect(unaware)
        self.complete(self.job(unaware["metadata"]["name"]))
        files = self.world.folder / "default" / "cart" / self.status("good", "held")["id"]
        self.assertIn(": good.", self.event("cart", "BeforeLoss"))
        self.assertTrue(list(files.glob("*")))
        self.world.call("DELETE", f"{OURS}/redisbackups/good")
        self.complete(self.job(job["metadata"]["name"].replace("backup", "prune")))
        self.assertFalse(list(files.glob("*")))
        soon(lambda: all(each["type"] != "BackupHeld" for each in self.world.status("cart")["conditions"]), "the hold ends")

    def test_a_restored_job_is_replaced_and_an_empty_start_is_an_event(self) -> None:
        self.start("copy", bootstrap={"restore": {"storeName": "disk", "cluster": "shpo", "ifMissing": "StartEmpty"}})
        orphan = self.job("copy-restore")
        self.world.call("PATCH", f"{JOBS}/copy-restore", {"metadata": {"ownerReferences": None}})
        self.collect(orphan)
        self.complete(self.job("copy-restore"))
        self.assertIn("default/shpo", self.event("copy", "StartedEmpty"))

    def test_a_job_fits_a_limit_range_or_quotes_it(self) -> None:
        self.start("large", jobs={"resources": {"limits": {"memory": "2Gi"}}})
        self.world.call("POST", f"{CORE}/limitranges", {"metadata": {"name": "most"},
                                                        "spec": {"limits": [{"type": "Container", "max": {"memory": "512Mi"}}]}})
        self.addCleanup(self.world.call, "DELETE", f"{CORE}/limitranges/most")
        self.back_up("refused", "large")
        self.assertIn("maximum memory", self.status("refused", "message")["message"])
        self.assertEqual(self.back_up("fits")["spec"]["template"]["spec"]["containers"][0]["resources"], {})

    def test_the_archiver_follows_the_restore_outlives_its_pod_and_goes_with_the_field(self) -> None:
        self.start("kept", backup={"storeName": "disk", "archive": {}},
                   bootstrap={"restore": {"storeName": "disk", "at": "latest"}})
        restore = self.job("kept-restore")
        self.assertFalse(self.has_job("kept-archive"))
        result = '{"result": {"outcome": "Restored", "checkpoint": "2026-01-01T00:00:00.123Z"}}'
        self.add_pod(restore, {"terminated": {"exitCode": 0, "message": result}}, RUNS)
        self.assertIn("2026-01-01T00:00:00.123Z", self.event("kept", "Restored"))
        self.add_pod(first := self.job("kept-archive"), FAILED, RUNS)
        self.assertEqual(self.event("kept", "JobFails"), "Connection refused")
        self.assertEqual(self.world.status("kept")["archive"]["phase"], "Starting")
        # No garbage collector runs, so the Job's deletion hangs as it does on a lost machine.
        self.world.call("PATCH", f"{CORE}/pods/kept-archive/status",
                        {"status": {"containerStatuses": [{"name": "guccho", "state": SILENT_SUCCESS}]}})
        soon(lambda: self.job("kept-archive")["metadata"]["uid"] != first["metadata"]["uid"], "it has a successor")
        self.world.call("PATCH", f"{CLUSTERS}/kept", {"spec": {"backup": None}})
        self.collect(first)
        soon(lambda: "archive" not in self.world.status("kept"), "the status has gone")

    def test_the_nodes_tell_whether_the_archive_is_current(self) -> None:
        self.start("told", backup={"storeName": "disk", "archive": {}})
        self.job("told-archive")
        address, password = self.login("told")
        series = "archive." + self.world.call("GET", f"{CLUSTERS}/told")["metadata"]["uid"][:8]
        archiver = ("id", "chain", series, "", "", 0)
        with Connection(6379, address) as connection:
            connection.call("AUTH", password)
            connection.call("CLUSTER", "ARCHIVE", "REPORT", 600_000, *archiver)
            self.assertIn("no checkpoint is known since", self.event("told", "Stale"))
            connection.call("CLUSTER", "ARCHIVE", "REPORT", 0, *archiver)
        soon(lambda: self.world.status("told")["archive"]["phase"] == "Current", "the archive is current")
        self.assertEqual(self.world.status("told")["archive"].keys(), {"phase", "lastCheckpoint"})
        soon(lambda: all(each["reason"] != "Stale" for each in self.world.status("told")["conditions"]), "the condition ends")

    def test_the_plugin_waits_for_its_backup(self) -> None:
        self.start("asked")
        process, name = self.plugin("backup", "asked")
        backup = self.status(name, "id")["id"]
        self.complete(self.job(f"asked-backup-{backup[-8:]}"))
        self.assertEqual(process.wait(WAIT_SECONDS), 0)
        self.assertIn(f"the backup {backup} has 0 keys", process.communicate()[0])

    def test_the_plugin_exits_as_its_restore_does_and_leaves_no_job(self) -> None:
        process, name = self.plugin("restore", "shop", "--match=cart:*")
        self.assertIn("activeDeadlineSeconds", self.job(name)["spec"])
        self.add_pod(self.job(name), RUNS, RUNS)
        soon(lambda: "activeDeadlineSeconds" not in self.job(name)["spec"], "a restore that has started may take long")
        self.world.call("PATCH", f"{CORE}/pods/{name}/status",
                        {"status": {"containerStatuses": [{"name": "guccho", "state": {"terminated": {"exitCode": 2}}}]}})
        self.assertEqual((process.wait(WAIT_SECONDS), self.has_job(name)), (2, False))

        process, name = self.plugin("restore", "shop", "--db=0", "--overwrite")
        process.send_signal(signal.SIGINT)
        self.assertEqual((process.wait(WAIT_SECONDS), self.has_job(name)), (1, False))

    def test_the_plugin_gives_up_only_on_an_error_that_lasts(self) -> None:
        lasting, name = self.plugin("restore", "shop", "--match=a")
        self.add_pod(self.job(name), config_error('secret "login" not found'), RUNS)

        passing, other = self.plugin("restore", "shop", "--match=b")
        self.add_pod(self.job(other), config_error("failed to sync secret cache: timed out waiting for the condition"), RUNS)
        assert passing.stdout is not None
        self.assertIn("has not started yet: failed to sync secret cache", passing.stdout.readline())
        self.world.call("PATCH", f"{CORE}/pods/{other}/status",
                        {"status": {"containerStatuses": [{"name": "guccho", "state": SILENT_SUCCESS}]}})
        self.assertEqual(passing.wait(WAIT_SECONDS), 0)

        self.assertEqual((lasting.wait(90), self.has_job(name)), (1, False))
        self.assertIn('cannot start: secret "login" not found', lasting.communicate()[0])

    def test_the_plugin_starts_no_job_for_nodes_that_hibernate(self) -> None:
        self.world.add_cluster("asleep", primaries=1, hibernate=True, backup={"storeName": "disk"},
                               persistence={"mode": "log", "storage": {"size": "1Gi"}})
        soon(lambda: self.world.status("asleep").get("phase") == "Hibernated", "it hibernates")
        for words in (["recover"], ["backup"], ["restore", "--match=a"], ["rewind", "--at=2026-01-01T00:00:00Z"]):
            process = self.start_plugin(words[0], "asleep", *words[1:])
            self.assertIn("Wake it first: kubectl -n default patch rdc/asleep", process.communicate(timeout=WAIT_SECONDS)[0])
            self.assertEqual(process.returncode, 1)
        listing, _ = self.plugin("backup", "asleep", "--list")
        listing.send_signal(signal.SIGINT)
        listing.wait(WAIT_SECONDS)

        self.world.call("PATCH", f"{CLUSTERS}/asleep", {"spec": {"hibernate": False}})
        self.assertIn("asleep is waking up", self.start_plugin("recover", "asleep").communicate(timeout=WAIT_SECONDS)[0])
