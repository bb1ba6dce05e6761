"""The data that the rows run on, and the words with which a row names parts of it."""

import random
import re
import shlex
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

type Command = list[str | bytes]

FIRST_TIME = 1_800_000_000_000
FAR_SECONDS = 4_000_000_000
CHUNK = 100  # elements in one command that fills a key
PROSE = " ".join(random.Random(1).choices([f"{n * 2654435761 % 16**6:x}" for n in range(500)], k=400_000))


@dataclass(frozen=True)
class Shape:
    """`keys` values of `size` elements each. `start` makes a key, and `add` ends with the words of one element."""

    keys: int
    size: int = 1
    length: int = 24  # of $text
    start: str = ""
    add: str = ""
    finish: str = ""
    numbers: bool = False  # the members are integers

    def varied(self, generator: random.Random) -> Shape:
        """No number of SHAPES is so near a limit of an encoding that this crosses it."""
        def vary(number: int) -> int:
            return round(number * generator.uniform(0.9, 1.1))

        return replace(self, keys=vary(self.keys), size=vary(self.size), length=vary(self.length))


def collection(add: str, small: int, large: int = 30_000, start: str = "", finish: str = "") -> tuple[Shape, Shape]:
    return (Shape(40_000 // small, small, start=start, add=add, finish=finish),
            Shape(3, large, start=start, add=add, finish=finish))


GROUP = "XGROUP CREATE $key readers 0 ; XREADGROUP GROUP readers one STREAMS $key > ; XGROUP CREATE $key late 0"
DOCUMENT = """JSON.SET $key $ '{"name":"box","count":1,"open":true,"items":[],"parts":{"lid":1}}'"""
INDEX = "FT.CREATE people PREFIX 1 key: SCHEMA about TEXT age NUMERIC SORTABLE team TAG"
PERSON = "HSET $key about $text age $number team $name"
# A small and a large input for each family of rows.
SHAPES: dict[str, tuple[Shape, ...]] = {
    "none": (Shape(1000),),
    "string": (Shape(30_000, start="SET $key $text"), Shape(60, length=120_000, start="SET $key $text")),
    "prose": (Shape(1000, start="SET $key $text"), Shape(20, length=900, start="SET $key $text")),
    "counter": (Shape(30_000, start="SET $key $number"),),
    "expiring": (Shape(30_000, start="SET $key $text EX $seconds"),),
    "hll": (Shape(200, 250, add="PFADD $key | $member"), Shape(12, 7000, add="PFADD $key | $member")),
    "hash": collection("HSET $key | $member $text", 20),
    "timed_hash": collection("HSETEX $key EX $seconds FIELDS $count | $member $text", 20),
    "list": collection("RPUSH $key | $member", 40),
    "set": collection("SADD $key | $member", 60),
    "integer_set": tuple(replace(each, numbers=True) for each in collection("SADD $key | $member", 300)),
    "zset": collection("ZADD $key | $score $member", 60),
    "lex_zset": collection("ZADD $key | 0 $member", 60),
    "geo": collection("GEOADD $key | $place $member", 60),
    "stream": collection("XADD $key $id user $member note $text", 30, 15_000, finish=GROUP),
    "series": collection("TS.MADD | $key $time $gauge", 400, start="TS.CREATE $key DUPLICATE_POLICY last LABELS name $name"),
    "json": collection("JSON.ARRAPPEND $key $.items | $number", 20, start=DOCUMENT),
    "bloom": collection("BF.MADD $key | $member", 80, start="BF.RESERVE $key 0.01 $size"),
    "suggestions": collection("FT.SUGADD $key $member $number", 40),
    "cuckoo": collection("CF.INSERT $key ITEMS | $member", 80, start="CF.RESERVE $key $size EXPANSION 2"),
    "count_min": collection("CMS.INCRBY $key | $member 1", 80, start="CMS.INITBYDIM $key $size 5"),
    "top_k": collection("TOPK.ADD $key | $any_member", 80, start="TOPK.RESERVE $key 10 $size 5 0.9"),
    "t_digest": collection("TDIGEST.ADD $key | $number", 80, start="TDIGEST.CREATE $key"),
    "index": (Shape(200, start=PERSON), Shape(20_000, start=PERSON)),
}


@dataclass
class Operation:
    """One run of a row. It has a key and an element, which no other operation has while there are enough."""

    shape: Shape
    generator: random.Random
    serial: int
    key_number: int
    index: int = 0
    count: int = 0  # of the elements in a command that fills the key
    payload: bytes = b""

    def key(self, further: int = 0) -> str:
        return f"key:{(self.key_number + further) % self.shape.keys}"

    def member(self, index: int) -> str:
        """Half of the members of a key are also in the next key."""
        number = (index + self.key_number % 2 * (self.shape.size // 2)) * 48_271 % 2_000_003
        return str(number) if self.shape.numbers else f"item-{number}"

    def text(self) -> str:
        start = self.generator.randrange(len(PROSE) - self.shape.length)
        return PROSE[start:start + self.shape.length]

    def word(self, name: str) -> str | bytes:
        return WORDS[name](self)

    def fill(self, word: str) -> str | bytes:
        prefix, dollar, name = word.partition("$")
        if not dollar or not name[:1].isalpha():
            return word
        value = self.word(name)
        return value if isinstance(value, bytes) else prefix + value

    def commands(self, template: list[list[str]]) -> list[Command]:
        return [[self.fill(word) for word in words] for words in template]


WORDS: dict[str, Callable[[Operation], str | bytes]] = {
    "key": lambda at: at.key(),
    "key2": lambda at: at.key(1),
    "key3": lambda at: at.key(2),
    "any_key": lambda at: at.key(at.generator.randrange(at.shape.keys)),
    "copy": lambda at: f"{{{at.key()}}}:copy:{at.serial}",
    "new": lambda at: f"new:{at.serial}",
    "member": lambda at: at.member(at.index),
    "any_member": lambda at: at.member(at.generator.randrange(at.shape.size)),
    "fresh": lambda at: ("" if at.shape.numbers else "fresh-") + str(at.generator.randrange(10**7, 10**9)),
    "name": lambda at: f"name{at.generator.randrange(50)}",
    "text": Operation.text,
    "number": lambda at: str(at.generator.randrange(1, 100_000)),
    "index": lambda at: str(at.index),
    "offset": lambda at: str(at.generator.randrange(at.shape.length)),
    "size": lambda at: str(at.shape.size),
    "count": lambda at: str(at.count),
    "score": lambda at: str(at.index * 7_919 % at.shape.size * 37 / 4),
    "id": lambda at: f"{FIRST_TIME + at.index * 7}-0",
    "time": lambda at: str(FIRST_TIME + at.index * 1000),
    "later": lambda at: str(FIRST_TIME + (at.shape.size + at.serial) * 1000),
    "gauge": lambda at: f"{at.generator.gauss(20, 2):.2f}",
    "seconds": lambda at: str(at.generator.randrange(3_600_000, 7_200_000)),
    "date": lambda at: str(FAR_SECONDS + at.generator.randrange(10**6)),
    "date_ms": lambda at: str(FAR_SECONDS * 1000 + at.generator.randrange(10**9)),
    "longitude": lambda at: f"{2 + at.generator.random():.5f}",
    "latitude": lambda at: f"{48 + at.generator.random():.5f}",
    "payload": lambda at: at.payload,
}


def parse(text: str) -> list[list[str]]:
    """` ; ` separates commands, and `10x[words]` repeats words."""
    text = re.sub(r"(\d+)x\[(.*?)]", lambda found: " ".join([found[2]] * int(found[1])), text)
    return [shlex.split(command) for command in text.replace("$place", "$longitude $latitude").split(" ; ") if command]


def filling(shape: Shape, generator: random.Random) -> Iterator[Command]:
    """The commands that make all keys of a shape."""
    head, _, element = shape.add.partition("|")
    start, finish, heads, elements = map(parse, (shape.start, shape.finish, head, element))
    step = CHUNK if element else 1
    for number in range(shape.keys):
        at = Operation(shape, generator, 0, number)
        yield from at.commands(start)
        for first in range(0, shape.size if head else 0, step):
            at.index, at.count = first, min(step, shape.size - first)
            command = at.commands(heads)[0]
            for index in range(first, first + at.count) if element else ():
                at.index = index
                command += at.commands(elements)[0]
            yield command
        yield from at.commands(finish)
