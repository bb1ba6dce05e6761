"""Shards with in-sync replicas."""

from .cluster import FORM_SECONDS, Cluster
from .server import Server
from .wait import until


def copies(primary: Server) -> int:
    return int(primary.info("guccho")["acknowledge_copies"])


def wait_members(cluster: Cluster, seconds: float = FORM_SECONDS) -> None:
    """Until each replica is a member, and knows it."""
    def complete() -> bool:
        return all(copies(primary) == 1 + len(replicas) and all(r.info("guccho")["acknowledge_member"] == "1" for r in replicas)
                   for primary in cluster.current_primaries() for replicas in [cluster.replicas_of(primary)])
    cluster.wait_healthy(seconds)
    until(complete, seconds, "all replicas are members")
