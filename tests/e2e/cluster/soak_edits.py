"""The spec gets a random edit every few seconds, good or bad, while clients check each value. Then it gets the last good spec.

No tier runs this file. After `./dev e2e up`, in the folder tests and as root:

    GUCCHO_E2E=../build/e2e GUCCHO_SOAK_SECONDS=3600 python3 -m unittest e2e.cluster.soak_edits
"""

import collections
import os
import random
import time

from e2e.lib.clusters import REQUESTS, ClusterCase
from e2e.lib.kubernetes import IMAGE
from e2e.lib.load import Load
from e2e.lib.rollouts import same_image_as

SECONDS = int(os.environ.get("GUCCHO_SOAK_SECONDS", 120))
SEED = int(os.environ.get("GUCCHO_SOAK_SEED", 1))
KEYS = 5000
BAD = [
    {"image": "localhost/guccho:was-never-made"},
    {"resources": {"requests": {"cpu": "1000"}}},
    {"resources": {**REQUESTS, "limits": {"memory": "512m"}}},
    {"config": {"maxmemory-policy": "lru"}},
    {"config": {"io-threads": "many"}},
    {"podTemplate": {"spec": {"hostNetwork": True}}},
    {"podTemplate": {"spec": {"nodeSelector": {"pool": "none"}}}},
]


class Edits(ClusterCase):
    def test_without_volumes(self):
        self.soak(random.Random(SEED), {})

    def test_with_volumes(self):
        storage = {"size": "1Gi", "storageClassName": "local"}
        self.soak(random.Random(-SEED - 1), {"persistence": {"mode": "log", "storage": storage}})

    def soak(self, chance, good):
        choices = {
            "primaries": [1, 2, 3],
            "replicasPerPrimary": [0, 1, 1, 2],
            "image": [IMAGE, same_image_as(self.kubernetes, "next")],
            "resources": [{**REQUESTS, "limits": {"memory": size}} for size in ("192Mi", "256Mi")],
            "config": [{}, {"hz": 20}, {"databases": 4}],
            "deletionProtection": [False, True],
        }
        good = {**good, "primaries": 2, "replicasPerPrimary": 1}
        self.make(**good)
        self.on_router("eval", f"for n = 1, {KEYS} do redis.call('set', 'key:' .. n, n) end", "0")
        edits = collections.Counter()
        with Load(self.kubernetes, self.client(), self.address(), self.password(), clients=2) as load:
            end = time.monotonic() + SECONDS
            while time.monotonic() < end and not load.wrong:
                field = chance.choice([*choices, "primaries"])
                good[field] = chance.choice(choices[field])
                bad = chance.choice(BAD) if chance.random() < 0.25 else {}
                edits["bad" if bad else "good"] += 1
                print(time.strftime("%T"), self.status()["phase"], len(load.errors), bad or {field: good[field]}, flush=True)
                self.apply(self.resource(**{**good, **bad}))
                time.sleep(chance.uniform(1, 30 if chance.random() < 0.2 else 6))
            self.apply(self.resource(**good))
            self.wait_settled(good["primaries"] * (1 + good["replicasPerPrimary"]), seconds=400)
        print(f"{dict(edits)} edits, {load.writes} writes, {len(load.errors)} errors, longest gap {load.longest_gap:.1f} s")
        self.assertEqual(self.on_router("mget", *(f"key:{n}" for n in range(1, KEYS + 1))).split(),
                         [str(n) for n in range(1, KEYS + 1)])
        self.assertEqual(self.condition("DataLost")["status"], "False")
        self.expect_right(load)

    def on_router(self, *words):
        return self.kubernetes.execute(self.node("primary"), "guccho-cli", "-p", "6380", *words)
