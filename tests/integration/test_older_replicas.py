"""No command brings a shard the first value that one of its replicas cannot read, and a refusal changes nothing."""

import tempfile

from integration.lib.router import RouterCase, key_in
from integration.lib.server import GUCCHO, REDIS
from integration.lib.transfer import Program, uri
from integration.lib.wait import until

FAR = 4_000_000_000_000


class FollowedByRedis(RouterCase):
    def test_each_way_of_a_value_into_the_shard_is_refused(self):
        guarded, other = self.routed(2, 0).servers
        replica = self.server(REDIS, cluster=False, replicaof=f"127.0.0.1 {guarded.port}")
        until(lambda: replica.info("replication")["master_link_status"] == "up", 20, "Redis follows")
        client, here, there = self.raw(other), key_in(0, 8191), key_in(8192, 16383)
        client.call("SET", here, "old")
        for make, word in ((("JSON.SET", there, "$", "[1]"), "JsonUnknown"),
                           (("BF.ADD", there, "item"), "TypeUnknown"), (("FT.SUGADD", there, "text", 1), "TypeUnknown"),
                           (("CF.ADD", there, "item"), "TypeUnknown"),
                           (("HSETEX", there, "PXAT", FAR, "FIELDS", 1, "a", 1), "FieldExpiryUnknown")):
            client.pipeline([("DEL", there), make])
            payload = client.call("DUMP", there)
            for write in (("RENAME", there, here), ("COPY", there, here, "REPLACE"), ("RESTORE", here, 0, payload, "REPLACE"),
                          ("EVAL", "return redis.call('RENAME', KEYS[1], KEYS[2])", 2, there, here),
                          (make[0], f"{{{here}}}new", *make[2:])):
                with self.subTest(write[0], word=word):
                    self.assertIn(word, str(client.ask(*write)))
                    self.assertEqual(client.pipeline([("GET", here), ("DUMP", there), ("DBSIZE",)]), [b"old", payload, 2])
        client.call("SET", here, "new")
        until(lambda: replica.call("GET", here) == b"new", 10, "Redis still follows")
        self.assertEqual(guarded.info("stats")["sync_full"], "1")

    def test_a_replica_is_refused_until_the_last_such_value_is_gone(self):
        primary = self.cluster(1, 0, repl_diskless_sync_delay=0).servers[0]
        primary.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT")
        primary.call("JSON.SET", "document", "$", "[1]")
        primary.call("BF.ADD", "filter", "item")
        replica = self.server(REDIS, cluster=False, replicaof=f"127.0.0.1 {primary.port}")
        for key, word in (("document", "JsonUnknown"), ("filter", "TypeUnknown")):
            until(lambda word=word: word in replica.log(), 30, f"Redis is refused with {word}")
            self.assertEqual(replica.info("replication")["master_link_status"], "down")
            primary.call("SET", key, "plain")
        until(lambda: replica.ask("DBSIZE") == 2, 30, "Redis skips the snapshot's index definition")
        primary.call("FT.DROPINDEX", "i")
        primary.call("SET", "later", "plain")
        until(lambda: replica.ask("DBSIZE") == 3, 30, "Redis skips the log's record of the definitions")

    def test_an_import_and_a_restore_are_refused_before_they_delete(self):
        source, target = self.server(GUCCHO, cluster=False), self.cluster(1, 0).servers[0]
        replica = self.server(REDIS, cluster=False, replicaof=f"127.0.0.1 {target.port}")
        until(lambda: replica.info("replication")["master_link_status"] == "up", 20, "Redis follows")
        target.call("SET", "old", 1)
        for make, word in ((("JSON.SET", "new", "$", "[1]"), "JsonUnknown"), (("BF.ADD", "new", "item"), "TypeUnknown"),
                           (("TDIGEST.CREATE", "new"), "TypeUnknown")):
            source.call("FLUSHALL")
            source.call(*make)
            backups = self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-backups-"))
            Program("backup", "--from", uri(source), "--to", backups).result()
            for command, origin in (("import", uri(source)), ("restore", backups)):
                with self.subTest(command, word=word):
                    self.assertIn(word, Program(command, "--from", origin, "--to", uri(target), "--replace").error())
                    self.assertRegex(Program(command, "--from", origin, "--to", uri(target), "--match", "*").error(),
                                     f"{word}.*No key was changed")
                    self.assertEqual(target.call("GET", "old"), b"1")
