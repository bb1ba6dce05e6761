"""Random documents and queries, and the answers that a scan of all documents gives."""

import json
import random
import struct
from collections import Counter
from collections.abc import Callable
from typing import Any

Request = tuple[Any, ...]
Document = dict[str, Any]
WORDS = ("red", "green", "grey", "blue", "black", "pink", "teal")
TYPES = {"words": "TEXT NOSTEM", "tag": "TAG", "n": "NUMERIC", "v": "VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2"}


class Model:
    """One index, named `hash` or `json` like its keys' type and prefix."""

    def __init__(self, index: str, seed: object, keys: int = 150) -> None:
        self.index, self.random = index, random.Random(f"{index} {seed}")
        self.keys = [f"{index}:{number}".encode() for number in range(keys)]
        self.documents: dict[bytes, Document] = {}

    def create(self) -> Request:
        root = "$." if self.index == "json" else ""
        schema = " ".join(f"{root}{name} AS {name} {kind}" for name, kind in TYPES.items())
        return tuple(f"FT.CREATE {self.index} ON {self.index} PREFIX 1 {self.index}: SCHEMA {schema}".split())

    def point(self) -> list[int]:
        return [self.random.randrange(30), self.random.randrange(30)]

    def put(self, key: bytes) -> Request:
        document: Document = {"words": " ".join(self.random.choices(WORDS, k=self.random.randint(1, 5))),
                              "tag": self.random.choice(WORDS), "n": self.random.randrange(50), "v": self.point()}
        self.documents[key] = document
        if self.index == "json":
            return "JSON.SET", key, "$", json.dumps(document)
        return "HSET", key, *(word for pair in (document | {"v": struct.pack("2f", *document["v"])}).items() for word in pair)

    def fill(self) -> list[Request]:
        return [self.put(key) for key in self.keys]

    def write(self) -> Request:
        key, other = self.random.sample(self.keys, 2)
        if key not in self.documents or self.random.random() < 0.7:
            return self.put(key)
        document = self.documents.pop(key)
        if self.random.random() < 0.5:
            return "DEL", key
        self.documents[other] = document
        return "RENAME", key, other

    def condition(self, depth: int = 2) -> tuple[str, Callable[[Document], bool]]:
        if depth and self.random.random() < 0.6:
            (a, first), (b, second) = self.condition(depth - 1), self.condition(depth - 1)
            return self.random.choice([(f"({a} {b})", lambda d: first(d) and second(d)),
                                       (f"({a} | {b})", lambda d: first(d) or second(d)), (f"(-{a})", lambda d: not first(d))])
        (word, other), low = self.random.sample(WORDS, 2), self.random.randrange(50)
        return self.random.choice([(word, lambda d: word in d["words"]),
                                   (f"{word[:2]}*", lambda d: f" {word[:2]}" in f" {d['words']}"),
                                   (f'"{word} {other}"', lambda d: f"{word} {other}" in d["words"]),
                                   (f"@tag:{{{word}|{other}}}", lambda d: d["tag"] in (word, other)),
                                   (f"@n:[({low} {low + 20}]", lambda d: low < d["n"] <= low + 20)])

    def query(self) -> tuple[Request, list[Any]]:
        """A request, and its reply in RESP2."""
        text, holds = self.condition()
        found = {key: document for key, document in sorted(self.documents.items()) if holds(document)}
        request, reply = self.random.choice([self.page, self.page, self.nearest, self.groups])(text, found)
        return (*request, "DIALECT", 2, "TIMEOUT", 60_000), reply

    def page(self, text: str, found: dict[bytes, Document]) -> tuple[Request, list[Any]]:
        first, count = self.random.choice([(0, 1000), (7, 10)])
        keys = sorted(found, key=lambda key: found[key]["n"])[first:first + count]
        return (("FT.SEARCH", self.index, text, "SORTBY", "n", "RETURN", 1, "n", "LIMIT", first, count),
                [len(found), *(part for key in keys for part in (key, [b"n", b"%d" % found[key]["n"]]))])

    def nearest(self, text: str, found: dict[bytes, Document]) -> tuple[Request, list[Any]]:
        point = self.point()
        keys = sorted(found, key=lambda key: sum((a - b) ** 2 for a, b in zip(point, found[key]["v"], strict=True)))[:8]
        return (("FT.SEARCH", self.index, f"({text})=>[KNN 8 @v $p AS d]", "SORTBY", "d", "NOCONTENT",
                 "PARAMS", 2, "p", struct.pack("2f", *point)), [len(keys), *keys])

    def groups(self, text: str, found: dict[bytes, Document]) -> tuple[Request, list[Any]]:
        counts = sorted(Counter(document["tag"].encode() for document in found.values()).items())
        return (("FT.AGGREGATE", self.index, text, "GROUPBY", 1, "@tag", "REDUCE", "COUNT", 0, "AS", "c", "SORTBY", 1, "@tag"),
                [len(counts), *([b"tag", tag, b"c", b"%d" % count] for tag, count in counts)])

    def check(self, ask: Callable[..., Any], queries: int = 10) -> None:
        for request, wanted in (self.query() for _ in range(queries)):
            reply = ask(*request)
            assert reply == wanted, f"{request} got {reply!r:.1000}, not {wanted!r:.1000}"
