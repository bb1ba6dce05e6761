"""Words, phrases, patterns and highlights outside ASCII, and inputs that must not silently find nothing."""

import json
import struct

from integration.lib.case import Case

TEXTS = {
    "bn": "আমি গান গাই। রং দি\u09dfে আঁকা।",
    "hi": "मैं किताब पढ़ता हूँ।",
    "ar": "مرحبا، كيف حالك؟ جم\u0651\u064eل",
    "ru": "«Ёлка» стоит в углу — зелёная",
    "fr": "L’utilisateur\u00a0: un repas léger, et un œuf",
    "de": "„Große Straße“ am Ufer",
    "tr": "İstanbul’da",
    "zh": "无法打开文件系统，请检查Linux内核。",
    "ja": "ファイルを開けません。ｶﾞｲﾄﾞ",
    "th": "ไม่สามารถเปิดแฟ้มได้ น้ำ",
    "ko": "파일을 열 수 없습니다",
    "en": "He said “hello world” for 5€ 🎉 ＷＩＤＥ",
}


class TextCase(Case):
    def indexed(self, *options):
        self.node = self.server(cluster=False)
        self.node.call("FT.CREATE", "i", *options, "SCHEMA", "t", "TEXT", "g", "TAG", "n", "NUMERIC")
        for key, text in TEXTS.items():
            self.node.call("HSET", key, "t", text)

    def found(self, query, *more, index="i"):
        return b" ".join(self.node.call("FT.SEARCH", index, query, "NOCONTENT", "DIALECT", 2, *more)[1:]).decode()

    def expect(self, wanted):
        self.assertEqual({query: self.found(query) for query in wanted}, wanted)


class Languages(TextCase):
    def test_words_phrases_and_patterns(self):
        self.indexed()
        self.expect({'"গান গাই"': "bn", '"রং দি\u09af\u09bcে"': "bn", "দি\u09af\u09bc*": "bn", "গাই।": "bn", '"গাই গান"': "",
                     '"पढ़ता हूँ"': "hi", "مرحبا": "ar", '"كيف حالك"': "ar", "جم\u0651*": "ar", "ёлка": "ru",
                     '"углу зелёная"': "ru",
                     "utilis*": "fr", "l’utilis*": "fr", "\"l'utilisateur\"": "fr", "le\u0301ger": "fr", "leger": "",
                     "*sateur": "fr", "%l’utilisater%": "fr", "w'l’u*r'": "fr", '"GROSSE STRASSE"': "de", "istanbul": "tr",
                     '"hello world"': "en", "“hello — world”": "en", "5": "en", "€": "en", "🎉": "en", "wide": "en"})

    def test_scripts_without_spaces(self):
        self.indexed()
        self.expect(
            {
                "文件": "zh",
                "文件系统": "zh",
                "文": "zh",
                "统": "zh",
                "件文": "",
                "文件内核": "",
                "统请": "",
                "linux": "zh",
                '"检查 linux 内核"': "zh",
                '"文件 系统"': "zh",
                "Linux内核": "zh",
                "文件*": "zh",
                "*件系*": "zh",
                "w'文*统'": "zh",
                "ファイル": "ja",
                "ガイド": "ja",
                "開け": "ja",
                "แฟ้ม": "th",
                "สามารถเปิด": "th",
                "น้ำ": "th",
                "สาม*": "th",
                "파일": "ko",
                "\u1111\u1161\u110b\u1175\u11af": "ko",
            }
        )

    def test_an_index_may_fold_accents(self):
        self.indexed("FOLDACCENTS", "STOPWORDS", 1, "LÀ")
        self.expect(
            {
                "leger": "fr",
                '"repas LEGER"': "fr",
                "lé*": "fr",
                "oeuf": "fr",
                "елка": "ru",
                "مَرْحَبًا": "ar",
                "la leger": "fr",
                "किताब": "hi",
                "कतब": "",
            }
        )
        self.assertEqual(self.node.call("FT.INFO", "i")[3], [b"FOLDACCENTS"])

    def test_highlights_mark_only_what_was_asked_for(self):
        self.indexed()
        for query, marked in (("hello", "“<b>hello</b> world”"), ("গাই", "গান <b>গাই</b>।"), ("文件系", "打开<b>文件系</b>统"),
                              ("文", "打开<b>文</b>件"), ("内核", "Linux<b>内核</b>。"), ("แฟ้ม", "เปิด<b>แฟ้ม</b>ได้")):
            self.assertIn(marked, self.node.call("FT.SEARCH", "i", query, "HIGHLIGHT")[2][1].decode())

    def test_bytes_that_are_not_utf_8_are_letters(self):
        self.indexed()
        self.node.call("HSET", "latin", "t", b"caf\xe9 noir \xe6\x96")
        self.assertEqual([self.found(b"caf\xe9"), self.found("caf"), self.found(b'"noir \xe6\x96"')], ["latin", "", "latin"])


