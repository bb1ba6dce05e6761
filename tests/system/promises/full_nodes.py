"""The ordeal of full nodes in control groups. It also holds the allocator's memory against the budget."""

from pathlib import Path

from integration.lib import ports
from integration.lib.resp import Connection, ReplyError
from integration.lib.router import routed_cluster
from integration.lib.slots import names_in
from integration.lib.wait import until
from system.cgroup import MIB, MemoryGroup
from system.promises.ordeal import Ordeal, info_at, is_complete
from system.promises.storm import FULL_NODE, Storm, count_clients
from system.promises.workload import NOISE

LIMIT = 128 * MIB
# No reservation passes the ceiling at 114 MiB. The commands that run at that moment may add a few mebibytes.
MOST_RESIDENT = LIMIT - 5 * MIB
# The account's part "other" is heap that no owner has explained for three seconds.
MOST_UNEXPLAINED = 10 * MIB
STORM_SECONDS = 3.5
# On a link that it shares with the storm, a read may wait 4 s for memory, and then for the storm's commands before it.
BYSTANDER_SECONDS = 30


def take_peak(server):
    """The most anonymous memory since the last call."""
    folder = Path(f"/proc/{server.process.pid}")
    status = dict(line.split(":") for line in (folder / "status").read_text().splitlines())
    (folder / "clear_refs").write_text("5")
    return (int(status["VmHWM"].split()[0]) - int(status["RssFile"].split()[0])) << 10


class FullNodes(Ordeal):
    def confined(self, policy):
        cluster = routed_cluster(2, 0, maxmemory_policy=policy, io_threads=2, cluster_node_timeout=20000, save='""',
                                 search_timeout=2000)
        self._started.append(cluster)
        for server in cluster.servers:
            server.group = MemoryGroup(LIMIT)
            server.cgroup = server.group.processes
            self.addCleanup(server.group.remove)
            self.addCleanup(ports.give_back, server.router_port, 1)
        self.addCleanup(cluster.remove)
        return cluster.start().form()

    def fill(self, server, tags):
        """With keys that expire, so that a volatile policy evicts only these."""
        with server.connect() as connection:
            def is_full():
                self.fillers += 100
                replies = connection.pipeline([("SET", f"{{{tags[number % len(tags)]}}}{number}", NOISE[:4000], "EX", 86400)
                                               for number in range(self.fillers - 100, self.fillers)])
                memory = server.info("memory")
                return isinstance(replies[-1], ReplyError) or int(memory["used_memory"]) >= 0.99 * int(memory["mem_data_limit"])
            while not is_full():
                pass

    def make_room(self, server, amount):
        with server.connect() as connection:
            connection.pipeline([("DEL", key) for key in connection.call("SCAN", 0, "MATCH", "{*", "COUNT", amount // 4000)[1]])

    def weather(self, cluster, storm):
        """Returns the growth of the memory that the budget does not explain."""
        def unexplained():
            return [int(server.info("memory")["mem_account_other"]) for server in cluster.servers]

        def watch():
            self.assertEqual(bystander.call("GET", "bystander"), b"served")
            seen.append(max(now - earlier for now, earlier in zip(unexplained(), before, strict=True)))

        before, seen = unexplained(), []
        with Connection(cluster.servers[0].router_port, timeout=BYSTANDER_SECONDS) as bystander:
            storm.run(watch, STORM_SECONDS)
        return max(seen)

    def play(self, policy):
        cluster, self.fillers = self.confined(policy), 0
        entry = cluster.servers[0].router_port
        table = self.table_at(lambda: entry)
        with Connection(entry) as connection:
            connection.call("SET", "bystander", "served")
        tags = [names_in(0, 8191, 64), names_in(8192, 16383, 64)]
        most_clients = count_clients(cluster.servers[0]) + 2  # the node may not have seen yet that a closed one has gone
        for client in table.clients:
            with self.subTest(client.workload.name):
                storm = Storm(client.workload, lambda: entry)
                for server, own_tags in zip(cluster.servers, tags, strict=True):
                    self.fill(server, own_tags)
                try:
                    unexplained = self.weather(cluster, storm)
                finally:
                    self.assertEqual([server.group.kills() for server in cluster.servers], [0, 0], "the kernel has ended a node")
                    client.take_turn(FULL_NODE)
                    until(lambda: count_clients(cluster.servers[0]) <= most_clients, 20, "the storm's clients have gone")
                    storm.remove_writes()
                    storm.remove_bulk()
                    for server in cluster.servers:
                        self.make_room(server, 24 * MIB)
                peak = max(map(take_peak, cluster.servers))
                self.assertLess(peak, MOST_RESIDENT, "the workload takes memory without a reservation")
                self.assertLess(unexplained, MOST_UNEXPLAINED, "the workload keeps memory that the account lacks")
        until(lambda: all(is_complete(info_at(server.port)) for server in cluster.servers), 30, "the indexes are back")
        self.expect_kept_by(table, cluster)
