"""Search gives one server's answers while slots move, primaries die and transactions abort."""

import os
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from integration.lib import moves
from integration.lib.background import Background
from integration.lib.marks import slow
from integration.lib.pages import metrics
from integration.lib.resp import Connection
from integration.lib.router import RouterCase, SlotShuttle
from integration.lib.slots import slot_of
from integration.lib.wait import until
from integration.search_model import Model

SEED = int(os.environ.get("GUCCHO_TEST_SEED", "1"))
CALM = {"cluster_node_timeout": 15000, "router_max_wait": 15000}


class TentativeWrites(Background):
    """Each script hides documents of several primaries and puts them back. No query may see the state in between."""

    SCRIPT = """local hidden = {}
                for _, key in ipairs(ARGV) do
                  if redis.call('EXISTS', key) == 1 then
                    redis.call('HINCRBY', key, 'n', 1000) redis.call('RENAME', key, 'hash:{' .. key .. '}')
                    table.insert(hidden, key)
                  end
                end
                for _, key in ipairs(hidden) do
                  redis.call('RENAME', 'hash:{' .. key .. '}', key) redis.call('HINCRBY', key, 'n', -1000)
                end"""

    def __init__(self, server):
        self.port = server.router_port
        super().__init__(self, 2)

    def connect(self):
        return Connection(self.port, timeout=60)

    def work(self, connection, client, turn):
        connection.call("EVAL", self.SCRIPT, 0, *(f"hash:{(turn * step + client) % 150}" for step in (1, 7, 31)))


class SearchCase(RouterCase):
    def filled(self, client, index="hash"):
        model = Model(index, SEED)
        client.pipeline(model.fill())
        client.call(*model.create())
        return model


@slow
class AgainstModel(SearchCase):
    def test_through_moves_failovers_and_aborts(self):
        cluster = self.routed(3, 1, pages=True, acknowledge="replica", router_max_wait=30000, io_threads=2)
        entry, second, third = cluster.servers[:3]
        client = self.raw(entry, timeout=60)
        models = [self.filled(client, index) for index in ("hash", "json")]

        def play():
            for model in models:
                client.call(*model.write())
                model.check(client.ask, 1)
                client.pipeline([("MULTI",), model.write(), model.write(), ("EXEC",)])
                model.check(entry.ask, 1)

        def has_aborted_often():
            for primary in (entry, second, third):
                primary.ask("BGSAVE")  # its cut undoes the tentative writes
            play()
            return metrics(entry)['guccho_transaction_aborts_total{cause="lock_lost"}'] >= 10

        with TentativeWrites(entry), ThreadPoolExecutor() as beside:
            with SlotShuttle(entry, second, range(800)) as shuttle:
                while shuttle.is_short_of(3):
                    play()
            until(has_aborted_often, 120, "transactions abort")
            for victim, slot in ((second, 8000), (third, 16000)):
                cluster.wait_healthy()
                killed = beside.submit(lambda v=victim, s=slot: (time.sleep(0.05), v.kill(), cluster.wait_failover(s, v)))
                while not killed.done():
                    play()
                killed.result()
                victim.start()
                for _ in range(15):
                    play()

    def test_scores_pages_and_cursors_do_not_depend_on_the_shape(self):
        alone, servers = self.server(cluster=False, io_threads=1), self.routed(3, 0, io_threads=2, **CALM).servers
        with alone.connect() as client:
            self.filled(client)
        self.filled(self.raw(servers[0]))
        with SlotShuttle(*servers[:2], range(800)) as shuttle:
            while shuttle.is_short_of(3):
                for scorer in ("BM25STD", "TFIDF"):
                    request = ("FT.SEARCH", "hash", "red | gr*", "WITHSCORES", "SCORER", scorer, "LIMIT", 20, 30)
                    self.assertEqual(servers[2].call(*request), alone.call(*request))
                self.assertEqual(self.raw(servers[2], protocol=3).call("FT.INFO", "hash")["num_docs"], 150)
        request = ("FT.AGGREGATE", "hash", "*", "LOAD", 2, "@__key", "@n")
        rows, cursor = servers[0].call(*request, "WITHCURSOR", "COUNT", 40)
        for server in servers:
            page, next_cursor = server.call("FT.CURSOR", "READ", "hash", cursor)
            rows += page[1:]
        self.assertEqual([rows[1:], next_cursor], [alone.call(*request)[1:], 0])
        self.assertIn("Cursor not found", str(servers[1].ask("FT.CURSOR", "READ", "hash", cursor)))


