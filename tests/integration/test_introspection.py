"""What nodes tell about commands, slow clients and each other."""

from integration.lib.case import Case
from integration.lib.marks import slow
from integration.lib.wait import until


class Introspection(Case):
    def test_keys_of_commands_that_have_none(self) -> None:
        server = self.server(cluster=False)
        for question in ("GETKEYS", "GETKEYSANDFLAGS"):
            for words in ("EVAL x 2 a", "EVAL x -1 a", "FCALL f 3 a"):
                self.assertEqual(server.call("COMMAND", question, *words.split()), [])
            for words, error in (("PING", "no key arguments"), ("GET", "Invalid number"), ("NOSUCH", "Invalid command"),
                                 ("ZUNION 3 a", "Invalid arguments")):
                self.assertIn(error, str(server.ask("COMMAND", question, *words.split())))

    def test_the_slow_log_names_a_client_that_has_left(self) -> None:
        server = self.server(cluster=False, io_threads=2, slowlog_log_slower_than=0, slowlog_max_len=10000)
        with server.connect() as client:
            client.pipeline([("CLIENT", "SETNAME", "shop"), ("GET", "a"), ("GET", "b")])  # one key at each worker
            address = client.call("CLIENT", "INFO").split()[1].removeprefix(b"addr=")
        until(lambda: b"name=shop" not in server.call("CLIENT", "LIST"), 10, "the client has left")
        until(lambda: [entry[4:] for entry in server.call("SLOWLOG", "GET", -1) if entry[3][0] == b"GET"] ==
              [[address, b"shop"]] * 2, 10, "both entries name it")

    @slow
    def test_all_nodes_list_the_cluster_in_one_order(self) -> None:
        servers = self.cluster(2, 2).servers
        for server in servers:
            shards = [[node[1] for node in shard[3]] for shard in server.call("CLUSTER", "SHARDS")]
            self.assertEqual(shards, sorted([nodes[0], *sorted(nodes[1:])] for nodes in shards))
            for slots in server.call("CLUSTER", "SLOTS"):
                replicas = [node[2] for node in slots[3:]]
                self.assertEqual(replicas, sorted(replicas))
