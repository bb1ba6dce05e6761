"""A shard that is down, frozen, busy or paused delays only the commands that need it."""

import time

from integration.lib import resp
from integration.lib.router import RouterCase, key_in
from integration.lib.spans import A, B, C, wait_decided
from integration.lib.wait import until


class DownShard(RouterCase):
    def test_a_pipeline_waits_once_and_later_commands_not_at_all(self):
        wait = 1.5
        first, _, third = self.routed(3, 0, cluster_require_full_coverage="no", router_max_wait=int(wait * 1000)).servers
        client, lost = self.raw(first), [key_in(11000, 16383, f"lost{n}") for n in range(4)]
        third.kill()
        commands = [command for key in lost
                    for command in (("MGET", B, key), ("DEL", B, key), ("SET", key, 1), ("DEL", key), ("DBSIZE",), ("FLUSHALL",))]
        for least, most in ((wait - 0.1, 3 * wait), (0, wait)):
            began = time.monotonic()
            *refused, healthy = client.pipeline([*commands, ("INCR", B)])
            self.assertTrue(least <= time.monotonic() - began < most, time.monotonic() - began)
            self.assertEqual({str(reply).split()[0] for reply in refused}, {"CLUSTERDOWN"})
            self.assertIsInstance(healthy, int)
        third.restart()
        until(lambda: client.ask("MSET", B, 1, C, 1) == "OK", 20, "the shard serves again")


class StalledOwner(RouterCase):
    def setUp(self):
        super().setUp()
        self.first, self.second, self.third = self.routed(3, 0, io_threads=1, router_max_wait=30000, cluster_node_timeout=30000,
                                                          busy_reply_threshold=4000).servers
        self.raw(self.first).call("MSET", A, 0, B, 0, C, 0)
        wait_decided([self.first, self.second, self.third])  # a decider's questions count as steps

    def locks_asked_of_second(self):
        return int(self.second.info("commandstats")["cmdstat_exec"].split(",")[0].removeprefix("calls="))

    def expect_no_locks_until(self, heal):
        """Only the attempt that finds the trouble takes locks at the healthy owners."""
        waiting = [self.raw(self.first) for _ in range(2)]
        waits = int(self.first.info("guccho")["router_waits"])
        waiting[0].send(resp.encode("MSET", A, 1, B, 1, C, 1))
        until(lambda: int(self.first.info("guccho")["router_waits"]) > waits, 10, "the first attempt has ended")
        self.assertEqual(self.second.call("INCR", B), 1)
        before = self.locks_asked_of_second()
        waiting[1].send(resp.encode("DEL", f"{{{B}}}other", key_in(11000, 16383, "other")))
        self.assertFalse(waiting[0].has_input(1.2))
        self.assertEqual(self.locks_asked_of_second(), before)
        heal()
        self.assertEqual([client.read() for client in waiting], ["OK", 0])

    def test_a_frozen_one(self):
        self.third.freeze()
        self.expect_no_locks_until(self.third.thaw)

    def test_a_paused_one(self):
        self.third.call("CLIENT", "PAUSE", 30000, "WRITE")
        self.expect_no_locks_until(lambda: self.third.call("CLIENT", "UNPAUSE"))

    def test_a_busy_one(self):
        with self.third.connect() as runner:
            runner.call("PING")
            runner.send(resp.encode("EVAL", "local t = redis.call('TIME')[1] while redis.call('TIME')[1] - t < 4 do end", 1, C))
            self.assertFalse(runner.has_input(0.1))
            self.expect_no_locks_until(runner.read)

    def test_one_that_freezes_under_its_lock(self):
        """The script pauses at the coordinator with all locks held."""
        script = ("local function now() local t = redis.call('TIME') return t[1] * 1e6 + t[2] end "
                  "redis.call('INCR', KEYS[1]) local began = now() while now() - began < 2e6 do end "
                  "return redis.call('INCR', KEYS[2])")
        client, before = self.raw(self.first), self.locks_asked_of_second()
        client.send(resp.encode("EVAL", script, 2, B, C))
        until(lambda: self.locks_asked_of_second() > before, 10, "the script has its locks")
        self.third.freeze()
        with self.second.connect(timeout=5) as bystander:
            self.assertEqual(bystander.call("GET", B), b"0")
        self.third.thaw()
        self.assertEqual([client.read(), self.second.call("GET", B)], [1, b"1"])
