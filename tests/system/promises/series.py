"""The workload of time series."""

from typing import Any

from integration.lib.resp import Connection
from system.promises.values import MANY, ValueWorkload
from system.promises.workload import SPREAD, Command, expect


class TimeSeries(ValueWorkload):
    """Each series has a rule whose buckets hold two of its samples."""

    groups, value_type = ("timeseries",), "series"
    is_released = False
    BUCKET = 2 * SPREAD

    def sums_of(self, key: str) -> str:
        return f"sums:{{{key}}}"

    def definitions(self) -> list[Command]:
        return [command for key in map(self.key, range(SPREAD)) for command in (
            ("TS.CREATE", key, "LABELS", "workload", self.name), ("TS.CREATE", self.sums_of(key)),
            ("TS.CREATERULE", key, self.sums_of(key), "AGGREGATION", "sum", self.BUCKET))]

    def add(self, key: str, number: int) -> list[Command]:
        return [("TS.ADD", key, number, number)]

    def read(self, connection: Connection, key: str) -> Any:
        return connection.call("TS.RANGE", key, "-", "+"), connection.call("TS.RANGE", self.sums_of(key), "-", "+", "LATEST")

    def expected(self, numbers: range) -> Any:
        sums = [[numbers[at] // self.BUCKET * self.BUCKET, str(sum(numbers[at:at + 2]))] for at in range(0, len(numbers), 2)]
        return [[number, str(number)] for number in numbers], sums

    def verify(self, connection: Connection) -> None:
        super().verify(connection)
        found = {key.decode(): rows for key, _, rows in connection.call("TS.MRANGE", "-", "+", "FILTER", f"workload={self.name}")}
        expect(found, {self.key(first): self.expected(range(first, self.done, SPREAD))[0] for first in range(SPREAD)})

    def heavy_write(self, key: str) -> list[Command]:
        samples = (word for time in range(MANY // 3) for word in (key, time, time / 7))
        return [("TS.ADD", key, 0, 1, "DUPLICATE_POLICY", "last", "LABELS", "key", key), ("TS.MADD", *samples)]

    def heavy_reads(self) -> list[Command]:
        bulk = self.key("bulk")
        return [("TS.RANGE", bulk, "-", "+", "AGGREGATION", "min,max,avg,twa", 1, "EMPTY"),
                ("TS.MRANGE", "-", "+", "FILTER", f"key={bulk}", "GROUPBY", "key", "REDUCE", "sum")]
