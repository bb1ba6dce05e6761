"""Client libraries outside the pods' network, over TLS and as a RedisUser, through a planned failover and a scale-out."""

import concurrent.futures
import contextlib
import itertools
import json
import os
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path

from compat.clients.programs import PROGRAMS
from e2e.lib.clusters import ClusterCase
from e2e.lib.dialer import Dialer
from e2e.lib.kubernetes import until
from e2e.lib.load import ClusterLoad, Load
from e2e.lib.manual import plugin
from integration.lib.marks import FULL_LENGTH

GAP = 2.0
DOMAIN = "redis.test"
LISTENERS = [{"name": "plain", "type": "NodePort", "host": DOMAIN},
             {"name": "direct", "target": "Nodes", "type": "NodePort", "host": "{pod}." + DOMAIN}]
HOSTS = [DOMAIN, *(f"shop-{shard}-{ordinal}.{DOMAIN}" for shard in range(3) for ordinal in range(2))]


class Outside(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        folder = tempfile.TemporaryDirectory(prefix="guccho-outside-")
        self.addCleanup(folder.cleanup)
        self.hosts, self.authority = Path(folder.name, "hosts"), Path(folder.name, "ca.crt")

    def start(self, *command: str) -> subprocess.Popen[str]:
        """Only the listeners' names resolve, and the certificate has no pod's address. So a program that is sent anywhere
        else fails."""
        with_hosts = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/hosts && exec "$@"', str(self.hosts)]
        login = {"REDIS_USER": "app", "REDIS_PASSWORD": self.dial.password, "REDISCLI_AUTH": self.dial.password}
        process = subprocess.Popen(self.kubernetes.command(*with_hosts, *command), env={**os.environ, **login}, text=True,
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def listener(self, name: str) -> tuple[str, int]:
        host, port = self.status()["live"]["listeners"][name].split(":")
        return host, int(port)

    @contextlib.contextmanager
    def redis_cli(self, listener: str, *options: str) -> Iterator[None]:
        """One redis-cli counts in keys of all shards meanwhile. Each reply must be the next number."""
        host, port = self.listener(listener)
        cli = self.start("redis-cli", "-h", host, "-p", str(port), "--tls", "--cacert", str(self.authority), "--user", "app",
                         *options)
        done = threading.Event()

        def count() -> None:
            assert cli.stdin and cli.stdout
            for number in itertools.count():
                print(f"INCR {listener}:{number % 20}", file=cli.stdin, flush=True)
                while (line := cli.stdout.readline()).startswith("-> Redirected"):
                    self.assertIn(DOMAIN, line)
                self.assertEqual(line, f"{number // 20 + 1}\n")
                if done.wait(0.05) and number >= 20:
                    return

        with concurrent.futures.ThreadPoolExecutor() as pool:
            counting = pool.submit(count)
            try:
                yield
                done.set()
                counting.result(60)
            finally:
                cli.kill()

    def test_a_failover_and_a_scale_out(self) -> None:
        self.make(primaries=2, tls={}, listeners=LISTENERS)
        self.apply({"apiVersion": "guccho.io/v1", "kind": "RedisUser", "metadata": {"name": "app"},
                    "spec": {"clusterName": "shop", "rules": "~* +@all -@admin"}})
        self.kubectl("wait", "--for=condition=Ready", "redisuser/app", "--timeout=60s", "--namespace", self.namespace)
        self.wait_settled(4)
        machine, secret = self.node("primary")["status"]["hostIP"], self.secret("shop-user-app")
        self.hosts.write_text(f"{machine} {' '.join(HOSTS)}\n")
        self.authority.write_text(secret["ca.crt"])
        self.dial = Dialer(secret["password"], "app", secret["ca.crt"], dict.fromkeys(HOSTS, machine).__getitem__)

        seed = "{}:{}".format(*self.listener("direct"))
        programs = {name: self.start(*command, seed, str(self.authority)) for name, command in PROGRAMS.items()}
        for name, program in programs.items():
            assert program.stdout
            first = program.stdout.readline()
            self.assertEqual(first, "ready\n", name + (program.stdout.read() if first != "ready\n" else ""))
        loads = [kind(self.kubernetes, None, host, self.dial, 2, port)
                 for kind, (host, port) in ((Load, self.listener("plain")), (ClusterLoad, self.listener("direct")))]
        with loads[0], loads[1], self.redis_cli("plain"), self.redis_cli("direct", "-c"):
            heir = self.node("replica")["metadata"]["name"]
            self.assertEqual(plugin(self, "failover", heir), f"{heir} is the primary now\n")
            self.scale(3)
            until(lambda: len(self.slots()) == 3, 240, "the new shard has slots")
            self.wait_settled(6, seconds=240)
            for load in loads:
                load.goes_on()
        host, port = self.listener("plain")
        asking = self.start("redis-cli", "-h", host, "-p", str(port), "--tls", "--cacert", str(self.authority), "--user", "app",
                            "SENTINEL", "get-master-addr-by-name", "mymaster")
        self.assertEqual(asking.communicate(timeout=60)[0].split(), [host, str(port)])
        for load in loads:
            self.expect_clean(load, GAP)
        for name, program in programs.items():
            output, _ = program.communicate("\n", timeout=180)
            self.assertEqual(program.returncode, 0, f"{name}: {output}")
            result = json.loads(output.splitlines()[-1])
            print(name, result)
            self.assertEqual((result["lost"], result["wrong"], result["written"] > 100), (0, 0, True), name)
            # A program also counts its own timeouts, which a busy machine causes.
            self.assertTrue(result["errors"] == 0 or not FULL_LENGTH, name)
