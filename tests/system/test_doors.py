"""Finds each socket and file of a default node, of `guccho up` and of the image, and lets a stranger try it.

A socket or a file that this test does not know fails it. Decide who may use the new one, and then add it here."""

import contextlib
import json
import os
import re
import runpy
import shlex
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from integration.lib.local import LocalCluster
from integration.lib.resp import Connection
from integration.lib.server import BINARIES, GUCCHO, ROOT, die_with_parent
from integration.lib.wait import until
from system import stranger
from system.isolation import isolate, run
from system.stranger import HOME_ADDRESS, KEY, PASSWORD, VALUE

LOOPBACK = "127.0.0.1"
CLIENTS, BUS, PAGES = "clients", "bus", "pages"
BUS_OFFSET = 10000
NODE_PORTS = {6379: CLIENTS, 16379: BUS}
IMAGE_PORTS = {**NODE_PORTS, 6380: CLIENTS, 9121: PAGES, 9122: PAGES}
PORTS_IN_STATUS = {"port": CLIENTS, "routerPort": CLIENTS, "readerPort": CLIENTS, "sentinelPort": CLIENTS, "busPort": BUS,
                   "metricsPort": PAGES}
ADMIN_SOCKET = "admin/admin.sock"

# Regular expressions for the files and folders, without the marks of a temporary file.
TEMPORARY = re.compile(r"\.new$|\.tmp-\d+$|\btemp-")
NODE_FILES = [r"nodes\.conf(\.guccho|\.settings)?(\.spare)?", r"nodes\.conf\.lock", r"dump\.rdb(\.lock)?", "admin",
              "admin-term", r"admin/admin\.sock(\.lock)?", r"appendonlydir(\.lock)?",
              r"appendonlydir/appendonly\.aof\.(manifest|last-dump|lock|\d+\.(base\.rdb|incr\.aof))"]
PLACE_FILES = ["place", "record", "desired", r"supervisor\.(log|lock)", r"node\.(conf|log)", "data",
               *(f"data/{name}" for name in NODE_FILES)]
STATE_FILES = [r"(resource|status|settings)\.json", r"(resource|operator)\.lock", r"events\.log", "live-settings", "node-program",
               "roles", "term", "logins(/default(/uri|/password)?)?", r"nodes(/\d+-\d+)?",
               *(rf"nodes/\d+-\d+/{name}" for name in PLACE_FILES)]


def rows(table):
    """Of the test's own network, in which only the processes that it has started have sockets."""
    path = Path("/proc/thread-self/net", table)
    return [line.split() for line in path.read_text().splitlines()[1:]] if path.exists() else []


def bound_ports(*tables, state):
    return {int(row[1].rpartition(":")[2], 16) for table in tables for row in rows(table) if row[3] == state}


def listening_ports():
    return bound_ports("tcp", "tcp6", state="0A")


def unix_sockets():
    """The names of those that are bound and not connected."""
    return [row[7] for row in rows("unix") if len(row) > 7 and row[5] == "01"]


def paths_below(top):
    return [Path(folder, name) for folder, folders, files in os.walk(top) for name in folders + files]


def written_files(pid):
    """The files that the process has open for writing, apart from its standard streams."""
    for link in Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            if int(link.name) > 2 and link.is_file() and link.lstat().st_mode & 0o200:
                yield link.readlink()


