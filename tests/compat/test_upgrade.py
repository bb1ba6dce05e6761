"""A running cluster of the last release is rolled to this build, as docs/upgrading.md says for one machine."""

import shutil
import tempfile
from pathlib import Path

from compat import features, last_release
from compat.test_files import EVERY_TYPE, LIBRARY
from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.server import BINARIES, VERSION, folder_for_programs
from integration.lib.wait import hold, until
from integration.test_operator import OperatorCase
from integration.test_rollout import Counter

TAGS = ("{a}", "{b}", "{c}")  # one for each shard
READ = {"string": ["GET"], "hash": ["HGETALL"], "list": ["LRANGE", 0, -1], "set": ["SMEMBERS"],
        "zset": ["ZRANGE", 0, -1, "WITHSCORES"], "stream": ["XRANGE", "-", "+"]}


def info_of(node):
    return dict(line.split(":", 1) for line in node.call("INFO", "everything", "guccho").decode().split() if ":" in line)


def version_of(node):
    return info_of(node)["guccho_version"]


def fill(node):
    with resp.Connection(node.router_port) as client:
        client.call("FUNCTION", "LOAD", LIBRARY)
        features.add(client)
        features.share_settings(client)
        for database in (0, 3):
            client.call("SELECT", database)
            for tag in TAGS:
                client.call("EVAL", EVERY_TYPE.replace("' .. size", f"{tag}' .. size"), 1, tag, 600)


def filled_keys(node):
    """Every key of fill() with its value and its expiry, as a client of the router port reads them."""
    found = {}
    with resp.Connection(node.router_port) as client:
        for database in (0, 3):
            client.call("SELECT", database)
            for key in client.call("KEYS", "*{?}*"):
                kind = client.call("TYPE", key)
                value = client.call(READ[kind][0], key, *READ[kind][1:])
                found[database, key] = sorted(value) if kind in ("hash", "set") else value, client.call("PEXPIRETIME", key)
        found["function"] = client.call("FCALL", "kept", 0)
    return found


@slow
class Upgrade(OperatorCase):
    def install(self, source):
        """As a package does: each new program takes the name of the old one, whose processes go on."""
        for name in last_release.PROGRAMS:
            Path(shutil.copy(Path(source, name), self.installed / "new")).replace(self.installed / name)

    def roll(self, primaries, **spec):
        self.assertNotEqual(VERSION, last_release.VERSION, "after a release, ./dev version gives the next work its number")
        self.installed = Path(folder_for_programs(self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-installed-"))))
        guccho = self.installed / "guccho"
        self.install(last_release.tree() / last_release.BINARIES)
        cluster = self.local(primaries, 1, **spec).up(program=guccho).wait_settled()
        before = cluster.nodes()
        self.assertEqual({version_of(node) for node in before}, {last_release.VERSION})
        fill(before[0])
        data = filled_keys(before[0])
        self.assertEqual(len(data), 2 * len(TAGS) * 16 + 1)

        with Counter([node.router_port for node in before], "counted") as counter:
            self.install(BINARIES)
            cluster.kill_operator()
            cluster.up(program=guccho).wait_settled()
            hold(lambda: [node.pid for node in cluster.nodes()] == [node.pid for node in before], 2,
                 "the new operator restarts no node")
            self.assertEqual(cluster.condition("RolloutPending"), "False")

            cluster.kill_operator()
            cluster.write(version=VERSION)
            cluster.up(program=guccho)
            until(lambda: {version_of(node) for node in before} == {VERSION}, 150, f"every node runs {VERSION}")
            cluster.wait_settled()
            done = counter.done
            until(lambda: counter.done > done + 100 or counter.problems, 10, "the client goes on")
        self.assertEqual(counter.problems, [])
        self.assertEqual([node.id for node in cluster.nodes()], [node.id for node in before])
        self.assertEqual(filled_keys(before[0]), data)
        for node in before:
            with resp.Connection(node.router_port) as client:
                features.expect(client)
            features.wait_settings(node)
        self.assertEqual((cluster.condition("RolloutPending"), cluster.condition("DataLost")), ("False", "False"))
        until(lambda: {info_of(node)["acknowledge_mode"] for node in before} == {"replica"}, 30, "replies wait for replicas")
        until(lambda: sum(int(info_of(node)["acknowledge_member"]) for node in before) == primaries, 30, "they are in sync")
        return cluster

    def test_data_in_memory_passes_from_old_nodes_to_new_ones(self):
        cluster = self.roll(3)
        until(lambda: cluster.status()["conditions"]["WritesAtRisk"]["reason"] == "NoLog", 10, "only the files are missing")
        self.assertIn("Set spec.persistence.mode to log", cluster.status()["conditions"]["WritesAtRisk"]["message"])

    def test_new_nodes_of_a_small_cluster_start_on_the_old_files(self):
        cluster = self.roll(1, persistence={"mode": "log"})
        until(lambda: "WritesAtRisk" not in cluster.status()["conditions"], 10, "the cluster has the whole promise")
        until(lambda: all(node.call("CONFIG", "GET", "appendfsync")[1] == b"auto" for node in cluster.nodes()), 10,
              "the AOF is synced as the promise needs")

    def test_writes_and_reads_that_wait_for_replicas_go_on(self):
        self.roll(2, durability={"acknowledge": "replica", "linearizableReads": True})
