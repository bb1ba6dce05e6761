"""What tests of rollouts need beside a cluster: another image, and a record of how its pods were replaced."""

import json
import subprocess
import tempfile
from collections.abc import Iterator
from types import TracebackType

from e2e.kubernetes.instance import NODES

from .kubectl import Kubectl, Object
from .kubernetes import IMAGE, Kubernetes, ready


def same_image_as(cluster: Kubernetes, tag: str) -> str:
    """Gives the nodes' image another name, as if a next version had been pushed."""
    name = f"{IMAGE.rpartition(':')[0]}:{tag}"
    for node in NODES:
        command = [*cluster.here.enter("all", name=node.name), "ctr", "--namespace", "k8s.io", "images", "tag", "--force"]
        subprocess.run([*command, IMAGE, name], check=True, stdout=subprocess.DEVNULL, timeout=60)
    return name


class PodRecord:
    """Every change of the pods that a selector finds, as the API server told it."""

    def __init__(self, kubectl: Kubectl, namespace: str, selector: str) -> None:
        self._command = kubectl.command("get", "pods", "--namespace", namespace, "--selector", selector, "--watch",
                                        "--output-watch-events", "--output=json")
        self._file = tempfile.TemporaryFile("w+")  # noqa: SIM115, it goes with this object

    def __enter__(self) -> PodRecord:
        self._process = subprocess.Popen(self._command, stdin=subprocess.DEVNULL, stdout=self._file)
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self._process.terminate()
        self._process.wait()

    def _changes(self) -> Iterator[tuple[str, Object]]:
        self._file.seek(0)
        text, at, decoder = self._file.read().lstrip(), 0, json.JSONDecoder()
        while at < len(text):
            try:
                change, at = decoder.raw_decode(text, at)
            except json.JSONDecodeError:
                return  # the last one, cut by the end
            yield change["type"], change["object"]
            at += len(text[at:at + 10]) - len(text[at:at + 10].lstrip())

    def replaced(self) -> list[str]:
        """Whose pods were ended, in that order. Two that were away at the same time are an error: a pod is away from its
        deletion until its successor was ready once."""
        order: list[str] = []
        away: set[str] = set()
        first: dict[str, str] = {}
        for kind, pod in self._changes():
            name, uid = pod["metadata"]["name"], pod["metadata"]["uid"]
            first.setdefault(name, uid)
            if kind == "DELETED" or "deletionTimestamp" in pod["metadata"]:
                if name not in away:
                    order.append(name)
                    away.add(name)
                first[name] = uid
            elif uid != first[name] and ready(pod):
                away.discard(name)
            if len(away) > 1:
                raise AssertionError(f"away at the same time: {', '.join(sorted(away))}")
        return order
