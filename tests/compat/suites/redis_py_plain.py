"""redis-py's own tests for a plain server, on the router port of a replica of 1+2: all that is about data is forwarded."""

from integration.lib.router import routed_cluster
from integration.lib.server import REDIS, Server

from . import redis_py

prepare = redis_py.prepare


def run(kind, exclusions, only=None):
    plain = kind is REDIS
    started = Server(kind, cluster=False, enable_debug_command="yes") if plain else routed_cluster(
        1, 2, io_threads=2, enable_debug_command="yes")
    try:
        port = started.start().port if plain else started.start().form().servers[1].router_port
        topics = [topic for topic in redis_py.TOPICS if "cluster" not in topic]
        return redis_py.run_files(port, only or redis_py.files_of(topics), "onlycluster", exclusions)
    finally:
        started.remove()
