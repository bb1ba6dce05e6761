"""NodeAdmin's Migrate while nodes die, stand still, restart, are replaced or emptied. Each slot has one owner with all keys
that were acknowledged, nothing stays open, and the same order again finishes."""

import random
import threading
import time

from integration.lib import admin
from integration.lib.case import Case
from integration.lib.cluster import covers
from integration.lib.limits import failing_disk
from integration.lib.marks import slow
from integration.lib.resp import Connection, ReplyError, encode
from integration.lib.server import GUCCHO
from integration.lib.slots import names_in, slot_of
from integration.lib.wait import until

STARTS_FIRST = True
SLOTS = (0, 999)  # that move
KEYS = 36000
BYTES_PER_SECOND = 700_000  # so that there is time for what happens meanwhile
NODE_TIMEOUT = 1000
NAME = "order"


class Follower:
    """A cluster client that finds its way again when nodes die."""

    PASSING = ("TRYAGAIN", "CLUSTERDOWN", "LOADING", "MASTERDOWN", "READONLY", "NOREPLICAS")

    def __init__(self, cluster):
        self._cluster = cluster
        self._connections, self._slots = {}, {}

    def _pipeline(self, port, commands):
        try:
            if port not in self._connections:
                self._connections[port] = Connection(port, timeout=30)
            return self._connections[port].pipeline(commands)
        except (OSError, EOFError):
            if port in self._connections:
                self._connections.pop(port).close()
            return None

    def call(self, key, *commands):
        """Their replies. They may be sent more than once, since a node that dies does not say what it did."""
        asking = False
        slot = slot_of(key)
        port = self._slots.get(slot)
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            port = port or random.choice(self._cluster.servers).port
            replies = self._pipeline(port, [("ASKING",), *commands] if asking else commands)
            word, *rest = str(replies[asking]).split(" ") if replies else ("",)
            if replies and not isinstance(replies[asking], ReplyError):
                return replies[asking:]
            port, asking = None, False
            if word in ("MOVED", "ASK"):
                port, asking = int(rest[1].rsplit(":", 1)[1]), word == "ASK"
                if word == "MOVED":
                    self._slots[slot] = port
            elif replies and word not in self.PASSING:
                raise replies[0]
            else:
                self._slots.pop(slot, None)
                time.sleep(0.005)
        raise AssertionError(f"{commands} found no node")

    def close(self):
        for connection in self._connections.values():
            connection.close()


class Load:
    """Each client counts its keys up, and reads each time what one of them is. `sure` is what a value cannot fall behind:
    the last one that a replica confirmed, or that was acknowledged when no primary dies."""

    CLIENTS, KEYS = 3, 300

    def __init__(self, cluster, by_replica):
        self._cluster, self._by_replica = cluster, by_replica
        names = names_in(*SLOTS, self.CLIENTS * self.KEYS, "load")
        self._stop = threading.Event()
        self.sure, self.tried = dict.fromkeys(names, 0), dict.fromkeys(names, 0)
        self.problems, self.rounds = [], 0
        self._threads = [threading.Thread(target=self._run, args=(names[client::self.CLIENTS],))
                         for client in range(self.CLIENTS)]

    def __enter__(self):
        for thread in self._threads:
            thread.start()
        self.works()
        return self

    def __exit__(self, *_):
        self.end()

    def end(self):
        self._stop.set()
        for thread in self._threads:
            thread.join()

    def works(self):
        """Returns when all clients got on."""
        before = self.rounds
        until(lambda: self.rounds > before + 50 or self.problems, 40, "clients get answers")

    def _run(self, names):
        client = Follower(self._cluster)
        try:
            while not self._stop.is_set() and not self.problems:
                key = random.choice(names)
                self._count_up(client, key)
                self._check(client, random.choice(names))
                self.rounds += 1
        except Exception as error:  # pylint: disable=broad-except
            self.problems.append(repr(error))
        finally:
            client.close()

    def _count_up(self, client, key):
        self.tried[key] += 1
        commands = [("SET", key, self.tried[key])]
        if self._by_replica:
            commands.append(("WAIT", 1, 200))
        replies = client.call(key, *commands)
        if not self._by_replica or replies[1] == 1:
            self.sure[key] = self.tried[key]

    def _check(self, client, key):
        value = client.call(key, ("GET", key))[0]
        if not self.sure[key] <= int(value or 0) <= self.tried[key]:
            self.problems.append(f"{key}: {value}, not {self.sure[key]} to {self.tried[key]}")

    def check_all(self):
        client = Follower(self._cluster)
        for key in self.sure:
            self._check(client, key)
        client.close()


