"""Clients write while nodes fail and the operator changes the cluster. Porcupine must find each history linearizable.

A round plays some faults, scales or rolls the cluster, reads all keys and checks their histories. GUCCHO_HISTORIES_SECONDS says
for how long rounds begin, and GUCCHO_HISTORIES_SEED chooses the faults. GUCCHO_HISTORIES_MODE chooses the settings:

- auto: the defaults, and some clients read. With an odd seed the nodes pretend to run on separate machines.
- replica: no files, or with an even seed `appendfsync always`.
- primary: the same files. The test then only counts the histories with losses.
"""

import collections
import itertools
import os
import random
import signal
import time
from collections.abc import Callable
from pathlib import Path

from integration.lib.cluster import covers
from integration.lib.marks import length
from integration.lib.wait import until
from system import firewall
from system.fault_case import PATIENCE, FaultCase, listed
from system.history import CHECKER, Finding
from system.history_faults import Faults, Shard
from system.history_load import Load
from system.move_load import slot_of

STARTS_FIRST = True
SECONDS = length("GUCCHO_HISTORIES_SECONDS", 100, 600)
SEED = int(os.environ.get("GUCCHO_HISTORIES_SEED", "1"))
MODE = os.environ.get("GUCCHO_HISTORIES_MODE", "auto")
SIZES = (3, 4)
READERS = 4
STRIKES = 3  # in a round, before its change


class HistoryCase(FaultCase):
    def prepare_cluster(self, mode: str, with_files: bool) -> None:
        self.assertTrue(CHECKER.exists(), f"{CHECKER} is missing: run ./dev deps checker")
        if mode == "auto":
            self.prepare(SIZES, config={"io-threads": 2, **({"assume-separate-machines": "yes"} if SEED % 2 else {})})
        else:
            self.prepare(SIZES, config={"io-threads": 2, **({"appendfsync": "always"} if with_files else {})},
                         persistence={"mode": "log" if with_files else "none"}, durability={"acknowledge": mode})
        self.dice, self.rounds, self.readers = random.Random(SEED), 0, READERS if mode == "auto" else 0
        self.faults = Faults(self.cluster.state, self.journal, self.dice, mode != "primary", with_files)
        self.outcomes: collections.Counter[str] = collections.Counter()
        self.verdicts: collections.Counter[str] = collections.Counter()

    def summary(self) -> str:
        return (f"seed {SEED}: {self.rounds} rounds, {self.journal.moves} moves\nfaults: {listed(self.faults.counts)}\n"
                f"operations: {listed(self.outcomes)}\nhistories: {listed(self.verdicts)}")

    def safe_shards(self) -> list[Shard]:
        return until(self.faults.safe_shards, PATIENCE, "each shard has two copies")

    def recovered_shards(self) -> list[Shard]:
        """Waits until each client gets replies again, and each shard has two copies."""
        self.load.nodes, now = self.safe_shards()[0].all_nodes, time.monotonic()
        until(lambda: self.load.all_answered_since(now), PATIENCE, "each client has a write answered")
        return self.safe_shards()

    def play_round(self, events: Callable[[], None]) -> list[Finding]:
        self.rounds += 1
        self.journal.note(f"round {self.rounds}")
        self.load = Load(f"{SEED}:{self.rounds}", self.safe_shards()[0].all_nodes, self.readers)
        with self.load.running():
            events()
            self.recovered_shards()
        until(lambda: self.load.read_all_keys(self.safe_shards()[0].primary.router_port), PATIENCE, "all keys are read")
        findings = self.load.recorder.check(Path(self.kept))
        self.outcomes += self.load.counts()
        self.verdicts.update(["Ok"] * (len(self.load.recorder.histories) - len(findings)) + [each.verdict for each in findings])
        return findings

    def expect_none(self, findings: list[Finding]) -> None:
        if findings:
            texts = [f"--- {{{each.tag}}} in slot {slot_of(each.tag.encode())}: {each.verdict}\n{each.explanation}"
                     for each in findings[:3]]
            self.fail("\n".join([f"{len(findings)} histories failed the check; {self.kept} has them, and pictures", *texts]))


