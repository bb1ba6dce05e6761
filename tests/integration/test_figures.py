"""Every field of INFO and every metric takes two values at real nodes, or the node's table says why it is constant."""

import collections
import contextlib
import itertools
import os
import re
import subprocess
import tempfile
import time
from pathlib import Path

from integration.lib import files, handmade, ports, resp
from integration.lib.case import Case
from integration.lib.cluster import Cluster
from integration.lib.limits import failing_disk
from integration.lib.marks import slow
from integration.lib.pages import metrics, open_pages
from integration.lib.server import BINARIES, ROOT, Server
from integration.lib.spans import counter, step, wait_decided
from integration.lib.tls import Certificates
from integration.lib.wait import until

# Rows of the table that stand for several lines.
ROW_OF_LINE = re.compile(r"(listener|slave)\d+|(cmdstat|errorstat|latency_percentiles_usec)_.*|cluster_stats_messages_.+_(\w+)"
                         r"|(mem_account_)(?!total).+")
# What this test cannot bring about.
NOT_DRIVEN = {"uptime_in_days": "takes a day", "mem_kernel": "needs a control group",
              "shard_waits": "needs a lasting outage, which test_zones.py brings about",
              "search_retries": "needs a slot that changes its owner between the answers of two shards",
              "search_builds_without_memory": "FT.CREATE drops such an index before the next count",
              "incomplete_stalled": "needs a full node, as in test_index_memory.py",
              "replica_lacks_bloom": "needs a Redis as a replica, as in test_older_replicas.py",
              "replica_lacks_sketches": "needs a Redis as a replica, as in test_older_replicas.py",
              "replica_lacks_json": "needs a Redis as a replica, as in test_older_replicas.py",
              "replica_lacks_field_expiry": "needs a Redis as a replica, as in test_field_expiry.py",
              "acknowledge_fallback": "needs a Redis as a member, as in test_acknowledge.py",
              "acknowledge_syncs": "needs a second machine, as in test_defaults.py",
              "set_aside_copies": "needs a lost copy, as in test_copies.py",
              "set_aside_tails": "needs a lost tail, as in test_copies.py"}


