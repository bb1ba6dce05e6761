"""Administration on the router port: the whole cluster answers, or the command is refused by name."""

import subprocess
from pathlib import Path

from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.wait import until

KEYS = [b"b", b"a"]  # one for each of two primaries


class TwoShards(RouterCase):
    """One cluster serves several checks, since it takes longer to form than they do. A joined answer lacks a node that
    took more than a second, so the checks ask until it is whole."""

    @slow
    def test_at_a_replica(self) -> None:
        self.servers = self.routed(2, 1, io_threads=2, cluster_node_timeout=15000).servers
        self.client = self.raw(self.servers[2])
        for check in (self.figures, self.slow_commands, self.users, self.directives, self.clients, self.files, self.scripts,
                      self.transactions, self.passwords):
            with self.subTest(check.__name__):
                check()

    def figures(self) -> None:
        self.client.call("MSET", "a", 1, "b", 1)
        self.client.pipeline([("CONFIG", "RESETSTAT"), *(("GET", key) for key in (*KEYS, "none"))])
        wanted = (b"\nkeyspace_hits:2\r", b"\nkeyspace_misses:1\r", b"\ncmdstat_get:calls=3,")
        until(lambda: all(line in self.client.call("INFO", "all") for line in wanted), 20, "INFO counts the lookups")

    def slow_commands(self) -> None:
        self.client.pipeline([("CONFIG", "SET", "slowlog-log-slower-than", 0, "slowlog-max-len", 10000), ("SLOWLOG", "RESET")])
        self.assertEqual(self.client.pipeline([("SET", "a", 2), ("SET", "b", 2), ("WAIT", 1, 0)]), ["OK", "OK", 1])
        self.client.call("CONFIG", "SET", "slowlog-log-slower-than", -1)

        def shows_each_write_once() -> bool:
            entries, length = self.client.pipeline([("SLOWLOG", "GET", -1), ("SLOWLOG", "LEN")])
            return sorted(entry[3][1] for entry in entries if entry[3][0] == b"SET") == [b"a", b"b"] and length == len(entries)
        until(shows_each_write_once, 20, "SLOWLOG shows each write once")
        commands = [entry[3] for entry in self.client.call("SLOWLOG", "GET", -1)]
        since_reset = commands[commands.index([b"SLOWLOG", b"RESET"]):]
        self.assertNotIn(b"SET", [words[0] for words in since_reset], "the newest entries come first")
        self.assertEqual(len(self.client.call("COMMANDLOG", "GET", 2, "slow")), 2)
        self.assertEqual(self.client.pipeline([("SLOWLOG", "RESET"), ("SLOWLOG", "LEN")]), ["OK", 0])

    def users(self) -> None:
        self.client.call("ACL", "SETUSER", "team", "on", ">secret", "~a", "+@all")
        members = [self.raw(server) for server in self.servers]
        for member in members:
            member.call("AUTH", "team", "secret")
            self.assertIn("NOPERM", str(member.ask("GET", "b")))
        plain = self.plain(self.servers[0])
        until(lambda: [denial["object"] for denial in plain.acl_log()] == ["b"] * 4, 20, "ACL LOG has each node's denial")
        self.assertIsInstance(self.raw(self.servers[0], protocol=3).call("ACL", "LOG", 1)[0][b"age-seconds"], float)
        self.assertEqual(self.client.pipeline([("ACL", "LOG", "RESET"), ("ACL", "LOG")]), ["OK", []])
        self.assertEqual(members[0].call("ACL", "DELUSER", "team"), 1)
        self.assertEqual([member.read_to_end() for member in members], [b""] * 4)
        self.assertEqual([server.call("ACL", "USERS") for server in self.servers], [[b"default"]] * 4)

    def directives(self) -> None:
        def values(name: str) -> list[bytes]:
            return [server.call("CONFIG", "GET", name)[1] for server in self.servers]
        self.assertIn("replica-priority", str(self.client.ask("CONFIG", "SET", "timeout", 500, "replica-priority", "x")))
        self.assertEqual(values("timeout"), [b"0"] * 4)
        self.client.call("CONFIG", "SET", "timeout", 500, "replica-priority", 7)
        self.assertEqual(values("timeout"), [b"500"] * 4)
        self.assertEqual(values("replica-priority"), [b"100", b"100", b"7", b"100"])

    def clients(self) -> None:
        other = self.raw(self.servers[0])
        number = other.pipeline([("CLIENT", "SETNAME", "worker"), ("CLIENT", "ID")])[1]
        until(lambda: b"name=worker" in self.client.call("CLIENT", "LIST"), 20, "another node's client is listed")
        other.send(resp.encode("BLPOP", "{b}queue", 0))
        until(lambda: self.client.call("CLIENT", "UNBLOCK", number), 10, "it is unblocked")
        self.assertIsNone(other.read())
        self.assertEqual(self.client.call("CLIENT", "KILL", "ID", number), 1)
        self.assertEqual(other.read_to_end(), b"")
        for command, paused in ((("PAUSE", 60000, "WRITE"), "write"), (("UNPAUSE",), "none")):
            self.client.call("CLIENT", *command)
            self.assertEqual([server.info("clients")["paused_actions"] for server in self.servers], [paused] * 4)

    def files(self) -> None:
        for words in (("SYNC",), ("PSYNC", "?", -1)):
            self.assertIn("only a part", str(self.raw(self.servers[0]).ask(*words)))
        self.assertEqual(self.client.call("SAVE"), "OK")
        self.assertTrue(all(Path(server.directory, "dump.rdb").exists() for server in self.servers))
        self.assertEqual(self.client.call("LASTSAVE"), min(server.call("LASTSAVE") for server in self.servers))

    def scripts(self) -> None:
        script = ("EVAL", "return redis.call(unpack(ARGV))", 1, "a")
        for client in (self.client, self.raw(self.servers[1])):
            self.assertEqual(client.pipeline([(*script, "DBSIZE"), (*script, "KEYS", "b*")]), [2, [b"b"]])
            self.assertIn(client.call(*script, "RANDOMKEY"), (b"a", b"b"))
            self.assertRegex(str(client.ask(*script, "SWAPDB", 0, 1)), "^CROSSSLOT .* one primary")
        self.client.call("SET", "{a}1", 1)
        self.assertEqual(self.client.call(*script, "KEYS", "{a}*"), [b"{a}1"])
        self.assertEqual(self.client.call(*script, "SCAN", 0, "MATCH", "{a}*", "COUNT", 100000), [b"0", [b"{a}1"]])
        self.assertEqual(self.servers[1].call(*script, "DBSIZE"), 2, "the cluster port is about one shard")

    def transactions(self) -> None:
        replies = self.client.pipeline([("MULTI",), ("ACL", "SETUSER", "late"), ("EXEC",)])
        self.assertIn("outside of MULTI", str(replies[1]))
        self.assertIn("EXECABORT", str(replies[2]))

    def passwords(self) -> None:
        for words in ("CONFIG SET masterauth x", "ACL SETUSER default off", "ACL SETUSER default -psync"):
            self.assertIn("log in to each other", str(self.client.ask(*words.split())))
        self.client.call("CONFIG", "SET", "requirepass", "x")
        for server in self.servers:
            client = self.raw(server)
            self.assertIn("NOAUTH", str(client.ask("PING")))
            self.assertEqual(client.pipeline([("AUTH", "x"), ("EXISTS", *KEYS)]), ["OK", 2])
            self.assertEqual(client.call("CONFIG", "GET", "masterauth")[1], b"x")


