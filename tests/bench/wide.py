#!/usr/bin/env python3
"""Each command on data, the longest turns and the memory of many shapes, beside Redis and Valkey. The worst row comes first.

A ratio is the best peer's figure divided by Guccho's, so the peer is better below 1x. README.md has the method."""

import argparse
import contextlib
import os
import statistics
import sys
from collections.abc import Callable, Iterable, Iterator
from functools import partial

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib import peers
from bench.lib.contest import OURS, take_turns
from bench.lib.pair import say
from bench.lib.wide import footprints, long_turns, speed
from bench.lib.wide.contestants import Contestant, alone, behind_routers
from integration.lib.server import CACHE

type Figures = dict[str, float]
type Start = Callable[[], contextlib.AbstractContextManager[Contestant]]


def starters(options: argparse.Namespace) -> dict[str, Start]:
    """Guccho comes first."""
    if options.interface == "workers":
        one = "one worker"
        return {OURS: partial(alone, OURS, CACHE, options.workers), one: partial(alone, one, CACHE)}
    is_routed = options.interface == "router"
    found: dict[str, Start] = {OURS: partial(behind_routers if is_routed else alone, OURS, CACHE)}
    for name in ("redis", "valkey"):
        if (peer := peers.find(name)) is None:
            sys.exit(f"The peer '{name}' is missing. `./dev deps peers` installs it, and needs micromamba.")
        found[peer.label] = partial(alone, peer.label, peer.kind, has_replica=is_routed)
    return found


def speed_rows(starts: dict[str, Start], options: argparse.Namespace) -> Iterator[tuple[str, Figures]]:
    with contextlib.ExitStack() as stack:
        contestants = [stack.enter_context(start()) for start in starts.values()]
        yield from speed.rows(contestants, options.rows, options.seed, options.rounds)


def on_fresh_server(start: Start, measure: Callable[[Contestant], float]) -> float:
    with start() as contestant:
        return measure(contestant)


def turn_rows(starts: dict[str, Start], options: argparse.Namespace) -> Iterator[tuple[str, Figures]]:
    for name in long_turns.names(options.rows):
        measure = partial(long_turns.longest_wait, name)
        yield name, take_turns({label: partial(on_fresh_server, start, measure) for label, start in starts.items()},
                               options.rounds)


def memory_rows(starts: dict[str, Start], options: argparse.Namespace) -> Iterator[tuple[str, Figures]]:
    for name in footprints.names(options.rows):
        measure = partial(footprints.megabytes, footprints.pipelines(name))
        yield name, {label: on_fresh_server(start, measure) for label, start in starts.items()}


PARTS = {"speed": (speed_rows, "µs of CPU for one operation"), "turns": (turn_rows, "ms that another client waits"),
         "memory": (memory_rows, "MB of resident memory")}


def report(unit: str, labels: list[str], measured: Iterable[tuple[str, Figures]]) -> None:
    rows = {}
    for name, figures in measured:
        say(f"{name}: " + ", ".join(f"{figure:.2f}" for figure in figures.values()))
        rows[name] = figures
    ratios = {name: min(others) / figures[OURS] for name, figures in rows.items()
              if (others := [figure for label, figure in figures.items() if label != OURS])}
    print(f"{unit:44}{'ratio':>8}", *(f"{label:>13}" for label in labels))
    for name in sorted(rows, key=lambda name: ratios.get(name, float("inf"))):
        cells = (f"{rows[name][label]:13.2f}" if label in rows[name] else f"{'-':>13}" for label in labels)
        print(f"{name:44}" + (f"{ratios[name]:7.2f}x" if name in ratios else f"{'-':>8}"), *cells)
    if ratios:
        print(f"geometric mean {statistics.geometric_mean(ratios.values()):.2f}x of {len(ratios)} rows; "
              f"{sum(ratio < 1 for ratio in ratios.values())} are below 1x\n", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--parts", nargs="+", choices=PARTS, help="all for a node alone, otherwise only speed")
    parser.add_argument("--interface", choices=("node", "workers", "router"), default="node",
                        help="one worker beside the peers; several workers beside one; or the router ports of three primaries "
                             "with a replica each, beside peers with a replica")
    parser.add_argument("--workers", type=int, default=2, help="for --interface workers")
    parser.add_argument("--rows", default="", metavar="REGEX", help="only the rows whose name matches, such as ^SADD/ or /zset/")
    parser.add_argument("--seed", type=int, default=1, help="varies the sizes and the contents in the rows of speed")
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    if options.rounds < 1 or options.workers < 1:
        parser.error("--rounds and --workers must be at least 1")
    if options.interface == "router" and options.parts not in (None, ["speed"]):
        parser.error("--interface router has only the part speed")
    starts = starters(options)
    for part in options.parts or (PARTS if options.interface == "node" else ["speed"]):
        rows, unit = PARTS[part]
        report(unit, list(starts), rows(starts, options))


if __name__ == "__main__":
    main()
