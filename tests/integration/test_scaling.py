"""Other numbers of primaries: slots move between real nodes while clients read and write, and no value is lost."""

import os
import signal
import time

from integration.lib.background import Background
from integration.lib.case import Case
from integration.lib.local import LocalCluster
from integration.lib.marks import slow
from integration.lib.resp import Connection, ReplyError
from integration.lib.slots import slot_of
from integration.lib.wait import until

KEYS = 400  # of each client
CLIENTS = 3
SCALE_SECONDS = 180
SLOWLY = {"bytesPerSecond": "40k"}  # so that the few keys of a test take a while to move


class Port:
    """What Background connects to."""

    def __init__(self, port):
        self._port = port

    def connect(self):
        return Connection(self._port, timeout=20.0)


class CheckedLoad(Background):
    """Each client writes its own keys over and over through a router port, and reads another one back each time."""

    def __init__(self, port, clients=CLIENTS):
        self.written = [{} for _ in range(clients)]
        super().__init__(Port(port), clients)

    def work(self, connection, client, turn):
        mine = self.written[client]
        key = f"{client}:{turn % KEYS}"
        try:
            reply = connection.call("SET", key, str(turn))
            if reply != "OK":
                self.problems.append(f"SET {key}: {reply}")
            mine[key] = str(turn)
        except ReplyError as error:
            if not str(error).startswith("UNCERTAIN "):
                raise
            # The write was in flight when its primary died.
            found = connection.call("GET", key)
            found = found.decode() if found is not None else None
            if found not in (str(turn), mine.get(key)):
                self.problems.append(f"GET {key}: {found}, neither {turn} nor {mine.get(key)}")
            mine[key] = found
        other = f"{client}:{turn * 7 % KEYS}"
        found = connection.call("GET", other)
        found = found.decode() if found is not None else None
        if found != mine.get(other):
            self.problems.append(f"GET {other}: {found}, not {mine.get(other)}")

    def missing(self, port):
        """The keys whose value is not the last one written."""
        with Port(port).connect() as connection:
            wrong = []
            for mine in self.written:
                for key, value in mine.items():
                    found = connection.call("GET", key)
                    if found is None or found.decode() != value:
                        wrong.append((key, value, found))
            return wrong


