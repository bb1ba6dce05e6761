"""Directives, passwords, users and TLS change under `guccho up` while a client counts, and no node restarts."""

import json
import socket
import ssl
import subprocess
from pathlib import Path

from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.server import BINARIES
from integration.lib.tls import Certificates
from integration.lib.wait import hold, until
from integration.test_operator import OperatorCase
from integration.test_rollout import Counter


class LiveCase(OperatorCase):
    def start(self, primaries=2, **spec):
        self.cluster = self.local(primaries, 1, auth={"passwordFile": "password"}, **spec)
        self.folder = Path(self.cluster.directory)
        self.give_password("first")
        return self.cluster

    def give_password(self, password):
        (self.folder / "new").write_text(password + "\n")
        (self.folder / "new").replace(self.folder / "password")

    def change(self, **spec):
        if self.cluster.operator:
            self.cluster.kill_operator()
        self.cluster.write(**spec)
        generation = self.cluster.status()["generation"]
        self.cluster.up()
        if spec:
            until(lambda: self.recorded()["observedGeneration"] > generation, 30, "the operator has seen the change")

    def recorded(self):
        return json.loads(Path(self.cluster.state, "status.json").read_text())

    def message_of(self, kind):
        return until(lambda: next((each["message"] for each in self.recorded()["conditions"]
                                   if each["type"] == kind and each["status"] == "True"), None), 30, f"the condition {kind}")

    def shown(self, name, user="default"):
        return Path(self.cluster.state, "logins", user, name).read_text().strip()

    def connect(self, port, tls=None, user="default"):
        connection = resp.Connection(port, tls=tls)
        self.addCleanup(connection.close)
        connection.call("AUTH", user, self.shown("password", user))
        return connection

    def at_all_nodes(self, *command, tls=None):
        return [self.connect(node.port, tls).call(*command) for node in self.cluster.nodes()]

    def logins(self, user, password):
        """How many nodes take it."""
        def takes(node):
            with resp.Connection(node.port) as connection:
                return connection.ask("AUTH", user, password) == "OK"
        return sum(map(takes, self.cluster.nodes()))

    def counter(self, name, tls=None):
        return Counter([self.cluster.nodes()[-1].router_port], name, connect=lambda port: self.connect(port, tls))

    def expect_undisturbed(self, counter):
        done = counter.done
        until(lambda: counter.done > done + 100 or counter.problems, 30, "the client goes on")
        self.assertEqual((counter.problems, counter.moved), ([], 0))
        self.assertEqual([line for line in self.cluster.events() if " Restart: " in line], [])


