"""Nodes with data files: faults of their disk, and clients that know what was acknowledged."""

import contextlib
import shutil
import subprocess
import time
from pathlib import Path

from .background import Background
from .case import Case
from .resp import ReplyError
from .server import BINARIES, Server
from .wait import until

ALWAYS = {"appendonly": "yes", "appendfsync": "always"}
MANIFEST = "appendonlydir/appendonly.aof.manifest"


class FilesCase(Case):
    def unstarted(self, *arguments, **options):
        server = Server(*arguments, **{"io_threads": 2, **options})
        self._started.append(server)
        self.addCleanup(server.remove)
        return server

    def node(self, *arguments, faults=False, **options):
        """Alone, with all slots."""
        server = self.unstarted(*arguments, **options)
        if faults:
            allow_faults(server)
        return serve_all(server.start())

    def refusal(self, server):
        """Starts it, and returns why it does not run."""
        server.start(wait=False)
        self.assertEqual(server.process.wait(20), 1)
        return server.log().splitlines()[-1]


def serve_all(server):
    if server.cluster_info()["cluster_slots_assigned"] == "0":
        server.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
    until(lambda: server.cluster_info()["cluster_state"] == "ok", 20, f"{server} serves")
    return server


def crash(server):
    server.kill()
    return serve_all(server.restart())


def figure(server, name):
    return server.info("persistence").get(name)


def finish_jobs(server, seconds=30):
    names = ("rdb_bgsave_in_progress", "aof_rewrite_in_progress", "aof_rewrite_scheduled")
    until(lambda: set(map(server.info("persistence").get, names)) == {"0"}, seconds, f"{server} has written its files")


def aof_files(server):
    """The base, then the incremental files."""
    manifest = Path(server.directory, MANIFEST)
    return [manifest.with_name(line.split()[1]) for line in manifest.read_text().splitlines() if line[-1] != "h"]


def check_with_redis_tools(server):
    for tool, name in (("redis-check-rdb", "dump.rdb"), ("redis-check-aof", MANIFEST)):
        if Path(server.directory, name).exists():
            done = subprocess.run([tool, name], cwd=server.directory, capture_output=True, text=True, check=False)
            assert done.returncode == 0, done.stdout


def copy_released(source, target):
    """Git keeps no modes of directories, and a node wants that of its admin socket closed."""
    shutil.copytree(source, target, dirs_exist_ok=True)
    for directory in Path(target).glob("**/"):
        directory.chmod(0o700)


def allow_faults(server):
    server.environment = {"LD_PRELOAD": f"{BINARIES}/libdisk_faults.so", "GUCCHO_DISK_FAULT": f"{server.directory}/fault"}


@contextlib.contextmanager
def fault(server, words):
    """tools/disk_faults.cc explains the words."""
    path = Path(server.environment["GUCCHO_DISK_FAULT"])
    path.write_text(words)
    try:
        yield
    finally:
        path.unlink()


class Counters(Background):
    """Each client raises two counters of its own in one transaction, until its connection or the disk fails."""

    def __init__(self, server, clients=4):
        super().__init__(server, clients)
        self.acknowledged = [[(0, 0)] for _ in range(clients)]  # (moment, value)
        self._ended = set()

    def work(self, connection, client, turn):
        if client in self._ended:
            time.sleep(0.01)
            return
        try:
            reply = connection.pipeline([("MULTI",), ("INCR", f"{{{client}}}a"), ("INCR", f"{{{client}}}b"), ("EXEC",)])[-1]
            if isinstance(reply, ReplyError):
                raise reply
            self.acknowledged[client].append((time.monotonic(), reply[0]))
        except (OSError, EOFError, ReplyError):
            self._ended.add(client)

    def verify(self, server, before=float("inf")):
        """It has all that was acknowledged before that moment, no half of a transaction, and nothing twice."""
        for client, history in enumerate(self.acknowledged):
            a, b = (int(value or 0) for value in server.call("MGET", f"{{{client}}}a", f"{{{client}}}b"))
            least = max(value for moment, value in history if moment < before)
            assert a == b and a >= least, f"client {client}: {a} and {b}, but {least} was acknowledged"
            assert len(history) == 1 or a <= history[-1][1] + 1, f"client {client}: {a} after {history[-1][1]}"
