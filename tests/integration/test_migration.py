"""NodeAdmin's Migrate: slots and their keys go to another node while clients are at work, and nothing is lost by who dies
when."""

import threading
import time

from compat.moving import Client
from integration.lib.goals import expect_in_time
from integration.lib.marks import slow

from .lib import admin
from .lib.case import Case
from .lib.cluster import slot_ranges
from .lib.resp import ReplyError, encode
from .lib.server import GUCCHO
from .lib.slots import names_in, slot_of


def fill(server, first, last, count, size=16):
    """Sets that many keys of these slots at their owner, and returns their names."""
    names = names_in(first, last, count)
    with server.connect(timeout=60) as connection:
        for start in range(0, count, 1000):
            part = names[start:start + 1000]
            connection.send(b"".join(encode("SET", name, name + "x" * size) for name in part))
            for _ in part:
                assert connection.read() == "OK"
    return names


class Migration(Case):
    def setUp(self):
        super().setUp()
        if GUCCHO.name != "guccho":
            self.skipTest("NodeAdmin is ours")

    def assert_owner(self, cluster, owner, slots):
        """All nodes say so."""
        for server in cluster.living():
            view = {node.id: node for node in server.cluster_nodes()}
            for slot in slots:
                owners = [node.id for node in view.values() if covers(node.slots, slot)]
                self.assertEqual([owner], owners, f"slot {slot} as {server} sees it")

    def test_empty_slots_take_a_moment(self):
        cluster = self.cluster(primaries=3, replicas=0)
        source, target = cluster.servers[:2]
        began = time.monotonic()
        admin.migrate(source, target.node_id(), slot_ranges(3)[:1], "empty")
        end = admin.finished(source, "empty")
        self.assertEqual("STATE_DONE", end["state"], end)
        self.assertEqual("5461", end["slots_moved"])
        expect_in_time("5461 empty slots move", time.monotonic() - began, 10)
        cluster.wait_healthy()
        self.assert_owner(cluster, target.node_id(), [0, 2000, 5460])

    def test_keys_go_with_their_slots(self):
        cluster = self.cluster(primaries=3, replicas=1)
        source, target = cluster.servers[:2]
        names = fill(source, 0, 5460, 20000)
        source.call("PEXPIRE", names[0], 1000000)
        cluster.wait_replicated()
        admin.migrate(source, target.node_id(), [(0, 2000), (2500, 5460)], "keys")
        end = admin.finished(source, "keys")
        self.assertEqual("STATE_DONE", end["state"], end)
        stay = [name for name in names if 2000 < slot_of(name) < 2500]
        self.assertEqual(str(len(names) - len(stay)), end["keys_moved"])
        self.assertEqual(len(stay), source.call("DBSIZE"))
        client = Client(source.port)
        self.addCleanup(client.close)
        for name in names:
            self.assertEqual((name + "x" * 16).encode(), client.call(name, "GET", name))
        if not 2000 < slot_of(names[0]) < 2500:
            self.assertLess(900000, client.call(names[0], "PTTL", names[0]))

    @slow
    def test_nobody_reads_what_was_overwritten(self):
        """The target may take writes before the source knows that it claimed the slots."""
        cluster = self.cluster(primaries=3, replicas=0)
        ids = [server.node_id() for server in cluster.servers[:2]]
        name = fill(cluster.servers[0], 0, 100, 1)[0]
        cluster.servers[0].call("SET", name, 0)
        acknowledged, stop, stale, reads = [0], threading.Event(), [], [0]

        def write():
            connections = [server.connect() for server in cluster.servers[:2]]
            while not stop.is_set():
                for connection in connections:
                    reply = connection.pipeline([("INCR", name)])[0]
                    if isinstance(reply, int):
                        acknowledged[0] = reply

        def read(server):
            connection = server.connect()
            while not stop.is_set():
                expected = acknowledged[0]
                reply = connection.pipeline([("GET", name)])[0]
                if isinstance(reply, ReplyError):
                    continue
                reads[0] += 1
                if reply is None or int(reply) < expected:
                    stale.append((expected, reply))

        threads = [threading.Thread(target=write)]
        threads += [threading.Thread(target=read, args=(server,)) for server in cluster.servers[:2]]
        for thread in threads:
            thread.start()
        try:
            for move in range(30):
                source, target = cluster.servers[move % 2], ids[(move + 1) % 2]
                admin.migrate(source, target, [(0, 100)], f"move{move}")
                self.assertEqual("STATE_DONE", admin.finished(source, f"move{move}")["state"])
        finally:
            stop.set()
            for thread in threads:
                thread.join()
        self.assertEqual([], stale)
        self.assertGreater(reads[0], 100)


def covers(slots, slot):
    for text in slots:
        first, _, last = text.partition("-")
        if int(first) <= slot <= int(last or first):
            return True
    return False
