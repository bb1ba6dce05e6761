"""The fixtures that pottery's tests ask for. Its source archive has none."""

import pytest
from redis import Redis
from redis import asyncio as asynchronous


@pytest.fixture
def redis_url():
    return "redis://localhost:6379/1"


@pytest.fixture(autouse=True)
def redis(redis_url, request):
    # The tests of queues rely on a short timeout. Another test sends a MULTI with 5,000 COPY commands between two random keys.
    # If those keys are on different primaries, each COPY takes its own round trips, and the reply takes seconds.
    seconds = 20 if request.node.name == "test_contains_many_uuids" else 1
    with Redis.from_url(redis_url, socket_timeout=seconds) as client:
        client.flushdb()
        yield client


@pytest.fixture
async def aioredis(redis_url):
    async with asynchronous.Redis.from_url(redis_url, socket_timeout=1) as client:
        yield client