@slow
class MigrationFaults(Case):
    def setUp(self):
        super().setUp()
        if GUCCHO.name != "guccho":
            self.skipTest("NodeAdmin is ours")

    def begin(self, replicas=1, **directives):
        """A cluster whose first node is about to give slots to its second one."""
        cluster = self.cluster(3, replicas, cluster_node_timeout=NODE_TIMEOUT, **directives)
        self.names = names_in(*SLOTS, KEYS, "k")
        with cluster.servers[0].connect(timeout=60) as connection:
            for start in range(0, KEYS, 2000):
                part = self.names[start:start + 2000]
                connection.send(b"".join(encode("SET", name, name) for name in part))
                self.assertEqual({"OK"}, {connection.read() for _ in part})
        cluster.wait_replicated()
        return cluster

    def order(self, cluster, late=False):
        """... and has sent the first keys, or nearly all."""
        source, target = cluster.servers[:2]
        admin.migrate(source, target.node_id(), [SLOTS], NAME, BYTES_PER_SECOND)
        until(lambda: int(admin.progress(source, NAME).get("bytes_moved", 0)) > (20 * KEYS if late else 0), 30, "keys move")

    def order_again(self, cluster):
        """To whoever has the roles now."""
        source, target = cluster.owner_of(SLOTS[1] + 1), cluster.owner_of(8000)
        refusals = []

        def taken():
            try:
                admin.migrate(source, target.node_id(), [SLOTS], NAME)
                return True
            except admin.Refused as refused:
                refusals.append(str(refused))
                return False
        until(taken, 40, f"the order is taken again; {refusals}")
        end = admin.finished(source, NAME)
        self.assertEqual("STATE_DONE", end["state"], end)
        return target

    def finish(self, cluster, load=None, emptied=False):
        """The same order again, and what must be true then."""
        cluster.wait_healthy(60)
        target = self.order_again(cluster)
        cluster.wait_healthy(60)
        for server in cluster.living():
            self.assertEqual({target.port}, owners(server))
            until(lambda: open_slots(server) == ("0", "0"), 20, f"no slot is open at {server}")
        if load:
            load.works()
            load.end()
            load.check_all()
            self.assertEqual([], load.problems[:5])
        with target.connect(timeout=60) as connection:
            values = connection.pipeline([("GET", name) for name in self.names])
        wrong = [name for name, value in zip(self.names, values, strict=False) if value != (None if emptied else name.encode())]
        self.assertEqual([], wrong[:5], f"{len(wrong)} of {KEYS}")
        cluster.wait_replicated()
        for server in cluster.living():
            self.assertEqual(0, left_over(server), f"keys that {server} should not have")

    def test_the_source_dies(self):
        for late in (False, True):
            with self.subTest(late=late):
                cluster = self.begin()
                with Load(cluster, by_replica=True) as load:
                    self.order(cluster, late)
                    cluster.servers[0].kill()
                    cluster.wait_failover(SLOTS[1] + 1, cluster.servers[0])
                    load.works()
                    cluster.servers[0].restart()
                    self.finish(cluster, load)
                cluster.remove()

    def test_the_target_dies(self):
        for late in (False, True):
            with self.subTest(late=late):
                cluster = self.begin()
                with Load(cluster, by_replica=True) as load:
                    self.order(cluster, late)
                    cluster.servers[1].kill()
                    cluster.wait_failover(8000, cluster.servers[1])
                    load.works()
                    cluster.servers[1].restart()
                    self.finish(cluster, load)
                cluster.remove()

    def test_a_target_without_replica_dies(self):
        """Before it owns any of the slots: all keys are still at the source."""
        cluster = self.begin(replicas=0, cluster_require_full_coverage="no")
        with Load(cluster, by_replica=False) as load:
            self.order(cluster)
            cluster.servers[1].kill()
            load.works()
            end = admin.finished(cluster.servers[0], NAME)
            self.assertEqual("STATE_ROLLED_BACK", end["state"], end)
            cluster.servers[1].restart()
            self.finish(cluster, load)

    def test_the_source_restarts(self):
        for orderly in (False, True):
            with self.subTest(orderly=orderly):
                cluster = self.begin()
                source = cluster.servers[0]
                with Load(cluster, by_replica=True) as load:
                    self.order(cluster, late=True)
                    source.terminate() if orderly else source.kill()
                    source.restart()
                    cluster.wait_failover(SLOTS[1] + 1, source)
                    self.finish(cluster, load)
                cluster.remove()

    def test_failovers_by_order(self):
        for primary in (0, 1):
            with self.subTest(primary=primary):
                cluster = self.begin()
                with Load(cluster, by_replica=True) as load:
                    self.order(cluster, late=True)
                    cluster.servers[3 + primary].call("CLUSTER", "FAILOVER")
                    cluster.wait_failover((SLOTS[1] + 1, 8000)[primary], cluster.servers[primary])
                    self.finish(cluster, load)
                cluster.remove()

    def test_a_replica_is_replaced(self):
        for primary in (0, 1):
            with self.subTest(primary=primary):
                cluster = self.begin()
                with Load(cluster, by_replica=False) as load:
                    self.order(cluster)
                    old = cluster.servers[3 + primary]
                    gone = old.node_id()
                    old.kill()
                    new = cluster.servers[3 + primary] = self.server(cluster_node_timeout=NODE_TIMEOUT)
                    for server in cluster.servers[:3]:
                        server.call("CLUSTER", "FORGET", gone)
                    new.call("CLUSTER", "MEET", "127.0.0.1", cluster.servers[2].port)
                    owner = cluster.servers[primary].node_id()
                    until(lambda: new.ask("CLUSTER", "REPLICATE", owner) == "OK", 20, "it knows its primary")
                    load.works()
                    self.finish(cluster, load)
                cluster.remove()

    def test_the_target_stands_still(self):
        """For a moment, and for so long that its replica takes over."""
        for seconds in (NODE_TIMEOUT / 1000 / 2, None):
            with self.subTest(seconds=seconds):
                cluster = self.begin()
                with Load(cluster, by_replica=True) as load:
                    self.order(cluster, late=True)
                    cluster.servers[1].freeze()
                    time.sleep(seconds) if seconds else cluster.wait_failover(8000, cluster.servers[1])
                    cluster.servers[1].thaw()
                    self.finish(cluster, load)
                cluster.remove()

    def test_a_disk_fails(self):
        """A source without a disk could not remember the claim, and a target not its slots."""
        for side in (0, 1):
            with self.subTest(side=side):
                cluster = self.begin()
                with Load(cluster, by_replica=True) as load:
                    self.order(cluster)
                    with failing_disk(cluster.servers[side]):
                        end = admin.finished(cluster.servers[0], NAME)
                        self.assertIn("StateNotSaved", end.get("reason", ""), end)
                        load.works()
                    until(lambda: cluster.servers[side].info("guccho")["state_not_saved"] == "0", 10, "it saves again")
                    self.finish(cluster, load)
                cluster.remove()

    def test_the_source_is_emptied(self):
        cluster = self.begin()
        source, target = cluster.servers[:2]
        self.order(cluster)
        source.call("FLUSHALL")
        self.assertIn("FLUSHALL", admin.finished(source, NAME)["reason"])
        self.assertEqual({source.port}, owners(target))
        source.call("SET", self.names[0], "new")
        target = self.order_again(cluster)
        self.assertEqual(b"new", target.call("GET", self.names[0]))
        target.call("DEL", self.names[0])
        self.finish(cluster, emptied=True)

    def test_the_target_is_emptied(self):
        cluster = self.begin()
        with Load(cluster, by_replica=True) as load:
            self.order(cluster)
            cluster.servers[1].call("FLUSHALL")
            self.assertIn("FLUSHALL", admin.finished(cluster.servers[0], NAME)["reason"])
            self.finish(cluster, load)

    def test_slots_that_setslot_left_open(self):
        """As a reshard by redis-cli leaves them when it is interrupted between any two of its steps."""
        cluster = self.begin()
        source, target, third = cluster.servers[:3]
        with Load(cluster, by_replica=True) as load:
            for slot in range(4):
                if slot != 1:
                    target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.node_id())
                if slot != 2:
                    source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.node_id())
            half = source.call("CLUSTER", "GETKEYSINSLOT", 3, 20)
            self.assertEqual("OK", source.call("MIGRATE", "127.0.0.1", target.port, "", 0, 5000, "KEYS", *half))
            load.works()
            with self.subTest("towards another node"):
                source.call("CLUSTER", "SETSLOT", 4, "MIGRATING", third.node_id())
                with self.assertRaisesRegex(admin.Refused, f"slot 4 is open towards {third.node_id()}"):
                    admin.migrate(source, target.node_id(), [SLOTS], NAME)
                source.call("CLUSTER", "SETSLOT", 4, "STABLE")
            self.finish(cluster, load)


def owners(server):
    """The ports of those who own the slots that move, as it sees it."""
    found = set()
    for first, last, primary, *_ in server.call("CLUSTER", "SLOTS"):
        if first <= SLOTS[1] and last >= SLOTS[0]:
            found.add(primary[1])
    return found


def open_slots(server):
    info = server.info("guccho")
    return info["slots_migrating"], info["slots_importing"]


def left_over(server):
    """Keys in slots of other shards."""
    me = next(node for node in server.cluster_nodes() if "myself" in node.flags)
    shard = me.primary or me.id
    mine = next(node.slots for node in server.cluster_nodes() if node.id == shard)
    with server.connect(timeout=60) as connection:
        counts = connection.pipeline([("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in range(16384)])
    return sum(count for slot, count in enumerate(counts) if count and not covers(mine, slot))
