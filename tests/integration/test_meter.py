"""Handlers that do not ask for memory. system/test_large_commands.py puts every command through this in a control group."""

from integration.lib.payloads import of_version
from integration.test_memory_limit import MIB, LimitCase, fill, status_bytes

LIMIT = 96 * MIB
NO_ROOM = "needs more memory than the node has left"


def length(number):
    return b"\x80" + number.to_bytes(4, "big")


def compressed(size):
    """A string of RDB that unpacks to about `size` bytes, from an 88th of that."""
    repeats = size // 264
    packed = b"\0x" + b"\xe0\xff\0" * repeats
    return b"\xc3" + length(len(packed)) + length(1 + 264 * repeats) + packed


def payload(body):
    return of_version(body + bytes(10), 10)


class Meter(LimitCase):
    def setUp(self):
        super().setUp()
        self.full = self.node(LIMIT, io_threads=1)
        self.assertEqual(fill(self.full, 400), [])

    def tearDown(self):
        self.assertLess(status_bytes(self.full, "VmHWM") - status_bytes(self.full, "RssFile"), LIMIT - 8 * MIB)
        super().tearDown()

    def test_a_decoder_is_interrupted(self):
        node, bomb = self.full, payload(b"\x02" + length(30) + compressed(2 * MIB) * 30)
        node.call("SET", "old", "kept")
        self.assert_oom(node.ask("RESTORE", "new", 0, bomb), NO_ROOM)
        self.assert_oom(node.ask("RESTORE", "old", 0, bomb, "REPLACE"), NO_ROOM)
        script = "redis.call('SET', 'old', 'lost') return redis.pcall('RESTORE', 'new', 0, ARGV[1])"
        self.assert_oom(node.ask("EVAL", script, 0, bomb), "")
        self.assert_oom(node.ask("FUNCTION", "RESTORE", payload(b"\xf5" + compressed(60 * MIB))), NO_ROOM)
        self.assertEqual(node.call("MGET", "old", "new"), [b"kept", None])

    def test_an_interrupted_write_is_undone_and_gives_its_memory_back(self):
        node = self.full
        node.call("HSET", "hash", *(word for number in range(1000) for word in (number, "old")))
        before, changes = node.call("MEMORY", "USAGE", "hash"), node.info("persistence")["rdb_changes_since_last_save"]
        with node.connect() as watcher:
            watcher.call("WATCH", "hash")
            self.assert_oom(node.ask("HSET", "hash", *(word for number in range(250_000) for word in (number, 1))), NO_ROOM)
            self.assertEqual(watcher.pipeline([("MULTI",), ("HVALS", "hash"), ("EXEC",)])[-1], [[b"old"] * 1000])
        self.assertEqual(node.info("persistence")["rdb_changes_since_last_save"], changes)
        self.assertLess(node.call("MEMORY", "USAGE", "hash"), 2 * before)

    def test_a_write_that_fits_is_not_disturbed(self):
        self.assertEqual(self.full.call("RPUSH", "list", *[b"x" * 10_000] * 1200), 1200)
