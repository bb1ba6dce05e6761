"""A replica by hand that asks for a full sync, and then reads nothing."""

from .resp import Connection
from .wait import until


def begin_full_sync(replica: Connection, *options: str) -> None:
    """`options` are those of REPLCONF. Just after its start, a node answers PING and still asks replicas to try again."""
    replica.call("REPLCONF", *options)
    until(lambda: replica.call("PSYNC", "?", -1), 20, "the node begins a full sync")
