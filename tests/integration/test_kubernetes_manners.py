"""What a node does so that Kubernetes may stop it, count on its readiness, and give its address to somebody else."""

import select
import signal
import threading
import time

from integration.lib import ports, resp
from integration.lib.balancer import ready_ones
from integration.lib.cluster import Cluster
from integration.lib.marks import slow
from integration.lib.pages import open_pages, readiness
from integration.lib.resp import ReplyError, encode
from integration.lib.router import RouterCase, key_in
from integration.lib.server import KINDS, Server
from integration.lib.wait import hold, until

EMPTY = "owns no slots and follows nobody"


class Manners(RouterCase):
    def probed(self, primaries, replicas, **directives):
        """As routed(), with probes."""
        cluster = Cluster(primaries, replicas, **directives)
        self._started.append(cluster)
        for server in cluster.servers:
            open_pages(server, self.addCleanup)
            server.router_port = ports.take()[0]
            server.directives["router-port"] = server.router_port
            self.addCleanup(ports.give_back, server.router_port, 1)
        self.addCleanup(cluster.remove)
        return cluster.start()


class Readiness(Manners):
    def test_a_cluster_is_formed_step_by_step(self):
        cluster = self.probed(2, 0)
        first, second = cluster.servers
        until(lambda: readiness(first) == "not in a cluster yet", 10, f"{first} says that it is alone")
        first.call("CLUSTER", "MEET", "127.0.0.1", second.port)
        for server in cluster.servers:
            until(lambda: readiness(server) == EMPTY, 10, f"{server} knows another node")
        first.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        until(lambda: readiness(first) == "ok", 10, "the primary is ready")
        # It is to be the shard's replica: until it has the data, the primary must not be taken away.
        hold(lambda: readiness(second) == EMPTY, 0.5, "the other one is not ready")
        until(lambda: second.call("CLUSTER", "REPLICATE", first.node_id()) == "OK", 10, "it follows")
        until(lambda: readiness(second) == "ok", 10, "the replica is ready")
        self.assertEqual(second.info("replication")["master_link_status"], "up")

    def test_a_forgotten_replica_is_not_ready(self):
        primary, replica = self.probed(1, 1, cluster_node_timeout=60000).form().servers
        until(lambda: readiness(replica) == "ok", 10, "the replica is ready")
        primary.call("CLUSTER", "FORGET", replica.node_id())
        until(lambda: readiness(replica) == "was removed from its cluster", 10, "it leaves the Service")

    @slow
    def test_through_a_hand_over_and_a_failover(self):
        cluster = self.probed(3, 1).form()
        primary, replica = cluster.servers[0], cluster.servers[3]
        self.assertEqual([readiness(server) for server in cluster.servers], ["ok"] * 6)
        replica.call("CLUSTER", "FAILOVER")
        cluster.wait_failover(0, primary)
        for server in (primary, replica):
            until(lambda: readiness(server) == "ok", 10, f"{server} is ready in its new role")
        cluster.wait_healthy()
        primary.call("CONFIG", "SET", "cluster-replica-no-failover", "yes")  # until somebody has looked
        replica.kill()
        # It may be the last copy, but has no primary to be in sync with.
        until(lambda: readiness(primary) == "replica is not synced with its primary", 10, "its primary is gone")
        primary.call("CONFIG", "SET", "cluster-replica-no-failover", "no")
        until(lambda: readiness(primary) == "ok", 20, "it took over")


class Service:
    """What a Service of Kubernetes does: new connections go to the nodes that were ready a moment ago."""

    PERIOD = 0.2

    def __init__(self, servers):
        self._servers, self._ready, self._next = servers, list(servers), 0
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._watch)
        self._thread.start()

    def _watch(self):
        while not self._stop.wait(self.PERIOD):
            self._ready = ready_ones(self._servers)

    def connect(self):
        self._next += 1
        return resp.Connection(self._ready[self._next % len(self._ready)].router_port)

    def close(self):
        self._stop.set()
        self._thread.join()


class PooledClient:
    """Counts keys up as an application with a pool of connections does: before it uses a connection it looks whether
    the server closed it."""

    def __init__(self, service, name, pause):
        self._service, self._keys, self._pause = service, [f"{name}:{number}" for number in range(50)], pause
        self.done, self.reconnects, self.problems = 0, 0, []
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run)
        self._thread.start()

    def _run(self):
        connection = self._service.connect()
        while not self._stop.is_set():
            expected, key = self.done // len(self._keys) + 1, self._keys[self.done % len(self._keys)]
            try:
                if select.select([connection._socket], [], [], 0)[0]:
                    connection.close()
                    connection = self._service.connect()
                    self.reconnects += 1
                got = connection.ask("INCR", key)
            except (OSError, EOFError) as error:
                got = repr(error)
            if got != expected:
                self.problems.append(f"{key}: {got} instead of {expected}")
                break
            self.done += 1
            time.sleep(self._pause)
        connection.close()

    def stop(self):
        self._stop.set()
        self._thread.join()


