"""The timeline histories of release 0.4.0 still choose among copies, and the data that it set aside comes back."""

import subprocess
from pathlib import Path

from compat.test_files import RELEASED, ReleasedCase, values_of
from integration.lib.files import serve_all
from integration.lib.transfer import Program, uri
from integration.lib.wait import until

FILES = RELEASED / "3cb09ee9"
TAIL = {b"{b}tail": b"x" * 1000, b"{b}document": b"[1]"}


def keys_of(server):
    return {key: value for (_, key), (value, _) in values_of([server]).items()}


class ReleasedHistories(ReleasedCase):
    def replayed(self, tail):
        """The keys that a tail writes into an empty server."""
        reader = self.server(cluster=False)
        with tail.open("rb") as commands:
            subprocess.run(["redis-cli", "-p", str(reader.port), "--pipe"], stdin=commands, capture_output=True, check=True)
        return keys_of(reader)

    def test_the_snapshot_file_and_the_aof_keep_their_root_and_their_timeline(self):
        for appendonly in ("no", "yes"):
            with self.subTest(appendonly=appendonly):
                server = serve_all(self.started_on(FILES / "node", appendonly=appendonly))
                self.assertRegex(server.call("CLUSTER", "BACKUP", "HOLD", 1).decode(),
                                 "\nroot:c2fceed89575220e\ntimelines:c2fceed89575220e [0-9a-f]{16} \n")

    def test_a_deposed_primary_with_a_longer_log_sets_only_its_tail_aside(self):
        """Only the stored histories show where the two logs fork."""
        cluster = self.unstarted_cluster(FILES / "timelines", 1).start()
        cluster.wait_healthy()
        cluster.wait_replicated()
        deposed, successor = cluster.servers[0], cluster.servers[3]
        self.assertIs(cluster.owner_of(0), successor)
        for server in (deposed, successor):
            self.assertEqual(keys_of(server), {b"{b}first": b"1", b"{b}later": b"3"})
        (tail,) = Path(deposed.directory, "set-aside").glob("tail-*.aof")
        self.assertEqual(self.replayed(tail), TAIL)

    def test_a_node_counts_the_files_that_were_set_aside(self):
        server = self.started_on(FILES / "lost")
        until(lambda: [server.info("guccho")[f"set_aside_{name}"] for name in ("tails", "copies")] == ["1", "2"], 10,
              "the node has found the files")

    def test_a_tail_is_replayed(self):
        (tail,) = FILES.glob("lost/set-aside/tail-*.aof")
        self.assertEqual(self.replayed(tail), TAIL)

    def test_a_whole_copy_and_lost_slots_are_restored(self):
        for kind, wanted in (("copy", {b"a": b"of a whole copy", b"c": b"[2]"}), ("slots", {b"b": b"of a lost slot"})):
            with self.subTest(kind):
                (file,), target = FILES.glob(f"lost/set-aside/{kind}-*.rdb"), self.server(cluster=False)
                Program("restore", "--from", file, "--to", uri(target), "--match", "*").result()
                self.assertEqual(keys_of(target), wanted)
