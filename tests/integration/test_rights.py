"""A right is judged where the client is connected. It holds wherever the command runs, and until the moment it runs."""

import time
from pathlib import Path

from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.router import RouterCase
from integration.lib.server import GUCCHO, REDIS
from integration.lib.slots import slot_of
from integration.lib.wait import until

TAGS = {"b": 0, "a": 1}  # hash tag -> which of two primaries has it
PEEK = "return redis.call('GET', ARGV[1])"


class Rights(RouterCase):
    def team(self, server, *rules):
        """A client of the router port whose user only this node knows."""
        server.call("ACL", "SETUSER", "team", "reset", "on", "nopass", "~own:*", "+@all", "-@dangerous", *rules)
        client = self.raw(server)
        client.call("AUTH", "team", "x")
        return client

    def test_scripts_and_sort_keep_to_their_users_keys(self):
        servers = self.routed(2).servers
        team = self.team(servers[0], "+sort", "(+get ~shared:*)")
        for tag, at in TAGS.items():
            own, secret, shared = (f"{name}:{{{tag}}}" for name in ("own", "secret", "shared"))
            servers[at].call("MSET", secret, "hidden", shared, "open")
            servers[at].call("RPUSH", own, "")
            servers[at].call("FUNCTION", "LOAD",
                             "#!lua name=l\nredis.register_function('peek', function(_, ARGV) " + PEEK + " end)")
            self.assertEqual(team.call("EVAL", PEEK, 1, own, shared), b"open")
            self.assertEqual(team.call("SORT", own, "BY", "nosort", "GET", "#"), [b""])
            for command in (("EVAL", PEEK, 1, own, secret), ("EVAL_RO", PEEK, 1, own, secret),
                            ("FCALL", "peek", 1, own, secret), ("EVAL", "return redis.call('FLUSHALL')", 1, own),
                            ("SORT", own, "ALPHA", "GET", secret + "*"), ("SORT", own, "ALPHA", "BY", secret + "*")):
                with self.subTest(command):
                    self.assertIn("permissions", str(team.ask(*command)))
                    self.assertIn("permissions", str(team.pipeline([("MULTI",), command, ("EXEC",)])[2]))
        team = self.team(servers[0], "+sort", "%R~*")
        self.assertEqual(team.call("SORT", "own:{a}", "ALPHA", "GET", "secret:{a}*"), [b"hidden"])

    @slow
    def test_a_node_that_cannot_apply_the_rules_runs_nothing(self):
        ours, redis = self.routed(2, kinds=[GUCCHO, REDIS]).servers
        script = ("EVAL", "return redis.call('SET', KEYS[1], 1)", 1, "own:{a}")
        self.assertIn("cannot apply your user's rules", str(self.team(ours).ask(*script)))
        self.assertEqual(redis.call("DBSIZE"), 0)
        self.assertEqual(self.raw(ours).call(*script), "OK")

    def test_a_transaction_gains_no_right(self):
        server = self.routed(1).servers[0]
        self.team(server)
        peek = ("EVAL", PEEK, 1, "own:{a}", "secret:{a}")
        with server.connect() as client:
            self.assertIn("NOPERM", str(client.pipeline([("MULTI",), ("AUTH", "team", "x"), peek, ("EXEC",)])[3][1]))
            replies = client.pipeline([("MULTI",), peek, ("EXEC", "ON-BEHALF-OF", "root", "~* &* +@all")])
            self.assertIn("NOPERM", str(replies[2][0]))

    def test_keys_that_are_named_like_options_are_judged(self):
        server = self.routed(1).servers[0]
        for keys, command in (([b"g", b"store"], "GEORADIUS g 0 0 1 m STORE store ASC"),
                              ([b"s"], "XREADGROUP COUNT 1 GROUP streams c STREAMS s >")):
            self.assertEqual(server.call("COMMAND", "GETKEYS", *command.split()), keys)

    def test_a_right_is_taken_from_a_blocked_command(self):
        servers = self.routed(2).servers
        for tag, at in TAGS.items():
            team, key, owner = self.team(servers[0]), f"own:{{{tag}}}", servers[at]
            team.send(encode("BLPOP", key, 0))
            until(lambda: owner.info("clients")["total_blocking_keys"] == "1", 10, "it waits")
            servers[0].call("ACL", "SETUSER", "team", "resetkeys")
            if at != 0:
                until(lambda: owner.info("clients")["total_blocking_keys"] == "0", 10, "it waits no more")
            owner.call("RPUSH", key, "secret")
            self.assertIn("NOPERM", str(team.read()))
            self.assertEqual(owner.call("LLEN", key), 1)

    def test_a_right_is_taken_from_a_command_that_waits_for_its_slot(self):
        server = self.routed(1, router_max_wait=20000).servers[0]
        team, slot = self.team(server), slot_of("own:1")
        server.call("CLUSTER", "DELSLOTS", slot)
        team.send(encode("SET", "own:1", "late"))
        until(lambda: server.info("guccho")["router_waits"] == "1", 10, "it waits")
        server.call("ACL", "SETUSER", "team", "resetkeys")
        server.call("CLUSTER", "ADDSLOTS", slot)
        self.assertIn("NOPERM", str(team.read()))
        self.assertEqual(server.call("DBSIZE"), 0)

    def test_the_error_of_a_read_only_script_is_its_own(self):
        near, far = self.routed(2, router_max_wait=15000).servers
        far.call("SET", "a", "v")
        far.call("CONFIG", "SET", "maxmemory", 1)
        client, begin = self.raw(near), time.monotonic()
        for error in ("TRYAGAIN x", "CLUSTERDOWN x", f"MOVED 1 127.0.0.1:{near.port}"):
            self.assertEqual(str(client.ask("EVAL_RO", "return redis.error_reply(ARGV[1])", 1, "a", error)), error)
        self.assertLess(time.monotonic() - begin, 10)

    def test_settings_of_the_interpreter_end_with_their_script(self):
        server = self.routed(1, io_threads=1).servers[0]
        look = "return {cjson.encode(1234.56), collectgarbage('setpause', 200), cjson.encode_sparse_array()}"
        before = server.call("EVAL", look, 0)
        change = ("cjson.encode_number_precision(2); cjson.encode_number_precision(1); "
                  "cjson.encode_sparse_array(true, 5, 6); collectgarbage('setpause', 9000); ")
        self.assertEqual(server.call("EVAL", change + look, 0), [b"1e+03", 9000, 1, 5, 6])
        self.assertIn("boom", str(server.ask("EVAL", change + "error('boom')", 0)))
        self.assertEqual(server.call("EVAL", look, 0), before)

    def test_an_acl_file_does_not_drop_requirepass_silently(self):
        server = self.server()
        server.kill()
        users = Path(server.directory, "users.acl")
        users.write_text("user default on >secret ~* +@all\n")
        server.directives.update(aclfile=users, requirepass="secret")
        with server.start().connect() as client:
            client.call("AUTH", "secret")
            users.write_text("user team on >x\n")
            self.assertIn("overrides requirepass", str(client.ask("ACL", "LOAD")))
        self.assertIn("NOAUTH", str(server.ask("PING")))
        server.kill()
        self.assertEqual(server.start(wait=False).process.wait(10), 1)
        self.assertIn("user default on >PASSWORD", server.log())