class MissingKeys(SearchCase):
    def test_an_open_slot_and_a_dead_shard_are_errors(self):
        first, second = self.routed(2, 0, cluster_require_full_coverage="no", **CALM).servers
        model = self.filled(self.raw(first))
        first.call("CONFIG", "SET", "router-max-wait", 300)
        slot = min(map(slot_of, model.keys))
        first.call("CLUSTER", "SETSLOT", slot, "MIGRATING", second.node_id())
        self.assertIn("key by key", str(first.ask("FT.SEARCH", "hash", "*")))
        first.call("CLUSTER", "SETSLOT", slot, "STABLE")
        model.check(second.ask)
        second.freeze()
        with first.connect(timeout=5) as client:
            self.assertIn("Timeout", str(client.ask("FT.SEARCH", "hash", "*", "TIMEOUT", 200)))
        second.kill()
        for request in (("FT.SEARCH", "hash", "*"), ("FT.INFO", "unknown"), ("FT._LIST",), ("FT.DROPINDEX", "hash")):
            self.assertIn("CLUSTERDOWN", str(first.ask(*request)))
        self.assertEqual(first.info()["search_indexes"], "1")

    def test_the_timeout_of_a_query_holds_at_a_worker_that_has_not_seen_the_index(self):
        first, second = self.routed(2, 0, **CALM).servers
        second.call("FT.CREATE", "new", "SCHEMA", "t", "TEXT")
        second.freeze()
        for _ in range(2):  # the workers take connections in turn
            with first.connect(timeout=3) as client:
                self.assertIn("Timeout", str(client.ask("FT.SEARCH", "new", "*", "TIMEOUT", 200)))


