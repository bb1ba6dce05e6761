"""Sidekiq's jobs a second on 3+3 against 1+2: one worker process empties three queues that have no hash tag."""

import argparse
import contextlib
import os
import statistics
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from integration.lib import resp
from integration.lib.cluster import slot_ranges
from integration.lib.router import routed_cluster
from integration.lib.server import die_with_parent
from integration.lib.slots import slot_of

JOB = Path(__file__).with_suffix(".rb")
QUEUES = ("critical", "low", "mail")  # one on each of three primaries
JOBS_A_QUEUE = 10_000
THREADS = 10
GOAL = 0.5
TIMEOUT_SECONDS = 300


@contextlib.contextmanager
def router_port(primaries: int, replicas: int) -> Iterator[int]:
    cluster = routed_cluster(primaries, replicas, io_threads=1, cluster_node_timeout=30000)
    try:
        yield cluster.start().form().servers[0].router_port
    finally:
        cluster.remove()


def jobs_a_second(port: int, jobs_a_queue: int) -> float:
    """The first tenth of the jobs is not timed, so that Ruby's start does not count."""
    environment = {**os.environ, "REDIS_URL": f"redis://127.0.0.1:{port}"}
    total = jobs_a_queue * len(QUEUES)
    with resp.Connection(port) as client:
        client.call("FLUSHALL")
        subprocess.run(["ruby", JOB, str(jobs_a_queue), *QUEUES], env=environment, check=True, timeout=TIMEOUT_SECONDS)
        # With weights, each BRPOP names the queues in a random order. Without, one queue would be emptied after the other.
        worker = subprocess.Popen(["sidekiq", "-r", JOB, "-c", str(THREADS), *(f"--queue={queue},2" for queue in QUEUES)],
                                  env=environment, stdin=subprocess.DEVNULL, preexec_fn=die_with_parent)
        deadline = time.monotonic() + TIMEOUT_SECONDS

        def wait_for(count: int) -> tuple[int, float]:
            while (done := int(client.call("GET", "done") or 0)) < count:
                assert worker.poll() is None and time.monotonic() < deadline, f"Sidekiq did {done} of {total} jobs"
                time.sleep(0.005)
            return done, time.monotonic()

        try:
            (first, began), (last, ended) = wait_for(total // 10), wait_for(total)
        finally:
            worker.kill()
            worker.wait()
    assert last == total, f"{last} runs of {total} jobs"
    return (last - first) / (ended - began)


def sidekiq(options: argparse.Namespace) -> None:
    """Takes options.rounds, and options.scale for the number of jobs."""
    assert all(any(low <= slot_of(f"queue:{queue}") <= high for queue in QUEUES) for low, high in slot_ranges(3))
    jobs = max(100, int(JOBS_A_QUEUE * options.scale))
    with router_port(1, 2) as one, router_port(3, 1) as three:
        rates = [(jobs_a_second(one, jobs), jobs_a_second(three, jobs)) for _ in range(options.rounds)]
    base, ours = map(statistics.median, zip(*rates, strict=True))
    print(f"{'sidekiq':16} {ours / base:5.2f}x (at least {GOAL}x)  {ours:.0f} against {base:.0f} jobs a second", flush=True)