class OrdinaryInput(TextCase):
    def test_a_parameter_matches_as_written_and_unescaped(self):
        self.indexed()
        self.node.call("HSET", "mail", "g", "a-b@c.d", "t", "write to a-b@c.d", "n", " 7 ")
        self.node.call("HSET", "path", "g", r"x\-y")
        for query, value, wanted in (
            ("@g:{$p}", "a-b@c.d", "mail"),
            ("@g:{$p}", r"a\-b\@c\.d", "mail"),
            ("@g:{$p}", r"x\-y", "path"),
            ("@g:{$p}", " a-b@c.d ", "mail"),
            ("@g:{$p*}", r"a\-", "mail"),
            ("@t:$p", "a-b@c.d", "mail"),
            ("@t:$p", "hello world", "en"),
            ("@t:$p", "world hello", ""),
            ("@n:[$p $p]", "7", "mail"),
        ):
            self.assertEqual(self.found(query, "PARAMS", 2, "p", value), wanted, (query, value))
        self.expect({"h*": "en", "@g:{a*}": "mail"})
        self.assertIn("INFIELDS", str(self.node.ask("FT.SEARCH", "i", "hello", "INFIELDS", 1, "typo")))

    def test_the_limit_applies_to_the_hits(self):
        self.indexed()
        self.node.call("CONFIG", "SET", "search-max-results", 3)
        self.assertEqual(self.found("hello", "LIMIT", 0, 2**62), "en")
        self.assertEqual(self.found("*", "LIMIT", 1, 2), "bn de")
        self.assertIn("search-max-results", str(self.node.ask("FT.SEARCH", "i", "*", "LIMIT", 2, 2)))

    def test_json_with_many_vectors_and_a_path_without_its_dot(self):
        self.node = self.server(cluster=False)
        self.node.call(
            "FT.CREATE",
            "j",
            "ON",
            "JSON",
            "SCHEMA",
            "$user",
            "AS",
            "user",
            "TAG",
            "$.chunks[*]",
            "AS",
            "v",
            "VECTOR",
            "FLAT",
            6,
            "TYPE",
            "FLOAT32",
            "DIM",
            1536,
            "DISTANCE_METRIC",
            "L2",
        )
        self.node.call("JSON.SET", "book", "$", json.dumps({"user": "José", "chunks": [[n] * 1536 for n in range(200)]}))
        nearest = self.node.call("FT.SEARCH", "j", "@user:{josé}=>[KNN 5000000 @v $q AS d]", "RETURN", 2, "__key", "d",
                                 "PARAMS", 2, "q", struct.pack("1536f", *[199] * 1536))
        self.assertEqual(nearest, [1, b"book", [b"__key", b"book", b"d", b"0"]])
        self.assertEqual(self.node.call("JSON.GET", "book", "FORMAT", "STRING", "$.user").decode(), '["José"]')
        self.assertEqual(self.node.call("JSON.GET", "book", r'$[?(@ =~ "^\\w+$")]').decode(), '["José"]')
