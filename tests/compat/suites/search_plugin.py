"""Loaded into pytest by search.py. It points the tests at the server of GUCCHO_URL, and keeps them away from all others."""

import errno
import os
import sys
import types
import urllib.parse

SERVER = urllib.parse.urlsplit(os.environ["GUCCHO_URL"])


class DockerCompose:
    """RedisVL's fixtures start their server through this class of testcontainers."""

    def __init__(self, **options):
        pass

    def start(self):
        pass

    def stop(self):
        pass

    def get_service_host_and_port(self, service, port):
        return SERVER.hostname, SERVER.port


def refuse_other_servers(event, arguments):
    """The libraries fall back to port 6379, where a developer may have a server with data."""
    other_name = event == "socket.getaddrinfo" and arguments[0] != SERVER.hostname
    other_address = event == "socket.connect" and arguments[1][:2] != ("127.0.0.1", SERVER.port)
    if other_name or other_address:
        raise ConnectionRefusedError(errno.ECONNREFUSED, f"the tests may connect only to {SERVER.netloc}")


sys.modules["testcontainers.compose"] = types.SimpleNamespace(DockerCompose=DockerCompose)
sys.addaudithook(refuse_other_servers)