class Figures(Case):
    def setUp(self):
        super().setUp()
        self.seen = collections.defaultdict(set)

    def look(self, *servers):
        for server in servers:
            lines = {**server.info("everything"), **server.info("guccho")}
            if lines["cluster_enabled"] == "1":
                lines |= server.cluster_info()
            for name, value in lines.items():
                several = ROW_OF_LINE.fullmatch(name)
                self.seen[several[several.lastindex] if several else name].add(value)
            for sample, value in metrics(server).items():
                name = sample.partition("{")[0]
                if name.endswith(("_seconds_count", "_usec_count")):
                    name = name.removesuffix("_count")
                self.seen[name].add(sample if name.endswith(("_info", "_role")) else value)

    def moves(self, server, *names, meanwhile=lambda: None):
        def moved():
            meanwhile()
            self.look(server)
            return all(len(self.seen[name]) > 1 for name in names)
        until(moved, 30, f"{names} move")

    def client(self, port, *commands):
        """Sends them, reads nothing, and stays."""
        connection = self.enterContext(resp.Connection(port))
        with contextlib.suppress(OSError):
            connection.send(b"".join(resp.encode(*command) for command in commands))
        return connection

    @slow
    def test_each_moves_or_says_why_not(self):
        cluster = Cluster(3, 1, io_threads=2, cluster_require_full_coverage="no", router_max_wait=50, repl_backlog_size="1mb",
                          acknowledge="primary")
        self._started.append(cluster)
        self.addCleanup(cluster.remove)
        for server in cluster.servers:
            open_pages(server, self.addCleanup)
            server.directives["router-port"] = ports.take()[0]
        cluster.start()
        until(lambda: self.look(*cluster.servers) or True, 10, "the pages are there")
        cluster.form()
        for drive in (self.clients, self.limits, self.memory, self.busy_worker, self.settings, self.members, self.retry,
                      self.spans, self.failures, self.full_sync):
            self.look(*cluster.living())
            drive(cluster)
        self.look(*cluster.living())
        self.data_files()
        self.memory_limit()
        self.search()
        self.bus()
        table = [line.split("\t") for line in subprocess.check_output(f"{BINARIES}/metrics_table", text=True).splitlines()]
        rows = [(name, why) for _, field, metric, _, why in table if field not in NOT_DRIVEN for name in (field, metric) if name]
        self.assertEqual([(name, why, list(self.seen[name])[:2]) for name, why in rows
                          if (len(self.seen[name]) > 1) == bool(why)], [])

    def bus(self):
        port = ports.take()[0]
        server, other = Server(router_port=port), self.server()
        self.addCleanup(server.remove)
        open_pages(server, self.addCleanup)
        server.start().call("CLUSTER", "ADDSLOTS", 0)
        server.call("CLUSTER", "MEET", "127.0.0.1", other.port)
        self.client(port, ("CONFIG", "SET", "timeout", 500))
        until(lambda: other.call("CONFIG", "GET", "timeout")[1] == b"500", 20, "the other node has the setting")
        other.call("CONFIG", "SET", "timeout", 600)
        self.moves(server, "members_with_other_settings", "guccho_members_with_other_settings")
        other.kill()
        server.call("CONFIG", "SET", "requirepass", "secret")
        server.password = "secret"
        self.moves(server, "bus_protection", "bus_members_without_proof", "guccho_bus_members_without_proof")

    def search(self):
        server = Server(cluster=False, io_threads=1)
        self.addCleanup(server.remove)
        open_pages(server, self.addCleanup)
        server.start().call("EVAL", "for i = 1, 100000 do redis.call('HSET', i, 'v', struct.pack('f', i), 't', i) end", 0)
        create = "FT.CREATE i SCHEMA t TEXT v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2"
        self.client(server.port, create.split(), *(("FT.ALTER", "i", "SCHEMA", "ADD", name, "TAG") for name in "ab"))
        self.moves(server, "search_builds", "guccho_search_builds", "search_vector_backlog", "guccho_search_vector_backlog")
        server.call("FT.AGGREGATE", "i", "1|2", "WITHCURSOR", "COUNT", 1, "TIMEOUT", 0)
        self.moves(server, "search_timeouts", meanwhile=lambda: server.ask("FT.AGGREGATE", "i", "*", "LOAD", "*", "TIMEOUT", 1))

    def memory_limit(self):
        server = Server(cluster=False)
        self.addCleanup(server.remove)
        open_pages(server, self.addCleanup)
        server.start().call("SET", "k", 1)
        self.client(server.port, *(("EVAL", f"return {number}", 0) for number in range(510)))
        self.moves(server, "evicted_scripts")
        server.call("CONFIG", "SET", "memory-limit", 1)
        self.moves(server, "mem_limit", "mem_data_limit", "mem_pressure")
        self.moves(server, "memory_refusals", "memory_waits",
                   meanwhile=lambda: self.client(server.port, ("SET", "k", 2), ("PUBLISH", "news", 1)))
        self.look(server)

    def data_files(self):
        server = Server(appendonly="yes")
        self.addCleanup(server.remove)
        open_pages(server, self.addCleanup)
        files.allow_faults(server)
        files.serve_all(server.start()).call("SET", "k", 1)
        self.moves(server, "aof_enabled")
        with files.fault(server, "hang write temp-dump*"):
            server.call("BGSAVE")
            server.call("BGREWRITEAOF")
            self.moves(server, "current_save_keys_processed")
        files.finish_jobs(server)
        with files.fault(server, "hang sync *"):
            server.call("BGREWRITEAOF")
            time.sleep(1.5)
            # The first write may only be what makes the file's thread sync, and hang.
            self.moves(server, "aof_buffer_length", meanwhile=lambda: self.client(server.port, ("SET", "k", 2)))
            time.sleep(2.5)  # so long a sync counts as delayed
        self.moves(server, "aof_delayed_fsync")
        for call in ("write", "sync"):
            until(lambda: not files.figure(server, "persistence_error"), 20, "the disk works")
            files.finish_jobs(server)  # an earlier rewrite would take the place of the one that is to fail
            with files.fault(server, f"fail {call} *"):
                self.client(server.port, ("BGSAVE",), ("BGREWRITEAOF",), ("SET", "k", 3))
                until(lambda: list(server.info("persistence").values()).count("err") == 3, 20, "all files fail")
                self.look(server)
        for length in (1000, 2000):
            server.kill()
            with files.aof_files(server)[-1].open("ab") as last:
                last.write(resp.encode("EVAL", "for i = 1, 1000000 do end", 0, "x" * 4000) * length)
            server.start(wait=False)
            until(lambda: self.look(server) or files.figure(server, "loading_loaded_bytes") != "0", 20, "it loads")
            self.moves(server, "loading_loaded_perc", "loading_eta_seconds")
            time.sleep(1)  # the next load begins in another second

    def clients(self, cluster):
        server, other = cluster.servers[:2]
        for commands in ("SET b 1 EX 1000; GET b; GET {b}none; GET a; LPOP b; SET {b}1 1 PX 1; SET f 1; SET {06S}1 1; WATCH b",
                         "HSET {b}h f v; HPEXPIRE {b}h 1 FIELDS 1 f; EVAL return 0; WAIT 5 0", "BLPOP {b}list 100",
                         "XGROUP CREATE {b}s g $ MKSTREAM; XREADGROUP GROUP g c BLOCK 0 STREAMS {b}s >",
                         "SUBSCRIBE x; PSUBSCRIBE x*; SSUBSCRIBE b", "CLIENT TRACKING on; GET {b}read",
                         "CLIENT TRACKING on BCAST PREFIX p",
                         "ACL SETUSER u on >p +get +publish; AUTH u wrong; AUTH u p; SET b 1; GET b; PUBLISH x y",
                         f"CLUSTER SETSLOT 0 MIGRATING {other.node_id()}; GET {{06S}}",
                         f"CLUSTER SETSLOT 6000 IMPORTING {other.node_id()}"):
            self.client(server.port, *(command.split() for command in commands.split(";")))
        server.call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() end)")
        self.client(server.port).send(b"*x\r\n")
        self.client(server.port + 10000).send(b"no message of the bus")
        self.moves(server, "expired_keys", "expired_subkeys", "watching_clients", "total_watched_keys", "pubsub_clients",
                   "clients_in_timeout_table", "redis_db_avg_ttl_seconds", "slots_importing", "slots_migrating")
        for slot in (0, 6000):
            server.call("CLUSTER", "SETSLOT", slot, "STABLE")

        def publish_to_both_workers():
            for _ in range(2):
                self.client(server.port, ("SUBSCRIBE", "z"))
            server.call("PUBLISH", "z", 1)
        self.moves(server, "handover_batches", meanwhile=publish_to_both_workers)

    def limits(self, cluster):
        server, big = cluster.servers[0], os.urandom(16 << 20)
        server.call("SET", "b", big)
        self.moves(server, "guccho_big_key_bytes", "guccho_hot_key_calls_per_second", "guccho_hot_key_cpu_ratio",
                   "guccho_hot_key_bytes_per_second", meanwhile=lambda: server.call("BITCOUNT", "b"))
        with server.connect() as admin, cluster.servers[1].connect() as subscriber:
            subscriber.call("SUBSCRIBE", "y")
            for name, limit, command, figure in (
                    ("client-query-buffer-limit", "1mb", ("SET", "b", big), "query_buffer_limit_disconnections"),
                    ("client-output-buffer-limit", "normal 1mb 0 0", ("GET", "b"), "output_buffer_limit_disconnections"),
                    ("maxmemory-clients", "4mb", ("GET", "b"), "evicted_clients"),
                    ("cluster-link-sendbuf-limit", "1mb", ("PUBLISH", "y", big), "total_cluster_links_buffer_limit_exceeded")):
                before = admin.call("CONFIG", "GET", name)[1]
                admin.call("CONFIG", "SET", name, limit)
                self.client(server.port, command)
                self.moves(server, figure)
                admin.call("CONFIG", "SET", name, before)
            admin.call("CONFIG", "SET", "maxclients", 1)
            self.client(server.port).read()
            admin.call("CONFIG", "SET", "maxclients", 500)
        with self.client(server.port, ("GET", "b")):
            self.moves(server, "client_recent_max_output_buffer")
        with self.client(server.port, ("REPLCONF", "capa", "eof"), ("SYNC",)):
            self.moves(server, "mem_clients_slaves", "redis_mem_clients_slaves")
        self.client(server.port, ("PSYNC", "a" * 40, 5)).read()
        server.call("DEL", "b")
        with failing_disk(server):
            server.ask("CLUSTER", "SAVECONFIG")
            self.look(server)

    def memory(self, cluster):
        server = cluster.servers[1]

        def repeat(call, step=1):
            server.call("EVAL", f"for i = 1, 100000, {step} do redis.call({call}) end", 1, "c")
        server.call("CONFIG", "SET", "active-defrag-ignore-bytes", "100kb", "latency-monitor-threshold", 1)
        repeat("'SET', '{c}' .. i, string.rep('x', 100)")
        repeat("'DEL', '{c}' .. i", 2)
        self.moves(server, "active_defrag_running", "redis_active_defrag_running", "active_defrag_key_hits",
                   "total_active_defrag_time")
        server.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", "4mb")
        self.moves(server, "evicted_keys", meanwhile=lambda: server.ask("SET", "c", 1))
        server.call("CONFIG", "SET", "maxmemory", 0)
        repeat("'SET', '{c}' .. i, 1, 'PX', 1")
        self.moves(server, "expired_time_cap_reached_count", "expire_cycle_cpu_milliseconds")

        def free_a_set(name, read):
            """It is pending for a few milliseconds, which one look may miss."""
            repeat("'SADD', '{c}set', 'member' .. i")
            server.call("UNLINK", "{c}set")
            self.seen[name].add(read(server)[name])
        for name, read in (("lazyfree_pending_objects", Server.info), ("redis_lazyfree_pending_objects", metrics)):
            self.moves(server, name, "lazyfreed_objects", meanwhile=lambda: free_a_set(name, read))

    def busy_worker(self, cluster):
        server = cluster.servers[2]
        script = self.client(server.port, ("EVAL", "local t = redis.call('TIME')[1] + 3; "
                                           "repeat until redis.call('TIME')[1] + 0 >= t", 1, "a"))
        for _ in range(8):
            self.client(server.port, ("GET", "a"))
        script.read()

    def settings(self, cluster):
        for server in (cluster.servers[2], cluster.servers[5]):
            server.call("CONFIG", "SET", "hz", 20, "replica-priority", 5, "replica-read-only", "no", "replica-announced", "no",
                        "repl-backlog-size", "2mb", "min-replicas-to-write", 1, "availability-zone", "a")
        server.call("CLIENT", "PAUSE", 60000, "WRITE")
        self.look(server)
        server.call("CLIENT", "UNPAUSE")
        primary = cluster.servers[0]
        primary.call("CLUSTER", "INTAKEMARK", "none", "copying:1:1")
        primary.call("CLUSTER", "INTAKE", "LAG", 500)
        self.moves(primary, "guccho_intake_marked", "guccho_intake_partial", "guccho_follow_lag_seconds")
        primary.call("CLUSTER", "INTAKEMARK", "copying:1:1", "none")
        primary.call("CLUSTER", "ARCHIVE", "REPORT", 500)
        self.moves(primary, "archive_checkpoint_age_seconds", "guccho_archive_checkpoint_age_seconds")
        for server in cluster.servers[1:3]:
            certificates = Certificates(self.enterContext(tempfile.TemporaryDirectory()))
            port = ports.take()[0]
            server.call("CONFIG", "SET", "tls-port", port, "tls-cert-file", certificates.certificate, "tls-key-file",
                        certificates.key, "tls-ca-cert-file", certificates.ca, "tls-client-cert-file", certificates.certificate,
                        "tls-client-key-file", certificates.key)
            self.client(port, ("PING",))
            time.sleep(1)  # the next certificate ends later

    def members(self, cluster):
        primary, replica = cluster.servers[0], cluster.servers[3]
        primary.call("CONFIG", "SET", "acknowledge", "replica", "router-max-wait", 10000)
        self.moves(replica, "acknowledge_member", "guccho_acknowledge_member")
        self.moves(primary, "acknowledge_members")
        replica.freeze()
        self.client(primary.port, ("SET", "b", 1))
        self.moves(primary, "unacknowledged_bytes", "guccho_unacknowledged_bytes", "redis_connected_slave_lag_seconds")
        replica.thaw()
        primary.call("CONFIG", "SET", "acknowledge", "primary", "router-max-wait", 50)
        cluster.wait_healthy()

    def retry(self, cluster):
        entry, owner = cluster.servers[:2]
        entry.call("CONFIG", "SET", "router-max-wait", 10000)
        routed = self.client(entry.directives["router-port"])
        routed.call("SET", "c", 1)
        cluster.wait_replicated()
        owner.freeze()
        self.assertEqual(routed.call("SET", "c", 2), "OK")
        successor = cluster.wait_failover(6000, owner)
        owner.thaw()
        cluster.wait_healthy()
        owner.call("CLUSTER", "FAILOVER")
        cluster.wait_failover(6000, successor)
        cluster.wait_healthy()
        entry.call("CONFIG", "SET", "router-max-wait", 50)

    def spans(self, cluster):
        entry, owner = cluster.servers[:2]
        entry.call("CONFIG", "SET", "router-max-wait", 10000)
        with self.client(entry.directives["router-port"], ("BLPOP", "{c}none", 0)):
            self.moves(entry, "forwarded_blocked_clients")
        # The write is hardly older than the reads behind it.
        routed = self.client(entry.directives["router-port"])
        pipeline = [("SET", "c", 3), ("GET", "a"), ("GET", "c"), ("GET", "a")]
        until(lambda: routed.pipeline(pipeline) and counter(entry, "router_repeated_reads"), 30, "a read is repeated")
        with owner.connect() as link:  # a lock that its coordinator does not know
            link.pipeline([("CLUSTER", "ROUTER", "HELLO"), ("MULTI",),
                           ("MULTI", "TRYLOCK", 1, 0, "READ", entry.node_id(), 0, 0, 0, ""), ("EXISTS", "c"), ("EXEC",)])
        self.client(entry.directives["router-port"]).ask("COPY", "c", "a")
        self.client(entry.directives["router-port"]).ask("EVAL", "redis.call('DEL', KEYS[1]) redis.call('SWAPDB', 0, 1)",
                                                         2, "c", "a")
        # While the decider is paused, it keeps its decision, and the owner is in doubt.
        decider, name = cluster.servers[2], entry.node_id()
        locks = itertools.count(2)

        def is_in_doubt():
            """An attempt fails while the script's locks are still held, or if an owner ends its lock before the pause."""
            decider.call("CLIENT", "UNPAUSE")
            deciding, prepared = next(locks), next(locks)
            grant = step(decider, name, "TRYLOCK", deciding, 0, ("EXISTS", "a"))
            if not isinstance(grant, list):
                return False
            step(owner, name, "TRYLOCK", prepared, 0, ("EXISTS", "c"))
            step(owner, name, "PREPARE", prepared, 1, detail=f"{deciding} {grant[0]} - 16383")
            decided = step(decider, name, "DECIDE", deciding, 1, detail="1 6000")
            decider.call("CLIENT", "PAUSE", 100_000, "WRITE")
            time.sleep(1.5)
            return decided == "OK" and counter(owner, "transactions_in_doubt") and counter(decider, "transaction_decisions")
        until(is_in_doubt, 60, "the owner is in doubt")
        self.moves(owner, "transactions_in_doubt", "guccho_transactions_in_doubt")
        self.moves(decider, "transaction_decisions", "guccho_transaction_decisions")
        decider.call("CLIENT", "UNPAUSE")
        wait_decided([owner, decider])
        entry.call("CONFIG", "SET", "router-max-wait", 50)

    def failures(self, cluster):
        observer, frozen, restarted, _, successor, replica = cluster.servers
        routed = self.client(observer.directives["router-port"])
        routed.pipeline([("RENAME", "a", "b"), ("SUNION", "a", "b"), ("SUNION", "a", "b")])
        routed.call("SET", "c", 1)
        successor.call("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        frozen.freeze()
        restarted.freeze()
        routed.send(resp.encode("SET", "c", 2))
        self.moves(observer, "cluster_slots_pfail", "redis_cluster_slots_pfail", "router_uncertain")
        restarted.thaw()
        self.moves(observer, "cluster_slots_fail", "redis_cluster_slots_fail")
        routed.send(resp.encode("GET", "c"))
        self.moves(observer, "router_timeouts")
        self.look(successor, restarted)
        successor.call("CONFIG", "SET", "cluster-replica-no-failover", "no")
        cluster.wait_failover(6000, frozen)
        frozen.thaw()
        cluster.wait_healthy()
        self.look(*cluster.servers)
        if restarted.role() == "slave":
            restarted, replica = replica, restarted
        restarted.call("CONFIG", "SET", "min-replicas-to-write", 0)
        restarted.call("SET", "a", "for the full sync")
        cluster.wait_replicated()
        replica.freeze()
        restarted.kill()
        restarted.directives.update({"io-threads": 1, "supervised": "systemd"})
        restarted.restart()
        restarted.call("CONFIG", "SET", "min-replicas-to-write", 1)
        self.moves(restarted, "awaiting_data", "guccho_awaiting_data")
        replica.thaw()
        cluster.wait_healthy()

    def full_sync(self, cluster):
        primary = cluster.owner_of(0)
        replica, node_id = cluster.replicas_of(primary)[0], primary.node_id()
        # It passes the check of its form and fails to load, which leaves the replica loading: a set with a member twice.
        data = b"REDIS0009\x02\x01k\x02\x01a\x01a\xff" + bytes(8)
        replica.call("CLIENT", "KILL", "TYPE", "master")
        self.moves(primary, "sync_partial_ok")
        replica.call("CONFIG", "SET", "cluster-replica-no-failover", "yes", "set-aside-copies", 0)
        primary.kill()
        by_hand = handmade.Primary(primary.port, node_id)
        self.addCleanup(by_hand.close)
        by_hand.accept().feed(("NEWCOMMAND",))
        link = by_hand.accept(b"+FULLRESYNC " + b"a" * 40 + b" 0\r\n")
        self.moves(replica, "master_sync_last_io_seconds_ago", "master_link_down_since_seconds")
        link.send(b"$%d\r\n" % len(data) + data[:10])
        self.moves(replica, "master_sync_total_bytes", "master_sync_read_bytes")
        link.send(data[10:])
        self.moves(replica, "loading", "redis_loading_dump_file")
        moved = cluster.owner_of(6000)
        follower = cluster.replicas_of(moved)[0]
        moved.call("CONFIG", "SET", "cluster-announce-ip", "127.0.0.2")
        self.moves(follower, "master_host")


class Reference(Case):
    def test_the_pages_are_made_from_the_tables(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.run([f"{ROOT}/deploy/package/reference.py", BINARIES, folder], check=True)
        for page in ("commands.md", "compatibility.md", "directives.md", "metrics.md", "kubernetes/operator-metrics.md",
                     "kubernetes/resource.md"):
            self.assertEqual(Path(ROOT, "docs", page).read_text(), Path(folder, page).read_text(), "run ./dev docs")

    def test_the_schema_of_the_chart_is_made_from_the_crds(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.run([f"{ROOT}/deploy/package/chart_schema.py", BINARIES, folder], check=True)
        self.assertEqual(Path(ROOT, "deploy/helm/redis-cluster/values.schema.json").read_text(),
                         Path(folder, "values.schema.json").read_text(), "run ./dev docs")
