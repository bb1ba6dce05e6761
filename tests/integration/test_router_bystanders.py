"""Clients of a router port share its connections to the other nodes. No limit or order that means one client hits those."""

import time

from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.router import RouterCase, key_in
from integration.lib.wait import until

FAR = key_in(9000, 16383)
MB = 1 << 20


class Bystanders(RouterCase):
    @slow
    def test_odd_replies_and_limits_for_one_client(self) -> None:
        near, far = self.routed(2, 0, io_threads=1).servers
        client, direct = self.raw(near), self.raw(far)
        nested = "local t = {1} for i = 2, 200 do t = {t} end return t"
        scripts = ["return redis.error_reply('BAD ' .. string.rep('x', 70000))", "return {ok = string.rep('x', 70000)}", nested,
                   r"return {{ok = 'a\rb'}, {err = 'a\nb'}}"]
        for version in (2, 3):
            for each in (client, direct):
                each.call("HELLO", version)
            for script in scripts:
                self.assertTrue(client.ask("EVAL", script, 1, FAR) == direct.ask("EVAL", script, 1, FAR), script)

        value = b"x" * 3 * MB
        for limit in (("proto-max-bulk-len", "1mb"), ("client-query-buffer-limit", "1mb"),
                      ("client-output-buffer-limit", "normal 1kb 0 0"), ("maxmemory-clients", "1mb")):
            far.call("CONFIG", "SET", *limit)
            self.assertTrue(client.pipeline([("SET", FAR, value), *[("GET", FAR)] * 3]) == ["OK", *[value] * 3], limit)
        near.call("CONFIG", "SET", "proto-max-bulk-len", "1mb")
        self.assertTrue(self.raw(near).ask("GET", FAR) == value)

    def test_a_busy_primary_is_not_called_unreachable(self) -> None:
        near, far = self.routed(2, 0, io_threads=1, router_max_wait=300, cluster_node_timeout=20000,
                                enable_debug_command="yes").servers
        far.call("SET", FAR, "value")
        sleeper = self.enterContext(far.connect())
        sleeper.send(encode("DEBUG", "SLEEP", 2))
        time.sleep(0.2)  # if the primary is not busy yet, the read only passes more easily
        self.assertEqual(self.raw(near).ask("GET", FAR), b"value")
        self.assertEqual(sleeper.read(), "OK")

    def test_a_script_frees_memory_at_a_full_primary(self) -> None:
        near, far = self.routed(2, 0).servers
        client = self.raw(near)
        client.call("RPUSH", FAR, "a", "b", "c")
        far.call("CONFIG", "SET", "maxmemory", 1)
        pop = "return redis.call('LPOP', KEYS[1])"
        self.assertEqual(client.ask("EVAL", pop, 1, FAR), b"a")
        self.assertEqual(client.ask("EVAL", "#!lua flags=allow-oom\n" + pop, 1, FAR), b"b")
        self.assertRegex(str(client.ask("EVAL", "#!lua\n" + pop, 1, FAR)), "^OOM")
        self.assertRegex(str(client.ask("EVAL", "return redis.call('RPUSH', KEYS[1], 'd')", 1, FAR)), "OOM")
        self.assertEqual(client.call("LRANGE", FAR, 0, -1), [b"c"])

    def test_maxclients_and_client_kill_mean_the_nodes_own_clients(self) -> None:
        near, far = self.routed(2, 0, router_max_wait=300).servers
        admin, far_id = self.enterContext(far.connect()), far.node_id()

        def blocked() -> int:
            return int(admin.call("CLIENT", "LIST").count(b"flags=b"))

        admin.call("CONFIG", "SET", "maxclients", 8)
        workers = [self.raw(near) for _ in range(9)]
        for number, worker in enumerate(workers, 1):
            worker.send(encode("BLPOP", FAR, 0))
            until(lambda number=number: blocked() == number, 10, f"{number} workers wait")
        admin.call("CLIENT", "KILL", "TYPE", "normal")
        self.assertEqual(blocked(), len(workers))

        admin.call("CONFIG", "SET", "maxclients", 1)
        self.assertRegex(str(self.raw(near).ask("BLPOP", FAR, 0)), f"^ERR max number of clients.* at node {far_id}")
        admin.call("RPUSH", FAR, *["job"] * len(workers))
        self.assertEqual([worker.read()[1] for worker in workers], [b"job"] * len(workers))

    def test_a_user_who_may_not_replicate_gets_no_exemption(self) -> None:
        node = self.routed(1, 0).servers[0]
        node.call("ACL", "SETUSER", "app", "on", ">secret", "+@all", "-@admin")
        with node.connect() as client:
            client.call("AUTH", "app", "secret")
            client.call("CLUSTER", "ROUTER", "HELLO")
            node.call("CLIENT", "KILL", "TYPE", "normal")
            self.assertEqual(client.read_to_end(), b"")
