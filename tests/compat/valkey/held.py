"""All that a server holds, in a form in which Valkey's and ours can be compared."""

from pathlib import Path

from integration.lib.cluster import offset
from integration.lib.data import Writer
from integration.lib.wait import Timeout, until


def held_by(server):
    held = Writer.held_by(server, read_counts=False)
    with server.connect() as connection:
        connection.call("READONLY")
        facts = iter(connection.pipeline([(fact, key) for key in held for fact in ("TYPE", "PEXPIRETIME")]))
        for key, value in held.items():
            kind, expiry = next(facts), next(facts)
            held[key] = kind, expiry, comparable(connection, key, kind, value)
        held["functions"] = sorted(library[-1] for library in connection.call("FUNCTION", "LIST", "WITHCODE"))
    return held


def comparable(connection, key, kind, value):
    if kind == "string" and value.startswith(b"HYLL"):
        return value[:8] + value[16:]  # without the cached count
    if kind == "stream":  # Valkey does not replicate that a consumer has read a pending entry again
        value[2] = [[entry[:2] for entry in pending] for pending in value[2]]
    if kind == "hash" and value:
        expiries = connection.call("HPEXPIRETIME", key, "FIELDS", len(value), *value)
        return dict(zip(value, zip(value.values(), expiries, strict=True), strict=True))
    return value


def kill_without_data(server):
    """A Valkey replica keeps the file of its last full sync, and would go on from it."""
    server.kill()
    Path(server.directory, "dump.rdb").unlink(missing_ok=True)


def expect_same_data(primary, replica):
    """Fields may expire between the two looks, so it looks again."""
    until(lambda: replica.call("ROLE")[3] == b"connected" and offset(primary) == offset(replica), 30, f"{replica} is level")
    differences = {}

    def same():
        nonlocal differences
        wanted, held = held_by(primary), held_by(replica)
        differences = {key: (wanted.get(key), held.get(key)) for key in wanted | held if wanted.get(key) != held.get(key)}
        return not differences

    try:
        until(same, 5, "the same data")
    except Timeout as timeout:
        raise AssertionError(f"{primary} and its replica {replica} differ: {differences}") from timeout
