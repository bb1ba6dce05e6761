"""LangGraph's conformance tests as tests of pytest, for the Redis checkpointer on the server of GUCCHO_URL."""

import importlib
import os

import pytest
from langgraph.checkpoint.conformance.capabilities import Capability, DetectedCapabilities
from langgraph.checkpoint.redis.aio import AsyncRedisSaver


def cases():
    for capability in Capability:
        module = importlib.import_module(f"langgraph.checkpoint.conformance.spec.test_{capability.value}")
        for check in getattr(module, f"ALL_{capability.name}_TESTS"):
            yield pytest.param(capability, check, id=check.__name__)


@pytest.mark.asyncio
@pytest.mark.parametrize(("capability", "check"), list(cases()))
async def test_checkpointer(capability, check):
    async with AsyncRedisSaver.from_conn_string(os.environ["GUCCHO_URL"]) as saver:
        if capability not in DetectedCapabilities.from_instance(saver).detected:
            pytest.skip("the checkpointer lacks this optional capability")
        await check(saver)
