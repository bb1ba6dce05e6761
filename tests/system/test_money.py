"""Clients pay each other over all primaries, while slots move, backups run, and nodes and the network fail. No sum ever changes,
an acknowledged payment happens once, and a refused one never. The same holds for restores to random times of the archive.

GUCCHO_MONEY_SECONDS says for how long rounds begin, and GUCCHO_MONEY_SEED chooses the faults. GUCCHO_MONEY_FAULTS, a regular
expression, keeps only the faults whose names match. With an odd seed the nodes pretend to run on separate machines.
"""

import collections
import contextlib
import os
import random
import re
import shutil
import tempfile
import threading
import time
from pathlib import Path

from integration.lib import moves, zones
from integration.lib.archive import Archive, seconds_of, time_text
from integration.lib.bank import Bank
from integration.lib.cluster import outrun_backlog
from integration.lib.files import finish_jobs
from integration.lib.marks import length
from integration.lib.members import wait_members
from integration.lib.resp import ReplyError
from integration.lib.router import RouterCase, routed_cluster
from integration.lib.server import DEFAULTS, kill_at_once
from integration.lib.slots import slot_of
from integration.lib.spans import counter, wait_decided
from integration.lib.transfer import Program, everything, expect_same, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until
from system import firewall
from system.fault_case import PATIENCE, listed
from system.isolation import isolate
from system.local_nodes import mark_servers

STARTS_FIRST = True
SECONDS = length("GUCCHO_MONEY_SECONDS", 90, 600)
SEED = int(os.environ.get("GUCCHO_MONEY_SEED", "1"))
CHOSEN = os.environ.get("GUCCHO_MONEY_FAULTS", "")
SHARDS, NODE_TIMEOUT = 3, 2
RESTORES = 10 if SECONDS < 300 else 50


def say(text):
    print(f"{time.strftime('%T')} {text}", flush=True)


class Faults:
    """Each fault begins on a whole cluster, and heal() ends it."""

    def __init__(self, nodes, bank):
        self.nodes, self.bank, self.dice = nodes, bank, random.Random(SEED)
        self.servers, self.ended, self.full_syncs = nodes.servers, set(), 0
        self.shards = [self.servers[first::SHARDS] for first in range(SHARDS)]

    def deal(self):
        """Each fault has its turn before any comes again."""
        faults = [fault for fault in (
            self.kill_an_owner, self.stop_an_owner, self.freeze_an_owner, self.kill_a_coordinator, self.freeze_a_coordinator,
            self.split_the_network, self.cut_one_link, self.stop_all_in_order, self.kill_all_at_once,
            self.rewrite_the_files, self.sync_in_full) if re.search(CHOSEN, fault.__name__)]
        assert faults, f"no fault matches '{CHOSEN}'"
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
        self.bank.rush()
        return owner

    def busy_coordinator(self):
        coordinator = self.dice.choice(self.servers)
        self.bank.rush(coordinator)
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
        self.bank.rush(coordinator)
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
            self.bank.rush()
            self.stop(server)

    def kill_all_at_once(self):
        self.bank.rush()
        self.kill(*self.servers)

    def perhaps_lose(self, shard):
        """The transactions that a lost shard decides stay in doubt, so files and syncs of the others must carry them."""
        self.bank.rush()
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
        self.bank.rush()
        until(lambda: replica.info("replication").get("master_link_status") != "down", PATIENCE, f"{replica} is synced")
        self.full_syncs += int(primary.info("stats")["sync_full"]) - before
        self.linger()
        self.kill(primary)
        time.sleep(0.5)


