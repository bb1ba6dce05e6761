"""Copies the logs of a `guccho up` cluster into one file as they grow, and notices each slot move in them.

The operator deletes the logs of the nodes that it removes, so only this copy has all of them.
"""

import contextlib
import queue
import re
import threading
import time
from pathlib import Path
from typing import NamedTuple

# The source logs this when a move begins. No other sign of a move comes early enough and costs so little to watch.
MOVE_BEGINS = re.compile(r"slots (?P<slots>[-\d ]+) move to (?P<target>[0-9a-f]{40})")
READ_SECONDS = 0.003
LIST_SECONDS = 0.2


def parse_ranges(words):
    """["0-5", "9"] as ranges of slots."""
    return [range(int(ends[0]), int(ends[-1]) + 1) for ends in (word.split("-") for word in words)]


def contains(ranges, slot):
    return any(slot in each for each in ranges)


class Move(NamedTuple):
    source: str  # its place, such as 0-1
    target_id: str
    slots: list[range]
    noticed: float


class Entry(NamedTuple):
    line: str
    slots: list[range] | None  # None: it concerns all slots


class Journal(threading.Thread):
    def __init__(self, cluster, path, on_move):
        super().__init__(daemon=True)
        self.path, self.moves = path, 0
        self._state, self._on_move = Path(cluster.state), on_move
        self._operator_log = Path(cluster.log_path)
        self._file = open(path, "a", buffering=1)
        self._lock, self._ending = threading.Lock(), threading.Event()
        self._logs, self._entries, self._begun = {}, [], queue.SimpleQueue()

    def note(self, text, slots=None):
        """Records an act or an observation of the test."""
        self._entries.append(Entry(self._write("test", text), slots))

    def history(self, slot=None, count=40):
        """The last notes on this slot and on the whole cluster."""
        return "\n".join([entry.line for entry in self._entries
                          if entry.slots is None or slot is not None and contains(entry.slots, slot)][-count:])

    def next_move(self, seconds):
        """A move that begins from now on, or None."""
        now = time.monotonic()
        with contextlib.suppress(queue.Empty):
            while (move := self._begun.get(timeout=seconds)).noticed < now:
                pass
            return move
        return None

    def run(self):
        listed = 0.0
        while not self._ending.wait(READ_SECONDS):
            if time.monotonic() > listed + LIST_SECONDS:
                self._open_new_logs()
                listed = time.monotonic()
            self._read_logs()

    def close(self):
        self._ending.set()
        self.join()
        self._read_logs()
        for file in (self._file, *(file for file, _ in self._logs.values())):
            file.close()

    def _write(self, name, text):
        now = time.time()
        line = f"{time.strftime('%H:%M:%S', time.localtime(now))}.{int(now % 1 * 1000):03} {name}: {text}"
        with self._lock:
            self._file.write(line + "\n")
        return line

    def _open_new_logs(self):
        paths = {"operator": self._operator_log}
        with contextlib.suppress(FileNotFoundError):
            paths |= {place.name: place / "node.log" for place in self._state.joinpath("nodes").iterdir()}
        for name, path in paths.items():
            with contextlib.suppress(FileNotFoundError):
                # The open file keeps its inode, so a new log of this place has another one.
                inode, (old, old_inode) = path.stat().st_ino, self._logs.get(name, (None, None))
                if inode != old_inode:
                    self._logs[name] = open(path, "rb", buffering=0), inode
                    if old:
                        old.close()

    def _read_logs(self):
        for name, (file, _) in self._logs.items():
            if not (data := file.read(1 << 20)):
                continue
            *lines, unfinished = data.split(b"\n")
            file.seek(-len(unfinished), 1)
            for line in lines:
                text = line.decode(errors="replace")
                self._write(name, text)
                if name != "operator" and (found := MOVE_BEGINS.search(text)):
                    self._move_began(name, found)

    def _move_began(self, source, found):
        move = Move(source, found["target"], parse_ranges(found["slots"].split()), time.monotonic())
        self._on_move(move)
        self._begun.put(move)
        self.moves += 1
        self.note(f"{source} begins to move slots {found['slots']} to {move.target_id[:8]}", move.slots)
