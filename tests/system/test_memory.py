"""Nodes in control groups with a real memory limit: the kernel ends none, and no key is lost but by eviction.

`./dev memory` runs it for an hour. `tests/run.py --server redis system.test_memory` shows how redis-server fares.
"""

import contextlib
import itertools
import resource
import tempfile
import time

from integration.lib import admin, ports
from integration.lib.case import Case
from integration.lib.cluster import Cluster, offset
from integration.lib.marks import length
from integration.lib.members import wait_members
from integration.lib.resp import Connection, encode
from integration.lib.router import routed_cluster
from integration.lib.server import GUCCHO, SUBJECT, Server
from integration.lib.slots import names_in, slot_of
from integration.lib.spans import A, B, C
from integration.lib.wait import until
from system.cgroup import MIB, MemoryGroup
from system.isolation import run
from system.memory_load import NOISE, Load
from system.promises.storm import FULL_NODE, Storm, count_clients
from system.promises.table import Allowed, Table

RUNS_ALONE = True  # it takes both processors and the disk
LIMITS = (256 * MIB, 128 * MIB, 2048 * MIB)
POLICIES = ("allkeys-lru", "noeviction", "volatile-ttl", "allkeys-lfu", "volatile-lru", "allkeys-random", "volatile-lfu",
            "volatile-random")
MODES = {"no files": {"save": '""', "appendonly": "no"},
         "snapshots": {"save": "3600 1", "appendonly": "no"},
         "append-only file": {"save": '""', "appendonly": "yes"}}
PATIENCE = 180  # seconds, for a sync or a load of 1.5 GB on a busy machine
# Beside the load and a storm, a command may also wait longer than router-max-wait for a lock or an index.
OVERLOADED = Allowed(f"{FULL_NODE.refusals}|.*TRYAGAIN|.*CLUSTERDOWN.*not executed", closed_connections=True)


