"""Pruning and the choice of a backup after a loss, beside another cluster, and after a slip on the command line."""

from integration.lib.marks import slow
from integration.lib.transfer import Program, run_all, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until


class Retention(TransferCase):
    def setUp(self):
        super().setUp()
        self.place = self.folder()

    def node_with(self, keys):
        node = self.server(cluster=False)
        node.call("MSET", *(word for key in range(keys) for word in (key, "v")))
        return node

    def back_up(self, node, name, *more):
        return Program("backup", "--from", uri(node), "--to", self.place, "--id", name, *more)

    def restore(self, node, *more):
        return Program("restore", "--from", self.place, "--to", uri(node), "--replace", *more)

    @slow
    def test_the_backup_from_before_one_shard_was_emptied_is_held(self):
        cluster = self.cluster(3, 0)
        for node, tag in zip(cluster.servers, "bca", strict=True):
            with node.connect() as connection:
                run_all(connection, [("SET", f"{{{tag}}}{key}", 1) for key in range(200)])
        self.back_up(node, "full").result()
        node.call("FLUSHALL")
        results = [self.back_up(node, name, "--keep", 1).result() for name in "ab"]
        self.assertEqual([(each["removedIds"], each["heldIds"]) for each in results], [("", "full"), ("a", "full")])
        prune = ("backup", "prune", "--in", self.place, "--id", "full")
        self.assertEqual(Program(*prune, "--dry-run").result(), {"wouldRemove": ["full"]})
        self.assertTrue(Program("backup", "list", "--in", self.place, "--id", "full").result()["held"])
        Program(*prune).result()
        self.assertEqual([path.name for path in self.place.iterdir()], ["b"])

    @slow
    def test_a_loss_that_a_node_reports_holds_a_backup_with_as_many_keys(self):
        node = self.cluster(2, 0).servers[0]
        node.call("SET", "b", "precious")
        self.back_up(node, "before").result()
        node.kill()
        node.start()
        until(lambda: node.ask("SET", "b", "other") == "OK", 30, "the node serves again")
        self.assertEqual(self.back_up(node, "after", "--keep", 1).result()["heldIds"], "before")

    @slow
    def test_two_clusters_share_a_folder(self):
        shop, trial, stranger = self.node_with(5), self.node_with(4), self.node_with(1)
        shop_id = self.back_up(shop, "shop").result()["cluster"]
        self.assertIn("another cluster", self.back_up(trial, "shop").error())
        self.assertEqual([self.back_up(trial, name, "--keep", 1).result()["removed"] for name in "ab"], [[], ["a"]])
        self.assertEqual(self.back_up(trial, "c", "--keep-for", "1d").result()["removed"], [])
        self.assertEqual(self.restore(shop).result()["id"], "shop")
        self.assertIn("several clusters", self.restore(stranger).error())
        self.assertEqual(self.restore(stranger, "--cluster-id", shop_id).result()["keys"], 5)

    def test_slips_change_nothing(self):
        node = self.node_with(1)
        self.back_up(node, "a").result()
        node.call("SET", "new", 1)
        for program in (self.restore(node, "--id", ""), self.back_up(node, "b", "--series", ""),
                        self.back_up(node, "b", "--s3-region", "north"), self.back_up(node, "b", "--keep-for", "7")):
            program.end()
            self.assertEqual(program.process.returncode, 2, program.process.args)
        self.assertEqual((node.call("DBSIZE"), [path.name for path in self.place.iterdir()]), (2, ["a"]))
