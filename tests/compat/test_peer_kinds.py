"""A test gets the peer that it names, or fails."""

from integration.lib.case import Case
from integration.lib.server import REDIS, PeerKind


class PeerKinds(Case):
    def test_another_version_does_not_start(self):
        with self.assertRaisesRegex(AssertionError, r"needs redis 8, but .* is 7\.0\.\d+\. Fetch it"):
            self.server(PeerKind("redis", REDIS.executable, {}, "8", "Fetch it."))

    def test_the_failure_says_how_to_get_a_missing_peer(self):
        with self.assertRaisesRegex(AssertionError, r"is missing\. Fetch it"):
            self.server(PeerKind("redis", "no-such-server", {}, "8", "Fetch it."))