def combinations():
    """Each of the 72 once. The first three have each limit and each mode."""
    modes = list(MODES)
    for turn in itertools.count():
        yield LIMITS[turn % 3], POLICIES[turn % 8], modes[(2 - turn + turn // 24) % 3]


class Limited(Case):
    def confine(self, server, limit):
        """Before its start. redis-server gets the maxmemory that a node of ours chooses by itself."""
        server.group = MemoryGroup(limit)
        server.cgroup = server.group.processes
        if SUBJECT is not GUCCHO:
            server.directives["maxmemory"] = limit // 4 * 3
        self.addCleanup(server.group.remove)

    def assert_none_killed(self, *servers):
        self.assertEqual([server.group.kills() for server in servers], [0] * len(servers), "the kernel has ended a node")


class OrdinaryDays(Limited):
    """One cause at a time, in 256 MiB."""

    def node(self, **directives):
        server = Server(cluster=False, save='""', maxmemory_policy="allkeys-lru", **directives)
        self.confine(server, 256 * MIB)
        self._started.append(server)
        self.addCleanup(server.remove)
        self.addCleanup(self.assert_none_killed, server)
        return server.start()

    @staticmethod
    def write(server, prefix, count, size):
        with server.connect() as connection:
            step = max(1, min(5000, 4 * MIB // size))
            for first in range(0, count, step):
                replies = connection.pipeline([("SET", f"{prefix}{n}", NOISE[:size]) for n in range(first, first + step)])
                assert set(replies) == {"OK"}, set(replies)

    def test_one_pipeline_that_is_read_late(self):
        server = self.node()
        self.write(server, "key", 1600, 100_000)
        with server.connect() as connection:
            connection.send(b"".join(encode("GET", f"key{number}") for number in range(1600)))
            time.sleep(1)
            self.assertEqual({connection.read() for _ in range(1600)}, {NOISE[:100_000]})

    def test_only_the_default_maxmemory_follows_a_resize(self):
        default, chosen = self.node(), self.node(maxmemory=100 * MIB)
        for server in (chosen, default):
            server.group.raise_limit(512 * MIB)
            until(lambda server=server: "stays within 512 MiB" in server.log(), 10, "the node has read the new limit")
        until(lambda: int(default.info("memory")["mem_data_limit"]) == 384 * MIB, 10, "the room for data has grown")
        self.assertEqual(int(chosen.info("memory")["maxmemory"]), 100 * MIB)

    def test_without_its_live_setting_maxmemory_has_the_default_of_the_present_limit(self):
        with tempfile.NamedTemporaryFile("w") as file:
            print("guccho-live-settings 1\ndirective maxmemory 100mb", file=file, flush=True)
            server = self.node(live_settings_file=file.name)
        server.group.raise_limit(512 * MIB)
        until(lambda: "stays within 512 MiB" in server.log(), 10, "the node has read the new limit")
        admin.call(server, "SetLiveSettings", r'guard { fencing_term: 1 } text: "guccho-live-settings 1\n"')
        self.assertEqual(int(server.info("memory")["maxmemory"]), 384 * MIB)

    def test_a_command_that_lacks_room_gets_the_holes_of_a_node_that_is_not_tight(self):
        server = self.node(activedefrag="no")
        self.write(server, "key", 170_000, 900)
        with server.connect() as connection:
            for first in range(0, 300_000, 10_000):
                connection.call("RPUSH", "list", *(f"{number:040}" for number in range(first, first + 10_000)))
            connection.call("DEL", *(f"key{number}" for number in range(170_000) if number % 4))
            sort = ("SORT_RO", "list", "ALPHA")
            self.assertRegex(str(connection.pipeline([sort])[0]), "^OOM")
            until(lambda: isinstance(connection.pipeline([sort])[0], list), 20, "the node has made room")

    def test_values_that_change_in_size(self):
        server = self.node()
        for step, (count, size) in enumerate([(250_000, 1000), (200_000, 100), (6000, 10_000), (600, 100_000), (60_000, 1500)]):
            self.write(server, f"{step}-", count, size)
        until(lambda: self.write(server, f"{time.monotonic()}-", 400, 10_000)
              or int(server.info("memory")["used_memory"]) >= 0.7 * 256 * MIB, 20, "70 % of the limit hold data")

    def test_subscribers_that_do_not_read(self):
        server = self.node()
        self.write(server, "key", 2000, 100_000)
        keys = server.call("DBSIZE")
        for _ in range(10):
            subscriber = server.connect()
            self.addCleanup(subscriber.close)
            subscriber.call("SUBSCRIBE", "news")
        with server.connect() as publisher:
            for _ in range(400):
                publisher.call("PUBLISH", "news", NOISE[:100_000])
        self.assertGreater(server.call("DBSIZE"), 0.9 * keys, "the subscribers cost the cache its keys")

    def test_thousands_of_clients_with_large_values(self):
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        for size in (60_000, 30_000):
            with self.subTest(size=size):
                server = self.node(tcp_backlog=4096)
                self.write(server, "key", 2000, 100_000)
                # It ends with 1 at the first error reply or closed connection.
                run("redis-benchmark", "-p", server.port, "--csv", "-t", "set,get", "-c", 3000, "-n", 9000, "-r", 100, "-d", size)

    def test_the_reads_of_thousands_of_clients_pile_up_at_a_busy_worker(self):
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        for size in (60_000, 30_000):
            with self.subTest(size=size), contextlib.ExitStack() as stack:
                server = self.node(io_threads=2, tcp_backlog=4096)
                self.write(server, "key", 1800, 100_000)
                server.call("SET", "hot", NOISE[:size])
                busy, *readers = [stack.enter_context(server.connect()) for _ in range(4000)]
                readers[-1].call("PING")
                busy.send(encode("EVAL", "for i = 1, 6e7 do end", 1, "hot"))
                for reader in readers:
                    reader.send(encode("GET", "hot"))
                self.assertEqual({reader.read() for reader in readers}, {NOISE[:size]})

    def test_holes_in_huge_pages_leave_the_containers_account(self):
        server = self.node()
        self.write(server, "key", 100_000, 900)
        time.sleep(2)  # a background thread makes the huge pages
        with server.connect() as connection:
            for first in range(0, 100_000, 1000):
                connection.call("DEL", *(f"key{number}" for number in range(first, first + 900)))
        until(lambda: server.group.anonymous_bytes() < 50 * MIB, 5, "the container is charged only for the keys that are left")

    def test_an_aof_of_values_that_changed_in_size_loads(self):
        server = self.node(appendonly="yes", auto_aof_rewrite_percentage=0)
        for step, (count, size) in enumerate([(250_000, 900), (12_000, 10_000), (5, 16 * MIB)]):
            self.write(server, f"{step}-", count, size)
        server.call("CONFIG", "SET", "maxmemory-policy", "noeviction")
        keys = server.call("DBSIZE")
        server.terminate()
        server.directives["maxmemory-policy"] = "noeviction"
        server.restart(wait=False)
        until(lambda: not server.alive() or server.call("DBSIZE") == keys, PATIENCE, "the AOF is loaded")
        self.assertTrue(server.alive())

    def test_a_replica_has_room_for_a_large_value_that_its_primary_evicted_for(self):
        cluster = Cluster(1, 1, save='""', maxmemory_policy="allkeys-random", cluster_node_timeout=20000)
        self._started.append(cluster)
        for server in cluster.servers:
            self.confine(server, 256 * MIB)
        self.addCleanup(cluster.remove)
        self.addCleanup(self.assert_none_killed, *cluster.servers)
        primary, replica = cluster.start().form().servers
        self.write(primary, "key", 220_000, 900)
        self.write(primary, "large", 1, 40 * MIB)
        cluster.wait_replicated(PATIENCE)
        # The primary may still evict, and the replica follows.
        until(lambda: replica.call("DBSIZE") == primary.call("DBSIZE"), PATIENCE, "both have the same number of keys")

    def test_a_thousand_writers_wait_for_a_stalled_member(self):
        cluster = routed_cluster(3, 1, save='""', acknowledge="replica", cluster_node_timeout=30000, router_max_wait=30000)
        self._started.append(cluster)
        for server in cluster.servers:
            self.confine(server, 128 * MIB)
        self.addCleanup(cluster.remove)
        self.addCleanup(self.assert_none_killed, *cluster.servers)
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        primary, other = cluster.start().form().servers[:2]
        wait_members(cluster)
        cluster.servers[3].freeze()
        request = (encode("SET", A, NOISE[:30_000]) + encode("GET", A)) * 3
        writers = [Connection(port, timeout=60) for port in (primary.port, other.router_port) * 500]
        for writer in writers:
            self.addCleanup(writer.close)
            writer.send(request)
        time.sleep(1)
        with Connection(other.router_port, timeout=2) as bystander:
            self.assertEqual(bystander.pipeline([("INCR", B), ("INCR", C)]), [1, 1], "other shards do not notice")
        cluster.servers[3].thaw()
        self.assertEqual({str(writer.read())[:60] for writer in writers for _ in range(6)}, {"OK", str(NOISE[:30_000])[:60]})

    def test_one_big_string_is_saved_and_loaded_while_it_changes(self):
        server = self.node()
        server.call("SETBIT", "bits", 150 * MIB * 8, 1)
        server.call("BGSAVE")
        with server.connect() as connection:
            self.assertEqual(set(connection.pipeline([("SETBIT", "bits", n * MIB * 8, 1) for n in range(150)])), {0})
        until(lambda: server.info("persistence")["rdb_bgsave_in_progress"] == "0", PATIENCE, "the save has ended")
        self.assertEqual(server.info("persistence")["rdb_last_bgsave_status"], "ok")
        server.kill()
        server.restart(wait=False)
        until(lambda: server.call("STRLEN", "bits") == 150 * MIB + 1, PATIENCE, "the string is loaded")


class Everything(Limited):
    """Rounds of one limit, policy and persistence mode. The first of two shards is kept full."""

    def test_all_at_once(self):
        seconds = length("GUCCHO_MEMORY_SECONDS", 0, 300)
        first = length("GUCCHO_MEMORY_FIRST_ROUND", 0, 0)
        end = time.monotonic() + seconds
        for number, combination in itertools.islice(enumerate(combinations()), first, None):
            if number >= first + 3 and time.monotonic() > end:
                break
            self._started = []
            self.play(number, *combination)
            self.doCleanups()

    def play(self, number, limit, policy, mode):
        began = time.monotonic()
        self.start(limit, policy, mode)
        try:
            if SUBJECT is GUCCHO:
                self.press_with_workloads(number)
            self.fill()
            with self.load:
                self.disturb(mode)
            self.check()
            if SUBJECT is GUCCHO:
                evicted = self.evicted()
                with self.load:
                    self.move_slots()
                # The source may still evict its copy of a key that the target has.
                self.check(most_surplus=self.evicted() - evicted)
            if mode != "no files":
                self.restart_shard()
                self.check()
        finally:
            self.assert_none_killed(*self.cluster.servers)
        share = self.fill()
        if limit >= 256 * MIB:
            self.assertGreaterEqual(share, 0.7)
        print(f"round {number}: {limit // MIB} MiB, {policy}, {mode}: {time.monotonic() - began:.0f} s, data {share:.0%}, "
              f"{self.evicted()} evicted, {dict(self.load.counts)}", flush=True)

    def start(self, limit, policy, mode):
        self.limit, self.policy, self.earlier_evictions = limit, policy, 0
        self.cluster = routed_cluster(2, 1, maxmemory_policy=policy, cluster_node_timeout=20000, **MODES[mode],
                                      busy_reply_threshold=60000,  # a script that hoards 500 MB takes seconds
                                      **({"io_threads": 2, "shutdown_timeout": 60} if SUBJECT is GUCCHO else {}))
        self._started.append(self.cluster)
        for server in self.cluster.servers:
            self.confine(server, limit)
            if SUBJECT is GUCCHO:
                self.addCleanup(ports.give_back, server.router_port, 1)
        self.addCleanup(self.cluster.remove)
        self.cluster.start().form()
        self.primary, self.neighbour, self.replica, _ = self.cluster.servers
        self.tags = names_in(0, 8191, 400)
        self.entries = [self.primary, self.primary, self.neighbour]
        self.load = self.new_load()

    def new_load(self):
        return Load(lambda rng: rng.choice(self.entries).router_port if SUBJECT is GUCCHO else self.primary.port,
                    self.tags, self.limit, self.policy)

    def press_with_workloads(self, number):
        """All workloads of the table of promises run beside the load. Each round has the storms of a fifth of them.
        The cluster is empty afterwards, since the later checks count its keys."""
        keeps_keys = not self.policy.startswith("allkeys")
        table = Table(lambda: self.neighbour.router_port)
        self.addCleanup(table.close)
        table.begin()
        storms = [Storm(client.workload, lambda: self.primary.router_port, keeps_keys, OVERLOADED)
                  for client in table.clients[number % 5::5]]
        self.fill()
        with self.load, table.running(OVERLOADED, pause=0.5):
            for storm in storms:
                storm.run(lambda: self.primary.call("PING"))
                storm.remove_writes()
        self.assertEqual(self.load.problems, [])
        for client in table.clients if keeps_keys else []:
            assert not client.problem, f"{client.workload.name} {client.problem}"
        table.close()
        until(lambda: all(count_clients(server) < 100 for server in self.entries), PATIENCE, "the storms' clients have gone")
        with Connection(self.primary.router_port, timeout=PATIENCE) as connection:
            until(lambda: connection.call("FLUSHALL") and time.sleep(1) is None and connection.call("DBSIZE") == 0, PATIENCE,
                  "the last writes of those clients are flushed too")
        self.cluster.wait_healthy(PATIENCE)
        self.cluster.wait_replicated(PATIENCE)
        for server in self.cluster.servers:
            server.call("CONFIG", "RESETSTAT")
        self.load = self.new_load()

    def fill(self):
        """Returns the share of the limit that holds data."""
        def share():
            return int(self.primary.info("memory")["used_memory"]) / self.limit

        def is_full():
            memory = self.primary.info("memory")
            return int(memory["used_memory"]) >= 0.98 * int(memory.get("mem_data_limit", memory["maxmemory"]))

        def has_filled():
            self.load.fill(is_full)
            return self.limit < 256 * MIB or share() >= 0.7
        until(has_filled, 30, "70 % of the limit hold data")
        return share()

    def disturb(self, mode):
        time.sleep(2)
        self.replace(self.replica)
        if mode != "no files":
            self.rewrite(mode)

    def replace(self, replica):
        """As a rollout does to a pod without a volume: the replica needs a full sync, while the clients write."""
        syncs = int(self.primary.info("stats")["sync_full"])
        self.earlier_evictions += int(replica.info("stats")["evicted_keys"])
        replica.kill()
        written = offset(self.primary)
        until(lambda: offset(self.primary) > written + 2 * MIB, PATIENCE, "the backlog has moved on")
        replica.restart(wait=False)
        until(lambda: not self.primary.alive() or (int(self.primary.info("stats")["sync_full"]) > syncs and self.is_in_sync()),
              PATIENCE, "the replica is in sync")

    def is_in_sync(self):
        if not self.replica.alive():
            raise AssertionError("the replica has ended")
        return self.replica.info("replication")["master_link_status"] == "up"

    def rewrite(self, mode):
        command, busy, status = "BGSAVE", "rdb_bgsave_in_progress", "rdb_last_bgsave_status"
        if mode == "append-only file":
            command, busy, status = "BGREWRITEAOF", "aof_rewrite_in_progress", "aof_last_bgrewrite_status"
        success = "AOF rewrite finished successfully" if mode == "append-only file" else "DB saved on disk"
        before = {server: server.log().count(success) for server in (self.primary, self.replica)}
        answers = {server: server.ask(command) for server in (self.primary, self.replica)}  # one may be under way

        def has_written(server):
            """A burst may cost a node one snapshot. Under much load, the next rewrite begins as the last one ends."""
            info = server.info("persistence")
            if server.log().count(success) > before[server]:
                return True
            if info[busy] == "0":
                self.load.counts["snapshots given up" if info[status] != "ok" else "snapshots asked again"] += 1
                answers[server] = server.ask(command)
            raise ValueError(f"{command} answered {answers[server]}\n{server.tail(10)}")
        for server in (self.primary, self.replica):
            # A busy worker gives a snapshot a twelfth of its time.
            until(lambda server=server: has_written(server), PATIENCE * max(1, self.limit // (512 * MIB)),
                  f"{server} has written its file")

    def move_slots(self):
        time.sleep(1)
        slots = sorted({slot_of(tag) for tag in self.tags[1:21]} - {slot_of(self.tags[0])})
        admin.migrate(self.primary, self.neighbour.node_id(), [(slot, slot) for slot in slots], "away")
        self.assertEqual(admin.finished(self.primary, "away", PATIENCE)["state"], "STATE_DONE")

    def restart_shard(self):
        """Both nodes load their files, and the one that is the replica then catches up."""
        self.primary.call("CONFIG", "SET", "maxmemory-policy", "noeviction")  # so that its count is final
        self.earlier_evictions += sum(int(server.info("stats")["evicted_keys"]) for server in (self.primary, self.replica))
        for server in (self.replica, self.primary):
            server.process.terminate()
            self.assertEqual(server.process.wait(PATIENCE), 0)
        for server in (self.primary, self.replica):
            server.restart(wait=False)
        self.cluster.wait_healthy(PATIENCE)
        if self.primary.role() != "master":
            self.primary, self.replica = self.replica, self.primary

    def evicted(self):
        return self.earlier_evictions + sum(int(server.info("stats")["evicted_keys"]) for server in self.cluster.servers)

    def check(self, most_surplus=0):
        self.assertEqual(self.load.problems, [])
        self.cluster.wait_healthy(PATIENCE)

        def keys():
            sizes = [server.call("DBSIZE") for server in (self.primary, self.neighbour, self.replica)]
            surplus = sizes[0] + sizes[1] + self.evicted() - self.load.keys
            if sizes[0] != sizes[2] or not 0 <= surplus <= most_surplus:
                raise ValueError(f"the primaries and the replica have {sizes} keys, which is {surplus:+}")
            self.load.keys += surplus
            return True
        until(keys, 60, "each key is there or was evicted, on the replica too")
        if self.policy == "noeviction":
            self.assertEqual(self.evicted(), 0)
        for key, size in self.load.samples.items():
            value = self.primary.ask("GET", key)
            if str(value).startswith("MOVED"):
                value = self.neighbour.call("GET", key)
            if value is not None or self.policy == "noeviction":
                self.assertTrue(value == NOISE[:size], f"{key} has another value")
