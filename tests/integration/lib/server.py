"""One server process, ours or Debian's redis-server, in a directory of its own. Both take the same redis.conf, so a test
written against one runs against the other."""

import ctypes
import functools
import os
import re
import shutil
import signal
import subprocess
import tempfile

from . import ports, resp
from .wait import until, until_stopped

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
BINARIES = os.environ.get("GUCCHO_TEST_BINARIES", os.path.join(ROOT, "build", "release", "bin"))
with open(os.path.join(ROOT, "version.txt")) as _file:
    VERSION = _file.read().strip()

START_SECONDS = 10.0
STOP_SECONDS = 10.0


_libc = ctypes.CDLL(None)


def folder_for_programs(prefix):
    """Makes and returns PREFIX/bin, from which a copy of a program finds its C++ library."""
    os.symlink(os.path.normpath(os.path.join(GUCCHO.executable, "../../lib")), os.path.join(prefix, "lib"))
    os.mkdir(folder := os.path.join(prefix, "bin"))
    return folder


def die_with_parent():
    """Run in a child before exec: the kernel kills it when the test process ends, however that ends."""
    PR_SET_PDEATHSIG = 1
    _libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


class Kind:
    """What is started: how to name the executable, and the directives that only this kind needs."""

    def __init__(self, name, executable, directives):
        self.name, self.executable, self.directives = name, executable, directives

    def __repr__(self):
        return self.name

    def checked_executable(self):
        return self.executable


@functools.cache
def version_of(executable):
    return re.search(r"\d+\.\d+\.\d+", subprocess.check_output([executable, "--version"], stderr=subprocess.STDOUT, text=True))[0]


class PeerKind(Kind):
    """A server of other makers. It starts only in the version that tests name, such as "7.0" or "8"."""

    def __init__(self, name, executable, directives, version, remedy):
        super().__init__(name, executable, directives)
        self.version, self.remedy = version, remedy

    def checked_executable(self):
        found = version_of(self.executable) if shutil.which(self.executable) else "missing"
        if not found.startswith(f"{self.version}."):
            raise AssertionError(f"this needs {self} {self.version}, but {self.executable} is {found}. {self.remedy}")
        return self.executable


# A test says which files it wants, as it does for redis-server. DEFAULTS has the AOF of a node that is told nothing.
GUCCHO = Kind("guccho", os.path.join(BINARIES, "guccho-node"), {"appendonly": "no"})
DEFAULTS = Kind("guccho", GUCCHO.executable, {})
# It promises what the peers of the benchmarks promise.
CACHE = Kind("guccho", GUCCHO.executable, {"appendonly": "no", "acknowledge": "primary"})
REDIS = PeerKind("redis", shutil.which("redis-server") or "redis-server", {"save": '""', "appendonly": "no"},
                 "7.0", "./dev test and ./dev bench fetch it, and put it first on PATH.")
REDIS_8 = PeerKind("redis", os.path.join(ROOT, "build", "peers", "redis", "bin", "redis-server"), REDIS.directives,
                   "8", "Install micromamba, and run ./dev deps clients.")
VALKEY = PeerKind("valkey", os.path.join(ROOT, "build", "clients", "valkey-server"),
                  {**REDIS.directives, "repl-diskless-sync-delay": 0}, "9.1", "./dev deps valkey fetches it.")
KINDS = {kind.name: kind for kind in (GUCCHO, REDIS)}

# What the tests of our own node run against; "redis" proves the tests themselves on the reference server.
SUBJECT = KINDS[os.environ.get("GUCCHO_TEST_SERVER", "guccho")]

CALL_SECONDS = 20  # without an answer: it hangs
# Short, so that a failover takes little of a test's time, and long enough for two busy cores.
NODE_TIMEOUT_MS = 2000


def kill_at_once(servers):
    """All stand still before the first is killed. A running node would see a closed socket and begin a failover."""
    for server in servers:
        server.freeze()
    for server in servers:
        server.process.kill()
    for server in servers:
        server.kill()


