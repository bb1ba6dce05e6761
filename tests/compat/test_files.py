"""Data directories go between redis-server 7.0 and us, and those of earlier releases open."""

import hashlib
import re
from pathlib import Path

from compat.differential.generator import campaign, servers
from compat.differential.generator.player import Player, encode
from compat.differential.generator.test_replicas import contents
from compat.differential.generator.units import Generator
from integration.lib import zones
from integration.lib.cluster import Cluster
from integration.lib.files import ALWAYS, FilesCase, aof_files, check_with_redis_tools, copy_released, finish_jobs, serve_all
from integration.lib.marks import slow
from integration.lib.server import GUCCHO, REDIS
from integration.lib.spans import wait_decided
from integration.lib.transfer import Program, everything, expect_same, uri
from integration.lib.wait import until

RELEASED = Path(__file__).parent / "released"
# Each type in its small and its large encodings.
EVERY_TYPE = """
for _, size in ipairs({3, tonumber(ARGV[1])}) do
  for i = 1, size do
    redis.call('APPEND', 'string' .. size, i)
    redis.call('HSET', 'hash' .. size, 'f' .. i, i)
    redis.call('RPUSH', 'list' .. size, string.rep('e', i % 40))
    redis.call('SADD', 'numbers' .. size, i)
    redis.call('SADD', 'set' .. size, 'm' .. i)
    redis.call('ZADD', 'zset' .. size, i / 4, 'm' .. i)
    redis.call('XADD', 'stream' .. size, i, 'f', i)
    redis.call('PFADD', 'hll' .. size, i)
  end
  redis.call('XGROUP', 'CREATE', 'stream' .. size, 'g', 0)
  redis.call('XREADGROUP', 'GROUP', 'g', 'c', 'COUNT', 2, 'STREAMS', 'stream' .. size, '>')
  redis.call('PEXPIREAT', 'hash' .. size, '9999999999999')
end"""
LIBRARY = "#!lua name=kept\nredis.register_function('kept', function() return 7 end)"


def fill(server, size):
    server.call("EVAL", EVERY_TYPE, 0, size)
    server.call("FUNCTION", "LOAD", "REPLACE", LIBRARY)


def identity_flags(place):
    """The private key of a packed backup or archive lies beside it."""
    key = (RELEASED / place).with_name("identity")
    return ["--identity", key] if key.exists() else []


def values_of(servers):
    """The value and the expiry of each key, by database and name."""
    return {place: held[1:] for place, held in everything(servers).items() if place[0] != "library"}


class BothWays(FilesCase):
    def pass_back_and_forth(self, order, **directives):
        """Each server plays random commands of all families while it writes files, and the other one starts on them."""
        server = self.node(REDIS, io_threads=1, **campaign.SETTINGS, **directives)
        generator = Generator(301, servers.payloads(server), 2)
        for kind in (GUCCHO, REDIS, GUCCHO, REDIS):
            server.call("FLUSHALL")
            fill(server, 3000)
            player = Player(server.port, 2)
            for turn in range(12):
                player.send(b"".join(encode(step.words) for unit in campaign.gather(generator.next)[0] for step in unit.steps
                                     if not step.words[0].lower().startswith(b"flush")))
                if turn in (3, 6):
                    server.ask(order)
                player.replies()
            player.close()
            finish_jobs(server)
            wanted = contents(server)
            self.assertEqual(server.terminate(), 0)
            if server.kind is GUCCHO:
                check_with_redis_tools(server)
            server.kind = kind
            server.directives["io-threads"] = 3 if kind is GUCCHO else 1
            held = contents(serve_all(server.restart()))
            self.assertGreater(len(wanted), 20)
            for key in wanted.keys() | held.keys():
                self.assertEqual(held.get(key), wanted.get(key), f"{key} at {kind}")

    @slow
    def test_the_snapshot_file(self):
        self.pass_back_and_forth("BGSAVE", save="900 1")

    @slow
    def test_the_aof(self):
        self.pass_back_and_forth("BGREWRITEAOF", appendonly="yes")

    def test_redis_appends_to_our_last_file(self):
        server = self.node(appendonly="yes")
        for count, kind in enumerate((REDIS, GUCCHO, GUCCHO, GUCCHO), 1):
            self.assertEqual(server.call("INCR", "k"), count)
            self.assertEqual(server.info()["master_replid2"] == "0" * 40, count < 4)
            server.terminate()
            server.kind = kind
            serve_all(server.restart())

    def test_a_standalone_server_with_a_base_of_commands(self):
        redis = self.server(REDIS, cluster=False, appendonly="yes", aof_use_rdb_preamble="no", aof_timestamp_enabled="yes")
        fill(redis, 600)
        redis.call("MSET", "a", 1, "b", 2)
        ours = self.unstarted(dir=redis.directory, appendonly="yes")
        redis.call("BGREWRITEAOF")
        finish_jobs(redis)
        redis.call("MSET", "a", 1, "c", 3)
        redis.terminate()
        wanted = self.node()
        fill(wanted, 600)
        for value, key in enumerate("abc", 1):
            wanted.call("SET", key, value)
        self.assertEqual(contents(serve_all(ours.start())), contents(wanted))


