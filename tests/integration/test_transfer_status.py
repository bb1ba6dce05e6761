"""`guccho status` shows a standby with its lag, and the age of the last backup."""

from integration.lib.local import LocalCluster
from integration.lib.marks import slow
from integration.lib.transfer import Program, uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until


class TransferStatus(TransferCase):
    def setUp(self):
        super().setUp()
        self.local = LocalCluster(2, 0)
        self.addCleanup(self.local.remove)
        self.local.up().wait_settled()

    @slow
    def test_the_lag_grows_when_the_import_has_died(self):
        following = self.start("import", "--from", uri(self.server(cluster=False)), "--state", self.local.state)
        following.wait_following()
        until(lambda: "read-only standby: Following, lag 0 s" in self.local.run("status").stdout, 30, "the lag is small")
        following.kill()
        until(lambda: self.local.status().get("standby", {}).get("lagSeconds", 0) >= 1, 30, "the lag grows")
        Program("takeover", "--force", "--state", self.local.state).result()
        self.assertNotIn("standby", self.local.status())

    def test_the_last_backup_has_an_age(self):
        Program("backup", "--state", self.local.state, "--to", self.folder(), "--id", "monday").result()
        self.assertRegex(self.local.run("status").stdout, r"last backup: monday, \d+ s old")
