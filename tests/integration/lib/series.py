"""Reads replies of the TS commands in RESP2."""

from typing import Any


def samples_of(rows: list[Any]) -> list[tuple[int, float]]:
    return [(time, float(value)) for time, value in rows]


def info_of(client: Any, key: str) -> dict[str, Any]:
    """Without what depends on the chunks."""
    reply = client.call("TS.INFO", key)
    return {name: value for name, value in zip(reply[::2], reply[1::2], strict=True) if name not in {"memoryUsage", "chunkCount"}}
