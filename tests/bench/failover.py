#!/usr/bin/env python3
"""Time from SIGKILL of a primary to the first write that a cluster client gets accepted in its slots, over many kills, with
default settings. Prints each, the median and the worst.

  tests/bench/failover.py [--kills N] [--server guccho|redis]
"""

import argparse
import os
import statistics
import sys

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib.outage import outage_seconds
from integration.lib.cluster import Cluster
from integration.lib.server import KINDS


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--kills", type=int, default=20)
    parser.add_argument("--server", choices=KINDS, default="guccho")
    arguments = parser.parse_args()

    cluster = Cluster(3, 1, kinds=[KINDS[arguments.server]] * 6)
    for server in cluster.servers:
        del server.directives["cluster-node-timeout"]
    try:
        cluster.start().form()
        times = []
        for turn in range(arguments.kills):
            times.append(outage_seconds(cluster, turn))
            print(f"kill {turn + 1:2}: {times[-1] * 1000:5.0f} ms", flush=True)
        print(f"SIGKILL to first accepted write, {len(times)} kills: median {statistics.median(times) * 1000:.0f} ms, "
              f"worst {max(times) * 1000:.0f} ms")
    finally:
        cluster.remove()


if __name__ == "__main__":
    main()
