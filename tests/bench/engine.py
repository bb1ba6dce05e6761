#!/usr/bin/env python3
"""The engine beside redis-server: the overhead of memory, and the longest turn of a worker's loop.
Both servers in cluster mode, one worker, no persistence, in one run. README.md says what each row
means. The rows of memory also measure the newest Redis and Valkey, which `./dev deps peers` installs.
Progress goes to stderr, the table to stdout.

  tests/bench/engine.py [--rows NAME...] [--scale N] [--markdown]

NAME: a row (key_mean), its beginning (turn_), or memory, turns.
"""

import argparse
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib import memory, table, turns
from bench.lib.pair import say

GROUPS = {"memory": memory.NAMES, "turns": turns.NAMES}
ALL = [name for names in GROUPS.values() for name in names]


def chosen(words):
    """The rows that the words name; an unknown word ends the program."""
    names = []
    for word in words or GROUPS:
        found = GROUPS.get(word) or ([word] if word in ALL else [name for name in ALL if name.startswith(word)])
        if not found:
            sys.exit(f"engine: no row '{word}'. There are: {' '.join(ALL)}")
        names += found
    return list(dict.fromkeys(names))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rows", nargs="+", metavar="NAME")
    parser.add_argument("--scale", type=float, default=1.0, help="more or fewer operations and keys")
    parser.add_argument("--markdown", action="store_true", help="print the table once more, in Markdown")
    arguments = parser.parse_args()
    if not 0 < arguments.scale <= 10:
        parser.error("--scale must be above 0 and at most 10")
    names = chosen(arguments.rows)

    cores = len(os.sched_getaffinity(0))
    print(f"{cores} cores, load average {os.getloadavg()[0]:.1f} before; "
          f"scale {arguments.scale:g}; redis and guccho: the row's unit")
    print(table.header(), flush=True)
    rows = []
    for source in (memory.rows(names, arguments.scale), turns.rows(names, arguments.scale)):
        for row in source:
            rows.append(row)
            print(table.line(row), flush=True)
    say(f"load average {os.getloadavg()[0]:.1f} after")
    below = [row.name for row in rows if table.verdict(row) != "OK"]
    print(f"{len(rows)} rows, {len(below)} below" + (": " + " ".join(below) if below else ""))
    if arguments.markdown:
        print("\n" + table.markdown(rows))


if __name__ == "__main__":
    main()
