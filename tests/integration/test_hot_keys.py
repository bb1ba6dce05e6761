"""HOTKEYS at both ports, the metrics of hot and big keys, and `guccho top`."""

import json
import os
import subprocess

from integration.lib.local import GUCCHO
from integration.lib.pages import metrics
from integration.lib.router import RouterCase
from integration.lib.wait import until

START = ("HOTKEYS", "START", "METRICS")
ODD_NAME = b'a"\n\x1b[2J\xff'
ODD_TEXT = 'a"\\x0a\\x1b[2J\\xff'


def fields(reply):
    return dict(zip(reply[::2], reply[1::2], strict=True))


def top(client, measure, *options):
    return [name for name, _, _ in fields(client.call("HOTKEYS", "TOP", *options))[f"by-{measure}".encode()]]


class HotKeys(RouterCase):
    def setUp(self):
        super().setUp()
        self.first, self.second = self.routed(2, 0, pages=True, io_threads=2, cluster_node_timeout=15000).servers
        self.client = self.raw(self.first)

    def until_under_load(self, commands, holds):
        until(lambda: self.client.pipeline(commands) and holds(), 30, "the lists show the load")

    def test_the_router_port_joins_the_lists_of_all_nodes(self):
        self.client.pipeline([("SET", "a", "x" * 50_000), ("SELECT", 3), ("SET", "b", "x" * 90_000), ("SELECT", 0)])
        self.until_under_load([("GET", "b")] * 100 + [("GET", "a")] * 10, lambda: (
            top(self.client, "calls", "COUNT", 2) == [b"b", b"a"] and top(self.client, "net-bytes", "COUNT", 1) == [b"a"]
            and top(self.client, "memory-bytes") == [b"b", b"a"]))
        self.assertEqual(self.raw(self.second, protocol=3).call("HOTKEYS", "TOP")[b"by-memory-bytes"][1],
                         [b"a", self.client.call("MEMORY", "USAGE", "a"), 0])
        self.client.call("DEL", "a")
        until(lambda: top(self.client, "memory-bytes") == [b"b"], 30, "the deleted key has left the list")
        self.second.kill()
        self.assertIn(str(self.second.port).encode(), fields(self.client.call("HOTKEYS", "TOP"))[b"missing-nodes"])

    def test_a_session_counts_as_redis_does(self):
        self.assertEqual(self.client.pipeline([("HOTKEYS", word) for word in ("GET", "STOP", "RESET")]), [None, None, "OK"])
        self.client.call(*START, 1, "NET", "COUNT", 2)
        self.client.pipeline([("SET", "a", 1), ("GET", "a"), ("SET", "b", 1), ("GET", "c")])
        self.assertRegex(str(self.client.ask(*START, 1, "CPU")), "already in progress")
        self.assertRegex(str(self.client.ask("HOTKEYS", "RESET")), "stop tracking first")
        self.client.pipeline([("HOTKEYS", "STOP"), ("GET", "a")])
        report = fields(*self.raw(self.second).call("HOTKEYS", "GET"))
        self.assertEqual(list(report), b"tracking-active sample-ratio selected-slots all-commands-all-slots-us "
                         b"net-bytes-all-commands-all-slots collection-start-time-unix-ms collection-duration-ms "
                         b"total-net-bytes by-net-bytes".split())
        self.assertEqual([report[name] for name in (b"tracking-active", b"selected-slots", b"total-net-bytes", b"by-net-bytes")],
                         [0, [[0, 16383]], 116, [b"a", 59, b"b", 32]])
        self.assertEqual(self.client.pipeline([("HOTKEYS", "RESET"), ("HOTKEYS", "GET")]), ["OK", None])

    def test_a_session_keeps_to_its_slots_and_its_duration(self):
        self.client.call(*START, 2, "CPU", "NET", "SLOTS", 3, 15495, 2, 1)
        self.client.pipeline([("GET", "a"), ("GET", "b"), ("HOTKEYS", "STOP")])
        report = fields(*self.client.call("HOTKEYS", "GET"))
        self.assertEqual((report[b"selected-slots"], report[b"by-cpu-time-us"][::2]), ([[1, 2], [15495]], [b"a"]))
        self.client.call(*START, 1, "NET", "DURATION", 1)
        until(lambda: fields(*self.client.call("HOTKEYS", "GET"))[b"tracking-active"] == 0, 30, "the session ends")
        self.client.call("GET", "a")
        report = fields(*self.client.call("HOTKEYS", "GET"))
        self.assertEqual((report[b"collection-duration-ms"], report[b"by-net-bytes"]), (1000, []))

    def test_wrong_arguments_start_nothing(self):
        errors = {"": "METRICS parameter is required", "3 cpu": "must be > 0", "2 cpu": "does not match", "1 x": "no valid",
                  "2 net net": "NET defined more than once", "1 cpu count 65": "between 1 and 64", "1 cpu count": "syntax error",
                  "1 cpu duration 0": "DURATION must", "1 cpu sample -1": "must be positive", "1 cpu slots 2 1": "not enough",
                  "1 cpu slots 2 1 1": "duplicate slot", "1 cpu slots 1 -1": "out of range", "1 cpu slots 1 16000": "not handled"}
        with self.first.connect() as node:
            for words, error in errors.items():
                self.assertIn(error, str(node.ask(*START, *words.split())))
            self.assertIsNone(node.call("HOTKEYS", "GET"))
        self.assertIn("between 1 and 64", str(self.client.ask("HOTKEYS", "TOP", "COUNT", 0)))

    def test_a_user_sees_only_keys_that_it_may_read(self):
        self.client.call("ACL", "SETUSER", "shop", "on", "nopass", "+@all", "%R~shop*", "%W~*", "~*...")
        self.client.call(*START, 1, "NET", "COUNT", 1)
        names = ["a", "b", "{b}" + "x" * 600] * 3 + ["shop{b}"]
        self.until_under_load([("GET", name) for name in names], lambda: len(top(self.client, "calls")) == 4)
        for user in (self.raw(self.second), self.enterContext(self.first.connect())):
            user.call("AUTH", "shop", "")
            self.until_under_load([("GET", name) for name in names], lambda user=user: top(user, "calls") == [b"shop{b}"])
            self.assertEqual(fields(*user.call("HOTKEYS", "GET"))[b"by-net-bytes"][::2], [b"shop{b}"])

    def test_the_time_in_lua_does_not_count_for_the_next_command_of_the_script(self):
        self.first.call("EVAL", "for i = 1, 3e7 do end return redis.call('get', KEYS[1])", 1, "b")
        seconds = {name: metrics(self.first)[f'redis_commands_duration_seconds_total{{cmd="{name}"}}']
                   for name in ("eval", "get")}
        self.assertLess(seconds["get"], 0.9 * seconds["eval"])

    def test_names_reach_the_metrics_only_on_request(self):
        def series():
            return {name: value for name, value in metrics(self.first).items() if name.startswith("guccho_hot_key_calls")}
        load = [("GET", name) for name in [b"{b}" + ODD_NAME] * 20 + ["{b}" + "x" * 200 + end for end in "1212"] + ["b"]]
        self.until_under_load(load, lambda: series()["guccho_hot_key_calls_per_second"] > 0)
        self.client.call("CONFIG", "SET", "metrics-key-names", 3)
        wanted = [f'guccho_hot_key_calls_per_second{{key={json.dumps("{b}" + text)},db="db0"}}'
                  for text in (ODD_TEXT, "x" * 125 + "...")]
        self.until_under_load(load, lambda: list(series()) == wanted)

    def test_top_shows_keys_and_clients_as_text_on_one_screen(self):
        def run_top(password):
            return subprocess.run([GUCCHO, "top", "--once", "--interval", "0.2", "--from", f"127.0.0.1:{self.first.router_port}"],
                                  env=os.environ | {"GUCCHO_USER": "watch", "GUCCHO_PASSWORD": password},
                                  capture_output=True, text=True, check=False, timeout=60)
        self.client.pipeline([("ACL", "SETUSER", "watch", "on", ">secret", "+@all", "~*"), ("CLIENT", "SETNAME", "checkout"),
                              ("CONFIG", "SET", "slowlog-log-slower-than", 0), ("SET", ODD_NAME + b"x" * 100, "x" * 50_000)])
        screen = until(lambda: (text := run_top("secret").stdout) and f"Ki  {ODD_TEXT}" in text.split("BIG KEY")[1] and text,
                       30, "the key is listed")
        self.assertRegex(screen, r"(?s)PRIMARY.*COMMAND.*checkout.*HOT KEY.*BIG KEY.*SLOW COMMAND\n127")
        self.assertLess(len(screen.splitlines()), 24)
        self.assertTrue(all(len(line) <= 80 and line.isprintable() for line in screen.splitlines()), screen)
        refused = run_top("wrong")
        self.assertEqual((refused.returncode, refused.stdout), (1, ""))
        self.assertIn("WRONGPASS", refused.stderr)
