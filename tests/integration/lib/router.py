"""Clusters whose nodes have router ports, and clients of those."""

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

from . import admin, ports, resp
from .background import Background
from .case import Case
from .cluster import Cluster, covers
from .pages import open_pages
from .server import REDIS, Server
from .slots import slot_of
from .wait import until


def key_in(low, high, prefix="key"):
    """A key whose slot lies in that range."""
    return next(key for key in (f"{prefix}:{number}" for number in range(100000)) if low <= slot_of(key) <= high)


def plain_client(port, **options):
    """redis-py with RESP2. It repeats no command, because a retry would hide a broken connection."""
    return redis.Redis(port=port, protocol=2, retry=Retry(NoBackoff(), 0), **options)


def with_router_port(server):
    """Before its start: gives it server.router_port."""
    server.router_port = server.directives["router-port"] = ports.take()[0]
    return server


def routed_cluster(primaries, replicas, **directives):
    """A cluster, not yet started, of which every node of ours has a router port."""
    cluster = Cluster(primaries, replicas, **directives)
    for server in cluster.servers:
        if server.kind is not REDIS:
            with_router_port(server)
    return cluster


class RouterCase(Case):
    def routed(self, primaries=3, replicas=0, pages=False, **directives):
        """A formed routed_cluster(). With `pages`, its nodes serve metrics and probes."""
        cluster = routed_cluster(primaries, replicas, **directives)
        self._started.append(cluster)
        for server in cluster.servers:
            if server.kind is not REDIS:
                self.addCleanup(ports.give_back, server.router_port, 1)
            if pages:
                open_pages(server, self.addCleanup)
        self.addCleanup(cluster.remove)
        cluster.start().form()
        # A router sends nothing to a node without a link on the bus.
        until(lambda: all(b"disconnected" not in server.call("CLUSTER", "NODES") for server in cluster.servers), 30, "the bus links")
        return cluster

    def spare_port(self):
        port = ports.take()[0]
        self.addCleanup(ports.give_back, port, 1)
        return port

    def join(self, cluster, **directives):
        """A new primary without slots."""
        server = with_router_port(Server(**directives))
        cluster.servers.append(server)
        server.start().call("CLUSTER", "MEET", "127.0.0.1", cluster.servers[0].port)
        cluster.wait_healthy()
        return server

    def raw(self, server, **options):
        connection = resp.Connection(server.router_port, **options)
        self.addCleanup(connection.close)
        return connection

    def plain(self, server, **options):
        client = plain_client(server.router_port, socket_timeout=20, **options)
        self.addCleanup(client.close)
        return client


def move_slots(source, target, slots, name="move", bytes_per_second=0):
    """As the operator does it: it repeats an order that came before the last move was cleared away, or was rolled back."""
    def ordered(move):
        try:
            admin.migrate(source, target.node_id(), [(slot, slot) for slot in sorted(slots)], move, bytes_per_second)
        except admin.Refused as refusal:
            assert refusal.code == refusal.FAILED_PRECONDITION, refusal
            return False
        return True

    for attempt in range(100):
        until(lambda move=f"{name}-{attempt}": ordered(move), 10, f"{source} takes the order")
        progress = admin.finished(source, f"{name}-{attempt}")
        if progress["state"] != "STATE_ROLLED_BACK":
            break
    until(lambda: all(covers(myself(target).slots, slot) for slot in slots), 10, f"{target} has the slots: {progress}")


def myself(server):
    return next(node for node in server.cluster_nodes() if "myself" in node.flags)


class SlotShuttle(Background):
    """Moves slots to another primary and back, again and again."""

    def __init__(self, owner, other, slots):
        self.owner, self.other, self.slots = owner, other, slots
        other.call("CONFIG", "SET", "cluster-allow-replica-migration", "no")  # it stays a primary without slots
        super().__init__(owner, 1)

    def work(self, connection, client, turn):
        move_slots(self.owner, self.other, self.slots, f"there-{turn}")
        move_slots(self.other, self.owner, self.slots, f"back-{turn}")


class Units(Background):
    """Clients of one router port that count in transactions, in scripts and one by one, over all slots. Nothing may be
    refused, and nothing done twice."""

    SCRIPT = "return redis.call('INCR', KEYS[1])"

    def __init__(self, port, clients):
        self.port, self.seen = port, {}
        super().__init__(self, clients)

    def connect(self):
        return resp.Connection(self.port, timeout=30)

    def keys(self, client):
        return [f"units:{self.port}:{client}:{number}" for number in range(12)]

    def work(self, connection, client, turn):
        keys = self.keys(client)
        commands = [command for key in keys for command in (
            ("INCR", key), ("MULTI",), ("INCR", key), ("INCR", key), ("EXEC",), ("EVAL", self.SCRIPT, 1, key), ("INCR", key))]
        replies = connection.pipeline(commands)
        for number, key in enumerate(keys):
            now = self.seen.get(key, 0)
            got = replies[7 * number:7 * number + 7]
            if got != [now + 1, "OK", "QUEUED", "QUEUED", [now + 2, now + 3], now + 4, now + 5]:
                self.problems.append(f"{key} from {now}: {got}")
            self.seen[key] = now + 5
