"""What the table of promises needs to know about a feature. docs/internals/promises.md explains the table."""

import random
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from integration.lib.resp import Connection, ReplyError

MIB = 1 << 20
SPREAD = 6  # so many keys of a workload reach each of three shards
NOISE = random.Random(1).randbytes(8 * MIB)

Command = Sequence[object]
Connect = Callable[..., Connection]


def run_unit(connection: Connection, *commands: Command) -> Any:
    """Runs one command, or several as a transaction. Raises the refusal, and fails if only a part was refused."""
    if len(commands) == 1:
        return connection.call(*commands[0])
    replies = connection.pipeline([("MULTI",), *commands, ("EXEC",)])
    for reply in replies:
        if isinstance(reply, ReplyError):
            assert isinstance(replies[-1], ReplyError), f"a transaction ran without one of its commands: {replies}"
            raise reply
    assert not any(isinstance(reply, ReplyError) for reply in replies[-1]), f"a transaction is half done: {replies[-1]}"
    return replies[-1]


def expect(seen: object, wanted: object) -> None:
    assert seen == wanted, f"saw {str(seen)[-300:]}, and not {str(wanted)[-300:]}"


def elements(count: int, size: int) -> Iterator[bytes]:
    """Distinct values that no compression shortens."""
    return (NOISE[at:at + size] for at in range(count))


class Workload:
    """Its data depends only on `done`. So an ordeal can take the data back in time, and can tell whether a step ran."""

    groups: tuple[str, ...] = ()  # of the command table
    value_type = ""  # a folder of node/types
    # Each node holds all of such a state, and no flush or copy of keys concerns it. Its steps may be repeated.
    belongs_to_cluster = False
    is_released = True  # A shard with a replica of the last release refuses a type that this release lacks.

    def __init__(self) -> None:
        self.name = type(self).__name__
        self.done = 0  # steps

    def key(self, number: object) -> str:
        return f"{self.name}:{number}"

    def definitions(self) -> list[Command]:
        """An empty cluster gets these first."""
        return []

    def step(self, number: int) -> list[Command]:
        """It must be whole or absent. Several commands run as a transaction."""
        return []

    def verify(self, connection: Connection) -> None:
        """Reads all data of the steps that are done."""

    # A feature that lives in a connection keeps that connection through an ordeal.

    def open_session(self, connect: Connect) -> Connection | None:
        return None

    def use_session(self, session: Connection, other: Connection) -> None:
        """Uses the feature once, with another client's help."""

    # For the ordeal of a full node.

    def bulk(self) -> list[Command]:
        """Makes the large data that the heavy reads need, in the key "bulk" or in keys that begin so."""
        return []

    def heavy_reads(self) -> list[Command]:
        """Each must give the same reply every time."""
        return []

    def heavy_write(self, key: str) -> list[Command]:
        """Makes this key. Several commands run as a transaction."""
        return []
