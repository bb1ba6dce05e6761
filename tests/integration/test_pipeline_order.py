"""Which commands of a pipeline wait for earlier ones of other slots."""

from integration.lib.resp import encode
from integration.lib.router import RouterCase, key_in
from integration.lib.wait import hold, until

NEAR, FAR = key_in(0, 8000, "queue"), key_in(9000, 16383, "job")
WAKING = (("RPUSH", NEAR, FAR), ("XADD", NEAR, "*", "job", FAR), ("ZADD", NEAR, 1, FAR), ("GEOADD", NEAR, 1, 1, FAR),
          ("EVAL", "return redis.call('LPUSH', KEYS[1], 1)", 1, NEAR))


class Primaries(RouterCase):
    """The far primary is paused, so the pipeline's first command stays under way."""

    def setUp(self):
        super().setUp()
        self.near, self.far = self.routed(2, 0, io_threads=2).servers
        self.client = self.raw(self.near)

    def expect(self, overtakes, *commands):
        with self.subTest(commands=commands):
            self.client.call("FLUSHALL")
            self.far.call("CLIENT", "PAUSE", 20_000, "WRITE")
            self.client.send(b"".join(encode(*command) for command in commands))
            try:
                if overtakes:
                    until(lambda: self.near.call("EXISTS", NEAR), 4, "the last command does not wait")
                else:
                    hold(lambda: not self.near.call("EXISTS", NEAR), 0.15, "the last command waits")
            finally:
                self.far.call("CLIENT", "UNPAUSE")
                replies = [self.client.read() for _ in commands]
            self.assertEqual(self.client.call("EXISTS", NEAR, FAR), 2, replies)

    def test_a_command_that_can_wake_a_client_follows_earlier_writes(self):
        # A script runs alone until it has shown which keys it uses.
        self.client.pipeline([WAKING[-1]] * 101)
        for command in WAKING:
            self.expect(False, ("SET", FAR, "data"), command)
        self.expect(False, ("LPUSH", FAR, 1), ("RPUSH", FAR, 1), ("RPUSH", NEAR, 1))

    def test_a_release_follows_earlier_writes_and_reads(self):
        for take, earlier, release in ((("SET", NEAR, 1), ("SET", FAR, 1), ("DEL", NEAR)),
                                       (("SET", NEAR, 1), ("GET", FAR), ("GETDEL", NEAR)),
                                       (("ZADD", NEAR, 1, "me"), ("INCR", FAR), ("ZREM", NEAR, "me"))):
            self.client.call(*take)
            self.far.freeze()
            try:
                self.client.send(encode(*earlier) + encode(*release))
                hold(lambda: self.near.call("EXISTS", NEAR), 0.1, f"{release} waits")
            finally:
                self.far.thaw()
            self.assertIn([self.client.read() for _ in range(2)][1], (1, b"1"))

    def test_other_commands_and_runs_of_one_command_do_not_wait(self):
        self.expect(True, ("SET", FAR, 1), ("GET", FAR), ("SET", NEAR, 1))
        self.expect(True, ("RPUSH", FAR, 1), ("HSET", NEAR, "field", 1))
        self.expect(True, ("RPUSH", FAR, 1), ("LLEN", FAR), ("RPUSH", NEAR, 1))

    def test_the_directive(self):
        self.client.call("CONFIG", "SET", "pipeline-order", "strict")
        self.expect(False, ("SET", FAR, 1), ("SET", NEAR, 1))
        self.expect(False, ("RPUSH", FAR, 1), ("RPUSH", NEAR, 1))
        self.client.call("CONFIG", "SET", "pipeline-order", "slot")
        self.expect(True, ("SET", FAR, 1), ("RPUSH", NEAR, 1))
