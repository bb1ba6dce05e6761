"""Client-side caching on the router port: a client's own writes, scripts, NOLOOP and REDIRECT, wherever the keys lie."""

from integration.lib.marks import slow
from integration.lib.resp import Push, encode
from integration.lib.router import RouterCase, key_in
from integration.lib.wait import until

# Keys of both workers of each primary.
KEYS = [key_in(low, low + 3000, name) for low in (0, 6000, 12000) for name in ("a", "b", "c", "d")]
SET_UNDECLARED = "return redis.call('SET', ARGV[1], ARGV[2])"
GET_UNDECLARED = "return redis.call('GET', ARGV[1])"


def told(key):
    return [b"invalidate", [key.encode()]]


class Caching(RouterCase):
    def setUp(self):
        super().setUp()
        self.servers = self.routed(3, 0, io_threads=2).servers
        self.writer = self.raw(self.servers[2])

    def tracking(self, *options, at=0):
        client = self.raw(self.servers[at], protocol=3)
        client.call("CLIENT", "TRACKING", "ON", *options)
        return client

    def pushes_before_pong(self, client, *commands):
        client.send(b"".join(encode(*command) for command in (*commands, ("PING",))))
        return [reply for reply in iter(client.read, "PONG") if isinstance(reply, Push)]

    def settle(self, client):
        """Returns the invalidations that were on their way."""
        pushes = []
        while pushes != (pushes := pushes + self.pushes_before_pong(client)) or client.has_input(0.1):
            pass
        return pushes


class OwnWrites(Caching):
    @slow
    def test_the_invalidation_comes_before_the_next_reply(self):
        client = self.tracking()
        for key in KEYS:
            other = KEYS[KEYS.index(key) - 4]
            for write in ([("SET", key, 1)], [("MSET", other, 1, key, 1)], [("RENAME", other, key)],
                          [("MULTI",), ("SET", key, 1), ("EXEC",)], [("MULTI",), ("SET", key, 1), ("SET", other, 1), ("EXEC",)],
                          [("EVAL", SET_UNDECLARED, 1, key, key, 1)], [("EVAL", SET_UNDECLARED, 1, other, key, 1)]):
                for _ in range(5):
                    self.writer.call("SET", other, 0)
                    self.pushes_before_pong(client, ("GET", key))
                    self.assertIn(told(key), self.pushes_before_pong(client, *write), write)

    def test_a_write_over_several_workers_is_told_before_the_next_reply(self):
        for mode in ((), ("BCAST",)):
            client = self.tracking(*mode)
            for keys in (KEYS[:4], KEYS[4:8]):
                for write in (("MSET", *(word for key in keys for word in (key, 1))), ("DEL", *keys)) * 5:
                    self.assertEqual(self.pushes_before_pong(client, ("MGET", *keys)), [])
                    names = [name.decode() for push in self.pushes_before_pong(client, write) for name in push[1]]
                    self.assertCountEqual(names, keys, (mode, write))

    def test_it_follows_the_reply_of_a_command_that_was_blocked(self):
        client = self.tracking()
        for key in KEYS[::2]:
            for target, pusher in ((f"{{{key}}}:done", self.raw(self.servers[0])), (f"{{{key}}}:too", self.writer),
                                   (KEYS[KEYS.index(key) - 5], self.writer)):
                client.call("LLEN", target)
                client.send(encode("BLMOVE", key, target, "LEFT", "LEFT", 0))
                until(lambda: b"blocked_clients:1" in self.writer.call("INFO", "clients"), 10, "the client waits")
                pusher.call("RPUSH", key, "job")
                self.assertEqual([client.read(), client.read()], [b"job", told(target)])

    def test_it_follows_the_reply_of_the_write_in_a_pipeline(self):
        client = self.tracking()
        for key in KEYS:
            for other in KEYS[::3]:
                client.call("GET", key)
                client.send(encode("SET", key, 1) + encode("TYPE", other + ":absent"))
                self.assertEqual([client.read() for _ in range(3)], ["OK", told(key), "none"])

    def test_a_script_that_fails_after_its_write_waits_too(self):
        client = self.tracking()
        script = "redis.call('INCR', KEYS[2]); return redis.error_reply('NO luck')"
        for key in KEYS[4:8] * 25:
            client.call("GET", key)
            client.send(encode("EVAL", script, 2, KEYS[8], key) + encode("PING"))
            self.assertEqual([str(client.read()), client.read(), client.read()], ["NO luck", told(key), "PONG"])

    @slow
    def test_noloop_hides_only_the_own_writes(self):
        for mode in ((), ("BCAST",)):
            client = self.tracking("NOLOOP", *mode)
            for key, other in zip(KEYS, KEYS[4:] + KEYS[:4], strict=True):
                for write in ([("SET", key, 1)], [("MSET", key, 1, other, 1)], [("EVAL", SET_UNDECLARED, 1, other, key, 1)],
                              [("MULTI",), ("SET", key, 1), ("SET", other, 1), ("EXEC",)]):
                    self.assertEqual(self.pushes_before_pong(client, ("GET", key), *write, ("GET", key)), [], (mode, write))
            self.assertEqual(self.settle(client), [])
            for key in KEYS:
                client.call("GET", key)
                self.writer.call("SET", key, 2)
                self.assertEqual(client.read(), told(key))
            client.close()

    def test_a_frozen_bystander_does_not_hold_a_write(self):
        client, key = self.tracking(), KEYS[4]
        client.call("GET", key)
        self.servers[2].freeze()
        client.settimeout(0.9)
        self.assertEqual(self.pushes_before_pong(client, ("SET", key, 1)), [told(key)])


