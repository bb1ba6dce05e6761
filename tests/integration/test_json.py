"""JSON documents against a plain model, and beside each feature that carries or guards data."""

import json
import os
import re
import subprocess
from pathlib import Path

from integration.json_model import REFUSED, Model, text
from integration.lib import moves
from integration.lib.archive_case import ArchiveCase, write
from integration.lib.marks import slow
from integration.lib.resp import Connection, ReplyError
from integration.lib.router import RouterCase, SlotShuttle
from integration.lib.server import ROOT
from integration.lib.slots import slot_of
from integration.lib.transfer import FAR, Program, everything, expect_same, uri
from integration.lib.wait import until

SEED = int(os.environ.get("GUCCHO_TEST_SEED", "1"))
CALM = {"cluster_node_timeout": 15000}
KEYS = ("{b}doc", "{c}doc", "{a}doc")  # one for each of three primaries
# It is walked, loaded and moved in parts.
BIG = text({"by name": {f'"{n}': [n, None] for n in range(9000)}, "long": "é" * 70_000,
            "items": [[{"n": n / 4, "none": None} for n in range(size)] for size in (3, 9000, 0, 4000)], "n": 0})


@slow
class AgainstModel(RouterCase):
    def play(self, client, model, steps):
        for request, wanted in [*(model.step() for _ in range(steps)), model.read_all()]:
            reply = client.ask(*request)
            is_right = repr(wanted) == repr(REFUSED if isinstance(reply, ReplyError) else reply)
            self.assertTrue(is_right, f"seed {SEED}: {request!r:.500} got {reply!r:.500}, not {wanted!r:.500}")

    def test_random_commands_on_a_primary_its_replica_and_its_files(self):
        cluster = self.routed(1, 1, appendonly="yes", **CALM)
        primary, replica = cluster.servers
        client = self.raw(primary, protocol=3)
        for number in range(40):
            model = Model(f"doc{number}", f"{SEED} {number}")
            client.call(*model.reset()[0])
            self.play(client, model, 80)
            if number == 20:
                primary.ask("BGREWRITEAOF")
        cluster.wait_replicated()
        wanted = everything([primary])
        expect_same(everything([replica]), wanted)
        replica.terminate()
        primary.terminate()
        for server in cluster.servers:
            server.start()
        cluster.wait_healthy()
        expect_same(everything(cluster.current_primaries()), wanted)

    def test_a_big_document_changes_while_its_slot_moves(self):
        servers = self.routed(2, 0, router_max_wait=15000, **CALM).servers
        client, model = self.raw(servers[1], protocol=3), Model("{b}small", SEED)
        client.call(*model.reset()[0])
        client.call("JSON.SET", KEYS[0], "$", BIG)
        wanted = json.loads(BIG)
        with SlotShuttle(*servers, [slot_of(KEYS[0])]) as shuttle:
            while shuttle.is_short_of(3):
                wanted["n"] += 1
                wanted["items"][3].append(wanted["items"][3].pop(0))
                self.assertEqual(client.call("JSON.NUMINCRBY", KEYS[0], "n", 1), [wanted["n"]])
                client.call("JSON.ARRAPPEND", KEYS[0], "items[3]", client.call("JSON.ARRPOP", KEYS[0], "items[3]", 0))
                if wanted["n"] < 200:
                    self.play(client, model, 1)
        self.assertTrue(client.call("JSON.GET", KEYS[0]) == text(wanted))


class OnSeveralPrimaries(RouterCase):
    def test_mset_is_whole_or_absent(self):
        client = self.raw(self.routed(3, 0, **CALM).servers[0])
        client.call("JSON.MSET", *(word for n, key in enumerate(KEYS) for word in (key, "$", f'{{"n":{n}}}')))
        client.call("SET", "{a}text", 1)
        for last, error in ((("{a}text", "$", 1), "WRONGTYPE"), (("{a}absent", "$.n", 1), "at the root"),
                            ((KEYS[2], "$.n", "{"), "line 1 column 2"), ((KEYS[2], "$"), "wrong number")):
            request = ("JSON.MSET", KEYS[0], "$.n", 9, KEYS[1], "$", 9, *last)
            self.assertIn(error, str(client.ask(*request)))
            self.assertIn(error, str(client.pipeline([("MULTI",), ("INCR", "n"), request, ("EXEC",)])[-1][1]))
            self.assertIn(error, str(client.ask("EVAL", "return redis.call(unpack(ARGV))", 0, *request)))
        self.assertEqual(client.call("GET", "n"), b"4")
        read = ("JSON.MGET", *KEYS, "{a}text", "absent", "$.n")
        self.assertEqual(client.call(*read), [b"[0]", b"[1]", b"[2]", None, None])
        self.assertEqual(client.pipeline([("MULTI",), read, ("EXEC",)])[-1], [client.call(*read)])
        self.assertIn("offset 2", str(client.ask("JSON.MGET", *KEYS, "$[")))

    def test_a_script_that_runs_again_changes_a_big_document_once(self):
        client = self.raw(self.routed(3, 0, **CALM).servers[0])
        client.call("JSON.SET", KEYS[0], "$", BIG)
        script = """local item = redis.call('JSON.ARRPOP', KEYS[1], 'items', 1) redis.call('JSON.SET', ARGV[1], '$', item)"""
        client.call("EVAL", script, 1, KEYS[0], KEYS[1])
        client.call("RENAME", KEYS[0], KEYS[2])
        wanted = json.loads(BIG)
        self.assertTrue(client.call("JSON.MGET", *KEYS, ".") == [None, text(wanted["items"].pop(1)), text(wanted)])


