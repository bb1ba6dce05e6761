"""Bloom filters: their bits beside a model, their limits, and their ways to files, replicas and other nodes."""

import struct

from integration.lib import moves
from integration.lib.payloads import of_version
from integration.lib.slots import slot_of
from integration.lib.transfer import Program, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until

FACTOR, MASK = 0xC6A4A7935BD1E995, 2**64 - 1


def murmur(item, seed):
    state, whole = seed ^ (len(item) * FACTOR & MASK), len(item) // 8 * 8
    for (word,) in struct.iter_unpack("<Q", item[:whole]):
        word = word * FACTOR & MASK
        state = (state ^ ((word ^ word >> 47) * FACTOR & MASK)) * FACTOR & MASK
    if item[whole:]:
        state = (state ^ int.from_bytes(item[whole:], "little")) * FACTOR & MASK
    state = (state ^ state >> 47) * FACTOR & MASK
    return state ^ state >> 47


def chunks_of(server, key):
    chunks, cursor = [], 0
    with server.connect() as client:
        client.ask("READONLY")
        while (chunk := client.call("BF.SCANDUMP", key, cursor))[0] != 0:
            chunks.append(chunk)
            cursor = chunk[0]
    return chunks


def fill_big(server, key):
    """Makes a filter with a dense layer of 138 kB, and a layer of 16 MB that lacks most of its pages."""
    server.call("BF.RESERVE", key, 0.01, 100_000, "EXPANSION", 100)
    with server.connect() as client:
        run_all(client, (("BF.MADD", key, *range(first, first + 100)) for first in range(0, 100_300, 100)))
    assert server.call("BF.INFO", key, "FILTERS") == [2]
    return chunks_of(server, key)


