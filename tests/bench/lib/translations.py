"""Real text in many languages: the translations that Debian's packages have installed."""

import collections
import contextlib
import gettext
import itertools
import random
import re
import unicodedata
from collections.abc import Iterator
from pathlib import Path

from integration.lib.server import Server

from .load import BenchmarkFailed

LANGUAGES = ("bn", "hi", "ar", "ru", "fr", "de", "zh_CN", "ja", "th")
WITHOUT_SPACES = ("zh_CN", "ja", "th")
STRINGS = 1500


def _catalogs(language: str) -> dict[str, str]:
    pairs: dict[str, str] = {}
    for path in sorted(Path("/usr/share/locale", language, "LC_MESSAGES").glob("*.mo")):
        if not path.name.startswith("iso_"):  # these have only names
            with path.open("rb") as file, contextlib.suppress(UnicodeDecodeError):  # a header in Latin-1
                pairs |= vars(gettext.GNUTranslations(file))["_catalog"]
    if len(pairs) < 100:
        raise BenchmarkFailed(f"/usr/share/locale has hardly any translations for {language}")
    return {key: text for key, text in pairs.items() if key and isinstance(key, str) and "\\" not in text}


def english() -> list[str]:
    """Each text joins ten messages."""
    messages = list(_catalogs("de"))
    return [" ".join(messages[first:first + 10]) for first in range(len(messages))][:20_000]


def _is_in_word(character: str) -> bool:
    return character == "_" or unicodedata.category(character)[0] in "LMN" or character in "\u200c\u200d\u00ad"


def _queries(text: str, language: str, dice: random.Random) -> Iterator[tuple[str, str]]:
    """Its own words, as a reader would see them and in either Unicode form."""
    runs = ["".join(run) for _, run in itertools.groupby(text, _is_in_word)]
    places = [place for place, run in enumerate(runs) if _is_in_word(run[0]) and not run.isascii()]
    for place in dice.sample(places, min(1, len(places))) + places[-1:]:
        word = runs[place]
        if language in WITHOUT_SPACES:
            # A part must not begin or end inside a cluster, or inside a Latin word.
            cuts = [at for at in range(len(word) + 1) if at in (0, len(word)) or (
                unicodedata.category(word[at]) == "Lo" and unicodedata.category(word[at - 1]) != "Cf")]
            first = dice.choice(cuts[:-1])
            word = word[first:dice.choice([at for at in cuts if at > first][:6])]
        form = dice.choice(("NFC", "NFD"))
        yield "words", unicodedata.normalize(form, word)  # type: ignore[arg-type]
        yield "prefixes", word[:dice.randint(min(2, len(word)), len(word))] + "*"
        if place >= 2 and re.fullmatch(r"\s+", runs[place - 1]):
            yield "phrases", unicodedata.normalize(form, f'"{runs[place - 2]} {runs[place]}"')  # type: ignore[arg-type]


def misses(server: Server, language: str) -> str:
    dice = random.Random(1)
    texts = sorted(set(_catalogs(language).values()))
    texts = dice.sample(texts, min(STRINGS, len(texts)))
    asked, missed = collections.Counter[str](), collections.Counter[str]()
    with server.connect() as client:
        client.call("FLUSHALL")
        client.call("FT.CREATE", "index", "STOPWORDS", 0, "SCHEMA", "t", "TEXT")
        client.pipeline([("HSET", key, "t", text) for key, text in enumerate(texts)])
        for key, text in enumerate(texts):
            for kind, query in _queries(text, language, dice):
                asked[kind] += 1
                if client.ask("FT.SEARCH", "index", query, "INKEYS", 1, key, "LIMIT", 0, 0, "DIALECT", 2) != [1]:
                    missed[kind] += 1
                    print(f"  {query!r} misses {text!r}")
    return ", ".join(f"{missed[kind]} of {count} {kind} miss" for kind, count in asked.items())
