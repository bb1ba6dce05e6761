"""Commands on keys of several primaries share their rounds, and keep their own results."""

from integration.lib import resp
from integration.lib.router import RouterCase, key_in
from integration.lib.spans import BESIDE_A, A, B, C, counter, steps_at, wait_decided


class Batches(RouterCase):
    def setUp(self):
        super().setUp()
        self.first, self.second, self.third = self.routed(3, 0, io_threads=1, router_max_wait=20000,
                                                          cluster_node_timeout=20000).servers
        self.client = self.raw(self.first)
        self.client.call("MSET", A, 0, B, 0, C, 0)
        wait_decided([self.first, self.second, self.third])

    def transactions(self, *queues):
        commands = [command for queue in queues for command in (("MULTI",), *queue, ("EXEC",))]
        return [reply for command, reply in zip(commands, self.client.pipeline(commands), strict=True) if command == ("EXEC",)]

    def test_the_writes_of_a_pipeline_have_one_commit_and_their_own_replies(self):
        steps, commits = steps_at(self.second), counter(self.first, "transaction_commits")
        commands = [("MSET", A, 1, B, 1), ("DEL", A, B, C), ("UNLINK", A, B), ("MSET", B, 2, C, 2), ("DEL", B, A)]
        self.assertEqual(self.client.pipeline(commands), ["OK", 3, 0, "OK", 1])
        self.assertLessEqual(steps_at(self.second) - steps, 4)
        self.assertEqual(counter(self.first, "transaction_commits") - commits, len(commands))

    def test_the_transactions_of_a_pipeline_have_one_commit_and_their_own_replies(self):
        steps = steps_at(self.second)
        replies = self.transactions(
            [("INCR", A), ("INCR", B)], [("INCR", B)], [("DEL", A, C), ("GET", B)], [("LPOP", B), ("INCR", A)]
        )
        self.assertEqual(replies[:3], [[1, 1], [2], [2, b"2"]])
        self.assertEqual([str(reply).split()[0] for reply in replies[3]], ["WRONGTYPE", "1"])
        self.assertLessEqual(steps_at(self.second) - steps, 4)

    def test_a_refused_transaction_leaves_its_neighbours_whole(self):
        self.third.call("CONFIG", "SET", "maxmemory", 1)
        both = [("INCR", A), ("INCR", B)]
        replies = self.transactions(both, [("INCR", B), ("INCR", C)], both, [("INCR", A), ("NONSENSE",)], both, [("INCR", C)], [])
        self.assertEqual([reply if isinstance(reply, list) else str(reply).split()[0] for reply in replies],
                         [[1, 1], "EXECABORT", [2, 2], "EXECABORT", [3, 3], "EXECABORT", []])

    def test_commands_between_transactions_keep_their_place(self):
        both = [("MULTI",), ("INCR", A), ("INCR", B), ("EXEC",)]
        commands = [*both, ("GET", A), *both, ("MULTI",), ("INCR", A), ("DISCARD",), *both, ("WATCH", B), ("INCR", B), *both,
                    *both, ("MULTI",), ("SELECT", 1), ("INCR", A), ("EXEC",), *both, *both, ("EXEC",)]
        replies = [reply for reply in self.client.pipeline(commands) if reply not in ("OK", "QUEUED")]
        self.assertEqual(replies[:-1], [[1, 1], b"1", [2, 2], [3, 3], 4, None, [4, 5], ["OK", 1], [2, 1], [3, 2]])
        self.assertIn("without MULTI", str(replies[-1]))

    def test_other_commands_keep_their_place(self):
        commands, expected = [], []
        for n in range(1, 40):
            value = str(n).encode()
            commands += [("MSET", A, 0, B, 0), ("MSET", A, n, B, n), ("GET", A), ("MGET", A, B), ("EXISTS", A, B, "none"),
                         ("SET", A, "x"), ("MGET", B, A), ("DEL", A, B), ("PING",), ("MGET", A, B)]
            expected += ["OK", "OK", value, [value, value], 2, "OK", [value, b"x"], 2, "PONG", [None, None]]
        self.assertEqual(self.client.pipeline(commands), expected)

    def test_a_refusal_concerns_only_its_own_command(self):
        self.third.call("CONFIG", "SET", "maxmemory", 1)
        replies = self.client.pipeline([("MSET", A, 1, B, 1), ("MSET", B, 2, C, 2), ("MSET", A, 3, B), ("DEL", A, C)])
        self.assertEqual([str(reply).split()[0] for reply in replies], ["OK", "OOM", "ERR", "2"])
        self.assertEqual(self.client.call("MGET", A, B, C), [None, b"1", None])

    def test_a_silent_owner_holds_no_earlier_command_back(self):
        reads, writes = (("MGET", A, B), [b"0", b"0"], ("EXISTS", B, C)), (("MSET", A, 1, B, 1), "OK", ("DEL", B, C))
        for healthy, reply, sick in (reads, writes):
            self.third.freeze()
            self.client.send(resp.encode(*healthy) + resp.encode(*sick))
            self.assertEqual(self.client.read(), reply)
            self.third.thaw()
            self.assertEqual(self.client.read(), 2)

    def test_clients_of_a_worker_share_a_commit(self):
        clients = [self.raw(self.first) for _ in range(12)]
        for client in clients:
            client.call("PING")
        keys = [key_in(5500, 10900, f"own{n}") for n in range(len(clients))]
        steps = steps_at(self.second)
        self.first.freeze()  # so that all arrive in one turn
        for client, key in zip(clients, keys, strict=True):
            client.send(b"".join(resp.encode(*words) for words in (("MULTI",), ("INCR", BESIDE_A), ("INCR", key), ("EXEC",))))
        self.first.thaw()
        results = [[client.read() for _ in range(4)][-1] for client in clients]
        self.assertEqual(sorted(results), [[n + 1, 1] for n in range(len(clients))])
        self.assertLess(steps_at(self.second) - steps, len(clients))
