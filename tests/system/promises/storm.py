"""Many clients send one workload's heaviest requests at once. Some of them stop reading, and some walk away."""

import contextlib
import re
import threading
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from integration.lib.resp import Connection, ReplyError, encode
from integration.lib.server import Server
from integration.lib.wait import until
from system.promises.table import Allowed
from system.promises.workload import Workload

READERS, DEAF, LEAVING = 4, 12, 8
PATIENCE = 60
CHECKSUM_BYTES = 8
# A query ends at its timeout if it waits for memory so long.
FULL_NODE = Allowed(".*OOM|Timeout limit", closed_connections=True)
# Replies that differ from call to call, or that are several for one request. Only clients that do not read send these.
UNCOMPARED = (b"WITHCURSOR", b"SUBSCRIBE", b"HELLO", b"XREADGROUP")


def ask(connection: Connection, request: bytes) -> bytes:
    """The reply's bytes, without decoding them. An ECHO marks its end."""
    mark = b"the end of a heavy reply"
    connection.send(request + encode("ECHO", mark))
    return connection.read_until(b"$%d\r\n%s\r\n" % (len(mark), mark))


def ask_until_served(connection: Connection, request: bytes) -> bytes:
    """A node may still be compacting its memory, or working off a storm."""
    def served() -> bytes:
        reply = ask(connection, request)
        if reply.startswith(b"-"):
            raise ValueError(reply)
        return reply
    return until(served, PATIENCE, f"{request[:80]!r} is served")


def differs_only_in_order(request: bytes, reply: bytes, right: bytes) -> bool:
    """A set has no order, and defragmentation may change the one that it shows. A payload's checksum then changes too."""
    if b"\r\nDUMP\r\n" in request:
        return len(reply) == len(right) and (Counter(reply) - Counter(right)).total() <= CHECKSUM_BYTES
    return sorted(reply.split(b"\r\n")) == sorted(right.split(b"\r\n"))


def count_clients(server: Server) -> int:
    """Without the links of other nodes' routers, which keep many idle ones for their next queries."""
    return sum(b" lib-name=guccho-router " not in line for line in server.call("CLIENT", "LIST").splitlines())


class Storm:
    """It is made while the cluster has room, and then knows the right replies. Without `checks_data`, evictions may take
    the workload's keys."""

    def __init__(self, workload: Workload, port: Callable[[], int], checks_data: bool = True,
                 allowed: Allowed = FULL_NODE) -> None:
        self._workload, self._port, self._checks_data = workload, port, checks_data
        # A transaction's reply has a line for each command.
        self._is_refusal = re.compile(b"^-(%s)" % allowed.refusals.encode(), re.MULTILINE).search
        self._reads = [encode(*command) for command in workload.heavy_reads()]
        self._keys = [workload.key(f"heavy{number:02}") for number in range(READERS + DEAF + LEAVING)]
        commands = workload.heavy_write(self._keys[0])
        self._writes = sum(command[0] != "DEL" for command in commands)
        self._write = b"".join(encode(*each) for each in ([("MULTI",), *commands, ("EXEC",)] if len(commands) > 1 else commands))
        with self._connect() as connection:
            bulk = workload.bulk()
            errors = [reply for reply in connection.pipeline(bulk) if isinstance(reply, ReplyError)]
            assert not errors, errors[0]
            compared = [read for read in self._reads if not any(word in read for word in UNCOMPARED)]
            self._right_replies = {read: ask_until_served(connection, read) for read in compared}

    def _connect(self) -> Connection:
        return Connection(self._port(), timeout=PATIENCE)

    def _write_of(self, key: str) -> bytes:
        return self._write.replace(self._keys[0].encode(), key.encode())

    def _has_written(self, reply: bytes) -> bool:
        if not self._is_refusal(reply) or b"-OOM the command has run" in reply:
            return True
        # A transaction of one slot keeps the writes before a refused one, and its reply says so.
        _, is_transaction, results = reply.rpartition(b"+QUEUED\r\n")
        return bool(is_transaction) and results.startswith(b"*") and results.count(b"\r\n-") < self._writes

    def _read_and_check(self, key: str) -> None:
        # The node may close a connection whose request or reply it has no room for.
        with contextlib.suppress(EOFError, ConnectionError), self._connect() as connection:
            for read, right in self._right_replies.items():
                reply = ask(connection, read)
                is_right = reply == right or differs_only_in_order(read, reply, right)
                assert is_right or self._is_refusal(reply) or not self._checks_data, f"{read[:80]!r} gave {reply[:200]!r}"
            if self._write:
                reply = ask(connection, self._write_of(key))
                exists = ask_until_served(connection, encode("EXISTS", key)) == b":1\r\n"
                assert exists == self._has_written(reply) or not self._checks_data, \
                    f"the key does not match the write's reply {reply[:100]!r} ... {reply[-200:]!r}"

    def _send_only(self, key: str, leave: threading.Event) -> None:
        with contextlib.suppress(OSError), self._connect() as connection:
            connection.settimeout(2)
            connection.send(b"".join(self._reads) + self._write_of(key))
            leave.wait()

    def run(self, meanwhile: Callable[[], object], seconds: float = 1) -> None:
        """`meanwhile` is called again and again."""
        at_once, at_the_end = threading.Event(), threading.Event()
        at_once.set()
        with ThreadPoolExecutor(len(self._keys)) as pool:
            try:
                others = [pool.submit(self._send_only, key, at_the_end if number < DEAF else at_once)
                          for number, key in enumerate(self._keys[READERS:])]
                readers = [pool.submit(self._read_and_check, key) for key in self._keys[:READERS]]
                end = time.monotonic() + seconds
                while time.monotonic() < end:
                    meanwhile()
                    time.sleep(0.05)
            finally:
                at_the_end.set()
            for client in (*readers, *others):
                client.result()

    def remove_writes(self) -> None:
        with self._connect() as connection:
            for key in self._keys:
                ask_until_served(connection, encode("DEL", key))

    def remove_bulk(self) -> None:
        with self._connect() as connection:
            connection.pipeline([("DEL", key) for key in connection.call("KEYS", self._workload.key("bulk*"))])
