"""Redis and the last release take no marks. Pipelines over their keys still give one server's replies."""

from compat import last_release
from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.server import GUCCHO, REDIS, Kind
from integration.lib.spans import A, B, C


class OlderOwners(RouterCase):
    def expect_right_replies(self, server):
        """B belongs to the older node. The first pipeline meets a link that has not been greeted yet."""
        client, beside = self.raw(server), f"{{{B}}}beside"
        for keys in ((B, beside), (A, B, C), (B, B, A)):
            commands = [(name, key) for _ in range(10) for name in ("INCR", "GET") for key in keys]
            values, wanted = dict.fromkeys(keys, 0), []
            for name, key in commands:
                values[key] += name == "INCR"
                wanted.append(values[key] if name == "INCR" else b"%d" % values[key])
            self.assertEqual(client.pipeline(commands), wanted)
            self.assertEqual(client.pipeline([("MGET", *keys)] * 2), [[b"%d" % values[key] for key in keys]] * 2)
            self.assertEqual(client.call("DEL", *keys), len(values))

    def test_redis(self):
        self.expect_right_replies(self.routed(3, kinds=[GUCCHO, REDIS, GUCCHO]).servers[0])

    @slow
    def test_the_last_release(self):
        older = Kind("guccho", last_release.program("guccho-node"), {})
        for server in self.routed(3, kinds=[GUCCHO, older, GUCCHO]).servers[:2]:
            self.expect_right_replies(server)
