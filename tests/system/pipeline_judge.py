"""Has Porcupine judge the finished rounds of a load, and counts them."""

import collections
import shutil
import tempfile
from pathlib import Path

from system.fault_case import listed
from system.history import MOST_OPEN, check
from system.pipeline_load import Load, Round

SHOWN = 2  # findings


class Judge:
    def __init__(self, load: Load) -> None:
        self._load, self.kept = load, Path(tempfile.mkdtemp(prefix="guccho-pipelines-"))
        self.outcomes: collections.Counter[str] = collections.Counter()
        self.verdicts: collections.Counter[str] = collections.Counter()

    def __str__(self) -> str:
        return f"rounds: {listed(self.verdicts)}; operations: {listed(self.outcomes)}"

    def findings(self) -> list[str]:
        """Checks the rounds that have ended since the last call. A check that runs out of time is a finding too."""
        rounds: dict[str, Round] = {}
        while not self._load.finished.empty():
            if isinstance(played := self._load.finished.get(), Exception):
                raise played
            self.outcomes.update(played.outcomes)
            if sum(operation.replies is None for operation in played.operations) > MOST_OPEN:
                self.verdicts["not checked"] += 1  # the node of a client has died in the middle of a long pipeline
            elif played.operations:
                rounds[str(played.number)] = played
        findings = check({tag: played.operations for tag, played in rounds.items()}, self.kept, is_ordered=True)
        self.verdicts["Ok"] += len(rounds) - len(findings)
        self.verdicts.update(f"{each.verdict} on {rounds[each.tag].spread}" for each in findings)
        return [f"--- {each.verdict}: {rounds[each.tag]}\n{each.explanation}" for each in findings]

    def expect_no_finding(self) -> None:
        findings = self.findings()
        assert not findings, "\n".join([f"{len(findings)} rounds failed the check; {self.kept} has them, and pictures",
                                        *findings[:SHOWN]])

    def conclude(self) -> None:
        """Call it when the load has ended."""
        self.expect_no_finding()
        assert set(self.verdicts) <= {"Ok", "not checked"}, f"some rounds failed the check: {self}"
        assert self.verdicts["Ok"] > 5 * self.verdicts["not checked"], f"too few rounds were checked: {self}"
        assert self.outcomes["answered"] > self.outcomes.total() / 2, f"too few operations have run: {self}"
        shutil.rmtree(self.kept)
