"""The command line of each client program. `./dev deps clients` builds them."""

from pathlib import Path

HERE = Path(__file__).resolve().parent
BUILT = HERE.parents[2] / "build" / "clients"

PROGRAMS = {
    "redis_py": [str(BUILT / "python/bin/python"), str(HERE / "python/client.py")],
    "go_redis": [str(BUILT / "go-client")],
    "ioredis": [str(BUILT / "node/run")],
}
