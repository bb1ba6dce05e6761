"""The tests of redis-py and go-redis for filters, sketches, suggestions and time series, on router ports of 1+1 and 3+3."""

import os
from typing import Any

from integration.lib.router import routed_cluster

from . import fetch, go_redis, redis_py

Results = dict[str, tuple[str, str]]


def prepare() -> None:
    redis_py.prepare()
    go_redis.prepare()


def run_go(port: int, exclusions: Any) -> Results:
    folder = go_redis.prepare()
    fetch.replace(folder, r'(?<=[:"])6379(?=")', {"6379": str(port)},
                  files=r"^(probabilistic|timeseries_commands|main)_test\.go$")
    # With RE_CLUSTER the suite expects one server, and starts no cluster of its own.
    environment = dict(os.environ, REDIS_VERSION="8.8", RE_CLUSTER="true")
    results: Results = go_redis.ginkgo(folder, fetch.go_test_program(folder), environment, exclusions, None,
                                       files="--ginkgo.focus-file=/(probabilistic|timeseries_commands)_test.go")
    return results


def run_python(port: int, protocol: int, exclusions: Any) -> Results:
    results: Results = redis_py.run_files(
        port, redis_py.files_of(["bloom", "search", "timeseries"]), "onlycluster", exclusions,
        f"--redis-mod-url=redis://localhost:{port}", f"--protocol={protocol}", "-m", "not onlycluster",
        "-k", "test_bloom or test_auto_complete or test_timeseries")
    return results


def run_on(primaries: int, exclusions: Any) -> Results:
    cluster = routed_cluster(primaries, 1)
    try:
        port = cluster.start().form().servers[0].router_port
        parts = {"go-redis": run_go(port, exclusions),
                 **{f"RESP{protocol}": run_python(port, protocol, exclusions) for protocol in (2, 3)}}
    finally:
        cluster.remove()
    return {f"{primaries}+{primaries} {part} {test}": result for part, tests in parts.items() for test, result in tests.items()}


def run(_kind: object, exclusions: Any, _only: object = None) -> Results:
    return run_on(1, exclusions) | run_on(3, exclusions)
