"""A client of the cluster port, as cluster-aware libraries are: it learns who has which slot from refusals and follows them."""

import time

from integration.lib import resp
from integration.lib.slots import slot_of

from .dialer import Address, Dialer

PATIENCE = 10.0  # seconds for one command, with all redirections
TRY_AGAIN = 0.01


class ClusterClient:
    """A command that was cut off is sent again, so that it must be one that may take effect twice."""

    def __init__(self, first: Address, dial: Dialer) -> None:
        """first: any node, or a Service before all of them."""
        self._first, self._dial = first, dial
        self._owners: dict[int, Address] = {}
        self._connections: dict[Address, resp.Connection] = {}

    def __enter__(self) -> ClusterClient:
        return self

    def __exit__(self, *_: object) -> None:
        for connection in self._connections.values():
            connection.close()

    def call(self, command: str, key: str, *arguments: object) -> object:
        """The reply. Every error but MOVED, ASK and TRYAGAIN is raised."""
        slot, deadline = slot_of(key), time.monotonic() + PATIENCE
        asked: Address | None = None
        while True:
            address = asked or self._owners.get(slot, self._first)
            try:
                connection = self._connection(address)
                if asked:
                    connection.call("ASKING")
                return connection.call(command, key, *arguments)
            except resp.ReplyError as refusal:
                if time.monotonic() > deadline:
                    raise
                asked = self._follow(slot, refusal)
            except (OSError, EOFError):
                self._leave(address)
                asked = None
                if time.monotonic() > deadline:
                    raise

    def _follow(self, slot: int, refusal: resp.ReplyError) -> Address | None:
        """Where to ask this time only, if it says so."""
        kind, _, rest = str(refusal).partition(" ")
        if kind == "TRYAGAIN":
            time.sleep(TRY_AGAIN)
            return None
        if kind not in ("MOVED", "ASK"):
            raise refusal
        host, _, port = rest.split()[1].rpartition(":")
        if kind == "ASK":
            return host, int(port)
        self._owners[slot] = (host, int(port))
        return None

    def _connection(self, address: Address) -> resp.Connection:
        if address not in self._connections:
            self._connections[address] = self._dial(address, PATIENCE)
        return self._connections[address]

    def _leave(self, address: Address) -> None:
        """It ended, or is not reached. Others know who has its slots."""
        if connection := self._connections.pop(address, None):
            connection.close()
        self._owners = {slot: owner for slot, owner in self._owners.items() if owner != address}