class Money(RouterCase, TransferCase):
    def form(self):
        isolate()
        self.nodes = routed_cluster(SHARDS, 1, kinds=[DEFAULTS] * 2 * SHARDS, cluster_node_timeout=NODE_TIMEOUT * 1000,
                                    router_max_wait=NODE_TIMEOUT * 2000, cluster_allow_replica_migration="no",
                                    cluster_require_full_coverage="no", shutdown_timeout=3,
                                    assume_separate_machines="yes" if SEED % 2 else "no")
        self._started.append(self.nodes)
        self.addCleanup(self.nodes.remove)
        mark_servers(self.nodes.servers)
        for index, server in enumerate(self.nodes.servers):
            server.directives["io-threads"] = 1 + index % 2
        wait_members(self.nodes.start().form(), PATIENCE)
        self.spare, self.place = self.routed(1, 0, io_threads=1).servers[0], self.folder()
        self.archive = Archive(self.folder(), "--compress", "--base-every", "60s", "--wait-for-connection", "--wait", 600)
        self.addCleanup(self.archive.kill)
        for server in self.nodes.servers:
            say(f"{server} is {server.node_id()}, with the router port {server.router_port}")

    @contextlib.contextmanager
    def moving_slots(self):
        ended, dice = threading.Event(), random.Random(SEED)

        def move():
            while not ended.wait(dice.uniform(0, 2)):
                with contextlib.suppress(OSError, EOFError, ReplyError, IndexError):
                    slot = slot_of(dice.choice(self.bank.keys))
                    source = self.nodes.owner_of(slot)
                    # Orders that form a ring fail after a minute each, so a longer queue could outlast the test's patience.
                    if source and sum(each["state"] not in moves.ENDED for each in moves.listed(source)) < 2:
                        targets = [server for server in self.nodes.current_primaries() if server is not source]
                        moves.begin(source, dice.choice(targets), slot, slot)
                        self.events["moves ordered"] += 1
        mover = threading.Thread(target=move)
        mover.start()
        try:
            yield
        finally:
            ended.set()
            mover.join()

    @contextlib.contextmanager
    def backing_up(self):
        due = self.bank.ledger.acknowledged()
        program = self.start("backup", "--from", uri(self.faults.dice.choice(self.nodes.servers)), "--to", self.place,
                             "--id", "last")
        yield
        if "result" in program.end(PATIENCE):
            Program("restore", "--from", self.place, "--id", "last", "--to", uri(self.spare), "--replace").result()
            self.bank.check(self.spare.router_port, due)
            self.events["backups"] += 1
        else:
            self.events["backups that failed"] += 1
        shutil.rmtree(self.place / "last", ignore_errors=True)

    def perhaps_kill_the_archiver(self):
        assert self.archive.runs[-1].process.poll() is None, self.archive.notes()[-5:]
        if self.events["kills of the archiver"] == 0 or self.faults.dice.random() < 0.15:
            self.archive.kill()
            self.archive.start(self.faults.dice.choice(self.nodes.servers))
            self.events["kills of the archiver"] += 1

    def restore_random_times(self):
        self.archive.wait_stored(PATIENCE)
        self.archive.stop()
        windows, dice = self.archive.windows(), self.faults.dice
        for first, last in dice.choices(windows, [last - first + 0.1 for first, last in windows], k=RESTORES):
            at = dice.uniform(first, last)
            checkpoint = seconds_of(self.archive.restore(self.spare, time_text(at), "--replace").result()["checkpoint"])
            self.assertTrue(at - 15.001 <= checkpoint <= at, (at, checkpoint))
            self.bank.check_as_of(self.spare.router_port, checkpoint)
            self.events["restores to a time"] += 1
        self.events.update({"chains": len(self.archive.chains()),
                            "seconds in windows": round(sum(last - first for first, last in windows))})
        say("\n".join(note for note in self.archive.notes() if "gap" in note))

    def play_round(self, fault):
        """The backup begins before the fault, or while the cluster recovers from it."""
        is_early = self.faults.dice.random() < 0.7
        if not is_early:
            fault()
        with self.backing_up():
            if is_early:
                fault()
            self.perhaps_kill_the_archiver()
            self.faults.heal()
        self.bank.wait_served()
        self.perhaps_kill_the_archiver()
        self.bank.audit()
        self.events.update(["rounds", fault.__name__])

    def expect_rest(self):
        until(lambda: all(move["state"] in moves.ENDED for server in self.nodes.servers for move in moves.listed(server)),
              PATIENCE, "all moves have ended")
        self.faults.heal()
        self.bank.audit()
        wait_decided(self.nodes.servers, PATIENCE)
        self.nodes.wait_replicated(PATIENCE)
        for first, second in self.faults.shards:
            expect_same(everything([first]), everything([second]))
        self.assertGreater(sum(counter(server, "transaction_commits") for server in self.nodes.servers), 0)

    def keep_evidence(self):
        kept = Path(tempfile.mkdtemp(prefix="guccho-money-"))
        for server in self.nodes.living():
            with contextlib.suppress(OSError, EOFError), open(kept / f"{server.port}.txt", "w") as file:
                for command in ("CLUSTER NODES", "CLUSTER TRANSACTIONS", "INFO everything guccho"):
                    reply = server.ask(*command.split())
                    print(command, reply.decode() if isinstance(reply, bytes) else reply, sep="\n", file=file)
        crashed = {server: server.process.returncode for server in self.nodes.servers
                   if not server.alive() and server not in self.faults.ended}
        kill_at_once(self.nodes.living())
        for server in self.nodes.servers:
            server.kill()
            shutil.move(server.directory, kept / str(server.port))
            Path(server.directory).mkdir()
            shutil.copy(kept / str(server.port) / "server.log", server.log_path)  # for the runner's report
        shutil.copytree(self.place, kept / "backups")
        self.archive.kill()
        shutil.copytree(self.archive.place, kept / "archive")
        (kept / "archiver.txt").write_text("\n".join(self.archive.notes()))
        return f"crashed nodes: {crashed}; clients saw: {self.bank.problems}; {kept} has the nodes' logs and files"

    def test_the_sum_never_changes(self):
        self.form()
        self.bank, self.events = Bank(self.nodes.servers, SEED), collections.Counter()
        self.faults, began = Faults(self.nodes, self.bank), time.monotonic()
        with contextlib.ExitStack() as load:
            try:
                load.enter_context(self.bank)
                self.archive.start(self.nodes.servers[0])
                load.enter_context(self.moving_slots())
                for fault in self.faults.deal():
                    if (seconds := time.monotonic() - began) > SECONDS:
                        break
                    say(f"{seconds:.0f} s, round {self.events['rounds'] + 1}: {fault.__name__}; {listed(self.bank.outcomes)}")
                    self.play_round(fault)
                with self.backing_up():
                    self.bank.rush()
                load.close()
                self.expect_rest()
                self.restore_random_times()
                self.assertGreater(self.events["backups"], 0)
            except Exception as error:
                error.add_note(self.keep_evidence())
                raise
            finally:
                print(f"figure   seed {SEED}: {listed(self.events)}, full syncs: {self.faults.full_syncs}\n"
                      f"figure   {listed(self.bank.outcomes)}; {listed(self.bank.done)}\n"
                      f"errors: {listed(self.bank.errors)}", flush=True)
