"""Where we answer otherwise than redis-server 7.0 on purpose: (command, what of the two replies, why). The texts of the hand-
written cases are in ../differences.py; these are the same differences, as random commands meet them."""

from compat.differential.scores import by_value, has_scores

from .compare import same_but_for_the_lag


def _encoding(a, b):
    return (a[4:-2], b[4:-2]) in {(b"quicklist", b"listpack"), (b"hashtable", b"listpack"), (b"skiplist", b"listpack"), (b"embstr", b"int")}


def _sort_get(a, b):
    return a.startswith(b"-ERR GET option of SORT denied")


def _shared(a, b):
    return a == b":2147483647\r\n" and b == b":1\r\n"


def _refused_in_script(a, b):
    return b"is not allowed in a script" in b


def _least_rank(a, b):
    return b.startswith(b"-ERR value is out of range, value must between -9223372036854775807 and")


def _arguments_first(a, b):
    about_the_key = a.startswith((b":0\r", b":-1\r", b"-WRONGTYPE"))
    return about_the_key and b.startswith((b"-ERR syntax error", b"-ERR value is not an integer"))


def _built_in_modules(a, b):
    return a == b"*0\r\n" and b.startswith(b"*4\r\n") and b"ReJSON" in b and b"search" in b


DELIBERATE = [
    *((name, _arguments_first, "Redis 8 and Valkey read all arguments before they look for the key")
      for name in ("bitcount", "bitpos")),
    *((name, same_but_for_the_lag, "7.0 does not count the unread entries that were deleted or trimmed")
      for name in ("xinfo|groups", "xinfo|stream", "data")),
    ("lpos", _least_rank, "7.2 refuses a RANK that cannot be negated"),
    ("sort", _sort_get, "GET is allowed where all names are in one slot, as later"),
    ("sort_ro", _sort_get, "GET is allowed where all names are in one slot, as later"),
    ("cluster|saveconfig", _refused_in_script, "it waits for the disk, which a script may not"),
    ("module|list", _built_in_modules, "JSON, search and Bloom filters are listed as modules, as in 8.0"),
    ("object|refcount", _shared, "Redis shares the objects of small integers"),
    ("object|encoding", _encoding, "as in the data set (dataset.py), where it is compared in full"),
]

BY_NAME = {}
for _name, _test, _why in DELIBERATE:
    BY_NAME.setdefault(_name, []).append((_test, _why))


def reason(name, words, a, b):
    """Why these replies to a command may differ, or None."""
    has_doubles = has_scores(words[0] if name == "data" else name.encode()) or (name.startswith("geo") and words[0] == b"EVAL")
    if has_doubles and by_value(a) == by_value(b):
        return "7.2 prints fewer digits"
    if name == "bitcount" and words[-3].upper() == b"BITCOUNT" and a.startswith(b"-ERR syntax error"):
        return "Valkey takes a start without an end"
    for test, why in BY_NAME.get(name, ()):
        if test(a, b):
            return why
    return None
