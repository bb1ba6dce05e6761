"""Loaded into pytest by search.py. It points the tests at the server of GUCCHO_URL, and keeps them away from all others."""

import errno
import os
import sys
import types
import urllib.parse

import pytest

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


def is_about_hybrid(test):
    return "hybrid" in test.nodeid.lower()


def pytest_collection_modifyitems(items):
    """redis-py runs its tests of FT.HYBRID only on Redis 8.4, and INFO says 7.4."""
    for test in items:
        if "::TestHybridSearch::" in test.nodeid:
            test.own_markers = [mark for mark in test.own_markers
                                if "Redis version required >= 8" not in mark.kwargs.get("reason", "")]


@pytest.fixture(autouse=True)
def version_with_hybrid(request, monkeypatch):
    """RedisVL asks for the version while a test runs."""
    async def version_later(_client):
        return "8.4.0"

    for module in (request.module, sys.modules.get("tests.conftest")):
        if is_about_hybrid(request.node) and hasattr(module, "get_redis_version"):
            monkeypatch.setattr(module, "get_redis_version", lambda _client: "8.4.0")
            monkeypatch.setattr(module, "get_redis_version_async", version_later, raising=False)


sys.modules["testcontainers.compose"] = types.SimpleNamespace(DockerCompose=DockerCompose)
sys.addaudithook(refuse_other_servers)