class OneShard(RouterCase):
    def test_a_copy_and_its_ports_then_orders_without_the_primary(self) -> None:
        cluster = self.routed(1, 1, cluster_node_timeout=15000)
        cluster.wait_replicated()
        primary, replica = cluster.servers
        for server in (primary, replica):
            client = self.plain(server)
            info = client.info()
            self.assertEqual((info["connected_slaves"], info.get("slave0"), info["tcp_port"]), (1, None, server.router_port))
            self.assertEqual(sorted(info.get("replica0", {})), ["lag", "offset", "state"] if server is primary else [])
            self.assertEqual(client.role()[::2], [b"master", []])
            subprocess.run(["redis-cli", "-p", str(server.router_port), "--rdb", Path(server.directory, "copy")], check=True,
                           capture_output=True, timeout=60)
        self.assertEqual(self.raw(replica).call("EVAL", "return redis.call('DBSIZE')", 0), 0)

        lost = primary.node_id()
        primary.kill()
        client = self.raw(replica)
        self.assertEqual(client.call("ACL", "SETUSER", "team"), "OK")
        for words in ("BGSAVE", "LASTSAVE"):
            self.assertIn(lost, str(client.ask(*words.split())))
        self.assertIn(b"primaries_not_counted:1", client.call("INFO"))

    def test_a_full_node_refuses_in_the_words_of_a_plain_server(self) -> None:
        server = self.routed(1, 0).servers[0]
        self.raw(server).call("CONFIG", "SET", "maxclients", 1)
        self.assertEqual(self.raw(server).read_to_end(), b"-ERR max number of clients reached\r\n")
