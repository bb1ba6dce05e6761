"""Faults that in-sync replicas promise to survive. Each aims at one shard, and ends before the next begins.

The promise ends when a shard's last member loses its data. So the faults keep to these rules:

- A fault begins only while each shard has two copies.
- Without files, a primary is killed only while its replica is a member, and well before that replica could be dropped.
- With the default AOF or `appendfsync always`, the primary's files have each acknowledged write, so any kill is allowed.
"""

import collections
import contextlib
import random
import signal
import time
from collections.abc import Iterator
from typing import NamedTuple

from integration.lib.resp import ReplyError
from integration.lib.wait import until
from system import firewall
from system.local_nodes import Node, answering_nodes, whole_shards
from system.move_journal import Journal

NODE_TIMEOUT = 1.0  # seconds, the default
STILL_A_MEMBER = 0.5 * NODE_TIMEOUT  # no replica is dropped after so short a silence
DROP_SECONDS = 30

PRIMARY, REPLICA, BOTH = "primary", "replica", "primary and replica"
SIGNALS = {"kill": signal.SIGKILL, "restart": signal.SIGTERM, "stall": signal.SIGSTOP}
SPLITS = ("split", "mute", "deafen", "cut the calls of", "cut the calls to")  # the last four work one way
LINK_CUTS = ("cut the link of", "cut the acknowledgements of")


class Blow(NamedTuple):
    kind: str
    role: str

    def __str__(self) -> str:
        return f"{self.kind} the {self.role}"


class Scenario(NamedTuple):
    first: Blow
    then: Blow | None = None  # while the first one lasts
    after_drop: bool = False  # the second blow waits until the primary has dropped its replica


KILL_PRIMARY = Blow("kill", PRIMARY)

# Every run begins with these, because a short run draws few others.
HARDEST = [Scenario(Blow("cut the link of", REPLICA), KILL_PRIMARY),
           Scenario(Blow("split", REPLICA), Blow("stall", PRIMARY), after_drop=True),
           Scenario(Blow("mute", PRIMARY)),
           Scenario(Blow("stall", REPLICA), KILL_PRIMARY),
           Scenario(Blow("cut the link of", REPLICA), Blow("split", PRIMARY), after_drop=True),
           Scenario(Blow("stall", PRIMARY)),
           Scenario(Blow("restart", PRIMARY)),
           Scenario(Blow("kill", REPLICA))]


def scenarios(with_files: bool) -> list[Scenario]:
    single = [Blow(kind, role) for kind in (*SIGNALS, *SPLITS) for role in (PRIMARY, REPLICA)]
    silences = [Blow(kind, REPLICA) for kind in ("stall", "split", *LINK_CUTS)]
    after_drop = [Blow("stall", PRIMARY), Blow("split", PRIMARY), *([KILL_PRIMARY] if with_files else [])]
    return [*map(Scenario, single), *(Scenario(Blow(kind, REPLICA)) for kind in LINK_CUTS), Scenario(Blow("split", BOTH)),
            *([Scenario(Blow("kill", BOTH))] if with_files else []),
            *(Scenario(first, KILL_PRIMARY) for first in silences),
            *(Scenario(first, then, after_drop=True) for first in silences for then in after_drop)]


def schedule(dice: random.Random, with_files: bool) -> Iterator[Scenario]:
    yield from HARDEST
    every = scenarios(with_files)
    while True:
        yield from dice.sample(every, len(every))


def copies(primary: Node) -> int:
    """The number of copies that an OK of this node stands for. 0 if it does not say."""
    with contextlib.suppress(OSError, EOFError, ReplyError):
        fields = dict(line.partition(":")[::2] for line in primary.call("INFO", "guccho").decode().splitlines())
        return int(fields.get("acknowledge_copies", 0))
    return 0


class Shard(NamedTuple):
    primary: Node
    replica: Node
    all_nodes: list[Node]

    def victims(self, blow: Blow) -> list[Node]:
        return {PRIMARY: [self.primary], REPLICA: [self.replica], BOTH: [self.primary, self.replica]}[blow.role]

    def has_other_replicas(self) -> bool:
        """In a scale-in, the nodes of an emptied shard follow its target for a while, and count as copies there."""
        role = self.primary.call("ROLE")
        return role[0] == b"master" and any(int(port) != self.replica.port for _, port, _ in role[2])

    def dropped_packets(self, blow: Blow) -> list[str]:
        victims = self.victims(blow)
        others = [node for node in self.all_nodes if node not in victims]
        return {"split": firewall.between(victims, others),
                "mute": firewall.one_way(victims, others),
                "deafen": firewall.one_way(others, victims),
                "cut the calls of": firewall.calls(victims, others),
                "cut the calls to": firewall.calls(others, victims),
                "cut the link of": firewall.link(self.replica, self.primary),
                "cut the acknowledgements of": firewall.link(self.replica, self.primary, "--dports")}[blow.kind]


