"""Drops or delays packets between nodes, in a network of the test's own. Clients and the operator still reach all nodes."""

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
    _replace(program or start(), "filter", "INPUT", matches, "DROP")


def throttle(matches: Sequence[str], kilobits: int = 1000) -> None:
    """These packets share a line with so many kilobits a second, and those of earlier calls no longer do. heal() leaves it."""
    if "htb" not in run("tc", "qdisc", "show", "dev", "lo"):
        run("tc", "qdisc", "add", "dev", "lo", "root", "handle", "1:", "htb")
    run("tc", "class", "replace", "dev", "lo", "parent", "1:", "classid", "1:1", "htb", "rate", f"{kilobits}kbit",
        "burst", 1, "cburst", 1, "quantum", 1500)
    _replace(start(), "mangle", "POSTROUTING", matches, "CLASSIFY --set-class 1:1")


def _replace(program: subprocess.Popen[str], table: str, chain: str, matches: Sequence[str], target: str) -> None:
    rules = [f"-A {chain} -p tcp {match} -j {target}" for match in matches]
    program.communicate("\n".join([f"*{table}", f"-F {chain}", *rules, "COMMIT", ""]), timeout=120)
    assert program.returncode == 0, f"iptables-restore ended with {program.returncode}"


def heal() -> None:
    run("iptables", "-F", "INPUT")