class ReleasedCase(FilesCase):
    def started_on(self, folder, **directives):
        """Its peers' addresses are this machine's, and not the test's: it must not be able to connect."""
        server = self.unstarted(bind_source_addr="192.0.2.1", **directives)
        copy_released(folder, server.directory)
        return server.start()

    def unstarted_cluster(self, folder, replicas, **directives):
        """Three shards on copies of these directories. Only the ports in nodes.conf change, to those of this test."""
        cluster, ports = Cluster(3, replicas, io_threads=1, **ALWAYS, **directives), {}
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        for index, server in enumerate(cluster.servers):
            copy_released(folder / str(index), server.directory)
            former = re.search(r"(:\d+@\d+)\S* myself", (folder / str(index) / "nodes.conf").read_text())[1]
            ports[former] = f":{server.port}@{server.port + 10000}"
        for path in (Path(server.directory, "nodes.conf") for server in cluster.servers):
            path.write_text(re.sub(r":\d+@\d+", lambda found: ports[found[0]], path.read_text()))
        return cluster


class Released(ReleasedCase):
    def test_nobody_has_edited_them(self):
        for release in RELEASED.iterdir():
            listed = dict(line.split()[::-1] for line in (release / "SHA256SUMS").read_text().splitlines())
            found = {str(path.relative_to(release)): hashlib.sha256(path.read_bytes()).hexdigest()
                     for path in release.glob("*/**/*") if path.is_file()}
            self.assertEqual(found, listed)

    @slow
    def test_the_state_of_each_node_opens(self):
        files = list(RELEASED.rglob("nodes.conf"))
        self.assertGreaterEqual(len(files), 98)
        for path in files:
            lines = [line.split() for line in path.read_text().splitlines() if not line.startswith("vars")]
            server = self.started_on(path.parent)
            self.assertEqual(server.node_id(), next(line[0] for line in lines if "myself" in line[2]))
            self.assertEqual({node.id: node.slots for node in server.cluster_nodes()}, {line[0]: line[8:] for line in lines})
            self.assertIn(f"shard {server.call('CLUSTER', 'MYSHARDID').decode()}", next(path.parent.glob("*.guccho")).read_text())

    def holding_the_released_keys(self):
        wanted = self.node()
        fill(wanted, 600)
        wanted.call("HSETEX", "timed", "PXAT", 9999999999999, "FIELDS", 1, "f", 1)
        wanted.call("SET", "after the rewrite", 1)
        return wanted

    def test_the_payloads_are_restored(self):
        for commit in ("324818f", "0838aff", "15e9b1b", "3cb09ee9", "0a889af4"):
            with self.subTest(commit):
                self.restore_payloads(self.node(), RELEASED / commit / "payloads")

    def restore_payloads(self, server, payloads):
        for path in payloads.glob("*.dump"):
            expiry = 9999999999999 if path.stem.startswith("hash") else 0  # a payload has no expiry of its key
            server.call("RESTORE", path.stem.replace("_", " "), expiry, path.read_bytes(), "ABSTTL")
        server.call("FUNCTION", "RESTORE", (payloads / "functions").read_bytes())
        self.assertEqual(contents(server), contents(self.holding_the_released_keys()))

    @slow
    def test_each_backup_fills_a_cluster_of_another_size(self):
        wanted, target = self.holding_the_released_keys(), self.cluster(2, 0)
        with wanted.connect() as connection:
            connection.call("SELECT", 3)
            connection.call("SET", "b", "b in 3")
        for place in ("0838aff/backups", "15e9b1b/backups", "15e9b1b/packed/backups", "3cb09ee9/backups",
                      "3cb09ee9/packed/backups", "0a889af4/backups", "0a889af4/packed/backups"):
            with self.subTest(place):
                Program("restore", "--from", RELEASED / place, "--to", uri(target.servers[0]), *identity_flags(place)).result()
                expect_same(everything(target.servers), everything([wanted]))
            for server in target.servers:
                server.call("FLUSHALL")
                server.call("FUNCTION", "FLUSH")

    @slow
    def test_each_archive_is_restored_at_two_times(self):
        target, untouched = self.node(), {("db3", b"b"): (b"b in 3", 9999999999999)}
        earlier = {b"a": b"11", b"b": b"21", b"c": b"1", b"list": [b"x"]}
        for place, before_the_flush in (("15e9b1b/archive", "2027-01-01T01:07:30.981Z"),
                                        ("15e9b1b/packed/archive", "2027-01-01T01:07:36.516Z"),
                                        ("3cb09ee9/archive", "2027-01-03T14:02:58.127Z"),
                                        ("3cb09ee9/packed/archive", "2027-01-03T14:03:03.174Z"),
                                        ("0a889af4/archive", "2027-01-05T14:14:18.806Z"),
                                        ("0a889af4/packed/archive", "2027-01-05T14:14:24.229Z")):
            flags = identity_flags(place)
            for at, wanted in ((before_the_flush, earlier), ("latest", {b"c": b"2"})):
                with self.subTest(place, at=at):
                    Program("restore", "--from", RELEASED / place, "--to", uri(target), "--at", at, "--replace", *flags).result()
                    self.assertEqual(values_of([target]),
                                     untouched | {("db0", key): (value, -1) for key, value in wanted.items()})
                    self.assertEqual(target.call("FCALL", "kept", 0), 7)

    def test_transactions_in_doubt_end_as_their_decider_recorded(self):
        for commit in ("15e9b1b", "3cb09ee9", "0a889af4"):
            with self.subTest(commit):
                self.expect_decided(RELEASED / commit / "transactions")

    def expect_decided(self, folder):
        cluster = self.unstarted_cluster(folder, 0).start()
        cluster.wait_healthy()
        wait_decided(cluster.servers)
        self.assertEqual({key: int(value) for (_, key), (value, _) in values_of(cluster.servers).items()},
                         {b"b": 9, b"c": 11, b"a": 9, b"g": 11, b"f": 10, b"k": 10})

    def test_chosen_voters_elect_in_sync_replicas_after_a_power_cut(self):
        for commit in ("15e9b1b", "3cb09ee9", "0a889af4"):
            with self.subTest(commit):
                self.expect_elections(RELEASED / commit / "zones")

    def expect_elections(self, folder):
        """The zone of all primaries stays down. An election then needs both the stored voters and the stored boot IDs."""
        cluster = self.unstarted_cluster(folder, 1, acknowledge="replica", cluster_node_timeout=500)
        replicas = [server.start() for server in zones.spread(cluster, crowded=True).servers[3:]]
        for key, server in zip("bca", replicas, strict=True):
            until(lambda key=key, server=server: server.ask("GET", key) == b"1", 30, f"{server} serves {key}")
            self.assertEqual(server.call("INCR", key), 2)
            self.assertEqual(server.info("guccho")["voters_rule"], "chosen")
            self.assertNotIn("DataLost", server.log())

    def test_the_target_of_an_import_stays_read_only(self):
        for commit in ("0838aff", "15e9b1b", "3cb09ee9", "0a889af4"):
            with self.subTest(commit):
                server = self.started_on(RELEASED / commit / "standby", appendonly="yes", cluster_enabled="no")
                self.assertEqual(server.call("GET", "k"), b"copied")
                self.assertIn("READONLY", str(server.ask("SET", "k", 1)))

    def test_the_rosters_are_read_and_saved_again(self):
        def of_others(path):
            own, lines = server.node_id(), path.read_text().splitlines()
            return sorted(line for line in lines if line.startswith("optional-roster ") and own not in line)

        released = RELEASED / "0838aff/state/whole/nodes/0-1/data/nodes.conf.guccho"
        server = self.started_on(released.parent, appendonly="yes", acknowledge="replica")
        saved = Path(server.directory, released.name)
        server.call("CLUSTER", "FAILOVER", "TAKEOVER", "ACCEPT-LOSS")  # a node writes this file only after a change
        until(lambda: saved.read_text() != released.read_text(), 10, "the node has saved its state")
        self.assertEqual(len(of_others(released)), 4)
        self.assertEqual(of_others(saved), of_others(released))

    def test_the_checksums_of_an_aof_reveal_a_changed_value(self):
        server = self.unstarted(appendonly="yes")
        copy_released(RELEASED / "0a889af4/node", server.directory)
        last = aof_files(server)[-1]
        last.write_bytes(last.read_bytes().replace(b"after the", b"after one"))
        self.assertIn("checksum", self.refusal(server))
        server.directives["aof-load-wrong-checksum"] = "yes"
        self.assertEqual(serve_all(server.start()).call("GET", "after one rewrite"), b"1")

    def test_a_volume_keeps_the_addresses_of_its_peers_only_at_its_own_site(self):
        site = RELEASED / "0a889af4/site"
        for namespace, has_addresses in (("web", True), ("test", False)):
            with self.subTest(namespace):
                server = self.unstarted(bind_source_addr="192.0.2.1",
                                        cluster_announce_hostname=f"shop-0-0.shop-nodes.{namespace}.svc")
                server.environment["GUCCHO_SITE_FILE"] = str(site / "mark")
                copy_released(site / "node", server.directory)
                (peer,) = (node for node in server.start().cluster_nodes() if "myself" not in node.flags)
                self.assertEqual(peer.port != 0, has_addresses)

    def test_the_data_files_open(self):
        wanted = self.holding_the_released_keys()
        dumps = list(RELEASED.glob("*/node/dump.rdb"))
        self.assertGreaterEqual(len(dumps), 6)
        for dump in dumps:
            for appendonly, source in (("no", "disk"), ("yes", "append only file")):
                server = serve_all(self.started_on(dump.parent, appendonly=appendonly))
                self.assertIn(f"DB loaded from {source}", server.log())
                self.assertEqual(contents(server), contents(wanted))
                self.assertEqual(server.call("HPEXPIRETIME", "timed", "FIELDS", 1, "f"), [9999999999999])
