"""The reader port and the Sentinel port. `./dev suites sentinel` runs seven libraries through faults."""

import json

from redis.sentinel import Sentinel

from integration.lib import ports
from integration.lib.local import LocalCluster
from integration.lib.resp import Connection
from integration.lib.router import RouterCase
from integration.lib.server import Server
from integration.lib.spans import A, C
from integration.lib.wait import until

ADDRESS = ("SENTINEL", "get-master-addr-by-name", "mymaster")


def fields(words):
    return {name.decode(): text.decode() for name, text in zip(words[::2], words[1::2], strict=True)}


def info_at(connection, *sections):
    return dict(line.split(":", 1) for line in connection.call("INFO", *sections).decode().splitlines() if ":" in line)


class PortsCase(RouterCase):
    def with_ports(self, primaries, replicas, **directives):
        cluster = self.routed(primaries, replicas, **directives)
        for server in cluster.servers:
            for name in ("router-reader-port", "router-sentinel-port"):
                server.directives[name] = self.spare_port()
                server.call("CONFIG", "SET", name, server.directives[name])
        return cluster

    def at(self, server, role, **options):
        connection = Connection(server.directives[f"router-{role}-port"], **options)
        self.addCleanup(connection.close)
        return connection


class ReaderPort(PortsCase):
    def test_it_is_a_replica_that_reads_at_replicas_or_else_at_the_primary(self):
        cluster = self.with_ports(2, 1, cluster_node_timeout=10000)
        first, second, _, its_replica = cluster.servers
        router, reader = self.raw(first), self.at(first, "reader")
        router.call("MSET", A, 1, C, 2)
        self.assertEqual(reader.call("ROLE")[:4], [b"slave", b"127.0.0.1", first.router_port, b"connected"])
        self.assertEqual(self.at(first, "reader").call("HELLO", 3)[b"role"], b"replica")
        info = info_at(reader)
        self.assertEqual([info[name] for name in ("role", "master_port", "master_link_status", "redis_mode")],
                         ["slave", str(first.router_port), "up", "standalone"])
        cluster.wait_replicated()
        until(lambda: self.at(first, "reader").call("GET", C) == b"2" and its_replica.info("stats")["keyspace_hits"] != "0",
              10, "a read goes to the replica")
        self.assertEqual(reader.pipeline([("GET", C), ("MGET", A, C), ("DBSIZE",)]), [b"2", [b"1", b"2"], 2])
        its_replica.kill()
        self.assertEqual(reader.call("GET", C), b"2")
        self.assertEqual(second.role(), "master")

    def test_nothing_writes(self):
        first, _ = self.with_ports(2, 0).servers
        router, reader = self.raw(first), self.at(first, "reader")
        router.call("MSET", A, 1, C, 2)
        write = "return redis.call('SET', KEYS[1], 0)"
        router.call("FUNCTION", "LOAD", "#!lua name=f\nredis.register_function('set', function(KEYS) " + write + " end)")
        for key in (A, C):
            for command in (("SET", key, 0), ("DEL", A, C), ("FLUSHALL",), ("BLPOP", key, 0), ("FCALL", "set", 1, key),
                            ("EVAL", "#!lua\n" + write, 1, key), ("FT.CREATE", "i", "SCHEMA", "t", "TEXT"),
                            ("FUNCTION", "FLUSH")):
                self.assertRegex(str(reader.ask(*command)), "^READONLY", command)
            for script in (("EVAL", write), ("EVALSHA", router.call("SCRIPT", "LOAD", write))):
                for keys in ((1, key), (2, A, C)):
                    self.assertRegex(str(reader.ask(*script, *keys)), "not allowed from read-only scripts")
                self.assertRegex(str(reader.pipeline([("MULTI",), (*script, 1, key), ("EXEC",)])[2]), "read-only scripts")
            replies = reader.pipeline([("MULTI",), ("SET", key, 0), ("EXEC",)])
            self.assertEqual([str(reply).split()[0] for reply in replies], ["OK", "READONLY", "EXECABORT"])
        self.assertEqual(reader.call("EVAL", "return redis.call('MGET', unpack(KEYS))", 2, A, C), [b"1", b"2"])

    def test_it_needs_the_router_port(self):
        server = Server().start()
        self.addCleanup(server.remove)
        self.assertRegex(str(server.ask("CONFIG", "SET", "router-reader-port", self.spare_port())), "need router-port")


