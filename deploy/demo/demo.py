"""The demo: a cluster forms, real clients load it with a real data set, one primary is killed and one frozen under them, and
every record is read back. Exit status 0 only if nothing was lost or wrong that had been acknowledged, and the cluster ended
healthy with 3 primaries and 3 replicas. Before that, all nodes are killed at once, and a primary is killed while its replica
stalls. Each cluster has the default settings.
Started by `./dev run [--keep] [--verbose]`."""

import argparse
import bisect
import collections
import os
import signal
import sys
import threading
import time

import records as data
from all_at_once import kill_all
from redis import Redis, RedisError
from redis.cluster import ClusterNode, RedisCluster
from stalled_replica import stall_and_kill
from workers import CLUSTER, ROUTER, Load
from world import ROOT, World

RESOURCE = os.path.join(ROOT, "deploy", "manifests", "samples", "demo.yaml")
WRITERS_PER_PORT = 2
READERS_PER_PORT = 1
RATE = 1500            # most operations a second of each worker, so that the failures fall into the middle
KILL_AT, FREEZE_AT = 0.25, 0.6  # shares of the records written
FROZEN_SECONDS = 5.0
FORM_SECONDS, HEAL_SECONDS, FINISH_SECONDS = 60, 60, 120
STALL_SECONDS = 30
PROGRESS_SECONDS = 2.0
BATCH = 500            # keys read at once at the end
KEPT_DETAILS = 60      # lines that a failed run shows without --verbose


class Story:
    """Lines with the time since the beginning."""

    def __init__(self, verbose):
        self._begin, self._lock, self._verbose = time.monotonic(), threading.Lock(), verbose
        self._untold = collections.deque(maxlen=KEPT_DETAILS)

    def _lines(self, text):
        return [f"[{time.monotonic() - self._begin:5.1f} s] {line}" if line else "" for line in text.splitlines() or [""]]

    def tell(self, text=""):
        with self._lock:
            print(*self._lines(text), sep="\n", flush=True)

    def detail(self, text):
        """Told with --verbose, or when the demo fails."""
        if self._verbose:
            self.tell(text)
        else:
            with self._lock:
                self._untold.extend(self._lines(text))

    def tell_last_details(self):
        with self._lock:
            if self._untold:
                print("the last lines that --verbose shows:", *self._untold, sep="\n", flush=True)


def percentile(values, share):
    return sorted(values)[min(len(values) - 1, int(len(values) * share))] if values else 0.0


def first_slot(node):
    text = node.slots if isinstance(node.slots, str) else " ".join(map(str, node.slots))
    return int(text.split()[0].split(",")[0].split("-")[0])


def owner_port(asked, slot):
    """The port of the slot's primary as that node sees it, or None."""
    try:
        with Redis(host=asked.host, port=asked.port, socket_timeout=1) as client:
            return next((owner[1] for first, last, owner, *_ in client.execute_command("CLUSTER", "SLOTS")
                         if first <= slot <= last), None)
    except (RedisError, OSError):
        return None


class Failure:
    """One primary taken away: what was done, when, and who took over."""

    def __init__(self, number, node, shard, moment):
        self.signal, self.node, self.shard, self.moment = number, node, shard, moment
        self.heir, self.took = None, None


