"""How long another client waits while a server does something big: the longest turn of its loop."""

import re
import time
from collections.abc import Callable, Iterable, Iterator
from itertools import batched

from integration.lib import resp

from .contestants import END_REPLY, SECONDS, Contestant, batches, encode_all
from .shapes import PROSE, Command

ELEMENTS = 300_000
DEPTH = 100
AFTERMATH_SECONDS = 0.3


class Scene:
    """One client acts, and another one sends PING all the time."""

    def __init__(self, contestant: Contestant) -> None:
        self.contestant = contestant
        self.actor = resp.Connection(contestant.servers[0].port, timeout=SECONDS, protocol=3)
        self.longest = 0.0

    def probe(self) -> None:
        start = time.perf_counter()
        self.contestant.call("PING")
        self.longest = max(self.longest, time.perf_counter() - start)

    def prepare(self, commands: Iterable[Command]) -> None:
        for pipeline in batches(encode_all(commands), 10 * DEPTH):
            self.actor.send(pipeline)
            self.actor.read_until(END_REPLY)

    def watch(self, commands: Iterable[Command]) -> None:
        for pipeline in batches(encode_all(commands), DEPTH):
            self.actor.send(pipeline)
            self.probe()
            while not self.actor.has_input(0):
                self.probe()
            self.actor.read_until(END_REPLY)

    def finish(self) -> float:
        """Returns the longest wait in milliseconds, with that of the work in the background."""
        end = time.monotonic() + AFTERMATH_SECONDS
        while time.monotonic() < end:
            self.probe()
        self.actor.close()
        return self.longest * 1e3


def each(*words: str) -> Iterator[Command]:
    return ([word.replace("#", str(number)) for word in words] for number in range(ELEMENTS))


def big(command: str, *element: str) -> Iterator[Command]:
    return ([command, "big", *(word for words in some for word in words)] for some in batched(each(*element), 500, strict=False))


def tracked_keys(scene: Scene) -> Iterator[Command]:
    scene.prepare([["CLIENT", "TRACKING", "ON"]])
    return each("GET", "key:#")


def flush_tracked(scene: Scene) -> None:
    scene.prepare(tracked_keys(scene))
    scene.watch([["FLUSHALL"]])


def subscriber_leaves(scene: Scene) -> None:
    scene.prepare(each("SUBSCRIBE", "channel:#"))
    scene.actor.close()


def restore(scene: Scene, filling: Iterable[Command]) -> None:
    scene.prepare(filling)
    scene.watch([["RESTORE", "restored", "0", scene.actor.call("DUMP", "big")]])


def after(filling: Callable[[], Iterable[Command]], *command: str) -> Callable[[Scene], None]:
    def play(scene: Scene) -> None:
        scene.prepare(filling())
        scene.watch([list(command)])
    return play


def pending_entries() -> Iterator[Command]:
    yield from each("XADD", "big", "*", "number", "#")
    yield ["XGROUP", "CREATE", "big", "readers", "0"]
    yield ["XREADGROUP", "GROUP", "readers", "one", "STREAMS", "big", ">"]


SCENES: dict[str, Callable[[Scene], None]] = {
    "keys are added": lambda scene: scene.watch(each("SET", "key:#", "value")),
    "the tracking table grows": lambda scene: scene.watch(tracked_keys(scene)),
    "FLUSHALL with that table": flush_tracked,
    "subscriptions grow": lambda scene: scene.watch(each("SUBSCRIBE", "channel:#")),
    "that subscriber leaves": subscriber_leaves,
    "RESTORE of a hash": lambda scene: restore(scene, big("HSET", "field:#", "a value of the field #")),
    "RESTORE of a set": lambda scene: restore(scene, big("SADD", "member:#")),
    "RESTORE of a sorted set": lambda scene: restore(scene, big("ZADD", "#", "member:#")),
    "COPY of a set": after(lambda: big("SADD", "member:#"), "COPY", "big", "copy"),
    "SPOP of most of a set": after(lambda: big("SADD", "member:#"), "SPOP", "big", str(ELEMENTS * 9 // 10)),
    "DUMP of a long string": after(lambda: [["APPEND", "big", PROSE[:1_000_000]]] * 100, "DUMP", "big"),
    "BGSAVE with pending stream entries": after(pending_entries, "BGSAVE"),
    "FLUSHALL": after(lambda: each("SET", "key:#", "value"), "FLUSHALL"),
    "SCRIPT FLUSH": after(lambda: (["SCRIPT", "LOAD", f"return {number}"] for number in range(20_000)), "SCRIPT", "FLUSH"),
}


def longest_wait(name: str, contestant: Contestant) -> float:
    contestant.call("FLUSHALL", "SYNC")
    scene = Scene(contestant)
    SCENES[name](scene)
    return scene.finish()


def names(pattern: str) -> list[str]:
    return [name for name in SCENES if re.search(pattern, name)]
