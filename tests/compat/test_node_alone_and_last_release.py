"""The guccho command of this build and of the last release each work with a node alone of the other."""

from compat import last_release
from compat.test_way_back import released_kind
from integration.lib.marks import slow
from integration.lib.server import GUCCHO
from integration.lib.transfer import Program, everything, expect_same, fill, uri
from integration.lib.transfer_case import TransferCase


@slow
class NodeAlone(TransferCase):
    def transfer(self, program, kind):
        source, restored, imported = (self.server(kind, cluster=False) for _ in range(3))
        place = self.folder()
        fill(source.port, 20)
        program("backup", "--from", uri(source), "--to", place).result()
        program("restore", "--from", place, "--to", uri(restored)).result()
        importer = program("import", "--from", uri(source), "--to", uri(imported))
        self.addCleanup(importer.kill)
        importer.wait_following()
        program("takeover", "--to", uri(imported)).result()
        importer.result()
        for target in (restored, imported):
            expect_same(everything([target]), everything([source]))

    def test_the_released_command_with_nodes_of_this_build(self):
        class Released(Program):
            executable = last_release.program("guccho")

        self.transfer(Released, GUCCHO)

    def test_this_command_with_released_nodes(self):
        self.transfer(Program, released_kind())
