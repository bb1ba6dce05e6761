"""What Valkey and we tell each other beside plain writes: formats, moves of slots, addresses, shutdowns."""

import contextlib

from compat.moving import Client
from compat.valkey.held import expect_same_data, held_by, kill_without_data
from integration.lib.case import Case
from integration.lib.marks import slow
from integration.lib.server import GUCCHO, REDIS, VALKEY, Kind
from integration.lib.wait import until

FAR = 4_000_000_000_000
SLOT_OF_B = 3300


def own_line(server):
    return next(node.line for node in server.cluster_nodes() if "myself" in node.flags)


def write_timed_hashes(server):
    server.call("HSETEX", "small", "PXAT", FAR, "FIELDS", 1, "f", "v")
    server.call("HSET", "large", *range(60000))
    server.call("HPEXPIREAT", "large", FAR, "FIELDS", 3, 0, 2, 4)


class Formats(Case):
    @slow
    def test_replicas_of_both_kinds_sync_at_once(self):
        primary, *replicas = self.cluster(1, 2, kinds=[GUCCHO, VALKEY, GUCCHO]).servers
        for replica in replicas:
            kill_without_data(replica)
        write_timed_hashes(primary)
        for replica in replicas:
            replica.restart(wait=False)
        for replica in replicas:
            expect_same_data(primary, replica)
        self.assertEqual(primary.info("stats")["sync_full"], "4")

    def test_numbers_that_only_we_read_reach_a_valkey_replica(self):
        primary, replica = self.cluster(1, 1, kinds=[GUCCHO, VALKEY]).servers
        for n, number in enumerate(["0x1F", " 1", "1\0x", ""]):
            primary.call("RPUSH", f"{{a}}list{n}", number, 2)
            primary.call("SORT", f"{{a}}list{n}", "STORE", f"{{a}}sorted{n}")
        primary.call("ZINCRBY", "{a}z", "-0x1F", "m")
        primary.call("ZUNIONSTORE", "{a}weighted", 1, "{a}z", "WEIGHTS", "0x2")
        expect_same_data(primary, replica)

    @slow
    def test_we_start_on_valkeys_files(self):
        for appendonly in ("no", "yes"):
            theirs = self.cluster(1, 0, kinds=[VALKEY], appendonly=appendonly, availability_zone="a").servers[0]
            write_timed_hashes(theirs)
            theirs.call("MSETEX", 2, "{b}1", 1, "{b}2", 2, "EX", 1000)
            theirs.call("SAVE")
            wanted = held_by(theirs)
            theirs.terminate()
            ours = self.server(GUCCHO, directory=theirs.directory, appendonly=appendonly)
            until(lambda ours=ours: ours.cluster_info()["cluster_state"] == "ok" and ours.call("DBSIZE"), 20, "it serves")
            self.assertEqual(held_by(ours), wanted)

    def test_migrate_names_a_hash_that_the_target_cannot_hold(self):
        ours, old = self.server(GUCCHO, cluster=False), self.server(REDIS, cluster=False)
        write_timed_hashes(ours)
        old.call("SET", "small", "kept")
        self.assertRegex(str(ours.ask("MIGRATE", "127.0.0.1", old.port, "small", 0, 5000, "REPLACE")),
                         "FieldExpiryUnknown: 'small' .* Redis 7.0")
        self.assertEqual((ours.call("HGET", "small", "f"), old.call("GET", "small")), (b"v", b"kept"))

    def test_a_later_expiry_than_ours_ends_in_the_year_4199(self):
        primary, replica = self.cluster(1, 1, kinds=[VALKEY, GUCCHO]).servers
        primary.call("HSETEX", "b", "PXAT", 2**62, "FIELDS", 1, "f", "v")
        primary.call("RESTORE", "c", 0, primary.call("DUMP", "b"))
        held = until(lambda: replica.call("DBSIZE") == 2 and held_by(replica), 10, "both arrive")
        self.assertEqual([held[key][2] for key in (b"b", b"c")], [{b"f": (b"v", 2**46 - 1)}] * 2)
        self.assertEqual(replica.info("guccho")["replica_divergences"], "0")

    def test_a_write_to_another_database_ends_the_link_by_name(self):
        primary, replica = self.cluster(1, 1, kinds=[VALKEY, GUCCHO], cluster_databases=2).servers
        primary.call("SET", "b", 1)
        expect_same_data(primary, replica)
        with primary.connect() as client:
            until(lambda: client.pipeline([("SELECT", 1), ("FLUSHDB",)])
                  and "'SELECT'" in replica.info("guccho")["replica_sync_error"], 20, "INFO says why")
        self.assertEqual(replica.call("DBSIZE"), 1)


