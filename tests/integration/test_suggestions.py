"""Suggestions: their ranks beside a model that looks at each text, their languages, and their ways to other nodes."""

import math
import random
from pathlib import Path

from integration.lib import moves
from integration.lib.slots import slot_of
from integration.lib.transfer import Program, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until


def is_one_edit_away(prefix, text):
    return any(text.startswith(prefix[:at]) and (text[at:].startswith(prefix[at + 1:]) or text[at + 1:].startswith(prefix[at:])
                                                 or text[at + 1:].startswith(prefix[at + 1:])) for at in range(len(prefix)))


def ranks_in(scores, prefix, is_fuzzy):
    def factor(text):
        return 1 if text.startswith(prefix) else math.exp(-2) if is_fuzzy and is_one_edit_away(prefix, text) else 0

    return {text: 2**31 if text == prefix else score * factor(text) / math.sqrt(1 + abs(len(text) - len(prefix)))
            for text, score in scores.items() if factor(text)}


def everything(server, key):
    return server.call("FT.SUGGET", key, "", "WITHSCORES", "WITHPAYLOADS", "MAX", 10**6)


class Commands(TransferCase):
    def setUp(self):
        super().setUp()
        self.node = self.server(cluster=False)

    def texts(self, *words):
        return [text.decode() for text in self.node.call("FT.SUGGET", "d", *words)]

    def test_the_best_ranks_are_those_of_a_model(self):
        dice, scores = random.Random(1), {}

        def word(shortest, longest):
            return "".join(dice.choices("abя文", k=dice.randint(shortest, longest)))

        with self.node.connect() as client:
            for _ in range(3000):
                text, score, increments = word(1, 7), dice.choice((1, 1, dice.randint(1, 1000))), dice.random() < 0.3
                if dice.random() < 0.2:
                    self.assertEqual(client.call("FT.SUGDEL", "d", text), int(scores.pop(text, None) is not None))
                else:
                    scores[text] = score + (scores.get(text, 0) if increments else 0)
                    self.assertEqual(client.call("FT.SUGADD", "d", text, score, *["INCR"] * increments), len(scores))
            for _ in range(200):
                prefix, is_fuzzy, count = word(0, 5), dice.random() < 0.5, dice.choice((1, 5, 40, 5000))
                found = client.call("FT.SUGGET", "d", prefix, "WITHSCORES", "MAX", count, *["FUZZY"] * is_fuzzy)
                ranks = ranks_in(scores, prefix, is_fuzzy)
                best = sorted(ranks.values(), reverse=True)[:count]
                self.assertEqual(len(set(found[::2])), len(best), prefix)
                for text, rank, wanted in zip(found[::2], found[1::2], best, strict=True):
                    self.assertAlmostEqual(float(rank) / wanted, 1, 5, prefix)
                    self.assertAlmostEqual(ranks[text.decode()] / wanted, 1, 5, prefix)

    def test_a_prefix_ignores_case_and_the_form_of_a_letter(self):
        for text, prefix in (("Straße", "STRASS"), ("ΟΔΟΣ Α", "οδος"), ("İstanbul", "is"), ("Москва", "мОс"),
                             ("東京タワー", "東京ﾀ"), ("Cafe\u0301 noir", "CAFÉ"), ("🙂 smile", "🙂"),
                             ("New York", "new y"), ("ＡＢ" + "文" * 200, "ab文")):
            self.node.call("FT.SUGADD", "d", text, 1)
            self.assertEqual(self.texts(prefix), [text])
        self.assertEqual((self.texts("Мисква"), self.texts("Мисква", "FUZZY")), ([], ["Москва"]))

    def test_payloads_ties_trimming_and_the_last_deletion(self):
        for text, score, *payload in (("ac", 1), ("ab", 1, "PAYLOAD", b"\0\xff"), ("Ab", 1), ("ad", 100)):
            self.node.call("FT.SUGADD", "d", text, score, *payload)
        self.assertEqual(self.node.call("FT.SUGGET", "d", "a", "WITHPAYLOADS"),
                         [b"ad", None, b"Ab", None, b"ab", b"\0\xff", b"ac", None])
        self.assertEqual((self.texts("a", "TRIM"), self.node.call("TYPE", "d")), (["ad"], "trietype0"))
        self.assertEqual([self.node.call("FT.SUGDEL", "d", text) for text in ("AB", "Ab", "ab", "ac", "ad")], [0, 1, 1, 1, 1])
        self.assertEqual((self.node.call("EXISTS", "d"), self.node.call("FT.SUGLEN", "d"), self.texts("a")), (0, 0, []))

    def test_a_dump_of_redisearch_2_10_is_read(self):
        self.node.call("RESTORE", "d", 0, b"\a\x81\xb6\xb8\x9e\xb7*^\xd0\x01\x02\x03"
                       b"\x05\aBerlin\x00\x04\x00\x00\x00\x00\x00\x00\x0c@\x05\x03de\x00"
                       b"\x05\x05Bern\x00\x04\x00\x00\x00\x00\x00\x00\xd0?\x05\x01\x00"
                       b"\x05\x06K\xc3\xb6ln\x00\x04\x00\x00\x00\x00\x00\x00\x00@\x05\x01\x00"
                       b"\x00\x0c\x000\x91\xa3\xc3\x9a\x82\xe1=")
        self.assertEqual(self.node.call("FT.SUGGET", "d", "ber", "WITHPAYLOADS"), [b"Berlin", b"de", b"Bern", None])
        self.assertEqual(self.texts("kö"), ["Köln"])

    def test_a_write_without_a_payload_keeps_the_old_one_and_logs_it(self):
        node = self.server(cluster=False, appendonly="yes", appendfsync="always")
        node.call("FT.SUGADD", "d", "Oslo", 1, "PAYLOAD", "first")
        node.call("FT.SUGADD", "d", "Oslo", 1, "PAYLOAD", "second")
        node.call("FT.SUGADD", "d", "Oslo", 2, "INCR")
        node.call("FT.SUGADD", "d", "Oslo", 2)
        self.assertEqual(node.call("FT.SUGGET", "d", "os", "WITHPAYLOADS"), [b"Oslo", b"second"])
        log = b"".join(path.read_bytes() for path in Path(node.directory).glob("appendonlydir/*.incr.aof"))
        self.assertEqual(log.count(b"second"), 3, "a replica of an earlier release needs the payload each time")

    def test_a_long_fuzzy_prefix_takes_little_memory(self):
        node = self.server(cluster=False, io_threads=1, memory_limit="64mb")
        with node.connect() as client:
            run_all(client, (("FT.SUGADD", "d", chr(0x4E00 + number), 1) for number in range(7000)))
        self.assertEqual(node.call("FT.SUGGET", "d", "\ufdfa" * 130, "FUZZY"), [])

    def test_extreme_scores_keep_the_order(self):
        for text, score in (("car", 1), ("cart", 4e12), ("card", 3e12), ("cars", 1), ("ab", -1), ("abcd", -1), ("xb", -1)):
            self.node.call("FT.SUGADD", "d", text, score)
        self.assertEqual(self.texts("car", "TRIM"), ["car", "cart", "card"])
        self.node.call("FT.SUGDEL", "d", "cart")
        self.assertEqual([text for text in self.texts("a", "FUZZY", "MAX", 9) if "b" in text], ["ab", "abcd", "xb"])

    def test_bad_input_changes_nothing(self):
        self.node.call("SET", "text", 1)
        for words, request in (("invalid score", ("FT.SUGADD", "d", "a", "nan")),
                               ("4096 bytes", ("FT.SUGADD", "d", "a" * 4097, 1)),
                               ("Unknown argument", ("FT.SUGADD", "d", "a", 1, "DECR")),
                               ("Invalid payload", ("FT.SUGADD", "d", "a", 1, "PAYLOAD")),
                               ("WRONGTYPE", ("FT.SUGADD", "text", "a", 1)), ("WRONGTYPE", ("FT.SUGGET", "text", "a")),
                               ("at least 1", ("FT.SUGGET", "d", "a", "MAX", 0)), ("400 bytes", ("FT.SUGGET", "d", "a" * 401))):
            self.assertIn(words, str(self.node.ask(*request)))
        self.assertEqual((self.node.call("FT.SUGADD", "d", "", 1), self.node.call("DBSIZE")), (0, 1))


class Copies(TransferCase):
    def test_a_big_dictionary_goes_through_a_move_a_payload_a_file_and_a_restore(self):
        cluster, other = self.cluster(2, 0), self.server(cluster=False)
        source = cluster.owner_of(slot_of("d"))
        (target,) = (server for server in cluster.servers if server is not source)
        with source.connect() as client:
            run_all(client, (("FT.SUGADD", "d", f"Wört {n}", n % 7 / 3, "PAYLOAD", "p" * (n % 400)) for n in range(10_000)))
        wanted = everything(source, "d")
        moves.move(source, target, slot_of("d"), slot_of("d"))
        other.call("RESTORE", "d", 0, target.call("DUMP", "d"))
        self.assertTrue(everything(other, "d") == wanted)
        other.call("SAVE")
        Program("restore", "--from", f"{other.directory}/dump.rdb", "--to", uri(target), "--replace").result()
        other.terminate()
        other.start()
        self.assertTrue(until(lambda: everything(other, "d"), 20, "it has loaded") == everything(target, "d") == wanted)