class Server:
    """A server that belongs to the test: started by it, and killed by its process id only."""

    def __init__(self, kind=None, port=None, directory=None, cluster=True, tls=None, cwd=None, password=None, **directives):
        """directives: redis.conf names with '_' for '-'. tls: Certificates; the port then speaks TLS only. cwd: where the
        process is started, its directory unless given. password: clients and replicas need it, and connect() logs in."""
        self.kind = kind or SUBJECT
        self.tls = tls
        self.port = port or ports.take()[0]
        self._own_directory = directory is None
        self.directory = directory or tempfile.mkdtemp(prefix="guccho-test-")
        self.cwd = cwd or self.directory
        self.directives = dict(self.kind.directives)
        if cluster:
            self.directives.update({"cluster-enabled": "yes", "cluster-node-timeout": NODE_TIMEOUT_MS})
        if tls:
            self.directives.update(tls.directives())
        self.password = password
        if password:
            self.directives.update(requirepass=password, masterauth=password)
        self.directives.update({name.replace("_", "-"): value for name, value in directives.items()})
        self.environment = {}  # beside that of the test
        self.cgroup = None  # the file cgroup.procs of the control group in which it starts
        self.process = None
        self.frozen = False

    def __repr__(self):
        return f"{self.kind}:{self.port}"

    @property
    def log_path(self):
        return os.path.join(self.directory, "server.log")

    def log(self):
        with open(self.log_path, errors="replace") as file:
            return file.read()

    def start(self, wait=True, arguments=()):
        """Starts the process; with wait, returns when it answers commands (a node that loads or has no slots does)."""
        assert self.process is None or self.process.poll() is not None, f"{self} already runs"
        conf = os.path.join(self.directory, "redis.conf")
        with open(conf, "w") as file:
            listen = f"port 0\ntls-port {self.port}" if self.tls else f"port {self.port}"
            file.write(f"{listen}\nbind 127.0.0.1\ndir {self.directory}\n")
            for name, value in self.directives.items():
                for each in value if isinstance(value, list) else [value]:
                    file.write(f"{name} {each}\n")
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen([self.kind.checked_executable(), conf, *arguments], stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log, cwd=self.cwd, start_new_session=True,
                                            env={**os.environ, **self.environment}, preexec_fn=self._prepare_child)
        if wait:
            self.wait_up()
        return self

    def _prepare_child(self):
        die_with_parent()
        if self.cgroup:
            self.cgroup.write_text("0")

    def wait_up(self, seconds=START_SECONDS):
        until(self._answers, seconds, f"{self} answers PING")

    def _answers(self):
        if self.process.poll() is not None:
            # Not a RuntimeError: that would be retried until the deadline.
            raise AssertionError(f"{self} ended with {self.process.returncode}:\n{self.tail()}")
        reply = self.ask("PING")
        return reply == "PONG" or "NOAUTH" in str(reply)

    def alive(self):
        return self.process is not None and self.process.poll() is None

    def kill(self):
        """SIGKILL, and waits for the end."""
        if self.alive():
            self.process.kill()
            self.process.wait(STOP_SECONDS)
        self.frozen = False

    def terminate(self, seconds=STOP_SECONDS):
        """SIGTERM, and waits for the end; returns the exit status."""
        if self.alive():
            self.process.send_signal(signal.SIGTERM)
            self.process.wait(seconds)
        return self.process.returncode

    def freeze(self):
        """Returns when no thread of the process runs any more, which is a moment after the signal."""
        self.process.send_signal(signal.SIGSTOP)
        self.frozen = True
        until_stopped(self.process.pid)

    def thaw(self):
        self.process.send_signal(signal.SIGCONT)
        self.frozen = False

    def restart(self, port=None, wait=True):
        """Starts again on the same directory after kill() or terminate(), on another port if given."""
        if port:
            self.port = port
        return self.start(wait=wait)

    def remove(self):
        """Ends the process and deletes its directory."""
        self.kill()
        if self._own_directory:
            shutil.rmtree(self.directory, ignore_errors=True)

    def connect(self, **options):
        connection = resp.Connection(self.port, tls=self.tls and self.tls.context(), **options)
        if self.password:
            connection.ask("AUTH", self.password)
        return connection

    def ask(self, *arguments):
        """One command on a connection of its own; an error reply is returned."""
        with self.connect(timeout=CALL_SECONDS) as connection:
            return connection.ask(*arguments)

    def call(self, *arguments):
        """One command on a connection of its own; an error reply is raised."""
        with self.connect(timeout=CALL_SECONDS) as connection:
            return connection.call(*arguments)

    def info(self, section="everything"):
        """INFO as a dictionary of strings."""
        lines = self.call("INFO", section).decode().splitlines()
        return dict(line.split(":", 1) for line in lines if ":" in line)

    def cpu_seconds(self):
        """User and system time of the process so far."""
        with open(f"/proc/{self.process.pid}/stat") as file:
            fields = file.read().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def cpu_seconds_of_threads(self):
        """The same by thread id."""
        seconds = {}
        for task in os.listdir(f"/proc/{self.process.pid}/task"):
            with open(f"/proc/{self.process.pid}/task/{task}/stat") as file:
                fields = file.read().rsplit(")", 1)[1].split()
            seconds[task] = (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
        return seconds

    def resident_bytes(self):
        with open(f"/proc/{self.process.pid}/statm") as file:
            return int(file.read().split()[1]) * os.sysconf("SC_PAGE_SIZE")

    # What the cluster looks like from here.

    def node_id(self):
        return self.call("CLUSTER", "MYID").decode()

    def cluster_info(self):
        lines = self.call("CLUSTER", "INFO").decode().splitlines()
        return dict(line.split(":", 1) for line in lines if ":" in line)

    def cluster_nodes(self):
        """CLUSTER NODES as seen from here: a list of NodeLine."""
        return [NodeLine(line) for line in self.call("CLUSTER", "NODES").decode().splitlines()]

    def role(self):
        """master or slave, as ROLE says."""
        return self.call("ROLE")[0].decode()

    def tail(self, lines=40):
        try:
            return "\n".join(self.log().splitlines()[-lines:])
        except FileNotFoundError:
            return "(no log)"


class NodeLine:
    """One line of CLUSTER NODES."""

    def __init__(self, line):
        fields = line.split(" ")
        self.line = line
        self.id = fields[0]
        address = fields[1].split(",")[0]
        self.port = int(address.split("@")[0].rsplit(":", 1)[1])
        self.flags = set(fields[2].split(","))
        self.primary = None if fields[3] == "-" else fields[3]
        self.epoch = int(fields[6])
        self.link = fields[7]
        self.slots = [slot for slot in fields[8:] if not slot.startswith("[")]

    def is_primary(self):
        return "master" in self.flags

    def failed(self):
        return "fail" in self.flags

    def __repr__(self):
        return self.line
