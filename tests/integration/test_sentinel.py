"""The router port answers clients of Sentinel. `./dev suites sentinel` runs five libraries through faults."""

from redis.sentinel import Sentinel

from integration.lib.router import RouterCase

ADDRESS = ("SENTINEL", "get-master-addr-by-name", "shop")


class SentinelClients(RouterCase):
    def setUp(self):
        super().setUp()
        self.first, self.second = self.routed(2, 0).servers
        self.admin = self.raw(self.first)
        self.admin.call("PING")

    def configure(self, *settings):
        self.admin.call("CONFIG", "SET", *settings)

    def test_a_library_finds_the_router_port_with_each_kind_of_password(self):
        self.configure("requirepass", "data", "sentinel-names", "other, shop")
        for setting, given in (("", "data"), ("separate", "separate"), ("nopass", None)):
            self.configure("sentinel-password", setting)
            sentinel = Sentinel([("127.0.0.1", self.second.router_port)], sentinel_kwargs={"password": given}, password="data")
            sentinel.master_for("shop").mset({"a": setting, "b": 2})
            self.assertEqual(sentinel.slave_for("shop").mget("a", "b"), [setting.encode(), b"2"])
        self.configure("sentinel-host", "redis.example", "sentinel-port", 26379)
        self.assertEqual(sentinel.discover_master("shop"), ("redis.example", 26379))
        self.assertEqual(sentinel.discover_slaves("shop"), [("redis.example", 26379)])

    def test_the_password_of_sentinel_opens_no_data(self):
        self.configure("requirepass", "data", "sentinel-password", "separate")
        guest = self.raw(self.first)
        self.assertRegex(str(guest.ask("AUTH", "wrong")), "^WRONGPASS")
        self.assertRegex(str(guest.ask(*ADDRESS)), "^NOAUTH")
        guest.call("HELLO", 3, "AUTH", "default", "separate")
        for command in ("GET a", "PUBLISH news 1", "SUBSCRIBE news", "SSUBSCRIBE +news", "CLIENT LIST", "MULTI", "INFO"):
            self.assertRegex(str(guest.ask(*command.split())), "^NOAUTH", command)
        guest.pipeline([("SUBSCRIBE", "+news"), ("PSUBSCRIBE", "*")])
        self.assertEqual(self.admin.call("PUBLISH", "+news", "secret"), 0)
        self.assertEqual(guest.call("PING"), "PONG")
        guest.call("RESET")
        self.assertRegex(str(guest.ask(*ADDRESS)), "^NOAUTH")
        self.assertEqual(self.admin.call("PUBSUB", "NUMSUB", "+news"), [b"+news", 0])

    def test_other_subcommands_are_refused(self):
        for words in (["FAILOVER", "shop"], ["MASTER"], [""]):
            self.assertRegex(str(self.admin.ask("SENTINEL", *words)), "^ERR unknown subcommand .* Try SENTINEL HELP")
        self.assertIn("MYID", self.admin.call("SENTINEL", "HELP"))

    def test_a_listening_client_hears_of_a_living_node_when_another_one_dies(self):
        self.admin.pipeline([ADDRESS, ("SUBSCRIBE", "+switch-master")])
        self.second.kill()
        address = f"127.0.0.1 {self.first.router_port}"
        self.assertEqual(self.admin.read(), [b"message", b"+switch-master", f"shop {address} {address}".encode()])
