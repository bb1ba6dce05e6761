"""The figures that dashboards and alerts rest on: each moves with its cause, at real nodes."""

import socket
import tempfile
import time

from integration.lib import tls
from integration.lib.case import Case
from integration.lib.cluster import Cluster
from integration.lib.marks import slow
from integration.lib.pages import metrics, open_pages
from integration.lib.resp import encode
from integration.lib.wait import Timeout, hold, until

MOVED_BY_CLIENTS = [
    "redis_commands_processed_total", "redis_keyspace_hits_total", "redis_keyspace_misses_total",
    "redis_expired_keys_total", "redis_net_input_bytes_total", "redis_net_output_bytes_total",
    "redis_connections_received_total", "redis_total_error_replies", "redis_memory_used_bytes",
    "redis_memory_used_peak_bytes", "redis_memory_used_dataset_bytes", "redis_memory_used_overhead_bytes",
    "redis_rdb_changes_since_last_save", "redis_cpu_user_seconds_total", "redis_blocked_clients",
    "redis_connected_clients", "redis_instantaneous_ops_per_sec", "redis_instantaneous_input_kbps",
    "redis_instantaneous_output_kbps", "guccho_store_bytes", "guccho_store_payload_bytes", 'redis_db_keys{db="db0"}',
    'redis_db_keys_expiring{db="db0"}', 'redis_db_avg_ttl_seconds{db="db0"}']


SCRIPT_FIELDS = [
    "used_memory_vm_eval", "used_memory_vm_functions", "used_memory_vm_total", "used_memory_scripts_eval",
    "used_memory_functions", "used_memory_scripts", "number_of_cached_scripts", "number_of_functions",
    "number_of_libraries"]


