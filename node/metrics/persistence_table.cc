// Registry rows about data files.
#include <algorithm>

#include "node/metrics/tables.h"

namespace guccho::metrics {
namespace {

constexpr Section kFiles = Section::kPersistence;

bool has_aof(const Snapshot& s) {
  return s.persistence.aof_enabled;
}
bool loads_files(const Snapshot& s) {
  return s.persistence.bytes_to_load != 0;
}
bool has_file_error(const Snapshot& s) {
  return !s.persistence.error.empty();
}

double loaded_share(const PersistencePart& p) {
  return static_cast<double>(p.bytes_loaded) / static_cast<double>(std::max<uint64_t>(p.bytes_to_load, 1));
}

Value seconds_left_to_load(const Snapshot& s) {
  const double share = loaded_share(s.persistence);
  const double seconds =
      static_cast<double>(s.server.server_time_usec) / 1e6 - static_cast<double>(s.persistence.load_began_millis) / 1e3;
  return share == 0 ? int64_t{1} : static_cast<int64_t>(seconds * (1 - share) / share);
}

constexpr Metric kPersistenceRows[] = {
    gauge(kFiles, "loading", "redis_loading_dump_file", "Whether data is being loaded",
          GUCCHO_READ(uint64_t{s.persistence.loading})),
    absent(kFiles, "async_loading"),
    absent(kFiles, "current_cow_peak"),
    absent(kFiles, "current_cow_size"),
    absent(kFiles, "current_cow_size_age"),
    info_only(kFiles, "current_fork_perc", GUCCHO_READ(0.0)),
    info_only(kFiles, "current_save_keys_processed", GUCCHO_READ(s.persistence.keys_saved)),
    info_only(kFiles, "current_save_keys_total", GUCCHO_READ(s.persistence.keys_to_save)),
    gauge(kFiles, "rdb_changes_since_last_save", "redis_rdb_changes_since_last_save", "Writes that no snapshot has",
          GUCCHO_READ(s.persistence.rdb_changes_since_last_save)),
    gauge(kFiles, "rdb_bgsave_in_progress", "redis_rdb_bgsave_in_progress", "Whether a snapshot is being written",
          GUCCHO_READ(uint64_t{s.persistence.save.in_progress})),
    gauge(kFiles, "rdb_last_save_time", "redis_rdb_last_save_timestamp_seconds", "Last snapshot, or the start",
          GUCCHO_READ(s.persistence.rdb_last_save_time)),
    info_only(kFiles, "rdb_last_bgsave_status", GUCCHO_READ(s.persistence.save.error.empty() ? "ok" : "err")),
    gauge(kFiles, "rdb_last_bgsave_time_sec", "redis_rdb_last_bgsave_duration_sec", "How long the last save took",
          GUCCHO_READ(s.persistence.save.last_seconds)),
    info_only(kFiles, "rdb_current_bgsave_time_sec", GUCCHO_READ(s.persistence.save.current_seconds)),
    counter(kFiles, "rdb_saves", "redis_rdb_saves_total", "Saves that have ended",
            GUCCHO_READ(s.persistence.save.count)),
    absent(kFiles, "rdb_last_cow_size"),
    absent(kFiles, "rdb_last_load_keys_expired"),
    info_only(kFiles, "rdb_last_load_keys_loaded", GUCCHO_READ(s.persistence.last_load_keys_loaded)),
    gauge(kFiles, "aof_enabled", "redis_aof_enabled", "Whether there is an append-only file",
          GUCCHO_READ(uint64_t{s.persistence.aof_enabled})),
    gauge(kFiles, "aof_rewrite_in_progress", "redis_aof_rewrite_in_progress", "Whether a rewrite runs or waits",
          GUCCHO_READ(uint64_t{s.persistence.rewrite.in_progress})),
    info_only(kFiles, "aof_rewrite_scheduled", GUCCHO_READ(uint64_t{s.persistence.rewrite_scheduled})),
    gauge(kFiles, "aof_last_rewrite_time_sec", "redis_aof_last_rewrite_duration_sec", "How long the last rewrite took",
          GUCCHO_READ(s.persistence.rewrite.last_seconds)),
    info_only(kFiles, "aof_current_rewrite_time_sec", GUCCHO_READ(s.persistence.rewrite.current_seconds)),
    info_only(kFiles, "aof_last_bgrewrite_status", GUCCHO_READ(s.persistence.rewrite.error.empty() ? "ok" : "err")),
    info_only(kFiles, "aof_rewrites", GUCCHO_READ(s.persistence.rewrite.count)),
    info_only(kFiles, "aof_rewrites_consecutive_failures", GUCCHO_READ(s.persistence.rewrite.failures)),
    info_only(kFiles, "aof_last_write_status", GUCCHO_READ(s.persistence.aof_write_failed ? "err" : "ok")),
    absent(kFiles, "aof_last_cow_size"),
    absent(kFiles, "module_fork_in_progress"),
    absent(kFiles, "module_fork_last_cow_size"),

    gauge(kFiles, "aof_current_size", "redis_aof_current_size_bytes", "Size of the AOF",
          GUCCHO_READ(s.persistence.aof_size), Format::kPlain, has_aof),
    gauge(kFiles, "aof_base_size", "redis_aof_base_size_bytes", "Size of the AOF's base",
          GUCCHO_READ(s.persistence.aof_base_size), Format::kPlain, has_aof),
    info_only(kFiles, "aof_pending_rewrite", GUCCHO_READ(uint64_t{s.persistence.rewrite_scheduled}), Format::kPlain,
              has_aof),
    gauge(kFiles, "aof_buffer_length", "redis_aof_buffer_length", "Bytes that wait to be written to the AOF",
          GUCCHO_READ(s.persistence.aof_unwritten), Format::kPlain, has_aof),
    gauge(kFiles, "aof_delayed_fsync", "redis_aof_delayed_fsync", "Syncs of the AOF that took more than a second",
          GUCCHO_READ(s.persistence.aof_delayed_syncs), Format::kPlain, has_aof),

    info_only(kFiles, "loading_start_time", GUCCHO_READ(s.persistence.load_began_millis / 1000), Format::kPlain,
              loads_files),
    info_only(kFiles, "loading_total_bytes", GUCCHO_READ(s.persistence.bytes_to_load), Format::kPlain, loads_files),
    info_only(kFiles, "loading_loaded_bytes", GUCCHO_READ(s.persistence.bytes_loaded), Format::kPlain, loads_files),
    info_only(kFiles, "loading_loaded_perc", GUCCHO_READ(100 * loaded_share(s.persistence)), Format::kPlain,
              loads_files),
    info_only(kFiles, "loading_eta_seconds", seconds_left_to_load, Format::kPlain, loads_files),
    info_only(kFiles, "persistence_error", GUCCHO_READ(s.persistence.error), Format::kPlain, has_file_error),

    family("redis_rdb_last_bgsave_status", Type::kGauge, "0 when the last save failed",
           GUCCHO_READ(uint64_t{s.persistence.save.error.empty()})),
    family("redis_aof_last_bgrewrite_status", Type::kGauge, "0 when the last rewrite failed",
           GUCCHO_READ(uint64_t{s.persistence.rewrite.error.empty()})),
    family("redis_aof_last_write_status", Type::kGauge, "0 while the AOF cannot be written",
           GUCCHO_READ(uint64_t{!s.persistence.aof_write_failed})),
    family("guccho_persistence_failing", Type::kGauge,
           "Whether files that the configuration asks for cannot be written", GUCCHO_READ(uint64_t{has_file_error(s)})),
};

}  // namespace

std::span<const Metric> persistence_table() {
  return kPersistenceRows;
}

}  // namespace guccho::metrics
