"""The texts of COMMAND DOCS, COMMAND INFO and HELP are Guccho's own: no other server's program contains one of them."""

import itertools
import re
from pathlib import Path

from integration.lib import ports
from integration.lib.case import Case
from integration.lib.marks import slow
from integration.lib.resp import Connection
from integration.lib.server import GUCCHO, REDIS, REDIS_8, VALKEY

MIN_WORDS = 6  # two authors may well arrive at the same shorter text
HELP_WITHOUT_RECORD = ["debug", "sentinel"]


def normalised(text):
    return b" ".join(text.lower().split()).removesuffix(b".")


def documented(docs):
    """The name and the fields of each command and subcommand in a reply of COMMAND DOCS."""
    for name, doc in docs.items():
        yield name.decode(), doc
        yield from documented(doc.get(b"subcommands", {}))


def key_notes(commands):
    for command in commands:
        yield from ((command[0].decode(), spec[b"notes"]) for spec in command[8] if b"notes" in spec)
        yield from key_notes(command[9])


def explanations(lines):
    """Each indented line of a HELP, and each run of them as one text: another server may wrap it elsewhere."""
    for is_indented, group in itertools.groupby(lines, key=lambda line: line.startswith(" ")):
        if is_indented:
            run = list(group)
            yield from (text.encode() for text in (*run, " ".join(run)))


def texts_of(server):
    """Pairs of a command's name and one of its texts."""
    with server.connect(protocol=3) as connection:
        docs = dict(documented(connection.call("COMMAND", "DOCS")))
        yield from key_notes(connection.call("COMMAND"))
        for name, doc in docs.items():
            yield from ((name, doc[field]) for field in (b"summary", b"complexity", b"replaced_by") if field in doc)
            yield from ((name, text) for _, text in doc.get(b"history", ()))
    containers = [name.removesuffix("|help") for name in docs if name.endswith("|help")]
    for name in containers + HELP_WITHOUT_RECORD:
        yield from ((f"{name}|help", text) for text in explanations(help_of(server, name)))


def help_of(server, name):
    with Connection(server.directives["router-port"] if name == "sentinel" else server.port) as connection:
        return connection.call(name, "HELP")


def strings_of(kind):
    program = Path(kind.checked_executable()).read_bytes()
    return b"\0".join(map(normalised, re.findall(rb"[\t\n\r -~]{11,}", program)))


class OwnWords(Case):
    def node(self):
        router_port = ports.take()[0]
        self.addCleanup(ports.give_back, router_port, 1)
        return self.server(GUCCHO, router_port=router_port, enable_debug_command="yes")

    def expect_none_in(self, kind):
        texts = {(name, normalised(text)) for name, text in texts_of(self.node()) if len(text.split()) >= MIN_WORDS}
        self.assertGreater(len(texts), 500)
        theirs = strings_of(kind)
        self.assertIn(b"wrong number of arguments for", theirs, "the program's texts are readable")
        shared = sorted(f"{name}: {text.decode()}" for name, text in texts if text in theirs)
        if shared:
            self.fail("\n".join([f"{len(shared)} of {len(texts)} texts are in {kind} {kind.version}, such as:", *shared[:20]]))

    def test_redis_7(self):
        self.expect_none_in(REDIS)

    def test_valkey(self):
        self.expect_none_in(VALKEY)

    @slow
    def test_redis_8(self):
        self.expect_none_in(REDIS_8)

    def test_each_command_has_a_summary(self):
        with self.node().connect(protocol=3) as connection:
            docs = documented(connection.call("COMMAND", "DOCS"))
            self.assertEqual([name for name, doc in docs if not doc.get(b"summary")], [])
