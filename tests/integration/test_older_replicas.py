"""No command brings a shard the first value that one of its replicas cannot read, and a refusal changes nothing."""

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

    def test_an_import_is_refused_before_it_deletes(self):
        source, target = self.server(GUCCHO, cluster=False), self.cluster(1, 0).servers[0]
        replica = self.server(REDIS, cluster=False, replicaof=f"127.0.0.1 {target.port}")
        until(lambda: replica.info("replication")["master_link_status"] == "up", 20, "Redis follows")
        source.call("JSON.SET", "document", "$", "[1]")
        target.call("SET", "old", 1)
        self.assertIn("JsonUnknown", Program("import", "--from", uri(source), "--to", uri(target), "--replace").error())
        self.assertEqual(target.call("GET", "old"), b"1")
