"""Random JSON commands for the concurrent comparison. The references lack JSON, so grammar.py has none of them."""

import random
from collections.abc import Sequence

from . import units

PATTERNS = ["json.set KEY $ DOC", "json.set KEY PATH VALUE", "json.mset KEY $ DOC KEY $ DOC",
            "json.mset KEY PATH VALUE KEY PATH VALUE",
            "json.merge KEY $ DOC", "json.get KEY PATH", "json.mget KEY KEY PATH", "json.del KEY PATH", "json.clear KEY PATH",
            "json.numincrby KEY $..* 1", "json.strappend KEY $..* \"s\"", "json.toggle KEY $..*", "json.arrappend KEY PATH VALUE",
            "json.arrinsert KEY PATH 1 VALUE", "json.arrpop KEY PATH 0", "json.arrtrim KEY PATH 1 -1", "json.resp KEY PATH",
            "json.objkeys KEY", "rename KEY KEY", "copy KEY KEY REPLACE"]
CHOICES = {"DOC": ['{"a":[1,2,true],"n":0}', '{"a":[],"n":"%s"}' % ("long" * 1100)],
           "PATH": ["$.a", "$.n", ".a", "$.a[0]", "$.*", "$.a[?@>1]"], "VALUE": ["1", "2.5", "[3]", "false"]}


def step(rng: random.Random, keys: Sequence[str]) -> units.Step:
    choices = {**CHOICES, "KEY": keys}
    return units.plain(*(rng.choice(choices.get(word, [word])) for word in rng.choice(PATTERNS).split()))
