"""A node on a copy of a pod's volume stays away from the cluster of the original, and runs whatever the volume's modes are."""

import shutil
import stat
import tempfile
import time
from pathlib import Path

from integration.lib.case import Case
from integration.lib.server import Server
from integration.lib.wait import until


def ports_known_to(server):
    return {node.port for node in server.cluster_nodes()} - {0}


class Sites(Case):
    def pod(self, name, namespace, kubernetes="first", copy_of=None, port=None):
        site = Path(self.enterContext(tempfile.TemporaryDirectory()), "ca.crt")
        site.write_text(kubernetes)
        server = Server(port=port, cluster_announce_hostname=f"{name}.shop-nodes.{namespace}.svc", appendonly="yes")
        self._started.append(server)
        self.addCleanup(server.remove)
        server.environment["GUCCHO_SITE_FILE"] = str(site)
        if copy_of:
            shutil.copytree(copy_of.directory, server.directory, dirs_exist_ok=True, ignore=shutil.ignore_patterns("*.sock"))
        return server

    def pair(self):
        one, other = self.pod("shop-0-0", "web").start(), self.pod("shop-1-0", "web").start()
        one.call("CLUSTER", "MEET", "127.0.0.1", other.port)
        for server in (one, other):
            until(lambda: server.call("CLUSTER", "NODES").count(b".web.svc") == 2, 10, "each knows the other's name")
            server.call("CLUSTER", "SAVECONFIG")
        return one, other

    def test_a_restart_finds_its_peers_and_a_copy_does_not(self):
        one, other = self.pair()
        other.kill()
        for namespace, kubernetes in (("test", "first"), ("web", "second")):
            copy = self.pod("shop-1-0", namespace, kubernetes, copy_of=other).start()
            time.sleep(0.5)
            copy.kill()
            self.assertEqual((len(copy.restart().cluster_nodes()), ports_known_to(copy)), (2, {copy.port}))
            self.assertEqual(ports_known_to(one), {one.port, other.port})
            copy.kill()
        moved = self.pod("shop-1-0", "web", copy_of=other).start()
        until(lambda: ports_known_to(one) == {one.port, moved.port}, 10, "the node has called its peer")

    def test_a_copy_at_the_originals_address_does_not_answer_its_peers(self):
        one, other = self.pair()
        other.kill()
        copy = self.pod("shop-1-0", "test", copy_of=other, port=other.port).start()
        time.sleep(2)
        self.assertEqual(ports_known_to(copy), {copy.port})
        self.assertNotIn(b".test.svc", one.call("CLUSTER", "NODES"))

    def test_a_volume_of_a_group_stays_writable_for_it(self):
        server = self.pod("shop-0-0", "web").start()
        server.terminate()
        volume = Path(server.directory)
        volume.chmod(0o777)  # as a hostPath volume
        (volume / "admin").chmod(0o2770)
        (volume / "nodes.conf").chmod(0o644)
        server.restart()
        server.terminate()  # a running node renames its temporary files
        files = [*volume.glob("appendonlydir/*"), *volume.glob("nodes.conf*"), volume / "appendonlydir"]
        self.assertEqual([file.name for file in files if not file.stat().st_mode & stat.S_IWGRP], [])
        self.assertEqual([file.name for file in files if file.stat().st_mode & stat.S_IRWXO], [])
        self.assertEqual(stat.S_IMODE((volume / "admin").stat().st_mode) & 0o077, 0)
