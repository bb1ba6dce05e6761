"""Scripts, functions, channels, events and caches on the router port: what one node knows, the cluster knows."""

from integration.lib.marks import slow
from integration.lib.router import RouterCase, move_slots
from integration.lib.slots import slot_of
from integration.lib.wait import until

LIBRARY = "#!lua name=lib\nredis.register_function('name', function(keys) return keys[1] end)"
KEYS = [b"b", b"c", b"a"]  # one for each of three primaries


class Scripts(RouterCase):
    @slow
    def test_a_script_that_one_node_knows_runs_everywhere(self):
        servers = self.routed(3, 1).servers
        for number, knower in enumerate(servers):
            sha = knower.call("SCRIPT", "LOAD", f"return {number}")
            client = self.raw(servers[(number + 1) % 6])
            self.assertEqual(client.call("SCRIPT", "EXISTS", sha, "0" * 40), [1, 0])
            self.assertEqual(client.pipeline([("EVALSHA", sha, 1, key) for key in KEYS]), [number] * 3)
        servers[2].call("SCRIPT", "FLUSH")
        self.assertEqual(client.call("EVALSHA", sha, 1, "a"), number)
        servers[2].call("SCRIPT", "FLUSH")
        self.assertEqual(client.pipeline([("MULTI",), ("EVALSHA", sha, 1, "a"), ("EXEC",)])[-1], [number])
        client.call("SCRIPT", "FLUSH")
        self.assertRegex(str(client.ask("EVALSHA", sha, 1, "a")), "^NOSCRIPT")

    @slow
    def test_a_node_that_joins_gets_scripts_and_functions(self):
        cluster = self.routed()
        client = self.raw(cluster.servers[0])
        sha = client.call("SCRIPT", "LOAD", "return 7")
        client.call("FUNCTION", "LOAD", LIBRARY)
        new = self.join(cluster)
        until(lambda: new.call("FUNCTION", "LIST"), 10, "the library is copied")  # a move does not wait for that
        move_slots(cluster.servers[2], new, [slot_of("a")])
        self.assertEqual([client.call("FCALL", "name", 1, key) for key in KEYS], KEYS)
        until(lambda: new.call("SCRIPT", "EXISTS", sha) == [1], 10, "the script is there")
        dump = client.call("FUNCTION", "DUMP")
        for command, left in ((("DELETE", "lib"), 0), (("RESTORE", dump), 1), (("FLUSH",), 0)):
            client.call("FUNCTION", *command)
            self.assertEqual([len(server.call("FUNCTION", "LIST")) for server in cluster.servers], [left] * 4)

    @slow
    def test_a_program_may_load_what_a_new_node_has_copied(self):
        cluster = self.routed(1, 0)
        client = self.raw(cluster.servers[0])
        client.call("FUNCTION", "LOAD", LIBRARY)
        for command in (("LOAD", LIBRARY), ("RESTORE", client.call("FUNCTION", "DUMP"))):
            new = self.join(cluster)
            until(lambda new=new: new.call("FUNCTION", "LIST"), 10, "the library is copied")
            replica = self.join(cluster)
            replica.call("CLUSTER", "REPLICATE", new.node_id())
            until(lambda r=replica: r.info("replication").get("master_link_status") == "up", 10, "the replica follows")
            self.assertIn("already exists", str(new.ask("FUNCTION", "LOAD", LIBRARY + " -- another text")))
            with new.connect() as direct:
                direct.call("FUNCTION", *command)
                self.assertEqual(direct.call("WAIT", 1, 10000), 1)
            self.assertNotIn("diverged", replica.log().lower())
            self.assertIn("already exists", str(new.ask("FUNCTION", *command)))

    def test_flush_names_the_node_that_it_missed(self):
        cluster = self.routed(1, 2)
        lost = cluster.servers[2].node_id()
        cluster.servers[2].kill()
        self.assertIn(lost, str(self.raw(cluster.servers[0]).ask("SCRIPT", "FLUSH")))


@slow
class Channels(RouterCase):
    def test_events_of_every_primary_come_once(self):
        cluster = self.routed(3, 1, io_threads=2)
        client = self.raw(cluster.servers[1])
        client.call("CONFIG", "SET", "notify-keyspace-events", "E$")
        direct = self.enterContext(cluster.servers[0].connect())
        heard = {self.raw(cluster.servers[0]): KEYS, self.raw(cluster.servers[5]): KEYS, direct: KEYS[:1]}
        for subscriber in heard:
            subscriber.call("PSUBSCRIBE", "__keyevent@*__:set")
        for _ in ("before a failover", "after it"):
            client.call("MSET", "a", 1, "b", 1, "c", 1)
            cluster.wait_replicated()
            for subscriber, keys in heard.items():
                self.assertCountEqual([subscriber.read()[3] for _ in keys], keys)
                self.assertEqual(subscriber.call("PING"), [b"pong", b""])
            cluster.servers[5].ask("CLUSTER", "FAILOVER")
            cluster.wait_failover(slot_of("a"), cluster.servers[2])

    def test_subscribers_of_all_nodes_count(self):
        servers = self.routed(3, 1).servers
        subscribers = [self.raw(server) for server in servers]
        for subscriber in subscribers:
            subscriber.pipeline([("SUBSCRIBE", "news"), ("PSUBSCRIBE", "other*"), ("SSUBSCRIBE", "a")])
        client = self.raw(servers[0])
        questions = [("NUMSUB", "news", "x"), ("CHANNELS",), ("NUMPAT",), ("SHARDNUMSUB", "a"), ("SHARDCHANNELS",)]
        self.assertEqual([client.call("PUBSUB", *question) for question in questions],
                         [[b"news", 6, b"x", 0], [b"news"], 1, [b"a", 6], [b"a"]])
        for command, channel in (("PUBLISH", b"news"), ("SPUBLISH", b"a"), ("PUBLISH", b"others")):
            self.assertEqual(client.call(command, channel, "hello"), 6)
            self.assertEqual([subscriber.read()[-2:] for subscriber in subscribers], [[channel, b"hello"]] * 6)
        move_slots(servers[2], servers[1], [slot_of("a")])
        client.call("SPUBLISH", "a", "moved")
        self.assertEqual([subscriber.read() for subscriber in subscribers], [[b"smessage", b"a", b"moved"]] * 6)


class Caches(RouterCase):
    @slow
    def test_keys_of_every_primary_are_invalidated(self):
        servers = self.routed(3, 1).servers
        for mode in ((), ("BCAST",)):
            for server in (servers[0], servers[4]):
                reader = self.raw(server, protocol=3)
                reader.call("CLIENT", "TRACKING", "ON", *mode)
                reader.call("MGET", *KEYS)
                for primary, key in zip(servers, KEYS, strict=False):
                    primary.call("SET", key, 1)
                    self.assertIn([b"invalidate", [key]], (reader.read() for _ in range(2)))  # a replica may tell twice
        servers[2].kill()
        self.assertIn([b"invalidate", None], (reader.read() for _ in range(2)), "nobody vouches for what was read there")
