"""Plain clients send random pipelines to the router ports. Porcupine must find that one server could have given the replies.

These variables change a run. CONTRIBUTING.md has examples.

- GUCCHO_PIPELINES_SECONDS is the length of each test, and GUCCHO_PIPELINES_SEED chooses the commands and the faults.
- GUCCHO_PIPELINES_DIRECTIVES has further directives for all nodes, with semicolons between them.
- GUCCHO_PIPELINES_FAULTS, a regular expression, keeps only the faults whose names match.
- GUCCHO_PIPELINES_WITHOUT, a regular expression, leaves out the kinds of commands whose whole names match.
- With GUCCHO_PIPELINES_GO_ON=1, a test prints each finding, and fails only at its end.
"""

import contextlib
import os
import time
from collections.abc import Iterator

from integration.lib.case import Case
from integration.lib.marks import length
from system.fault_case import listed
from system.node_faults import Faults, form_cluster, say
from system.pipeline_delays import Delays
from system.pipeline_judge import Judge
from system.pipeline_load import Load

STARTS_FIRST = True
SEED = int(os.environ.get("GUCCHO_PIPELINES_SEED", "1"))
DIRECTIVES = dict(each.split(maxsplit=1) for each in os.environ.get("GUCCHO_PIPELINES_DIRECTIVES", "").split(";") if each.strip())
CHOSEN = os.environ.get("GUCCHO_PIPELINES_FAULTS", "")
LEFT_OUT = os.environ.get("GUCCHO_PIPELINES_WITHOUT", "")
GOES_ON = os.environ.get("GUCCHO_PIPELINES_GO_ON") == "1"
DELAY_SECONDS = 1  # between two checks
DELAYS_BETWEEN_FAULTS = 4
LONGEST_PAUSE_OF_MOVES = 0.4


class Pipelines(Case):
    @contextlib.contextmanager
    def judging(self, seconds: int) -> Iterator[None]:
        nodes = form_cluster(self, SEED, DIRECTIVES)
        load = Load(nodes.servers, SEED, LEFT_OUT)
        self.faults, self.delays, self.judge = Faults(nodes, load, SEED), Delays(nodes, load, SEED), Judge(load)
        self.events, self.began = self.delays.counts, time.monotonic()
        self.end = self.began + seconds
        try:
            with load.running():
                yield
            self.faults.heal()  # this fails if a node has crashed
            self.check()
            self.judge.conclude()
        except Exception as error:
            crashed = self.faults.keep_evidence(self.judge.kept)
            error.add_note(f"crashed nodes: {crashed}; {self.judge.kept} has the nodes' logs and files")
            raise
        finally:
            print(f"figure   seed {SEED}, {time.monotonic() - self.began:.0f} s: {self.judge}\nfigure   {listed(self.events)}",
                  flush=True)

    def check(self) -> None:
        if GOES_ON:
            for finding in self.judge.findings():
                say(finding)
        else:
            self.judge.expect_no_finding()

    def delay_and_check(self) -> None:
        self.delays.play(DELAY_SECONDS)
        self.check()

    def test_without_faults(self) -> None:
        with self.judging(length("GUCCHO_PIPELINES_SECONDS", 20, 120)):
            while time.monotonic() < self.end:
                self.delay_and_check()

    def test_with_faults(self) -> None:
        with (self.judging(length("GUCCHO_PIPELINES_SECONDS", 70, 600)),
              self.faults.moving_slots(self.events, LONGEST_PAUSE_OF_MOVES)):
            for fault in self.faults.deal(CHOSEN):
                for _ in range(DELAYS_BETWEEN_FAULTS):
                    self.delay_and_check()
                if time.monotonic() > self.end:
                    break
                say(f"{time.monotonic() - self.began:.0f} s: {fault.__name__}; {self.judge}")
                fault()
                self.faults.heal()
                self.events[fault.__name__] += 1
