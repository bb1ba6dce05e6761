"""Accounts on all primaries, the ways to pay between them, and the ledger that says what they must hold.

Each payment also counts up a receipt in its source's slot. The receipts in one reading of all keys thus give each balance
exactly, even while payments are under way or uncertain.
"""

import dataclasses
import itertools

from .resp import Connection, ReplyError
from .spans import transaction

Command = tuple[object, ...]

BALANCE, BIG = 1000, 3000
STRINGS = [f"account:{number}" for number in range(18)]
# A hash has its balance in one field, beside this many others.
HASHES = {f"vault:{number}": BIG if number < 4 else 2 for number in range(6)}
ACCOUNTS = [*STRINGS, *HASHES]
TOTAL = BALANCE * len(ACCOUNTS)
ACKNOWLEDGED, REFUSED, UNCERTAIN = "acknowledged", "refused", "uncertain"

_ACCESS = """
local function get(key) return key:find('^vault') and redis.call('HGET', key, 'balance') or redis.call('GET', key) end
local function set(key, n) return key:find('^vault') and redis.call('HSET', key, 'balance', n) or redis.call('SET', key, n) end
"""
# It sets what it has read, so a write between two of its commands changes the sum. It writes before it touches the target.
_PAY = _ACCESS + """
set(ARGV[1], get(ARGV[1]) - ARGV[4])
redis.call('HINCRBY', ARGV[2], ARGV[5], 1)
return set(ARGV[3], get(ARGV[3]) + ARGV[4])
"""
_SUM = _ACCESS + "local sum = 0 for _, key in ipairs(ARGV) do sum = sum + get(key) end return sum"


def receipts_of(account: str) -> str:
    return f"{{{account}}}:receipts"


def get(account: str) -> Command:
    return ("HGET", account, "balance") if account in HASHES else ("GET", account)


def put(account: str, balance: int) -> Command:
    return ("HSET", account, "balance", balance) if account in HASHES else ("SET", account, balance)


def add(account: str, amount: int) -> Command:
    return ("HINCRBY", account, "balance", amount) if account in HASHES else ("INCRBY", account, amount)


def sum_by_script(client: Connection, declared: list[str]) -> object:
    return client.ask("EVAL_RO", _SUM, len(declared), *declared, *ACCOUNTS)


@dataclasses.dataclass
class Payment:
    number: int
    source: str
    target: str
    amount: int
    outcome: str = UNCERTAIN
    story: str = "under way"
    is_booked: bool = False
    answered_at: float = float("inf")

    def _receipt(self) -> Command:
        return "HINCRBY", receipts_of(self.source), self.number, 1

    def commands(self) -> list[Command]:
        return [add(self.source, -self.amount), self._receipt(), add(self.target, self.amount)]

    def by_multi(self, client: Connection) -> object:
        return transaction(client, *self.commands())

    def by_watch(self, client: Connection) -> object:
        replies = client.pipeline([("WATCH", self.source, self.target), get(self.source), get(self.target)])
        if failed := [reply for reply in replies if isinstance(reply, ReplyError)]:
            client.ask("UNWATCH")
            return failed[0]
        return transaction(client, put(self.source, int(replies[1]) - self.amount), self._receipt(),
                           put(self.target, int(replies[2]) + self.amount))

    def by_script(self, client: Connection, declared: int = 3, script: str = _PAY) -> object:
        keys = self.source, receipts_of(self.source), self.target
        return client.ask("EVAL", script, declared, *keys[:declared], *keys, self.amount, self.number)

    def by_undeclared_keys(self, client: Connection) -> object:
        # A node remembers that a script needed several primaries. With a new text it has to find that out again.
        return self.by_script(client, self.number % 3, f"{_PAY}-- {self.number // 100}")


class Ledger:
    """Any thread may begin and end payments. One thread checks and books them."""

    OPENING = [*(put(account, BALANCE) for account in ACCOUNTS),
               *(("HSET", key, *(word for field in range(size) for word in (field, field))) for key, size in HASHES.items())]
    READING = [command for account in ACCOUNTS for command in (get(account), ("HGETALL", receipts_of(account)))]

    def __init__(self) -> None:
        self._balances, self._numbers = dict.fromkeys(ACCOUNTS, BALANCE), itertools.count()
        self._open: dict[int, Payment] = {}
        self._audits: list[list[Payment]] = []  # the payments that each has booked

    def begin(self, source: str, target: str, amount: int) -> Payment:
        payment = Payment(next(self._numbers), source, target, amount)
        self._open[payment.number] = payment
        return payment

    def acknowledged(self) -> list[Payment]:
        """A reading that begins after this call must have their receipts."""
        return [each for each in self._open.copy().values() if each.outcome == ACKNOWLEDGED and not each.is_booked]

    def check(self, replies: dict[Command, object], due: list[Payment]) -> list[Payment]:
        """Returns the payments whose receipts the reading has."""
        expected, found = dict(self._balances), {}
        for account in ACCOUNTS:
            words = list(map(int, replies["HGETALL", receipts_of(account)]))
            for number, times in zip(words[::2], words[1::2], strict=True):
                payment = found[number] = self._open.get(number)
                assert payment and not payment.is_booked, f"payment {number} of {account} happened again after an audit"
                assert times == 1 and payment.outcome != REFUSED, f"{payment} happened {times} times"
                expected[payment.source] -= payment.amount
                expected[payment.target] += payment.amount
        lost = [payment for payment in due if payment.number not in found]
        assert not lost, f"{len(lost)} acknowledged payments have no receipt: {lost[:5]}"
        wrong = {account: excess for account in ACCOUNTS if (excess := int(replies[get(account)]) - expected[account])}
        suspects = [each for each in self._open.copy().values()
                    if each.amount in (abs(wrong.get(each.source, 0)), abs(wrong.get(each.target, 0)))]
        assert not wrong, f"balances differ from the receipts by {wrong}; payments of such amounts: {suspects[-8:]}"
        return list(found.values())

    def as_of(self, audits: int) -> Ledger:
        """The ledger after so many audits, with all later payments open."""
        earlier = Ledger()
        for payment in (*self._open.values(), *itertools.chain(*self._audits[audits:])):
            earlier._open[payment.number] = dataclasses.replace(payment, is_booked=False)
        for payment in itertools.chain(*self._audits[:audits]):
            earlier._open.pop(payment.number, None)
        earlier.book(list(itertools.chain(*self._audits[:audits])))
        return earlier

    def book(self, payments: list[Payment]) -> int:
        """The caller deletes their receipts. Returns the number of audits."""
        self._audits.append(payments)
        for payment in payments:
            self._balances[payment.source] -= payment.amount
            self._balances[payment.target] += payment.amount
            payment.is_booked = True
        for payment in self._open.copy().values():
            assert not (payment.is_booked and payment.outcome == REFUSED), f"{payment} happened"
            if payment.is_booked and payment.outcome == ACKNOWLEDGED:
                del self._open[payment.number]
        return len(self._audits)
