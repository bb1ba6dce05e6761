"""The quick starts of programs for Valkey's search and of the Java clients, on both ports of 3+3."""

import os
import subprocess
import tempfile

from integration.lib.resp import Connection
from integration.lib.router import routed_cluster

from . import framework_programs
from .default_port import NODE_TIMEOUT_MS
from .report import FAILED, PASSED

SECONDS = 120
# These libraries would otherwise report their use to their makers.
NO_TELEMETRY = {"MEM0_TELEMETRY": "False", "HAYSTACK_TELEMETRY_ENABLED": "False"}


def prepare():
    python = [*framework_programs.python("valkey-search")[:-1], framework_programs.SOURCES / "search/starts.py"]
    java = framework_programs.java("search-java", "search", "Starts")
    return {"mem0": python, "glide": python, "haystack": python, "jedis": java, "redisson": java}


def run():
    commands, results = prepare(), {}
    cluster = routed_cluster(3, 1, io_threads=2, cluster_node_timeout=NODE_TIMEOUT_MS)
    try:
        first = cluster.start().form().servers[0]
        with tempfile.TemporaryDirectory() as home:
            for name, command in commands.items():
                for mode, port in (("router", first.router_port), ("cluster", first.port)):
                    done = subprocess.run([*command, name, str(port), mode], env=os.environ | NO_TELEMETRY | {"HOME": home},
                                          capture_output=True, text=True, timeout=SECONDS, check=False)
                    results[f"{name} {mode}"] = (FAILED, done.stdout + done.stderr) if done.returncode else (PASSED, "")
                    with Connection(first.router_port) as client:
                        client.call("FLUSHALL")
    finally:
        cluster.remove()
    return results
