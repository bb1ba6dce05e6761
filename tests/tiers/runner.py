"""Runs tiers stage by stage. A failure stops only the stages that need the step that failed."""

import os
import re
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from . import stamps
from .failures import Failures
from .outcomes import Outcome, within
from .report import Report
from .stages import Stage, Tier, steps_of
from .steps import Steps


@dataclass(frozen=True)
class Work:
    """A stage, or a part of it."""

    stage: Stage
    full_length: bool = False
    filters: Sequence[str] = ()  # a part of a name, or a regular expression; any may match
    failed: Sequence[str] = ()  # whole names

    def chosen(self) -> list[str]:
        tests = self.stage.tests()
        if self.filters:
            return [name for name in tests if any(_matches(part, name) for part in self.filters)]
        # A failed test may have another name by now. Then the whole stage runs.
        if self.failed and all(any(within(name, whole) for name in tests) for whole in self.failed):
            return [name for name in tests if any(within(name, whole) for whole in self.failed)]
        return tests


def _matches(part: str, name: str) -> bool:
    try:
        return part in name or re.search(part, name) is not None
    except re.error:
        return False


def stamp_of(tier: Tier) -> stamps.Stamp:
    return stamps.Stamp(tier.name, stamps.tree_hash(Path(), tier.files(Path())))


class Runner:
    def __init__(self, report: Report, failures: Failures, repeat: int = 1) -> None:
        self._report, self._failures, self._repeat = report, failures, repeat
        self._steps = Steps(report)

    def run_tiers(self, tiers: Sequence[Tier], full_length: bool) -> None:
        """A tier gets its stamp only here: when all of it passed in one run."""
        before = {tier.name: stamp_of(tier) for tier in tiers if tier.inputs}
        stages = [stage for tier in tiers for stage in tier.stages]
        for stage in stages:
            self._failures.expect(stage.name, full_length)
        try:
            self._steps.begin_beside([step for stage in stages for step in stage.needs])
            for tier in tiers:
                failed = self._report.failed()
                for stage in tier.stages:
                    if stage.after_verdict and stage is stages[-1]:
                        self._report.print_verdict(stage.name)
                    self._run(Work(stage, full_length))
                if stamp := before.get(tier.name):
                    self._settle(tier, stamp, passed=self._report.failed() == failed)
        finally:
            self._steps.end()

    def _settle(self, tier: Tier, stamp: stamps.Stamp, passed: bool) -> None:
        if not passed:
            stamp.remove()
        elif stamp_of(tier).path == stamp.path:
            stamp.leave()
        else:
            self._report.remark(f"{tier.name}: no stamp, since its inputs changed during the run")

    def run_parts(self, parts: Sequence[Work]) -> None:
        try:
            for work in parts:
                if not (work.filters and work.stage.lists_before_needs) or work.chosen():
                    self._run(work)
        finally:
            self._steps.end()

    def _run(self, work: Work) -> None:
        stage = work.stage
        self._steps.undo(but=steps_of(stage.needs))
        if step := self._steps.first_failed(stage.needs):
            self._report.broken(stage.name, f'not run, since "{step.name}" failed')
            return
        if stage.needs_quiet or work.full_length:
            self._steps.wait_for_background()
        os.environ["GUCCHO_TEST_FULL"] = "1" if work.full_length else "0"
        try:
            names = work.chosen()
            if not names:
                if not work.filters:
                    self._report.broken(stage.name, "it has no tests")
                return
            with self._report.timed(stage.name):
                ran = [outcome for _ in range(self._repeat) for outcome in self._once(stage, names)]
        except (subprocess.CalledProcessError, ElementTree.ParseError) as error:
            self._report.broken(stage.name, str(error))
            return
        self._failures.note(stage.name, ran, whole=not work.filters, full_length=work.full_length)

    def _once(self, stage: Stage, names: Sequence[str]) -> list[Outcome]:
        ran = stage.run(names)
        ended = {outcome.name for outcome in ran}
        ran += [Outcome(name, passed=False) for name in names if name not in ended]
        self._report.add(stage.name, ran)
        return ran
