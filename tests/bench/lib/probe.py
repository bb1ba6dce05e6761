"""A client that repeats some writes, and keeps its longest wait. A wait includes redirections and retries."""

import collections
import contextlib
import threading
import time
from collections.abc import Callable

from integration.lib.resp import Connection, ReplyError

from .load import BenchmarkFailed

PAUSE_SECONDS = 0.002
GIVE_UP_SECONDS = 120

Command = tuple[object, ...]  # its second word is the key


class Probe(threading.Thread):
    """Writes for as long as a with-block lasts."""

    def __init__(self, port: int, commands: Callable[[], list[Command]]) -> None:
        super().__init__(daemon=True)
        self.longest = 0.0
        self.errors: collections.Counter[str] = collections.Counter()  # by their first word, without MOVED
        self._commands = commands
        self._ports: dict[object, int] = collections.defaultdict(lambda: port)  # by key
        self._connections: dict[int, Connection] = {}
        self._ending, self._failure = threading.Event(), ""

    def __enter__(self) -> Probe:
        self._turn()  # finds the owners
        self.longest = 0.0
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._ending.set()
        self.join()
        for connection in self._connections.values():
            connection.close()
        if self._failure:
            raise BenchmarkFailed(self._failure)

    def run(self) -> None:
        try:
            while not self._ending.wait(PAUSE_SECONDS):
                self._turn()
        except (OSError, BenchmarkFailed) as error:
            self._failure = f"a client failed: {error!r}"

    def _turn(self) -> None:
        left, begin = self._commands(), time.monotonic()
        while left:
            by_port = collections.defaultdict(list)
            for command in left:
                by_port[self._ports[command[1]]].append(command)
            errors = self.errors.total()
            left = [command for port, commands in by_port.items() for command in self._refused(port, commands)]
            if self.errors.total() > errors:
                time.sleep(PAUSE_SECONDS)
            if time.monotonic() > begin + GIVE_UP_SECONDS:
                raise BenchmarkFailed(f"writes were refused for {GIVE_UP_SECONDS} s: {dict(self.errors)}")
        self.longest = max(self.longest, time.monotonic() - begin)

    def _refused(self, port: int, commands: list[Command]) -> list[Command]:
        if port not in self._connections:
            self._connections[port] = Connection(port, timeout=GIVE_UP_SECONDS)
        replies = None
        with contextlib.suppress(EOFError, ConnectionError):
            replies = self._connections[port].pipeline(commands)
        if replies is None:
            self._connections.pop(port).close()
            self.errors["closed"] += 1
            return commands
        refused = []
        for command, reply in zip(commands, replies, strict=True):
            if isinstance(reply, ReplyError):
                refused.append(command)
                code, *words = str(reply).split()
                if code == "MOVED":
                    self._ports[command[1]] = int(words[1].rpartition(":")[2])
                else:
                    self.errors[code] += 1
        return refused