class Stop(Manners):
    LINGER = 4

    @slow
    def test_clients_behind_a_service_see_no_error(self):
        cluster = self.probed(3, 1, shutdown_linger=self.LINGER, io_threads=2).form()
        primary, replica = cluster.servers[0], cluster.servers[3]
        service = Service(cluster.servers)
        self.addCleanup(service.close)
        pauses = [0, 0, 0.01, 0.01, 0.3, 0.3]
        clients = [PooledClient(service, f"client{number}", pause) for number, pause in enumerate(pauses)]
        for client in clients:
            self.addCleanup(client.stop)
        idle, waiting = self.raw(primary), self.raw(primary)
        idle.call("PING")
        until(lambda: min(client.done for client in clients) > 3, 20, "the clients are at work")

        begin = time.monotonic()
        primary.process.send_signal(signal.SIGTERM)
        until(lambda: readiness(primary) == "stopping", 2, "it says that it is not ready")
        until(lambda: replica.role() == "master", self.LINGER, "its role is handed over at once")
        # Whoever comes all the same is served: by MOVED on the cluster port, by forwarding on the router port.
        key = key_in(0, 5000)
        until(lambda: str(primary.ask("SET", key, 1)).startswith("MOVED"), self.LINGER, "it names the new primary")
        self.assertEqual(waiting.call("SET", key, 1), "OK")
        with primary.connect() as reader:
            reader.call("READONLY")
            until(lambda: reader.ask("GET", key) == b"1", self.LINGER, "it serves reads as a replica")
        # An operator may not know yet that it stops.
        self.assertRegex(str(primary.ask("CLUSTER", "FAILOVER")), "stopping and takes no primary's role")
        self.assertLess(time.monotonic() - begin, self.LINGER / 2, "too slow to say more")
        self.assertEqual(idle.call("PING"), "PONG")
        self.assertEqual(idle.read_to_end(), b"")
        self.assertGreaterEqual(time.monotonic() - begin, self.LINGER / 2)
        self.assertTrue(primary.alive())
        until(lambda: not primary.alive(), self.LINGER + 10, "it ends")
        self.assertEqual(primary.process.returncode, 0)
        self.assertGreaterEqual(time.monotonic() - begin, self.LINGER)

        done = [client.done for client in clients]
        until(lambda: all(client.done > before or client.problems for client, before in zip(clients, done, strict=False)), 10,
              "they go on")
        for client in clients:
            client.stop()
        self.assertEqual([client.problems for client in clients], [[]] * len(clients))
        self.assertGreater(sum(client.reconnects for client in clients), 0)

    @slow
    def test_the_role_goes_to_a_replica_that_stays(self):
        for stopping, staying in ((1, 2), (2, 1)):
            with self.subTest(stopping=stopping):
                cluster = self.probed(1, 2, shutdown_linger=20).form()
                cluster.wait_healthy()
                cluster.servers[stopping].process.send_signal(signal.SIGTERM)
                until(lambda: readiness(cluster.servers[stopping]) == "stopping", 5, "a replica stops")
                cluster.servers[0].process.send_signal(signal.SIGTERM)
                until(lambda: cluster.servers[staying].role() == "master", 5, "the other one is the primary")
                self.assertTrue(cluster.servers[0].alive())

    def test_clients_that_wait_at_another_node(self):
        cluster = self.probed(2, 0, shutdown_linger=2).form()
        first, second = cluster.servers
        key = key_in(9000, 16383)
        ends, endless, served = self.raw(first), self.raw(first), self.raw(first)
        ends.send(encode("BLPOP", key, 600))
        endless.send(encode("BLMPOP", 0, 1, key, "LEFT"))
        served.send(encode("BRPOP", key + "{" + key + "}", 600))
        until(lambda: int(second.info("clients")["blocked_clients"]) == 3, 10, "they wait at the other node")
        first.process.send_signal(signal.SIGTERM)
        until(lambda: readiness(first) == "stopping", 2, "it stops")
        second.call("RPUSH", key + "{" + key + "}", "element")
        self.assertEqual(served.read()[1], b"element")
        # As at its timeout; the other one has none and takes no nothing for an answer.
        self.assertIsNone(ends.read())
        self.assertEqual(endless.read_to_end(), b"")
        self.assertTrue(first.alive())
        self.assertEqual(int(second.info("clients")["blocked_clients"]), 0)
        self.assertEqual(second.call("RPUSH", key, 1), 1)
        hold(lambda: second.call("LLEN", key) == 1, 0.5, "nobody takes what comes later")

    def test_it_can_be_taken_back_and_cut_short(self):
        node = self.probed(1, 0, shutdown_linger=60).form().servers[0]
        node.process.send_signal(signal.SIGTERM)
        until(lambda: readiness(node) == "stopping", 5, "it stops")
        self.assertEqual(node.call("SET", "key", 1), "OK")
        self.assertEqual(node.call("SHUTDOWN", "ABORT"), "OK")
        until(lambda: readiness(node) == "ok", 5, "it does not stop any more")
        node.process.send_signal(signal.SIGTERM)
        until(lambda: readiness(node) == "stopping", 5, "it stops again")
        with node.connect() as client:
            client.send(encode("SHUTDOWN", "NOW"))
            until(lambda: not node.alive(), 5, "it ends at once")
        self.assertEqual(node.process.returncode, 0)


