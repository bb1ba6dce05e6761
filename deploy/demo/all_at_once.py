"""All six nodes of a cluster are killed at once under writes, and their supervisors start them again."""

import os
import signal
import socket
import threading
import time
from collections.abc import Callable, Sequence
from typing import Protocol

WRITE_SECONDS, HEAL_SECONDS = 3.0, 60


class Node(Protocol):
    place: str
    role: str
    host: str
    port: int
    router_port: int
    pid: int


class World(Protocol):
    def status(self) -> tuple[bool, Sequence[Node]]: ...
    def wait_ready(self, seconds: float) -> bool: ...


class Client:
    """For commands whose reply is one line. It never sends one again, so it knows what was acknowledged."""

    def __init__(self, host: str, port: int) -> None:
        with socket.create_connection((host, port), timeout=HEAL_SECONDS) as connection:
            self._stream = connection.makefile("rwb")

    def ask(self, command: str) -> bytes:
        try:
            self._stream.write(command.encode() + b"\r\n")
            self._stream.flush()
            return self._stream.readline().strip()
        except ConnectionError:
            return b""


def kill_all(world: World, tell: Callable[[str], None]) -> list[str]:
    """Returns what was not as promised."""
    nodes = world.status()[1]
    acknowledged: list[str] = []

    def write(node: Node) -> None:
        client, count = Client(node.host, node.router_port), 0
        while client.ask(f"SET {(key := f'{node.port}:{count}')} 1") == b"+OK":
            acknowledged.append(key)
            count += 1

    writers = [threading.Thread(target=write, args=(node,), daemon=True) for node in nodes]
    for writer in writers:
        writer.start()
    time.sleep(WRITE_SECONDS)
    killed = time.monotonic()
    for number in (signal.SIGSTOP, signal.SIGKILL):  # so that none outlives another, and takes over
        for node in nodes:
            os.kill(node.pid, number)
    for writer in writers:
        writer.join()
    tell(f"SIGKILL to all {len(nodes)} nodes after {len(acknowledged):,} acknowledged writes")
    if not acknowledged or not world.wait_ready(HEAL_SECONDS):
        return ["the cluster took no writes, or did not come back"]
    back = time.monotonic() - killed
    reader = Client(nodes[0].host, nodes[0].router_port)
    lost = sum(reader.ask(f"EXISTS {key}") != b":1" for key in acknowledged)
    tell(f"healthy again after {back:.1f} s, {lost} acknowledged writes lost")
    return [f"{lost} writes were lost when all nodes were killed"] if lost else []