class Scripts(Caching):
    def test_keys_that_a_script_reads_are_tracked(self):
        client = self.tracking()
        for declared in KEYS[::2]:
            for key in KEYS[1::2]:
                client.call("EVAL", GET_UNDECLARED, 1, declared, key)
                self.writer.call("SET", key, 1)
                self.assertEqual(client.read(), told(key), declared)
        self.writer.call("MSET", *(word for key in KEYS[::2] for word in (key, 1)))
        self.assertEqual(self.settle(client), [], "a key that was only declared")

    @slow
    def test_a_read_behind_a_write_is_tracked_with_noloop(self):
        for key in KEYS:
            client = self.tracking("NOLOOP")
            client.call("GET", key)
            self.assertEqual(client.call("EVAL", "redis.call('INCR', ARGV[1]); " + GET_UNDECLARED, 1, key, key), b"1")
            self.writer.call("SET", key, 2)
            self.assertEqual(client.read(), told(key))

    def test_optin_holds_for_a_script(self):
        client, key = self.tracking("OPTIN"), KEYS[5]
        script = ("EVAL", GET_UNDECLARED, 1, KEYS[4], key)
        client.call(*script)
        self.writer.call("SET", key, 1)
        self.assertEqual(self.settle(client), [])
        client.pipeline([("CLIENT", "CACHING", "YES"), script])
        self.writer.call("SET", key, 2)
        self.assertEqual(client.read(), told(key))


class Reads(Caching):
    def cached(self, client, *keys):
        """Writes the keys, and returns those that the client is told of."""
        pushes = self.pushes_before_pong(client, *(("SET", key, 1) for key in keys))
        return [key for key in keys if told(key) in pushes]

    def test_an_xread_that_times_out_is_tracked(self):
        client = self.tracking()
        for key in KEYS:
            self.assertIsNone(client.call("XREAD", "BLOCK", 1, "STREAMS", key, 0))
        self.assertEqual(self.cached(client, *KEYS), KEYS)

    def test_caching_inside_multi_holds_for_the_rest_of_it(self):
        for mode, word in (("OPTIN", "YES"), ("OPTOUT", "NO")):
            for tags in (KEYS[0:3], KEYS[4:7], KEYS[3::4]):
                before, behind, later = (f"{{{tag}}}{mode}" for tag in tags)
                client = self.tracking(mode)
                client.pipeline([("MULTI",), ("GET", before), ("CLIENT", "CACHING", word), ("GET", behind), ("EXEC",),
                                 ("GET", later)])
                self.assertEqual(self.cached(client, before, behind, later), [behind] if mode == "OPTIN" else [before, later])

    def test_tracking_that_begins_inside_multi_misses_no_read(self):
        for key in KEYS[::4]:
            client = self.raw(self.servers[0], protocol=3)
            pushes = self.pushes_before_pong(client, ("MULTI",), ("CLIENT", "TRACKING", "ON"), ("GET", key), ("EXEC",),
                                             ("SET", key, 1))
            self.assertIn(told(key) if key == KEYS[0] else [b"invalidate", None], pushes)


