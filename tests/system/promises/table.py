"""Runs all workloads side by side against one cluster, and collects what each of them finds wrong."""

import contextlib
import os
import re
import threading
import time
import traceback
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from integration.lib.resp import Connection, ReplyError
from system.promises.values import Strings
from system.promises.workload import SPREAD, Workload, run_unit
from system.promises.workloads import WORKLOADS

PATIENCE = 30  # seconds for a reply
CATCH_UP = 5  # seconds for a node to learn the settings that it has missed
PARTLY_DONE = "ERR It was done at all nodes but"  # no refusal: the step has run


@dataclass(frozen=True)
class Allowed:
    """What clients may meet during an ordeal."""

    refusals: str = ""  # a regular expression for the start of an error reply
    closed_connections: bool = False

    def has(self, error: Exception) -> bool:
        if isinstance(error, ReplyError):
            return bool(self.refusals and re.match(self.refusals, str(error)))
        return self.closed_connections and isinstance(error, EOFError | ConnectionError)


NOTHING = Allowed()


class Client:
    """The connections of one workload. Its first problem ends it."""

    def __init__(self, workload: Workload, port: Callable[[], int]) -> None:
        self.workload, self.port = workload, port
        self.problem = ""
        self.refusals = 0
        self._connection: Connection | None = None
        self._session: Connection | None = None
        self._is_in_doubt = False  # the connection ended before the last step's reply
        self._is_at_new_node = False  # it may have been away

    def connect(self, protocol: int = 2) -> Connection:
        return Connection(self.port(), timeout=PATIENCE, protocol=protocol)

    @property
    def connection(self) -> Connection:
        if not self._connection:
            self._connection, self._is_at_new_node = self.connect(), True
        return self._connection

    def close(self) -> None:
        for connection in (self._connection, self._session):
            if connection:
                connection.close()
        self._connection = self._session = None

    def attempt(self, action: Callable[[Client], None], allowed: Allowed) -> None:
        if self.problem:
            return
        try:
            action(self)
        except Exception as error:
            if not allowed.has(error):
                self.problem = f"after {self.workload.done} steps:\n{traceback.format_exc(limit=-3)}"
            self.refusals += isinstance(error, ReplyError)
            if not isinstance(error, ReplyError) or action is Client.use_session:
                self.close()

    def define(self) -> None:
        for command in self.workload.definitions():
            self.connection.call(*command)

    def write(self) -> None:
        if self._is_in_doubt:
            self.verify()
        self._step()

    def _step(self) -> None:
        if commands := self.workload.step(self.workload.done):
            connection = self.connection
            try:
                run_unit(connection, *commands)
            except (EOFError, ConnectionError):
                self._is_in_doubt = True
                raise
            except ReplyError as error:
                if str(error).startswith(PARTLY_DONE):
                    self.workload.done += 1
                    self._is_in_doubt = False
                raise
            self.workload.done += 1

    def _verify_within(self, connection: Connection, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            with contextlib.suppress(AssertionError):
                return self.workload.verify(connection)
            time.sleep(0.05)
        self.workload.verify(connection)

    def verify_at(self, ports: Sequence[int], seconds: float) -> None:
        for port in ports:
            with Connection(port, timeout=PATIENCE) as connection:
                try:
                    self._verify_within(connection, seconds)
                except AssertionError as error:
                    raise AssertionError(f"at port {port}: {error}") from None

    def verify(self) -> None:
        if self.workload.belongs_to_cluster:
            self._verify_cluster()
        else:
            self._verify_keys()

    def _verify_cluster(self) -> None:
        if self._is_in_doubt:  # one node cannot tell whether the step is still on its way from another
            self._step()
            self._is_in_doubt = False
        connection = self.connection
        self._verify_within(connection, CATCH_UP if self._is_at_new_node else 0)
        self._is_at_new_node = False

    def _verify_keys(self) -> None:
        try:
            self.workload.verify(self.connection)
        except AssertionError:
            if not self._is_in_doubt:
                raise
            self.workload.done += 1
            self._is_in_doubt = False
            self.workload.verify(self.connection)
        self._is_in_doubt = False

    def use_session(self) -> None:
        self._session = self._session or self.workload.open_session(self.connect)
        if self._session:
            self.workload.use_session(self._session, self.connection)

    def take_turn(self, allowed: Allowed) -> None:
        """The verification follows a refused step too, which shows that the refusal has changed nothing."""
        for action in (Client.write, Client.use_session, Client.verify):
            self.attempt(action, allowed)


class Table:
    """`port` gives the router port for the next connection."""

    def __init__(self, port: Callable[[], int], only_released: bool = False) -> None:
        chosen = os.environ.get("GUCCHO_WORKLOADS", "")
        kinds = [kind for kind in WORKLOADS if not chosen or kind.__name__ in chosen.split(",")]
        assert kinds, f"GUCCHO_WORKLOADS names no workload: {chosen}"
        kinds = [kind for kind in kinds if kind.is_released or not only_released]
        if all(kind.belongs_to_cluster for kind in kinds):
            kinds.append(Strings)  # some ordeals cannot happen without keys
        self.clients = [Client(kind(), port) for kind in kinds]

    @contextlib.contextmanager
    def _side_by_side(self, work: Callable[[Client], object]) -> Iterator[None]:
        threads = [threading.Thread(target=work, args=(client,), daemon=True) for client in self.clients]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            for thread in threads:
                thread.join()

    def begin(self) -> None:
        """In a cluster without keys. What belongs to the cluster must have outlived a flush."""
        for client in self.clients:
            if not client.workload.belongs_to_cluster:
                client.workload.done = 0
            client.attempt(Client.define, NOTHING)
        self.take_turns()

    def take_turns(self, allowed: Allowed = NOTHING, turns: int = SPREAD) -> None:
        def run(client: Client) -> None:
            for _ in range(turns):
                client.take_turn(allowed)
        with self._side_by_side(run):
            pass

    def verify(self) -> None:
        with self._side_by_side(lambda client: client.attempt(Client.verify, NOTHING)):
            pass

    def verify_at(self, ports: Sequence[int], seconds: float = 0) -> None:
        """The node at each of these cluster ports has all that belongs to the cluster, at once or within that time."""
        for client in self.clients:
            if client.workload.belongs_to_cluster:
                client.attempt(lambda client: client.verify_at(ports, seconds), NOTHING)

    @contextlib.contextmanager
    def running(self, allowed: Allowed = NOTHING, pause: float = 0.1) -> Iterator[None]:
        stopping = threading.Event()

        def run(client: Client) -> None:
            client.take_turn(allowed)
            while not stopping.wait(pause):
                client.take_turn(allowed)
        with self._side_by_side(run):
            try:
                yield
            finally:
                stopping.set()

    def progress(self) -> list[int]:
        return [client.workload.done for client in self.clients]

    def move_to(self, port: Callable[[], int], progress: list[int] | None = None) -> None:
        """To a cluster that has the data as of `progress`, or else as of now. A copy of the keys neither brings what
        belongs to another cluster, nor takes back what belongs to this one."""
        for client, done in zip(self.clients, progress or self.progress(), strict=True):
            client.close()
            if client.workload.belongs_to_cluster:
                done = client.workload.done if client.port() == port() else 0
            client.port, client.workload.done = port, done

    def close(self) -> None:
        for client in self.clients:
            client.close()
