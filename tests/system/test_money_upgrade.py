"""A cluster with default settings rolls from the last release to this one, while clients pay each other over all primaries."""

import collections
import os

from compat import last_release
from integration.lib.bank import Bank
from integration.lib.router import RouterCase
from integration.lib.server import DEFAULTS, Kind
from integration.lib.spans import counter, wait_decided
from integration.lib.transfer import everything, expect_same
from system.fault_case import PATIENCE, listed
from system.node_faults import NODE_TIMEOUT, SHARDS, Faults

SEED = int(os.environ.get("GUCCHO_MONEY_SEED", "1"))


def versions_of(servers):
    return collections.Counter(server.info("server")["guccho_version"] for server in servers)


class MoneyUpgrade(RouterCase):
    def test_the_sum_stays_in_each_mix_of_the_releases(self):
        old = Kind("guccho", last_release.program("guccho-node"), DEFAULTS.directives)
        nodes = self.routed(SHARDS, 1, kinds=[old] * 2 * SHARDS, cluster_node_timeout=NODE_TIMEOUT * 1000,
                            cluster_allow_replica_migration="no")
        bank, events = Bank(nodes.servers, SEED), collections.Counter()
        faults = Faults(nodes, bank, SEED)
        with bank, faults.moving_slots(events):
            # Any order gives old and new coordinators, deciders and replicas.
            for upgraded, server in enumerate(faults.dice.sample(nodes.servers, len(nodes.servers))):
                self.assertEqual(versions_of(nodes.servers)[last_release.VERSION], len(nodes.servers) - upgraded)
                bank.rush(server)
                faults.stop(server)
                server.kind = DEFAULTS
                server.restart()
                nodes.wait_healthy(PATIENCE)
                bank.wait_served()
                bank.rush(server)
                bank.audit()
        bank.audit()
        self.assertNotIn(last_release.VERSION, versions_of(nodes.servers))
        wait_decided(nodes.servers, PATIENCE)
        nodes.wait_replicated(PATIENCE)
        for first, second in faults.shards:
            expect_same(everything([first]), everything([second]))
        self.assertGreater(sum(counter(server, "transaction_commits") for server in nodes.servers), 0)
        print(f"figure   seed {SEED}: {listed(bank.outcomes)}; errors: {listed(bank.errors)}; {listed(events)}", flush=True)
