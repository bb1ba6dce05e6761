"""A node that is started in place of redis-server, and how it comes into a cluster."""

import os
import signal
import subprocess
import tempfile
from pathlib import Path

from integration.lib import local
from integration.lib.marks import slow
from integration.lib.resp import ReplyError
from integration.lib.router import RouterCase
from integration.lib.server import GUCCHO, REDIS, Server
from integration.lib.tls import Certificates
from integration.lib.wait import until

DISABLED = "ERR This instance has cluster support disabled"
ENABLE = ("CONFIG", "SET", "cluster-enabled", "yes")
DISABLE = ("CONFIG", "SET", "cluster-enabled", "no")


def cluster_tool(*arguments):
    words = [f"127.0.0.1:{each.port}" if isinstance(each, Server) else each for each in arguments]
    subprocess.run(["redis-cli", "--cluster", *words, "--cluster-yes"], check=True, capture_output=True, timeout=60)


class LoneNode(RouterCase):
    def lone(self, **directives):
        return self.server(cluster=False, io_threads=2, **directives)

    def enabled(self, **directives):
        """A node alone that may join a cluster."""
        server = self.lone(**directives)
        server.call(*ENABLE)
        return server

    def test_it_answers_as_a_redis_server_without_cluster_support(self):
        def answers(server):
            requests = [("CLUSTER", "SLOTS"), ("CLUSTER", "INFO"), ("CLUSTER", "KEYSLOT", "a"), ("ASKING",), ("FAILOVER",),
                        ("FAILOVER", "ABORT"), ("INFO", "cluster"), ("CONFIG", "GET", "cluster-enabled"),
                        ("EVAL", "return redis.pcall('CLUSTER', 'NODES')", 0), ("MULTI",), ("CLUSTER", "SHARDS"), ("PING",)]
            with server.connect() as client:
                return [str(reply) for reply in [*(client.ask(*request) for request in requests), *client.ask("EXEC")]]

        ours, wanted = self.lone(), answers(self.server(REDIS, cluster=False))
        self.assertEqual(answers(ours), wanted)
        ours.call("SET", "a", 1)
        self.assertEqual(answers(ours), wanted)

    def test_it_refuses_each_public_subcommand_of_cluster_except_myid(self):
        server = self.lone()
        with server.connect(protocol=3) as client:
            docs = client.call("COMMAND", "DOCS", "cluster")[b"cluster"][b"subcommands"]
            public = {name for name, doc in docs.items() if not doc[b"summary"].startswith(b"Internal")}
            served = [name for name, arity, *_ in client.call("COMMAND", "INFO", *public)
                      if str(client.ask(*name.split(b"|"), *[1] * (abs(arity) - 2))) != DISABLED]
        self.assertEqual(served, [b"cluster|myid"])
        self.assertGreater(len(public), 30)

    def test_guccho_top_watches_it_with_the_rights_that_the_manual_lists(self):
        server = self.lone()
        rights = "+info +hotkeys|top +slowlog|get +client|list +client|setinfo +cluster|nodes +cluster|myid"
        server.call("ACL", "SETUSER", "watch", "on", ">secret", "%R~*", *rights.split())
        screen = subprocess.check_output([local.GUCCHO, "top", "--once", "--interval", "0.2", "--from",
                                          f"redis://watch:secret@127.0.0.1:{server.port}"], text=True, timeout=60)
        self.assertIn(f"127.0.0.1:{server.port}", screen)
        self.assertNotIn("!", screen)

    def test_it_replays_a_flushslot_of_its_aof(self):
        server = self.enabled(appendonly="yes", appendfsync="always")
        server.call("MSET", "a", 1, "b", 2)
        server.call("CLUSTER", "FLUSHSLOT", server.call("CLUSTER", "KEYSLOT", "a"))
        server.kill()
        self.assertEqual(server.restart().call("MGET", "a", "b"), [None, b"2"])

    def test_it_refuses_a_meet_until_the_cluster_is_enabled(self):
        for kind in (GUCCHO, REDIS):
            ours, other = self.lone(), self.server(kind, cluster_node_timeout=1000)
            ours.call("MSET", "a", 1, "b", 2)
            other.call("CLUSTER", "MEET", "127.0.0.1", ours.port)
            until(lambda a=ours: "CONFIG SET cluster-enabled yes" in a.log(), 10, "the refusal names the step")
            until(lambda b=other: len(b.cluster_nodes()) == 1, 10, "the handshake has ended")
            self.assertEqual((ours.call("MGET", "a", "b"), ours.info()["cluster_enabled"]), ([b"1", b"2"], "0"))

    def test_enabling_the_cluster_can_be_undone_and_is_not_saved_while_it_is_alone(self):
        server = self.lone(appendonly="yes", appendfsync="always")
        server.call("MSET", "a", 1, "b", 2)
        server.call(*ENABLE)
        self.assertEqual((server.info()["cluster_enabled"], len(server.call("CLUSTER", "SLOTS"))), ("1", 1))
        self.assertEqual(server.call("MGET", "a", "b"), [b"1", b"2"])
        server.call(*DISABLE)
        self.assertEqual(str(server.ask("CLUSTER", "SLOTS")), DISABLED)
        server.call(*ENABLE)
        server.call("CONFIG", "REWRITE")
        self.assertNotIn("cluster-enabled", Path(server.directory, "redis.conf").read_text())
        server.kill()
        self.assertEqual((server.restart().call("MGET", "a", "b"), server.info()["cluster_enabled"]), ([b"1", b"2"], "0"))

    def test_only_a_node_alone_disables_the_cluster(self):
        member, started_enabled = self.enabled(), self.server()
        member.call("CLUSTER", "MEET", "127.0.0.1", self.server().port)
        until(lambda: member.info()["redis_mode"] == "cluster", 10, "it is a member")
        for server in (member, started_enabled):
            self.assertIn("can't set immutable config", str(server.ask(*DISABLE, "maxmemory-samples", 7)))
            self.assertEqual(server.call("CONFIG", "GET", "maxmemory-samples")[1], b"5")
        self.assertIsInstance(started_enabled.ask(*ENABLE), ReplyError)

    def test_the_router_port_of_a_cluster_refuses_the_directive_and_changes_no_node(self):
        servers = self.routed(2).servers
        self.assertIn("can't set immutable config", str(self.raw(servers[0]).ask(*ENABLE, "maxmemory-samples", 7)))
        self.assertEqual([server.call("CONFIG", "GET", "maxmemory-samples")[1] for server in servers], [b"5", b"5"])

    def test_it_serves_any_keys_at_once_and_after_a_restart(self):
        server = self.lone(appendonly="yes", appendfsync="always")
        self.assertEqual([server.call("MSET", "a", 1, "b", 2), server.call("RENAME", "a", "c")], ["OK", "OK"])
        for end in (server.kill, server.terminate):
            end()
            self.assertEqual(server.restart().call("MGET", "a", "b", "c"), [None, b"2", b"1"])

    def test_it_serves_with_a_tls_port_alone(self):
        files = Certificates(self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-tls-")))
        server = self.lone(tls=files, tls_cluster="no", tls_replication="no", appendonly="yes")
        self.assertEqual(server.call("MSET", "a", 1, "b", 2), "OK")
        server.terminate()
        self.assertEqual(server.restart().call("MGET", "a", "b"), [b"1", b"2"])

    def test_it_opens_the_files_of_a_plain_redis_server(self):
        for files in ({"appendonly": "yes"}, {"save": "3600 1"}):
            old = self.server(REDIS, cluster=False, **files)
            with old.connect() as client:
                client.pipeline([("MSET", "a", 1, "b", 2), ("SELECT", 3), ("SET", "a", 3), ("RENAME", "a", "c")])
            old.terminate()
            new = self.lone(directory=old.directory, **files)
            for count in (1, 2):
                with new.connect() as client:
                    self.assertEqual(client.pipeline([("INCR", "n"), ("MGET", "a", "b"), ("SELECT", 3), ("MGET", "a", "c")]),
                                     [count, [b"1", b"2"], "OK", [None, b"3"]])
                new.terminate()
                new.restart()

    def test_daemonize_returns_when_it_serves_or_says_why_not(self):
        server = Server(cluster=False)
        self.addCleanup(server.remove)
        folder = Path(server.directory)
        (folder / "redis.conf").write_text(f"bind 127.0.0.1 -::1\nport {server.port}\ndaemonize yes\npidfile {folder}/pid\n"
                                           f"logfile {server.log_path}\ndatabases 16\nsave 900 1\nsave 300 10\ndir {folder}\n")
        command = [GUCCHO.executable, folder / "redis.conf"]
        subprocess.run(command, check=True, capture_output=True, timeout=20)
        pid = int((folder / "pid").read_text())
        try:
            self.assertEqual(server.call("SET", "a", 1), "OK")
            second = subprocess.run(command, check=False, capture_output=True, text=True, timeout=20)
            self.assertEqual(second.returncode, 1)
            self.assertTrue(second.stderr)
        finally:
            os.kill(pid, signal.SIGTERM)
        until(lambda: not local.running(pid), 20, "it ends")
        self.assertTrue((folder / "dump.rdb").exists())

    def test_a_file_that_relies_on_the_save_points_of_redis_server(self):
        server = self.lone(dbfilename="dump.rdb")
        server.call("SET", "a", 1)
        server.terminate()
        self.assertEqual(server.restart().call("GET", "a"), b"1")
        server.call("CONFIG", "SET", "save", "")
        server.call("CONFIG", "REWRITE")
        self.assertIn('save ""', Path(server.directory, "redis.conf").read_text())

    def test_empty_ones_form_a_cluster_and_a_member_without_its_files_stops_serving(self):
        servers = [self.enabled() for _ in range(3)]
        cluster_tool("create", *servers)
        until(lambda: str(servers[0].ask("GET", "a")).startswith("MOVED"), 10, "it is a member")
        self.assertIn("set 'cluster-enabled yes'", servers[0].log())
        servers[0].call("CONFIG", "REWRITE")
        self.assertIn("cluster-enabled yes", Path(servers[0].directory, "redis.conf").read_text())
        servers[2].kill()
        empty = self.lone(port=servers[2].port)
        until(lambda: str(empty.ask("GET", "a")).startswith("CLUSTERDOWN"), 10, "the cluster has called it")
        self.assertIn("CalledByCluster", empty.log())
        empty.kill()
        self.assertRegex(str(empty.restart().ask("GET", "a")), "^CLUSTERDOWN")

    def test_it_calls_itself_standalone_until_it_joins(self):
        def modes(server):
            info, hello = server.info(), server.call("HELLO", 2)
            return {info["redis_mode"], info["server_mode"], hello[hello.index(b"mode") + 1].decode()}

        server = self.lone()
        self.assertEqual((modes(server), server.call("REPLICAOF", "NO", "ONE")), ({"standalone"}, "OK"))
        self.assertRegex(str(server.ask("REPLICAOF", "127.0.0.1", server.port)), "not allowed")
        server.call(*ENABLE)
        server.call("CLUSTER", "MEET", "127.0.0.1", self.server().port)
        until(lambda: modes(server) == {"cluster"}, 10, "it is a member")
        self.assertRegex(str(server.ask("REPLICAOF", "NO", "ONE")), "not allowed")

    def test_with_cluster_enabled_it_waits_for_slots(self):
        self.assertRegex(str(self.server().ask("SET", "a", 1)), "^CLUSTERDOWN")

    def test_one_with_keys_becomes_the_first_node(self):
        first, second = self.enabled(), self.enabled()
        first.call("MSET", "a", 1, "b", 2)
        cluster_tool("add-node", second, first, "--cluster-slave")
        until(lambda: second.call("DBSIZE") == 2, 20, "the replica has the keys")
        self.assertEqual((first.call("GET", "a"), first.cluster_info()["cluster_slots_ok"]), (b"1", "16384"))

    def test_one_with_keys_lists_the_empty_node_that_has_met_it(self):
        first, second = self.enabled(), self.server()
        first.call("SET", "a", 1)
        second.call("CLUSTER", "MEET", "127.0.0.1", first.port)
        until(lambda: second.node_id().encode() in first.call("CLUSTER", "NODES"), 10, "each knows the other")
        self.assertNotIn("BothHoldData", first.log())

    @slow
    def test_two_that_hold_data_refuse_each_other(self):
        for other in (self.enabled(), self.cluster(1, 0).servers[0], self.cluster(1, 0, kinds=[REDIS]).servers[0]):
            other.call("SET", "a", "theirs")
            for is_caller in (True, False):
                ours = self.enabled()
                ours.call("SET", "a", "ours")
                caller, called = (ours, other) if is_caller else (other, ours)
                caller.call("CLUSTER", "MEET", "127.0.0.1", called.port)
                until(lambda a=ours, b=other: "BothHoldData" in a.log() or f"{a.node_id()} refused" in b.log(), 10, "the refusal")
                self.assertEqual([ours.call("GET", "a"), other.call("GET", "a")], [b"ours", b"theirs"])
                self.assertEqual(ours.call("MSET", "b", 1, "c", 1), "OK")
