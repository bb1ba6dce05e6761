"""Passwords, certificates, authorities and directives change under load without a restart, and the bus stays closed."""

import socket
import ssl
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from e2e.lib.clusters import ClusterCase
from e2e.lib.dialer import Dialer
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until
from e2e.lib.pods import pod
from integration.lib import resp
from integration.lib.goals import expect_in_time

GAP = 2.0
IN_FORCE = 5.0
NODES = "guccho.io/cluster=shop"
KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2")


class Rotation(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        folder = tempfile.TemporaryDirectory(prefix="guccho-tls-")
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.host = f"shop.{self.namespace}.svc"

    def openssl(self, *arguments: str) -> None:
        subprocess.run(["openssl", *arguments], cwd=self.folder, check=True, capture_output=True)

    def new_authority(self, name: str) -> str:
        self.openssl("req", "-x509", *KEY, "-subj", f"/CN={name}", "-keyout", "ca.key", "-out", "ca.crt",
                     "-addext", "keyUsage=critical,keyCertSign")
        return (self.folder / "ca.crt").read_text()

    def issue(self) -> dict[str, str]:
        """As cert-manager writes it. The certificate also has the nodes' own name."""
        names = f"DNS:{self.host},DNS:*.shop-nodes.{self.namespace}.svc,DNS:guccho-node"
        self.openssl("req", "-x509", *KEY, "-subj", "/CN=guccho-node", "-CA", "ca.crt", "-CAkey", "ca.key", "-keyout", "tls.key",
                     "-out", "tls.crt", "-addext", f"subjectAltName={names}", "-addext", "basicConstraints=CA:FALSE")
        return {name: (self.folder / name).read_text() for name in ("tls.crt", "tls.key", "ca.crt")}

    def put_secret(self, name: str, data: dict[str, str]) -> None:
        self.apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}, "stringData": data})

    def in_force(self, what: str, everywhere: Callable[[], bool]) -> None:
        begin = time.monotonic()
        until(everywhere, 60, what, every=0.1)
        expect_in_time(what, time.monotonic() - begin, IN_FORCE)

    def ask_all(self, *command: str) -> list[object]:
        replies = []
        for address in self.addresses:
            dial = Dialer(self.dial.password, authorities=self.dial.authorities, resolve=lambda _, at=address: at)  # type: ignore[misc]
            with self.kubernetes.network(), dial((self.host, 6379)) as connection:
                replies.append(connection.ask(*command))
        return replies

    def certificates(self) -> set[bytes | None]:
        context = ssl.create_default_context(cadata=self.dial.authorities)
        found = set()
        for address in self.addresses:
            with self.kubernetes.network(), context.wrap_socket(socket.create_connection((address, 6379), 10),
                                                                server_hostname=self.host) as link:
                found.add(link.getpeercert(binary_form=True))
        return found

    def replace_certificate(self, what: str) -> None:
        data = self.issue()
        self.put_secret("shop-tls", data)
        self.in_force(what, lambda: self.certificates() == {ssl.PEM_cert_to_DER_cert(data["tls.crt"])})

    def test_nothing_restarts_and_strangers_stay_out(self) -> None:
        first = self.new_authority("first")
        self.put_secret("shop-tls", self.issue())
        self.put_secret("shop-password", {"password": "one"})
        self.make(primaries=2, auth={"secretName": "shop-password"}, tls={"secretName": "shop-tls"})
        self.wait_settled(4)
        runs, self.addresses = self.runs(), [each["status"]["podIP"] for each in self.pods(NODES)]
        self.dial = Dialer(self.password(), authorities=first)
        plain, cluster = self.tls_loads(self.dial)
        with plain, cluster:
            self.put_secret("shop-password", {"password": "two"})
            self.in_force("a new password", lambda: self.password() == "two")
            self.assertEqual(self.ask_all("AUTH", "two"), ["OK"] * 4)
            self.dial.password = "two"
            self.replace_certificate("a renewed certificate")
            self.patch(config={"maxmemory-policy": "allkeys-lru"})
            self.in_force("a directive", lambda: self.ask_all("CONFIG", "GET", "maxmemory-policy")
                          == [[b"maxmemory-policy", b"allkeys-lru"]] * 4)
            self.patch(rotationGraceSeconds=0)
            self.in_force("the end of the old password",
                          lambda: all(isinstance(reply, resp.ReplyError) for reply in self.ask_all("AUTH", "one")))
            # A certificate of a new authority waits for the grace time, which is 0 by now.
            self.dial.authorities += self.new_authority("second")
            self.replace_certificate("a new authority of the clients")
            self.rotate_the_nodes_authority()
            self.nobody_joins()
        for load in (plain, cluster):
            self.expect_clean(load, GAP)
        self.assertEqual((plain.reconnects, self.runs()), (2, runs), "each client connected once, and no node restarted")

    def rotate_the_nodes_authority(self) -> None:
        old = self.secret("shop-live-settings")["node-ca.crt"]
        self.kubectl("annotate", "rdc/shop", "guccho.io/rotate-authority=1", "--namespace", self.namespace)
        self.in_force("a new authority of the nodes", lambda: old not in self.secret("shop-live-settings")["node-ca.crt"])
        self.wait_settled(4)
        # New links need the new certificate and the new password.
        self.ask_all("CLIENT", "KILL", "TYPE", "replica")
        until(lambda: sum(b"master_link_status:up" in info for info in self.ask_all("INFO", "replication")
                          if isinstance(info, bytes)) == 2, 30, "the replicas are back")

    def stranger(self, name: str, *directives: str) -> Object:
        made = pod(name, arguments=("--dir", "/data", "--cluster-enabled", "yes", "--protected-mode", "no", *directives))
        made["spec"]["volumes"].append({"name": "tls", "secret": {"secretName": "shop-tls"}})
        made["spec"]["containers"][0]["volumeMounts"].append({"name": "tls", "mountPath": "/tls"})
        return made

    def nobody_joins(self) -> None:
        """Neither in plain text, nor with a certificate of the clients' authority, even when a member is told to meet it."""
        self.apply(self.stranger("plain"),
                   self.stranger("certified", "--tls-port", "6390", "--tls-cluster", "yes", "--cluster-port", "16379",
                                 "--tls-cert-file", "/tls/tls.crt", "--tls-key-file", "/tls/tls.key",
                                 "--tls-ca-cert-file", "/tls/ca.crt"))
        strangers = [self.wait_pod_ready(name) for name in ("plain", "certified")]
        for stranger in strangers:
            self.kubernetes.execute(stranger, "redis-cli", "cluster", "meet", self.addresses[0], "6379", "16379")
            self.assertEqual(self.ask_all("CLUSTER", "MEET", stranger["status"]["podIP"], "6379"), ["OK"] * 4)
        time.sleep(2)  # a handshake takes milliseconds, and is given up after a second
        for stranger in strangers:
            own, *others = sorted(self.kubernetes.execute(stranger, "redis-cli", "cluster", "nodes").splitlines(),
                                  key=lambda line: "myself" not in line)
            self.assertEqual([line for line in others if "handshake" not in line], [])
            self.assertNotIn(own.split()[0], repr(self.ask_all("CLUSTER", "NODES")))
        until(lambda: "unknown ca" in self.bus_answer(), 30, "the bus names the reason")

    def bus_answer(self) -> str:
        """For a caller that does not check the node's certificate. A reset may overtake the alert."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.load_cert_chain(self.folder / "tls.crt", self.folder / "tls.key")
        with self.kubernetes.network(), self.assertRaises(OSError) as refusal:
            context.wrap_socket(socket.create_connection((self.addresses[0], 16379), 10), server_hostname="guccho-node").recv(1)
        return str(refusal.exception)
