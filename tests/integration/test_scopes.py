"""The table of docs/commands.md against the truth: at which nodes does a command of the router port arrive?"""

import subprocess
import time
from pathlib import Path

from integration.lib import resp
from integration.lib.marks import slow
from integration.lib.router import RouterCase
from integration.lib.server import BINARIES
from integration.lib.wait import until

SHA = "0" * 40
# Where the arity and the first key do not make a request that is of use. "a" is a key of the third primary.
ARGUMENTS = {
    **dict.fromkeys(["del", "exists", "mget", "touch", "unlink"], "a c"), "mset": "a 1 c 1",
    **dict.fromkeys(["eval", "eval_ro", "fcall", "fcall_ro"], "return 1 a"),
    **dict.fromkeys(["evalsha", "evalsha_ro"], "63143b6f8007b98c53ca2149822777b3566f9241 1 a"),
    **dict.fromkeys(["lmpop", "msetex", "zmpop", "sintercard", "zdiff", "zinter", "zintercard", "zunion"], "1 a x"),
    **dict.fromkeys(["zdiffstore", "zinterstore", "zunionstore", "blmpop", "bzmpop"], "a 1 a x"),
    "xread": "STREAMS a 0", "xreadgroup": "GROUP g c STREAMS a 0", "scan": "0 COUNT 100000", "wait": "0 1", "waitaof": "0 0 1",
    "config|set": "maxmemory-policy noeviction", "script|load": "return", "script|exists": SHA, "script|show": SHA,
    "swapdb": "0 1", "shutdown": "ABORT", "client|unblock": str(2**62), "commandlog|len": "slow",
    "ft.create": "i SCHEMA t TEXT", "ft.alter": "unknown SCHEMA ADD t TEXT", "ft.cursor|del": "a 1", "ft.cursor|read": "a 1",
    "json.mget": "a c $", "ts.madd": "a 1 1 c 1 1", **dict.fromkeys(["cms.merge", "tdigest.merge"], "a 1 a"),
}
NOT_SENT = {"sync": "its reply is no RESP", "psync": "likewise", "exec": "it goes where the queued keys are",
            "info": "it is what this test asks the nodes with",
            **dict.fromkeys(["publish", "spublish", "subscribe", "psubscribe", "ssubscribe"],
                            "it travels on the bus, where other nodes do not count it as a command")}
# The client is at node 3, a replica of node 0. Nodes 0 to 2 are the primaries.
REACHED = {
    "At its keys": {2}, "Over the cluster: key by key": {1, 2}, "Over the cluster: all primaries": {0, 1, 2},
    "Over the cluster: any primary": {0}, "Over the cluster: all nodes": {0, 1, 2, 4, 5}, "Only with one primary": set(),
    "Over the cluster: an order to each node": {0, 1, 2, 4, 5},
    "About the connection": set(), "About the node": set(), "Refused": set(),
}
BACKGROUND = ("cmdstat_info", "cmdstat_replconf", "cmdstat_ping", "cmdstat_unsub", "cmdstat_punsub", "cmdstat_sunsub")


class Scopes(RouterCase):
    @slow
    def test_every_command_goes_where_the_table_says(self):
        rows = [line.split("\t") for line in subprocess.check_output(Path(BINARIES, "scope_table"), text=True).splitlines()]
        scopes = {name: row[0] for row in rows for name in row[2].split()}
        # The last steps of a commit follow its reply, and would count for the next command.
        servers = self.routed(3, 1, cluster_node_timeout=15000, router_atomic_commands="no").servers
        arities = {each[0].decode(): each[1] for command in servers[0].call("COMMAND") for each in command[9] or [command]}
        self.assertEqual(arities.keys() - scopes.keys(), set())
        watchers = {number: self.enterContext(servers[number].connect()) for number in (0, 1, 2, 4, 5)}

        def saved_settings(number):
            """Directives and users travel on the bus, and arrive in this file."""
            return [line for file in Path(servers[number].directory).glob("*.settings") for line in file.read_text().splitlines()]

        def statistics():
            return {number: [line for line in watcher.call("INFO", "commandstats").decode().split()
                             if not line.startswith(BACKGROUND)] + saved_settings(number) for number, watcher in watchers.items()}

        def is_quiet():
            before = statistics()
            time.sleep(1)
            return statistics() == before
        until(is_quiet, 30, "the new nodes have copied each other's scripts")

        # The owner of slot 0 checks all shards after a change of the indexes, which would count for the next command.
        servers[0].call("FT.CREATE", *ARGUMENTS["ft.create"].split())
        last = ("script|flush", "flushall", "flushdb")
        until(is_quiet, 30, "all shards have the index")
        for name in sorted(arities.keys() - NOT_SENT.keys(), key=lambda name: (name in last, name)):
            words = name.split("|")
            words += ARGUMENTS[name].split() if name in ARGUMENTS else ["a"] * (abs(arities[name]) - len(words))
            with self.subTest(name), resp.Connection(servers[3].router_port) as client:
                client.pipeline([("SCRIPT", "LOAD", "return"), ("DEL", "a"), ("WAIT", 1, 0)])
                before = statistics()
                reply = client.ask(*words)
                changes = {number: set(lines) - set(before[number]) for number, lines in statistics().items()}
                reached = {number for number, lines in changes.items() if lines}
                wanted = REACHED[scopes[name]]
                self.assertEqual(reached if 4 in wanted else reached - {4, 5}, wanted, (changes, reply))
                if scopes[name] in ("Refused", "Only with one primary"):
                    self.assertIsInstance(reply, resp.ReplyError)
