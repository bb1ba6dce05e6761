"""The shortest way through a cluster's life, for every CI run: a primary's pod is deleted, and a shard is added."""

from e2e.lib.clusters import ClusterCase
from integration.lib.marks import smoke

GAP = 2.0


@smoke
class Smoke(ClusterCase):
    def test_a_primary_is_deleted_and_a_shard_is_added(self) -> None:
        self.make(primaries=2, replicasPerPrimary=1)
        self.wait_settled(4)
        with self.load() as load:
            primary = self.node("primary")
            self.delete_pods([primary])
            self.wait_replaced(primary)
            self.wait_settled(4)
            self.scale(3)
            self.wait_settled(6, seconds=240)
        self.assertEqual(sorted(self.slots()), [5461, 5461, 5462])
        self.expect_clean(load, GAP)
