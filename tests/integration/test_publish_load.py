"""Publishers wait for the cluster bus, so that a burst costs neither unbounded memory nor messages."""

import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from integration.lib.case import Case
from integration.lib.marks import slow

MESSAGE = "x" * 8192
SCRIPT = "#!lua\nreturn redis.call('PUBLISH', 'news', ARGV[1])"


def peak_megabytes(server):
    status = Path(f"/proc/{server.info('server')['process_id']}/status").read_text()
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) >> 10


class Bursts(Case):
    def test_every_message_arrives_in_order(self):
        sender, receiver, _ = self.cluster(3, 0, cluster_node_timeout=15000).servers
        count = 20_000
        with sender.connect() as publisher, receiver.connect() as subscriber, ThreadPoolExecutor() as pool:
            subscriber.call("SUBSCRIBE", "news")
            received = pool.submit(lambda: [int(subscriber.read()[2]) for _ in range(count)])
            publisher.pipeline([("PUBLISH", "news", number) for number in range(count)])
            self.assertEqual(received.result(), list(range(count)))

    @slow
    def test_a_frozen_peer_costs_little_memory_and_stops_no_publisher_for_long(self):
        sender, _, frozen = self.cluster(3, 0, io_threads=1, cluster_require_full_coverage="no").servers
        before = peak_megabytes(sender)
        with sender.connect() as publisher, frozen.connect() as subscriber:
            subscriber.call("SUBSCRIBE", "news")
            frozen.freeze()
            for command in (("EVAL", SCRIPT, 0, MESSAGE), ("PUBLISH", "news", MESSAGE)):
                for _ in range(100):
                    self.assertEqual(set(publisher.pipeline([command] * 100)), {0})
        self.assertLess(peak_megabytes(sender) - before, 24)
