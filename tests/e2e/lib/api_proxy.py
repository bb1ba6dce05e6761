"""Reads the objects that tests poll through one `kubectl proxy`. A kubectl for each read would take a sixth of the machine."""

import atexit
import http.client
import socket
import subprocess
import tempfile
import urllib.parse
from collections.abc import Sequence

SECONDS = 120
# The API group and the plural, by the names that tests give to `kubectl get`.
POLLED = {"pod": ("api/v1", "pods"), "pods": ("api/v1", "pods"), "events": ("api/v1", "events"),
          "rdc": ("apis/guccho.io/v1", "redisclusters"), "redisbackups": ("apis/guccho.io/v1", "redisbackups")}
SELECTORS = {"--selector": "labelSelector", "--field-selector": "fieldSelector"}


def path_of(kind: str, *arguments: str) -> str | None:
    """Translates the arguments of `kubectl get`. Returns None if only kubectl understands them."""
    names, words = arguments[:len(arguments) % 2], arguments[len(arguments) % 2:]
    options = dict(zip(words[::2], words[1::2], strict=True))
    namespace = options.pop("--namespace", None)
    if kind not in POLLED or namespace is None or not options.keys() <= SELECTORS.keys():
        return None
    group, plural = POLLED[kind]
    query = urllib.parse.urlencode({SELECTORS[name]: value for name, value in options.items()})
    return "/".join(["", group, "namespaces", namespace, plural, *names]) + f"?{query}"


class ApiProxy:
    """Listens in a private folder until this process exits."""

    def __init__(self, kubectl: Sequence[str]) -> None:
        self._folder = tempfile.TemporaryDirectory(prefix="guccho-proxy-")
        self._socket = f"{self._folder.name}/socket"
        self._process = subprocess.Popen([*kubectl, "proxy", f"--unix-socket={self._socket}"], stdin=subprocess.DEVNULL,
                                         stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        atexit.register(self._stop)
        assert self._process.stdout
        self._process.stdout.readline()  # kubectl prints a line once it listens

    def _stop(self) -> None:
        self._process.kill()
        self._process.communicate()
        self._folder.cleanup()

    def get(self, path: str) -> tuple[int, str]:
        """Returns the status and the body."""
        connection = http.client.HTTPConnection("localhost")
        with socket.socket(socket.AF_UNIX) as link:
            link.settimeout(SECONDS)
            link.connect(self._socket)
            connection.sock = link
            connection.request("GET", path)
            with connection.getresponse() as response:
                return response.status, response.read().decode()
