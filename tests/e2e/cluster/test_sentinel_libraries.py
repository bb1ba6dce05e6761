"""Seven libraries in a pod's network know only the Service's Sentinel port. They write, and read at replicas, through kills."""

import signal
import tempfile
from pathlib import Path

from compat.suites import maintenance, sentinel
from compat.suites.frameworks import Program
from e2e.kubernetes.instance import BOX_ADDRESS
from e2e.lib import dns
from e2e.lib.clusters import ClusterCase
from integration.lib.marks import extended

SHARDS = 3


@extended
class SentinelLibraries(ClusterCase):
    def start_programs(self, environment: dict[str, str]) -> dict[str, Program]:
        resolver = Path(self.enterContext(tempfile.TemporaryDirectory()), "resolv.conf")
        resolver.write_text(f"nameserver {BOX_ADDRESS}\nsearch {dns.DOMAIN}\noptions ndots:5\n")
        as_in_a_pod = self.kubernetes.command("unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/resolv.conf && exec "$@"',
                                              str(resolver), pod=self.client())
        return {name: Program([*as_in_a_pod, *command, name], environment) for name, command in sentinel.prepare().items()}

    def test_they_go_on_after_the_kill_of_each_primary(self) -> None:
        # Predis 1 sends no password to a sentinel.
        self.make(primaries=SHARDS, ports={"reader": True, "sentinel": True}, config={"sentinel-password": "nopass"})
        self.wait_settled(2 * SHARDS)
        environment = {"REDIS_PORT": "0", "REDIS_PASSWORD": self.password(), "SENTINEL_HOST": f"shop.{self.namespace}.svc",
                       "SENTINEL_PORTS": "26379", "READS_REPLICAS": "1"}
        programs = self.start_programs(environment)
        try:
            sentinel.expect_progress(programs.values(), environment)
            for shard in range(SHARDS):
                primary = self.node("primary", shard)
                self.kubernetes.signal(primary, signal.SIGKILL)
                self.wait_replaced(primary)
                sentinel.expect_progress(programs.values(), environment)
            print({name: maintenance.lines_of(program)["exception"] for name, program in programs.items()}, "commands failed")
        finally:
            told = {name: program.end()[1] for name, program in programs.items()}
        self.assertEqual({name: text[-2000:] for name, text in told.items() if text}, {})