class Redirects(Caching):
    def setUp(self):
        super().setUp()
        self.listener = self.raw(self.servers[1])
        self.listener_id = self.listener.call("CLIENT", "ID")
        self.listener.call("SUBSCRIBE", "__redis__:invalidate")
        self.client = self.tracking("REDIRECT", self.listener_id)

    def test_a_connection_of_another_node_is_told(self):
        self.assertEqual(self.client.call("CLIENT", "GETREDIR"), self.listener_id)
        for key in KEYS:
            self.client.call("GET", key)
            self.writer.call("SET", key, 1)
            self.assertEqual(self.listener.read(), [b"message", b"__redis__:invalidate", [key.encode()]])
        self.assertRegex(str(self.client.ask("CLIENT", "TRACKING", "ON", "REDIRECT", self.listener_id + 1000)), "does not exist")

    def test_the_client_learns_that_its_listener_is_gone(self):
        self.listener.close()
        until(lambda: not self.writer.call("CLIENT", "LIST", "ID", self.listener_id), 10, "the listener is gone")
        self.client.call("GET", KEYS[0])
        self.writer.call("SET", KEYS[0], 1)
        self.assertEqual(self.client.read(), [b"tracking-redir-broken", self.listener_id])

    def test_the_client_learns_that_its_listeners_node_has_failed(self):
        self.servers[1].kill()
        # The loss of a primary invalidates all keys.
        self.assertEqual(self.client.read(), [b"tracking-redir-broken", self.listener_id])

    def test_a_transaction_cannot_name_a_client_of_another_node(self):
        self.writer.call("MULTI")
        self.assertRegex(str(self.writer.ask("CLIENT", "TRACKING", "ON", "REDIRECT", self.listener_id)), "outside of MULTI")

    def test_an_invalidation_that_may_be_lost_becomes_one_of_all_keys(self):
        node = self.servers[1]
        self.client.call("GET", KEYS[0])
        node.call("CONFIG", "SET", "requirepass", "locked")
        with node.connect() as admin:
            admin.call("AUTH", "locked")
            for line in admin.call("CLIENT", "LIST").decode().splitlines():
                if "lib-name=guccho-router" in line and " flags=N " in line:
                    admin.call("CLIENT", "KILL", "ID", line.split()[0].removeprefix("id="))
            self.servers[0].call("SET", KEYS[0], 1)
            self.assertFalse(self.listener.has_input(0.3))
            admin.call("CONFIG", "SET", "requirepass", "")
        self.assertEqual(self.listener.read(), [b"message", b"__redis__:invalidate", None])


class Memory(Caching):
    def tracked(self):
        return int(self.servers[0].info("stats")["tracking_total_keys"])

    @slow
    def test_tracked_names_take_only_a_share_of_the_limit(self):
        # A worker's table has a 64th of the limit. So 1 GiB has room for 16 of these names, and half of it for 8.
        client = self.tracking()
        for tag in (KEYS[0], KEYS[4]):
            self.servers[0].call("CONFIG", "SET", "memory-limit", "1gb")
            before = self.tracked()
            names = [f"{{{tag}}}{number}".ljust(1_000_000) for number in range(20)]
            pushes = [push for name in names for push in self.pushes_before_pong(client, ("GET", name))]
            self.assertEqual(self.tracked() - before, 16, tag)
            self.servers[0].call("CONFIG", "SET", "memory-limit", "512mb")
            pushes += [client.read() for _ in range(12 - len(pushes))]
            self.assertEqual(len({keys[0].decode() for _, keys in pushes} & set(names)), 12)
            until(lambda before=before: self.tracked() - before == 8, 10, "the table has shrunk")
