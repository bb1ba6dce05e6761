"""Answers that tools and clients rely on: whom they are sent to, what WAIT waits for, what scripts may call."""

import subprocess
import tempfile
from pathlib import Path

from integration.lib import ports, resp
from integration.lib.case import Case
from integration.lib.cluster import Cluster
from integration.lib.tls import Certificates
from integration.lib.wait import until


def shards(server):
    with server.connect(protocol=3) as connection:
        return [shard[b"nodes"] for shard in connection.call("CLUSTER", "SHARDS")]


def documented_arguments(commands):
    """Each argument in a reply of COMMAND DOCS, at any depth, with the name of its command."""
    for name, command in commands.items():
        waiting = list(command.get(b"arguments", []))
        while waiting:
            argument = waiting.pop()
            waiting += argument.get(b"arguments", [])
            yield name, argument
        yield from documented_arguments(command.get(b"subcommands", {}))


class Answers(Case):
    def test_the_prompt_of_redis_cli_reads_command_docs(self):
        server = self.cluster(1, 0).servers[0]
        with server.connect(protocol=3) as connection:
            arguments = list(documented_arguments(connection.call("COMMAND", "DOCS")))
        self.assertGreater(len(arguments), 1000)
        for name, argument in arguments:
            kind = argument.get(b"type", b"")
            self.assertRegex(kind, b"^(string|integer|double|key|pattern|unix-time|pure-token|oneof|block)$", name)
            self.assertEqual(b"arguments" in argument, kind in (b"oneof", b"block"), name)
            self.assertTrue(b"token" in argument or kind != b"pure-token", name)
        for protocol in ("-2", "-3"):
            answers = subprocess.check_output(["redis-cli", protocol, "-p", str(server.port)], text=True, timeout=30,
                                              input="set a b\nget a\nhelp cluster migrateslots\n")
            self.assertRegex(answers, r"(?s)^OK\nb\n.*start-slot end-slot")

    def test_a_tls_client_is_sent_to_tls_ports(self):
        certificates = Certificates(self.enterContext(tempfile.TemporaryDirectory()))
        cluster = Cluster(2, 0, **{**certificates.directives(), "tls-cluster": "no"})
        self.addCleanup(cluster.remove)
        for server in cluster.servers:
            server.directives["tls-port"] = ports.take()[0]
        near, far = cluster.start().form().servers
        there = f"127.0.0.1:{far.directives['tls-port']}"
        near.call("CLUSTER", "SETSLOT", 0, "MIGRATING", far.node_id())
        with resp.Connection(near.directives["tls-port"], tls=certificates.context()) as client:
            self.assertEqual(str(client.ask("GET", "a")), f"MOVED 15495 {there}")
            self.assertEqual(str(client.ask("GET", "{06S}")), f"ASK 0 {there}")
            self.assertEqual(str(client.pipeline([("MULTI",), ("GET", "{06S}"), ("EXEC",)])[2]), f"ASK 0 {there}")
            self.assertIn(there, client.call("CLUSTER", "NODES").decode())
        self.assertEqual(str(near.ask("GET", "a")), f"MOVED 15495 127.0.0.1:{far.port}")

    def test_views_name_addresses_for_clients_and_keep_a_dead_primary_in_its_shard(self):
        cluster = self.cluster(3, 1, cluster_announce_client_ipv4="127.1.2.3")
        dead, observer, _, successor = cluster.servers[:4]
        until(lambda: observer.call("CLUSTER", "NODES").count(b"127.1.2.3:") == 6, 10, "NODES has the clients' address")
        self.assertEqual({node[b"ip"] for shard in shards(observer) for node in shard}, {b"127.1.2.3"})
        dead.kill()
        cluster.wait_failover(0, dead)
        members = [[node[b"port"] for node in shard] for shard in shards(observer)]
        self.assertEqual(len(members), 3)
        self.assertIn([successor.port, dead.port], members)

    def test_wait_is_about_the_connections_own_writes(self):
        cluster = self.cluster(1, 1, cluster_node_timeout=15000)
        primary, replica = cluster.servers
        with primary.connect() as early, primary.connect() as late:
            early.call("SET", "a", 1)
            self.assertEqual(late.pipeline([("SET", "a", 2), ("WAIT", 1, 0)]), ["OK", 1])
            replica.freeze()
            for write in (("SET", "a", 3), ("SET", "b", 3), ("EVAL", "redis.call('INCR', 'a')", 0), ("FLUSHALL",)):
                with primary.connect() as writer:
                    writer.call(*write)
                    self.assertEqual(writer.call("WAIT", 1, 20), 0, write)
            self.assertEqual(early.call("WAIT", 1, 20), 1)

    def test_scripts_call_blocking_commands_without_blocking(self):
        server = self.cluster(1, 0).servers[0]
        call = ("EVAL", "return redis.call(unpack(ARGV))", 1, "k")
        for command in ("BLPOP k", "BRPOP k", "BRPOPLPUSH k k", "BLMOVE k k LEFT LEFT", "BZPOPMIN k", "BZPOPMAX k"):
            self.assertIsNone(server.call(*call, *command.split(), 0))
        server.call("RPUSH", "k", "x")
        self.assertEqual(server.call(*call, "BLPOP", "k", 0), [b"k", b"x"])

    def test_redis_cli_fetches_the_functions_alone(self):
        server = self.cluster(1, 0).servers[0]
        server.call("SET", "key", "value")
        server.call("FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() end)")
        file = Path(server.directory, "functions.rdb")
        for command in (["redis-cli", "-p", str(server.port), "--functions-rdb"], ["redis-check-rdb"]):
            subprocess.run([*command, file], check=True, capture_output=True, timeout=20)
        self.assertIn(b"name=lib", file.read_bytes())
        self.assertNotIn(b"value", file.read_bytes())
