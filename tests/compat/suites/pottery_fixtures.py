"""The fixtures that pottery's tests ask for. Its source archive has none."""

import pytest
from redis import Redis
from redis import asyncio as asynchronous


@pytest.fixture
def redis_url():
    return "redis://localhost:6379/1"


@pytest.fixture(autouse=True)
def redis(redis_url):
    with Redis.from_url(redis_url, socket_timeout=1) as client:
        client.flushdb()
        yield client


@pytest.fixture
async def aioredis(redis_url):
    async with asynchronous.Redis.from_url(redis_url, socket_timeout=1) as client:
        yield client
