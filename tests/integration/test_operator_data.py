"""The operator and the data of real nodes: a loss during a first sync, and limits below the data."""

import os
import shutil
import signal

from integration.lib import resp
from integration.lib.local import running
from integration.lib.marks import slow
from integration.lib.wait import until
from integration.test_operator import OperatorCase
from integration.test_operator_recovery import stopped

KEYS = 300
VALUE = "x" * 10_000


class DataCase(OperatorCase):
    def filled(self, **spec):
        cluster = self.local(1, 1, **spec).up().wait_settled()
        with resp.Connection(cluster.node("0-0").port) as client:
            self.assertEqual(client.pipeline([("SET", n, VALUE) for n in range(KEYS)]), ["OK"] * KEYS)
        return cluster

    def said(self, cluster, name):
        """The message of a condition, once it is true."""
        until(lambda: cluster.condition(name) == "True", 30, name + " is true")
        return cluster.status()["conditions"][name]["message"]


class FirstSync(DataCase):
    def test_a_primary_that_ends_in_it_is_not_replaced_and_the_loss_is_told(self):
        cluster = self.filled(persistence={"mode": "none"})
        primary, old = cluster.node("0-0"), cluster.node("0-1")
        # The next replica is refused its sync.
        self.assertEqual(primary.call("ACL", "SETUSER", "default", "-psync"), "OK")
        with stopped(cluster.supervisors()["0-1"][0]):
            os.kill(old.pid, signal.SIGKILL)
            until(lambda: not running(old.pid), 10, "the replica is dead")
            data = os.path.join(cluster.state, "nodes", "0-1", "data")
            for name in os.listdir(data):
                path = os.path.join(data, name)
                shutil.rmtree(path) if os.path.isdir(path) else os.remove(path)
        until(lambda: cluster.node("0-1").id not in (None, old.id) and cluster.node("0-1").role == "replica", 30,
              "a new node follows")
        cluster.run("kill", "0-0")
        until(lambda: any(" DataLost: " in line for line in cluster.events()), 30, "the loss is told")
        told = next(line for line in cluster.events() if " DataLost: " in line)
        self.assertRegex(told, rf"Shard 0 at 20\S+Z: 0-0 .* It had {KEYS} keys at the last look, and went on with 0\.")
        self.assertEqual((cluster.node("0-0").role, cluster.node("0-1").role), ("primary", "replica"))


class DeletedDirectory(DataCase):
    @slow
    def test_the_operator_names_the_process_that_is_left(self):
        cluster = self.local(3, 1).up().wait_settled()
        old, (supervisor, _) = cluster.node("2-1"), cluster.supervisors()["2-1"]
        try:
            os.rename(os.path.join(cluster.state, "nodes", "2-1"), os.path.join(cluster.state, "deleted"))
            until(lambda: any(f"`kill {supervisor}`" in line for line in cluster.events()), 30, "the cause is told")
            self.assertTrue(running(old.pid))
        finally:
            os.kill(supervisor, signal.SIGTERM)
        until(lambda: not running(old.pid), 30, "the old node has ended")
        cluster.wait_settled(90)
        self.assertNotEqual(cluster.node("2-1").id, old.id)


class FullMemory(DataCase):
    def test_it_is_a_condition_until_the_cluster_is_a_cache(self):
        cluster = self.local(1, 1, config={"maxmemory": "4mb"}).up().wait_settled()
        self.assertEqual(cluster.status()["dataSafety"], "Safe")
        self.assertNotIn("MemoryFull", cluster.status()["conditions"])
        with resp.Connection(cluster.node("0-0").port) as client:
            self.assertIn("OOM", str(client.pipeline([("SET", n, VALUE) for n in range(500)])[-1]))
        until(lambda: any(" NoRoomForWrites: " in line for line in cluster.events()), 30, "an event says so")
        self.assertIn("shard 0 (0-0)", self.said(cluster, "MemoryFull"))

        cluster.kill_operator()
        cluster.write(config={"maxmemory": "4mb", "maxmemory-policy": "volatile-lru"})
        cluster.up()
        until(lambda: cluster.node("0-0").call("CONFIG", "GET", "maxmemory-policy")[1] == b"volatile-lru", 30, "it may evict")
        self.assertEqual(cluster.condition("MemoryFull"), "True", "no key has an expiry")
        with resp.Connection(cluster.node("0-0").port) as client:
            client.pipeline([("EXPIRE", n, 3600) for n in range(500)])
            self.assertEqual(client.pipeline([("SET", f"more{n}", VALUE, "EX", 3600) for n in range(100)]), ["OK"] * 100)
        self.assertNotIn("MemoryFull", cluster.status()["conditions"])


class LowerMaxmemory(DataCase):
    @slow
    def test_is_refused_until_the_cluster_is_a_cache(self):
        cluster = self.filled()
        runs = {node.incarnation for node in cluster.nodes()}
        cluster.kill_operator()
        cluster.write(config={"maxmemory": "2mb"})
        cluster.up()
        self.assertRegex(self.said(cluster, "RolloutBlocked"), r"holds \d\.\d MiB\. .* room for 2\.0 MiB")
        self.assertEqual({node.incarnation for node in cluster.nodes()}, runs)
        self.assertEqual(cluster.node("0-0").call("DBSIZE"), KEYS)

        cluster.kill_operator()
        cluster.write(config={"maxmemory": "2mb", "maxmemory-policy": "allkeys-lru"})
        cluster.up()
        until(lambda: cluster.node("0-0").call("DBSIZE") < KEYS, 60, "the cache evicts")
        cluster.wait_settled()
        self.assertEqual({node.incarnation for node in cluster.nodes()}, runs)

        # A limit restarts the nodes, so the cache shrinks first.
        cluster.kill_operator()
        cluster.write(config={"maxmemory-policy": "allkeys-lru"}, resources={"limits": {"memory": "2Mi"}})
        cluster.up()
        until(lambda: not runs & {node.incarnation for node in cluster.nodes()}, 60, "both nodes are restarted")
        cluster.wait_settled()
        steps = [line for line in cluster.events() if " SetMaxmemory: " in line or " Restart: " in line]
        self.assertIn(" SetMaxmemory: ", steps[0])
        self.assertTrue(100 < cluster.node("0-0").call("DBSIZE") < KEYS)
        self.assertEqual(cluster.condition("DataLost"), "False")
