// The measurements that do not move, and why. Clients and exporters expect to find them.
#include <map>
#include <ranges>

#include "node/metrics/registry.h"

namespace guccho::metrics {
namespace {

struct Reason {
  std::string_view why;
  std::string_view names;  // fields of INFO; for Prometheus where there is no field
};

constexpr Reason kReasons[] = {
    {"it describes the program or the machine",
     "redis_up redis_version server_name guccho_version redis_git_sha1 redis_git_dirty redis_build_id os "
     "arch_bits monotonic_clock multiplexing_api atomicvar_api gcc_version executable total_system_memory "
     "total_system_memory_human mem_allocator valkey_version valkey_release_stage module"},
    {"nothing here forks",
     "current_cow_peak current_cow_size current_cow_size_age current_fork_perc rdb_last_cow_size aof_last_cow_size "
     "module_fork_in_progress module_fork_last_cow_size latest_fork_usec total_forks used_cpu_sys_children "
     "used_cpu_user_children"},
    {"a key that has expired is loaded, and then deleted as any other", "rdb_last_load_keys_expired"},
    {"a replica serves nothing while it loads", "async_loading"},
    {"the allocator counts all that it holds as resident", "allocator_rss_bytes allocator_rss_ratio allocator_muzzy"},
    {"a table grows by segments, and is never there twice", "mem_overhead_db_hashtable_rehashing"},
    {"the command FAILOVER is not for clusters", "master_failover_state"},
    {"expiry reads what is due and takes no samples", "expired_stale_perc"},
    {"a replica takes no writes of its own", "slave_expires_tracked_keys"},
    {"each worker does its own reads and writes", "io_threaded_reads_processed io_threaded_writes_processed"},
    {"each command runs on the worker of its connection", "handover_commands handover_queue_full"},
    {"every payload is checked, and none is counted", "dump_payload_sanitizations"},
    {"the node does not measure it yet",
     "total_eviction_exceeded_time current_eviction_exceeded_time current_active_defrag_time migrate_cached_sockets "
     "reply_buffer_shrinks reply_buffer_expands"},
};

}  // namespace

std::string_view why_constant(const Metric& metric) {
  static const auto by_name = [] {
    std::map<std::string_view, std::string_view> out;
    for (const Reason& reason : kReasons) {
      for (const auto name : std::views::split(reason.names, ' ')) out[{name.begin(), name.end()}] = reason.why;
    }
    return out;
  }();
  const auto found = by_name.find(metric.field.empty() ? metric.prometheus : metric.field);
  return found == by_name.end() ? "" : found->second;
}

}  // namespace guccho::metrics
