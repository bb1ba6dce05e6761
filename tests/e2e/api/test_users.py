"""The status of a RedisUser follows its cluster."""

import unittest

from e2e.lib.kubectl import until
from e2e.lib.loopback import CLUSTERS, WAIT_SECONDS, Loopback

USERS = "/apis/guccho.io/v1/namespaces/default/redisusers"


class Users(unittest.TestCase):
    def test_a_user_is_not_ready_once_its_cluster_is_deleted(self) -> None:
        world = self.enterContext(Loopback())
        world.add_machines(1)
        world.start_operator()
        world.add_cluster("shop", primaries=1, replicasPerPrimary=0)
        world.start_pods("shop", 1)
        world.wait_ready("shop")
        world.call("POST", USERS, {"apiVersion": "guccho.io/v1", "kind": "RedisUser", "metadata": {"name": "cart"},
                                   "spec": {"clusterName": "shop", "rules": "~* +get"}})

        def ready() -> tuple[str, str]:
            condition = world.call("GET", f"{USERS}/cart")["status"]["conditions"][0]
            return condition["status"], condition["reason"]

        until(lambda: ready()[0] == "True", WAIT_SECONDS, "the user is ready", 0.1)
        world.call("DELETE", f"{CLUSTERS}/shop")
        until(lambda: ready() == ("False", "NoCluster"), WAIT_SECONDS, "the user has no cluster", 0.1)
