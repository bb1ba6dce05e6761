"""maxmemory is the node's and keys are a worker's: keys are evicted wherever they are, the best of all workers' samples, and
a write is refused only when nothing can be freed."""

from integration.lib.case import Case
from integration.lib.data import Writer
from integration.lib.marks import slow
from integration.lib.slots import slot_of
from integration.lib.wait import until

LIMIT = 16 << 20
SLACK = LIMIT // 64  # what writes may run ahead of evictions
VALUE = "x" * 1000
WORKERS = (1, 3)


def tags_of(worker, workers, count=40):
    """Hash tags of which the slots belong to that worker, each of another slot."""
    found, number = [], 0
    while len(found) < count:
        if slot_of(str(number)) % workers == worker % workers:
            found.append(str(number))
        number += 1
    return found


def keys_of(name, worker, workers, count):
    tags = tags_of(worker, workers)
    return [f"{name}:{{{tags[number % len(tags)]}}}:{number}" for number in range(count)]


class Eviction(Case):
    def node(self, workers, policy, replicas=0):
        return self.cluster(1, replicas, io_threads=workers, maxmemory=LIMIT, maxmemory_policy=policy)

    def write(self, server, keys, *options, value=VALUE, pipeline=50):
        """Writes all keys; returns how many were refused. What is pipelined to another worker is on its way before it
        takes memory there, so large values are sent one at a time."""
        errors = []
        with server.connect() as connection:
            for first in range(0, len(keys), pipeline):
                replies = connection.pipeline([("SET", key, value, *options) for key in keys[first:first + pipeline]])
                errors += [str(reply) for reply in replies if isinstance(reply, Exception)]
        self.assertEqual([error for error in errors if not error.startswith("OOM")], [])
        return len(errors)

    def below_the_limit(self, server):
        until(lambda: int(server.info("memory")["used_memory"]) <= LIMIT, 20, "the memory is below the limit again")

    @slow
    def test_memory_is_freed_on_the_worker_that_has_the_data(self):
        for workers in WORKERS:
            server = self.node(workers, "allkeys-lru").servers[0]
            for policy, options in (("allkeys-lru", ()), ("allkeys-lfu", ()), ("allkeys-random", ()),
                                    ("volatile-lru", ("EX", 9000)), ("volatile-random", ("EX", 9000)),
                                    ("volatile-lfu", ("EX", 9000)), ("volatile-ttl", ("EX", 9000))):
                with self.subTest(workers=workers, policy=policy):
                    server.call("CONFIG", "SET", "maxmemory-policy", policy)
                    server.call("FLUSHALL")
                    begin = int(server.info("stats")["evicted_keys"])
                    self.assertEqual(self.write(server, keys_of("old", 1, workers, 20_000), *options), 0)
                    evicted = int(server.info("stats")["evicted_keys"])
                    self.assertGreater(evicted, begin + 3000)
                    # One worker holds all there is; the other has nothing to give.
                    self.assertEqual(self.write(server, keys_of("new", 0, workers, 3000), *options), 0)
                    self.assertGreater(int(server.info("stats")["evicted_keys"]), evicted + 1000)
                    self.assertLessEqual(int(server.info("memory")["used_memory"]), LIMIT + 2 * SLACK)
                    self.below_the_limit(server)

    @slow
    def test_the_best_key_goes_wherever_it_is(self):
        for workers in WORKERS:
            with self.subTest(workers=workers):
                server = self.node(workers, "volatile-ttl").servers[0]
                self.write(server, keys_of("soon", 1, workers, 12_000), "EX", 1000)
                late = keys_of("late", 0, workers, 7000)
                # All at once, so that commands wait for the evictions of others.
                self.assertEqual(self.write(server, late, "EX", 90_000, pipeline=len(late)), 0)
                self.assertLessEqual(int(server.info("memory")["used_memory"]), LIMIT + 2 * SLACK)
                self.below_the_limit(server)
                with server.connect() as connection:
                    held = sum(connection.pipeline([("EXISTS", key) for key in late]))
                # redis-server, too, evicts the best of five samples and now and then meets only late ones: here a third
                # of all keys at the end, so at most once in 243 samples of one worker that has both.
                self.assertGreaterEqual(held, len(late) - (len(late) // 50 if workers == 1 else 0))
                server.remove()

    def test_refused_only_when_nothing_can_be_freed(self):
        for workers in WORKERS:
            with self.subTest(workers=workers):
                server = self.node(workers, "volatile-lru").servers[0]
                plain = keys_of("plain", 1, workers, 300)
                refused = self.write(server, plain, value="x" * 100_000, pipeline=1)
                self.assertGreater(refused, 0)
                other = keys_of("other", 0, workers, 20)
                self.assertEqual(self.write(server, other, value="x" * 10_000), len(other))
                # Reads and deletions go on.
                self.assertEqual(server.call("EXISTS", plain[0]), 1)
                for key in plain[:10]:
                    self.assertEqual(server.call("EXPIRE", key, 9000), 1)
                self.assertEqual(self.write(server, other, value="x" * 10_000), 0)
                self.below_the_limit(server)
                self.assertEqual(server.call("CONFIG", "SET", "maxmemory-policy", "noeviction"), "OK")
                self.assertGreater(self.write(server, keys_of("more", 0, workers, 200), value="x" * 10_000), 0)
                self.assertGreaterEqual(server.call("DEL", plain[20]), 1)
                server.remove()

    def test_a_smaller_limit_is_kept_without_a_write(self):
        server = self.node(3, "allkeys-lru").servers[0]
        self.write(server, keys_of("k", 2, 3, 10_000))
        self.assertEqual(server.call("CONFIG", "SET", "maxmemory", LIMIT // 2), "OK")
        until(lambda: int(server.info("memory")["used_memory"]) <= LIMIT // 2, 20, "the memory is below the new limit")
        self.assertGreater(server.call("DBSIZE"), 1000)

    @slow
    def test_replicas_follow_evictions(self):
        cluster = self.node(3, "allkeys-lru", replicas=1)
        primary, replica = cluster.servers
        self.write(primary, keys_of("a", 0, 3, 20_000))
        self.write(primary, keys_of("b", 1, 3, 5000))
        self.below_the_limit(primary)
        # The reads below take memory, too, and must not evict between the one and the other.
        self.assertEqual(primary.call("CONFIG", "SET", "maxmemory", 0), "OK")
        cluster.wait_replicated()
        self.assertEqual(set(Writer.held_by(primary)) ^ set(Writer.held_by(replica)), set())
        self.assertGreater(int(primary.info("stats")["evicted_keys"]), 5000)
        self.assertEqual(int(replica.info("stats")["evicted_keys"]), 0)
