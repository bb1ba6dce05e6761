"""The comparison with Valkey 9.1, and where we answer otherwise on purpose."""

import re
from itertools import pairwise

from compat.differential.scores import by_value
from integration.lib.server import VALKEY

from . import campaign, compare, valkey_grammar
from .dataset import compare_data, together
from .grammar import LIVES
from .replies import is_error, strings, tree
from .units import Generator
from .values import TAGS

UNUSUAL_NUMBERS = {b"0x10", b"0x1F", b"(0x1F", b" 1"}
ADD_ELEMENTS = {"lpush", "lpushx", "rpush", "rpushx", "linsert", "lset", "sadd", "zadd", "zincrby", "geoadd"}
PACKED_ZSET = 17
LONG_NUMBER = 14  # characters


def has(step, *words):
    return any(word.upper() in words for word in step.words)


def has_negative_offset(step):
    return step.name.startswith("z") and any(a.upper() == b"LIMIT" and b.startswith(b"-") for a, b in pairwise(step.words))


def has_wide_polygon(step):
    if not has(step, b"BYPOLYGON"):
        return False
    behind_count = step.words[[word.upper() for word in step.words].index(b"BYPOLYGON") + 2:]
    longitudes = [float(word) for word in behind_count[:10:2] if re.fullmatch(rb"-?\d+(\.\d+)?", word)]
    return bool(longitudes) and max(longitudes) - min(longitudes) > 150


# What would leave the two with different data: (whether a step is such, why).
NOT_PLAYED = [
    (lambda step: step.name.startswith("geosearch") and has_wide_polygon(step),
     "its centre may be at a pole, and Valkey then finds nothing"),
    (lambda step: step.name in LIVES and step.name.startswith("h") and has(step, b"9223372036854775807"),
     "a field expires in the year 4199 at the latest, as in Redis"),
    (lambda step: step.name in ("hgetex", "hsetex") and [word.upper() for word in step.words[1:2]] == [b"FIELDS"],
     "Valkey takes a key named FIELDS for the word"),
    (lambda step: step.name in ADD_ELEMENTS and has(step, b"", b"\x00\xff\r\n\x80"),
     "SORT of Redis reads a number up to a zero byte, and an empty text as 0"),
    (has_negative_offset, "Redis finds nothing; Valkey 9.1 counts from the end, unless the sorted set is packed"),
    (lambda step: not UNUSUAL_NUMBERS.isdisjoint(step.words),
     "Redis and we read hexadecimal numbers and a blank before a number, also in what SORT sorts"),
    (lambda step: step.name in ("lrem", "lset") and has(step, b"-9223372036854775808"), "Valkey cannot negate it"),
    (lambda step: step.name == "xautoclaim" and any(a.upper() == b"COUNT" and 8 < len(b) < 19 for a, b in pairwise(step.words)),
     "Valkey asks for memory for the whole COUNT"),
    (lambda step: step.name in ("scan", "clusterscan") and (b"TYPE", b"nosuch") in pairwise(step.words),
     "Valkey refuses an unknown type, and Redis finds no key"),
    (lambda step: len(step.words) == 3 and step.words[1] == b"GETKEYS",
     "Valkey refuses it later, which shows in a transaction"),
    (lambda step: step.name == "cluster|saveconfig" and step.words[0] == b"EVAL",
     "our scripts may not call it"),
]


def both_refuse(theirs, ours):
    codes = {theirs.split()[0], ours.split()[0]}
    return is_error(theirs) and (len(codes) == 1 or codes == {b"-ERR", b"-WRONGTYPE"})


def same_dump(theirs, ours):
    """A packed sorted set has its scores as text."""
    return theirs[:-12] == ours[:-12] or tree(theirs)[1][0] == tree(ours)[1][0] == PACKED_ZSET


def refused_before_the_key_is_missed(theirs, ours):
    return theirs.startswith(b"-ERR") and ours in (b"$-1\r\n", b"_\r\n")


def same_numbers(theirs, ours):
    left, right = (by_value(reply, LONG_NUMBER).replace(b"$2\r\n-0\r\n", b"$1\r\n0\r\n").replace(b",-0\r\n", b",0\r\n")
                   for reply in (theirs, ours))
    return left == right


