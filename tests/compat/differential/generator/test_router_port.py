"""Random pipelines get the same replies from a router port as from one redis-server, and leave the same data."""

import contextlib
import os
import shutil
from unittest import mock

from compat.differential.generator import campaign, routed, servers, values
from integration.lib.marks import slow
from integration.lib.router import RouterCase, SlotShuttle
from integration.lib.server import REDIS
from integration.lib.slots import slot_of

BATCHES = int(os.environ.get("GUCCHO_TEST_BATCHES", "150"))
SEED = int(os.environ.get("GUCCHO_TEST_SEED", "300"))
SLOTS = [slot_of(tag) for tag in values.TAGS]

# Beside these, compare.py leaves out the order of KEYS, cursors and the text of INFO, as it does for the cluster port.
UNEQUAL = {
    "wait": "the cluster has replicas",
    **dict.fromkeys(["asking", "readwrite"], "the router port has always accepted it"),
    "client|kill": "it counts the connections of replicas and of other routers too",
}
PACKED_ANEW = {
    "object|encoding": "a value that has come from another node is packed anew, as after a restart of redis-server",
    "dump": "it follows the encoding",
}
UNDER_FAULTS = {
    **PACKED_ANEW,
    "watch": "it is lost when its slot moves, and EXEC answers as if the key had changed",
    **dict.fromkeys(["script|flush", "acl|log", *routed.ORDERS], "it names the dead node"),
}
# What a cluster of several primaries refuses. This list may only shrink.
REFUSALS = {
    rb"^-(CROSSSLOT|ERR SWAPDB) .*one primary": "SWAPDB, and WAIT or a change of functions in MULTI",
}


@slow
class RouterPort(RouterCase):
    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.object(values, "OTHER_SLOT", 0.3))
        self.redis = self.server(REDIS, cluster=False, hz=500, **campaign.SETTINGS)

    def ours(self, primaries, **directives):
        return self.routed(primaries, 1, io_threads=3, cluster_node_timeout=1500, router_max_wait=20000, **campaign.SETTINGS,
                           **directives)

    @contextlib.contextmanager
    def game(self, server, number, refusals, unequal):
        game = routed.Game(self.redis.port, server.router_port, SEED + number, servers.payloads(self.redis), refusals, unequal)
        try:
            yield game
        except campaign.Difference as difference:
            self.fail(f"seed {SEED + number}: {campaign.explain(game, difference, shrinking=False)}")
        finally:
            game.close()
        print(f"{game.coverage.commands} commands, {game.refused.total()} refused")

    def test_one_primary_refuses_nothing(self):
        for number, server in enumerate(self.ours(1).servers):
            with self.game(server, number, {}, UNEQUAL) as game:
                game.play(BATCHES)

    def test_full_syncs_and_rewrites_beside_it_copy_the_same_data(self):
        cluster = self.ours(1, appendonly="yes")
        primary, replica = cluster.servers
        with self.game(primary, 6, {}, UNEQUAL | UNDER_FAULTS) as game:
            for _ in range(BATCHES // 25):
                replica.kill()
                shutil.rmtree(f"{replica.directory}/appendonlydir")
                replica.restart(wait=False)
                for _ in range(5):
                    primary.ask("BGREWRITEAOF")
                    game.play(3)
                cluster.wait_healthy()
                cluster.wait_replicated()
                game.compare_copy(replica.port)
        self.assertNotIn("diverged", replica.log().lower())
        replica.kill()
        primary.terminate()
        copy = self.server(cluster=False, directory=primary.directory, cluster_config_file="alone.conf", appendonly="yes")
        game.compare_copy(copy.port)

    def test_three_primaries_refuse_what_is_listed(self):
        seen = set()
        for number, server in enumerate(self.ours(3).servers[2:4], 2):
            with self.game(server, number, REFUSALS, UNEQUAL | PACKED_ANEW) as game:
                game.play(BATCHES)
            seen |= game.refused.keys()
        self.assertEqual(seen, REFUSALS.keys(), "what is no longer refused leaves the list")

    def test_one_primary_lends_slots_and_dies(self):
        cluster = self.ours(1)
        primary, replica = cluster.servers
        with self.game(replica, 4, REFUSALS, UNEQUAL | UNDER_FAULTS) as game:
            with SlotShuttle(primary, self.join(cluster, **campaign.SETTINGS), SLOTS[:2]) as shuttle:
                while shuttle.is_short_of(5):
                    game.play(BATCHES // 2)
            cluster.wait_healthy()
            cluster.wait_replicated()
            game.refusals = {}
            primary.kill()
            game.play(BATCHES // 2)

    def test_three_primaries_move_slots_and_one_dies(self):
        cluster = self.ours(3)
        first, second, victim = cluster.servers[:3]
        with self.game(second, 5, REFUSALS, UNEQUAL | UNDER_FAULTS) as game:
            with SlotShuttle(first, second, [slot for slot in SLOTS if cluster.owner_of(slot) is first]) as shuttle:
                while shuttle.is_short_of(5):
                    game.play(BATCHES // 2)
            cluster.wait_replicated()
            victim.kill()
            game.play(BATCHES // 2)
