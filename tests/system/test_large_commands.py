"""Each command of the table gets large arguments and large values, on a nearly full node in a control group.

The commands and their grammar come from COMMAND DOCS, and the values from the workloads of the table of promises. So a new
command or type needs no line here. GUCCHO_COMMANDS=zadd,bf.madd runs only these commands.
"""

import os
import socket

from integration.lib.case import Case
from integration.lib.resp import ReplyError, encode
from integration.lib.server import Server
from system.cgroup import MIB, MemoryGroup
from system.isolation import isolate
from system.large_requests import SMALL, STRETCHES, Form, has_free_argument
from system.promises.full_nodes import take_peak
from system.promises.storm import ask
from system.promises.values import Strings, ValueWorkload
from system.promises.workload import NOISE
from system.promises.workloads import WORKLOADS

STARTS_FIRST = True
LIMIT = 96 * MIB
# The ceiling is at 82.5 MiB. A command may pass it by the megabyte that it takes without a question, and by one change.
MOST_RESIDENT = LIMIT - 9 * MIB
FREE_FOR_WRITES = 12 * MIB  # with less, a long request would only wait and be refused
DRAWS = 40
VALUE, ORIGINAL, ABSENT = "value", "original", "absent"
# The value of a command on any key may be of any type.
OF_ANY_TYPE = "generic"


def commands_of(docs):
    """The name, group and arguments of each command and subcommand."""
    for name, doc in sorted(docs.items()):
        yield name.decode(), doc[b"group"].decode(), doc.get(b"arguments", [])
        yield from commands_of(doc.get(b"subcommands", {}))


class LargeCommands(Case):
    def setUp(self):
        super().setUp()
        isolate()  # a drawn number may be a port
        # Commands that name another server get this socket, which never answers.
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.fixed = {"host": "127.0.0.1", "ip": "127.0.0.1", "port": silent.getsockname()[1], "timeout": 1, "milliseconds": 1}
        self.start_node()
        with self.node.connect(protocol=3) as client:
            wanted = os.environ.get("GUCCHO_COMMANDS")
            self.commands = [(name, group, arguments) for name, group, arguments in commands_of(client.call("COMMAND", "DOCS"))
                             if has_free_argument(arguments) and (not wanted or name in wanted.split(","))]
        self.faults, self.accepted = [], set()

    def start_node(self):
        self.group = MemoryGroup(LIMIT)
        self.addCleanup(self.group.remove)
        self.node = Server(cluster=False, save='""', appendonly="no", io_threads=1)
        self.node.cgroup = self.group.processes
        self._started.append(self.node)
        self.addCleanup(self.node.remove)
        self.node.start()

    # ---- the data ----

    def load(self, workload):
        """Makes the workload's large value twice, and fills the rest of the node."""
        self.node.call("FLUSHALL", "SYNC")
        with self.node.connect() as client:
            client.pipeline(workload.bulk())
            client.call("RENAME", workload.key("bulk"), ORIGINAL)
            client.call("COPY", ORIGINAL, VALUE)
            self.fixed["serialized-value"] = client.call("DUMP", VALUE)
            count = 0
            while not isinstance(client.ask("SET", f"filler:{count}", NOISE[:100_000]), ReplyError):
                count += 1
            client.call("DEL", *(f"filler:{number}" for number in range(FREE_FOR_WRITES // 100_000)))
        self.workload, self.state = workload, self.look()
        take_peak(self.node)

    def look(self):
        with self.node.connect() as client:
            keys, changes = client.pipeline([("DBSIZE",), ("INFO", "persistence")])
        return keys, changes.partition(b"rdb_changes_since_last_save:")[2].split()[0]

    def repair(self):
        """Takes back what a request has written."""
        if self.look() == self.state:
            return
        with self.node.connect() as client:
            client.call("DEL", VALUE, ABSENT)
            is_repaired = client.call("DBSIZE") == self.state[0] - 1 and client.ask("COPY", ORIGINAL, VALUE) == 1
        if is_repaired:
            self.state = self.look()
        else:
            self.load(self.workload)

    # ---- the requests ----

    def send(self, words, waits_for_end):
        """Returns the beginning of the reply. A command that is not about data may change what its connection accepts."""
        with self.node.connect(timeout=60) as client:
            if waits_for_end:
                return ask(client, encode(*words))[:200]
            client.send(encode(*words))
            reply = client.read()
            return f"-{reply}".encode() if isinstance(reply, ReplyError) else b"+"

    def run_request(self, form, stretch, words, is_about_data):
        try:
            reply = self.send(words, is_about_data)
        except (EOFError, ConnectionError):
            reply = b"-closed"
        shown = f"{stretch.name} on {self.workload.name}: {[str(word)[:20] for word in words[:12]]}"
        self.assertEqual(self.group.kills(), 0, f"the kernel has ended the node, at {shown}")
        self.assertTrue(self.node.alive(), f"the node has ended, at {shown}")
        if (peak := take_peak(self.node)) > MOST_RESIDENT:
            self.faults.append(f"{peak // MIB} MiB, at {shown}")
        if reply.startswith(b"-OOM") and self.look() != self.state:
            self.faults.append(f"a refused request has changed data, at {shown}: {reply!r}")
        self.repair()
        if not reply.startswith(b"-") or reply.startswith(b"-OOM"):
            self.accepted.add(form.name)
            return True
        return False

    def try_command(self, name, arguments, is_about_data, most_forms):
        """Stretches the first forms that the node accepts, or the last one."""
        seen, forms = [], 0
        for seed in range(DRAWS):
            form = Form(name, arguments, seed, (VALUE, VALUE, ABSENT) if seed % 2 else (VALUE,), self.fixed)
            small = form.request(SMALL)
            is_accepted = small not in seen and self.run_request(form, SMALL, small, is_about_data)
            seen.append(small)
            if not is_accepted and (forms or seed < DRAWS - 1):
                continue
            for stretch in STRETCHES:
                if (words := form.request(stretch)) != small:
                    self.run_request(form, stretch, words, is_about_data)
            if (forms := forms + 1) == most_forms:
                return

    def test_no_command_passes_the_limit(self):
        left, groups = {name for name, _, _ in self.commands}, ()
        for workload in (each() for each in WORKLOADS):
            groups = workload.groups or groups  # a further workload of a group follows the first one
            if not (workload.value_type or isinstance(workload, ValueWorkload)):
                continue
            self.load(workload)
            for name, group, arguments in self.commands:
                if group in groups or (group == OF_ANY_TYPE and workload.value_type):
                    self.try_command(name, arguments, True, most_forms=1 if group == OF_ANY_TYPE else 2)
                    left.discard(name)
        about_data = {name for name, _, _ in self.commands} - left
        self.load(Strings())
        for name, _, arguments in self.commands:
            if name in left:
                self.try_command(name, arguments, False, most_forms=1)
        self.assertEqual(self.faults, [])
        never_accepted = sorted(about_data - self.accepted)
        self.assertLessEqual(len(never_accepted), len(about_data) // 8, f"PLAUSIBLE needs values for {never_accepted}")
