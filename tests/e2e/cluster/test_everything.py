"""One cluster has TLS, a user, volumes, `acknowledge replica`, backups, a standby and transactions over its primaries. It goes
through a rollout, a drain, scaling and a rotation, and its clients get no error."""

import contextlib

from e2e.kubernetes.instance import BOX_ADDRESS
from e2e.lib import dns
from e2e.lib.clusters import REQUESTS, ClusterCase
from e2e.lib.dialer import Dialer
from e2e.lib.kubernetes import ready, until
from e2e.lib.load import ClusterLoad, Load
from e2e.lib.payments import ACCOUNTS, COUNTER, Payments
from integration.lib.marks import extended
from integration.lib.s3 import KEYS, RealS3

RUNS_ALONE = True  # it drains a machine
NODES = "guccho.io/cluster=shop"
GRACE_SECONDS = 15


@extended
class Everything(ClusterCase):
    def add(self, kind: str, name: str, **spec: object) -> None:
        self.apply({"apiVersion": "guccho.io/v1", "kind": kind, "metadata": {"name": name}, "spec": spec})

    def setUp(self) -> None:
        super().setUp()
        with self.kubernetes.network():
            s3 = RealS3(BOX_ADDRESS, tuple(self.kubernetes.command()))
        self.addCleanup(s3.remove)
        self.apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s3-keys"}, "stringData": KEYS})
        self.add("RedisBackupStore", "s3", s3={"endpoint": s3.endpoint, "bucket": "backups", "secretName": "s3-keys"})
        self.add("RedisUser", "app", clusterName="shop", rules="~* +@read +@write +@connection +@transaction -@dangerous")
        self.make(primaries=2, tls={}, durability={"acknowledge": "replica"}, rotationGraceSeconds=GRACE_SECONDS,
                  resources={**REQUESTS, "limits": {"memory": "256Mi"}},
                  persistence={"mode": "log", "storage": {"size": "1Gi", "storageClassName": "local"}},
                  backup={"storeName": "s3", "schedules": [{"name": "often", "cron": "* * * * *", "keep": 20}]})
        self.kubectl("wait", "--for=condition=Ready", "redisuser/app", "--timeout=60s", "--namespace", self.namespace)
        self.wait_settled(4)
        self.host, self.dial = f"shop.{self.namespace}.svc", Dialer("", "app")
        self.read_login()
        self.make("standby", primaries=1,
                  follow={"address": f"{self.host}:6379", "secretName": "shop-app", "tls": {"caSecretName": "shop-app"}})

    def read_login(self) -> None:
        """As an application does that watches its Secret."""
        secret = self.secret("shop-user-app")
        self.dial.password, self.dial.authorities = secret["password"], secret["ca.crt"]

    def cli(self, name: str, *words: str) -> list[str]:
        return self.kubernetes.execute(self.pod(f"{name}-0-0"), "guccho-cli", "-p", "6380", *words).splitlines()

    def payments_in(self, name: str) -> int:
        """Of a copy that nobody writes to. It must have no half of a payment."""
        count, *balances = self.cli(name, "mget", COUNTER, *ACCOUNTS)
        self.assertEqual(sum(int(balance or 0) for balance in balances), 0, name)
        return int(count or 0)

    def roll_out(self) -> None:
        """Meanwhile DNS must lead to each primary, although somebody keeps all names in its cache."""
        old = {pod["metadata"]["uid"] for pod in self.pods(NODES)}

        def has_ended() -> bool:
            primaries = {f"shop-{node['shard']}-{node['ordinal']}" for node in self.status()["nodes"] if node.get("slots")}
            pods = self.pods(NODES)
            for pod in pods:
                name, address = pod["metadata"]["name"], None
                with self.kubernetes.network(), contextlib.suppress(OSError):
                    address = dns.resolve(f"{name}.shop-nodes.{self.namespace}.svc")
                if name in primaries and pod["metadata"]["uid"] not in old:
                    self.assertEqual(address, pod["status"]["podIP"], name)
            return not old & {pod["metadata"]["uid"] for pod in pods}
        self.patch(config={"databases": 4})
        until(has_ended, 300, "every pod is replaced")
        self.wait_settled(4)

    def drain(self) -> None:
        """The evicted pods wait for their volumes, which are on that machine."""
        machine = self.node("primary")["spec"]["nodeName"]
        self.addCleanup(self.kubernetes.uncordon, machine)
        # The clients' pod has no controller that would make it again.
        self.kubectl("drain", machine, "--delete-emptydir-data", "--timeout=100s", "--pod-selector=app.kubernetes.io/name")
        self.assertNotIn(machine, [pod["spec"].get("nodeName") for pod in self.pods(NODES)])
        self.kubernetes.uncordon(machine)
        until(lambda: all(map(ready, self.pods(NODES))), 120, "the evicted pods are back")
        self.wait_settled(4)
        self.wait_settled(2, "standby")

    def scale_out_and_in(self) -> None:
        for primaries in (3, 2):
            self.scale(primaries)
            self.wait_settled(2 * primaries, seconds=300)

    def rotate(self) -> None:
        password, authority = self.dial.password, self.dial.authorities
        self.kubectl("annotate", "rdc/shop", "guccho.io/rotate-authority=1", "guccho.io/rotate-password=1", "--namespace",
                     self.namespace)
        self.kubectl("annotate", "redisuser/app", "guccho.io/rotate-password=1", "--namespace", self.namespace)

        def has_ended() -> bool:
            self.read_login()
            return self.dial.password != password and authority not in self.dial.authorities
        until(has_ended, 180, "the old password and the old authority have ended")
        self.wait_settled(4)

    def back_up(self, name: str) -> None:
        self.add("RedisBackup", name, clusterName="shop", storeName="s3")
        self.kubectl.until(lambda backup: backup["status"]["phase"] == "Completed", 180, f"the backup {name} is made",
                           "redisbackup", name, "--namespace", self.namespace)

    def wait_standby_has(self, count: int) -> None:
        until(lambda: int(self.cli("standby", "get", COUNTER)[0]) >= count, 180, f"the standby has {count} payments", every=2)

    def test_a_rollout_a_drain_scaling_and_a_rotation(self) -> None:
        client = self.client()
        loads = [kind(self.kubernetes, client, self.host, self.dial, 1) for kind in (Load, ClusterLoad)]
        for load in loads:
            load.replicated = 0
        with loads[0], loads[1], Payments(self.kubernetes, client, self.host, self.dial) as payments:
            for change in (self.roll_out, self.drain, self.scale_out_and_in, self.rotate):
                change()
                payments.goes_on()
                for load in loads:
                    load.goes_on(60)
                    self.expect_right(load)
                self.assertEqual(payments.errors[:20], [], change.__name__)
                self.wait_standby_has(payments.count)
            before = payments.count
            self.back_up("last")
            payments.goes_on()
        for load in loads:
            self.expect_right(load)
        self.assertEqual(payments.errors[:20], [])
        self.wait_condition("DataLost", status="False", seconds=1)
        backups = self.kubectl.items("redisbackups", "--namespace", self.namespace)
        self.assertEqual([each["status"] for each in backups if each.get("status", {}).get("phase") == "Failed"], [])

        self.assertIn("standby", self.wait_condition("Ready", "standby")["message"])
        self.patch("standby", follow=None)
        self.make("restored", primaries=1, replicasPerPrimary=0, bootstrap={"restore": {"storeName": "s3", "cluster": "shop"}})
        until(lambda: self.status("standby")["follow"] == {"phase": "TakenOver", "complete": True}, 120, "the standby cuts over")
        self.assertEqual(self.payments_in("standby"), payments.count)
        self.assertGreaterEqual(self.payments_in("restored"), before)
