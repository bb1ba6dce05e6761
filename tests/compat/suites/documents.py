"""The JSON tests of redis-py, in both protocols, and of go-redis: on a node alone, and on a router port of 3+3."""

import contextlib
import os

from integration.lib.router import routed_cluster
from integration.lib.server import Server

from . import fetch, go_redis, redis_py


def prepare():
    redis_py.prepare()
    go_redis.prepare()


def run_go(port, exclusions):
    folder = go_redis.prepare()
    fetch.replace(folder, r'(?<=[:"])6379(?=")', {"6379": str(port)}, files=r"^(json|main)_test\.go$")
    # With RE_CLUSTER the suite expects one server, and starts no cluster of its own.
    environment = dict(os.environ, REDIS_VERSION="8.8", RE_CLUSTER="true")
    return go_redis.ginkgo(folder, fetch.go_test_program(folder), environment, exclusions, None,
                           files="--ginkgo.focus-file=/json_test.go")


def run_python(port, protocol, exclusions):
    return redis_py.run_files(port, redis_py.files_of(["json"]), "onlycluster", exclusions,
                              f"--redis-mod-url=redis://localhost:{port}", f"--protocol={protocol}", "-m", "not onlycluster")


def run(kind, exclusions, only=None):
    results = {}
    with contextlib.ExitStack() as stack:
        alone, cluster = Server(kind, cluster=False), routed_cluster(3, 1)
        stack.callback(alone.remove)
        stack.callback(cluster.remove)
        ports = {"alone": alone.start().port, "3+3": cluster.start().form().servers[0].router_port}
        for shape in only or ports:
            parts = {"go-redis": run_go(ports[shape], exclusions),
                     **{f"RESP{protocol}": run_python(ports[shape], protocol, exclusions) for protocol in (2, 3)}}
            results |= {f"{shape} {part} {test}": result for part, tests in parts.items() for test, result in tests.items()}
    return results
