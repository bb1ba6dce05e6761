"""Clients that write and check every value they read, through a Service, while a cluster changes."""

import contextlib
import dataclasses
import datetime
import itertools
import threading
import time
from typing import Protocol

from e2e.kubernetes import network
from integration.lib import resp
from integration.lib.marks import FULL_LENGTH

from .cluster_client import ClusterClient
from .dialer import Dialer
from .kubectl import Object, until
from .kubernetes import Kubernetes

KEYS = 50
KEPT = 250  # keys of each client that are written once, and must be there at the end
# A write that was acknowledged this long before a primary died had reached its replica.
REPLICATED = 0.5
PAUSE = 0 if FULL_LENGTH else 0.004  # seconds between a client's turns; at full speed the clients of one test take a processor
_LOADS = itertools.count()  # each has keys of its own


class Client(Protocol):
    def call(self, command: str, key: str, *arguments: object) -> object: ...


@dataclasses.dataclass
class Value:
    """A counter that one client alone writes."""

    acknowledged: list[tuple[float, int]] = dataclasses.field(default_factory=list)  # when, what; the newest last
    asked: int = 0  # the greatest that was sent


class Load:
    """Plain clients of the router port. `errors` has every error reply but UNCERTAIN, `wrong` every value that is none of
    those that may be there. `longest_gap` is the longest time between two writes of any one client that succeeded;
    `longest_wait` leaves out those between which its connection broke, and `slowest` says which command it was."""

    port = 6380
    excused = "UNCERTAIN"  # how errors begin that say no more than they should
    replicated = REPLICATED  # 0 where no acknowledged write may be lost

    def __init__(self, cluster: Kubernetes, client_pod: Object | None, host: str, login: str | Dialer, clients: int = 4,
                 port: int = 0) -> None:
        """The clients are in the network of a pod, since Services are reached only from there. Without a pod they are
        beside the machines. `login` may be the default user's password."""
        self._network = cluster.processes(client_pod, sandbox=True)[0] if client_pod else cluster.outside()
        self._address, self._dial = (host, port or self.port), Dialer(login) if isinstance(login, str) else login
        self._name = f"{type(self).__name__}{next(_LOADS)}"
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._run, args=(number,)) for number in range(clients)]
        self._values: dict[str, Value] = {}
        self.errors: list[str] = []
        self.wrong: list[str] = []
        self.writes, self.longest_gap, self.longest_wait, self.reconnects = 0, 0.0, 0.0, 0
        self.slowest = ""

    def __enter__(self) -> Load:
        for thread in self._threads:
            thread.start()
        try:
            until(lambda: self.writes > len(self._threads) * (KEPT + KEYS), 60, "the clients are at work")
        except BaseException as error:
            self.__exit__(type(error))
            error.add_note(f"their first errors: {self.errors[:3]}")
            raise
        self.forget_gaps()
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()
        if kind is None:
            self._check_all()

    def forget_gaps(self) -> None:
        self.longest_gap = self.longest_wait = 0.0

    def goes_on(self, seconds: float = 20) -> None:
        """Waits until more was written than could have been under way."""
        before = self.writes
        until(lambda: self.writes > before + 500, seconds, "clients write")

    def _connect(self) -> contextlib.AbstractContextManager[Client]:
        try:
            return self._dial(self._address)
        except resp.ReplyError as refusal:
            self.errors.append(f"AUTH: {refusal}")
            self._stop.wait(0.1)
            raise EOFError from refusal

    def _run(self, client: int) -> None:
        with network.inside(self._network):
            keys, last, turn = f"{self._name}:{client}", time.monotonic(), 0
            while not self._stop.is_set():
                # A connection ends with the node that has it. What was in flight then may have taken effect or not.
                with contextlib.suppress(OSError, EOFError), self._connect() as connection:
                    since = time.monotonic()
                    while not self._stop.wait(PAUSE):
                        turn += 1
                        written = f"kept:{turn}" if turn <= KEPT else turn % KEYS
                        if self._write(connection, f"{keys}:{written}", turn):
                            now = time.monotonic()
                            self.longest_gap = max(self.longest_gap, now - last)
                            if now - max(last, since) > self.longest_wait:
                                self.longest_wait = now - max(last, since)
                                self.slowest = f"{keys}:{written} until {datetime.datetime.now():%T.%f}"
                            last = now
                        read = f"kept:{turn % KEPT}" if turn % 4 == 0 else turn * 7 % KEYS
                        self._read(connection, f"{keys}:{read}")
                self.reconnects += 1

    def _write(self, connection: Client, key: str, number: int) -> bool:
        value = self._values.setdefault(key, Value())
        value.asked = number
        try:
            connection.call("SET", key, number)
        except resp.ReplyError as refusal:
            self._note("SET", key, refusal)
            return False
        value.acknowledged = [*value.acknowledged[-100:], (time.monotonic(), number)]
        self.writes += 1
        return True

    def _read(self, connection: Client, key: str) -> None:
        value = self._values.get(key)
        if value is None:
            return
        try:
            reply = connection.call("GET", key)
        except resp.ReplyError as refusal:
            self._note("GET", key, refusal)
            return
        found = int(reply) if isinstance(reply, bytes) else 0
        before = time.monotonic() - self.replicated
        certain = max((number for when, number in value.acknowledged if when < before), default=0)
        if not certain <= found <= value.asked:
            self.wrong.append(f"{key} is {found}, {certain} was acknowledged before")

    def _note(self, command: str, key: str, refusal: resp.ReplyError) -> None:
        if not self.excused or not str(refusal).startswith(self.excused):
            self.errors.append(f"{command} {key}: {refusal}")

    def _check_all(self) -> None:
        """Every value that was ever written, once nobody writes any more."""
        time.sleep(REPLICATED)
        try:
            with network.inside(self._network), self._connect() as connection:
                for key in self._values:
                    self._read(connection, key)
        except (OSError, EOFError) as error:
            self.errors.append(f"the last look at all keys: {error!r}")


class ClusterLoad(Load):
    """Clients of the cluster port. There every error counts but redirections and TRYAGAIN, which they follow."""

    port = 6379
    excused = ""

    def _connect(self) -> ClusterClient:
        return ClusterClient(self._address, self._dial)
