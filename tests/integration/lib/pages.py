"""What a node says over HTTP: the Prometheus page and the probes."""

import re
import urllib.error
import urllib.request

from . import ports

_SAMPLE = re.compile(r"(\w+)(?:\{(.*)\})? (\S+)")


def open_pages(server, give_back):
    """Before its start: gives the node a metrics port and a health port. give_back is told what to do afterwards."""
    for directive in ("metrics-port", "health-port"):
        port = ports.take()[0]
        server.directives[directive] = port
        give_back(ports.give_back, port, 1)


def _get(server, directive, path):
    url = f"http://127.0.0.1:{server.directives[directive]}{path}"
    try:
        with urllib.request.urlopen(url, timeout=10) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.read().decode()


def metrics(server):
    """The samples of the page: {name: value}, or {name{labels}: value}."""
    status, text = _get(server, "metrics-port", "/metrics")
    assert status == 200, text
    samples = {}
    for line in text.splitlines():
        if not line.startswith("#"):
            name, labels, value = _SAMPLE.fullmatch(line).groups()
            samples[f"{name}{{{labels}}}" if labels else name] = float(value)
    return samples


def readiness(server, path="/ready"):
    """"ok", or why the node is not ready."""
    status, text = _get(server, "health-port", path)
    assert (status == 200) == (text == "ok\n"), (status, text)
    return text.strip()
