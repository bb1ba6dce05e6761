"""Runs tests. Without a word, it runs the tier "quick".

  ./dev test [TIER...]              those tiers; "all" is every tier at full length, and "gate" the tiers that CI always runs
  ./dev test ci                     the gate, then the tiers that lack a stamp and fit into --minutes
  ./dev test [TIER...] FILTER...    the tests whose name has FILTER in it, or matches it as a regular expression.
                                    Without a tier: among the tests that need no root and no sanitizer
"""

import argparse
import contextlib
import signal
from collections.abc import Sequence
from pathlib import Path

from . import budgets, causes, schedule, seeds, stamps
from .failures import Failures
from .report import Report
from .runner import Runner, Work, stamp_of
from .stages import Stage, Tier, When

FAILURES = Path("build/failed-tests.json")
INTERRUPTED = 130
CI_MINUTES = 78


def _parse(tiers: Sequence[Tier], words: Sequence[str]) -> argparse.Namespace:
    names = [*(tier.name for tier in tiers), "gate", "ci", "all"]
    parser = argparse.ArgumentParser(prog="./dev test", description=__doc__, epilog=f"tiers: {', '.join(names)}",
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--changed", action="store_true", help="leave out each tier that has passed with its present inputs")
    parser.add_argument("--full", action="store_true", help="run the tiers at full length, as a part of all")
    parser.add_argument("--failed", action="store_true", help="run the tests that failed or were not reached")
    parser.add_argument("--repeat", type=int, default=1, metavar="N", help="run the tests that FILTER names N times")
    parser.add_argument("--seed", type=int, metavar="N", help="give the random tests the seed N in place of their fixed ones")
    parser.add_argument("--minutes", type=float, help=f"ci starts no tier that should end later (default: {CI_MINUTES})")
    parser.add_argument("--list", action="store_true", help="print the stages that would run, and run nothing")
    parser.add_argument("words", nargs="*", metavar="TIER|FILTER")
    arguments = parser.parse_intermixed_args(words)
    every_tier = "all" in arguments.words
    arguments.full_length = every_tier or arguments.full
    arguments.ci = "ci" in arguments.words
    gate = arguments.ci or "gate" in arguments.words
    arguments.tiers = [tier for tier in tiers
                       if every_tier or tier.name in arguments.words or (gate and tier.when is When.GATE)]
    arguments.filters = [word for word in arguments.words if word not in names]
    if arguments.repeat < 1:
        parser.error("--repeat needs a number of 1 or more")
    if arguments.seed is not None and (arguments.seed < 1 or arguments.changed):
        parser.error("--seed needs a number of 1 or more, and takes no --changed")
    if arguments.ci and (len(arguments.words) > 1 or arguments.changed):
        parser.error("ci takes no other tier, no filter and no --changed")
    if arguments.full and (arguments.ci or arguments.failed or arguments.changed):
        parser.error("--full takes no ci, no --failed and no --changed")
    if arguments.minutes is not None and not arguments.ci:
        parser.error("--minutes is for ci")
    if arguments.failed and (arguments.words or arguments.changed):
        parser.error("--failed takes no tier, no filter and no --changed")
    if arguments.changed and (arguments.filters or arguments.full_length):
        parser.error(f"--changed is for whole tiers other than all: {', '.join(tier.name for tier in tiers)}")
    if arguments.repeat > 1 and not (arguments.filters or arguments.failed):
        parser.error("--repeat needs the name of a test, or --failed")
    return arguments


def _due(tiers: Sequence[Tier], report: Report) -> list[Tier]:
    stamped = [tier for tier in tiers if tier.inputs and stamp_of(tier).exists()]
    for tier in stamped:
        report.remark(f"{tier.name}: left out, since it has passed with these inputs")
    return [tier for tier in tiers if tier not in stamped]


def _run_due_tiers(tiers: Sequence[Tier], minutes: float, runner: Runner, report: Report) -> None:
    allowed = budgets.Budgets(budgets.FILE)
    for tier in _due(schedule.longest_waiting_first([tier for tier in tiers if tier.when is When.DUE]), report):
        end = (report.elapsed() + schedule.seconds_for(tier, allowed, report.timed_names(), report.elapsed())) / 60
        if end < minutes:
            print(f"\n==== {tier.name}, which should end by minute {end:.0f}", flush=True)
            runner.run_tiers([tier], full_length=False)
        else:
            report.remark(f"{tier.name}: left out, since it would end at minute {end:.0f} of {minutes:g}")
    for tier in tiers:
        if tier.when is When.NIGHTLY:
            report.remark(f"{tier.name}: left out, since only the nightly workflow runs it")


def _failed_parts(tiers: Sequence[Tier], failures: Failures) -> list[Work]:
    return [Work(stage, entry.full_length, failed=entry.tests)
            for tier in tiers for stage in tier.stages if (entry := failures.of_stage.get(stage.name))]


def main(tiers: Sequence[Tier], searched: Sequence[Stage], words: Sequence[str]) -> int:
    """`searched`: the stages in which a filter without a tier looks. The first tier is the default."""
    arguments = _parse(tiers, words)
    report, failures = Report(), Failures(FAILURES)
    whole: list[Tier] = []
    if arguments.failed:
        parts = _failed_parts(tiers, failures)
        report.remark("This run leaves no stamp: a tier counts only when all of it passes in one run." if parts
                      else "No failure is on record.")
    elif arguments.filters:
        stages = [stage for tier in arguments.tiers for stage in tier.stages] or searched
        parts = [Work(stage, arguments.full_length, arguments.filters) for stage in stages]
    else:
        whole = arguments.tiers or list(tiers[:1])
        whole = _due(whole, report) if arguments.changed else whole
        parts = [Work(stage) for tier in whole for stage in tier.stages]
    if arguments.list:
        for work in parts:
            stage = work.stage.name
            print(*[causes.listed(stage, name, failures.of_stage[stage].causes.get(name, "")) for name in work.failed] or [stage],
                  sep="\n")
        return 0

    signal.signal(signal.SIGTERM, signal.default_int_handler)
    if arguments.seed:
        seeds.choose(arguments.seed)
        report.remark(f"This run had --seed {arguments.seed}, so it leaves no stamp.")
    runner, status = Runner(report, failures, arguments.repeat, leaves_stamps=not arguments.seed), 1
    try:
        stamps.drop_unused()
        with contextlib.closing(runner):
            if whole:
                runner.run_tiers(whole, arguments.full_length)
            else:
                runner.run_parts(parts)
            if arguments.ci:
                _run_due_tiers(tiers, CI_MINUTES if arguments.minutes is None else arguments.minutes, runner, report)
    except KeyboardInterrupt:
        report.broken("the run", "interrupted")
        status = INTERRUPTED
    if arguments.filters and report.passed() + report.failed() == 0:
        hint = "" if arguments.tiers else f"; to look in a tier, name it first: {', '.join(tier.name for tier in tiers)}"
        report.broken(" ".join(arguments.filters), f"no test matches{hint}")
    # The budgets are for whole stages at the length of CI.
    report.print(budgets.Budgets(budgets.FILE) if whole and not arguments.full_length else None)
    return status if report.failed() else 0
