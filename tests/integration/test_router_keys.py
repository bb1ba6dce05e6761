"""Commands on keys of several primaries, and commands about all data, on the router port."""

import collections
import os
import threading

from integration.lib import pages, resp
from integration.lib.marks import slow
from integration.lib.router import RouterCase, SlotShuttle, move_slots
from integration.lib.server import GUCCHO, REDIS
from integration.lib.slots import slot_of
from integration.lib.wait import until

KEYS = [b"key:%d" % number for number in range(3000)]


def calls(server, command):
    return int(server.info("commandstats").get(f"cmdstat_{command}", "calls=0").split(",")[0][6:])


def open_slot(source, target, slot, *keys):
    """Half of a move as redis-cli makes it: these keys have left."""
    target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.node_id())
    source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.node_id())
    source.call("MIGRATE", "127.0.0.1", target.port, "", 0, 5000, "KEYS", *keys)


class SeveralKeys(RouterCase):
    def check_all_six(self, client, keys):
        self.assertTrue(client.mset({key: key for key in keys}))
        self.assertEqual(client.mget([*keys, "none", keys[0]]), [*keys, None, keys[0]])
        self.assertEqual(client.exists(*keys, *keys, "none"), 2 * len(keys))
        self.assertEqual(client.touch(*keys), len(keys))
        self.assertEqual(client.unlink(*keys[:50], keys[0]), 50)
        self.assertEqual(client.delete(*keys), len(keys) - 50)

    def test_each_primary_gets_one_message(self):
        cluster = self.routed(3, 0, io_threads=2)
        self.check_all_six(self.plain(cluster.servers[0]), KEYS)
        for command in ("mset", "mget", "exists", "touch", "unlink", "del"):
            self.assertEqual([calls(server, command) for server in cluster.servers], [1, 1, 1], command)
        self.assertRegex(str(cluster.servers[0].ask("MGET", "b", "f")), "^CROSSSLOT", "the cluster port stays strict")

    def test_a_redis_member_gets_one_slot_at_a_time(self):
        cluster = self.routed(3, 0, kinds=[GUCCHO, REDIS, GUCCHO])
        client = self.plain(cluster.servers[0])
        self.check_all_six(client, KEYS[:200])
        client.mset(dict.fromkeys("abc", 1))
        self.assertEqual((client.dbsize(), sorted(client.keys())), (3, [b"a", b"b", b"c"]))
        self.assertIn(cluster.servers[1].node_id(), str(self.raw(cluster.servers[0]).ask("SCAN", 0, "COUNT", 100000)))

    @slow
    def test_while_slots_move(self):
        first, second, third = self.routed(3, 0, io_threads=2).servers
        clients = [self.plain(server) for server in (first, second, third)]
        with SlotShuttle(first, second, {slot for slot in map(slot_of, KEYS[:200]) if slot < 3000}) as shuttle:
            while shuttle.is_short_of(10):
                for client in clients:
                    self.check_all_six(client, KEYS[:200])

    def test_a_slot_whose_keys_are_at_two_nodes(self):
        first, second, third = self.routed().servers
        keys = [b"a", b"c", b"f", b"{b}1", b"{b}2"]
        self.plain(third).mset({key: key for key in keys})
        open_slot(first, second, slot_of("b"), "{b}1")
        for client in map(self.plain, (first, second, third)):
            self.assertEqual(client.mget(keys), keys)
            self.assertEqual((client.dbsize(), sorted(client.keys()), sorted(client.scan_iter())), (5, keys, keys))
        self.assertEqual(client.delete(*keys), 5)

    def test_crossslot_names_the_keys_and_the_setting(self):
        server = self.join(self.routed(), metrics_port=self.spare_port(), router_span_primaries="no")
        self.assertRegex(str(self.raw(server).ask("RENAME", "a", "b")), r'^CROSSSLOT .*"a" and "b".*"\{tag\}a"')
        self.assertIn("global_keyprefix", str(self.raw(server).ask("BRPOP", "celery", "a", "b", 1)))
        self.assertEqual(pages.metrics(server)['guccho_cross_slot_commands_total{command="rename"}'], 1)


