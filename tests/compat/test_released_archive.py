"""An archive that the last release has begun, on nodes of that release."""

from compat import features, last_release
from integration.lib.archive import Archive
from integration.lib.archive_case import ArchiveCase, count_up
from integration.lib.marks import slow
from integration.lib.server import Kind
from integration.lib.transfer import Program, everything, uri
from integration.lib.wait import until


@slow
class ReleasedArchive(ArchiveCase):
    def test_it_is_continued_restored_by_both_and_pruned(self):
        class Released(Program):
            executable = last_release.program("guccho")
        node = self.server(cluster=False, kind=Kind("guccho", last_release.program("guccho-node"), {}))
        target, archive = self.routed(1)[0], Archive(self.folder(), "--keep", 1, "--hold", 200)
        self.addCleanup(archive.kill)
        archive.runs.append(Released("backup", "--follow", "--from", uri(node), "--to", archive.place, "--hold", 200))
        archive.wait_stored()
        backup = Released("backup", "--from", uri(node), "--to", archive.place).result()["id"]
        features.add(node)
        count_up(node.port)
        at, wanted = archive.checkpoint(), everything([node])
        archive.stop()
        count_up(node.port)
        archive.start(node).wait_stored()
        archive.stop()
        first, = archive.chains()
        self.expect_restored(archive, target, at, wanted)
        self.expect_restored(archive, target, "latest", everything([node]))
        Released("restore", "--from", archive.place, "--to", uri(target.servers[0]), "--at", "latest", "--replace").result()
        self.assertEqual(everything(target.servers), everything([node]))
        features.expect(target.servers[0])

        archive.flags += ("--base-every", "2s")
        archive.start(node)
        until(lambda: not (archive.place / first["id"]).exists(), 60, "its chain is pruned")
        newer = Program("backup", "--from", uri(node), "--to", archive.place, "--keep", 1).result()
        self.assertEqual((newer["cluster"], newer["removed"]), (first["cluster"], [backup]))
