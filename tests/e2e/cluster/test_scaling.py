"""The shape of a cluster changes while clients write and read."""

from e2e.lib.clusters import ClusterCase

STARTS_FIRST = True
GAP = 2.0


class Scaling(ClusterCase):
    def test_primaries_come_and_go(self) -> None:
        self.make(primaries=3)
        self.wait_settled(6)
        with self.load() as plain, self.cluster_load() as aware:
            self.scale(5)
            self.wait_settled(10, seconds=240)
            self.assertEqual(sorted(self.slots()), [3276, 3277, 3277, 3277, 3277])
            # Taken back half-way.
            self.scale_half_way(3)
            self.take_back(5)
            self.wait_settled(10, seconds=240)
            self.assertEqual(sorted(self.slots()), [3276, 3277, 3277, 3277, 3277])
            self.scale(3)
            self.wait_settled(6, seconds=240)
            self.assertEqual(sorted(self.slots()), [5461, 5461, 5462])
        for load in (plain, aware):
            with self.subTest(type(load).__name__):
                self.expect_clean(load, GAP)
        self.assertEqual(len(self.pods("guccho.io/cluster=shop")), 6)

    def test_replicas_come_and_go(self) -> None:
        self.make(primaries=2, replicasPerPrimary=1)
        self.wait_settled(4)
        with self.load() as plain, self.cluster_load() as aware:
            for replicas in (2, 0, 1):
                self.patch(replicasPerPrimary=replicas)
                self.wait_settled(2 * (1 + replicas), seconds=180)
        for load in (plain, aware):
            with self.subTest(type(load).__name__):
                self.expect_clean(load, GAP)
