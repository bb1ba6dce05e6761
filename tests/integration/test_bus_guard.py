"""Where clients need a password, the bus hears only nodes that prove it or the bus's secret, and those that were admitted."""

import os
import select
import socket
import subprocess
import threading
from pathlib import Path

from integration.lib import ports
from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.router import RouterCase
from integration.lib.server import GUCCHO, REDIS
from integration.lib.wait import hold, until

PASSWORD = "a-long-password"


def protection(server):
    return server.info("guccho")["bus_protection"]


def wait_protection(servers, wanted):
    until(lambda: {protection(server) for server in servers} == {wanted}, 20, f"the bus is {wanted}")


def meet(caller, called):
    caller.call("CLUSTER", "MEET", "127.0.0.1", called.port)


def lists(server, other):
    return other.node_id() in {node.id for node in server.cluster_nodes()}


def hears(server, other):
    """Whether `other` has answered `server` on the bus."""
    return any(node.id == other.node_id() and node.line.split()[5] != "0" and not node.flags & {"fail", "fail?"}
               for node in server.cluster_nodes())


def secret_of(server):
    lines = Path(server.directory, "nodes.conf.settings").read_text().splitlines()
    return [line.split()[-1] for line in lines if '"bus secret"' in line][-1]


def wait_one_secret(servers):
    return until(lambda: len(found := {secret_of(server) for server in servers}) == 1 and found, 20, "one secret").pop()


class Tap:
    """Passes connections on to a port, and keeps all their bytes."""

    def __init__(self, port):
        self.seen, self._target = bytearray(), port
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port, self.close = self._listener.getsockname()[1], self._listener.close
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self):
        try:
            while True:
                threading.Thread(target=self._pass_on, args=(self._listener.accept()[0],), daemon=True).start()
        except OSError:
            pass

    def _pass_on(self, client):
        try:
            with client, socket.create_connection(("127.0.0.1", self._target)) as server:
                while data := (source := select.select([client, server], [], [])[0][0]).recv(1 << 16):
                    self.seen += data
                    (server if source is client else client).sendall(data)
        except OSError:
            pass


class Guarded(RouterCase):
    def logged_in(self, server):
        client = self.raw(server)
        client.call("AUTH", server.password)
        return client

    def expect_no_message(self, publisher, stranger):
        with stranger.connect() as subscriber:
            subscriber.call("SUBSCRIBE", "codes")
            hold(lambda: publisher.call("PUBLISH", "codes", 123456) == 0 and not subscriber.has_input(0), 1, "no message")


class Strangers(Guarded):
    def test_a_node_without_the_password_does_not_join(self):
        member = self.routed(1, password=PASSWORD).servers[0]
        for stranger, warned, reason in ((self.server(), None, "BusProofFailed"),
                                         (self.server(password="wrong"), None, "BusProofFailed"),
                                         (self.server(REDIS, password=PASSWORD), member, "BusNeedsProof")):
            meet(stranger, member)
            until(lambda log=(warned or stranger).log, word=reason: word in log(), 20, f"a log says {reason}")
            self.assertEqual(len(member.cluster_nodes()), 1)
            self.assertFalse(lists(stranger, member))
        self.assertEqual(protection(member), "secret")

    def test_only_the_password_of_an_administrator_opens_the_bus(self):
        member = self.server(password=PASSWORD, user=["app on >app ~* &* +@all -@admin", "ops on >one >two +cluster"])
        stranger = self.server(masteruser="app", masterauth="app")
        meet(stranger, member)
        until(lambda: "BusProofFailed" in stranger.log(), 20, "it is refused")
        welcome = self.server(masteruser="ops", masterauth="two")
        meet(welcome, member)
        until(lambda: hears(member, welcome), 20, "it joins")
        self.assertFalse(lists(member, stranger))

    def test_no_secret_and_no_message_crosses_the_bus_in_plain_text(self):
        taps = []
        for port in ports.take(2):
            taps.append(Tap(port + 10000))
            self.addCleanup(taps[-1].close)
            self.server(port=port, password=PASSWORD, cluster_announce_bus_port=taps[-1].port)
        first, second = self._started
        first.call("CLUSTER", "MEET", "127.0.0.1", second.port, taps[1].port)
        secret = until(lambda: protection(first) == "secret" and wait_one_secret([first, second]), 20, "they have met")
        with second.connect() as subscriber:
            subscriber.call("SUBSCRIBE", "codes")
            until(lambda: first.call("PUBLISH", "codes", "one-time code") == 0 and subscriber.has_input(0.1), 20, "a message")
        seen = bytes(taps[0].seen + taps[1].seen)
        self.assertIn(b"RCmb", seen)
        for text in (secret, PASSWORD, first.call("ACL", "GETUSER", "default")[3][0].decode(), "one-time code"):
            self.assertNotIn(text.encode(), seen)