class StaleRoutes(RouterCase):
    SPIN = "local function now() local t = redis.call('TIME') return t[1] + t[2] / 1e6 end " \
           "local over = now() + ARGV[1] repeat until now() >= over"

    @slow
    def test_no_write_goes_to_a_slot_that_another_worker_has_given_away(self):
        """The slot of "a" leaves during one long turn of the worker of "d"."""
        cluster = self.routed(1, 0, io_threads=2, cluster_node_timeout=15000)
        primary, other, slot = cluster.servers[0], self.join(cluster, cluster_allow_replica_migration="no"), slot_of("a")
        for number, client in enumerate([self.enterContext(primary.connect()) for _ in range(2)]):  # one at each worker
            client.call("CLUSTER", "ROUTER", "HELLO")  # as the router of another node, for two of its clients
            client.pipeline([("SET", "{a}ballast", os.urandom(5000)), *[("EVAL", self.SPIN, 1, "d", 0)] * 200])
            move = threading.Thread(target=move_slots, args=(primary, other, [slot], f"there-{number}", 10000))
            move.start()
            until(lambda: other.call("CLUSTER", "COUNTKEYSINSLOT", slot), 10, "the move has begun")
            _, reply = client.pipeline([("EVAL", self.SPIN, 1, "d", 1.2), ("MSET", "d", number, "a", number)])
            move.join()
            self.assertEqual(other.call("GET", "a") == b"%d" % number, reply == "OK", reply)
            move_slots(other, primary, [slot], f"back-{number}")


@slow
class AllData(RouterCase):
    def test_sums_and_a_server_without_cluster_support(self):
        cluster = self.routed(3, 1)
        for server in cluster.servers[2:4]:
            client = self.plain(server)
            client.mset(dict.fromkeys(KEYS, "x" * 5000))
            client.expire(KEYS[0], 1000)
            self.assertEqual(client.dbsize(), len(KEYS))
            self.assertCountEqual(client.keys("key:1*"), [key for key in KEYS if key.startswith(b"key:1")])
            info = client.info()
            self.assertEqual([info[name] for name in ("redis_mode", "cluster_enabled", "role")], ["standalone", 0, "master"])
            self.assertEqual((info["db0"]["keys"], info["db0"]["expires"]), (len(KEYS), 1))
            self.assertGreater(info["used_memory"], 5000 * len(KEYS))
            hello = self.raw(server).call("HELLO", 3)
            self.assertEqual((hello[b"mode"], hello[b"role"]), (b"standalone", b"master"))
            self.assertEqual(str(self.raw(server).ask("CLUSTER", "SLOTS")), "ERR This instance has cluster support disabled")
            client.flushall()
            self.assertEqual([primary.call("DBSIZE") for primary in cluster.servers[:3]], [0, 0, 0])

    def test_randomkey_is_weighted_by_keys(self):
        client = self.plain(self.routed().servers[1])
        self.assertIsNone(client.randomkey())
        client.mset({f"{{{'a' if number < 90 else 'b'}}}{number}": 1 for number in range(100)})
        drawn = collections.Counter(client.randomkey()[:3] for _ in range(1000))
        self.assertAlmostEqual(drawn[b"{b}"], 100, delta=60)

    def test_a_cursor_holds_at_any_node_over_a_move_and_a_failover(self):
        cluster = self.routed(3, 1, cluster_node_timeout=1000, router_max_wait=20000)
        first, second, third = cluster.servers[:3]
        clients = [self.plain(first), self.plain(second)]
        clients[0].mset(dict.fromkeys(KEYS, 1))
        cluster.wait_replicated()
        cursor, found, page = 0, set(), 0
        while cursor or not page:
            cursor, keys = clients[page % 2].scan(cursor, count=20)
            self.assertLess(cursor, 2**53)
            found.update(keys)
            page += 1
            if page == 3:
                move_slots(first, second, range(1000))
                move_slots(second, first, range(6000, 7000))
            if len(found) > 2500:
                third.kill()
        self.assertEqual(found, set(KEYS))

    def test_wait_is_about_the_writes_of_the_connection(self):
        cluster = self.routed(3, 1, cluster_node_timeout=15000)
        client, other = self.raw(cluster.servers[0]), self.raw(cluster.servers[0])
        self.assertEqual(client.pipeline([("MSET", "a", 1, "b", 1, "c", 1), ("WAIT", 1, 10000)]), ["OK", 1])
        cluster.servers[5].freeze()  # the replica of "a"
        self.assertEqual(client.pipeline([("SET", "a", 2), ("SET", "b", 2), ("WAIT", 1, 100)]), ["OK", "OK", 0])
        self.assertEqual(other.pipeline([("MSET", "b", 3, "c", 3), ("WAIT", 1, 10000)]), ["OK", 1])
        client.send(resp.encode("WAIT", 1, 0))
        self.assertFalse(client.has_input(0.2))
        cluster.servers[5].thaw()
        self.assertEqual(client.read(), 1)
