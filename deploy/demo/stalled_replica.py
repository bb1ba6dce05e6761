"""A replica stalls and then its primary is killed, while clients count on the router ports of the other nodes."""

import os
import signal
import threading
import time
from collections.abc import Callable

from all_at_once import HEAL_SECONDS, Client, World

COUNT_SECONDS, STALL_SECONDS = 1.0, 0.4
COUNTERS = 20  # of each client, so that all shards have some


def stall_and_kill(world: World, tell: Callable[[str], None]) -> list[str]:
    """Returns the promises that were broken."""
    nodes = world.status()[1]
    primary = next(node for node in nodes if node.role == "primary")
    shard = primary.place.partition("-")[0]
    replica = next(node for node in nodes if node is not primary and node.place.partition("-")[0] == shard)
    counts: dict[str, int] = {}
    wrong: list[bytes] = []
    stop = threading.Event()

    def count(host: str, port: int) -> None:
        client = Client(host, port)
        while not stop.is_set():
            for key in (f"counter:{port}:{number}" for number in range(COUNTERS)):
                counts[key] = counts.get(key, 0) + 1
                if (reply := client.ask(f"INCR {key}")) != b":%d" % counts[key]:
                    return wrong.append(reply)

    clients = [threading.Thread(target=count, args=(node.host, node.router_port), daemon=True)
               for node in nodes if node not in (primary, replica)]
    for client in clients:
        client.start()
    time.sleep(COUNT_SECONDS)
    tell(f"SIGSTOP to replica {replica.place}: the writes of its shard wait")
    os.kill(replica.pid, signal.SIGSTOP)
    time.sleep(STALL_SECONDS)
    os.kill(primary.pid, signal.SIGKILL)
    os.kill(replica.pid, signal.SIGCONT)
    tell(f"SIGKILL to its primary {primary.place}, and SIGCONT to the replica")
    healed = world.wait_ready(HEAL_SECONDS)
    time.sleep(COUNT_SECONDS)
    stop.set()
    for client in clients:
        client.join()
    reader = Client(replica.host, replica.router_port)
    differing = sum(reader.ask(f"INCRBY {key} 0") != b":%d" % value for key, value in counts.items())
    tell(f"{sum(counts.values()):,} INCRs: {len(wrong)} errors or wrong replies, "
         f"{differing} counters with a lost or repeated write")
    problems = [f"a client got {reply!r}" for reply in wrong]
    problems += [f"{differing} counters are wrong"] if differing else []
    return problems + ([] if healed else ["the cluster did not heal after the kill"])
