"""What clients of the router port get while nodes stop, change roles, join and are forgotten."""

import signal
import threading

from integration.lib.marks import slow
from integration.lib.resp import Connection, ReplyError, encode
from integration.lib.router import RouterCase, key_in, move_slots
from integration.lib.server import Server
from integration.lib.slots import slot_of
from integration.lib.wait import until

FAR = key_in(9000, 16383)


def library(name: str, result: int = 1) -> str:
    return f"#!lua name={name}\nredis.register_function('{name}', function() return {result} end)"


def blocked(server: Server) -> int:
    return int(server.info("clients")["blocked_clients"])


class Membership(RouterCase):
    def test_a_stopping_node_delivers_what_its_clients_took(self) -> None:
        near, far = self.routed(2, 0, io_threads=2, cluster_allow_reads_when_down="yes").servers
        taken: list[bytes] = []

        def work(worker: Connection, command: tuple[object, ...]) -> None:
            try:
                while True:
                    if job := worker.call(*command):
                        taken.append(job[-1])
            except (EOFError, OSError, ReplyError):  # the node has stopped, or says that it is stopping
                pass

        commands = [("BLPOP", FAR, 0)] * 6 + [("LPOP", FAR, 1)] * 2
        workers = [threading.Thread(target=work, args=(self.raw(near), command)) for command in commands]
        for worker in workers:
            worker.start()
        producer, pushed = self.enterContext(far.connect()), 0
        while near.alive():
            reply = producer.ask("RPUSH", FAR, *range(pushed, pushed + 20))
            if pushed >= 4000 and str(reply).startswith("CLUSTERDOWN"):  # the other node can notice the end before this loop does
                break
            self.assertIsInstance(reply, int)
            pushed += 20
            if pushed == 2000:
                until(lambda: taken, 20, "the workers take jobs")
            elif pushed == 4000:
                near.process.send_signal(signal.SIGTERM)
        for worker in workers:
            worker.join()
        self.assertEqual(len(taken) + far.call("LLEN", FAR), pushed)

    def test_xread_keeps_its_position_when_it_is_sent_again(self) -> None:
        near, far = self.routed(2, 0).servers
        old, new, empty = (f"{{{FAR}}}:{name}" for name in ("old", "new", "empty"))
        far.call("XADD", old, "1-1", "field", 1)
        cases = [(self.raw(near), key, position) for key, position in ((old, "$"), (new, "$"), (empty, "+"))]
        for reader, key, position in cases:
            reader.send(encode("XREAD", "BLOCK", 0, "STREAMS", key, position))
        until(lambda: blocked(far) == 3, 10, "the readers wait")
        # The entries come while the router has no command at the primary.
        with far.connect() as admin:
            lines = [line for line in admin.call("CLIENT", "LIST").decode().splitlines() if "flags=b" in line]
            kill = ("CLIENT", "KILL", "ID", *(line.split()[0].removeprefix("id=") for line in lines))
            adds = [("XADD", key, entry, "field", 1) for _, key, _ in cases for entry in ("2-1", "3-1")]
            admin.pipeline([("MULTI",), kill, *adds, ("EXEC",)])
        for reader, key, _ in cases:
            self.assertEqual([entry[0] for entry in reader.read()[0][1]], [b"2-1", b"3-1"], key)

    @slow
    def test_a_forgotten_node_closes_its_subscribers(self) -> None:
        # One node timeout after it joins, a node repeats its MEET. That would undo a FORGET at the same moment.
        cluster = self.routed(1, 0, cluster_node_timeout=60000)
        staying, leaving = cluster.servers[0], self.join(cluster, cluster_node_timeout=60000)
        subscriber = self.raw(leaving)
        subscriber.call("SUBSCRIBE", "news")
        with staying.connect() as admin:
            admin.call("PUBLISH", "news", "last")
            self.assertEqual(subscriber.read()[2], b"last")
            admin.call("CLUSTER", "FORGET", leaving.node_id())
        self.assertEqual(subscriber.read_to_end(), b"")

        def subscribes(server):
            try:
                return self.raw(server).call("SUBSCRIBE", "other")
            except EOFError:
                return False
        self.assertFalse(subscribes(leaving))
        subscriber = self.raw(staying)
        subscriber.call("SUBSCRIBE", "news")
        self.assertEqual(self.raw(leaving).call("PUBLISH", "news", "passed on"), 1)
        self.assertEqual(subscriber.read()[2], b"passed on")
        staying.call("CLUSTER", "MEET", "127.0.0.1", leaving.port)
        until(lambda: subscribes(leaving), 10, "it is a member again")

    def test_a_new_primary_gets_every_library(self) -> None:
        cluster = self.routed(1, 0)
        old = cluster.servers[0]
        for name in ("early", "changed"):
            old.call("FUNCTION", "LOAD", library(name))
        new = self.join(cluster)
        until(lambda: len(new.call("FUNCTION", "LIST")) == 2, 10, "it copies the libraries")
        # As by a router that does not know the new primary yet, and by one that does.
        old.call("FUNCTION", "LOAD", library("late"))
        old.call("FUNCTION", "LOAD", "REPLACE", library("changed", 2))
        new.call("FUNCTION", "LOAD", library("own"))
        move_slots(old, new, [slot_of(FAR)])
        client = self.raw(old)
        calls = [("FCALL", name, 1, FAR) for name in ("early", "changed", "late", "own")]
        until(lambda: client.pipeline(calls) == [1, 2, 1, 1], 10, "the new primary has them all")