class SentinelPort(PortsCase):
    def test_it_is_a_sentinel_and_opens_no_data(self):
        first, _ = self.with_ports(2, 0).servers
        admin = self.raw(first)
        admin.call("CONFIG", "SET", "requirepass", "data", "sentinel-password", "separate")
        for password in ("data", "separate"):
            sentinel = self.at(first, "sentinel")
            self.assertRegex(str(sentinel.ask("INFO")), "^NOAUTH")
            self.assertEqual(sentinel.call("HELLO", 3, "AUTH", "default", password)[b"mode"], b"sentinel")
            self.assertEqual(sentinel.call("ROLE"), [b"sentinel", [b"mymaster"]])
            info = info_at(sentinel)
            self.assertEqual(info["redis_mode"], "sentinel")
            self.assertRegex(info["master0"], "^name=mymaster,status=ok,address=127.0.0.1:[0-9]+,slaves=2,sentinels=2$")
            for command in ("GET a", "PUBLISH news 1", "CONFIG GET *", "MULTI", "FT._LIST", "CLIENT LIST"):
                self.assertRegex(str(sentinel.ask(*command.split())), "^(ERR unknown command|NOAUTH)", command)
            sentinel.call("PSUBSCRIBE", "*")
            self.assertEqual(admin.call("PUBLISH", "news", "secret"), 0)

    def test_tracking_is_accepted_and_reveals_no_key(self):
        (server,) = self.with_ports(1, 0).servers
        sentinel = self.at(server, "sentinel")
        sentinel.call("HELLO", 3)
        self.assertEqual([sentinel.call("CLIENT", "TRACKING", "ON", mode) for mode in ("OPTIN", "BCAST")], ["OK", "OK"])
        self.raw(server).call("SET", "secret", 1)
        self.assertFalse(sentinel.has_input(0.2))

    def test_valkeys_spellings_have_the_same_answers(self):
        (server,) = self.with_ports(1, 0).servers
        sentinel = self.at(server, "sentinel")
        for question in ("GET-MASTER-ADDR-BY-NAME mymaster", "MASTER mymaster", "MASTERS"):
            of_valkey = question.replace("MASTERS", "PRIMARIES").replace("MASTER", "PRIMARY")
            self.assertEqual(sentinel.call("SENTINEL", *of_valkey.split()), sentinel.call("SENTINEL", *question.split()))
        self.assertRegex(sentinel.call("SENTINEL", "CKQUORUM", "mymaster"), "^OK This node serves")

    def test_the_quorum_is_a_majority_of_the_voters(self):
        first, second, third = self.with_ports(3, 0).servers
        sentinel = self.at(first, "sentinel")
        for victim, answer in ((None, "OK 3 usable"), (third, "OK 2 usable"), (second, "NOQUORUM 1 usable")):
            if victim:
                victim.kill()
            until(lambda answer=answer: str(sentinel.ask("SENTINEL", "CKQUORUM", "mymaster")).startswith(answer), 10, answer)

    def test_all_name_one_primary_and_tell_when_its_node_dies(self):
        cluster = self.with_ports(3, 1)
        (told,) = {tuple(self.at(server, "sentinel").call(*ADDRESS)) for server in cluster.servers}
        named = next(server for server in cluster.servers if server.router_port == int(told[1]))
        other = next(server for server in cluster.servers if server is not named)
        asking, listening = self.at(other, "sentinel"), self.at(other, "sentinel")
        for listed in asking.call("SENTINEL", "REPLICAS", "mymaster"):
            with Connection(int(fields(listed)["port"])) as replica:
                self.assertEqual(replica.call("ROLE")[0], b"slave")
        sentinels = {int(fields(listed)["port"]) for listed in asking.call("SENTINEL", "SENTINELS", "mymaster")}
        self.assertEqual(len(sentinels), 4)
        others = [server for server in cluster.servers if server is not other]
        self.assertLess(sentinels, {server.directives["router-sentinel-port"] for server in others})

        listening.call("PSUBSCRIBE", "+switch*")
        named.kill()
        *_, channel, message = listening.read()
        successor = asking.call(*ADDRESS)
        self.assertNotEqual(tuple(successor), told)
        self.assertEqual([channel, message], [b"+switch-master", b" ".join([b"mymaster", *told, *successor])])
        named.restart()
        cluster.wait_healthy()
        self.assertEqual([self.at(server, "sentinel").call(*ADDRESS) for server in (named, other)], [successor] * 2)

    def test_behind_a_balancer_it_names_only_that(self):
        first, _ = self.with_ports(2, 0, sentinel_host="redis.example").servers
        sentinel = Sentinel([("127.0.0.1", first.directives["router-sentinel-port"])])
        self.assertEqual(sentinel.discover_master("mymaster"), ("redis.example", first.router_port))
        self.assertEqual(sentinel.discover_slaves("mymaster"), [("redis.example", first.directives["router-reader-port"])])

    def test_the_router_port_is_no_sentinel_for_redis_insight(self):
        router = self.raw(self.routed(1, 0).servers[0])
        self.assertEqual(len(router.call("SENTINEL", "MASTERS")), 1)
        router.call("CLIENT", "SETNAME", "redisinsight-common-1")
        self.assertRegex(str(router.ask("SENTINEL", "MASTERS")), "^ERR unknown command")

    def test_under_guccho_up(self):
        cluster = LocalCluster(primaries=2, replicas=0)
        self.addCleanup(cluster.remove)
        first = ports.take_block(4)
        self.addCleanup(ports.give_back, first, 4)
        cluster.write(local=cluster.spec["local"] | {"firstReaderPort": first, "firstSentinelPort": first + 2})
        cluster.up().wait_settled()
        self.assertIn(f", reader {first + 1}, sentinel {first + 3}", cluster.run("status").stdout)
        nodes = json.loads(cluster.run("status", "--json").stdout)["nodes"]
        self.assertEqual([(node["readerPort"], node["sentinelPort"]) for node in nodes],
                         [(first, first + 2), (first + 1, first + 3)])
        sentinel = Sentinel([("127.0.0.1", first + 3)])
        sentinel.master_for("mymaster").set(A, 1)
        self.assertEqual(sorted(port for _, port in sentinel.discover_slaves("mymaster")), [first, first + 1])
        self.assertEqual(sentinel.slave_for("mymaster").get(A), b"1")
