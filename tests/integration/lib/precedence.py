"""Judges a history of commands on counters: could one server have given these replies?

Each reply tells the version of the keys that its command has used. That orders the commands of one key. A connection's
commands have their own order, and so do commands that did not overlap in time. One server can give the history exactly
if these orders together have no cycle.
"""

import graphlib
import itertools
from collections import defaultdict
from collections.abc import Hashable, Iterable
from dataclasses import dataclass, field


@dataclass(eq=False)
class Operation:
    """A command or a transaction. Times are of one monotonic clock."""

    client: int
    text: str
    sent: float
    answered: float
    wrote: dict[str, int] = field(default_factory=dict)  # the version that it gave to a key
    read: dict[str, int] = field(default_factory=dict)  # the version that it saw, of a key that it did not write


def _by_version(history: list[Operation]) -> Iterable[tuple[Hashable, Hashable]]:
    writers = {(key, version): each for each in history for key, version in each.wrote.items()}
    if len(writers) != sum(len(each.wrote) for each in history):
        raise AssertionError("two writes got the same version")
    for each in history:
        seen = {key: version - 1 for key, version in each.wrote.items()} | each.read
        for key, version in seen.items():
            if version != 0 and (key, version) not in writers:
                raise AssertionError(f"{each} saw version {version} of {key}, which no reply has")
            if version != 0:
                yield writers[key, version], each
        yield from ((each, writers[key, version + 1]) for key, version in each.read.items() if (key, version + 1) in writers)


def _by_client(history: list[Operation]) -> Iterable[tuple[Hashable, Hashable]]:
    of_client = defaultdict(list)
    for each in history:
        of_client[each.client].append(each)
    return itertools.chain.from_iterable(map(itertools.pairwise, of_client.values()))


def _by_time(history: list[Operation]) -> Iterable[tuple[Hashable, Hashable]]:
    yield from itertools.pairwise(sorted({time for each in history for time in (each.sent, each.answered)}))
    for each in history:
        yield each.sent, each
        yield each, each.answered


def contradiction(history: list[Operation]) -> list[Operation]:
    """Operations of which each must precede the next, and the last the first. Empty: one server could give the history.

    The operations of each client must be listed in the order in which it sent them.
    """
    order: graphlib.TopologicalSorter[Hashable] = graphlib.TopologicalSorter()
    for earlier, later in itertools.chain(_by_version(history), _by_client(history), _by_time(history)):
        order.add(later, earlier)
    try:
        order.prepare()
    except graphlib.CycleError as cycle:
        return [each for each in cycle.args[1] if isinstance(each, Operation)]
    return []
