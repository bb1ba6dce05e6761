"""The tests of LangGraph's checkpointer, Redis OM and RedisVL, and redis-py's search tests, on a router port of 3+3."""

import os
import shutil
from functools import partial

from integration.lib.router import routed_cluster

from . import fetch, redis_py, search_starts
from .default_port import NODE_TIMEOUT_MS

REDISVL_VERSION = "0.30.0"
REQUIREMENTS = [*redis_py.REQUIREMENTS, f"redis=={redis_py.VERSION}", f"redisvl=={REDISVL_VERSION}"]


def fetch_langgraph():
    packages = ["langgraph==1.3.6", "langgraph-checkpoint==4.4.2", "langgraph-checkpoint-redis==0.5.2"]
    return fetch.python_sdist("langgraph_checkpoint_conformance", "0.0.2", REQUIREMENTS + packages)


def fetch_redis_om():
    return fetch.python_sdist("redis_om", "1.2.0", [*REQUIREMENTS, "email-validator==2.4.0"])


def fetch_redisvl():
    # sql-redis is pure Python, but its metadata ends at Python 3.13.
    return fetch.python_sdist("redisvl", REDISVL_VERSION, [*REQUIREMENTS, "sql-redis==0.7.1", "--ignore-requires-python"])


def run_langgraph(pytest, folder, url):
    shutil.copy(os.path.join(redis_py.HERE, "langgraph_conformance.py"), folder)
    return pytest("langgraph_conformance.py")


def run_redis_om(pytest, folder, url):
    # The tests import each other from a package named `tests`.
    tests = shutil.copytree(os.path.join(folder, "tests_sync"), os.path.join(folder, "tests"), dirs_exist_ok=True)
    fixed_url = "redis://localhost:6380"
    fetch.replace(tests, fixed_url, {fixed_url: url}, files=r"\.py$")
    return pytest("tests", REDIS_OM_URL=f"{url}?decode_responses=True")


def run_redisvl(pytest, folder, url):
    # These cannot even be imported without further packages. exclusions/search.txt says why they are left out.
    ignored = [f"--ignore=tests/integration/{name}" for name in ("test_mcp", "test_langcache_semantic_cache_integration.py")]
    return pytest("tests/integration", "-m", "not requires_hf", *ignored)


def run_redis_py(protocol, pytest, folder, url):
    return pytest(*redis_py.files_of(["search"]), "-m", "not onlycluster", f"--redis-url={url}", f"--redis-mod-url={url}",
                  f"--protocol={protocol}")


STARTS = "starts"
PARTS = {
    "langgraph": (fetch_langgraph, run_langgraph),
    "redis-om": (fetch_redis_om, run_redis_om),
    "redisvl": (fetch_redisvl, run_redisvl),
    "redis-py-RESP2": (redis_py.prepare, partial(run_redis_py, 2)),
    "redis-py-RESP3": (redis_py.prepare, partial(run_redis_py, 3)),
}


def prepare(only=None):
    for part in only or [*PARTS, STARTS]:
        (search_starts.prepare if part == STARTS else PARTS[part][0])()


def run_part(part, exclusions):
    if part == STARTS:
        return search_starts.run()
    fetch_package, run_tests = PARTS[part]
    folder, python = fetch_package()
    cluster = routed_cluster(3, 1, io_threads=2, cluster_node_timeout=NODE_TIMEOUT_MS)
    try:
        url = f"redis://localhost:{cluster.start().form().servers[0].router_port}"
        pytest = partial(redis_py.run_pytest, folder, python, exclusions, "-p", "search_plugin", GUCCHO_URL=url)
        results = run_tests(pytest, folder, url)
        for server in cluster.servers:
            assert server.alive(), f"{server} ended during the tests of {part}:\n{server.tail()}"
        return results
    finally:
        cluster.remove()


def run(kind, exclusions, only=None):
    return {f"{part} {test}": result for part in only or [*PARTS, STARTS]
            for test, result in run_part(part, exclusions).items()}