class OnOneNode(RouterCase):
    def test_the_example_of_the_manual(self):
        node = self.server(cluster=False)
        example = re.findall(r"^    > (.*)\n    (.*)$", Path(ROOT, "docs/json.md").read_text(), re.MULTILINE)
        printed = subprocess.check_output(["redis-cli", "-p", str(node.port)], text=True,
                                          input="\n".join(line for line, _ in example))
        self.assertEqual(printed.strip().split("\n"), [reply for _, reply in example])

    def test_rights_tracking_and_events(self):
        node = self.server(cluster=False, notify_keyspace_events="Kd", **CALM)
        node.call("JSON.SET", "doc", "$", '{"n":1}')
        node.call("ACL", "SETUSER", "reader", "on", ">pw", "~doc", "+@json", "-@write", "+client")
        with node.connect(protocol=3) as reader, node.connect() as listener:
            reader.call("AUTH", "reader", "pw")
            for request in (("JSON.DEL", "doc"), ("JSON.MGET", "doc", "other", "$"), ("TYPE", "doc")):
                self.assertIn("NOPERM", str(reader.ask(*request)))
            reader.call("CLIENT", "TRACKING", "ON")
            self.assertEqual(reader.call("JSON.MGET", "doc", "n"), [b"1"])
            listener.call("SUBSCRIBE", "__keyspace@0__:doc")
            node.call("JSON.NUMINCRBY", "doc", "n", 1)
            self.assertEqual([reader.read(), listener.read()[2]], [[b"invalidate", [b"doc"]], b"json.numincrby"])

    @slow
    def test_documents_are_evicted(self):
        node = self.server(cluster=False, io_threads=1, maxmemory="8mb", maxmemory_policy="allkeys-lru", **CALM)
        for number in range(30):
            node.call("JSON.SET", f"doc{number}", "$", BIG)
        until(lambda: int(node.info("memory")["used_memory"]) < 9 << 20, 20, "the node is within maxmemory")
        self.assertIn(node.call("DBSIZE"), range(3, 15))

    def test_a_small_request_cannot_exceed_the_memory_limit(self):
        node = self.server(cluster=False, io_threads=1, memory_limit="96mb", **CALM)
        document, long = text([[0]] * 2000), "x" * 100_000
        node.call("JSON.SET", "doc", "$", document)
        for request in (("JSON.SET", "doc", "$[*]", text(long)), ("JSON.ARRAPPEND", "doc", "$[*]", text(long)),
                        ("JSON.GET", "doc", "INDENT", long)):
            self.assertIn("OOM", str(node.ask(*request))[:200])
            self.assertEqual(node.call("JSON.GET", "doc"), document)


class Transfers(ArchiveCase):
    def setUp(self):
        super().setUp()
        self.source, self.port = self.routed(1, **CALM)
        self.target, self.target_port = self.routed(3, **CALM)
        write(self.port, ("JSON.MSET", KEYS[0], "$", BIG, KEYS[1], "$", '{"n":1.0}', KEYS[2], "$", 42),
              ("PEXPIREAT", KEYS[0], FAR))

    def change(self):
        write(self.port, ("JSON.MSET", KEYS[0], "$.n", 5, KEYS[2], "$", "[]"), ("JSON.DEL", KEYS[0], "$.items[1][?@.n > 100]"),
              ("JSON.NUMINCRBY", KEYS[1], "$.n", 1), ("COPY", KEYS[0], "{a}copy"))

    def expect_copy(self):
        expect_same(everything(self.target.servers), everything(self.source.servers))

    @slow
    def test_the_archive_into_another_shape_and_selected_keys(self):
        archive = self.archive(self.source.servers[0])
        self.change()
        moment = archive.checkpoint()
        archive.restore(self.target.servers[0], moment, "--replace").result()
        moves.move(*self.target.servers[:2], slot_of(KEYS[0]), slot_of(KEYS[0]))
        write(self.target_port, ("DEL", *KEYS))
        archive.restore(self.target.servers[0], moment, "--match", "*doc").result()
        self.expect_copy()

    def test_an_import_and_its_comparison(self):
        ends = "--from", uri(self.source.servers[0]), "--to", uri(self.target.servers[0])
        program = self.start("import", *ends)
        program.wait_following()
        self.change()
        Program("takeover", *ends[2:]).result()
        self.expect_copy()
        with Connection(self.target_port) as client:
            # The order of members is no difference, although it moves the cuts between fragments.
            names = client.call("JSON.GET", KEYS[0], '["by name"]')
            client.pipeline([("JSON.DEL", KEYS[0], '["by name"]'), ("JSON.SET", KEYS[0], '["by name"]', names)])
            Program("compare", *ends).result()
            client.call("JSON.SET", KEYS[0], "$.items[3][-1].none", 0)
        self.assertIn(KEYS[0], str(Program("compare", *ends).end()))
