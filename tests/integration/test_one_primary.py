"""A cluster of one primary takes any keys on its router ports."""

from integration.lib import resp
from integration.lib.background import Background
from integration.lib.local import LocalCluster
from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.server import GUCCHO, REDIS
from integration.lib.wait import until

ACCOUNTS = [f"account:{number}" for number in range(8)]


class Transfers(Background):
    """Moves amounts between keys of different workers. Nobody may see another sum than 0."""

    UNDECLARED = "redis.call('DECRBY', ARGV[1], 3) return redis.call('INCRBY', ARGV[2], 3)"

    def __init__(self, port):
        self.port = port
        super().__init__(self, 2)

    def connect(self):
        return resp.Connection(self.port)

    def work(self, connection, client, turn):
        source, target = ACCOUNTS[turn % 8], ACCOUNTS[(3 * turn + client) % 8]
        *replies, balances = connection.pipeline([
            ("MULTI",), ("DECRBY", source, turn), ("INCRBY", target, turn), ("EXEC",),
            ("EVAL", self.UNDECLARED, 0, source, target), ("RPUSH", f"from:{turn % 5}", f"{self.port}:{client}:{turn}"),
            ("LMOVE", f"from:{turn % 5}", "journal", "LEFT", "RIGHT"), ("MGET", *ACCOUNTS)])
        if any(isinstance(reply, resp.ReplyError) for reply in replies) or sum(int(each or 0) for each in balances):
            self.problems.append((replies, balances))


def held_by(server):
    with server.connect() as connection:
        return connection.pipeline([("READONLY",), ("DBSIZE",), ("LRANGE", "journal", 0, -1), *(("GET", k) for k in ACCOUNTS)])


class SeveralWorkers(RouterCase):
    @slow
    def test_atomic_and_in_the_same_order_at_the_replica_and_in_the_aof(self):
        cluster = self.routed(1, 1, io_threads=3, appendonly="yes", cluster_node_timeout=15000)
        primary, replica = cluster.servers
        with Transfers(primary.router_port) as here, Transfers(replica.router_port) as there:
            until(lambda: min(here.rounds, there.rounds) > 500, 60, "500 transfers at each node")
        self.assertEqual(here.problems + there.problems, [])
        self.assertEqual(self.raw(primary).pipeline([("SET", "last", 1), ("WAIT", 1, 15000)]), ["OK", 1])
        wanted = held_by(primary)
        self.assertEqual(held_by(replica), wanted)
        replica.kill()
        primary.terminate()
        primary.directives["io-threads"] = 2
        primary.restart()
        replica.restart()
        until(lambda: held_by(primary) == wanted, 20, "the AOF gives the same")

    @slow
    def test_a_pop_waits_on_keys_of_all_workers_and_takes_once(self):
        primary, replica = self.routed(1, 1, io_threads=3, cluster_node_timeout=15000).servers
        writer = self.raw(primary)
        for server in (primary, replica):
            waiter = self.raw(server)
            for key in ACCOUNTS:
                waiter.send(resp.encode("BRPOP", *ACCOUNTS, 0))
                until(lambda: primary.info("clients")["blocked_clients"] == "1", 10, "it waits")
                writer.call("RPUSH", key, "x")
                self.assertEqual(waiter.read(), [key.encode(), b"x"])
            waiter.send(resp.encode("BLMPOP", 0, 8, *ACCOUNTS, "LEFT"))
            writer.pipeline([("RPUSH", key, "y") for key in ACCOUNTS])
            self.assertEqual(waiter.read()[1], [b"y"])
            self.assertEqual(writer.call("DEL", *ACCOUNTS), 7)
            self.assertIsNone(waiter.call("BRPOP", *ACCOUNTS, 0.01))

    def test_watch(self):
        for server in self.routed(1, 1, io_threads=3, cluster_node_timeout=15000).servers:
            client, other = self.raw(server), self.raw(server)
            for changed in (*ACCOUNTS, "unwatched"):
                client.pipeline([("WATCH", *ACCOUNTS[:4]), ("WATCH", *ACCOUNTS[4:])])
                other.call("INCR", changed)
                done = client.pipeline([("MULTI",), ("SET", "a", 1), ("RENAME", "a", "b"), ("EXEC",)])[-1]
                self.assertEqual(done, None if changed in ACCOUNTS else ["OK", "OK"])


class Limits(RouterCase):
    def test_a_redis_replica_is_named_as_the_reason(self):
        client = self.raw(self.routed(1, 1, kinds=[GUCCHO, REDIS]).servers[0])
        self.assertEqual(client.call("MSET", "a", 1, "b", 2), "OK")
        self.assertRegex(str(client.ask("RENAME", "a", "b")), "^CROSSSLOT .* not Guccho")

    @slow
    def test_status_and_plan_warn_before_a_scale_out(self):
        cluster = LocalCluster(1, 0)
        self.addCleanup(cluster.remove)
        cluster.up()
        cluster.wait_settled()
        client = self.raw(cluster.nodes()[0])
        client.call("MSET", "a", 1, "b", 2)
        self.assertNotIn("CrossSlotCommands", cluster.status()["conditions"])
        client.call("RENAME", "a", "b")
        self.assertIn("clients send rename with keys of several slots", cluster.run("status").stdout)
        self.assertNotIn("warning", cluster.run("plan").stdout)
        cluster.kill_operator()
        self.assertIn("warning: clients send rename", cluster.run("scale", "--primaries", "2").stdout)
        self.assertIn("warning: clients send rename", cluster.run("plan").stdout)