class Commands(TransferCase):
    def setUp(self):
        super().setUp()
        self.node = self.server(cluster=False)

    def test_items_set_the_bits_that_redis_sets(self):
        self.assertEqual(murmur(b"hello", FACTOR), 0x5BA5B8A59803E699)
        items = [bytes(range(200, 200 + length)) for length in range(20)]
        self.assertEqual(self.node.call("BF.MADD", "f", *items, items[3]), [1] * 20 + [0])
        bitmap = 0
        for item in items:
            first = murmur(item, FACTOR)
            for number in range(8):
                bitmap |= 1 << (first + number * murmur(item, first) & MASK) % 1152
        header, bits = chunks_of(self.node, "f")
        self.assertEqual(bits, [145, bitmap.to_bytes(144, "little")])
        self.assertEqual(struct.unpack("<QIIIQQQd8xIQB", header[1]), (20, 1, 5, 2, 144, 1152, 20, 0.005, 8, 100, 0))

    def test_a_filter_of_an_early_module_uses_the_hash_of_32_bits(self):
        def murmur_32(item, seed):
            factor, mask, whole = 0x5BD1E995, 2**32 - 1, len(item) // 4 * 4
            state = seed ^ len(item)
            for (word,) in struct.iter_unpack("<I", item[:whole]):
                word = word * factor & mask
                state = (state * factor ^ (word ^ word >> 24) * factor) & mask
            if item[whole:]:
                state = (state ^ int.from_bytes(item[whole:], "little")) * factor & mask
            state = (state ^ state >> 13) * factor & mask
            return state ^ state >> 15

        items, bitmap = [bytes(range(200, 200 + length)) for length in range(10)], 0
        self.node.call("BF.LOADCHUNK", "f", 1, struct.pack("<QIIIQQQddIQB", 0, 1, 0, 2, 128, 1024, 0, 0.1, 4.8, 4, 200, 10))
        self.node.call("BF.MADD", "f", *items)
        for item in items:
            first = murmur_32(item, 0x9747B28C)
            for number in range(4):
                bitmap |= 1 << (first + number * murmur_32(item, first)) % 1024
        self.assertEqual(chunks_of(self.node, "f")[1][1], bitmap.to_bytes(128, "little"))

    def test_a_filter_grows_or_is_full(self):
        self.node.call("BF.INSERT", "grows", "CAPACITY", 4, "ITEMS", *(f"g{n}" for n in range(20)))
        self.assertEqual(self.node.call("BF.INFO", "grows")[1::2], [28, 280, 3, 20, 2])
        self.assertEqual(self.node.call("BF.MEXISTS", "grows", *(f"g{n}" for n in range(22))), [1] * 20 + [0, 0])
        *answers, refusal = self.node.call("BF.INSERT", "fixed", "CAPACITY", 2, "NONSCALING", "ITEMS", "a", "b", "c", "a")
        self.assertEqual((answers, str(refusal)), ([1, 1], "ERR non scaling filter is full"))
        self.assertEqual(self.node.call("BF.INFO", "fixed", "EXPANSION"), [None])

    def test_a_write_breaks_a_watch_unless_the_item_was_there(self):
        self.node.call("BF.ADD", "f", "old")
        for item, outcome in (("old", []), ("new", None)):
            with self.node.connect() as client:
                client.call("WATCH", "f")
                self.node.call("BF.ADD", "f", item)
                self.assertEqual(client.pipeline([("MULTI",), ("EXEC",)]), ["OK", outcome])

    def test_what_does_not_fit_is_refused_before_it_takes_memory(self):
        node = self.server(cluster=False, memory_limit="200mb")
        self.node.call("BF.RESERVE", "large", 0.01, 1 << 30)
        self.assertLess(self.node.call("MEMORY", "USAGE", "large"), 4 << 20)
        _, header = self.node.call("BF.SCANDUMP", "large", 0)
        self.node.call("BF.RESERVE", "sparse", 0.01, 100_000_000)
        self.node.call("CONFIG", "SET", "maxmemory", "100mb")
        self.assertIn("maxmemory", str(self.node.ask("BF.RESERVE", "f", 0.01, 100_000_000)))
        for words, request in (("OOM", ("BF.RESERVE", "f", 0.01, 1 << 30)), ("OOM", ("BF.LOADCHUNK", "f", 1, header)),
                               ("OOM", ("BF.INSERT", "f", "CAPACITY", 1 << 30, "ITEMS", "a")),
                               ("could not create", ("BF.RESERVE", "f", 1e-300, 1 << 30)),
                               ("capacity must be", ("BF.RESERVE", "f", 0.01, (1 << 30) + 1)),
                               ("error rate must be", ("BF.RESERVE", "f", 1, 10))):
            self.assertIn(words, str(node.ask(*request)))
        self.assertEqual(node.call("DBSIZE"), 0)
        self.assertEqual(node.call("RESTORE", "f", 0, self.node.call("DUMP", "sparse")), "OK", "missing pages take no room")

    def test_a_further_layer_must_fit_maxmemory(self):
        self.node.call("CONFIG", "SET", "maxmemory", "10mb")
        self.node.call("BF.INSERT", "f", "CAPACITY", 1000, "ERROR", 1e-9, "EXPANSION", 32768, "ITEMS", *range(1000))
        for request in (("BF.MADD", "f", 1, "new"),
                        ("BF.INSERT", "g", "CAPACITY", 1000, "EXPANSION", 32768, "ITEMS", *range(1100))):
            self.assertIn("maxmemory", str(self.node.ask(*request)))
        self.assertEqual((self.node.call("BF.ADD", "f", 1), self.node.call("BF.CARD", "f")), (0, 1000))
        self.assertEqual(self.node.call("DBSIZE"), 1)

    def test_a_filter_of_redisbloom_2_0_has_only_the_exponent_of_its_bits(self):
        def number(value):
            return b"\x02\x81" + value.to_bytes(8, "big")

        def real(value):
            return b"\x04" + struct.pack("<d", value)

        self.node.call("BF.ADD", "new", "a")
        version_3 = self.node.call("DUMP", "new")[:9] + b"\x03"
        layer = [number(53), real(0.01), number(7), real(9.585), number(0), number(9), b"\x05\x40\x40" + b"\xff" * 64, number(1)]
        body = b"".join([version_3, number(1), number(1), number(4), *layer, b"\0"])
        self.node.call("RESTORE", "f", 0, of_version(body + bytes(10), 9))
        self.assertEqual(self.node.call("BF.EXISTS", "f", "any"), 1)
        self.assertIn(b"bytes:64 bits:512 ", self.node.call("BF.DEBUG", "f")[1])

    def test_a_damaged_chunk_changes_nothing(self):
        self.node.call("BF.INSERT", "f", "CAPACITY", 4, "ITEMS", *range(20))
        chunks = chunks_of(self.node, "f")
        header = chunks[0][1]
        # These are the total count, the layers, the flags, and the first layer's bytes, bits, count, hashes and exponent.
        changed = [header[:at] + b"\x7f" + header[at + 1:] for at in (0, 8, 12, 20, 28, 36, 60, 72)]
        for damaged in (header[:-1], header + b"\0", *changed):
            self.assertEqual(str(self.node.ask("BF.LOADCHUNK", "copy", 1, damaged)), "ERR received bad data")
        for cursor, chunk in ((0, "x"), (1, header), (8, "x" * 8), (13, "x" * 12), (9999, "x"), (-(2**63), "x")):
            self.assertRegex(str(self.node.ask("BF.LOADCHUNK", "f", cursor, chunk)), "^ERR (received bad|invalid)")
        self.assertEqual((self.node.call("KEYS", "*"), chunks_of(self.node, "f")), ([b"f"], chunks))


