"""The time from the loss of a primary to the first write that a cluster client gets accepted in its slots."""

import time

from integration.lib.cluster import Cluster
from integration.lib.resp import Connection, ReplyError
from integration.lib.router import key_in

from .load import BenchmarkFailed

SLOTS = [0, 8000, 16000]  # one of each of three primaries
PAUSE_SECONDS = 0.005
REPLY_SECONDS = 0.05  # the client waits this long for a frozen node, so a figure can be too high by as much
GIVE_UP_SECONDS = 60


class Client:
    """The smallest cluster client. It asks the last known owner of a key, follows MOVED, and after a failure asks any node."""

    def __init__(self, ports: list[int]) -> None:
        self._ports, self._turn = ports, 0
        self._owner: int | None = None

    def try_write(self, key: str) -> bool:
        if self._owner is None:
            self._turn += 1
            self._owner = self._ports[self._turn % len(self._ports)]
        try:
            for _ in range(3):
                with Connection(self._owner, timeout=REPLY_SECONDS) as connection:
                    reply = connection.ask("SET", key, "value")
                if reply == "OK":
                    return True
                if not isinstance(reply, ReplyError) or not str(reply).startswith("MOVED"):
                    break
                self._owner = int(str(reply).rsplit(":", 1)[1])
        except (OSError, EOFError):
            pass
        self._owner = None
        return False


def outage_seconds(cluster: Cluster, turn: int, freeze: bool = False) -> float:
    """Kills or freezes one of three primaries, chosen by the turn. The cluster is whole again on return."""
    slot = SLOTS[turn % len(SLOTS)]
    key, old = key_in(max(0, slot - 100), slot + 100), cluster.owner_of(slot)
    client = Client([server.port for server in cluster.servers])

    def write() -> None:
        deadline = time.monotonic() + GIVE_UP_SECONDS
        while not client.try_write(key):
            if time.monotonic() > deadline:
                raise BenchmarkFailed(f"no write after {GIVE_UP_SECONDS} s\n{cluster.describe()}")
            time.sleep(PAUSE_SECONDS)

    write()
    cluster.wait_replicated()
    begin = time.monotonic()
    if freeze:
        old.freeze()
    else:
        old.kill()
    write()
    seconds = time.monotonic() - begin
    old.kill()
    old.restart()
    cluster.wait_healthy(GIVE_UP_SECONDS)
    return seconds
