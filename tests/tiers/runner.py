"""Runs tiers stage by stage. A failure stops only the stages that need the step that failed."""

import os
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from xml.etree import ElementTree

from . import stamps
from .failures import Failures
from .outcomes import Outcome, within
from .report import Report
from .stages import Stage, Step, Tier, matches, steps_of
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
            return [name for name in tests if matches(self.filters, name)]
        # A failed test may have another name by now. Then the whole stage runs.
        if self.failed and all(any(within(name, whole) for name in tests) for whole in self.failed):
            return [name for name in tests if any(within(name, whole) for whole in self.failed)]
        return tests


def stamp_of(tier: Tier) -> stamps.Stamp:
    return stamps.Stamp(tier.name, stamps.tree_hash(Path(), tier.files(Path())))


class Runner:
    """Call close() after the last run."""

    def __init__(self, report: Report, failures: Failures, repeat: int = 1, leaves_stamps: bool = True) -> None:
        self._report, self._failures, self._repeat, self._leaves_stamps = report, failures, repeat, leaves_stamps
        self._steps = Steps(report)

    def close(self) -> None:
        self._steps.end()

    def run_tiers(self, tiers: Sequence[Tier], full_length: bool) -> None:
        """A tier gets its stamp only here: when all of it passed in one run."""
        os.environ["GUCCHO_WHOLE_GROUPS"] = "1"  # a source that compiles alone may still conflict with its group
        before = {tier.name: stamp_of(tier) for tier in tiers if tier.inputs and self._leaves_stamps}
        stages = [stage for tier in tiers for stage in tier.stages]
        for stage in stages:
            self._failures.expect(stage.name, full_length)
        self._steps.begin_beside([step for stage in stages for step in stage.needs])
        for tier in tiers:
            failed = self._report.failed()
            for stage in tier.stages:
                self._run(Work(stage, full_length))
            if stamp := before.get(tier.name):
                self._settle(tier, stamp, passed=self._report.failed() == failed)

    def _settle(self, tier: Tier, stamp: stamps.Stamp, passed: bool) -> None:
        if not passed:
            stamp.remove()
        elif stamp_of(tier).path == stamp.path:
            stamp.leave()
        else:
            self._report.remark(f"{tier.name}: no stamp, since its inputs changed during the run")

    def run_parts(self, parts: Sequence[Work]) -> None:
        for work in parts:
            if not work.filters:
                self._run(work)
            elif self._has(work.stage, work.stage.needs_to_narrow) and (stage := work.stage.narrowed(work.filters)):
                self._run(replace(work, stage=stage))

    def _has(self, stage: Stage, needs: Sequence[Step]) -> bool:
        if step := self._steps.first_failed(needs):
            self._report.broken(stage.name, f'not run, since "{step.name}" failed')
        return step is None

    def _run(self, work: Work) -> None:
        stage = work.stage
        self._steps.undo(but=steps_of(stage.needs))
        if not self._has(stage, stage.needs):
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
