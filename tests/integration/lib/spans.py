"""For tests of commands on keys of several primaries."""

import time
from typing import Any

from integration.lib.resp import Connection
from integration.lib.router import key_in
from integration.lib.server import Server
from integration.lib.wait import until

# Keys of the first, the second and the third of three primaries.
A, B, C = key_in(0, 5000, "a"), key_in(5500, 10900, "b"), key_in(11000, 16383, "c")
BESIDE_A = key_in(5001, 5400, "beside")


def transaction(client: Connection, *commands: tuple[object, ...]) -> object:
    """The reply of EXEC."""
    return client.pipeline([("MULTI",), *commands, ("EXEC",)])[-1]


def step(owner: Server, coordinator: str, name: str, lock: int, number: int, *commands: tuple[object, ...],
         detail: str = "", need: str = "KEEP") -> Any:
    """Sends a step of a tentative lock, which its coordinator does not know."""
    opening = ("MULTI", name, lock, number, need, coordinator, 0, int(time.time() * 1000), 0, detail)
    with owner.connect() as link:
        return link.pipeline([("CLUSTER", "ROUTER", "HELLO"), ("MULTI",), opening, *commands, ("EXEC",)])[-1]


def steps_at(server: Server) -> int:
    """A decider's questions count too."""
    return int(server.info("commandstats")["cmdstat_exec"].split(",")[0].removeprefix("calls="))


def counter(server: Server, name: str) -> int:
    return int(server.info("guccho")[name])


def wait_decided(servers: list[Server], seconds: float = 60) -> None:
    """Waits until no node has a transaction in doubt, or keeps a decision."""
    for server in servers:
        for name in ("transactions_in_doubt", "transaction_decisions"):
            until(lambda: counter(server, name) == 0, seconds, f"{name} is 0 at {server}")
