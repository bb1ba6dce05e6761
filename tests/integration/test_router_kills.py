"""Primaries die while commands on several keys are under way."""

import time

from integration.lib import resp
from integration.lib.background import Background
from integration.lib.marks import length, slow
from integration.lib.router import RouterCase, Units
from integration.lib.slots import slot_of
from integration.lib.wait import until

KILLS = length("GUCCHO_TEST_KILLS", 4, 20)  # in each of two clusters
TAGS = "abc"


class Journal(Background):
    """Each turn writes its own name. WAIT tells which turns a failover must keep."""

    def __init__(self, port, replicas, groups):
        self.port, self.replicas, self.groups, self.safe = port, replicas, groups, []
        super().__init__(self, 3)

    def connect(self):
        return resp.Connection(self.port, timeout=60)

    def work(self, connection, client, turn):
        name = b"%d:%d" % (client, turn)
        kept, passing = ([f"{{{tag}}}{kind}:{name.decode()}" for tag in TAGS] for kind in ("kept", "passing"))
        commands = [("MSET", *(word for key in kept + passing for word in (key, name))), ("DEL", *passing)]
        for lists in self.groups:
            commands += [("MULTI",), *(("RPUSH", key, name) for key in lists), ("EXEC",)]
        replies = connection.pipeline([*commands, ("MGET", *kept), ("WAIT", self.replicas, 50)])
        errors = [str(reply) for reply in replies if isinstance(reply, resp.ReplyError)]
        self.problems += errors
        if not errors and replies[-1] >= self.replicas:
            self.safe.append(name)
            if (replies[1], replies[-2]) != (3, [name] * 3):  # a part of DEL that ran twice would count less
                self.problems.append(replies)


class Kills(RouterCase):
    def play(self, primaries, replicas, groups):
        options = {"cluster_node_timeout": 700, "router_max_wait": 30000, "io_threads": 2}
        cluster = self.routed(primaries, replicas, **options)
        entry = self.join(cluster, **options)
        with Journal(entry.router_port, replicas, groups) as journal:
            for kill in range(KILLS):
                enough = len(journal.safe) + 50
                until(lambda enough=enough: len(journal.safe) > enough, 30, "writes are acknowledged")
                slot = slot_of(TAGS[kill % 3])
                victim = cluster.owner_of(slot)
                victim.kill()
                cluster.wait_failover(slot, victim)
                victim.restart()
                cluster.wait_healthy()
        self.assertEqual(journal.problems, [])
        client = self.plain(entry)
        for tag in TAGS:
            self.assertTrue(client.mget([f"{{{tag}}}kept:{name.decode()}" for name in journal.safe]) == journal.safe)
        for lists in groups:
            first, *others = (client.lrange(key, 0, -1) for key in lists)
            self.assertEqual(len(first), len(set(first)), "nothing is done twice")
            self.assertEqual(set(journal.safe) - set(first), set(), "nothing acknowledged is lost")
            self.assertTrue(all(other == first for other in others), "no transaction is done in part")
        print(f"{KILLS} kills, {journal.rounds} turns, {len(journal.safe)} acknowledged by replicas")

    @slow
    def test_three_primaries(self):
        self.play(3, 1, ["bf", "cg", "ad"])

    def test_one_primary(self):
        self.play(1, 2, ["abcd"])

    def test_a_pop_that_took_nothing_waits_on_and_an_unknown_outcome_closes(self):
        cluster = self.routed(1, 2, cluster_node_timeout=1000, router_max_wait=20000, router_uncertain="close",
                              router_retry_writes="no")
        primary, entry, _ = cluster.servers
        waiter, writer = self.raw(entry), self.raw(entry)
        writer.call("SET", "n", 0)
        waiter.send(resp.encode("BRPOP", "a", "b", 0))
        until(lambda: primary.info("clients")["blocked_clients"] == "1", 10, "it waits")
        primary.freeze()
        writer.send(resp.encode("INCR", "n"))
        self.assertFalse(writer.has_input(0.2))
        primary.kill()
        self.assertEqual(writer.read_to_end(), b"")
        self.raw(entry).call("RPUSH", "b", "job")
        self.assertEqual(waiter.read(), [b"b", b"job"])

    @slow
    def test_a_hand_over_sends_the_waiting_writes_on_at_once(self):
        cluster = self.routed(1, 2, hz=1, cluster_node_timeout=15000)
        primary, replica, _ = cluster.servers
        with Units(replica.router_port, 2) as units:
            replica.call("CLUSTER", "FAILOVER")
            cluster.wait_failover(0, primary)
            cluster.wait_healthy()
            primary.terminate()
        self.assertEqual(units.problems, [])

    @slow
    def test_a_primary_that_is_stopped_redirects_until_the_routers_know(self):
        cluster = self.routed(3, 1, cluster_node_timeout=15000, io_threads=2)
        with Units(cluster.servers[3].router_port, 2) as units:
            for primary in cluster.servers[:3]:
                began = time.monotonic()
                primary.terminate()
                self.assertGreater(time.monotonic() - began, 0.25)
                primary.restart()
                cluster.wait_healthy()
        self.assertEqual(units.problems, [])
