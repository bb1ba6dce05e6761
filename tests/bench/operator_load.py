#!/usr/bin/env python3
"""The operator's memory, CPU and API calls with many Nodes and idle clusters, against a real API server. Each pod is a real
guccho-node on a loopback address. The Nodes have images, managedFields and heartbeats, and every second cluster names a
Secret of its own. There are no PVCs. It needs the programs of `./dev e2e build`.

  tests/bench/operator_load.py [--machines N] [--clusters N] [--primaries N] [--replicas N] [--seconds N] [--operator FILE]
"""

import argparse
import collections
import os
import sys
import time
from pathlib import Path

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib import table
from bench.lib.pair import say
from e2e.lib import machines
from e2e.lib.loopback import CORE, Loopback
from integration.lib.server import BINARIES

# Hundreds of nodes share this machine. They wake less often this way, and suspect nobody while it is busy.
QUIET_NODES = {"hz": "1", "cluster-node-timeout": "60000"}
BATCH = 5  # clusters that form at the same time
SETTLE_SECONDS = 10
HEARTBEAT_SECONDS = 60  # of each Node; a kubelet alone writes every five minutes


def cpu_seconds(process):
    """Of all its threads, also those that have ended."""
    fields = Path(f"/proc/{process.pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def megabytes(process, field):
    lines = dict(line.split(":", 1) for line in Path(f"/proc/{process.pid}/status").read_text().splitlines())
    return int(lines[field].split()[0]) * 1024 / 1e6


def form(world, clusters, primaries, replicas):
    world.call("POST", f"{CORE}/secrets", {"metadata": {"name": "password"}, "stringData": {"password": "of the bench"}})
    for first in range(0, clusters, BATCH):
        names = [f"cache{number}" for number in range(first, min(first + BATCH, clusters))]
        for number, name in enumerate(names, first):
            auth = {"auth": {"secretName": "password"}} if number % 2 else {}
            world.add_cluster(name, primaries=primaries, replicasPerPrimary=replicas, config=QUIET_NODES, **auth)
        for name in names:
            world.start_pods(name, primaries)
        say(f"{first + len(names)} clusters have pods")
    for number in range(clusters):
        world.wait_ready(f"cache{number}")


def idle(world, seconds):
    """Only the Nodes' heartbeats happen."""
    begin, sent = time.monotonic(), 0
    while (passed := time.monotonic() - begin) < seconds:
        if sent < passed * world.machine_count / HEARTBEAT_SECONDS:
            name = machines.machine_name(sent % world.machine_count)
            world.call("PATCH", f"/api/v1/nodes/{name}/status", machines.heartbeat())
            sent += 1
        else:
            time.sleep(0.05)


def measure(world, operator, clusters, seconds):
    idle(world, SETTLE_SECONDS)
    begin, cpu, calls_before = time.monotonic(), cpu_seconds(operator), len(world.operator_calls())
    idle(world, seconds)
    took, cpu = time.monotonic() - begin, cpu_seconds(operator) - cpu
    calls = collections.Counter(world.operator_calls()[calls_before:])
    ready = sum(world.status(f"cache{number}").get("phase") == "Ready" for number in range(clusters))
    print(table.header())
    for name, unit, target, reached, note in (
            ("resident memory, at its peak", "MB", 128, megabytes(operator, "VmHWM"),
             f"at the end {megabytes(operator, 'VmRSS'):.0f} MB, of which files {megabytes(operator, 'RssFile'):.0f} MB"),
            ("CPU for each idle cluster", "m", 2, cpu / took * 1000 / clusters,
             f"{cpu / took * 1000:.0f} millicores in all; {ready} of {clusters} clusters are Ready"),
            ("API calls a minute, but the Lease", "", 10, calls.total() / took * 60,
             ", ".join(f"{count} {call}" for call, count in calls.most_common()))):
        print(table.line(table.Row(name, unit, target, reached, False, None, reached, note)), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name, default in (("machines", 1000), ("clusters", 100), ("primaries", 3), ("replicas", 1), ("seconds", 240)):
        parser.add_argument(f"--{name}", type=int, default=default)
    parser.add_argument("--operator", default=f"{BINARIES}/guccho-operator")
    options = parser.parse_args()
    with Loopback() as world:
        world.add_machines(options.machines)
        operator = world.start_operator(options.operator)
        form(world, options.clusters, options.primaries, options.replicas)
        say(f"all clusters are Ready; measuring process {operator.pid} for {options.seconds} s")
        measure(world, operator, options.clusters, options.seconds)


if __name__ == "__main__":
    main()
