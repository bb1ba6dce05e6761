"""Clients move money between accounts on all primaries, while slots move and primaries die. The sum never changes.

GUCCHO_MONEY_SECONDS says for how long. The clients are at the two nodes of the third shard, which stay alive.
"""

import collections
import contextlib
import itertools
import random
import re
import shutil
import threading
import time

from integration.lib import moves, resp
from integration.lib.background import Background
from integration.lib.marks import length, slow
from integration.lib.members import wait_members
from integration.lib.resp import ReplyError
from integration.lib.router import RouterCase
from integration.lib.slots import slot_of
from integration.lib.spans import counter, transaction
from integration.lib.transfer import Program, uri
from integration.lib.transfer_case import TransferCase

SECONDS = length("GUCCHO_MONEY_SECONDS", 120, 600)
ACCOUNTS = [f"account:{number}" for number in range(30)]
BALANCE = 1000
TOTAL = BALANCE * len(ACCOUNTS)
# It sets what it has read, so a write between two of its commands changes the sum.
PAY = ("local a, b = redis.call('GET', KEYS[1]), redis.call('GET', KEYS[2]); redis.call('SET', KEYS[1], a - ARGV[1]); "
       "return redis.call('SET', KEYS[2], b + ARGV[1])")
READ = "local sum = 0; for _, key in ipairs(KEYS) do sum = sum + redis.call('GET', key) end; return sum"


def pay_by_multi(client, source, target, amount):
    return transaction(client, ("DECRBY", source, amount), ("INCRBY", target, amount))


def pay_by_watch(client, source, target, amount):
    replies = client.pipeline([("WATCH", source, target), ("GET", source), ("GET", target)])
    if failed := [reply for reply in replies if isinstance(reply, ReplyError)]:
        client.call("UNWATCH")
        return failed[0]
    return transaction(client, ("MSET", source, int(replies[1]) - amount, target, int(replies[2]) + amount))


def pay_by_script(client, source, target, amount):
    return client.ask("EVAL", PAY, 2, source, target, amount)


def sum_by_multi(client):
    balances = transaction(client, *(("GET", account) for account in ACCOUNTS))
    return balances if isinstance(balances, ReplyError) else sum(map(int, balances))


def sum_by_script(client):
    return client.ask("EVAL_RO", READ, len(ACCOUNTS), *ACCOUNTS)


class Bank(Background):
    PAYERS, READERS = [pay_by_multi, pay_by_watch, pay_by_script] * 2, [sum_by_multi, sum_by_script]

    def __init__(self, servers):
        self.ports, self.lock = itertools.cycle([server.router_port for server in servers]), threading.Lock()
        self.counts, self.errors, self.paid = collections.Counter(), collections.Counter(), collections.Counter()
        self.in_doubt = set()
        super().__init__(self, len(self.PAYERS) + len(self.READERS))

    def connect(self):
        return resp.Connection(next(self.ports), timeout=90)

    def work(self, connection, client, turn):
        action = (self.PAYERS + self.READERS)[client]
        (source, target), amount = random.sample(ACCOUNTS, 2), random.randint(1, 50)
        reply = action(connection) if action in self.READERS else action(connection, source, target, amount)
        with self.lock:
            if isinstance(reply, ReplyError):
                self.errors[str(reply)] += 1
                self.in_doubt |= {source, target} if action in self.PAYERS and str(reply).startswith("UNCERTAIN") else set()
            elif reply is not None:
                self.counts[action.__name__] += 1
                if action in self.PAYERS:
                    self.paid.update({source: -amount, target: amount})
                elif reply != TOTAL:
                    self.problems.append(f"{action.__name__} shows {reply}")
        time.sleep(0.005 if action in self.PAYERS else 0.05)


@slow
class Money(RouterCase, TransferCase):
    def move_accounts(self):
        while not self.ended.wait(0.3):
            with contextlib.suppress(OSError, EOFError, ReplyError, IndexError):
                slot = slot_of(random.choice(ACCOUNTS))
                if source := self.nodes.owner_of(slot):
                    moves.begin(source, random.choice([s for s in self.nodes.current_primaries() if s is not source]), slot, slot)
                    self.events["moves ordered"] += 1

    def check_backup(self, program, number):
        if "result" not in program.end():
            self.events["backups that failed"] += 1
            return
        Program("restore", "--from", self.place, "--id", number, "--to", uri(self.spare), "--replace").result()
        self.assertEqual(sum(int(self.spare.call("GET", account)) for account in ACCOUNTS), TOTAL, f"backup {number}")
        shutil.rmtree(self.place / str(number))
        self.events["backups"] += 1

    def play_round(self, number, lasting):
        backup = self.start("backup", "--from", uri(lasting[0]), "--to", self.place, "--id", number)
        time.sleep(random.uniform(0, 1.5))
        victim = random.choice([server for server in self.nodes.current_primaries() if server not in lasting])
        hands_over = number % 4 == 3
        victim.terminate() if hands_over else victim.kill()
        self.events["hand-overs" if hands_over else "kills"] += 1
        self.check_backup(backup, number)
        victim.restart()
        self.nodes.wait_healthy(60)
        wait_members(self.nodes)

    def test_the_sum_never_changes(self):
        self.nodes = self.routed(3, 1, acknowledge="replica", io_threads=2, cluster_node_timeout=3000, router_max_wait=20000)
        self.spare, self.place = self.cluster(1, 0).servers[0], self.folder()
        self.ended, self.events = threading.Event(), collections.Counter()
        wait_members(self.nodes)
        lasting = self.nodes.servers[2::3]
        client = self.raw(lasting[0], timeout=90)
        client.call("MSET", *(word for account in ACCOUNTS for word in (account, BALANCE)))
        mover = threading.Thread(target=self.move_accounts)
        mover.start()
        self.addCleanup(mover.join)
        self.addCleanup(self.ended.set)
        end = time.monotonic() + SECONDS
        with Bank(lasting) as bank:
            for number in itertools.takewhile(lambda _: time.monotonic() < end and not bank.problems, itertools.count()):
                self.play_round(number, lasting)
        self.ended.set()
        print(f"figure   {dict(self.events)}, {dict(bank.counts)}, errors: {dict(bank.errors)}")
        self.assertEqual(bank.problems[:5], [])
        balances = dict(zip(ACCOUNTS, map(int, transaction(client, *(("GET", account) for account in ACCOUNTS))), strict=True))
        self.assertEqual(sum(balances.values()), TOTAL)
        self.assertEqual({name: balance - BALANCE for name, balance in balances.items() if name not in bank.in_doubt},
                         {name: bank.paid[name] for name in ACCOUNTS if name not in bank.in_doubt})
        # A reply can be lost where a move meets a failover (docs/guarantees.md).
        self.assertEqual([error for error in bank.errors if not re.match("UNCERTAIN (?!only a part)", error)], [])
        self.assertLess(bank.errors.total(), bank.counts.total() / 1000)
        self.assertEqual(len(bank.counts), 5, "each kind of client got through")
        self.assertGreater(min(self.events["backups"], sum(counter(server, "router_spans") for server in lasting)), 0)
