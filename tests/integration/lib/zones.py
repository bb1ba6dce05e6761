"""Clusters over three zones."""

import collections

from .cluster import Cluster, slot_ranges
from .router import key_in
from .server import Server
from .wait import until

ZONES = "abc"
DIRECTIVE = "availability-zone"


def spread(cluster: Cluster, crowded: bool = False) -> Cluster:
    """Call it before the start. A shard's nodes get different zones. With `crowded`, the first zone has all primaries."""
    for index, server in enumerate(cluster.servers):
        ordinal, shard = divmod(index, cluster.primaries)
        beside_the_primaries = ZONES[1 + (shard + ordinal) % 2] if ordinal else ZONES[0]
        server.directives[DIRECTIVE] = beside_the_primaries if crowded else ZONES[(shard + ordinal) % 3]
    return cluster


def in_zone(cluster: Cluster, zone: str) -> list[Server]:
    return [server for server in cluster.servers if server.directives.get(DIRECTIVE) == zone]


def voters_are_spread(servers: list[Server]) -> bool:
    """The nodes agree on an odd number of chosen voters, and no zone has half of them."""
    infos = {server: server.info("guccho") for server in servers}
    seats = collections.Counter(server.directives[DIRECTIVE] for server, info in infos.items() if info["voter"] == "1")
    agreed = {(info["voters_rule"], int(info["electorate_size"])) for info in infos.values()} == {("chosen", seats.total())}
    return agreed and seats.total() % 2 == 1 and 2 * max(seats.values()) < seats.total()


def wait_chosen(cluster: Cluster, seconds: float = 60) -> None:
    until(lambda: voters_are_spread(cluster.living()), seconds, "the voters are spread over the zones")


def shard_keys(cluster: Cluster) -> list[str]:
    return [key_in(first, last) for first, last in slot_ranges(cluster.primaries)]


def wait_served(servers: list[Server], keys: list[str], seconds: float = 30) -> None:
    """Waits until one of the servers has taken a write for each key."""
    for key in keys:
        until(lambda key=key: any(isinstance(server.ask("INCR", key), int) for server in servers), seconds, f"{key} is served")
