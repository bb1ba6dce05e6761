"""What the order of one server costs in a pipeline, against `pipeline-order slot`."""

import itertools
import random
import statistics
import time
from collections.abc import Iterator

from integration.lib.server import Server

from .cpu import cpu_micros
from .replay import Batch, fill, replay, resp_commands

KEYS = 100_000
# The share of writes, the pipeline, the clients, and the most CPU time against `slot`.
LOADS = {"get": (0.0, 16, 48, 1.2), "set": (1.0, 16, 48, 2.2), "mixed": (0.15, 16, 48, 2.2), "get_1": (0.0, 1, 48, 1.03),
         "set_1": (1.0, 1, 48, 1.03), "set_crowd": (1.0, 16, 600, 2.2), "set_bulk": (1.0, 1000, 1, 2.2)}


def batches(count: int, writes: float, pipeline: int) -> Iterator[Batch]:
    commands = resp_commands(16)
    chosen = (commands["set" if random.random() < writes else "get"] for _ in range(count))
    for batch in itertools.batched(chosen, pipeline, strict=False):
        yield b"".join(each.request % random.randrange(KEYS) for each in batch), b"".join(each.reply for each in batch)


def compare_orders(servers: list[Server], rounds: int, scale: float, suffix: str) -> None:
    """The clients spread over all router ports. A single one uses that of a replica."""
    fill(servers[0].router_port, resp_commands(16)["set"], range(KEYS))
    for name, (writes, pipeline, clients, most) in LOADS.items():
        ports = [server.router_port for server in servers][-clients:]
        count = int((30_000 if pipeline == 1 else 200_000) * scale)
        by_port = {port: list(batches(count // len(ports), writes, pipeline)) for port in ports}
        cpu: dict[str, list[float]] = {"slot": [], "strict": []}
        seconds: dict[str, list[float]] = {"slot": [], "strict": []}
        for _, order in itertools.product(range(rounds), cpu):
            for server in servers:
                server.call("CONFIG", "SET", "pipeline-order", order)
            began = time.monotonic()
            cpu[order].append(cpu_micros([server.process.pid for server in servers], count,
                                         lambda by_port=by_port, clients=clients: replay(dict(by_port), clients)))
            seconds[order].append(time.monotonic() - began)
        slot, strict = (statistics.median(each) for each in cpu.values())
        slower = statistics.median(seconds["strict"]) / statistics.median(seconds["slot"])
        print(f"{'order_' + name + suffix:24} {strict / slot:5.2f}x (at most {most}x)  {strict:.2f} against {slot:.2f} us, "
              f"and {slower:.2f}x the time", flush=True)
