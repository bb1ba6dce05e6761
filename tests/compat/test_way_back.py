"""A cluster over three zones rolls from the last release to this build and back, without an operator and under load."""

import itertools
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from compat import features, last_release
from compat.differential.generator.orders import OrderSearch
from compat.differential.generator.test_concurrent import ConcurrentCase
from integration.lib import zones
from integration.lib.bank import Bank
from integration.lib.marks import slow
from integration.lib.members import wait_members
from integration.lib.resp import Connection
from integration.lib.router import routed_cluster
from integration.lib.server import GUCCHO, Kind
from integration.lib.transfer import everything, expect_same, fill
from integration.lib.wait import until
from integration.test_rollout import Counter
from integration.test_zones import ZoneCase


def released_kind():
    return Kind("guccho", last_release.program("guccho-node"), {})


def restart_as(kind, server, cluster):
    server.terminate()
    server.kind = kind
    server.start()
    wait_members(cluster)


@slow
class UnderRandomCommands(ConcurrentCase):
    def expect_an_order(self):
        operations = self.play_round()
        self.assertIsNotNone(operations, "a command got UNCERTAIN")
        self.assertFalse(OrderSearch(self.model, operations).failure())

    def roll(self, cluster, kind):
        for server in reversed(cluster.servers):
            self.clients = [self.player(other.router_port) for other in cluster.servers if other is not server][1:]
            restart = self.restarter.submit(restart_as, kind, server, cluster)
            while not restart.done():
                self.expect_an_order()
            restart.result()

    def test_one_order_explains_all_replies(self):
        self.restarter = self.enterContext(ThreadPoolExecutor(1))  # a node ends with the thread that has started it
        cluster = self.form(kinds=[released_kind()] * 6, acknowledge="replica", linearizable_reads="yes")
        wait_members(cluster)
        self.roll(cluster, GUCCHO)
        released = f"guccho-{last_release.VERSION}".encode()
        until(lambda: all(released not in server.call("CLUSTER", "INFO") for server in cluster.servers), 30,
              "each node knows of the upgrade")
        for _ in range(30):
            self.expect_an_order()
        self.roll(cluster, released_kind())


@slow
class WayBack(ZoneCase):
    def setUp(self):
        super().setUp()
        self.old = released_kind()
        self.form(zones.spread(routed_cluster(3, 1, kinds=[self.old] * 6, io_threads=1, acknowledge="replica", appendonly="yes")))
        wait_members(self.nodes)

    def roll(self, kind, before_each=lambda: None):
        for server in reversed(self.nodes.servers):
            before_each()
            restart_as(kind, server, self.nodes)

    def commits(self):
        return sum(int(server.info("guccho")["transaction_commits"]) for server in self.nodes.servers)

    def test_transactions_stay_whole(self):
        def audit_and_rush():
            bank.wait_served()
            before = self.commits()
            bank.rush()
            until(lambda: self.commits() > before + 10 or bank.problems, 60, "transactions commit by one record")
            bank.audit()
            bank.rush()

        with Bank(self.nodes.servers) as bank:
            self.roll(GUCCHO, audit_and_rush)
            self.roll(self.old, audit_and_rush)
            bank.wait_served()
        bank.audit()
        print(f"figure   {dict(bank.outcomes)}, errors: {dict(bank.errors)}")
        self.nodes.wait_replicated()
        for primary in self.nodes.current_primaries():
            expect_same(everything(self.nodes.replicas_of(primary)), everything([primary]))

    def test_kills_while_the_versions_are_mixed_lose_nothing_and_set_no_copy_aside(self):
        def kill_a_primary():
            primary = next(victims)
            primary = primary if primary.role() == "master" else self.nodes.current_primaries()[0]
            primary.kill()
            primary.start()
            self.nodes.wait_healthy()
            wait_members(self.nodes)

        victims = itertools.cycle(self.nodes.servers)
        fill(self.nodes.servers[0].router_port, scale=30, databases=[0])
        wanted = everything(self.nodes.current_primaries())
        self.roll(GUCCHO, kill_a_primary)
        self.roll(self.old, kill_a_primary)
        self.roll(GUCCHO)
        expect_same(everything(self.nodes.current_primaries()), wanted)
        self.assertEqual([file for server in self.nodes.servers for file in Path(server.directory).glob("set-aside/*.rdb")], [])

    def test_each_node_serves_search_and_filters_and_gets_the_shared_settings(self):
        def expect_at_each_node():
            for server in self.nodes.servers:
                with Connection(server.router_port) as client:
                    features.expect(client)
                features.wait_settings(server)

        with Connection(self.nodes.servers[0].router_port) as client:
            features.add(client)
            features.share_settings(client)
        self.roll(GUCCHO, expect_at_each_node)
        self.roll(self.old, expect_at_each_node)
        expect_at_each_node()

    def test_the_voters_stay_chosen(self):
        def expect_chosen():
            self.assertEqual({server.info("guccho")["voters_rule"] for server in self.nodes.servers}, {"chosen"})

        zones.wait_chosen(self.nodes)
        with Counter([server.router_port for server in self.nodes.servers], "counted") as counter:
            self.roll(GUCCHO, expect_chosen)
            self.roll(self.old, expect_chosen)
            done = counter.done
            until(lambda: counter.done > done + 100 or counter.problems, 10, "the client goes on")
        self.assertEqual(counter.problems, [])
        zones.wait_chosen(self.nodes)
        wait_members(self.nodes)
        self.lose_the_first_zone()
