// Registry rows for the fields that Valkey and Redis 7.4 added.
#include <algorithm>

#include "node/base/version.h"
#include "node/metrics/tables.h"

namespace guccho::metrics {
namespace {

using enum Section;

int64_t certificate_seconds_left(const Snapshot& s, std::string_view use) {
  const auto found = std::ranges::find(s.tls.certificates, use, &Certificate::use);
  if (found == s.tls.certificates.end()) return 0;
  return found->expiry_seconds - static_cast<int64_t>(s.server.server_time_usec / 1'000'000);
}

// The mean of the workers, so that its rate is 1 when all of them are busy.
double active_seconds(const Snapshot& s) {
  return static_cast<double>(s.workers.loop_busy_nanos) / 1e9 / static_cast<double>(s.server.worker_threads);
}

constexpr Metric kNewerTable[] = {
    info_only(kServer, "valkey_version", GUCCHO_READ(std::string(kValkeyVersion))),
    info_only(kServer, "valkey_release_stage", GUCCHO_READ("ga")),
    info_only(kServer, "server_mode", GUCCHO_READ(s.mode())),
    info_only(kServer, "availability_zone", GUCCHO_READ(s.server.zone)),
    info_only(kServer, "tls_server_cert_expires_in_seconds", GUCCHO_READ(certificate_seconds_left(s, "server"))),
    info_only(kServer, "tls_client_cert_expires_in_seconds", GUCCHO_READ(certificate_seconds_left(s, "client"))),
    info_only(kServer, "tls_ca_cert_expires_in_seconds", GUCCHO_READ(certificate_seconds_left(s, "ca"))),
    info_only(kClients, "paused_reason", GUCCHO_READ(std::string(s.pause.reason))),
    info_only(kClients, "paused_actions", GUCCHO_READ(std::string(s.pause.actions))),
    info_only(kClients, "paused_timeout_milliseconds", GUCCHO_READ(s.pause.millis_left)),
    absent(kMemory, "allocator_muzzy"),
    absent(kMemory, "mem_overhead_db_hashtable_rehashing"),
    info_only(kStats, "expired_fields", GUCCHO_READ(s.workers.expired_fields)),
    info_only(kStats, "evicted_scripts", GUCCHO_READ(s.scripts.evicted)),
    info_only(kStats, "client_query_buffer_limit_disconnections", GUCCHO_READ(s.workers.query_limit_disconnections)),
    info_only(kStats, "client_output_buffer_limit_disconnections", GUCCHO_READ(s.workers.output_limit_disconnections)),
    info_only(kCpu, "used_active_time_main_thread", GUCCHO_READ(active_seconds(s)), Format::kSix),
};

}  // namespace

std::span<const Metric> newer_table() {
  return kNewerTable;
}

}  // namespace guccho::metrics