class ReusedAddress(Manners):
    """A node of another cluster, with the same password, answers at an address that this cluster still knows."""

    PASSWORD = {"requirepass": "secret", "masterauth": "secret"}

    def stranger(self, port, kind):
        """Alone with all slots and a key. Its bus is elsewhere: there the IDs of who answers are compared anyway, sooner or
        later."""
        bus = ports.take()[0]
        self.addCleanup(ports.give_back, bus, 1)
        stranger = Server(KINDS[kind], port=port, cluster_port=bus, **self.PASSWORD)
        self._started.append(stranger)
        self.addCleanup(stranger.remove)
        stranger.start()
        self.tell(stranger, "CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        until(lambda: self.tell(stranger, "SET", "foreign", 1) == "OK", 10, f"{stranger} serves")
        return stranger

    @staticmethod
    def tell(server, *command):
        with server.connect() as connection:
            connection.call("AUTH", "secret")
            return connection.ask(*command)

    def cluster_with_password(self, primaries, replicas, **directives):
        """Formed without the password, which clients of the library do not know."""
        cluster = self.probed(primaries, replicas, **directives).form()
        for server in cluster.servers:
            server.call("CONFIG", "SET", "masterauth", "secret", "requirepass", "secret")
            server.directives.update(self.PASSWORD)
        return cluster

    @slow
    def test_a_replica_takes_no_data_from_it(self):
        for kind in ("guccho", "redis"):
            with self.subTest(kind):
                primary, replica = self.cluster_with_password(1, 1, cluster_allow_reads_when_down="yes").servers
                self.tell(primary, "SET", "ours", 1)
                until(lambda: self.tell(replica, "DBSIZE") == 1, 10, "the replica has it")
                primary.kill()
                stranger = self.stranger(primary.port, kind)
                until(lambda: "another node answers there" in replica.log(), 10, "the replica notices")
                hold(lambda: self.tell(replica, "DBSIZE") == 1, 2, "the replica keeps what it has")
                with replica.connect() as client:
                    client.call("AUTH", "secret")
                    client.call("READONLY")
                    self.assertEqual([client.call("GET", "ours"), client.call("GET", "foreign")], [b"1", None])
                self.assertIn(b"connected_slaves:0", self.tell(stranger, "INFO", "replication"))

    @slow
    def test_the_router_writes_nothing_to_it(self):
        for kind in ("guccho", "redis"):
            with self.subTest(kind):
                # Long enough that nobody takes the dead node for failed before the test is over.
                cluster = self.cluster_with_password(2, 0, cluster_node_timeout=60_000, router_max_wait=2000)
                # The one with the lowest ID is the first of the voters, and serves when the other is gone.
                first, second = sorted(cluster.servers, key=lambda server: self.tell(server, "CLUSTER", "MYID"))
                until(lambda: "Voter list version 1" in first.log(), 10, "they agree who votes")
                key = key_in(0, 5000) if second == cluster.servers[0] else key_in(9000, 16383)
                client = self.raw(first)
                client.call("AUTH", "secret")
                self.assertEqual(client.call("SET", key, 1), "OK")
                second.kill()
                stranger = self.stranger(second.port, kind)
                answer = client.ask("SET", key, 2)
                self.assertIsInstance(answer, ReplyError)
                self.assertTrue(str(answer).startswith("CLUSTERDOWN"), answer)
                self.assertEqual(self.tell(stranger, "DBSIZE"), 1)
                self.assertIn("another one answers there", first.log())
                # Once the right one is back there, its clients are served.
                stranger.kill()
                second.start(wait=False)
                until(lambda: client.ask("GET", key) is None, 20, "the right node is asked again")
