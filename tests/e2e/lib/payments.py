"""Clients that pay each other by transactions over several primaries, through a Service, while a cluster changes."""

import contextlib
import random
import threading

from e2e.kubernetes import network
from integration.lib import resp

from .dialer import Dialer
from .kubectl import Object, until
from .kubernetes import Kubernetes

ACCOUNTS = [f"account:{number}" for number in range(16)]  # they begin at 0, so their sum stays 0
COUNTER = "payments"
PAUSE = 0.02


class Payments:
    """One client. Each payment also counts itself, and reads all accounts. `errors` has every error reply but UNCERTAIN,
    every other sum than 0, and every count that the earlier replies rule out."""

    def __init__(self, cluster: Kubernetes, client_pod: Object, host: str, dial: Dialer) -> None:
        self._network, self._host, self._dial = cluster.processes(client_pod, sandbox=True)[0], host, dial
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run)
        self._open = 0  # payments without a certain reply since the last count
        self.count = 0
        self.errors: list[str] = []

    def __enter__(self) -> Payments:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        self._thread.join()

    def goes_on(self, seconds: float = 60) -> None:
        before = self.count
        until(lambda: self.count > before + 10, seconds, "the client pays")

    def _run(self) -> None:
        with network.inside(self._network):
            while not self._stop.wait(PAUSE):
                try:
                    with contextlib.suppress(OSError, EOFError), self._dial((self._host, 6380)) as connection:
                        while not self._stop.wait(PAUSE):
                            self._pay(connection)
                except resp.ReplyError as refusal:
                    self.errors.append(f"AUTH: {refusal}")

    def _pay(self, connection: resp.Connection) -> None:
        (payer, payee), amount = random.sample(ACCOUNTS, 2), random.randint(1, 100)
        self._open += 1
        reply = connection.pipeline([("MULTI",), ("DECRBY", payer, amount), ("INCRBY", payee, amount), ("INCR", COUNTER),
                                     ("MGET", *ACCOUNTS), ("EXEC",)])[-1]
        if not isinstance(reply, list):
            if not str(reply).startswith("UNCERTAIN"):
                self.errors.append(f"EXEC: {reply}")
            return
        count, total = reply[2], sum(int(balance or 0) for balance in reply[3])
        if total != 0 or not self.count < count <= self.count + self._open:
            self.errors.append(f"the sum is {total}, and the count {count} after {self.count} and {self._open} open payments")
        self.count, self._open = count, 0
