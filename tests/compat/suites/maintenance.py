"""Client libraries behind a balancer that follows /ready, through three rollouts and a scale-in of 3+3.

A program of ../frameworks/maintenance gets its name as its argument, and REDIS_PORT in its environment. It writes and
publishes at four paces, and subscribes. It prints "exception" for a command that fails, "subscriber" for an exception of its
subscriber, and "heard" for each message of one of the writers."""

import collections
import contextlib
import functools
import re
import time

from compat.clients.programs import BUILT
from integration.lib.balancer import Balancer, ready_ones
from integration.lib.pages import open_pages
from integration.lib.router import routed_cluster
from integration.lib.wait import until

from . import framework_programs as programs
from .frameworks import Program

LINGER = 5  # as under the operator
ROLLOUTS = 3


def python():
    return [BUILT / "python/bin/python", programs.SOURCES / "maintenance/client.py"]


node = functools.partial(programs.node, "maintenance-node", "maintenance/package.json", "maintenance/client.mjs")
go = functools.partial(programs.go, "maintenance-go", "maintenance/main.go")
java = functools.partial(programs.java, "maintenance-java", "maintenance", "Client")
LIBRARIES = {"redis-py": python, "redis-py-from_url": python, "go-redis": go, "ioredis": node, "node-redis": node,
             "lettuce": java, "jedis": java}


def prepare(only=None):
    return {name: LIBRARIES[name]() for name in only or LIBRARIES}


def lines_of(program):
    return collections.Counter(re.findall(r"^(exception|subscriber|heard|read)\b", program.output(), re.MULTILINE))


def expect_to_hear(running, line="heard"):
    for program, before in [(program, lines_of(program)[line]) for program in running]:
        try:
            until(lambda program=program, before=before: lines_of(program)[line] > before, 60, f"it prints {line}")
        except AssertionError as deaf:
            program.problem = str(deaf)


def roll(cluster):
    for server in cluster.servers:
        assert server.terminate() == 0
        server.restart()
        cluster.wait_healthy()
        until(lambda: ready_ones(cluster.servers) == cluster.servers, 60, "all nodes are ready")


def remove_replicas(cluster):
    for leaving in [server for server in cluster.servers if server.role() != "master"]:
        for server in cluster.living():
            if server is not leaving:
                server.call("CLUSTER", "FORGET", leaving.node_id())
        time.sleep(1)
        assert leaving.terminate() == 0


def run(_kind, _exclusions, only=None):
    commands, running = prepare(only), {}
    with contextlib.ExitStack() as cleanup:
        cluster = routed_cluster(3, 1, io_threads=2, shutdown_linger=LINGER)
        for server in cluster.servers:
            open_pages(server, cleanup.callback)
        cleanup.callback(cluster.remove)
        balancer = cleanup.enter_context(contextlib.closing(Balancer(cluster.start().form().servers)))
        try:
            for name, command in commands.items():
                running[name] = Program([*command, name], {"REDIS_PORT": str(balancer.port)})
            expect_to_hear(running.values())
            for step in (*[roll] * ROLLOUTS, remove_replicas):
                step(cluster)
                expect_to_hear(running.values())
            for name, program in running.items():
                lines = lines_of(program)
                print(f"{name}: {lines['exception']} exceptions from commands, {lines['subscriber']} at the subscriber")
                if lines["exception"]:
                    program.problem = "commands failed"
        finally:
            results = {name: program.end() for name, program in running.items()}
    return results
