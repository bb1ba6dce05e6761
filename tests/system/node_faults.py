"""Three shards without an operator, and the faults that strike them: kills, stalls, splits, restarts and slot moves.

The load under test has `keys`, whose slots move, and `rush(coordinator=None)`, which returns while its clients are busiest.
"""

import contextlib
import random
import re
import shutil
import threading
import time
from pathlib import Path

from integration.lib import moves, zones
from integration.lib.cluster import outrun_backlog
from integration.lib.files import finish_jobs
from integration.lib.members import wait_members
from integration.lib.resp import ReplyError
from integration.lib.router import routed_cluster
from integration.lib.server import DEFAULTS, kill_at_once
from integration.lib.slots import slot_of
from integration.lib.wait import until
from system import firewall
from system.fault_case import PATIENCE
from system.isolation import isolate
from system.local_nodes import mark_servers

SHARDS, NODE_TIMEOUT = 3, 2


def say(text):
    print(f"{time.strftime('%T')} {text}", flush=True)


def form_cluster(case, seed, directives):
    """It has a network of its own, and half of its nodes have two workers. With an odd seed they pretend separate machines."""
    isolate()
    nodes = routed_cluster(SHARDS, 1, kinds=[DEFAULTS] * 2 * SHARDS, cluster_node_timeout=NODE_TIMEOUT * 1000,
                           cluster_allow_replica_migration="no", shutdown_timeout=3,
                           assume_separate_machines="yes" if seed % 2 else "no")
    case._started.append(nodes)
    case.addCleanup(nodes.remove)
    mark_servers(nodes.servers)
    for index, server in enumerate(nodes.servers):
        server.directives.update({"io-threads": 1 + index % 2, **directives})
    wait_members(nodes.start().form(), PATIENCE)
    for server in nodes.servers:
        say(f"{server} is {server.node_id()}, with the router port {server.router_port}")
    return nodes


