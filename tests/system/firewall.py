"""Drops packets between nodes, in a network of the test's own. Clients and the operator still reach all nodes."""

import subprocess
from collections.abc import Sequence

from system.isolation import run
from system.local_nodes import Node

Side = Sequence[Node]


def calls(callers: Side, called: Side, match: str = "--ports") -> list[str]:
    """The connections that the callers open. `--dports` matches only their own packets, and `--sports` only the answers."""
    return [f"-m connmark --mark {one.group} -m multiport {match} {other.ports}" for one in callers for other in called]


def between(side: Side, other_side: Side) -> list[str]:
    return calls(side, other_side) + calls(other_side, side)


def one_way(senders: Side, receivers: Side) -> list[str]:
    return calls(senders, receivers, "--dports") + calls(receivers, senders, "--sports")


def link(replica: Node, primary: Node, match: str = "--ports") -> list[str]:
    """The replication link. The bus between the two goes on working."""
    return [f"-m connmark --mark {replica.group} -m multiport {match} {primary.port}"]


def start() -> subprocess.Popen[str]:
    """A program for drop(). A caller in a hurry starts it ahead."""
    return subprocess.Popen(["iptables-restore", "--noflush"], stdin=subprocess.PIPE, text=True)


def drop(matches: Sequence[str], program: subprocess.Popen[str] | None = None) -> None:
    """These matches replace the earlier ones in one step."""
    program = program or start()
    rules = [f"-A INPUT -p tcp {match} -j DROP" for match in matches]
    program.communicate("\n".join(["*filter", "-F INPUT", *rules, "COMMIT", ""]), timeout=120)
    assert program.returncode == 0, f"iptables-restore ended with {program.returncode}"


def heal() -> None:
    run("iptables", "-F", "INPUT")