class Members(Guarded):
    def test_redis_cli_creates_a_cluster(self):
        servers = [self.server(requirepass=PASSWORD) for _ in range(3)]
        subprocess.run(["redis-cli", "--cluster", "create", *(f"127.0.0.1:{each.port}" for each in servers), "--cluster-yes"],
                       env=os.environ | {"REDISCLI_AUTH": PASSWORD}, check=True, capture_output=True, timeout=60)
        for server in servers:
            server.password = PASSWORD
        wait_protection(servers, "secret")
        wait_one_secret(servers)

    def change_password_beside_a_node(self, cluster, leave, come_back):
        first, *_, away = cluster.servers
        leave(away)
        client = self.logged_in(first) if first.password else self.raw(first)
        self.assertEqual(client.call("CONFIG", "SET", "requirepass", "second"), "OK")
        for server in cluster.servers:
            server.password = "second"
        come_back(away)
        until(lambda: self.raw(away).ask("AUTH", "second") == "OK", 20, "it has the new password")
        cluster.wait_healthy()
        wait_protection(cluster.servers, "secret")
        self.assertEqual(self.logged_in(away).call("MSET", "a", 1, "b", 1), "OK")

    def test_a_node_that_was_down_during_a_change_of_the_password_returns(self):
        cluster = self.routed(2, 1, password=PASSWORD)
        wait_one_secret(cluster.servers)
        self.change_password_beside_a_node(cluster, lambda node: node.kill(), lambda node: node.restart(wait=False))

    @slow
    def test_a_node_that_was_frozen_when_the_first_password_came_returns(self):
        self.change_password_beside_a_node(self.routed(2, 1), lambda node: node.freeze(), lambda node: node.thaw())

    def test_a_renewal_shuts_out_whoever_has_only_the_old_secret(self):
        cluster = self.routed(3, password=PASSWORD)
        first, second, former = cluster.servers
        old = wait_one_secret(cluster.servers)
        former.call("CLUSTER", "SAVECONFIG")
        former.kill()
        self.logged_in(first).call("CONFIG", "SET", "requirepass", "second")
        first.password = second.password = "second"
        first.call("CLUSTER", "RENEWSECRET")
        until(lambda: wait_one_secret([first, second]) != old, 20, "both have a new secret")
        former.restart()
        until(lambda: "BusProofFailed" in former.log(), 20, "it is refused")
        self.assertTrue(hears(first, second))
        former.call("CONFIG", "SET", "requirepass", "second", "masterauth", "second")
        former.password = "second"
        cluster.wait_healthy()

    def test_a_node_that_is_reset_keeps_no_secret(self):
        first, second = (self.server(password=PASSWORD) for _ in range(2))
        meet(first, second)
        until(lambda: wait_one_secret([first, second]), 20, "they have met")
        first.kill()
        second.call("CLUSTER", "RESET")
        until(lambda: "secret" not in Path(second.directory, "nodes.conf.settings").read_text(), 20, "the secret is gone")


class OtherServers(Guarded):
    @slow
    def test_an_administrator_admits_each_one(self):
        admitted, gossiped = self.cluster(2, 0, kinds=[REDIS] * 2, password=PASSWORD).servers
        ours, later = (self.server(GUCCHO, password=PASSWORD) for _ in range(2))
        meet(ours, admitted)
        until(lambda: f"ignores node {gossiped.node_id()}" in ours.log() and hears(ours, admitted), 20, "one is heard")
        self.assertEqual(protection(ours), "open")
        self.expect_no_message(ours, gossiped)
        self.assertEqual(ours.cluster_info()["cluster_slots_assigned"], "8192")

        meet(ours, gossiped)
        meet(later, ours)
        ours.terminate()
        ours.restart()
        for server in (ours, later):
            until(lambda at=server: at.cluster_info()["cluster_state"] == "ok", 20, f"{server} hears both")
        with gossiped.connect() as subscriber:
            subscriber.send(encode("SUBSCRIBE", "codes"))
            subscriber.read()
            until(lambda: later.call("PUBLISH", "codes", 1) == 0 and subscriber.has_input(0.1), 20, "a message")
        self.assertNotIn("Bad message", admitted.log() + gossiped.log())

        for gone in (admitted, gossiped):
            name = gone.node_id()
            gone.kill()
            for server in (ours, later):
                server.call("CLUSTER", "FORGET", name)
        wait_protection([ours, later], "secret")

    def test_the_members_stay_when_the_first_password_comes(self):
        cluster = self.routed(2, kinds=[GUCCHO, REDIS])
        ours = cluster.servers[0]
        self.assertEqual(protection(ours), "loopback")
        self.raw(ours).call("CONFIG", "SET", "requirepass", PASSWORD)
        for server in cluster.servers:
            server.password = PASSWORD
        ours.kill()
        ours.restart()
        cluster.wait_healthy()
        self.assertEqual((protection(ours), ours.info("guccho")["bus_members_without_proof"]), ("open", "1"))
