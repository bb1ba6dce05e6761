"""A restore tries every command of a log in a node of its own, before it deletes a key of the target."""

from integration.lib.archive_case import ArchiveCase
from integration.lib.marks import slow
from integration.lib.transfer import uri
from integration.test_restore import RestoreCase, aof, notes, rdb, string, text

MIB = 1 << 20
SMALL_NODE = ("--replay-memory", 64)
# The last command of each log is refused.
REFUSED_LOGS = (
    ("BF.RESERVE seen 0.01 1200000000",),
    ("BF.RESERVE seen 0.01 10", "BF.RESERVE seen 0.01 10"),
    ("SET text word", "INCR text"),
    ("RPUSH list a", "LSET list 5 b"),
    ("HSET hash field word", "HINCRBY hash field 1"),
    ("SADD set a", "ZADD set 1 a"),
    ("XADD stream 2-1 a b", "XADD stream 1-1 a b"),
    ("JSON.SET doc $ []", "RENAME doc moved", "JSON.ARRINSERT moved $ 5 1"),
    ("SET words a", "FT.SUGADD words text 1"),
    ("SELECT 2", "SET far word", "SWAPDB 2 3", "SELECT 3", "LPUSH far a"),
)


def large_values(count):
    return [f"SETRANGE large:{n} {2 * MIB} x" for n in range(count)]


class Aofs(RestoreCase):
    def test_a_refused_command_of_any_type_deletes_nothing(self):
        for lines in REFUSED_LOGS:
            with self.subTest(lines[-1]):
                command, key = lines[-1].split()[:2]
                self.expect_refused(aof(*lines), f'to {command} "{key}". No key was changed')

    def test_a_write_that_has_changed_something_only_at_the_source_deletes_nothing(self):
        for line in ("JSON.SET cart $.a.b 5", "JSON.MERGE cart $.a.b 5", "JSON.MSET cart $.c 1 cart $.a.b 5",
                     "JSON.ARRAPPEND cart $.a.b 5", "JSON.NUMINCRBY cart $.a.b 5"):
            with self.subTest(line):
                error = self.restore(aof("JSON.SET cart $ {}", line)).error()
                self.assertRegex(error, f'does nothing here.* to {line.split()[0]} "cart". No key was changed')
        # Guccho logs a JSON.MSET that has set only some of its paths.
        base = rdb(b"\xfa" + text(b"guccho-workers") + text(b"1"))
        self.restore(base + aof("JSON.SET cart $ {}", "JSON.MSET cart $.c 1 cart $.a.b 5")).result()
        self.assertEqual(self.node.call("JSON.GET", "cart"), b'{"c":1}')

    def test_a_newer_form_of_a_command_is_named(self):
        self.expect_refused(aof("SET a 1", "PERSIST a NEWER"), '"PERSIST" with 2 arguments that end in "NEWER"')

    def test_a_selection_writes_nothing_either(self):
        place = self.place(aof("SET wanted 1", *REFUSED_LOGS[0]))
        self.assertIn("BF.RESERVE", self.start("restore", "--from", place, "--to", uri(self.node), "--match", "wanted").error())
        self.assertEqual(self.node.call("KEYS", "*"), [b"precious"])

    def test_commands_meet_the_keys_of_the_base(self):
        base = rdb(string(b"a", b"word"), string(b"b", b"7"))
        self.expect_refused(base + aof("INCR a"), 'to INCR "a"')
        self.expect_refused(base + aof("RENAME a c", "INCR c"), 'to INCR "c"')
        self.restore(base + aof("RENAME b c", "INCR c")).result()
        self.assertEqual(self.node.call("MGET", "a", "c"), [b"word", b"8"])

    def test_short_commands_that_overfill_the_target_delete_nothing(self):
        self.node.call("CONFIG", "SET", "maxmemory", "8mb")
        self.expect_refused(aof(*large_values(10)), "too small")

    @slow
    def test_data_beyond_the_memory_is_tried_in_parts(self):
        lines = [*large_values(25), "SET a word", "RENAME a b", "MSET c 1 d 2"]
        for last in ("INCR b", "INCR large:7", "INCR large:8"):
            self.assertIn(f'to {last.split()[0]} "{last.split()[1]}"', self.restore(aof(*lines, last), *SMALL_NODE).error())
        self.assertEqual(self.restore(aof(*lines), *SMALL_NODE).result()["keys"], 28)

    @slow
    def test_a_key_beyond_the_memory_is_restored_only_into_an_empty_cluster(self):
        content = aof(f"SETRANGE huge {100 * MIB} x")
        self.assertRegex(self.restore(content, *SMALL_NODE).error(), "in 64 MiB .*empty cluster. No key was changed")
        self.assertEqual(self.node.call("DEL", "precious"), 1)
        self.assertIn("no key to lose", notes(self.restore(content, *SMALL_NODE)))
        self.assertEqual(self.node.call("STRLEN", "huge"), 100 * MIB + 1)


class Archives(ArchiveCase):
    @slow
    def test_the_log_is_tried_without_the_keys_that_no_command_names(self):
        node = self.server(cluster=False)
        node.call("SETRANGE", "huge", 100 * MIB, "x")
        archive = self.archive(node)
        node.call("SET", "small", 1)
        before = archive.checkpoint()
        node.call("APPEND", "huge", "y")
        archive.wait_stored()
        archive.stop()
        node.call("SET", "precious", 1)
        self.assertRegex(archive.restore(node, "latest", "--replace", *SMALL_NODE).error(), "in 64 MiB .*No key was changed")
        self.assertEqual(node.call("GET", "precious"), b"1")
        self.assertEqual(archive.restore(node, before, "--replace", *SMALL_NODE).result()["keys"], 2)