class Orders(Case):
    """Valkey primaries, with our replicas."""

    def setUp(self):
        super().setUp()
        valkey = Kind("valkey", VALKEY.checked_executable(), {**VALKEY.directives, "enable-debug-command": "yes"})
        self.mixed = self.cluster(3, 1, kinds=[valkey] * 3 + [GUCCHO] * 3, cluster_node_timeout=4000)
        self.source, self.target, _, self.of_source, self.of_target, _ = self.mixed.servers
        self.source.call("SET", "b", 1)

    def take_over(self, primary, replica, slot):
        self.mixed.wait_replicated()
        self.assertEqual(replica.info("guccho")["replica_divergences"], "0")
        primary.kill()
        replica.call("CLUSTER", "FAILOVER", "TAKEOVER")
        self.assertIs(self.mixed.wait_failover(slot, primary), replica)

    def import_slot(self, to_its_end):
        self.source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", int(not to_its_end))
        self.source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", SLOT_OF_B, SLOT_OF_B, "NODE", self.target.node_id())
        until(lambda: self.of_target.call("DBSIZE") == 1, 20, "the copy arrives")

    def test_an_open_slot_stays_open_after_a_failover(self):
        self.mixed.wait_replicated()
        for slot in (SLOT_OF_B, 7):
            self.target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", self.source.node_id(), "TIMEOUT", 10000)
            self.source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", self.target.node_id(), "TIMEOUT", 10000)
        for server in (self.source, self.target):
            server.call("CLUSTER", "SETSLOT", 7, "STABLE", "TIMEOUT", 10000)
        self.take_over(self.source, self.of_source, 0)
        self.take_over(self.target, self.of_target, 6000)
        self.assertEqual(own_line(self.of_source).split()[9:], [f"[{SLOT_OF_B}->-{self.of_target.node_id()}]"])
        self.assertEqual(own_line(self.of_target).split()[9:], [f"[{SLOT_OF_B}-<-{self.of_source.node_id()}]"])

    def test_the_keys_of_an_import_that_ended_stay(self):
        self.import_slot(to_its_end=True)
        self.mixed.wait_failover(SLOT_OF_B, self.source)
        self.take_over(self.target, self.of_target, 6000)
        self.assertEqual(self.of_target.call("GET", "b"), b"1")

    def test_the_copies_of_an_import_that_broke_off_go(self):
        self.import_slot(to_its_end=False)
        self.expect_copies_to_go()

    def test_also_those_that_came_by_a_full_sync(self):
        self.import_slot(to_its_end=False)
        self.of_target.kill()
        self.of_target.restart()
        until(lambda: self.of_target.call("ROLE")[3] == b"connected" and self.of_target.call("DBSIZE") == 1, 20, "it syncs")
        self.expect_copies_to_go()

    def expect_copies_to_go(self):
        self.take_over(self.target, self.of_target, 6000)
        until(lambda: self.of_target.call("DBSIZE") == 0, 10, "the copy goes")
        self.assertEqual(self.source.call("GET", "b"), b"1")

    def test_a_primary_that_shuts_down_hands_over(self):
        for server in self.mixed.servers:
            server.call("CONFIG", "SET", "cluster-node-timeout", 60000)
        self.mixed.wait_replicated()
        with contextlib.suppress(EOFError, ConnectionError):
            self.source.call("SHUTDOWN", "FAILOVER")
        self.assertIs(self.mixed.wait_failover(0, self.source, 20), self.of_source)


class Views(Case):
    def test_addresses_for_clients_and_zones_are_exchanged(self):
        servers = self.cluster(3, 0, kinds=[VALKEY, GUCCHO, GUCCHO]).servers
        for n, server in enumerate(servers, 1):
            server.call("CONFIG", "SET", "cluster-announce-client-ipv4", f"127.0.1.{n}", "cluster-announce-client-port", n,
                        "availability-zone", f"zone-{n}")
        wanted = [[b"127.0.1.%d" % n, n, server.node_id().encode(), [b"availability-zone", b"zone-%d" % n]]
                  for n, server in enumerate(servers, 1)]
        until(lambda: all([row[2] for row in server.call("CLUSTER", "SLOTS")] == wanted for server in servers), 20, "all agree")
        self.assertEqual(servers[1].call("HELLO")[-2:], [b"availability_zone", b"zone-2"])

    def test_clusterscan_walks_over_nodes_of_both_kinds(self):
        client = Client(self.cluster(3, 0, kinds=[GUCCHO, VALKEY, GUCCHO]).servers[0].port)
        self.addCleanup(client.close)
        keys = {b"{%d}%d" % (n % 9, n) for n in range(900)}
        for key in keys:
            client.call(key, "SET", key, 1)
        cursor, found = client.call("0", "CLUSTERSCAN", 0)
        while cursor != b"0":
            cursor, more = client.call("redirected", "CLUSTERSCAN", cursor, "COUNT", 7)
            found += more
        self.assertEqual(sorted(found), sorted(keys))
