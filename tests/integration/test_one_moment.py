"""Commands about all keys show only committed keys, and neither they, pops nor queries see half of a transaction."""

from integration.lib import resp
from integration.lib.background import Background
from integration.lib.resp import Connection
from integration.lib.router import RouterCase, key_in
from integration.lib.slots import slot_of
from integration.lib.spans import BESIDE_A, A, B, C, step
from integration.lib.wait import until

CALM = {"cluster_node_timeout": 20000, "router_max_wait": 20000}


def keys_beside(owner, key):
    """This count does not wait for locks."""
    return owner.call("CLUSTER", "COUNTKEYSINSLOT", slot_of(key))


class Repeated(Background):
    """One client sends the commands of `turn_of(number)` as a pipeline, again and again."""

    def __init__(self, port, turn_of):
        self.port, self.turn_of = port, turn_of
        super().__init__(self, 1)

    def connect(self):
        return Connection(self.port, timeout=60)

    def work(self, connection, client, turn):
        connection.pipeline(self.turn_of(turn))


class Listings(RouterCase):
    def test_they_wait_for_a_script_that_is_then_undone(self):
        first, second, third = self.routed(3, 0, busy_reply_threshold=100, **CALM).servers
        self.raw(first).call("SET", B, 1)
        script = self.raw(third)
        # The coordinator sends its commands on when 1000 wait for one owner.
        body = "for i = 1, 2000 do redis.call('SET', KEYS[1], 1) redis.call('DEL', KEYS[2]) end while true do end"
        script.send(resp.encode("EVAL", body, 2, A, B))
        until(lambda: keys_beside(first, A) > keys_beside(second, B), 20, "the owners have the tentative writes")
        key = B.encode()
        waiting = [(self.raw(second), request, wanted) for request, wanted in (
            (("KEYS", "*"), [key]), (("DBSIZE",), 1), (("RANDOMKEY",), key),
            (("SCAN", 0, "COUNT", 1000), [b"0", [key]]))]
        waiting += [(self.enterContext(server.connect()), request, wanted) for server, request, wanted in (
            (first, ("KEYS", "*"), []), (first, ("RANDOMKEY",), None), (second, ("DBSIZE",), 1))]
        for client, request, _ in waiting:
            client.send(resp.encode(*request))
        self.assertRegex(str(first.ask("EVAL", "return redis.call('DBSIZE')", 1, BESIDE_A)), "TRYAGAIN")
        # Transactions on other slots go on.
        self.assertEqual(self.raw(first).call("DEL", BESIDE_A, key_in(5500, 10900, "other")), 0)
        until(lambda: self.raw(first).ask("SCRIPT", "KILL") == "OK", 20, "the script ends")
        self.assertEqual([client.read() for client, _, _ in waiting], [wanted for _, _, wanted in waiting])

    def test_they_wait_for_prepared_writes_that_a_snapshot_has_undone(self):
        owner, decider = self.routed(2, 0, **CALM).servers
        detail = f"7 1 {decider.call('CLUSTER', 'MYSHARDID').decode()} {slot_of(C)} "
        coordinator = decider.node_id()
        decider.freeze()
        step(owner, coordinator, "TRYLOCK", 7, 0, ("EXISTS", A), need="WRITE")
        self.assertEqual(step(owner, coordinator, "PREPARE", 7, 1, ("SET", A, 1), detail=detail, need="WRITE"), [["OK"], []])
        owner.call("SAVE")
        self.assertEqual(keys_beside(owner, A), 0)
        clients = [self.enterContext(owner.connect()) for _ in range(2)]
        for client, request in zip(clients, (("KEYS", "*"), ("DBSIZE",)), strict=True):
            client.send(resp.encode(*request))
        self.assertFalse(clients[0].has_input(0.1))
        step(owner, coordinator, "FINISH", 7, 0, ("EXISTS", A))
        self.assertEqual([client.read() for client in clients], [[A.encode()], 1])

    def test_a_key_that_moves_between_primaries_is_there_once(self):
        first, second, _ = self.routed(3, 0, **CALM).servers
        client = self.raw(second)
        client.call("SET", A, 1)
        with Repeated(first.router_port, lambda _: [("RENAME", A, C), ("RENAME", C, B), ("RENAME", B, A)] * 3):
            for _ in range(25):
                keys, size, any_key = client.pipeline([("KEYS", "*"), ("DBSIZE",), ("RANDOMKEY",)])
                self.assertEqual([len(keys), size, any_key is not None], [1, 1, True])


class Pops(RouterCase):
    def test_a_pop_does_not_time_out_while_an_element_moves_between_its_keys(self):
        first, second, _ = self.routed(3, 0, **CALM).servers
        client = self.raw(second)
        moves = [("LMOVE", source, target, "LEFT", "LEFT") for source, target in ((A, C), (C, B), (B, A))]
        with Repeated(first.router_port, lambda _: moves * 3):
            for _ in range(300):
                client.call("RPUSH", A, "element")
                self.assertIsNotNone(client.call("BLPOP", B, C, A, "0.001"))


class Queries(RouterCase):
    def assert_constant_sum(self, port, documents):
        keys = [f"account:{number}" for number in range(documents)]
        with Connection(port, timeout=60) as client:
            client.pipeline([("HSET", key, "n", 0) for key in keys])
            client.call("FT.CREATE", "i", "SCHEMA", "n", "NUMERIC")

            def transfer(turn):
                taker, giver = keys[turn % 20], keys[-1 - turn % 19]
                return [("MULTI",), ("HINCRBY", taker, "n", 1), ("HINCRBY", giver, "n", -1), ("EXEC",)] * 5

            with Repeated(port, transfer):
                for _ in range(30):
                    rows = client.call("FT.AGGREGATE", "i", "*", "GROUPBY", 0, "REDUCE", "SUM", 1, "@n", "AS", "sum")
                    self.assertEqual(rows, [1, [b"sum", b"0"]])

    def test_a_sum_over_several_primaries_stays(self):
        self.assert_constant_sum(self.routed(3, 0, **CALM).servers[0].router_port, 100)

    def test_a_sum_in_several_steps_of_one_node_stays(self):
        self.assert_constant_sum(self.server(cluster=False, io_threads=2).port, 10_000)

    def test_writes_to_single_documents_repeat_no_query(self):
        first = self.routed(2, 0, **CALM).servers[0]
        client = self.raw(first)
        client.call("FT.CREATE", "i", "SCHEMA", "n", "NUMERIC")
        with Repeated(first.router_port, lambda turn: [("MULTI",), ("HSET", A, "n", turn), ("EXPIRE", A, 99), ("EXEC",),
                                                       ("HSET", C, "n", turn)]) as writes:
            until(lambda: writes.rounds > 300, 20, "the index is older than a query")
            first.call("CONFIG", "RESETSTAT")
            for _ in range(20):
                client.call("FT.AGGREGATE", "i", "*")
        self.assertRegex(first.info("commandstats")["cmdstat_cluster|search"], "^calls=20,")