class Copies(TransferCase):
    def test_a_replica_and_an_aof_with_other_defaults_get_the_same_filters(self):
        cluster = self.cluster(1, 1, appendonly="yes", bf_expansion_factor=0, bf_initial_size=3)
        primary, replica = cluster.servers
        primary.call("CONFIG", "SET", "bf-error-rate", 0.003, "bf-initial-size", 5, "bf-expansion-factor", 3)
        with primary.connect() as client:
            client.pipeline([("BF.ADD", "a", 1), ("BF.RESERVE", "b", 0.1, 2), ("BF.INSERT", "c", "NONSCALING", "ITEMS", 1),
                             *(("BF.MADD", key, *range(50)) for key in "abcd"), ("WAIT", 1, 10000)])
        filters = [chunks_of(primary, key) for key in "abcd"]
        self.assertEqual([chunks_of(replica, key) for key in "abcd"], filters)
        replica.terminate()
        replica.start()
        self.assertEqual(until(lambda: [chunks_of(replica, key) for key in "abcd"], 20, "it has loaded"), filters)
        self.assertEqual(primary.info("stats")["sync_full"], "1")

    def test_a_big_filter_goes_through_chunks_a_payload_a_file_and_a_restore(self):
        source, target = self.server(cluster=False), self.server(cluster=False)
        chunks = fill_big(source, "f")
        for chunk in chunks:
            target.call("BF.LOADCHUNK", "chunks", *chunk)
        payload = source.call("DUMP", "f")
        self.assertLess(len(payload), 12 << 20, "missing pages take little room")
        target.call("RESTORE", "payload", 0, payload)
        source.call("COPY", "f", "copy")
        for server, key in ((target, "chunks"), (target, "payload"), (source, "copy")):
            self.assertTrue(chunks_of(server, key) == chunks, key)
        source.call("SAVE")
        Program("restore", "--from", f"{source.directory}/dump.rdb", "--to", uri(target), "--replace").result()
        source.terminate()
        source.start()
        for server in (source, target):
            self.assertTrue(until(lambda server=server: chunks_of(server, "f"), 20, "it has loaded") == chunks)
        self.assertEqual(Program("compare", "--from", uri(source), "--to", uri(target)).result()["keys"], 2)

    def test_a_big_filter_moves_with_its_slot(self):
        cluster = self.cluster(2, 0)
        source = cluster.owner_of(slot_of("f"))
        (target,) = (server for server in cluster.servers if server is not source)
        chunks = fill_big(source, "f")
        moves.move(source, target, slot_of("f"), slot_of("f"))
        self.assertTrue(chunks_of(target, "f") == chunks)
