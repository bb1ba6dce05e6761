"""A changed configuration reaches every node, one after the other, and clients of the router ports see no error."""

import threading

from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.wait import until
from integration.test_operator import OperatorCase


class Counter:
    """A plain client that counts keys up at one router port after another: it moves on when a node closes its connection, as
    it does before it ends. Each answer is checked. Only a command that was under way then may have happened or not."""

    def __init__(self, ports, name, count=24, connect=lambda port: resp.Connection(port, timeout=30)):
        self._connect = connect
        self.ports, self.values = ports, {f"{name}:{number}": 0 for number in range(count)}
        self.problems, self.done, self.moved, self._connection = [], 0, 0, None
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run)

    def __enter__(self):
        self._thread.start()
        until(lambda: self.done > 0 or self.problems, 10, "the client counts")
        return self

    def __exit__(self, *_):
        self._stop.set()
        self._thread.join()
        if self._connection:
            self._connection.close()

    def _run(self):
        while not self._stop.is_set() and not self.problems:
            for key in self.values:
                self._count(key)

    def _count(self, key):
        before, in_doubt = self.values[key], False
        while not self._stop.is_set():
            try:
                if not self._connection:
                    self._connection = self._connect(self.ports[self.moved % len(self.ports)])
                if in_doubt:
                    before = int(self._connection.call("GET", key) or 0)
                    if before not in (self.values[key], self.values[key] + 1):
                        self.problems.append(f"{key}: {before} after {self.values[key]}")
                    in_doubt = False
                in_doubt = True
                seen = self._connection.call("INCR", key)
                if seen != before + 1:
                    self.problems.append(f"{key}: INCR gave {seen} after {before}")
                self.values[key] = seen
                self.done += 1
                return
            except resp.ReplyError as error:
                self.problems.append(f"{key}: {error}")
                return
            except (OSError, EOFError):
                if self._connection:
                    self._connection.close()
                self._connection = None
                self.moved += 1


class Rollout(OperatorCase):
    @slow
    def test_a_changed_configuration_reaches_every_node_under_load(self):
        cluster = self.local(3, 1).up().wait_settled()
        before = {node.place: node for node in cluster.nodes()}
        cluster.kill_operator()
        earlier = len(cluster.events())
        cluster.write(config={"databases": 37})
        with Counter([node.router_port for node in before.values()], "rollout") as counter:
            cluster.up()
            until(lambda: cluster.condition("RolloutPending") == "True", 20, "the change is seen")
            until(lambda: cluster.condition("RolloutPending") == "False", 150, "every node runs it")
            done = counter.done
            until(lambda: counter.done > done + 100 or counter.problems, 10, "the client goes on")
        self.assertEqual(counter.problems, [])
        cluster.wait_settled()
        for node in cluster.nodes():
            self.assertEqual(node.call("CONFIG", "GET", "databases"), [b"databases", b"37"], node.place)
            self.assertNotEqual(node.pid, before[node.place].pid)
            self.assertEqual(node.id, before[node.place].id)
        restarts = [line for line in cluster.events()[earlier:] if " Restart: " in line]
        self.assertEqual(len(restarts), len(before), "each once:\n" + "\n".join(restarts))
        self.assertEqual(cluster.condition("DataLost"), "False")

        # Another operator over the same directory has nothing to restart.
        pids = [node.pid for node in cluster.nodes()]
        cluster.kill_operator()
        cluster.up(file=False).wait_settled()
        self.assertEqual([node.pid for node in cluster.nodes()], pids)

    def test_a_node_without_replicas_keeps_its_keys_through_a_change(self):
        cluster = self.local(1, 0).up().wait_settled()
        self.assertEqual(cluster.node("0-0").call("SET", "key", "value"), "OK")
        cluster.kill_operator()
        cluster.write(config={"databases": 37})
        cluster.up()
        until(lambda: cluster.node("0-0").call("CONFIG", "GET", "databases")[1] == b"37", 90, "the change is in force")
        cluster.wait_settled()
        primary, = cluster.nodes()
        self.assertEqual(primary.call("GET", "key"), b"value")
        self.assertEqual(cluster.condition("DataLost"), "False")
