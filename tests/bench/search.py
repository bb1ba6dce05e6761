#!/usr/bin/env python3
"""Search through the socket: HNSW beside hnswlib in process, and a sorted tag query by documents and by primaries."""

import argparse
import array
import gzip
import os
import random
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib import translations
from bench.lib.cpu import cpu_micros
from bench.lib.load import TIMEOUT_SECONDS, BenchmarkFailed, load
from integration.lib.cluster import Cluster, slot_ranges
from integration.lib.server import CACHE, Kind, Server, die_with_parent
from integration.lib.slots import slot_of

ROWS = ("queries", "inserts", "replaced", "documents", "primaries", "languages", "english")
DATASET = "/usr/share/datasets/fashion-mnist"
HEADER_BYTES, PIXELS = 16, 784
IMAGES, QUERIES, DOCUMENTS = 60_000, 1000, 100_000
M, EF_CONSTRUCTION, HITS, RECALL = 16, 200, 10, 0.99
REPLACEMENTS = 5
MATCHES, QUERIED_TAGS = 100, 50
PIPELINE = 16


class Run(NamedTuple):
    micros: float
    recall: float


def read_images(name: str, count: int) -> list[bytes]:
    with gzip.open(f"{DATASET}/{name}-images-idx3-ubyte.gz") as file:
        file.seek(HEADER_BYTES)
        return [file.read(PIXELS) for _ in range(count)]


def pids(servers: Sequence[Server]) -> list[int]:
    return [server.process.pid for server in servers if server.process]


def wait_indexed(server: Server) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        reply = server.call("FT.INFO", "index")
        info = dict(zip(reply[::2], reply[1::2], strict=True))
        if int(info["indexing"]) == int(info["vector_backlog"]) == 0:
            return
        time.sleep(0.05)
    raise BenchmarkFailed("the index did not catch up with the writes")


def search(servers: Sequence[Server], queries: Sequence[tuple[object, ...]], pipeline: int) -> tuple[float, list[Any]]:
    """Asks the first server. Returns the CPU microseconds of all servers for a query, and the replies."""
    replies: list[Any] = []
    with servers[0].connect() as connection:
        def ask() -> None:
            for at in range(0, len(queries), pipeline):
                replies.extend(connection.pipeline([("FT.SEARCH", "index", *query) for query in queries[at:at + pipeline]]))
        micros = cpu_micros(pids(servers), len(queries), ask)
    for reply in replies:
        if isinstance(reply, Exception):
            raise reply
    return micros, replies


def compare(title: str, rounds: int, *sides: Callable[[], float]) -> None:
    cpu = [[side() for side in sides] for _ in range(rounds)]
    first, second = map(statistics.median, zip(*cpu, strict=True))
    print(f"{title}: {statistics.median(a / b for a, b in cpu):.2f}x ({first:.0f} and {second:.0f} µs)", flush=True)


class Baseline:
    """With -march=native hnswlib takes the widest SIMD of an x86 CPU, as the node does. It has none for arm64."""

    def __init__(self, stack: ExitStack, images: list[bytes], queries: list[bytes]) -> None:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        program, pixels = directory / "baseline", directory / "pixels"
        source = Path(__file__).with_name("search_baseline.cc")
        subprocess.run(["g++", "-std=c++20", "-O3", "-DNDEBUG", "-march=native", source, "-o", program], check=True)
        pixels.write_bytes(b"".join(images + queries))
        process = stack.enter_context(subprocess.Popen(
            list(map(str, (program, pixels, len(images), len(queries), M, EF_CONSTRUCTION))),
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, preexec_fn=die_with_parent))
        assert process.stdin and process.stdout
        self._input, self._output = process.stdin, process.stdout
        self.truth = [set(map(int, self._output.readline().split())) for _ in queries]
        self.insert_micros = float(self._output.readline())

    def run(self, ef: int) -> Run:
        print(ef, file=self._input, flush=True)
        return Run(*map(float, self._output.readline().split()))


