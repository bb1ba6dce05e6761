"""The timeline histories of each release since 0.4.0 still choose among copies, and the data that it set aside comes back."""

import subprocess
from pathlib import Path

from compat.test_files import RELEASED, ReleasedCase, values_of
from integration.lib.files import copy_released, serve_all
from integration.lib.transfer import Program, uri
from integration.lib.wait import until

TAIL = {b"{b}tail": b"x" * 1000, b"{b}document": b"[1]"}


def keys_of(server):
    return {key: value for (_, key), (value, _) in values_of([server]).items()}


class ReleasedHistories(ReleasedCase):
    files = RELEASED / "3cb09ee9"
    root = "c2fceed89575220e"

    def replayed(self, tail):
        """The keys that a tail writes into an empty server."""
        reader = self.server(cluster=False)
        with tail.open("rb") as commands:
            subprocess.run(["redis-cli", "-p", str(reader.port), "--pipe"], stdin=commands, capture_output=True, check=True)
        return keys_of(reader)

    def test_the_snapshot_file_and_the_aof_keep_their_root_and_their_timeline(self):
        for appendonly in ("no", "yes"):
            with self.subTest(appendonly=appendonly):
                server = serve_all(self.started_on(self.files / "node", appendonly=appendonly))
                self.assertRegex(server.call("CLUSTER", "BACKUP", "HOLD", 1).decode(),
                                 f"\nroot:{self.root}\ntimelines:{self.root} [0-9a-f]{{16}} \n")

    def test_a_deposed_primary_with_a_longer_log_sets_only_its_tail_aside(self):
        """Only the stored histories show where the two logs fork."""
        cluster = self.unstarted_cluster(self.files / "timelines", 1).start()
        cluster.wait_healthy()
        cluster.wait_replicated()
        deposed, successor = cluster.servers[0], cluster.servers[3]
        self.assertIs(cluster.owner_of(0), successor)
        for server in (deposed, successor):
            self.assertEqual(keys_of(server), {b"{b}first": b"1", b"{b}later": b"3"})
        (tail,) = Path(deposed.directory, "set-aside").glob("tail-*.aof")
        self.assertEqual(self.replayed(tail), TAIL)

    def test_a_node_counts_the_files_that_were_set_aside(self):
        server = self.started_on(self.files / "lost")
        until(lambda: [server.info("guccho")[f"set_aside_{name}"] for name in ("tails", "copies")] == ["1", "2"], 10,
              "the node has found the files")

    def test_a_tail_is_replayed(self):
        (tail,) = self.files.glob("lost/set-aside/tail-*.aof")
        self.assertEqual(self.replayed(tail), TAIL)

    def test_a_whole_copy_and_lost_slots_are_restored(self):
        for kind, wanted in (("copy", {b"a": b"of a whole copy", b"c": b"[2]"}), ("slots", {b"b": b"of a lost slot"})):
            with self.subTest(kind):
                (file,), target = self.files.glob(f"lost/set-aside/{kind}-*.rdb"), self.server(cluster=False)
                Program("restore", "--from", file, "--to", uri(target), "--match", "*").result()
                self.assertEqual(keys_of(target), wanted)


class ReleasedHistoriesWithRecords(ReleasedHistories):
    """Since 0.5.0, a file that was set aside records its reason, and a tail's snapshot records the keys that it deleted."""

    files = RELEASED / "0a889af4"
    root = "e834c509df01175d"

    def test_recover_explains_each_file_and_brings_its_keys_back(self):
        server = self.unstarted(cluster=False)
        copy_released(self.files / "lost", server.directory)
        server.start().call("SET", "{b}gone", 1)
        report = Program("recover", "--to", uri(server), "--apply").result()
        files = {file["name"].partition("-")[0]: file for file in report["files"]}
        self.assertEqual({kind: (file["absent"], file["deleted"]) for kind, file in files.items()},
                         {"tail": (2, 1), "slots": (1, 0), "copy": (2, 0)})
        for kind, words in (("tail", "the last 3 commands"), ("slots", "slot"), ("copy", "does not continue")):
            self.assertIn(words, files[kind]["reason"])
        self.assertEqual(keys_of(server),
                         TAIL | {b"{b}gone": b"1", b"a": b"of a whole copy", b"b": b"of a lost slot", b"c": b"[2]"})

    def test_a_primary_that_knew_its_files_to_be_outdated_still_waits_for_its_replica(self):
        cluster = self.unstarted_cluster(self.files / "outdated", 1, acknowledge="replica")
        primary, replica = cluster.servers[0], cluster.servers[3]
        for server in cluster.servers:
            if server is not replica:
                server.start()
        until(lambda: primary.info("guccho").get("shard_waits") == "FilesOutdated", 30, "the primary waits")
        replica.start()
        until(lambda: replica.ask("GET", "c") == b"moved", 60, "the replica serves the moved key")

    def test_the_source_of_a_move_keeps_its_proof_for_the_leftovers(self):
        released = self.files / "outdated/1/nodes.conf.guccho"
        server = self.started_on(released.parent, appendonly="yes")
        saved = Path(server.directory, released.name)
        until(lambda: saved.read_text() != released.read_text(), 10, "the node has saved its state")
        self.assertIn("\noptional-leftovers 7365-7365\n", saved.read_text())
