"""The tests that failed or were not reached in earlier runs of this checkout, for ./dev test --failed."""

import json
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path

from .outcomes import Outcome, within


@dataclass
class Entry:
    tests: list[str]  # empty: the whole stage
    full_length: bool
    causes: dict[str, str] = field(default_factory=dict)  # by the test's name


class Failures:
    """Every change is saved at once, so a run that is interrupted can be resumed."""

    def __init__(self, path: Path) -> None:
        self._path = path
        saved = json.loads(path.read_text()) if path.exists() else {}
        self.of_stage = {stage: Entry(**entry) for stage, entry in saved.items()}

    def _save(self) -> None:
        self._path.parent.mkdir(parents=True, exist_ok=True)
        new = self._path.with_suffix(".new")
        new.write_text(json.dumps({stage: asdict(entry) for stage, entry in self.of_stage.items()}, indent=1))
        new.replace(self._path)

    def expect(self, stage: str, full_length: bool) -> None:
        """The whole stage counts as failed until it has run."""
        self.of_stage[stage] = Entry([], full_length)
        self._save()

    def note(self, stage: str, ran: Sequence[Outcome], whole: bool, full_length: bool) -> None:
        """`whole`: these outcomes replace all that is known of the stage."""
        before = None if whole else self.of_stage.get(stage)
        if before and not before.tests:
            return
        left = [name for name in (before.tests if before else []) if not any(within(each.name, name) for each in ran)]
        failed = sorted({*left, *(each.name for each in ran if not each.passed)})
        if failed:
            causes = (before.causes if before else {}) | {each.name: each.cause for each in ran if not each.passed}
            self.of_stage[stage] = Entry(failed, full_length or bool(before and before.full_length),
                                         {name: causes.get(name, "") for name in failed})
        else:
            self.of_stage.pop(stage, None)
        self._save()
