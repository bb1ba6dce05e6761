"""The rows of the table."""

from system.promises import indexes, programs, series, settings, sketches, values
from system.promises.workload import Workload

WORKLOADS: list[type[Workload]] = [
    values.Strings, values.Bitmaps, values.HyperLogLogs, values.Lists, values.Sets, values.SortedSets, values.Places,
    values.Hashes, values.FieldExpiry, values.Streams, values.ConsumerGroups, values.JsonDocuments,
    values.BloomFilters, values.Suggestions,
    sketches.CuckooFilters, sketches.CountMinSketches, sketches.TopKLists, sketches.TDigests,
    programs.Transactions, programs.Scripts, programs.Functions, programs.Renames, programs.Listings,
    series.TimeSeries,
    programs.SlotMaps, programs.BlockedClients, programs.Subscriptions, programs.Tracking,
    indexes.TextIndexes, indexes.VectorIndexes, indexes.Aliases, indexes.Cursors,
    settings.Directives, settings.Users,
]
