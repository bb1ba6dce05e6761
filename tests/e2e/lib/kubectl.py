"""kubectl, as tests use it: on a cluster of this machine, on an API server alone, or on whatever KUBECONFIG names."""

import functools
import json
import shutil
import subprocess
import time
from collections.abc import Callable, Sequence
from http import HTTPStatus
from pathlib import Path
from typing import Any

from e2e.kubernetes import programs

from .api_proxy import ApiProxy, path_of

Object = dict[str, Any]
COMMAND_SECONDS = 120
POLL_SECONDS = 0.5


class Refused(AssertionError):
    """kubectl failed; the text is what it said."""


class Timeout(AssertionError):
    """A condition did not become true in time; the text says which, and what was seen last."""


def until[Seen](condition: Callable[[], Seen], seconds: float, what: str, every: float = POLL_SECONDS) -> Seen:
    """Polls condition() until it returns something true, and returns that. An answer of kubectl that is an error counts
    as "not yet"."""
    deadline = time.monotonic() + seconds
    while True:
        shown: object
        try:
            seen = condition()
            if seen:
                return seen
            shown = seen
        except (Refused, OSError, LookupError, ValueError) as error:
            shown = error
        if time.monotonic() > deadline:
            raise Timeout(f"after {seconds} s still not: {what} (last seen: {shown!r})")
        time.sleep(every)


def _program() -> str:
    """The one that belongs to the cluster's version, or the machine's."""
    try:
        return str(programs.program("kubectl"))
    except FileNotFoundError:
        if found := shutil.which("kubectl"):
            return found
        raise


class Kubectl:
    """Commands to one API server. `enter` is put before each, to reach its network."""

    def __init__(self, kubeconfig: Path, enter: Callable[[], Sequence[str]] = list) -> None:
        self.kubeconfig = kubeconfig
        self._enter = enter

    def command(self, *arguments: str) -> list[str]:
        """For a test that runs it itself."""
        return [*self._enter(), _program(), f"--kubeconfig={self.kubeconfig}", *arguments]

    def attempt(self, *arguments: str, given: str | None = None) -> subprocess.CompletedProcess[str]:
        """Runs it, whatever comes of it."""
        return subprocess.run(self.command(*arguments), input=given or "", capture_output=True, text=True, check=False,
                              timeout=COMMAND_SECONDS)

    def __call__(self, *arguments: str, given: str | None = None) -> str:
        """Runs it and returns what it printed, or raises Refused."""
        done = self.attempt(*arguments, given=given)
        if done.returncode != 0:
            raise Refused(f"kubectl {' '.join(arguments)}: {done.stderr.strip()}")
        return done.stdout

    @functools.cached_property
    def _proxy(self) -> ApiProxy:
        return ApiProxy(self.command())

    def _read(self, *arguments: str) -> str:
        path = path_of(*arguments)
        if path is None:
            return self("get", "-o", "json", *arguments)
        status, body = self._proxy.get(path)
        if status != HTTPStatus.OK:
            raise Refused(f"GET {path}: {status} {body}")
        return body

    def get(self, *arguments: str) -> Object:
        """An object, or a list of them: get("pod", "a", "-n", "b")."""
        found: Object = json.loads(self._read(*arguments))
        return found

    def items(self, *arguments: str) -> list[Object]:
        found: list[Object] = self.get(*arguments)["items"]
        return found

    def apply(self, *objects: Object | Path, namespace: str | None = None) -> None:
        """Creates or changes objects, given as they are or as files and folders of manifests."""
        where = ["--namespace", namespace] if namespace else []
        for path in [each for each in objects if isinstance(each, Path)]:
            self("apply", "--server-side", "--force-conflicts", *where, "--filename", str(path))
        given = [each for each in objects if not isinstance(each, Path)]
        if given:
            # The API server validates a stream of objects. For a List, kubectl does that itself and first downloads the schemas
            # of all kinds, which can exceed its timeout on a busy machine.
            stream = "\n".join(map(json.dumps, given))
            self("apply", "--server-side", "--force-conflicts", *where, "--filename", "-", given=stream)

    def wait_for_kinds(self) -> None:
        """The API server lists the kind of a new CRD only a moment after it has taken the CRD."""
        names = {each["metadata"]["name"] for each in self.items("crd")}
        until(lambda: names <= set(self("api-resources", "--output=name").split()), 60, "the API server knows the kinds")

    def until[Seen](self, condition: Callable[[Object], Seen], seconds: float, what: str, *arguments: str) -> Seen:
        """Waits until the condition holds for what get(*arguments) returns."""
        return until(lambda: condition(self.get(*arguments)), seconds, what)