class Definitions(SearchCase):
    def test_they_follow_the_slots_to_a_new_node_with_other_definitions(self):
        cluster = self.routed(1, 0, cluster_allow_replica_migration="no", **CALM)
        old, new = cluster.servers[0], self.server(cluster=False, **CALM)
        model = self.filled(self.raw(old))
        for name in "abc":
            new.call("FT.CREATE", name, "SCHEMA", "t", "TEXT")
        new.call("CONFIG", "SET", "cluster-enabled", "yes")
        new.call("CLUSTER", "MEET", "127.0.0.1", old.port)
        cluster.servers.append(new)
        cluster.wait_healthy()
        until(lambda: new.info()["search_indexes"] == "1", 20, "the node takes the definitions of its new cluster")
        old.call("FT.ALIASADD", "later", "hash")
        moves.move(old, new, 0, 16383)
        self.assertEqual([new.call("FT._LIST"), new.call("FT.SEARCH", "later", "*")[0]], [[b"hash"], 150])
        model.check(new.ask)

    @slow
    def test_concurrent_changes_are_all_kept_and_a_name_is_given_once(self):
        servers = self.routed(3, 0, **CALM).servers

        def create(server):
            with server.connect() as client:
                return client.pipeline([("FT.CREATE", name, "SCHEMA", "t", "TEXT")
                                        for number in range(10) for name in (number, f"{server.port} {number}")])

        with ThreadPoolExecutor() as pool:
            replies = [str(reply) for each in pool.map(create, servers) for reply in each]
        self.assertEqual(sorted(replies), ["Index already exists"] * 20 + ["OK"] * 40)
        self.assertEqual([len(server.call("FT._LIST")) for server in servers], [40] * 3)
        servers[2].call("FLUSHALL")
        self.assertEqual(len(servers[2].call("FT._LIST")), 40)
        self.raw(servers[1]).call("FLUSHALL")
        until(lambda: all(server.info()["search_indexes"] == "0" for server in servers), 20, "each shard drops its indexes")

    @slow
    def test_a_shard_that_has_lost_a_change_gets_it_again(self):
        cluster = self.routed(2, 0, save="3600 1", **CALM)
        first, second = cluster.servers
        model = self.filled(self.raw(first))
        first.call("SAVE")
        first.call("FT.ALIASADD", "alias", "hash")
        first.kill()
        first.start()
        cluster.wait_healthy()
        self.assertEqual(first.call("FT.SEARCH", "alias", "*", "LIMIT", 0, 0), [len(model.keys)])
        self.raw(second).call("SET", "hash:string", 1)
        second.call("FT.DROPINDEX", "alias", "DD")
        self.assertEqual([self.raw(first).call("KEYS", "*"), first.call("FT._LIST")], [[b"hash:string"], []])

    def test_a_shard_that_refuses_writes_follows_each_change_and_logs_it_later(self):
        first, second = self.routed(2, 0, appendonly="yes", **CALM).servers
        client = self.raw(first)
        self.filled(client)
        second.call("CONFIG", "SET", "min-replicas-to-write", 1)
        for change, name in ((("FT.CREATE", "other", "PREFIX", 1, "hash:", "SCHEMA", "n", "NUMERIC"), "other"),
                             (("FT.ALTER", "other", "SCHEMA", "ADD", "none", "TAG"), "other"),
                             (("FT.ALIASADD", "alias", "other"), "alias"),
                             (("FT.DROPINDEX", "hash"), "alias")):
            self.assertEqual([client.ask(*change), client.ask("FT.SEARCH", name, "*", "LIMIT", 0, 0)], ["OK", [150]])
        first.call("CONFIG", "SET", "min-replicas-to-write", 1)
        self.assertIn("NOREPLICAS", str(client.ask("FT.DROPINDEX", "other")))
        self.assertEqual(client.call("FT._LIST"), [b"other"])

        def logged():
            return any(b"alias" in path.read_bytes() for path in Path(second.directory).rglob("*.aof"))

        self.assertFalse(logged())
        second.call("CONFIG", "SET", "min-replicas-to-write", 0)
        until(logged, 20, "the shard logs the definitions")

    def test_shards_do_not_send_definitions_that_the_asking_node_has(self):
        first, second = self.routed(2, 0, **CALM).servers
        client = self.raw(first)
        client.call("FT.CREATE", "wide", "SCHEMA", *(word for number in range(500) for word in (f"{number:0>100}", "TAG")))
        size = len(second.call("CLUSTER", "GETINDEXES"))
        before = int(second.info()["total_net_output_bytes"])
        for _ in range(100):
            self.assertEqual(client.call("FT._LIST"), [b"wide"])
        self.assertLess(int(second.info()["total_net_output_bytes"]) - before, 10 * size)
        second.call("FT.DROPINDEX", "wide")
        self.assertEqual(client.call("FT._LIST"), [])


class Logins(SearchCase):
    def test_the_error_names_masteruser_and_the_rights_of_the_manual_suffice(self):
        servers = self.routed(2, 0, user="nodes on >secret +@all ~*", **CALM | {"router_max_wait": 1000}).servers
        clients = [self.enterContext(server.connect()) for server in servers]
        for client in clients:
            client.pipeline([("AUTH", "nodes", "secret"), ("ACL", "SETUSER", "default", "off"),
                             ("CLIENT", "KILL", "USER", "default")])
        until(lambda: "masteruser" in str(clients[0].ask("FT._LIST")), 20, "the error names the directive")
        for client in clients:
            client.call("CONFIG", "SET", "masteruser", "nodes", "masterauth", "secret", "router-max-wait", 10_000)
        clients[0].call("FT.CREATE", "i", "SCHEMA", "t", "TEXT")
        self.assertEqual(clients[1].call("FT.SEARCH", "i", "*"), [0])