class Doors(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        isolate()
        self.outside = self.enterContext(contextlib.closing(stranger.Outside()))
        self.addCleanup(os.umask, os.umask(0))  # only the programs' own care closes a file
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-doors-")))
        self.folder.chmod(0o755)
        self.environment = {"HOME": str(self.folder), "TMPDIR": str(self.folder), "PATH": os.environ["PATH"]}
        self.log = self.enterContext(tempfile.TemporaryFile("w+"))

    def describe(self):
        self.log.seek(0)
        return self.log.read()[-3000:]

    def start(self, *command):
        process = subprocess.Popen(command, cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL, stdout=self.log,
                                   stderr=self.log, preexec_fn=die_with_parent)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process.pid

    def log_in(self, port, password, host=LOOPBACK):
        owner = self.enterContext(until(lambda: Connection(port, host), 20, f"port {port} is open"))
        if password:
            owner.call("AUTH", password)
        return owner

    def store_secret(self, owner):
        until(lambda: owner.call("SET", KEY, VALUE), 20, "the key is stored")
        owner.call("SAVE")

    def try_ports(self, host, uses, owner):
        """A port that is not bound to that address is closed."""
        reached = {port: uses[port] for port in sorted(uses) if stranger.accepts(host, port)}
        gains = []
        for port, use in reached.items():
            if use != BUS:
                gains += (stranger.try_commands if use == CLIENTS else stranger.try_pages)(host, port)
        if buses := [(port - BUS_OFFSET, port) for port, use in reached.items() if use == BUS]:
            gains += stranger.try_buses(host, buses, owner)
        return [f"at {host}, {gain}" for gain in gains]

    def gains(self, owner, password, pids, known_ports, known_files, host=LOOPBACK, given=()):
        """What a stranger gains. `given` are the paths that the programs did not make."""
        ports = listening_ports()
        self.assertEqual(ports - known_ports.keys(), set(), "unknown TCP ports")
        self.assertEqual({port for port, use in known_ports.items() if use != BUS} - ports, set(), "ports that were not found")
        self.assertEqual(bound_ports("udp", "udp6", state="07"), set(), "unknown UDP ports")
        uses = {port: known_ports[port] for port in ports}
        with self.outside.entered():
            gains = self.try_ports(HOME_ADDRESS, uses, owner)
        if password:  # without one, all users of the machine are trusted, as with redis-server
            gains += self.try_ports(host, uses, owner)

        paths = [path for path in paths_below(self.folder) if path not in given]
        names = [TEMPORARY.sub("", str(path.relative_to(self.folder))) for path in paths]
        self.assertEqual([name for name in names if not re.fullmatch("|".join(known_files), name)], [], "unknown files")
        self.assertIn("dump.rdb", [path.name for path in paths])
        self.assertEqual([path for pid in pids for path in written_files(pid) if not path.is_relative_to(self.folder)], [],
                         "files outside the folder")
        self.assertEqual([name[-len(ADMIN_SOCKET):] for name in unix_sockets()],
                         [ADMIN_SOCKET for path in paths if path.is_socket()], "unknown Unix sockets")
        return gains + [gain for path in paths for gain in stranger.try_file(path)]


class Node(Doors):
    def start_node(self, *arguments, password=None):
        self.pid = self.start(GUCCHO.executable, *arguments, *(["--requirepass", password] if password else []))
        owner = self.log_in(6379, password)
        if "--cluster-enabled" in arguments:
            owner.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
        self.store_secret(owner)
        return owner

    def expect_closed(self, *arguments, password=None):
        owner = self.start_node(*arguments, password=password)
        self.assertEqual(self.gains(owner, password, [self.pid], NODE_PORTS, NODE_FILES), [])

    def test_without_arguments(self):
        self.expect_closed()

    def test_with_a_password(self):
        self.expect_closed(password=PASSWORD)

    def test_of_a_cluster(self):
        self.expect_closed("--cluster-enabled", "yes")

    def test_of_a_cluster_with_a_password(self):
        self.expect_closed("--cluster-enabled", "yes", password=PASSWORD)

    def test_the_stranger_finds_the_doors_that_the_owner_opens(self):
        owner = self.start_node("--cluster-enabled", "yes", "--protected-mode", "no")
        for name, mode in (("dump.rdb", 0o666), ("admin", 0o755), (ADMIN_SOCKET, 0o666)):
            (self.folder / name).chmod(mode)
        gains = "\n".join(self.gains(owner, None, [self.pid], NODE_PORTS, NODE_FILES))
        for gain in (f"answers GET with b'{VALUE}'", "guccho learns a member", "guccho becomes a member", "guccho gets a message",
                     "the last release gets a message", "redis gets a message", "can read dump.rdb", "can write dump.rdb",
                     "can list admin", "can connect to admin.sock"):
            self.assertIn(gain, gains)


class Up(Doors):
    def expect_closed(self, password=None, metrics_port=None, local=None, **spec):
        cluster = LocalCluster(1, 1, **spec)
        self.addCleanup(cluster.remove)
        self.describe = cluster.describe
        cluster.state = str(self.folder / "state")
        if password:
            Path(cluster.directory, "password").write_text(password)
            cluster.write(auth={"passwordFile": f"{cluster.directory}/password"})
        cluster.write(local={**cluster.spec["local"], **(local or {})})
        with mock.patch.dict(os.environ, self.environment, clear=True), contextlib.chdir(self.folder):
            cluster.up(*(["--metrics-port", str(metrics_port)] if metrics_port else [])).wait_settled()
        nodes = json.loads(cluster.run("status", "--json").stdout)["nodes"]
        ports = {node[field]: use for node in nodes for field, use in PORTS_IN_STATUS.items() if node.get(field)}
        if metrics_port:
            ports[metrics_port] = PAGES
        primary = next(node for node in nodes if node["slots"])
        owner = self.log_in(primary["port"], password, primary["host"])
        self.store_secret(owner)
        pids = [cluster.operator.pid, *(pid for pid, _ in cluster.still_running())]
        files = ["state", *(f"state/{name}" for name in STATE_FILES)]
        self.assertEqual(self.gains(owner, password, pids, ports, files, primary["host"]), [])

    def test_without_a_password(self):
        self.expect_closed()

    def test_with_a_password(self):
        self.expect_closed(password=PASSWORD)

    def test_with_every_port_on_the_network(self):
        local = {"host": HOME_ADDRESS, "firstMetricsPort": 7100, "firstReaderPort": 7200, "firstSentinelPort": 7300}
        self.expect_closed(PASSWORD, metrics_port=9402, local=local, persistence={"mode": "log"})


class Image(Doors):
    """The Dockerfile's own steps, user and command, in a root that borrows this machine's libraries for reading."""

    def make_root(self):
        """Returns the mounts. Only the container's process has them, so removing the folder cannot reach into them."""
        for name in ("usr", "etc", "proc", "dev", "tmp"):
            (self.folder / name).mkdir(0o1777 if name == "tmp" else 0o755)
        for name in ("bin", "lib", "lib64"):
            (self.folder / name).symlink_to(f"usr/{name}")
        for name in ("dev/null", "dev/urandom"):
            (self.folder / name).touch()
        return ["mount -o bind,ro /usr usr", f"mount -o bind,ro {shlex.quote(os.path.abspath(BINARIES))} usr/local/bin",
                "mount -t proc proc proc", "mount --bind /dev/null dev/null", "mount --bind /dev/urandom dev/urandom"]

    def expect_closed(self, password=None):
        last_stage = runpy.run_path(f"{ROOT}/deploy/image/dockerfile.py")["last_stage"]
        image = last_stage(Path(ROOT, "Dockerfile").read_text(), "bookworm")
        config, mounts = image.config, self.make_root()
        steps = [f"chroot . sh -ec {shlex.quote(f'umask 022; {step}')}" for step in image.commands]
        run("unshare", "--mount", "sh", "-ec", "\n".join([f"cd {shlex.quote(str(self.folder))}", *mounts, *steps]))
        data = self.folder / config["WorkingDir"].lstrip("/")
        self.assertEqual(stranger.try_file(data), ["another user can list data"])
        given = paths_below(self.folder)

        user, group = config["User"].split(":")
        command = ["chroot", ".", "setpriv", "--reuid", user, "--regid", group, "--clear-groups", "--pdeathsig", "KILL",
                   "env", "-i", "-C", config["WorkingDir"], *config["Env"], *config["Entrypoint"], *config["Cmd"],
                   *(["--requirepass", password] if password else [])]
        pid = self.start("unshare", "--mount", "sh", "-ec", "\n".join([*mounts, f"exec {shlex.join(command)}"]))
        owner = self.log_in(6379, password)
        until(lambda: {9121, 9122} <= listening_ports(), 20, "the node serves its pages")
        self.store_secret(owner)
        self.assertEqual((data / "dump.rdb").stat().st_uid, int(user))
        files = [f"{data.name}/{name}" for name in NODE_FILES]
        self.assertEqual(self.gains(owner, password, [pid], IMAGE_PORTS, files, given=given), [])

    def test_without_a_password(self):
        self.expect_closed()

    def test_with_a_password(self):
        self.expect_closed(PASSWORD)
