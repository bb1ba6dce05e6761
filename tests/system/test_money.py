"""Clients pay each other over all primaries, while slots move, backups run, and nodes and the network fail. No sum ever changes,
an acknowledged payment happens once, and a refused one never. The same holds for restores to random times of the archive.

GUCCHO_MONEY_SECONDS says for how long rounds begin, and GUCCHO_MONEY_SEED chooses the faults. GUCCHO_MONEY_FAULTS, a regular
expression, keeps only the faults whose names match. With an odd seed the nodes pretend to run on separate machines.
"""

import collections
import contextlib
import os
import shutil
import tempfile
import time
from pathlib import Path

from integration.lib import moves
from integration.lib.archive import Archive, seconds_of, time_text
from integration.lib.bank import Bank
from integration.lib.marks import length
from integration.lib.router import RouterCase
from integration.lib.spans import counter, wait_decided
from integration.lib.transfer import Program, everything, expect_same, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until
from system.fault_case import PATIENCE, listed
from system.node_faults import NODE_TIMEOUT, Faults, form_cluster, say

STARTS_FIRST = True
SECONDS = length("GUCCHO_MONEY_SECONDS", 90, 600)
SEED = int(os.environ.get("GUCCHO_MONEY_SEED", "1"))
CHOSEN = os.environ.get("GUCCHO_MONEY_FAULTS", "")
RESTORES = 10 if SECONDS < 300 else 50


class Money(RouterCase, TransferCase):
    def form(self):
        self.nodes = form_cluster(self, SEED, {"router-max-wait": NODE_TIMEOUT * 2000, "cluster-require-full-coverage": "no"})
        self.spare, self.place = self.routed(1, 0, io_threads=1).servers[0], self.folder()
        self.archive = Archive(self.folder(), "--compress", "--base-every", "60s", "--wait-for-connection", "--wait", 600)
        self.addCleanup(self.archive.kill)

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
        crashed = self.faults.keep_evidence(kept)
        shutil.copytree(self.place, kept / "backups")
        self.archive.kill()
        shutil.copytree(self.archive.place, kept / "archive")
        (kept / "archiver.txt").write_text("\n".join(self.archive.notes()))
        return f"crashed nodes: {crashed}; clients saw: {self.bank.problems}; {kept} has the nodes' logs and files"

    def test_the_sum_never_changes(self):
        self.form()
        self.bank, self.events = Bank(self.nodes.servers, SEED), collections.Counter()
        self.faults, began = Faults(self.nodes, self.bank, SEED), time.monotonic()
        with contextlib.ExitStack() as load:
            try:
                load.enter_context(self.bank)
                self.archive.start(self.nodes.servers[0])
                load.enter_context(self.faults.moving_slots(self.events))
                for fault in self.faults.deal(CHOSEN):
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
