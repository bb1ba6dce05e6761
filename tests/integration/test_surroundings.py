"""A node that holds data serves it as long as it can: without a disk, without descriptors, beside strangers and frozen
peers. It neither ends itself nor spins."""

import os
import resource
import socket
import ssl
import struct
import tempfile
import time
from pathlib import Path

from integration.lib import admin
from integration.lib.case import Case
from integration.lib.limits import failing_disk, no_descriptors
from integration.lib.marks import slow
from integration.lib.pages import metrics, open_pages, readiness
from integration.lib.resp import encode
from integration.lib.tls import Certificates
from integration.lib.wait import hold, until

BUS = 10000


class Surroundings(Case):
    def silent(self, port):
        return self.enterContext(socket.create_connection(("127.0.0.1", port), 10))

    def certificates(self):
        return Certificates(self.enterContext(tempfile.TemporaryDirectory()))

    def with_pages(self):
        server = self.server()
        server.kill()
        open_pages(server, self.addCleanup)
        server.start()
        until(lambda: metrics(server) and readiness(server) and Path(server.directory, "admin/admin.sock").exists(), 10,
              "the services are there")
        return server

    def assert_idle(self, server):
        before = server.cpu_seconds()
        time.sleep(1)
        self.assertLess(server.cpu_seconds() - before, 0.2)

    @slow
    def test_a_voter_without_a_disk_serves_and_votes_later(self):
        cluster = self.cluster(3, 1, cluster_require_full_coverage="no", cluster_node_timeout=1000)
        dead, _, voter, replica = cluster.servers[:4]
        with failing_disk(voter):
            dead.kill()
            until(lambda: voter.info("guccho")["state_not_saved"] == "1", 10, "a save fails")
            hold(lambda: voter.call("INCR", "a") and replica.role() == "slave", 1.5, "it serves, and gives no vote")
        self.assertIs(cluster.wait_failover(0, dead), replica)
        self.assertEqual(voter.info("guccho")["state_not_saved"], "0")
        self.assertNotIn("lastVoteEpoch 0", Path(voter.directory, "nodes.conf").read_text())

    def test_an_order_that_cannot_be_saved_changes_nothing(self):
        server = self.cluster(3, 0).servers[0]
        with failing_disk(server):
            self.assertRegex(str(server.ask("CLUSTER", "DELSLOTS", 0)), "^ERR StateNotSaved: .*nodes.conf")
            self.assertEqual(server.call("SET", "{06S}", "in slot 0"), "OK")
            self.assert_idle(server)
        until(lambda: server.ask("CLUSTER", "SAVECONFIG") == "OK", 10, "it saves again")

    def test_lost_files_come_back_and_a_linked_backup_stays(self):
        server = self.cluster(1, 0).servers[0]
        file, backup = Path(server.directory, "nodes.conf"), Path(server.directory, "backup")
        os.link(file, backup)
        text = backup.read_text()
        for slot in range(3):
            server.call("CLUSTER", "DELSLOTS", slot)
            self.assertIn(f" {slot + 1}-16383\n", file.read_text())
        self.assertEqual(backup.read_text(), text)
        file.unlink()
        Path(f"{file}.spare").unlink()
        server.call("CLUSTER", "FLUSHSLOTS")
        self.assertRegex(file.read_text(), r"connected\nvars [\w ]+\n\Z")

    def test_without_descriptors_it_saves_and_lets_newcomers_wait(self):
        server = self.with_pages()
        with server.connect() as client:
            client.call("PING")
            with no_descriptors(server):
                waiting = self.silent(server.port)
                waiting.sendall(encode("PING"))
                self.silent(server.port + BUS)
                self.enterContext(socket.socket(socket.AF_UNIX)).connect(f"{server.directory}/admin/admin.sock")
                self.silent(server.directives["health-port"])
                self.assertEqual(client.pipeline([("CLUSTER", "ADDSLOTS", slot) for slot in range(3)]), ["OK"] * 3)
                self.assert_idle(server)
        self.assertEqual(waiting.recv(100), b"+PONG\r\n")
        self.assertIn(server.node_id(), admin.call(server, "Status"))

    def test_without_descriptors_it_stops_in_order(self):
        primary = self.cluster(1, 2).servers[0]
        until(lambda: primary.info("replication")["slave0"].count("online"), 10, "a replica could take over")
        with no_descriptors(primary):
            self.assertEqual(primary.terminate(), 0)

    def test_maxclients_leaves_descriptors_to_the_node(self):
        server = self.server(maxclients=10)
        resource.prlimit(server.process.pid, resource.RLIMIT_NOFILE, (1024, 1024))
        self.assertIn("try with 896", str(server.ask("CONFIG", "SET", "maxclients", 1000)))
        self.assertEqual(server.call("CONFIG", "SET", "maxclients", 896), "OK")

    def test_silent_strangers_take_little_and_delay_nobody(self):
        server = self.with_pages()
        held = f"/proc/{server.process.pid}/fd"
        before = len(os.listdir(held))
        for port in (server.directives["health-port"], server.directives["metrics-port"], server.port + BUS):
            strangers = [self.silent(port) for _ in range(100)]
        begin = time.monotonic()
        self.assertTrue(metrics(server) and readiness(server))
        self.assertLess(time.monotonic() - begin, 3)
        self.assertLess(len(os.listdir(held)), before + 60)
        self.assertEqual(strangers[-1].recv(1), b"")

    @slow
    def test_tls_waits_for_a_frozen_peer_without_work(self):
        cluster = self.cluster(1, 1, tls=self.certificates(), cluster_node_timeout=1000)
        primary, replica = cluster.servers
        primary.freeze()
        replica.call("CLIENT", "KILL", "TYPE", "master")
        time.sleep(1.5)  # the bus link is made anew by then
        self.assert_idle(replica)
        primary.thaw()
        cluster.wait_healthy()

    def test_a_clients_tls_session_does_not_open_the_bus(self):
        server = self.server(tls=self.certificates())
        context = server.tls.context()
        context.maximum_version = ssl.TLSVersion.TLSv1_2

        def connect(port, session):
            return self.enterContext(context.wrap_socket(self.silent(port), server_hostname="127.0.0.1", session=session))
        session = connect(server.port, None).session
        self.assertTrue(connect(server.port, session).session_reused)
        with self.assertRaises(OSError):
            connect(server.port + BUS, session)

    @slow
    def test_large_messages_cross_the_bus_unless_a_limit_is_set(self):
        sender, receiver = self.cluster(2, 0, cluster_node_timeout=15000, client_output_buffer_limit="pubsub 0 0 0").servers
        message = b"x" * (65 << 20)
        with receiver.connect() as subscriber:
            subscriber.call("SUBSCRIBE", "news")
            sender.call("PUBLISH", "news", message)
            self.assertEqual(len(subscriber.read()[2]), len(message))
            sender.call("CONFIG", "SET", "cluster-link-sendbuf-limit", "1mb")
            receiver.freeze()
            sender.call("PUBLISH", "news", message)
            until(lambda: sender.cluster_info()["total_cluster_links_buffer_limit_exceeded"] == "1", 10, "the link is closed")

    def test_the_bus_skips_unknown_messages_and_takes_names_with_underscores(self):
        def message(kind):
            head = b"RCmb" + struct.pack(">IHHH", 2256, 1, 1, kind)
            return (head.ljust(40, b"\0") + b"a" * 40 + bytes(2048 + 40) + b"my_host").ljust(2256, b"\0")
        link = self.silent(self.server().port + BUS)
        link.sendall(message(77) + message(0))
        self.assertEqual(link.recv(4), b"RCmb")