def neither_refuses(theirs, ours):
    return not is_error(theirs) and not is_error(ours)


# (a pattern of commands, whether two replies are such, why).
DELIBERATE = [
    (".*", both_refuse, "the texts of errors are those of Redis, and so is the choice between two mistakes"),
    (r"dump|function\|dump", same_dump, "we write the oldest version that holds the value"),
    ("getex", refused_before_the_key_is_missed, "Redis looks for the key before it reads the arguments"),
    (r"xinfo\|.*|data", compare.same_but_for_the_lag,
     "Valkey gives up a group's lag more often, and counts trimmed entries in it"),
    ("xread", lambda theirs, ours: theirs in (b"*-1\r\n", b"_\r\n") and len(tree(ours)[1]) == 1,
     "+ is the last entry that is there, as in Redis 8; Valkey finds none when the last ID has no entry"),
    ("hsetex", lambda theirs, ours: theirs == b":0\r\n" and ours.startswith(b"-ERR"), "Valkey looks at the key before the time"),
    (r"object\|refcount", lambda theirs, ours: (theirs, ours) == (b":2\r\n", b":1\r\n"),
     "in a transaction, the queued command that wrote the value still refers to it"),
    ("lcs", compare.unordered_pairs, "a script's map has no order"),
    ("b?z.*|geo.*|data", same_numbers,
     "now and then Valkey prints a digit more than is needed; a zero keeps its sign only where the sorted set is not packed"),
    (r"module\|(help|list)|memory\|malloc-stats|object\|encoding", neither_refuses, "each server's own"),
]


def reason(name, _words, theirs, ours):
    """Why these replies to a command may differ, or None."""
    return next((why for names, test, why in DELIBERATE if re.fullmatch(names, name) and test(theirs, ours)), None)


def steps_of(unit):
    return [each for step in unit.steps for each in (step, *(step.inner or ()))]


def units(seed, payloads, protocol, tags=TAGS, spoilt=True):
    """Without end. Transactions, scripts and MSETEX stay in one slot. Valkey 9.1.2 does not always refuse their keys of two
    slots, and after one such call of a script it refuses the calls of later scripts. Its FLUSHSLOT misses keys there."""
    generator = Generator(seed, payloads, protocol, valkey_grammar.UNITS, valkey_grammar.LINES)
    while True:
        generator.state.tags = [tag := generator.rng.choice(tags)]
        unit = generator.next()
        if any(step.words[0] in (b"MULTI", b"EVAL", b"MSETEX") for step in unit.steps):
            named = {word.partition(b"}")[0] for step in unit.steps for word in step.words if word.startswith(b"{")}
            names_a_slot = any(has(step, b"SPUBLISH", b"FLUSHSLOT") for step in unit.steps)
            if generator.spoilt or named - {b"{" + tag.encode()} or names_a_slot:
                continue
        if spoilt or not generator.spoilt:
            yield unit


class Pair(campaign.Pair):
    KIND = VALKEY
    reason = staticmethod(reason)

    def source(self, seed, payloads):
        return (unit for unit in units(seed, payloads, self.protocol)
                if not any(test(step) for step in steps_of(unit) for test, _ in NOT_PLAYED)).__next__

    def first_difference(self):
        found = compare_data(self.players, lambda _, *what: reason("data", *what), encodings=False)
        return found or self._first_other_field_expiry()

    def _first_other_field_expiry(self):
        keys = strings(self.players[0].ask(b"KEYS", b"*"))
        names = together(self.players[:1], [[b"HKEYS", key] for key in keys])
        fields = {key: strings(reply) for key, (reply,) in zip(keys, names, strict=True) if not is_error(reply)}
        requests = [[b"HPEXPIRETIME", key, b"FIELDS", b"%d" % len(each), *each] for key, each in fields.items()]
        for words, (theirs, ours) in zip(requests, together(self.players, requests), strict=True):
            if not compare.COMPARISONS["hpexpiretime"](theirs, ours):
                return words[1], words, theirs, ours
        return None