class Demo:
    def __init__(self, keep, story):
        self._keep, self._story = keep, story
        self._world = World(RESOURCE, self._operator_says)
        self._failures = []
        self._problems = []  # what makes the demo fail

    def _operator_says(self, line):
        self._story.detail(f"    operator: {line}")

    def _tell_shards(self, world, state):
        """One line a shard; the whole table is a detail."""
        nodes = world.status()[1]
        self._story.tell(state)
        for primary in (node for node in nodes if node.role == "primary"):
            shard = primary.place.partition("-")[0]
            replicas = [f"replica {node.place} (port {node.port})" for node in nodes
                        if node.role == "replica" and node.place.partition("-")[0] == shard]
            self._story.tell(f"  slots {primary.slots:12} {', '.join([f'primary {primary.place} (port {primary.port})', *replicas])}")
        self._story.detail(world.table())

    def run(self):
        tell = self._story.tell
        self._prologue("part 1: data outlives its processes", "each node has an append-only file",
                       lambda world: kill_all(world, tell))
        self._prologue("part 2: no error and no lost write", "each reply waits for the replica",
                       lambda world: stall_and_kill(world, tell))
        records = data.load()
        self._workload = Load(records, WRITERS_PER_PORT, READERS_PER_PORT, RATE)
        tell(f"Guccho demo, part 3: failover under a load of {len(records):,} records of {data.FILE}")
        tell(f"`guccho up -f {os.path.relpath(RESOURCE, ROOT)}` makes the cluster; its nodes find each other by gossip")
        left_up = False
        try:
            self._world.up()
            if not self._world.wait_ready(FORM_SECONDS):
                tell(self._world.table())
                raise SystemExit(f"the cluster did not form within {FORM_SECONDS} s")
            self._tell_shards(self._world, "the cluster is ready")
            self._load(records)
            left_up = self._keep
        finally:
            if left_up:
                self._tell_how_to_connect()
            else:
                # What ends the cluster is not to be ended itself.
                for number in (signal.SIGINT, signal.SIGTERM):
                    signal.signal(number, signal.SIG_IGN)
                left = self._world.down()
                if left:
                    self._problems.append(f"processes are still there: {left}")
                else:
                    tell("everything is stopped, nothing is left running")
        if self._problems:
            self._story.tell_last_details()
            tell("FAILED: " + "; ".join(self._problems))
            return 1
        tell("PASSED: every acknowledged record was there and right, and the cluster ended healthy with 3+3")
        return 0

    def _prologue(self, title, special, play):
        tell = self._story.tell
        tell(f"Guccho demo, {title} ({os.path.relpath(RESOURCE, ROOT)})")
        world = World(RESOURCE, self._operator_says)
        try:
            world.up()
            if not world.wait_ready(FORM_SECONDS):
                raise SystemExit(f"the cluster did not form within {FORM_SECONDS} s\n{world.table()}")
            self._tell_shards(world, f"the cluster is ready, and {special}")
            self._problems += play(world)
        finally:
            if left := world.down():
                self._problems.append(f"processes are still there: {left}")
        tell()

    def _load(self, records):
        tell = self._story.tell
        _, nodes = self._world.status()
        addresses = [(node.host, node.port, node.router_port) for node in nodes]
        self._first_slots = sorted(first_slot(node) for node in nodes if node.role == "primary")
        load = self._workload
        tell(f"{load.writers} writers and {2 * READERS_PER_PORT} readers of redis-py begin, half on the {CLUSTER}, half on the {ROUTER}")
        load.start(addresses)
        begin = time.monotonic()
        try:
            self._run_until(load, len(records) * KILL_AT)
            self._fail(signal.SIGKILL)
            self._run_until(load, len(records) * FREEZE_AT)
            if not self._world.wait_ready(HEAL_SECONDS):
                self._problems.append(f"not healthy again within {HEAL_SECONDS} s after the kill")
            self._fail(signal.SIGSTOP)
            self._run_until(load, len(records))
        except BaseException:
            load.shared.abort.value = 1
            raise
        finally:
            reports = load.finish(FINISH_SECONDS)
        seconds = time.monotonic() - begin
        self._story.detail("all written; waiting for the cluster to be healthy with 3+3")
        if not self._world.wait_ready(HEAL_SECONDS):
            self._problems.append("the cluster did not end healthy with 3+3")
        self._tell_shards(self._world, "all records are written; the cluster is now")
        lost, wrong = self._read_back(records, addresses)
        self._summary(load, records, reports, lost, wrong, seconds)

    def _run_until(self, load, count):
        """Shows the progress until that many records are written."""
        last, written, read = time.monotonic(), load.written(), load.read()
        moved = last
        while load.written() < count and load.writers_alive():
            time.sleep(0.05)
            now = time.monotonic()
            if load.written() > written:
                moved = now
            elif now - moved > STALL_SECONDS:
                raise SystemExit(f"nothing was written for {STALL_SECONDS} s\n{self._world.table()}")
            if now - last >= PROGRESS_SECONDS:
                self._story.detail(f"{load.written():7,} written ({(load.written() - written) / (now - last):5,.0f}/s), "
                                   f"{load.read():7,} read back and compared ({(load.read() - read) / (now - last):5,.0f}/s)")
                last, written, read = now, load.written(), load.read()

    def _fail(self, number):
        """Takes a primary away and tells who took over; a frozen one is thawed later, in the background."""
        _, nodes = self._world.status()
        gone = {failure.shard for failure in self._failures}
        node = next(node for node in nodes if node.role == "primary" and first_slot(node) not in gone)
        shard = first_slot(node)
        moment = time.monotonic()
        os.kill(node.pid, number)
        failure = Failure(number, node, shard, moment)
        self._failures.append(failure)
        self._story.tell(f"{number.name} to primary {node.place} (process {node.pid}, slots from {shard})")
        threading.Thread(target=self._watch_takeover, args=(failure, nodes), daemon=True).start()

    def _watch_takeover(self, failure, nodes):
        """Asks the surviving nodes who owns the slots now."""
        others = [node for node in nodes if node is not failure.node]
        while failure.heir is None and time.monotonic() - failure.moment < HEAL_SECONDS:
            port = owner_port(others[0], failure.shard)
            if heir := next((node for node in others if node.port == port), None):
                failure.took, failure.heir = time.monotonic() - failure.moment, heir
            time.sleep(0.02)
        if failure.heir is None:
            self._problems.append(f"nobody took over from {failure.node.place}")
            return
        self._story.tell(f"{failure.heir.place} took over from {failure.node.place} after {failure.took * 1000:.0f} ms")
        if failure.signal == signal.SIGSTOP:
            time.sleep(max(0.0, FROZEN_SECONDS - (time.monotonic() - failure.moment)))
            os.kill(failure.node.pid, signal.SIGCONT)
            self._story.tell(f"SIGCONT to {failure.node.place}: it finds itself replaced and follows {failure.heir.place}")

    def _read_back(self, records, addresses):
        """Reads every record from the cluster; returns the indexes of the missing and of the wrong."""
        self._story.detail("reading every record back")
        client = RedisCluster(startup_nodes=[ClusterNode(host, port) for host, port, _ in addresses], socket_timeout=10)
        lost, wrong = [], []
        for first in range(0, len(records), BATCH):
            batch = records[first:first + BATCH]
            for index, value in enumerate(client.mget_nonatomic([key for key, _ in batch]), first):
                if value is None:
                    lost.append(index)
                elif value != records[index][1]:
                    wrong.append(index)
        client.close()
        return lost, wrong

    def _first_write_after(self, load, records, failure, keyslot):
        """Seconds from the failure to the first acknowledged write in its slots that began with the new owner."""
        after = sorted(moment for index, moment in enumerate(load.shared.acknowledged)
                       if moment > failure.moment and keyslot(index) == failure.shard)
        # Answers that were on their way when the signal went out are not the new owner's.
        new = [moment for moment in after if failure.took and moment > failure.moment + failure.took / 2]
        return new[0] - failure.moment if new else None

    def _summary(self, load, records, reports, lost, wrong, seconds):
        from redis.crc import key_slot
        tell, detail = self._story.tell, self._story.detail
        starts = self._first_slots

        def shard_of(index):
            return starts[bisect.bisect_right(starts, key_slot(records[index][0])) - 1]

        acknowledged = load.shared.acknowledged
        lost = [index for index in lost if acknowledged[index]]
        unwritten = [index for index in range(len(records)) if not acknowledged[index]]
        wrong_reads = [entry for report in reports for entry in report.wrong]

        tell(f"Result of {seconds:.0f} s under load, after every record was read back")
        for failure in self._failures:
            if failure.heir:
                write = self._first_write_after(load, records, failure, shard_of)
                shown = f"{write * 1000:.0f} ms" if write else "none seen"
                tell(f"  {failure.signal.name} of {failure.node.place}: {failure.heir.place} took over after "
                     f"{failure.took * 1000:.0f} ms; first write in its slots after {shown}")
        detail(f"  {'':13} {'calls':>8} {'op/s':>7} {'p50 ms':>7} {'p99 ms':>7} {'p99.9':>7} {'max ms':>8}")
        for port in (CLUSTER, ROUTER):
            for kind in ("write", "read"):
                of_kind = [report for report in reports if (report.port, report.kind) == (port, kind)]
                latencies = [latency * 1000 for report in of_kind for latency in report.latencies]
                rate = sum(len(report.latencies) / (report.end - report.begin) for report in of_kind)
                detail(f"  {port[:7]} {kind:5} {len(latencies):8,} {rate:7,.0f} {percentile(latencies, .5):7.2f} "
                       f"{percentile(latencies, .99):7.2f} {percentile(latencies, .999):7.1f} {percentile(latencies, 1):8.1f}")
        for port in (CLUSTER, ROUTER):
            errors = sum((report.errors for report in reports if report.port == port), start=type(reports[0].errors)())
            shown = ", ".join(f"{times} x {name}" for name, times in errors.most_common()) or "none"
            losses = [sum(load.port_of_record(index) == port for index in indexes) for indexes in (lost, wrong)]
            tell(f"  {port}: lost {losses[0]}, wrong {losses[1]}\n"
                 f"    refused or uncertain, then tried again: {shown}")
        if wrong or wrong_reads:
            self._problems.append(f"{len(wrong)} records and {len(wrong_reads)} reads were wrong")
        if lost:
            self._problems.append(f"{len(lost)} acknowledged records were lost")
        if unwritten:
            self._problems.append(f"{len(unwritten)} records were never acknowledged")
        if len(reports) < len(load.shared.progress):
            self._problems.append(f"{len(load.shared.progress) - len(reports)} workers did not end")

    def _tell_how_to_connect(self):
        _, nodes = self._world.status()
        node = nodes[0]
        self._story.tell(f"left running, as asked for:\n"
                         f"  redis-cli -c -p {node.port}          a cluster client, on the cluster port\n"
                         f"  redis-cli -p {node.router_port}             a plain client, on the router port\n"
                         f"  build/release/bin/guccho status --state {self._world.state}\n"
                         f"  build/release/bin/guccho down --purge --yes --state {self._world.state}")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keep", action="store_true", help="leave the cluster running")
    parser.add_argument("--verbose", action="store_true", help="also show the operator's log, the progress and the latencies")
    arguments = parser.parse_args()
    # Ended from outside, it ends the cluster in order too.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("demo: ended by SIGTERM"))
    story = Story(arguments.verbose)
    try:
        return Demo(arguments.keep, story).run()
    except (Exception, SystemExit):
        story.tell_last_details()
        raise


if __name__ == "__main__":
    sys.exit(main())
