"""A transaction that knows all its commands commits in two rounds, and has its reply before the finish."""

import time

from integration.lib import resp
from integration.lib.router import RouterCase
from integration.lib.slots import slot_of
from integration.lib.spans import A, B, C, step, steps_at, transaction, wait_decided
from integration.lib.wait import until

ABORTED = 1


class TwoRounds(RouterCase):
    def begin(self, replicas=0, **directives):
        self.nodes = self.routed(3, replicas, io_threads=1, router_max_wait=20000, **directives)
        self.first, self.second, self.third = self.nodes.servers[:3]
        self.client = self.raw(self.third)
        self.client.call("MSET", A, 0, B, 0, C, 0)  # brings the permits

    def test_an_mset_has_its_reply_after_two_round_trips(self):
        self.begin(cluster_node_timeout=20000)

        def needs_no_third_round():
            """The decider is frozen in the first round, and the other owner from then on. A slow machine spoils a try."""
            self.client.call("MSET", A, 0, B, 0)
            wait_decided(self.nodes.servers)
            before = steps_at(self.first), steps_at(self.second)
            self.first.freeze()
            self.client.send(resp.encode("MSET", A, "longer", B, 1))
            until(lambda: steps_at(self.second) > before[1], 10, "the other owner has prepared")
            prepares = steps_at(self.second) - before[1]
            self.second.freeze()
            self.first.thaw()
            is_answered = self.client.has_input(5)
            decisions = steps_at(self.first) - before[0]
            self.second.thaw()
            self.assertEqual(self.client.read(), "OK")
            return is_answered and prepares == 1 and decisions <= 2  # with the probe of the first round
        until(needs_no_third_round, 30, "the reply comes without the finish")
        self.assertEqual(self.client.call("MGET", A, B), [b"longer", b"1"])

    def test_later_commands_find_the_writes(self):
        self.begin(replicas=1)
        other = self.raw(self.second)
        for n in range(1, 100):
            self.assertEqual(transaction(self.client, ("INCR", B), ("INCR", C)), [2 * n - 1, n])
            other.call("WATCH", B)
            self.assertEqual(transaction(other, ("INCR", B)), [2 * n])
        replica = next(server for server in self.nodes.servers[3:] if server.call("ROLE")[2] == self.second.port)
        with replica.connect() as reader:
            reader.call("READONLY")
            for n in range(20):
                self.assertEqual(self.client.pipeline([("MSET", B, n, C, n), ("WAIT", 1, 0)]), ["OK", 1])
                self.assertEqual(reader.call("GET", B), str(n).encode())

    def test_the_reply_to_a_finish_leaves_with_the_next_one(self):
        self.begin(hz=1)

        def sends_once_for_each_commit():
            """The pauses make each finish travel alone. A slow machine adds the replies to the decider's questions."""
            before = int(self.second.info("stats")["total_writes_processed"])
            for n in range(50):
                self.client.call("MSET", B, n, C, n)
                time.sleep(0.003)
            return int(self.second.info("stats")["total_writes_processed"]) - before < 75
        until(sends_once_for_each_commit, 30, "the owner keeps its replies to the finishes")

    def test_a_command_that_waits_for_the_finish_does_not_wait_for_the_owners_timer(self):
        self.begin(hz=1)
        began = time.monotonic()
        for n in range(40):
            self.assertEqual([self.client.call("MSET", B, n, C, n), self.client.call("WAIT", 0, 0)], ["OK", 0])
        self.assertLess(time.monotonic() - began, 20)

    def decide(self, lock, grant):
        detail = f"1 {slot_of(B)} {grant[6]} {grant[0]} "
        return step(self.first, self.third.node_id(), "DECIDENOW", lock, 1, ("INCR", A), ("GET", A), detail=detail)

    def ask(self, server, lock, grant):
        named = f"{lock} {grant[0]} {server.call('CLUSTER', 'MYSHARDID').decode()} {slot_of(A)} replies"
        return step(server, self.third.node_id(), "ASK", lock, 0, detail=named)

    def grant(self, lock):
        grant = step(self.first, self.third.node_id(), "TRYLOCK", lock, 0, ("EXISTS", A))
        step(self.first, self.third.node_id(), "UNLOCK", lock, 0, ("EXISTS", A))
        return grant

    def test_a_decider_that_has_said_aborted_refuses_the_permit(self):
        self.begin()
        grant = self.grant(1)
        self.assertEqual(self.ask(self.first, 2, grant), ABORTED)
        self.assertRegex(str(self.decide(3, grant)), "^TRYAGAIN")
        self.assertEqual(self.decide(4, self.grant(5)), [[1, b"1"], []])
        self.assertEqual(transaction(self.client, ("INCR", A), ("INCRBY", A, 1), ("INCR", B)), [2, 3, 1])

    def test_a_restarted_decider_has_the_replies_and_no_permit(self):
        self.begin(appendonly="yes", appendfsync="always", cluster_node_timeout=20000)
        grant = self.grant(1)
        self.second.freeze()  # so the decider cannot forget the commit
        self.assertEqual(self.decide(2, grant), [[1, b"1"], []])
        self.first.kill()
        self.first.restart()
        until(lambda: self.ask(self.first, 2, grant) == [[1, b"1"], []], 30, "the decider tells the replies")
        self.assertRegex(str(self.decide(3, grant)), "^TRYAGAIN")

    def test_a_reply_that_is_too_long_for_the_log_takes_locks(self):
        self.begin()
        value = b"v" * 100_000
        self.client.call("SET", C, value)
        self.assertEqual(transaction(self.client, ("APPEND", C, "w"), ("GET", C), ("INCR", A)), [len(value) + 1, value + b"w", 1])

    def test_a_small_value_travels_with_its_lock(self):
        self.begin()
        for command, reply in ((("RENAME", B, A), "OK"), (("COPY", B, A, "REPLACE"), 1), (("BITOP", "OR", A, A, B), 5)):
            self.client.call("SET", B, "value")
            wait_decided(self.nodes.servers)
            before = steps_at(self.second)
            self.assertEqual(self.client.call(*command), reply)
            self.assertLessEqual(steps_at(self.second) - before, 4, command)  # lock, prepare, finish, and a question
            self.assertEqual(self.client.call("GET", A), b"value")