class Histories(HistoryCase):
    def test_the_history_of_each_key_is_linearizable(self) -> None:
        self.prepare_cluster(MODE, with_files=MODE == "auto" or SEED % 2 == 0)
        with self.reporting():
            self.start_operator().wait_settled(PATIENCE)
            changes, end = (self.scale, self.roll_out, self.scale), time.monotonic() + SECONDS
            for change in itertools.cycle(changes):
                findings = self.play_round(lambda: self.strike_and(change))
                self.expect_none([each for each in findings if MODE != "primary" or each.verdict != "Illegal"])
                if MODE != "primary":
                    self.expect_no_reported_loss()
                if self.rounds >= len(changes) and time.monotonic() > end:
                    break

    def expect_no_reported_loss(self) -> None:
        """A killed primary may have sent a dropped replica writes that it had neither stored nor acknowledged. If that replica
        answers only after the restart, the primary cannot tell them from writes that a rolled back volume lacks, and says so."""
        condition = self.cluster.status()["conditions"]["DataLost"]
        if condition["status"] != "False":
            losses = condition["message"].count("Shard ")
            self.assertEqual(condition["message"].count("serves the data of its files"), losses, condition)
            late_answers = Path(self.kept, "all.log").read_text().count("DataLost: the files of this primary lacked")
            self.assertIn(losses, range(1, late_answers + 1), condition)

    def strike(self) -> None:
        self.faults.strike(self.dice.choice(self.recovered_shards()))

    def strike_and(self, change: Callable[[], None]) -> None:
        for _ in range(STRIKES):
            self.strike()
        self.recovered_shards()
        change()
        until(self.is_scaled, PATIENCE, f"the cluster is Ready with {self.cluster.spec}")

    def scale(self) -> None:
        size = next(size for size in SIZES if size != self.cluster.spec["primaries"])
        self.journal.note(f"the cluster scales to {size} primaries")
        self.faults.counts["scale out" if size == max(SIZES) else "scale in"] += 1
        self.cluster.spec["primaries"], moves = size, self.journal.moves
        self.cluster.run("scale", "--primaries", str(size))
        until(lambda: self.journal.moves > moves, PATIENCE, "slots begin to move")
        # The operator ends the nodes of a shard that leaves, so only the others are sure to keep a second copy.
        staying = [shard for shard in self.safe_shards() if int(shard.primary.place.split("-")[0]) < size]
        self.faults.strike(self.dice.choice(staying))

    def roll_out(self) -> None:
        """No fault comes meanwhile: it could meet a shard whose other node the operator has just ended."""
        self.journal.note("a rollout begins")
        self.faults.counts["rollout"] += 1
        nodes = self.safe_shards()[0].all_nodes
        self.cluster.kill_operator()
        self.cluster.write(config={**self.cluster.spec["config"], "databases": 16 + self.faults.counts["rollout"] % 2})
        self.start_operator()
        until(lambda: not any(node.runs() for node in nodes), PATIENCE, "each node has restarted")


class Losses(HistoryCase):
    def test_the_checker_finds_the_losses_of_acknowledge_primary(self) -> None:
        self.prepare_cluster("primary", with_files=False)
        with self.reporting():
            self.start_operator().wait_settled(PATIENCE)
            self.expect_none(self.play_round(lambda: time.sleep(1)))
            findings = self.play_round(self.cut_the_link_and_kill)
            self.expect_none([each for each in findings if each.verdict != "Illegal"])
            self.assertTrue(any(covers(self.lost_slots, slot_of(each.tag.encode())) for each in findings), findings)

    def cut_the_link_and_kill(self) -> None:
        primary, replica, _ = self.recovered_shards()[0]
        self.lost_slots = primary.line.slots
        firewall.drop(firewall.link(replica, primary))
        # Hundreds of writes, far more than the clients can have under way. So most of them were acknowledged.
        enough = primary.call("ROLE")[1] + 30_000
        until(lambda: primary.call("ROLE")[1] > enough, PATIENCE, "the primary acknowledges writes that its replica lacks")
        primary.signal(signal.SIGKILL)
        self.faults.counts.update(["link cut", "kill"])
        until(lambda: replica.call("ROLE")[0] == b"master", PATIENCE, "the replica takes over")
        firewall.heal()
