"""The tests of the last release, with 0.3.0 in its place. Only they reach the code for peers without timeline histories."""

from compat import test_mixed_moves, test_released_archive, test_upgrade, test_way_back
from compat.last_release import OLDER_VERSION
from integration.lib.marks import older_release


@older_release
class UnderRandomCommands(test_way_back.UnderRandomCommands):
    """Its nodes isolate fewer commands, and its owners tell no time."""

    release = OLDER_VERSION


@older_release
class WayBack(test_way_back.WayBack):
    """Its copies have unknown histories."""

    release = OLDER_VERSION


@older_release
class Upgrade(test_upgrade.Upgrade):
    """Its clusters have no hash seed, and must not restart for one."""

    release = OLDER_VERSION


@older_release
class ReleasedArchive(test_released_archive.ReleasedArchive):
    """Its nodes take no reports of archivers, and its restore needs the field `final`."""

    release = OLDER_VERSION


@older_release
class MixedMoves(test_mixed_moves.MovesCase):
    """Its nodes lack the question for the target's time."""

    def test_to_an_old_node_back_and_beside_it(self):
        self.move_to_an_old_node_back_and_beside_it(OLDER_VERSION)
