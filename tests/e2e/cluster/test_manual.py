"""The manual's pages on users, TLS, listeners, live changes and the plugin, line by line on one cluster."""

from e2e.lib.clusters import ClusterCase
from e2e.lib.kubernetes import until
from e2e.lib.manual import follow, plugin


class Manual(ClusterCase):
    def live(self) -> dict[str, object]:
        self.wait_settled(2, "demo")
        found: dict[str, object] = self.status("demo")["live"]
        return found

    def test_its_lines_do_what_it_says(self) -> None:
        self.make("demo", primaries=1)
        self.assertEqual([self.live()[key] for key in ("nodeTLS", "clientTLS")], ["All", "None"])
        first = self.password("demo")
        self.assertIn("allkeys-lru", follow(self, "changes.md").splitlines())
        self.assertRegex(follow(self, "users.md"), r"(?m)^OK\nNOPERM .*\s+NOPERM .*'flushall'")
        until(lambda: self.password("demo") != first and "oldPasswordEnd" in self.live(), 60, "the password is a new one")
        self.assertIn("PONG", follow(self, "../security.md").splitlines())
        self.assertEqual([self.live()[key] for key in ("nodeTLS", "clientTLS")], ["All", "Required"])
        self.assertRegex(follow(self, "network.md"), r"(?m)^PONG$(.|\n)*networkpolicy.networking.k8s.io/demo")

        self.wait_settled(2, "demo")
        pods = {each["metadata"]["uid"] for each in self.pods("guccho.io/cluster=demo")}
        output = follow(self, "plugin.md")
        self.assertRegex(output, r"(?m)^demo: Ready(.|\n)*listener public: (.|\n)*^demo-0-\d +primary .* 0-16383$")
        self.assertRegex(output, r"(?m)^OK\ndemo-0-\d is the primary now$")
        until(lambda: not pods & {each["metadata"]["uid"] for each in self.pods("guccho.io/cluster=demo")}, 240,
              "both nodes have restarted")
        self.wait_settled(2, "demo")
        self.assertEqual(plugin(self, "cli -- config get maxmemory-policy").split(), ["maxmemory-policy", "allkeys-lru"])
        self.assertEqual(plugin(self, "cli -- get greeting"), "hello\n")
