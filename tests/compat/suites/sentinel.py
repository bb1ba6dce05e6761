"""Libraries as clients of the router port and of the Sentinel port, through the kill of each primary and a rollout of 3+3.

They are the programs of maintenance.py. A command may fail with its node, as it does with Sentinel, but each writer and
subscriber must go on while that node is still down. On the Sentinel port they also read at a replica, and print "read" for
that. Redisson and Predis need that port."""

import contextlib
import functools

from integration.lib import ports
from integration.lib.balancer import Balancer
from integration.lib.pages import open_pages
from integration.lib.router import routed_cluster

from . import framework_programs, maintenance
from .frameworks import Program

LIBRARIES = ["redis-py", "go-redis", "ioredis", "jedis", "lettuce"]
ON_SENTINEL_PORT = {"redisson": functools.partial(framework_programs.java, "sentinel-java", "sentinel", "Locker"),
                    "predis": lambda: ["php", framework_programs.SOURCES / "sentinel/requests.php"]}
PASSWORD, SENTINEL_PASSWORD = "of-the-data", "of-sentinel"


def prepare(only=None):
    makers = maintenance.LIBRARIES | ON_SENTINEL_PORT
    return {name: makers[name]() for name in only or [*LIBRARIES, *ON_SENTINEL_PORT]}


def configure(server, **directives):
    for name, value in directives.items():
        server.directives[name.replace("_", "-")] = value
        server.call("CONFIG", "SET", name.replace("_", "-"), value)


def log_in_always(server):
    def connect(plain=server.connect, **options):
        connection = plain(**options)
        connection.call("AUTH", PASSWORD)
        return connection
    server.connect = connect


def with_three_nodes(cluster, _cleanup):
    numbers = " ".join(str(server.router_port) for server in cluster.servers[:3])
    return {"SENTINEL_PORTS": numbers, "SENTINEL_PASSWORD": SENTINEL_PASSWORD}


def behind_a_balancer(cluster, cleanup):
    balancer = cleanup.enter_context(contextlib.closing(Balancer(cluster.servers)))
    for server in cluster.servers:
        configure(server, sentinel_host="127.0.0.1", sentinel_port=balancer.port, sentinel_password="nopass")
    return {"SENTINEL_PORTS": str(balancer.port)}


def on_sentinel_ports(cluster, cleanup):
    first = ports.take_block(2 * len(cluster.servers))
    cleanup.callback(ports.give_back, first, 2 * len(cluster.servers))
    for number, server in enumerate(cluster.servers):
        configure(server, router_reader_port=first + 2 * number, router_sentinel_port=first + 2 * number + 1,
                  sentinel_password="nopass")
    numbers = " ".join(str(server.directives["router-sentinel-port"]) for server in cluster.servers[:3])
    return {"SENTINEL_PORTS": numbers, "READS_REPLICAS": "1"}


def expect_progress(programs, environment):
    maintenance.expect_to_hear(programs)
    if "READS_REPLICAS" in environment:
        maintenance.expect_to_hear(programs, "read")


def kill_each_primary(cluster, programs, environment):
    for server in cluster.servers[:3]:
        server.kill()
        for _ in range(2):  # the first message may be from before the kill
            expect_progress(programs, environment)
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
        environment = {"REDIS_PORT": "0", "REDIS_PASSWORD": PASSWORD, "SENTINEL_HOST": "127.0.0.1",
                       **arrange(cluster.start().form(), cleanup)}
        try:
            for name, command in commands.items():
                running[f"{name} {arrange.__name__}"] = Program([*command, name], environment)
            expect_progress(running.values(), environment)
            kill_each_primary(cluster, running.values(), environment)
            in_kills = {name: maintenance.lines_of(program)["exception"] for name, program in running.items()}
            maintenance.roll(cluster)
            expect_progress(running.values(), environment)
            for name, program in running.items():
                in_rollout = maintenance.lines_of(program)["exception"] - in_kills[name]
                print(f"{name}: {in_kills[name]} commands failed in the kills, and {in_rollout} in the rollout")
        finally:
            results = {name: program.end() for name, program in running.items()}
    return results


def run(_kind, _exclusions, only=None):
    commands = prepare(only)
    simple = {name: command for name, command in commands.items() if name in LIBRARIES}
    return play(simple, with_three_nodes) | play(simple, behind_a_balancer) | play(commands, on_sentinel_ports)
