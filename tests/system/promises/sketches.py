"""The workloads of cuckoo filters, count-min sketches, Top-K lists and t-digests."""

import itertools
from typing import Any

from integration.lib.resp import Connection
from system.promises.values import MANY, ValueWorkload
from system.promises.workload import SPREAD, Command, elements


class CuckooFilters(ValueWorkload):
    """The filters begin so small that they grow several times. Each step also adds and deletes one further item."""

    groups, value_type = ("cf",), "cuckoo"
    is_released = False

    def definitions(self) -> list[Command]:
        return [("CF.RESERVE", self.key(number), 16, "BUCKETSIZE", 4, "EXPANSION", 2) for number in range(SPREAD)]

    def add(self, key: str, number: int) -> list[Command]:
        return [("CF.INSERT", key, "NOCREATE", "ITEMS", number, "passing"), ("CF.DEL", key, "passing")]

    def read(self, connection: Connection, key: str) -> Any:
        numbers = range(int(key.rpartition(":")[2]), self.done, SPREAD)
        found = connection.call("CF.MEXISTS", key, *numbers, "any")
        return connection.call("CF.INFO", key)[7], list(itertools.compress(numbers, found))

    def expected(self, numbers: range) -> Any:
        return len(numbers), list(numbers)

    def heavy_write(self, key: str) -> list[Command]:
        return [("CF.INSERT", key, "CAPACITY", 4_000_000, "ITEMS", *elements(MANY // 3, 40))]

    def heavy_reads(self) -> list[Command]:
        return [("CF.MEXISTS", self.key("bulk"), *elements(MANY, 40)), ("CF.SCANDUMP", self.key("bulk"), 1)]


class CountMinSketches(ValueWorkload):
    """Seven items share the steps. The sketches are so wide that their estimates are exact, and that a snapshot walks them."""

    groups, value_type = ("cms",), "count_min"
    is_released = False
    ITEMS = 7

    def definitions(self) -> list[Command]:
        return [("CMS.INITBYDIM", self.key(number), 25_000, 3) for number in range(SPREAD)]

    def add(self, key: str, number: int) -> list[Command]:
        return [("CMS.INCRBY", key, number % self.ITEMS, number + 1)]

    def read(self, connection: Connection, key: str) -> Any:
        return connection.call("CMS.QUERY", key, *range(self.ITEMS))

    def expected(self, numbers: range) -> Any:
        return [sum(number + 1 for number in numbers if number % self.ITEMS == item) for item in range(self.ITEMS)]

    def heavy_write(self, key: str) -> list[Command]:
        pairs = itertools.chain.from_iterable((item, 1) for item in elements(MANY // 3, 40))
        return [("DEL", key), ("CMS.INITBYDIM", key, 250_000, 4), ("CMS.INCRBY", key, *pairs)]

    def heavy_reads(self) -> list[Command]:
        return [("CMS.QUERY", self.key("bulk"), *elements(MANY, 40))]


class TopKLists(ValueWorkload):
    """Each step adds a new item that outweighs all earlier ones. The lists are so wide that it finds a free bucket."""

    groups, value_type = ("topk",), "top_k"
    is_released = False
    K = 3

    def definitions(self) -> list[Command]:
        return [("TOPK.RESERVE", self.key(number), self.K, 9000, 4, 0.9) for number in range(SPREAD)]

    def add(self, key: str, number: int) -> list[Command]:
        return [("TOPK.INCRBY", key, f"item {number}", number + 1)]

    def read(self, connection: Connection, key: str) -> Any:
        return connection.call("TOPK.LIST", key, "WITHCOUNT")

    def expected(self, numbers: range) -> Any:
        return [word for number in reversed(numbers[-self.K:]) for word in (b"item %d" % number, number + 1)]

    def heavy_write(self, key: str) -> list[Command]:
        items = (item.replace(b"\0", b".") for item in elements(2000, 1000))
        return [("DEL", key), ("TOPK.RESERVE", key, 2000, 50_000, 3, 0.9), ("TOPK.ADD", key, *items)]

    def heavy_reads(self) -> list[Command]:
        return [("TOPK.LIST", self.key("bulk"), "WITHCOUNT")]


class TDigests(ValueWorkload):
    """The digests are so coarse that they compress often, which keeps the count, the mean and the greatest value."""

    groups, value_type = ("tdigest",), "t_digest"
    is_released = False

    def definitions(self) -> list[Command]:
        return [("TDIGEST.CREATE", self.key(number), "COMPRESSION", 2) for number in range(SPREAD)]

    def add(self, key: str, number: int) -> list[Command]:
        return [("TDIGEST.ADD", key, number)]

    def read(self, connection: Connection, key: str) -> Any:
        (count,) = connection.call("TDIGEST.RANK", key, "inf")
        if count < 0:
            return None
        mean, greatest = connection.call("TDIGEST.TRIMMED_MEAN", key, 0, 1), connection.call("TDIGEST.MAX", key)
        return count, round(float(mean) * count), float(greatest)

    def expected(self, numbers: range) -> Any:
        return (len(numbers), sum(numbers), numbers[-1]) if numbers else None

    def heavy_write(self, key: str) -> list[Command]:
        return [("DEL", key), ("TDIGEST.CREATE", key, "COMPRESSION", 10_000), ("TDIGEST.ADD", key, *range(MANY))]

    def heavy_reads(self) -> list[Command]:
        return [("TDIGEST.BYRANK", self.key("bulk"), *range(MANY))]