class Faults:
    """Each fault begins on a whole cluster, and heal() ends it."""

    def __init__(self, nodes, load, seed):
        self.nodes, self.load, self.seed, self.dice = nodes, load, seed, random.Random(seed)
        self.servers, self.ended, self.full_syncs = nodes.servers, set(), 0
        self.shards = [self.servers[first::SHARDS] for first in range(SHARDS)]

    def deal(self, chosen):
        """Each fault has its turn before any comes again. `chosen` is a regular expression for their names."""
        faults = [fault for fault in (
            self.kill_an_owner, self.stop_an_owner, self.freeze_an_owner, self.kill_a_coordinator, self.freeze_a_coordinator,
            self.split_the_network, self.cut_one_link, self.stop_all_in_order, self.kill_all_at_once,
            self.rewrite_the_files, self.sync_in_full) if re.search(chosen, fault.__name__)]
        assert faults, f"no fault matches '{chosen}'"
        while True:
            yield from self.dice.sample(faults, len(faults))

    def heal(self):
        firewall.heal()
        for server in self.servers:
            if server.frozen:
                server.thaw()
        self.restart([server for server in self.servers if server in self.ended])
        for server in self.servers:
            server.wait_up(PATIENCE)  # this fails if a node has crashed
        wait_members(self.nodes, PATIENCE)

    def kill(self, *victims):
        assert all(victim.alive() for victim in victims), f"one of {victims} has crashed"
        kill_at_once(victims)
        self.ended.update(victims)
        say(f"  killed {list(victims)}")

    def stop(self, victim):
        status = victim.terminate(PATIENCE)
        assert status == 0, f"{victim} ended with {status}"
        self.ended.add(victim)
        say(f"  stopped {victim}")

    def freeze(self, victim):
        victim.freeze()
        say(f"  froze {victim}")

    def restart(self, servers):
        for server in self.dice.sample(servers, len(servers)):
            server.restart(wait=False)
            self.ended.remove(server)

    def linger(self):
        """Some faults end before the cluster notices them, and others outlast the wait of the routers."""
        time.sleep(self.dice.uniform(*self.dice.choice(((0, 1), (1, 3)))) * NODE_TIMEOUT)

    def primary_of(self, shard):
        return until(lambda: [server for server in shard if server.role() == "master"], PATIENCE, f"{shard} has a primary")[0]

    def busy_owner(self):
        owner = self.primary_of(self.dice.choice(self.shards))
        self.load.rush()
        return owner

    def busy_coordinator(self):
        coordinator = self.dice.choice(self.servers)
        self.load.rush(coordinator)
        return coordinator

    def kill_an_owner(self):
        self.kill(self.busy_owner())
        self.linger()

    def stop_an_owner(self):
        self.stop(self.busy_owner())

    def freeze_an_owner(self):
        self.freeze(self.busy_owner())
        self.linger()

    def kill_a_coordinator(self):
        self.kill(self.busy_coordinator())
        self.linger()

    def freeze_a_coordinator(self):
        self.freeze(self.busy_coordinator())
        self.linger()

    def cut(self, side, other_side, coordinator=None):
        way, program = self.dice.choice((firewall.between, firewall.between, firewall.one_way)), firewall.start()
        self.load.rush(coordinator)
        firewall.drop(way(side, other_side), program)
        say(f"  cut {side} from {other_side} ({way.__name__})")
        self.linger()

    def split_the_network(self):
        order, size = self.dice.sample(self.servers, len(self.servers)), self.dice.randint(1, 3)
        self.cut(order[:size], order[size:])

    def cut_one_link(self):
        near, far = self.dice.sample(self.shards, 2)
        coordinator = self.dice.choice(near)
        self.cut([coordinator], [self.primary_of(far)], coordinator)

    def stop_all_in_order(self):
        for server in self.dice.sample(self.servers, len(self.servers)):
            self.load.rush()
            self.stop(server)

    def kill_all_at_once(self):
        self.load.rush()
        self.kill(*self.servers)

    def perhaps_lose(self, shard):
        """The transactions that a lost shard decides stay in doubt, so files and syncs of the others must carry them."""
        self.load.rush()
        if self.dice.random() < 0.5:
            self.kill(*shard)

    def rewrite_the_files(self):
        self.perhaps_lose(self.dice.choice(self.shards))
        running = [server for server in self.servers if server not in self.ended]
        for server in running:
            until(lambda: not isinstance(server.ask("BGREWRITEAOF"), ReplyError), PATIENCE, f"{server} begins a rewrite")
        for server in running:
            finish_jobs(server, PATIENCE)
        self.kill(*running)

    def sync_in_full(self):
        """The primary dies afterwards, so that the new copy has to serve."""
        shard, other = self.dice.sample(self.shards, 2)
        primary, filler = self.primary_of(shard), zones.shard_keys(self.nodes)[self.shards.index(shard)]
        replica, before = next(server for server in shard if server is not primary), int(primary.info("stats")["sync_full"])
        self.kill(replica)
        outrun_backlog(primary, ("SET", filler, "x" * 500_000), PATIENCE)
        primary.ask("DEL", filler)
        self.perhaps_lose(other)
        self.restart([replica])
        replica.wait_up(PATIENCE)
        self.load.rush()
        until(lambda: replica.info("replication").get("master_link_status") != "down", PATIENCE, f"{replica} is synced")
        self.full_syncs += int(primary.info("stats")["sync_full"]) - before
        self.linger()
        self.kill(primary)
        time.sleep(0.5)

    @contextlib.contextmanager
    def moving_slots(self, events, longest_pause=2):
        ended, dice = threading.Event(), random.Random(self.seed)

        def move():
            while not ended.wait(dice.uniform(0, longest_pause)):
                with contextlib.suppress(OSError, EOFError, ReplyError, IndexError):
                    slot = slot_of(dice.choice(self.load.keys))
                    source = self.nodes.owner_of(slot)
                    # Orders that form a ring fail after a minute each, so a longer queue could outlast the test's patience.
                    if source and sum(each["state"] not in moves.ENDED for each in moves.listed(source)) < 2:
                        targets = [server for server in self.nodes.current_primaries() if server is not source]
                        moves.begin(source, dice.choice(targets), slot, slot)
                        events["moves ordered"] += 1
        mover = threading.Thread(target=move)
        mover.start()
        try:
            yield
        finally:
            ended.set()
            mover.join()

    def keep_evidence(self, kept):
        """Ends the nodes, and moves their logs and files into that folder. Returns the statuses of those that had crashed."""
        for server in self.nodes.living():
            with contextlib.suppress(OSError, EOFError), open(kept / f"{server.port}.txt", "w") as file:
                for command in ("CLUSTER NODES", "CLUSTER TRANSACTIONS", "INFO everything guccho"):
                    reply = server.ask(*command.split())
                    print(command, reply.decode() if isinstance(reply, bytes) else reply, sep="\n", file=file)
        crashed = {server: server.process.returncode for server in self.nodes.servers
                   if not server.alive() and server not in self.ended}
        kill_at_once(self.nodes.living())
        for server in self.nodes.servers:
            server.kill()
            shutil.move(server.directory, kept / str(server.port))
            Path(server.directory).mkdir()
            shutil.copy(kept / str(server.port) / "server.log", server.log_path)  # for the runner's report
        return crashed
