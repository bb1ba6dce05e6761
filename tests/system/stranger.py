"""A stranger without credentials tries a port or a file. Each attempt returns what it gained, so a closed door gives []."""

import contextlib
import ctypes
import http.client
import os
import socket
import stat
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

from compat import last_release
from integration.lib.resp import Connection, ReplyError
from integration.lib.server import GUCCHO, REDIS, Kind, Server
from system.isolation import NEW_NETWORK, run

HOME_ADDRESS, STRANGERS_ADDRESS = "192.0.2.1", "192.0.2.2"  # the ends of a link that has no other route
NOBODY = 65534
KEY, VALUE, CHANNEL, MESSAGE, PASSWORD = SECRETS = "secret-key", "secret-value", "secret-channel", "secret-news", "secret-word"
REFUSALS = ("DENIED", "NOAUTH", "WRONGPASS")
COMMANDS: list[tuple[object, ...]] = [
    ("GET", KEY), ("KEYS", "*"), ("SCAN", 0), ("SET", "planted", 1), ("EVAL", "return 1", 0), ("SUBSCRIBE", CHANNEL),
    ("PUBLISH", CHANNEL, "planted"), ("MONITOR",), ("PSYNC", "?", -1), ("INFO",), ("HELLO", 3), ("CONFIG", "GET", "*"),
    ("ACL", "LIST"), ("CLUSTER", "NODES"), ("SENTINEL", "MASTERS"), ("AUTH", "default", ""), ("AUTH", "guccho:node", "")]
PAGES = ("/", "/metrics", "/targets", "/startup", "/live", "/ready", "/disk")
MEETING_SECONDS = 3  # an open bus needs a tenth of that

_libc = ctypes.CDLL(None, use_errno=True)


def _checked(result: int) -> None:
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


class Outside:
    """Another machine: a second network, with a link to the one that isolate() has made."""

    def __init__(self) -> None:
        self._home = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        _checked(_libc.unshare(NEW_NETWORK))
        self._own = os.open("/proc/thread-self/ns/net", os.O_RDONLY)
        with self.entered():
            run("ip", "link", "add", "outside", "type", "veth", "peer", "home", "netns", f"/proc/{os.getpid()}/fd/{self._home}")
            run("ip", "link", "set", "lo", "up")
            self._bring_up("outside", STRANGERS_ADDRESS)
        self._bring_up("home", HOME_ADDRESS)

    @staticmethod
    def _bring_up(link: str, address: str) -> None:
        run("ip", "address", "add", f"{address}/24", "dev", link)
        run("ip", "link", "set", link, "up")

    @contextlib.contextmanager
    def entered(self) -> Iterator[None]:
        """The sockets and processes that this thread makes meanwhile stay on the other machine."""
        _checked(_libc.setns(self._own, NEW_NETWORK))
        try:
            yield
        finally:
            _checked(_libc.setns(self._home, NEW_NETWORK))

    def close(self) -> None:
        os.close(self._own)
        os.close(self._home)


def accepts(host: str, port: int) -> bool:
    try:
        socket.create_connection((host, port), timeout=20).close()
    except ConnectionRefusedError:
        return False
    return True


def try_commands(host: str, port: int) -> list[str]:
    gains = []
    for command in COMMANDS:
        # Protected mode closes the connection after its refusal, and the reset may overtake that.
        with Connection(port, host) as connection, contextlib.suppress(ConnectionError, EOFError):
            reply = connection.ask(*command)
            if not (isinstance(reply, ReplyError) and str(reply).startswith(REFUSALS)):
                gains.append(f"port {port} answers {command[0]} with {reply!r:.60}")
    return gains


def try_pages(host: str, port: int) -> list[str]:
    gains, statuses = [], set()
    for path in PAGES:
        with contextlib.closing(http.client.HTTPConnection(host, port, timeout=20)) as connection:
            connection.request("GET", path)
            answer = connection.getresponse()
            statuses.add(answer.status)
            text = answer.read().decode()
        gains += [f"port {port} shows {secret} in {path}" for secret in SECRETS if secret in text]
    assert 200 in statuses, f"port {port} has none of the pages {PAGES}"
    return gains


def try_buses(host: str, buses: Sequence[tuple[int, int]], owner: Connection) -> list[str]:
    """A node of each kind meets each pair of a cluster port and a bus, while the owner publishes."""
    gains = set()
    with contextlib.ExitStack() as stack:
        subscribers = {}
        for kind in (GUCCHO, Kind("the last release", last_release.program("guccho-node"), {}), REDIS):
            node = Server(kind, bind="0.0.0.0", protected_mode="no")  # it must not be the one that refuses
            stack.callback(node.remove)
            subscribers[node] = stack.enter_context(node.start().connect())
            subscribers[node].call("SUBSCRIBE", CHANNEL)
        own_ids = {node.node_id() for node in subscribers}
        for node in subscribers:
            for port, bus_port in buses:
                node.call("CLUSTER", "MEET", host, port, bus_port)
        end = time.monotonic() + MEETING_SECONDS
        while time.monotonic() < end:
            owner.call("PUBLISH", CHANNEL, MESSAGE)
            time.sleep(0.1)
            members = owner.ask("CLUSTER", "NODES")  # a node alone refuses it
            for node, subscriber in subscribers.items():
                if any("handshake" not in line.flags and line.id not in own_ids for line in node.cluster_nodes()):
                    gains.add(f"a node of {node.kind} learns a member")
                if node.node_id() in str(members):
                    gains.add(f"a node of {node.kind} becomes a member")
                if subscriber.has_input(0):
                    gains.add(f"a node of {node.kind} gets a message")
    return sorted(gains)


@contextlib.contextmanager
def _as_another_user() -> Iterator[None]:
    """Root loses its capabilities with its effective user ID."""
    groups, group = os.getgroups(), os.getegid()
    os.setgroups([])
    os.setegid(NOBODY)
    os.seteuid(NOBODY)
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(group)
        os.setgroups(groups)


def _connect(path: Path) -> None:
    with socket.socket(socket.AF_UNIX) as client:
        client.connect(str(path))


def try_file(path: Path) -> list[str]:
    attempts = {
        stat.S_IFREG: {"read": lambda: os.close(os.open(path, os.O_RDONLY)),
                       "write": lambda: os.close(os.open(path, os.O_WRONLY))},
        stat.S_IFDIR: {"list": lambda: os.listdir(path), "add to": (path / "planted").touch},
        stat.S_IFSOCK: {"connect to": lambda: _connect(path)},
    }
    gains = []
    with contextlib.suppress(FileNotFoundError):  # a temporary file may be gone
        for verb, attempt in attempts[stat.S_IFMT(path.stat().st_mode)].items():
            with _as_another_user(), contextlib.suppress(PermissionError):
                attempt()
                gains.append(f"another user can {verb} {path.name}")
    return gains
