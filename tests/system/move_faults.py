"""Stalls, network splits and kills, aimed at the nodes of a slot move.

A correct cluster may lose a confirmed write in some cases, so the faults keep to these rules:

- Faults begin only while the source and the target each have replicas, all of them in sync. They end before the next begin.
- At most one node of a shard is killed.
- The primary of a killed replica suffers no fault. Else the replica could take over with the older data of its files.
- A stall or a split ends at most 3 s after a kill. After ten node timeouts, a restarted primary may serve its own files.
"""

import collections
import contextlib
import signal
import time
from typing import NamedTuple

from system import firewall
from system.local_nodes import answering_nodes, whole_shards

SOURCE, TARGET, SOURCE_REPLICA, TARGET_REPLICA = ROLES = "source", "target", "source's replica", "target's replica"


class Blow(NamedTuple):
    kind: str  # stall, kill, split (these nodes from all others) or cut (only between these two)
    roles: tuple[str, ...]

    def __str__(self):
        return f"{self.kind} {' and '.join(self.roles)}"


class Scenario(NamedTuple):
    first: Blow
    then_kill: str | None = None  # a primary, while the first fault lasts


def scenarios():
    sides = [*((role,) for role in ROLES), (SOURCE, TARGET), (SOURCE, SOURCE_REPLICA), (TARGET, TARGET_REPLICA),
             (SOURCE_REPLICA, TARGET_REPLICA)]
    lasting = [*(Blow(kind, side) for kind in ("stall", "split") for side in sides), Blow("cut", (SOURCE, TARGET))]
    kills = [*((role,) for role in ROLES), (SOURCE, TARGET), (SOURCE, TARGET_REPLICA), (SOURCE_REPLICA, TARGET)]
    return [*(Scenario(Blow("kill", roles)) for roles in kills), *map(Scenario, lasting),
            *(Scenario(blow, victim) for blow in lasting for victim in (SOURCE, TARGET))]


# Every run begins with these, because a short run draws few others.
HARDEST = [Scenario(Blow("stall", (TARGET_REPLICA,)), TARGET), Scenario(Blow("split", (SOURCE, TARGET))),
           Scenario(Blow("kill", (SOURCE,))), Scenario(Blow("split", (TARGET_REPLICA,)), TARGET)]


def schedule(dice):
    yield from HARDEST
    while True:
        every = scenarios()
        yield from dice.sample(every, len(every))


class Faults:
    def __init__(self, state, journal, dice):
        self._state, self._journal, self._dice = state, journal, dice
        self._schedule = schedule(dice)
        self.counts = collections.Counter()

    def strike_next_move(self):
        """Plays the next scenario to its end, if a move between two whole shards begins within a moment."""
        nodes = answering_nodes(self._state)
        shards = whole_shards(nodes)
        # Started ahead, because a move takes little longer than the start of a program.
        with firewall.start() as program:
            if not (move := self._journal.next_move(0.4)):
                return False
            source = next((node for node in shards if node.place == move.source), None)
            target = next((node for node in shards if node.line.id == move.target_id), None)
            if not source or not target:
                return False
            cast = {SOURCE: source, TARGET: target, SOURCE_REPLICA: self._dice.choice(shards[source]),
                    TARGET_REPLICA: self._dice.choice(shards[target])}
            scenario = next(self._schedule)
            # A move copies for some milliseconds and then switches. It takes longer on a busy machine.
            time.sleep(self._dice.random() * self._dice.choice((0.002, 0.01, 0.02, 0.05)))
            with self._suffering(scenario.first, cast, nodes, program):
                self._go_on(scenario, cast)
        return True

    def _go_on(self, scenario, cast):
        if scenario.first.kind == "kill":
            return
        # A failover takes a node timeout of 1 s and an election. Some faults end sooner.
        time.sleep(self._dice.uniform(2.5, 4) if scenario.then_kill else self._dice.uniform(0.3, 4))
        if scenario.then_kill:
            cast[scenario.then_kill].signal(signal.SIGKILL)
            self._record(Blow("kill", (scenario.then_kill,)), cast)
            time.sleep(self._dice.choice((0, 0.5, 3)))

    @contextlib.contextmanager
    def _suffering(self, blow, cast, nodes, program):
        victims = [cast[role] for role in blow.roles]
        if blow.kind in ("stall", "kill"):
            for victim in victims:
                victim.signal(signal.SIGSTOP if blow.kind == "stall" else signal.SIGKILL)
        elif blow.kind == "cut":
            firewall.drop(firewall.between(victims[:1], victims[1:]), program)
        else:
            firewall.drop(firewall.between(victims, [node for node in nodes if node not in victims]), program)
        self._record(blow, cast)
        try:
            yield
        finally:
            if blow.kind == "stall":
                for victim in victims:
                    victim.signal(signal.SIGCONT)
            elif blow.kind != "kill":
                firewall.heal()
        if blow.kind != "kill":
            self._journal.note(f"the {blow.kind} ends")

    def _record(self, blow, cast):
        self.counts[blow.kind] += 1
        self._journal.note(f"FAULT: {blow} ({', '.join(f'{role} {node.place}' for role, node in cast.items())})")
