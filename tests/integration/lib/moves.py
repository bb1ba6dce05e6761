"""Moves of slots by CLUSTER MIGRATESLOTS, for tests."""

from typing import Any

from integration.lib.server import Server
from integration.lib.wait import until

ENDED = ("success", "failed", "cancelled")


def begin(source: Server, target: Server, first: int, last: int) -> None:
    source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", first, last, "NODE", target.node_id())


def listed(server: Server) -> list[dict[str, Any]]:
    """The entries of CLUSTER GETSLOTMIGRATIONS, the newest first."""
    entries = [[word.decode() if isinstance(word, bytes) else word for word in entry]
               for entry in server.call("CLUSTER", "GETSLOTMIGRATIONS")]
    return [dict(zip(entry[::2], entry[1::2], strict=True)) for entry in entries]


def ended(server: Server, seconds: float = 120) -> dict[str, Any]:
    """The newest entry, once it has ended."""
    until(lambda: listed(server)[0]["state"] in ENDED, seconds, f"the move of {server} ends")
    return listed(server)[0]


def move(source: Server, target: Server, first: int, last: int) -> None:
    begin(source, target, first, last)
    end = ended(source)
    assert end["state"] == "success", end
