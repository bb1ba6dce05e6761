#!/usr/bin/env python3
"""Writes the Grafana dashboards into a folder. `./dev docs` runs it for the chart."""

import json
import sys
from pathlib import Path

import cluster_board
import operator_board

if __name__ == "__main__":
    for name, board in (("cluster", cluster_board.board()), ("operator", operator_board.board())):
        # One line for each panel keeps the ConfigMap small enough for `kubectl apply`.
        panels = ",\n".join(map(json.dumps, board.pop("panels")))
        Path(sys.argv[1], f"{name}.json").write_text(f'{json.dumps(board)[:-1]}, "panels": [\n{panels}\n]}}\n')
