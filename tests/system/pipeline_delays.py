"""Delays that a healthy cluster meets every day. They widen races of microseconds to milliseconds."""

import collections
import contextlib
import random
import signal
import time

from integration.lib.cluster import Cluster, covers
from integration.lib.resp import Connection, encode
from integration.lib.slots import slot_of
from system import firewall
from system.fault_case import PATIENCE
from system.node_faults import SHARDS
from system.pipeline_load import TAGS, Load, Round

# An owner refuses a command on a shared link when it has waited for a lock for 20 ms. Some delays are shorter, and some longer.
SHORT, LONG = (0.001, 0.008), (0.025, 0.05)
SLOW_ROUTERS, KILOBITS = 4, (150, 400, 1000)
# It writes to each of its keys, and then counts to its argument.
BUSY_SCRIPT = """for _, key in ipairs(KEYS) do redis.call('SET', key, 'busy') end
for _ = 1, ARGV[1] do end"""
LOOPS_A_SECOND = 100_000_000  # roughly, on a processor of 2 GHz


class Delays:
    """Each delay aims at a running round. Only one thread may freeze nodes, so the test calls play() between its faults."""

    def __init__(self, nodes: Cluster, load: Load, seed: int) -> None:
        self._nodes, self._load, self._dice = nodes, load, random.Random(seed)
        self.counts: collections.Counter[str] = collections.Counter()

    def play(self, seconds: float) -> None:
        self._find_owners()
        self._slow_some_links()
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0 and (running := self._load.running_round(left)):
            time.sleep(self._dice.uniform(0, 0.01))
            # Only a refusal can disturb the order on one link, so the rounds on one primary meet more locks.
            [delay] = self._dice.choices((self.stall_an_owner, self.stall_a_router, self.keep_an_owner_busy, self.hold_a_lock),
                                         (2, 1, 1, 8 if len(set(running.owners)) == 1 else 1))
            delay(running)
            self.counts[delay.__name__] += 1
        firewall.throttle([])

    def _find_owners(self) -> None:
        by_port = {server.port: server for server in self._nodes.servers}
        view = self._dice.choice(self._nodes.servers).cluster_nodes()
        self._load.owners.update({tag: by_port[line.port] for line in view for tag in TAGS if covers(line.slots, slot_of(tag))})

    def _slow_some_links(self) -> None:
        """What one router sends to an owner is then late, and what the others send to it is not."""
        servers, owners = self._nodes.servers, list(dict.fromkeys(self._load.owners.values()))
        pairs = [(router, self._dice.choice(owners)) for router in self._dice.sample(servers, SLOW_ROUTERS)]
        # A slow link from its replica would delay all writes of an owner alike.
        chosen = [(router, owner) for router, owner in pairs if (servers.index(router) - servers.index(owner)) % SHARDS]
        firewall.throttle([match for router, owner in chosen for match in firewall.link(router, owner, "--dports")],
                          self._dice.choice(KILOBITS))
        self.counts["slow links"] += len(chosen)

    @staticmethod
    @contextlib.contextmanager
    def _stalled(server):
        """Server.freeze() waits until all threads stand still, which takes longer than a short stall."""
        server.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            server.process.send_signal(signal.SIGCONT)

    def stall_an_owner(self, running: Round) -> None:
        with self._stalled(self._dice.choice(running.owners)):
            time.sleep(self._dice.uniform(*self._dice.choice((SHORT, SHORT, SHORT, LONG))))

    def stall_a_router(self, running: Round) -> None:
        with self._stalled(self._dice.choice(running.nodes)):
            time.sleep(self._dice.uniform(*SHORT))

    def keep_an_owner_busy(self, running: Round) -> None:
        """With several workers, the script delays only some of the owner's slots and links."""
        index = self._dice.randrange(len(running.tags))
        loops = round(self._dice.uniform(*SHORT) * LOOPS_A_SECOND)
        with Connection(running.owners[index].router_port, timeout=PATIENCE) as client:
            client.ask("EVAL", BUSY_SCRIPT, 1, f"{{{running.tags[index]}}}other", loops)

    def hold_a_lock(self, running: Round) -> None:
        """A transaction locks one slot of the round, and then waits for another primary that is stalled."""
        index = self._dice.randrange(len(running.tags))
        far = [tag for tag in TAGS if self._load.owners[tag] not in running.owners]
        far = far or [tag for tag in TAGS if self._load.owners[tag] is not running.owners[index]]
        if not far:
            return
        far_tag = self._dice.choice(far)
        stalled = self._load.owners[far_tag]
        coordinator = self._dice.choice([server for server in self._nodes.servers if server is not stalled])
        with Connection(coordinator.router_port, timeout=PATIENCE) as client:
            with self._stalled(stalled):
                client.send(encode("EVAL", BUSY_SCRIPT, 2, f"{{{running.tags[index]}}}other", f"{{{far_tag}}}other", 0))
                time.sleep(self._dice.uniform(*LONG))
            client.read()