class Metrics(Case):
    def watched(self, primaries=1, replicas=0, **directives):
        cluster = Cluster(primaries, replicas, **directives)
        self._started.append(cluster)
        for server in cluster.servers:
            open_pages(server, self.addCleanup)
        self.addCleanup(cluster.remove)
        return cluster.start().form()

    def grows(self, server, before, *names, seconds=10):
        """Each of these becomes greater than it was, at some moment."""
        waits = set(names)

        def look():
            now = metrics(server)
            waits.difference_update([name for name in waits if now[name] > before[name]])
            return not waits
        try:
            until(look, seconds, f"all figures of {server} grow")
        except Timeout as error:
            raise Timeout(f"{error}; those that did not: {sorted(waits)}") from None

    def test_what_clients_do(self):
        node = self.watched(maxmemory_policy="allkeys-random").servers[0]
        until(lambda: metrics(node)["redis_instantaneous_ops_per_sec"] == 0, 10, "what formed it is over")
        before = metrics(node)
        with node.connect() as client, node.connect() as waiter:
            for number in range(200):
                client.call("SET", f"key:{number}", "x" * 1000)
                client.call("GET", f"key:{number}")
            client.call("GET", "nothing")
            client.ask("LPUSH", "key:1", 1)
            client.call("SET", "short", 1, "PX", 20)
            client.call("SET", "long", 1, "EX", 100)
            waiter.send(encode("BLPOP", "list", 0))
            self.grows(node, before, *MOVED_BY_CLIENTS)
            self.assertGreater(metrics(node)['redis_commands_total{cmd="set"}'], 200)
            client.call("CONFIG", "SET", "maxmemory", 100_000)
            client.ask("SET", "one more", "x" * 1000)
            self.grows(node, before, "redis_evicted_keys_total", "redis_memory_max_bytes")
            peak = metrics(node)["redis_memory_used_peak_bytes"]
            client.call("FLUSHALL")
            until(lambda: metrics(node)["redis_memory_used_bytes"] < peak / 2, 10, "the memory is free")
            self.assertGreaterEqual(metrics(node)["redis_memory_used_peak_bytes"], peak)
        until(lambda: metrics(node)["redis_instantaneous_ops_per_sec"] == 0, 10, "the rate falls again")
        self.grows(node, before, "redis_uptime_in_seconds")
        self.assertLess(abs(metrics(node)["redis_rdb_last_save_timestamp_seconds"] - time.time()), 600)

    @slow
    def test_config_resetstat_takes_counters_back_and_not_what_was_written(self):
        cluster = self.watched(1, 1)
        primary = cluster.servers[0]
        for number in range(20):
            primary.call("SET", f"key:{number}", "x" * 1000)
        sent = "redis_net_repl_output_bytes_total"
        until(lambda: metrics(primary)[sent] > 20_000, 10, "it is sent")
        primary.call("CONFIG", "RESETSTAT")
        now = metrics(primary)
        self.assertLess(now[sent], 10_000)
        self.assertEqual(now["redis_replica_resyncs_full"], 0)
        self.assertGreaterEqual(now["redis_rdb_changes_since_last_save"], 20)

    @slow
    def test_replication_and_a_failover(self):
        cluster = self.watched(3, 1)
        primary, other, replica = cluster.servers[0], cluster.servers[1], cluster.servers[3]
        before, others, replicas = metrics(primary), metrics(other), metrics(replica)
        self.assertEqual(before["redis_connected_slaves"], 1)
        self.assertEqual(before["redis_cluster_state"], 1)
        self.assertEqual(before["redis_cluster_slots_ok"], 16384)
        self.assertGreater(before["guccho_slots_owned"], 5000)
        self.assertEqual(replicas["guccho_slots_owned"], 0)
        self.assertIn("redis_replica_resyncs_full", before)
        lag = [name for name in before if name.startswith("redis_connected_slave_lag_seconds{")]
        self.assertEqual(len(lag), 1)
        link = next(name for name in replicas if name.startswith("redis_master_link_up{"))
        self.assertEqual(replicas[link], 1)
        with primary.connect() as client:
            for number in range(200):
                client.ask("SET", f"key:{number}", "x" * 1000)
        self.grows(primary, before, "redis_net_repl_output_bytes_total", "redis_master_repl_offset",
                   "redis_cluster_messages_sent_total", "redis_cluster_messages_received_total")
        self.grows(replica, replicas, "redis_net_repl_input_bytes_total")
        replica.freeze()
        until(lambda: metrics(primary)[lag[0]] >= 1, 15, "the replica's lag grows")
        replica.thaw()
        cluster.wait_healthy()
        primary.kill()
        cluster.wait_failover(0, primary)
        self.grows(replica, replicas, "guccho_failovers_total", "guccho_elections_started_total",
                   "guccho_elections_won_total", "guccho_slots_owned")
        self.assertNotIn(link, metrics(replica))
        self.grows(other, others, "guccho_suspicions_total")
        votes = [metrics(server)["guccho_votes_total"] for server in cluster.servers[1:3]]
        self.assertGreaterEqual(sum(votes), 1)
        # Its shard has nobody else: its slots fail.
        replica.kill()
        until(lambda: metrics(other)["redis_cluster_slots_fail"] > 5000, 20, "the slots are seen to fail")
        self.assertEqual(metrics(other)["redis_cluster_state"], 0)

    def test_scripts_and_what_a_full_sync_loaded(self):
        cluster = self.watched(1, 1)
        primary, replica = cluster.servers
        before = primary.info("memory")
        primary.call("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() return 1 end)")
        primary.call("EVAL", "return 1", 0)

        def grown():
            now = primary.info("memory")
            return all(int(now[name]) > int(before[name]) for name in SCRIPT_FIELDS)
        until(grown, 10, "scripts take memory")
        for number in range(10):
            primary.call("SET", f"key:{number}", 1)
        replica.kill()
        replica.restart()
        until(lambda: replica.info("persistence")["rdb_last_load_keys_loaded"] == "10", 20, "the replica loaded all")

    def test_slots_on_the_move(self):
        cluster = self.watched(2)
        source, target = cluster.servers
        target.call("CLUSTER", "SETSLOT", 5, "IMPORTING", source.node_id())
        source.call("CLUSTER", "SETSLOT", 5, "MIGRATING", target.node_id())

        def moving():
            return metrics(source)["guccho_slots_migrating"], metrics(target)["guccho_slots_importing"]
        until(lambda: moving() == (1, 1), 10, "the slot is seen to move")
        for server in cluster.servers:
            server.call("CLUSTER", "SETSLOT", 5, "STABLE")
        until(lambda: moving() == (0, 0), 10, "the slot is seen to stay")

    @slow
    def test_tls(self):
        with tempfile.TemporaryDirectory() as directory:
            certificates = tls.Certificates(directory)
            node = self.watched(tls=certificates).servers[0]
            page = metrics(node)
            for use in ("server", "client", "ca"):
                end = page[f'guccho_tls_certificate_expiry_timestamp_seconds{{certificate="{use}"}}']
                self.assertAlmostEqual(end, time.time() + 2 * 86400, delta=3600)
            failures = "guccho_tls_handshake_failures_total"
            # Somebody who comes and goes is no failure.
            socket.create_connection(("127.0.0.1", node.port)).close()
            hold(lambda: metrics(node)[failures] == page[failures], 0.5, "no failure is counted")
            with socket.create_connection(("127.0.0.1", node.port)) as stranger:
                stranger.sendall(b"PING\r\n" * 10)
                self.grows(node, page, failures)
