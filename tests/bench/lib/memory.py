"""The rows of memory: growth of resident memory, in bytes a key or a member above the bytes of keys and values.
Each row is measured on Guccho, on Redis 7.0, and on the newest Redis and Valkey if they are installed."""

import contextlib
import os
import random
import time

from integration.lib.server import CACHE, REDIS

from . import peers
from .load import load, random_text
from .pair import Node, say
from .table import Row, number

KEY_BYTES = VALUE_BYTES = 16
STEPS = 10
SETTLE_SECONDS = 30
OURS, REDIS_7 = "Guccho", "Redis 7.0"


def servers():
    """Returns the kinds of server to measure, by their label."""
    kinds = {OURS: CACHE, REDIS_7: REDIS}
    for name in ("redis", "valkey"):
        if peer := peers.find(name):
            kinds[peer.label] = peer.kind
        else:
            say(f"The peer '{name}' is missing. `./dev deps peers` installs it, and needs micromamba.")
    return kinds


@contextlib.contextmanager
def fresh_primary(kind):
    node = Node(kind)
    try:
        yield node.primary
    finally:
        node.remove()


def row_of(name, unit, target, figures, *notes):
    """`figures` has a number for each label. Without a target, Guccho must match the smallest peer."""
    others = {label: figure for label, figure in figures.items() if label != OURS}
    newer = [f"{label}: {number(figure)}" for label, figure in others.items() if label != REDIS_7]
    return Row(name, unit, min(others.values()) if target is None else target, figures[OURS], False, figures[REDIS_7],
               figures[OURS], "; ".join([*newer, *notes]))


def fill(server, keys, values, ttl=None):
    extra = ("EX", ttl) if ttl else ()
    load(server.port, (("SET", key, value, *extra) for key, value in zip(keys, values, strict=True)))


def worst_step(server, first, step, ttl):
    """Fills to `first` keys, then in ten steps; the greatest growth a key above key and value, and all keys."""
    # Eight random bytes as text: 16-byte keys that do not repeat.
    keys = random_text(first + STEPS * step, KEY_BYTES)
    fill(server, keys[:first], random_text(first, VALUE_BYTES), ttl)
    worst, before = 0.0, server.resident_bytes()
    for at in range(first, len(keys), step):
        fill(server, keys[at:at + step], random_text(step, VALUE_BYTES), ttl)
        after = server.resident_bytes()
        worst = max(worst, (after - before) / step - KEY_BYTES - VALUE_BYTES)
        before = after
    return worst, keys


def settled(server):
    """Resident memory once it no longer falls and no compaction runs."""
    seen, deadline = server.resident_bytes(), time.monotonic() + SETTLE_SECONDS
    while time.monotonic() < deadline:
        time.sleep(3)
        now = server.resident_bytes()
        if now >= seen and server.info("memory")["active_defrag_running"] == "0":
            return now
        seen = now
    return seen


def rewrite_half(server, keys):
    """Deletes a random half and writes it again with values of 8 to 64 bytes. All that is resident above an empty node is
    counted, so this row also pays for what is not the keys' (`empty` is taken off by the caller)."""
    chosen = set(random.sample(range(len(keys)), len(keys) // 2))
    # 8 to 64, the same for both servers.
    sizes = random.Random(1)
    load(server.port, (("DEL", keys[at]) for at in chosen))
    payload = (len(keys) - len(chosen)) * (KEY_BYTES + VALUE_BYTES)
    pool = os.urandom(32).hex()

    def writes():
        nonlocal payload
        for at in chosen:
            size = sizes.randint(8, 64)
            payload += KEY_BYTES + size
            yield "SET", keys[at], pool[:size]

    load(server.port, writes())
    return payload


def measure_keys(kind, names, scale):
    """Returns one server's figures by the name of their row. It skips the loads that no row in `names` needs."""
    first, step = int(1_000_000 * scale), int(100_000 * scale)
    figures = {}
    for row, ttl in (("key", None), ("key_ttl", 1_000_000)):
        rewrites = ttl is None and "rewrite_half" in names
        if not rewrites and not names & {row, f"{row}_mean"}:
            continue
        say(f"memory of {row}, {kind}")
        with fresh_primary(kind) as server:
            empty = server.resident_bytes()
            figures[row], keys = worst_step(server, first, step, ttl)
            figures[f"{row}_mean"] = (settled(server) - empty) / len(keys) - KEY_BYTES - VALUE_BYTES
            if rewrites:
                payload = rewrite_half(server, keys)
                figures["rewrite_half"] = (settled(server) - empty - payload) / len(keys)
    if "empty_node" in names:
        with fresh_primary(kind) as server:
            figures["empty_node"] = settled(server) / 2**20
    return figures


# name: target, unit
KEY_ROWS = {"key_mean": (22, "B"), "key_ttl_mean": (30, "B"), "key": (22, "B"), "key_ttl": (30, "B"),
            "rewrite_half": (30, "B"), "empty_node": (30, "MB")}


def keys_rows(kinds, names, scale):
    measured = {label: measure_keys(kind, names, scale) for label, kind in kinds.items()}
    for name, (target, unit) in KEY_ROWS.items():
        if name in names:
            yield row_of(name, unit, target, {label: figures[name] for label, figures in measured.items()})


def zset_commands(index):
    members = random_text(200, 12)
    return ["ZADD", f"z:{index:012}", *(part for member in members for part in (random.random(), member))]


def hash_commands(index, fields=50):
    values = random_text(fields, 16)
    return ["HSET", f"h:{index:012}", *(part for at, value in enumerate(values) for part in (f"field:{at:02}", value))]


def set_commands(index):
    return ["SADD", f"s:{index:012}", *random_text(200, 12)]


def list_commands(index):
    return ["RPUSH", f"l:{index:012}", *random_text(500, 16)]


# name: command that makes one, how many are made, elements each, payload bytes an element, target (None: the smallest peer's)
COLLECTIONS = {
    # The whole hash is the element here, so its payload includes the key's name.
    "hash_5": (lambda index: hash_commands(index, fields=5), 500_000, 1, 14 + 5 * (8 + 16), None),
    "zset_200": (zset_commands, 5_000, 200, 12 + 8, 36),
    "hash_50": (hash_commands, 20_000, 50, 8 + 16, None),
    "set_200": (set_commands, 5_000, 200, 12, None),
    "list_500": (list_commands, 2_000, 500, 16, None),
}


def collection_rows(kinds, names, scale):
    """Bytes an element above its payload, by resident memory of many collections; MEMORY USAGE of one beside."""
    for name, (command, count, elements, payload, target) in COLLECTIONS.items():
        if name not in names:
            continue
        say(f"memory of {name}")
        count = max(500, int(count * scale))
        found, usage = {}, {}
        for label, kind in kinds.items():
            with fresh_primary(kind) as server:
                before = server.resident_bytes()
                load(server.port, (command(index) for index in range(count)))
                found[label] = (server.resident_bytes() - before) / count / elements - payload
                usage[label] = server.call("MEMORY", "USAGE", command(0)[1], "SAMPLES", 0) / elements - payload
        yield row_of(name, "B", target, found, f"by MEMORY USAGE {usage[REDIS_7]:.1f} : {usage[OURS]:.1f}")


def rows(names, scale):
    names = set(names) & set(NAMES)
    if names:
        kinds = servers()
        yield from keys_rows(kinds, names, scale)
        yield from collection_rows(kinds, names, scale)


NAMES = [*KEY_ROWS, *COLLECTIONS]
