"""The table of promises for full nodes that evict. Each policy has a file, so that both run side by side."""

from system.promises.full_nodes import FullNodes

STARTS_FIRST = True


class WithEviction(FullNodes):
    def test_a_storm_of_each_workload(self):
        self.play("volatile-lru")
