"""The judge of test_pipelines.py accepts what one server answers, and refuses written histories that no server could give."""

import tempfile
import time
import unittest
from pathlib import Path

from integration.lib.case import Case
from integration.lib.marks import length
from integration.lib.server import REDIS
from system.history import Finding, Operation, check
from system.pipeline_judge import Judge
from system.pipeline_load import Load


def sent(client: int, call: int, end: int, *exchanges: str) -> list[Operation]:
    """A pipeline. Each exchange is like "GET a -> 1", and one without an arrow has an unknown outcome."""
    return [Operation(client, [tuple(request.split())], call=call, end=end, replies=[reply.strip()] if arrow else None,
                      only_reads=request.startswith("GET"))
            for request, arrow, reply in (each.partition("->") for each in exchanges)]


class WrittenHistories(unittest.TestCase):
    def findings(self, *pipelines: list[Operation], is_ordered: bool = True) -> list[Finding]:
        with tempfile.TemporaryDirectory() as folder:
            return check({"written": [each for pipeline in pipelines for each in pipeline]}, Path(folder), is_ordered)

    def expect_legal(self, *pipelines: list[Operation]) -> None:
        self.assertEqual(self.findings(*pipelines), [])

    def expect_illegal(self, *pipelines: list[Operation]) -> None:
        self.assertEqual([each.verdict for each in self.findings(*pipelines)], ["Illegal"])

    def test_a_flag_may_not_overtake_its_data(self) -> None:
        writer, reader = sent(0, 1, 9, "SET data 1 -> OK", "SET flag 1 -> OK"), sent(1, 2, 3, "GET flag -> 1")
        self.expect_legal(writer, reader, sent(1, 4, 5, "GET data -> 1"))
        self.expect_illegal(writer, reader, sent(1, 4, 5, "GET data ->"))
        self.assertEqual(self.findings(writer, reader, sent(1, 4, 5, "GET data ->"), is_ordered=False), [])

    def test_a_pipeline_is_not_atomic(self) -> None:
        self.expect_legal(sent(0, 1, 9, "INCR a -> 1", "INCR a -> 3"), sent(1, 1, 9, "INCR a -> 2"))

    def test_a_later_read_may_not_be_older(self) -> None:
        writer = sent(0, 2, 3, "SET a 1 -> OK") + sent(0, 4, 5, "SET b 1 -> OK")
        self.expect_legal(writer, sent(1, 1, 9, "GET a ->", "GET b -> 1"))
        self.expect_illegal(writer, sent(1, 1, 9, "GET b -> 1", "GET a ->"))

    def test_a_command_on_several_keys_sees_one_moment(self) -> None:
        writer = sent(0, 1, 2, "MSET a 0 b 0 -> OK") + sent(0, 4, 5, "SET a 1 -> OK") + sent(0, 6, 7, "SET b 1 -> OK")
        self.expect_legal(writer, sent(1, 3, 9, "MGET a b -> 1 0"))
        self.expect_illegal(writer, sent(1, 3, 9, "MGET a b -> 0 1"))

    def test_a_pop_takes_from_the_first_list_that_has_an_element(self) -> None:
        writer = sent(0, 2, 3, "RPUSH a x -> 1") + sent(0, 4, 5, "RPUSH b y -> 1")
        self.expect_legal(writer, sent(1, 1, 9, "BLPOP b a 1 -> a x"))
        self.expect_illegal(writer, sent(1, 1, 9, "BLPOP a b 1 -> b y"))
        self.expect_illegal(writer, sent(1, 6, 9, "BLPOP a b 1 ->"))

    def test_an_unknown_write_runs_at_most_once_and_after_the_earlier_ones(self) -> None:
        writer = sent(0, 1, 9, "SET a 1 -> OK", "INCR b", "SET c 1 -> OK")
        self.expect_legal(writer, sent(1, 10, 11, "GET b ->", "GET c -> 1"))
        self.expect_legal(writer, sent(1, 10, 11, "GET b ->", "GET b -> 1"))
        self.expect_illegal(writer, sent(1, 10, 11, "GET b -> 2"))
        self.expect_illegal(writer, sent(1, 2, 3, "GET b -> 1", "GET a ->"))

    def test_a_finding_shows_only_the_reads_that_it_needs(self) -> None:
        [finding] = self.findings(sent(0, 1, 9, "SET a 1 -> OK", "SET b 1 -> OK"),
                                  sent(1, 1, 9, "GET c ->", "GET b -> 1", "GET c ->", "GET a ->", "GET c ->"))
        self.assertEqual([f"GET {key}" in finding.explanation for key in "abc"], [True, True, False], finding.explanation)


class OneServer(Case):
    def test_redis_server_passes(self) -> None:
        server = self.server(REDIS, cluster=False)
        server.router_port = server.port
        load = Load([server], seed=1)
        judge, end = Judge(load), time.monotonic() + length("GUCCHO_PIPELINES_SECONDS", 5, 60)
        with load.running():
            while time.monotonic() < end:
                load.rush()
                judge.expect_no_finding()
        judge.conclude()
        print(f"figure   {judge}")
