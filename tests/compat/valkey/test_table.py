"""node/compatibility.toml says the truth about the node, and lacks nothing that Valkey has beyond Redis 7.0."""

import tomllib
from pathlib import Path

from integration.lib.case import Case
from integration.lib.resp import ReplyError
from integration.lib.server import GUCCHO, REDIS, ROOT, VALKEY

ROWS = tomllib.loads(Path(ROOT, "node", "compatibility.toml").read_text())["row"]
# Options that Redis 7.0 takes, and that its COMMAND DOCS does not name.
UNNAMED = {"AND", "OR", "XOR", "NOT", "YES", "NO"}


def listed(rows):
    found = set()
    for row in rows:
        found |= {(kind, name) for kind in ("commands", "directives", "fields") for name in row.get(kind, "").split()}
        found |= {(name, option) for name in row.get("of", "").split() for option in row["options"].split()}
    return found


def options(command, arguments):
    for argument in arguments:
        if b"token" in argument:
            yield command, argument[b"token"].decode()
        yield from options(command, argument.get(b"arguments", ()))


def commands(docs):
    for name, doc in docs.items():
        yield "commands", name.decode()
        yield from options(name.decode(), doc.get(b"arguments", ()))
        yield from commands(doc.get(b"subcommands", {}))


def surface(server):
    with server.connect(protocol=3) as connection:
        found = {*commands(connection.call("COMMAND", "DOCS")),
                 *(("directives", name.decode()) for name in connection.call("CONFIG", "GET", "*"))}
    return found | {("fields", name) for name in server.info() | server.cluster_info()
                    if not name.startswith(("cmdstat_", "errorstat_", "latency_percentiles_"))}


class Table(Case):
    def test_names(self):
        ours, old, valkey = (surface(self.server(kind)) for kind in (GUCCHO, REDIS, VALKEY))
        there, left_out = (listed(row for row in ROWS if ("left_out" in row) == out) for out in (False, True))
        self.assertEqual(there - ours, set())
        self.assertEqual(left_out & ours, set())
        self.assertEqual(listed(row for row in ROWS if "valkey" in row) - valkey, set())
        self.assertEqual({(of, name) for of, name in valkey - ours - left_out if ("commands", of) not in left_out}, set())
        self.assertEqual({(of, name) for of, name in (valkey & ours) - old - there
                          if ("commands", of) not in there and name not in UNNAMED}, set())

    def test_examples(self):
        server = self.server(GUCCHO, cluster=False)
        server.call("CONFIG", "SET", "cluster-enabled", "yes")
        server.call("SET", "k", 1)
        for row in ROWS:
            if "example" in row:
                self.assertEqual(isinstance(server.ask(*row["example"].split()), ReplyError), "left_out" in row, row)