@slow
class Changes(LiveCase):
    def test_a_directive_comes_holds_after_a_restart_and_goes(self):
        cluster = self.start(1).up().wait_settled()
        self.change(config={"maxmemory": "1gb", "notify-keyspace-events": "Ex"})
        cluster.wait_settled()
        self.assertEqual(self.at_all_nodes("CONFIG", "GET", "maxmemory"), [[b"maxmemory", b"1073741824"]] * 2)
        self.assertEqual(self.at_all_nodes("CONFIG", "REWRITE"), ["OK"] * 2)
        self.change(config={"maxmemory": "2gb", "tls-ciphers": "no-such-cipher"})
        self.assertIn("spec.config.tls-ciphers", self.message_of("ConfigInvalid"))
        cluster.kill_operator()
        before = cluster.node("0-1")
        cluster.run("kill", "0-1")
        until(lambda: cluster.node("0-1").pid != before.pid and cluster.node("0-1").in_sync, 30, "the replica is back")
        self.assertEqual(self.at_all_nodes("CONFIG", "GET", "maxmemory"), [[b"maxmemory", b"1073741824"]] * 2)
        self.change(config={})
        cluster.wait_settled()
        self.assertEqual(self.at_all_nodes("CONFIG", "GET", "notify-keyspace-events"), [[b"notify-keyspace-events", b""]] * 2)
        self.assertEqual([line for line in cluster.events() if " Restart: " in line], [])

    def test_a_password_overlaps_the_old_one_and_connections_stay(self):
        self.start().up().wait_settled()
        with self.counter("password") as counter:
            self.give_password("second")
            until(lambda: self.shown("password") == "second", 30, "applications see the new password")
            self.assertEqual((self.logins("default", "first"), self.logins("default", "second")), (4, 4))
            self.change(rotationGraceSeconds=0)
            until(lambda: self.logins("default", "first") == 0, 30, "the old password has ended")
            self.expect_undisturbed(counter)
        self.assertRegex(self.shown("uri"), r"^redis://default:second@127\.0\.0\.1:\d+$")

    def test_users_come_change_and_go(self):
        cluster = self.start()
        cluster.users = {"cart": {"rules": "~cart:* +@read +@write"}, "typo": {"rules": "+gett"},
                         "other": {"username": "Reports_1", "rules": "+ping"}}
        cluster.write()
        cluster.up().wait_settled()
        self.assertRegex(self.message_of("UserNotReady"), r"RedisUser typo: spec.rules: .*\+gett")
        cart = until(lambda: self.connect(cluster.nodes()[0].router_port, user="cart"), 30, "the user has a password")
        self.assertEqual(cart.pipeline([("SET", f"cart:{n}", n) for n in range(10)]), ["OK"] * 10)
        self.assertRegex(str(cart.ask("GET", "other")), "^NOPERM")
        reports = until(lambda: self.connect(cluster.nodes()[0].port, user="Reports_1"), 30, "the user of another name logs in")
        self.assertEqual(reports.call("PING"), "PONG")
        cluster.users["cart"]["rules"] = "~* +get"
        self.change()
        until(lambda: cart.ask("GET", "other") is None, 30, "the open connection has the new rules")
        del cluster.users["cart"]
        self.change()
        self.assertEqual(cart.read_to_end(), b"")

    def test_no_client_reaches_the_nodes_user(self):
        cluster = self.start().up().wait_settled()
        admin = self.connect(cluster.nodes()[0].router_port)
        self.assertEqual(admin.call("MSET", "a", 1, "b", 1), "OK")
        self.assertIn(b" user=guccho:node ", b"".join(self.at_all_nodes("CLIENT", "LIST")))
        secret = next(line.split()[1] for line in Path(cluster.state, "live-settings").read_text().splitlines()
                      if line.startswith("node-passwords "))
        self.assertNotIn(secret, repr(admin.pipeline([("CONFIG", "GET", "*"), ("ACL", "LIST"), ("INFO", "EVERYTHING")])))
        self.assertEqual(admin.pipeline([("ACL", "GETUSER", "guccho:node"), ("ACL", "DELUSER", "guccho:node")]), [None, 0])
        self.assertRegex(str(admin.ask("ACL", "SETUSER", "guccho:node", ">mine")), "reserved")
        self.assertRegex(str(admin.ask("CONFIG", "SET", "cluster-announce-ip", "127.0.0.9")), "the operator chooses")
        # The nodes do not depend on the default user.
        self.at_all_nodes("ACL", "SETUSER", "default", "-psync", "-cluster")
        self.at_all_nodes("CLIENT", "KILL", "TYPE", "replica")
        cluster.wait_settled()


