"""The lines of docs/moving.md, as they are typed."""

import contextlib
import os
import re
import subprocess
import threading
from pathlib import Path

from compat import moving
from compat.valkey.held import expect_same_data
from integration.lib.case import Case
from integration.lib.marks import slow
from integration.lib.server import BINARIES, GUCCHO, REDIS, ROOT, VALKEY
from integration.lib.slots import names_in
from integration.lib.transfer import LIBRARY, everything, expect_same
from integration.lib.wait import until

SECTIONS = {text.partition("\n")[0]: "".join(re.findall(r"^    (.*\n)", text, re.MULTILINE))
            for text in Path(ROOT, "docs", "moving.md").read_text().split("\n## ")[1:]}
SETTINGS = {"cluster_node_timeout": 5000, "cluster_allow_replica_migration": "no"}
FAR = 4_000_000_000_000


class Load(threading.Thread):
    """Changes keys of all types, and reads each back before it does."""

    def __init__(self, server, tags):
        super().__init__()
        self.model, self.client = moving.Model(tags, 1), moving.Client(server.port)
        self.timed = {f"{{{tag}}}timed": 0 for tag in tags}
        self.ended, self.turn, self.problem = threading.Event(), threading.Lock(), None
        self.model.fill(self.client)
        for key in self.timed:
            self.client.call(key, "HSETEX", key, "PXAT", FAR, "FIELDS", 1, "f", 0)

    def run(self):
        try:
            while not self.ended.wait(0.005):
                with self.turn:
                    self.check_and_change(self.model.random.choice(self.model.keys), self.model.random.choice(list(self.timed)))
        except Exception as problem:
            self.problem = problem

    def check_and_change(self, key, timed):
        seen = self.model.read(self.client, key)
        assert self.model.same(key, seen, self.model.values[key]), (key, seen)
        self.model.change(self.client, key)
        self.timed[timed] += 1
        assert self.client.call(timed, "HINCRBY", timed, "f", 1) == self.timed[timed]

    def start_from(self, server):
        with self.turn:
            self.client.close()
            self.client = moving.Client(server.port)


class Moving(Case):
    def type_in(self, section, old, new, **more):
        names = {"OLD": f"127.0.0.1:{old.port}", "NEW": f"127.0.0.1:{new.port}", **more}
        if old.password:
            names["REDISCLI_AUTH"] = old.password
        done = subprocess.run(["bash", "-ec", SECTIONS[section]], env=os.environ | names, capture_output=True, text=True,
                              timeout=90, check=False)
        self.assertEqual(done.returncode, 0, f"{section}: {done.stdout[-2000:]}{done.stderr}")

    @contextlib.contextmanager
    def checking_load(self, server, tags):
        load = Load(server, tags)
        load.start()
        try:
            yield load
        finally:
            load.ended.set()
            load.join()
        if load.problem:
            raise load.problem
        self.expect_all_there(load)
        print(f"{load.model.done} writes")

    def expect_all_there(self, load):
        self.assertEqual(load.model.wrong(load.client), [])
        for key, count in load.timed.items():
            self.assertEqual(load.client.call(key, "HGET", key, "f"), b"%d" % count)
            self.assertEqual(load.client.call(key, "HPEXPIRETIME", key, "FIELDS", 1, "f"), [FAR])
        load.client.close()

    def replace_nodes(self, cluster, load, kind):
        old = list(cluster.servers)
        new = [self.server(kind, **SETTINGS) for _ in old]
        self.type_in("Check before", old[0], new[0])
        for primary, server in zip(old[:3] * 2, new, strict=True):
            self.type_in("Add a node", primary, server)
            self.type_in("Add replicas", primary, server)
        cluster.servers += new
        cluster.wait_healthy(90)
        for primary, server in zip(old[:3], new[:3], strict=True):
            self.type_in("Hand over", primary, server)
        cluster.wait_healthy()
        load.start_from(new[0])
        for server in old:
            self.type_in("Remove the old nodes", server, new[0])
            cluster.servers.remove(server)
            server.remove()
        cluster.wait_healthy()

    @slow
    def test_a_cluster_of_valkey_becomes_ours_and_valkeys_again(self):
        cluster = self.cluster(3, 1, kinds=[VALKEY] * 6, **SETTINGS)
        with self.checking_load(cluster.servers[0], names_in(0, 16383, 30)) as load:
            for kind in (GUCCHO, VALKEY):
                self.replace_nodes(cluster, load, kind)
                self.assertEqual([server.kind for server in cluster.current_primaries()], [kind] * 3)
        for shard in range(3):
            expect_same_data(*cluster.servers[shard::3])

    @slow
    def test_with_a_password_a_shard_becomes_ours_and_theirs_again(self):
        for theirs in (REDIS, VALKEY):
            cluster = self.cluster(3, 0, kinds=[theirs] * 3, password="secret", **SETTINGS)
            old = cluster.servers[0]
            old.call("SET", "b", "kept")
            for kind in (GUCCHO, theirs):
                new = self.server(kind, password="secret", **SETTINGS)
                cluster.servers.append(new)
                for section in ("Add a node", "Add replicas"):
                    self.type_in(section, old, new)
                cluster.wait_healthy(90)
                self.type_in("Hand over", old, new)
                cluster.wait_healthy()
                self.assertEqual((new.role(), new.call("GET", "b")), ("master", b"kept"))
                self.type_in("Remove the old nodes", old, new)
                cluster.servers.remove(old)
                old.remove()
                old = new
            cluster.remove()

    @slow
    def test_slots_come_over_and_go_back(self):
        old = self.cluster(1, 0, kinds=[VALKEY], **SETTINGS).servers[0]
        with self.checking_load(old, names_in(0, 39, 8)):
            for kind, slots in ((GUCCHO, "41"), (VALKEY, "40")):
                new = self.server(kind, **SETTINGS)
                self.type_in("Add a node", old, new)
                self.type_in("Or reshard", old, new, SLOTS=slots)
                until(lambda old=old: old.call("DBSIZE") == 0, 10, "all keys have left")
                old = new

    @slow
    def test_keys_are_copied(self):
        old, cluster = self.server(VALKEY, cluster=False), self.cluster(3, 0)
        new = cluster.servers[0]
        load = Load(old, names_in(0, 16383, 10))
        old.call("SET", b"\xac\xed\x00name", 1)
        with old.connect() as connection:
            connection.pipeline([("SELECT", 2), ("SET", "elsewhere", 1), ("FUNCTION", "LOAD", LIBRARY)])
        self.type_in("Import", old, new, PATH=f"{BINARIES}:{os.environ['PATH']}")
        load.start_from(new)
        self.expect_all_there(load)
        expect_same(everything(cluster.servers), everything([old]))

    def test_no_section_is_left_out(self):
        self.assertEqual(set(re.findall(r'type_in\("([^"]+)"', Path(__file__).read_text())),
                         {name for name, lines in SECTIONS.items() if lines})
