"""Five libraries as clients of Sentinel, through the kill of each primary and a rollout of 3+3.

They are the programs of maintenance.py. A command may fail with its node, as it does with Sentinel, but each writer and
subscriber must go on while that node is still down."""

import contextlib

from integration.lib.balancer import Balancer
from integration.lib.pages import open_pages
from integration.lib.router import routed_cluster

from . import maintenance
from .frameworks import Program

LIBRARIES = ["redis-py", "go-redis", "ioredis", "jedis", "lettuce"]
PASSWORD, SENTINEL_PASSWORD = "of-the-data", "of-sentinel"


def prepare(only=None):
    return maintenance.prepare(only or LIBRARIES)


def log_in_always(server):
    def connect(plain=server.connect, **options):
        connection = plain(**options)
        connection.call("AUTH", PASSWORD)
        return connection
    server.connect = connect


def with_three_nodes(cluster, _cleanup):
    ports = " ".join(str(server.router_port) for server in cluster.servers[:3])
    return {"SENTINEL_PORTS": ports, "SENTINEL_PASSWORD": SENTINEL_PASSWORD}


def behind_a_balancer(cluster, cleanup):
    balancer = cleanup.enter_context(contextlib.closing(Balancer(cluster.servers)))
    for name, value in (("sentinel-host", "127.0.0.1"), ("sentinel-port", balancer.port), ("sentinel-password", "nopass")):
        for server in cluster.servers:
            server.directives[name] = value
            server.call("CONFIG", "SET", name, value)
    return {"SENTINEL_PORTS": str(balancer.port)}


def kill_each_primary(cluster, programs):
    for server in cluster.servers[:3]:
        server.kill()
        for _ in range(2):  # the first message may be from before the kill
            maintenance.expect_to_hear(programs)
        server.restart()
        cluster.wait_healthy()


def play(commands, arrange):
    running = {}
    with contextlib.ExitStack() as cleanup:
        cluster = routed_cluster(3, 1, io_threads=2, shutdown_linger=maintenance.LINGER, requirepass=PASSWORD,
                                 masterauth=PASSWORD, sentinel_password=SENTINEL_PASSWORD)
        for server in cluster.servers:
            log_in_always(server)
            open_pages(server, cleanup.callback)
        cleanup.callback(cluster.remove)
        environment = {"REDIS_PORT": "0", "REDIS_PASSWORD": PASSWORD, **arrange(cluster.start().form(), cleanup)}
        try:
            for name, command in commands.items():
                running[f"{name} {arrange.__name__}"] = Program([*command, name], environment)
            maintenance.expect_to_hear(running.values())
            kill_each_primary(cluster, running.values())
            in_kills = {name: maintenance.lines_of(program)["exception"] for name, program in running.items()}
            maintenance.roll(cluster)
            maintenance.expect_to_hear(running.values())
            for name, program in running.items():
                in_rollout = maintenance.lines_of(program)["exception"] - in_kills[name]
                print(f"{name}: {in_kills[name]} commands failed in the kills, and {in_rollout} in the rollout")
        finally:
            results = {name: program.end() for name, program in running.items()}
    return results


def run(_kind, _exclusions, only=None):
    commands = prepare(only)
    return play(commands, with_three_nodes) | play(commands, behind_a_balancer)
