"""The harness of the Python tests: server processes in directories of their own, clusters of them, a raw RESP client."""

import os

from tiers.stamps import cache

# ./dev unpacks redis-server and the other servers there. A test that is started without ./dev must find them too.
os.environ["PATH"] = f"{cache() / 'servers'}:{os.environ['PATH']}"