@slow
class Tls(LiveCase):
    def trusting(self):
        return ssl.create_default_context(cadata=self.shown("ca.crt"))

    def serial_at(self, port, context):
        with context.wrap_socket(socket.create_connection(("127.0.0.1", port), 20), server_hostname="127.0.0.1") as link:
            return link.getpeercert()["serialNumber"]

    def test_a_running_cluster_moves_to_tls(self):
        cluster = self.start(rotationGraceSeconds=0).up().wait_settled()
        with self.counter("plain") as plain:
            self.change(tls={"plaintext": "Allow"})
            cluster.wait_settled()
            self.expect_undisturbed(plain)
        self.assertTrue(self.shown("uri").startswith("rediss://"))
        lingering = self.connect(cluster.nodes()[0].port)
        with self.counter("tls", self.trusting()) as secure:
            self.change(tls={"plaintext": "Refuse"})
            cluster.wait_settled()
            self.assertEqual({key: self.recorded()["live"][key] for key in ("nodeTLS", "clientTLS")},
                             {"nodeTLS": "All", "clientTLS": "Required"})
            self.assertEqual(lingering.read_to_end(), b"")
            for port in (cluster.nodes()[0].port, cluster.nodes()[0].router_port):
                with resp.Connection(port) as connection:
                    self.assertEqual(str(connection.ask("PING")), "ERR This port takes only TLS")
            self.assertEqual({each for info in self.at_all_nodes("INFO", "stats", tls=self.trusting())
                              for each in info.split() if each.startswith(b"sync_full:")}, {b"sync_full:0", b"sync_full:1"})
            self.expect_undisturbed(secure)

    def test_certificates_from_files_are_renewed_and_a_wrong_one_is_not_taken(self):
        cluster = self.start(1, tls={"certFile": "node.crt", "keyFile": "node.key", "caFile": "ca.crt",
                                     "clientCertificates": "Required"})
        files = Certificates(cluster.directory)
        cluster.up().wait_settled()
        port, context = cluster.nodes()[0].router_port, files.context()
        with self.assertRaises((OSError, EOFError)):
            self.connect(port, files.context())
        context.load_cert_chain(files.certificate, files.key)
        with self.counter("files", context) as counter:
            first = self.serial_at(port, context)
            Path(files.key).write_text((self.folder / "ca.key").read_text())
            self.assertIn("the key does not belong to the certificate", self.message_of("CertificateInvalid"))
            self.assertEqual(self.serial_at(port, context), first)
            files.renew()
            until(lambda: first != self.serial_at(port, context) == self.recorded()["live"]["certificateSerial"], 30,
                  "the new certificate is in use")
            self.expect_undisturbed(counter)

    def issue(self, name, issuer=None, host=None):
        """Writes NAME.crt and NAME.key. Without a host it is a CA."""
        signer = ["-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key"] if issuer else []
        use = [f"subjectAltName={host}", "basicConstraints=CA:FALSE"] if host else ["keyUsage=critical,keyCertSign"]
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
                        "-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.crt", *signer,
                        *(word for each in use for word in ("-addext", each))], cwd=self.folder, check=True, capture_output=True)

    def test_an_intermediate_ca_admits_its_own_clients_only(self):
        cluster = self.start(1, tls={"certFile": "node.crt", "keyFile": "node.key", "caFile": "middle.crt",
                                     "clientCertificates": "Required"})
        self.issue("root")
        self.issue("middle", "root")
        for name, issuer in (("node", "middle"), ("app", "middle"), ("stranger", "root")):
            self.issue(name, issuer, "IP:127.0.0.1")
        cluster.up().wait_settled()

        def ping(name):
            context = self.trusting()
            context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
            context.load_cert_chain(self.folder / f"{name}.crt", self.folder / f"{name}.key")
            return self.connect(cluster.nodes()[0].router_port, context).call("PING")
        self.assertEqual(ping("app"), "PONG")
        with self.assertRaises((OSError, EOFError)):
            ping("stranger")

    def test_a_public_certificate_with_only_a_host_name_serves_and_allows_a_backup(self):
        cluster = self.start(1, tls={"certFile": "node.crt", "keyFile": "node.key"})
        self.issue("public")
        self.issue("node", "public", "DNS:*.example.com")
        cluster.up().wait_settled()
        self.assertIn("127.0.0.1", self.message_of("CertificateLacksNames"))
        done = subprocess.run([f"{BINARIES}/guccho", "backup", "--state", cluster.state, "--to", self.folder / "backups"],
                              env={"SSL_CERT_FILE": str(self.folder / "public.crt")}, capture_output=True, text=True,
                              check=False, timeout=60)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_stranger_cannot_join_a_closed_bus(self):
        cluster = self.start(1, nodeTLS="Bus").up().wait_settled()
        stranger, member = self.server(password="first"), cluster.nodes()[0]
        stranger.call("CLUSTER", "MEET", "127.0.0.1", member.port)
        admin = self.connect(member.port)
        admin.call("CLUSTER", "MEET", "127.0.0.1", stranger.port)
        hold(lambda: stranger.node_id().encode() not in admin.call("CLUSTER", "NODES")
             and member.id.encode() not in stranger.call("CLUSTER", "NODES"), 2, "the two do not know each other")
        # Its password is enough once the bus needs no certificate.
        self.change(nodeTLS="None")
        until(lambda: stranger.call("CLUSTER", "MEET", "127.0.0.1", member.port)
              and member.id.encode() in stranger.call("CLUSTER", "NODES"), 30, "the stranger has joined")