class Faults:
    def __init__(self, state: str, journal: Journal, dice: random.Random, has_members: bool, with_files: bool) -> None:
        """`has_members` is false for `acknowledge primary`. A replica in sync then stands in for a member."""
        self._state, self._journal, self._dice = state, journal, dice
        self._has_members, self._with_files = has_members, with_files
        self._schedule = schedule(dice, with_files)
        self.counts: collections.Counter[str] = collections.Counter()

    def safe_shards(self) -> list[Shard]:
        """The shards with slots. Raises LookupError unless each has one replica, in sync and a member."""
        nodes = answering_nodes(self._state)
        shards, owners = whole_shards(nodes), {line.id for node in nodes for line in node.view if line.slots}
        safe = [Shard(primary, replicas[0], nodes) for primary, replicas in shards.items()
                if primary.line.slots and len(replicas) == 1 and (not self._has_members or copies(primary) == 2)]
        if lacking := owners - {shard.primary.line.id for shard in safe}:
            raise LookupError(f"these owners of slots do not have two copies: {sorted(lacking)}")
        return safe

    def strike(self, shard: Shard) -> None:
        """Plays the next scenario to its end."""
        scenario, began = next(self._schedule), time.monotonic()
        try:
            self._deal(scenario.first, shard)
            if scenario.then and scenario.after_drop:
                self._strike_the_only_member(scenario.then, shard)
            elif scenario.then:
                self._kill_before_the_drop(shard, began)
            elif scenario.first.kind not in ("kill", "restart"):
                # A failover takes a node timeout and an election. Some faults end sooner.
                time.sleep(self._dice.uniform(0.3, 4) * NODE_TIMEOUT)
            else:
                until(lambda: not any(node.runs() for node in shard.victims(scenario.first)), DROP_SECONDS, "the process ends")
        finally:
            for node in (shard.primary, shard.replica):
                node.signal(signal.SIGCONT)
            firewall.heal()
        self._journal.note("the fault ends")

    def _deal(self, blow: Blow, shard: Shard) -> None:
        if blow.kind in SIGNALS:
            for victim in shard.victims(blow):
                victim.signal(SIGNALS[blow.kind])
        else:
            firewall.drop(shard.dropped_packets(blow))
        self.counts[blow.kind if blow.kind in (*SIGNALS, "split") else "link cut" if blow.kind in LINK_CUTS else "one way"] += 1
        self._journal.note(f"FAULT: {blow} (primary {shard.primary.place} at port {shard.primary.port}, "
                           f"replica {shard.replica.place} at port {shard.replica.port})")

    def _kill_before_the_drop(self, shard: Shard, began: float) -> None:
        """The primary holds writes that its replica lacks. With files, the kill may also meet the drop itself."""
        time.sleep(self._dice.uniform(0.05, 2 * NODE_TIMEOUT if self._with_files else 0.6 * STILL_A_MEMBER))
        is_member = not self._has_members or copies(shard.primary) == 2
        if self._with_files or is_member and time.monotonic() < began + STILL_A_MEMBER:
            self._deal(KILL_PRIMARY, shard)
            time.sleep(self._dice.choice((0.05, 0.5, 3)))
        else:
            self.counts["kills left out as too late"] += 1

    def _strike_the_only_member(self, blow: Blow, shard: Shard) -> None:
        """The dropped replica lacks acknowledged writes. It reaches all voters, and must not win."""
        if self._has_members:
            until(lambda: copies(shard.primary) < 2 or shard.has_other_replicas(), DROP_SECONDS,
                  f"{shard.primary.place} drops its replica")
        else:
            time.sleep(1.5 * NODE_TIMEOUT)
        self.counts["drop"] += 1
        time.sleep(self._dice.uniform(0.3, 1))
        # The two stay apart. Else the primary's kernel would still deliver the writes that wait in its socket.
        firewall.drop(firewall.between([shard.primary], [shard.replica]))
        self._deal(blow, shard)
        shard.replica.signal(signal.SIGCONT)
        time.sleep(self._dice.uniform(2.5, 4) * NODE_TIMEOUT)