class ImageIndex:
    """A node with one worker, and so with one graph."""

    def __init__(self, stack: ExitStack, images: list[bytes], queries: list[bytes], truth: list[set[int]]) -> None:
        self._server = Server(cluster=False, io_threads=1)
        stack.callback(self._server.remove)
        self._server.start()
        self._server.call("FT.CREATE", "index", "SCHEMA", "v", "VECTOR", "HNSW", 10, "TYPE", "FLOAT32", "DIM", PIXELS,
                          "DISTANCE_METRIC", "L2", "M", M, "EF_CONSTRUCTION", EF_CONSTRUCTION)
        self._images, self._queries, self._truth = images, queries, truth
        self._image_of_key = list(range(len(images)))
        self._brightness = 0
        self.insert_micros = cpu_micros(pids([self._server]), len(images), partial(self._write, len(images)))

    def _vector(self, image: bytes) -> bytes:
        return array.array("f", [pixel + self._brightness for pixel in image]).tobytes()

    def _write(self, batch: int) -> None:
        for first in range(0, len(self._images), batch):
            load(self._server.port, (("HSET", key, "v", self._vector(self._images[image]))
                                     for key, image in enumerate(self._image_of_key[first:first + batch], first)))
            wait_indexed(self._server)

    def replace_all(self) -> None:
        """Gives each key another image. More brightness makes every vector new, and keeps the true neighbors."""
        self._brightness += 1
        random.Random(self._brightness).shuffle(self._image_of_key)
        self._write(len(self._images) // 50)  # with one batch the node would build a new graph, and repair nothing

    def memory(self) -> tuple[float, float]:
        """The megabytes of the index, and the resident ones of the node."""
        info = self._server.call("FT.INFO", "index")
        return float(info[info.index("total_index_memory_sz_mb") + 1]), self._server.resident_bytes() / 2**20

    def run(self, ef: int, pipeline: int = PIPELINE) -> Run:
        text = f"*=>[KNN {HITS} @v $q EF_RUNTIME {ef}]"
        micros, replies = search([self._server], [(text, "NOCONTENT", "PARAMS", 2, "q", self._vector(query), "DIALECT", 2)
                                                  for query in self._queries], pipeline)
        hits = sum(len(truth & {self._image_of_key[int(key)] for key in reply[1:]})
                   for truth, reply in zip(self._truth, replies, strict=True))
        return Run(micros, hits / HITS / len(replies))


def least_ef(name: str, run: Callable[[int], Run]) -> int:
    for ef in range(HITS, EF_CONSTRUCTION):
        if (recall := run(ef).recall) >= RECALL:
            print(f"recall of {name} at ef {ef}: {recall:.4f}", flush=True)
            return ef
    raise BenchmarkFailed(f"{name} does not reach a recall of {RECALL}")


def measure_vectors(stack: ExitStack, options: argparse.Namespace) -> None:
    images, queries = read_images("train", int(IMAGES * options.scale)), read_images("t10k", QUERIES)
    theirs = Baseline(stack, images, queries)
    ours = ImageIndex(stack, images, queries, theirs.truth)
    if "inserts" in options.rows:
        compare(f"CPU of an insert of {len(images):,}, hnswlib against ours", 1,
                lambda: theirs.insert_micros, lambda: ours.insert_micros)
    their_ef, our_ef = least_ef("hnswlib", theirs.run), least_ef("the node", ours.run)
    if "queries" in options.rows:
        for pipeline in (PIPELINE, 1):
            compare(f"CPU of a query, hnswlib against ours at pipeline {pipeline}", options.rounds,
                    lambda: theirs.run(their_ef).micros, lambda: ours.run(our_ef, pipeline).micros)
    if "replaced" in options.rows:
        fresh = ours.memory()
        for _ in range(REPLACEMENTS):
            ours.replace_all()
        print(f"recall at ef {our_ef} after {REPLACEMENTS} replacements: {ours.run(our_ef).recall:.4f}")
        for name, after, before in zip(("memory of the index", "resident memory"), ours.memory(), fresh, strict=True):
            print(f"{name} then, against fresh: {after / before:.2f}x ({after:.0f} and {before:.0f} MB)", flush=True)


def tagged_documents(stack: ExitStack, primaries: int, tags: int) -> Callable[[], float]:
    """Starts a cluster in which each tag has the same number of documents. Returns the side that queries it."""
    cluster = Cluster(primaries, replicas=0, io_threads=1)
    stack.callback(cluster.remove)
    servers = cluster.start().form().servers
    servers[0].call("FT.CREATE", "index", "SCHEMA", "tag", "TAG", "price", "NUMERIC", "SORTABLE")
    for server, (low, high) in zip(servers, slot_ranges(primaries), strict=True):
        load(server.port, (("HSET", f"doc:{n}", "tag", f"t{n % tags}", "price", n * 7919 % 10007)
                           for n in range(tags * MATCHES) if low <= slot_of(f"doc:{n}") <= high))
        wait_indexed(server)
    queries = [(f"@tag:{{t{n % QUERIED_TAGS}}}", "SORTBY", "price", "LIMIT", 0, HITS) for n in range(QUERIES)]

    def side() -> float:
        micros, replies = search(servers, queries, PIPELINE)
        if any(reply[0] != MATCHES for reply in replies):
            raise BenchmarkFailed(f"a tag does not have {MATCHES} matches")
        return micros
    return side


def measure_tags(stack: ExitStack, options: argparse.Namespace) -> None:
    tags = int(DOCUMENTS * options.scale) // MATCHES
    small = tagged_documents(stack, 1, tags)
    title = f"CPU of the first {HITS} of {MATCHES} matches"
    if "documents" in options.rows:
        compare(f"{title}, {10 * tags * MATCHES:,} documents against {tags * MATCHES:,}", options.rounds,
                tagged_documents(stack, 1, 10 * tags), small)
    if "primaries" in options.rows:
        compare(f"{title}, three primaries against one", options.rounds, tagged_documents(stack, 3, tags), small)


def measure_text(stack: ExitStack, options: argparse.Namespace) -> None:
    def started(kind: Kind) -> Server:
        server = Server(kind, cluster=False, io_threads=1)
        stack.callback(server.remove)
        return server.start()

    ours = started(CACHE)
    for language in translations.LANGUAGES if "languages" in options.rows else ():
        print(language, translations.misses(ours, language), flush=True)
    if "english" in options.rows and options.before:
        texts = translations.english()

        def index_all(server: Server) -> float:
            server.call("FLUSHALL", "SYNC")
            load(server.port, (("HSET", key, "t", text) for key, text in enumerate(texts)))
            return cpu_micros(pids([server]), len(texts), partial(server.call, "FT.CREATE", "index", "SCHEMA", "t", "TEXT"))
        compare(f"CPU of indexing one of {len(texts):,} English texts, now against before", options.rounds,
                partial(index_all, ours), partial(index_all, started(Kind("guccho", options.before, CACHE.directives))))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--scale", type=float, default=1, help="the share of the images and documents, from 0.05 to 1")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=ROWS)
    parser.add_argument("--before", help="another guccho-node, for the row `english`")
    options = parser.parse_args()
    if not 0.05 <= options.scale <= 1:
        parser.error("--scale must be from 0.05 to 1")
    for measure, rows in ((measure_vectors, ROWS[:3]), (measure_tags, ROWS[3:5]), (measure_text, ROWS[5:])):
        if set(rows) & set(options.rows):
            with ExitStack() as stack:
                measure(stack, options)


if __name__ == "__main__":
    main()
