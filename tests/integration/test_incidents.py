"""Six incidents in a real cluster. The dashboard and `guccho top` name the shard, and then the key or the command."""

import json
import os
import signal
import time
from pathlib import Path

from integration.lib import ports, resp
from integration.lib.background import Background
from integration.lib.case import Case
from integration.lib.dashboard import BOARD, FIRST_SCREEN_ROWS, Dashboard
from integration.lib.local import LocalCluster
from integration.lib.marks import slow
from integration.lib.router import key_in
from integration.lib.wait import until

SPIN = ("local function now() local t = redis.call('time') return t[1] + t[2] / 1e6 end "
        "local last = now() + 0.15 while now() < last do for i = 1, 1e4 do end end")


class Repeated(Background):
    def __init__(self, node, commands, pause):
        super().__init__(node, 1)
        self.commands, self.pause = commands, pause

    def work(self, connection, client, turn):
        connection.pipeline(self.commands)
        time.sleep(self.pause)


@slow
class Incidents(Case):
    def setUp(self):
        super().setUp()
        self.local = LocalCluster(3, 1, backup={"storeName": "disk", "archive": {}}, resources={"limits": {"memory": "256Mi"}},
                                  config={"metrics-key-names": "3", "maxmemory": "24mb", "cluster-node-timeout": "3000"})
        self._started.append(self.local)
        port = ports.take_block(self.local.room + 1)
        self.addCleanup(ports.give_back, port, self.local.room + 1)
        self.addCleanup(self.local.remove)
        self.local.write(local=self.local.spec["local"] | {"firstMetricsPort": port + 1})
        with open(self.local.file, "a") as file:
            file.write("\n---\n" + json.dumps({"apiVersion": "guccho.io/v1", "kind": "RedisBackupStore",
                                               "metadata": {"name": "disk"}, "spec": {"volume": {"claimName": "backups"}}}))
        self.local.up("--metrics-port", str(port))
        self.board = Dashboard(port)
        self.addCleanup(self.board.close)
        # The nodes outlive the operator, and must not keep its port.
        self.local.wait_settled().kill_operator(signal.SIGINT)
        self.local.up("--metrics-port", str(port)).wait_settled()

    def test_each_incident_is_found(self):
        first_screen = {panel["title"] for panel in BOARD["panels"] if panel["gridPos"]["y"] < FIRST_SCREEN_ROWS}
        self.assertLessEqual({"Shards", "Problems"}, first_screen)
        self.at_rest()
        for incident in (self.hot_key, self.slow_script, self.full_memory, self.frozen_replica, self.failing_backup,
                         self.shard_down):
            with self.subTest(incident.__name__):
                incident()

    def expect(self, look, holds):
        try:
            until(lambda: holds(look()) or time.sleep(0.3), 60, "the incident shows")
        except AssertionError:
            self.fail(look())

    def expect_first_row(self, title, **cells):
        self.expect(lambda: self.board.table(title), lambda rows: rows and cells.items() <= rows[0].items())

    def expect_shard(self, shard, state):
        """A busy machine can make any other shard slow."""
        self.expect(lambda: {row["Shard"]: row["State"] for row in self.board.table("Shards")},
                    lambda states: states.pop(str(shard), None) == state and set(states.values()) <= {"OK", "Slow"})

    def expect_in_top(self, table, **cells):
        self.expect(lambda: json.loads(self.local.run("top", "--once", "--json", "--interval", "0.5").stdout)[table],
                    lambda rows: rows and cells.items() <= rows[0].items())

    def member(self, shard, role):
        return until(lambda: next((node for node in self.local.nodes()
                                   if node.place.startswith(f"{shard}-") and node.role == role), None), 30, f"it has a {role}")

    def primary_and_key(self, shard, prefix):
        primary = self.member(shard, "primary")
        return primary, key_in(*map(int, primary.slots.split("-")), prefix)

    def at_rest(self):
        with resp.Connection(self.local.nodes()[0].router_port) as client:
            client.call("MSET", "a", 1, "b", 2, "c", 3)
            client.ask("LPOP", "a")
        self.expect(lambda: self.board.table("Shards"),
                    lambda rows: [(row["In sync"], row["Keys"]) for row in rows] == [(2, 1)] * 3)
        self.expect(lambda: self.board.table("Problems"), lambda rows: not rows)
        by_role = "sum by (shard, role) (redis_db_keys * on (namespace, pod) group_left (role) guccho_node_role)"
        self.expect(lambda: self.board.query(by_role), lambda found: len(found) == 6)
        node = self.local.nodes()[0]
        node.call("FT.CREATE", "books", "PREFIX", 1, "book:", "SCHEMA", "title", "TEXT")
        with Repeated(node, [("FT.SEARCH", "books", "sea")], 0.2):
            self.expect(self.board.empty_panels, lambda titles: all(
                title.startswith("Keys by") or "append-only" in title or title in {
                    "Problems", "Conditions", "Largest keys", "Copies that an OK stands for", "Last end of each pod",
                    "Resident memory against the limit"} for title in titles))

    def hot_key(self):
        primary, key = self.primary_and_key(1, "cart")
        with Repeated(primary, [("GET", key)] * 300, 0.03):
            self.expect_shard(1, "Hot key")
            self.expect_first_row("Keys by calls", Key=key, Shard="1")
            self.expect_in_top("hotKeys", key=key, node=primary.place)

    def slow_script(self):
        primary, key = self.primary_and_key(1, "report")
        with Repeated(primary, [("EVAL", SPIN, 1, key)], 0.3):
            self.expect_shard(1, "Slow")
            self.expect_first_row("Costliest commands", Command="eval", Shard="1")
            self.expect_first_row("Keys by CPU", Key=key, Shard="1")
            self.expect_in_top("commands", command="eval")

    def full_memory(self):
        primary, key = self.primary_and_key(2, "queue")
        with primary.connect() as client:
            replies = [client.ask("RPUSH", key, "x" * 100_000) for _ in range(300)]
        self.assertRegex(str(replies[-1]), "^OOM")
        self.expect_shard(2, "Memory full")
        self.expect_first_row("Largest keys", Key=key, Shard="2")
        self.expect_in_top("shards", primary=primary.place, state="full")
        self.expect_in_top("bigKeys", key=key)
        primary.call("DEL", key)

    def frozen_replica(self):
        replica = self.member(2, "replica")
        os.kill(replica.pid, signal.SIGSTOP)
        self.expect_shard(2, "Degraded")
        self.expect_first_row("Problems", Kind="Node", Name=f"test-{replica.place}")
        self.expect(lambda: self.board.query("guccho_pod_out_of_sync_seconds > 1"),
                    lambda found: [each["metric"]["pod"] for each in found] == [f"test-{replica.place}"])
        self.expect_in_top("shards", state="degraded", copies=1)
        os.kill(replica.pid, signal.SIGCONT)

    def failing_backup(self):
        store = Path(self.local.directory, "backups/default")
        store.rename(store.with_name("gone"))
        store.touch()
        primary, key = self.primary_and_key(0, "archived")
        with Repeated(primary, [("INCR", key)], 0.2):  # without writes, the archiver seldom uses its store
            self.expect_first_row("Problems", Kind="Backup", Name="archive")

    def shard_down(self):
        primary = self.member(1, "primary")
        for node in (self.member(1, "replica"), primary):
            os.kill(node.pid, signal.SIGSTOP)
        self.expect_shard(1, "Down")
        self.expect(lambda: self.board.table("Problems"),
                    lambda rows: {row["Name"] for row in rows if row["Kind"] == "Node"} == {"test-1-0", "test-1-1"})
        self.expect_in_top("shards", primary=primary.place, state="down")
