"""The base of the ordeals, with the checks that end each cell."""

import os
from collections.abc import Callable
from typing import Any

from integration.lib.cluster import Cluster
from integration.lib.resp import Connection
from integration.lib.router import RouterCase
from integration.lib.server import DEFAULTS, Kind
from integration.lib.wait import until
from system.promises.table import CATCH_UP, Table

KIND = Kind(DEFAULTS.name, DEFAULTS.executable, {"assume-separate-machines": os.environ.get("GUCCHO_SEPARATE_MACHINES", "no")})


def info_at(port: int) -> dict[str, str]:
    with Connection(port) as connection:
        return dict(line.split(":", 1) for line in connection.call("INFO", "everything").decode().splitlines() if ":" in line)


def is_complete(info: dict[str, str]) -> bool:
    """Fails if the node says so while other fields of the same INFO say otherwise."""
    has_work = info["loading"] == "1" or info.get("master_link_status") == "down" or info["search_builds"] != "0"
    says_so = info.get("incomplete", "") == ""
    assert not (says_so and has_work) or "incomplete" not in info, f"a node has work left, and gives no reason: {info}"
    return says_so and not has_work


class Ordeal(RouterCase):
    def table_at(self, port: Callable[[], int], only_released: bool = False) -> Table:
        table = Table(port, only_released)
        self.addCleanup(table.close)
        table.begin()
        return table

    def cluster_with_table(self, primaries: int, replicas: int, only_released: bool = False,
                           **directives: Any) -> tuple[Cluster, Table]:
        """The clients use the first node's router port. The nodes have default settings."""
        usual = {"kinds": [KIND] * primaries * (1 + replicas), "io_threads": 2}
        cluster = self.routed(primaries, replicas, **(usual | directives))
        return cluster, self.table_at(lambda: cluster.servers[0].router_port, only_released)

    def expect_kept(self, table: Table, ports: list[int]) -> None:
        """The data is right, each feature goes on without help, and all nodes at these ports live and become complete."""
        table.verify()
        table.verify_at(ports, CATCH_UP)
        table.take_turns()
        table.verify_at(ports)
        until(lambda: all(is_complete(info_at(port)) for port in ports), 30, "all nodes are complete")
        for client in table.clients:
            with self.subTest(client.workload.name):
                assert not client.problem, client.problem

    def expect_kept_by(self, table: Table, cluster: Cluster) -> None:
        self.expect_kept(table, [server.port for server in cluster.servers])
        cluster.wait_healthy()
        cluster.wait_replicated()
        for primary in cluster.current_primaries():
            for replica in cluster.replicas_of(primary):
                self.assertEqual(replica.call("DBSIZE"), primary.call("DBSIZE"))
