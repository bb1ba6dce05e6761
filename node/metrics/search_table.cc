// Registry rows about search. The statistics of commands count the queries.
#include "node/metrics/tables.h"

namespace guccho::metrics {
namespace {

constexpr Metric kSearchTable[] = {
    gauge(Section::kGuccho, "search_indexes", "guccho_search_indexes",
          "Index definitions of the cluster, as this node knows them", GUCCHO_READ(s.server.search_indexes)),
    gauge(Section::kGuccho, "search_documents", "guccho_search_documents", "Documents in this node's indexes",
          GUCCHO_READ(s.workers.search_documents)),
    gauge(Section::kGuccho, "search_memory_bytes", "guccho_search_memory_bytes",
          "Memory of this node's indexes, which is part of used_memory", GUCCHO_READ(s.workers.search_bytes)),
    gauge(Section::kGuccho, "search_vector_backlog", "guccho_search_vector_backlog",
          "Changes of vectors that HNSW graphs have yet to take in", GUCCHO_READ(s.workers.search_vector_backlog)),
    gauge(Section::kGuccho, "search_builds", "guccho_search_builds",
          "Indexes that are being built, counted once for each worker", GUCCHO_READ(s.workers.search_builds)),
    gauge(Section::kGuccho, "search_builds_without_memory", "guccho_search_builds_without_memory",
          "Indexes that did not fit and refuse queries, counted once for each worker",
          GUCCHO_READ(s.workers.search_builds_without_memory)),
    gauge(Section::kGuccho, "search_cursors", "guccho_search_cursors", "Open cursors of FT.AGGREGATE",
          GUCCHO_READ(s.server.search_cursors)),
    counter(Section::kGuccho, "search_retries", "guccho_search_retries_total",
            "Queries that were repeated because a slot changed its owner", GUCCHO_READ(s.workers.search_retries)),
    counter(Section::kGuccho, "search_timeouts", "guccho_search_timeouts_total", "Queries that failed at their timeout",
            GUCCHO_READ(s.workers.search_timeouts)),
};

}  // namespace

std::span<const Metric> search_table() {
  return kSearchTable;
}

}  // namespace guccho::metrics