class Scaling(Case):
    def local(self, most_primaries, replicas, **spec):
        """A cluster with room for as many primaries."""
        cluster = LocalCluster(most_primaries, replicas, **spec)
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        return cluster

    def describe(self):
        return "\n".join(started.describe() for started in self._started)

    def scale(self, cluster, primaries):
        cluster.run("scale", "--primaries", str(primaries))
        cluster.spec["primaries"] = primaries

    def slots_in(self, cluster, shard):
        return sum(node.slot_count() for node in cluster.nodes() if node.place.startswith(f"{shard}-"))

    def check_even(self, cluster):
        counts = [node.slot_count() for node in cluster.nodes() if node.slots]
        self.assertLessEqual(max(counts) - min(counts), 1, counts)

    @slow
    def test_a_forgotten_node_with_keys_set_aside_can_be_reached_again(self):
        cluster = self.local(2, 1)
        cluster.up().wait_settled()
        folder = os.path.join(cluster.state, "nodes/1-1/data/set-aside")
        os.mkdir(folder)
        with open(os.path.join(folder, "copy-1.rdb"), "wb") as file:
            file.write(b"REDIS0010\xff" + bytes(8))
        leaving = cluster.node("1-1")
        leaving.call("CLUSTER", "SETASIDE", "LIST")
        self.scale(cluster, 1)
        until(lambda: cluster.status()["conditions"].get("ScaleInBlocked", {}).get("reason") == "KeysSetAside", SCALE_SECONDS,
              "the scale-in waits")
        # The operator does this too if the file comes a moment later.
        cluster.kill_operator()
        for node in cluster.nodes():
            if node.place.startswith("0-"):
                until(lambda node=node: node.call("CLUSTER", "FORGET", leaving.id), 30, f"{node} forgets it")
        self.assertNotEqual(cluster.run("recover", "--discard", "copy-1.rdb", check=False).returncode, 0)
        cluster.up(file=False)
        until(lambda: "removed" in cluster.run("recover", "--discard", "copy-1.rdb", check=False).stdout, SCALE_SECONDS,
              "the file is discarded")
        cluster.wait_settled(SCALE_SECONDS)

    @slow
    def test_out_in_and_taken_back_under_load(self):
        cluster = self.local(5, 1, slotMoves=SLOWLY)
        cluster.write(primaries=3)
        cluster.up().wait_settled()
        port = cluster.node("0-0").router_port
        with CheckedLoad(port) as load:
            cluster.kill_operator()
            self.scale(cluster, 5)
            self.assertGreater(cluster.status()["moves"]["slotsTotal"], 6000)
            cluster.up(file=False).wait_settled(SCALE_SECONDS)
            self.check_even(cluster)

            # Taken back half-way, and by an operator that knows nothing of it.
            self.scale(cluster, 3)
            until(lambda: self.slots_in(cluster, 4) < 3276, 60, "some slots have left")
            cluster.kill_operator()
            self.scale(cluster, 5)
            cluster.up(file=False).wait_settled(SCALE_SECONDS)
            self.check_even(cluster)

            self.scale(cluster, 3)
            cluster.wait_settled(SCALE_SECONDS)
            self.check_even(cluster)
        self.assertEqual(load.problems[:5], [])
        self.assertEqual(load.missing(port)[:5], [])
        self.assertEqual(sorted(os.listdir(os.path.join(cluster.state, "nodes"))),
                         ["0-0", "0-1", "1-0", "1-1", "2-0", "2-1"], "what was removed left nothing behind")

    @slow
    def test_a_primary_dies_while_its_slots_move(self):
        cluster = self.local(4, 1, slotMoves=SLOWLY)
        cluster.write(primaries=3)
        cluster.up().wait_settled()
        port = cluster.node("0-0").router_port
        with CheckedLoad(port) as load:
            self.scale(cluster, 4)
            until(lambda: self.slots_in(cluster, 3), 60, "some have arrived")
            cluster.run("kill", "1-0", "--signal", str(int(signal.SIGKILL)))
            cluster.wait_settled(SCALE_SECONDS)
            self.check_even(cluster)
        self.assertEqual([node.role for node in cluster.nodes()].count("primary"), 4)
        self.assertGreater(load.rounds, KEYS)

    def test_rebalance(self):
        cluster = self.local(2, 0).up().wait_settled()
        self.assertIn("0 slots are to move", cluster.run("rebalance").stdout)
        cluster.wait_settled()
        source, target = cluster.node("0-0"), cluster.node("1-0")
        for slot in range(40):  # as an administrator does it
            target.call("CLUSTER", "SETSLOT", str(slot), "IMPORTING", source.id)
            source.call("CLUSTER", "SETSLOT", str(slot), "MIGRATING", target.id)
            target.call("CLUSTER", "SETSLOT", str(slot), "NODE", target.id)
            source.call("CLUSTER", "SETSLOT", str(slot), "NODE", target.id)
        cluster.wait_settled()
        self.assertEqual(cluster.node("1-0").slot_count(), 8232, "it is left so")
        self.assertIn("40 slots are to move", cluster.run("rebalance").stdout)
        until(lambda: cluster.node("1-0").slot_count() == 8192, 60, "evenly divided")
        cluster.wait_settled()

    @slow
    def test_rebalance_by_memory_at_a_limited_rate(self):
        cluster = self.local(2, 0).up().wait_settled()
        keys = [key for key in map(str, range(4000)) if slot_of(key) < 8192]
        with Port(cluster.node("0-0").port).connect() as connection:
            for key in keys:
                connection.call("SET", key, os.urandom(10_000))
        runs = [node.incarnation for node in cluster.nodes()]
        refused = cluster.run("rebalance", "--bytes-per-second", "fast", check=False)
        self.assertEqual(refused.returncode, 2)
        self.assertIn("spec.slotMoves.bytesPerSecond", refused.stderr)

        begin = time.monotonic()
        cluster.run("rebalance", "--balance-by", "memory", "--bytes-per-second", "5M")
        until(lambda: self.slots_in(cluster, 1) > 8192, 60, "slots have moved")
        cluster.wait_settled()
        self.assertGreater(time.monotonic() - begin, 1.3, "some 9 MB have moved")
        counts = [node.keys for node in cluster.nodes()]
        self.assertEqual(sum(counts), len(keys))
        self.assertGreater(min(counts), 0.4 * len(keys))
        self.assertEqual([node.incarnation for node in cluster.nodes()], runs)
