"""XREADGROUP with CLAIM. The expected replies are those of Redis 8.8."""

from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.spans import A, B, C


class ReadClaim(RouterCase):
    def setUp(self):
        super().setUp()
        self.nodes = self.routed(2, 1, io_threads=2)
        self.client = self.raw(self.nodes.servers[0])
        self.client.pipeline([("XGROUP", "CREATE", key, "group", 0, "MKSTREAM") for key in (A, B, C)])

    def read(self, consumer, *options, keys=(A,)):
        return self.client.ask("XREADGROUP", "GROUP", "group", consumer, *options, "STREAMS", *keys, *">" * len(keys))

    def test_the_longest_idle_entries_come_before_new_ones(self):
        self.client.pipeline([("XADD", A, number, "n", number) for number in range(1, 7)])
        self.read("first", "COUNT", 5)
        for number, minutes in ((1, 2), (2, 9), (3, 5), (4, 3)):
            self.client.call("XCLAIM", A, "group", "first", 0, number, "IDLE", 60_000 * minutes, "JUSTID")
        self.client.call("XDEL", A, 2)
        for options, expected in ((("COUNT", 2), [(b"3-0", 5, 1), (b"4-0", 3, 1)]),
                                  (("NOACK",), [(b"1-0", 2, 1), (b"6-0", 0, 0)])):
            ((_, entries),) = self.read("second", "CLAIM", 60_000, *options)
            self.assertEqual([(name, idle // 60_000, count) for name, _, idle, count in entries], expected)
        self.assertIsNone(self.read("second", "CLAIM", 60_000))
        self.assertRegex(str(self.read("second", "CLAIM", -1)), "must be a positive integer")
        self.nodes.wait_replicated()
        with self.nodes.servers[2].connect() as replica:
            pending = replica.pipeline([("READONLY",), ("XPENDING", A, "group", "-", "+", 9)])[1]
        self.assertEqual([(consumer, count) for _, consumer, _, count in pending],
                         [(b"second", 2), (b"first", 1), (b"second", 2), (b"second", 2), (b"first", 1)])

    @slow
    def test_a_blocked_reader_gets_an_entry_that_becomes_idle(self):
        self.client.call("XADD", A, 1, "n", 1)
        self.read("first")
        for count, keys in enumerate(((A,), (B, A), (C, A)), 1):
            ((_, (entry,)),) = self.read("second", "BLOCK", 0, "CLAIM", 200, keys=keys)
            self.assertEqual((entry[0], entry[2] >= 200, entry[3]), (b"1-0", True, count))
