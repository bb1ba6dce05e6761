"""Stalls, network splits and kills, aimed at the nodes of a slot move.

A correct cluster may lose a confirmed write in some cases, so the faults keep to these rules:

- Faults begin only while the source and the target each have replicas, all of them in sync. They end before the next begin.
- At most one node of a shard is killed.
- The primary of a killed replica suffers no fault. Else the replica could take over with the older data of its files.
- A stall or a split ends at most 3 s after a kill. After ten node timeouts, a restarted primary may serve its own files.
"""

import collections
import contextlib
import os
import signal
import subprocess
import time
from pathlib import Path
from typing import NamedTuple

from integration.lib.local import parse_identity, running
from integration.lib.resp import Connection, ReplyError
from integration.lib.server import GUCCHO, NodeLine
from system.isolation import run

SOURCE, TARGET, SOURCE_REPLICA, TARGET_REPLICA = ROLES = "source", "target", "source's replica", "target's replica"

# All nodes have the address 127.0.0.1. So each place runs with a group ID of its own, and that marks its connections.
FIRST_GROUP = 20000
MOST_SHARDS, MOST_PLACES = 6, 4
NODE_PROGRAM = f"""#!/bin/sh
place=${{2##*/}}
exec setpriv --clear-groups --regid $(({FIRST_GROUP} + ${{place%-*}} * {MOST_PLACES} + ${{place#*-}})) '{GUCCHO.executable}' "$@"
"""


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


def prepare_network(directory):
    """Call it in a network of the test's own. Returns the program that the operator has to run nodes with."""
    for group in range(FIRST_GROUP, FIRST_GROUP + MOST_SHARDS * MOST_PLACES):
        run("iptables", "-A", "OUTPUT", "-p", "tcp", "--syn", "-m", "owner", "--gid-owner", group,
            "-j", "CONNMARK", "--set-mark", group)
    program = Path(directory, "node-in-its-group")
    program.write_text(NODE_PROGRAM)
    program.chmod(0o755)
    return str(program)


def fields_of(path):
    return dict(line.partition(" ")[::2] for line in path.read_text().splitlines())


class Node:
    """A running node, as its files and its own answers describe it."""

    def __init__(self, directory):
        self.place = directory.name
        shard, ordinal = map(int, self.place.split("-"))
        self.group = FIRST_GROUP + shard * MOST_PLACES + ordinal
        place = fields_of(directory / "place")
        self.port, self.ports = int(place["port"]), ",".join(place[name] for name in ("port", "bus-port", "router-port"))
        self.process = parse_identity(fields_of(directory / "record")["process"])
        with Connection(self.port, timeout=5.0) as connection:
            self.role = connection.call("ROLE")
            self.view = [NodeLine(line) for line in connection.call("CLUSTER", "NODES").decode().splitlines()]
        self.line = next(line for line in self.view if "myself" in line.flags)

    def is_in_sync_with(self, primary):
        return (self.role[0] == b"slave" and self.role[2:4] == [primary.port, b"connected"]
                and any(int(port) == self.port for _, port, _ in primary.role[2]))

    def signal(self, number):
        with contextlib.suppress(ProcessLookupError):  # the operator may have removed it
            if running(*self.process):
                os.kill(self.process[0], number)


def answering_nodes(state):
    nodes = []
    for directory in sorted(Path(state, "nodes").iterdir()):
        with contextlib.suppress(OSError, EOFError, KeyError, ReplyError):
            nodes.append(Node(directory))
    return nodes


def whole_shards(nodes):
    """Primary -> its replicas, for each primary that has replicas, all of them in sync."""
    shards = {}
    for primary in nodes:
        if primary.role[0] != b"master" or any(line.flags & {"fail", "fail?"} for line in primary.view):
            continue
        known = {line.id for node in nodes for line in node.view if line.primary == primary.line.id}
        replicas = [node for node in nodes if node.is_in_sync_with(primary)]
        if replicas and known == {replica.line.id for replica in replicas}:
            shards[primary] = replicas
    return shards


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
        with subprocess.Popen(["iptables-restore", "--noflush"], stdin=subprocess.PIPE, text=True) as firewall:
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
            with self._suffering(scenario.first, cast, nodes, firewall):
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
    def _suffering(self, blow, cast, nodes, firewall):
        victims = [cast[role] for role in blow.roles]
        if blow.kind in ("stall", "kill"):
            for victim in victims:
                victim.signal(signal.SIGSTOP if blow.kind == "stall" else signal.SIGKILL)
        elif blow.kind == "cut":
            drop_packets(firewall, victims[:1], victims[1:])
        else:
            drop_packets(firewall, victims, [node for node in nodes if node not in victims])
        self._record(blow, cast)
        try:
            yield
        finally:
            if blow.kind == "stall":
                for victim in victims:
                    victim.signal(signal.SIGCONT)
            elif blow.kind != "kill":
                run("iptables", "-F", "INPUT")
        if blow.kind != "kill":
            self._journal.note(f"the {blow.kind} ends")

    def _record(self, blow, cast):
        self.counts[blow.kind] += 1
        self._journal.note(f"FAULT: {blow} ({', '.join(f'{role} {node.place}' for role, node in cast.items())})")


def drop_packets(firewall, side, other_side):
    """Drops both directions of each connection between the sides. Clients and the operator still reach all nodes."""
    rules = [f"-A INPUT -p tcp -m connmark --mark {caller.group} -m multiport --ports {called.ports} -j DROP"
             for one in side for other in other_side for caller, called in ((one, other), (other, one))]
    firewall.communicate("\n".join(["*filter", *rules, "COMMIT", ""]), timeout=120)
    assert firewall.returncode == 0, f"iptables-restore ended with {firewall.returncode}"
