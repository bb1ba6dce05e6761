// What a replica understands. All replicas read one log, so commands go into it in the words of Redis 7.0: a newer
// command or option is replicated as its result. Hash fields that expire have no such words. A replica that does not
// know them is refused while there are any, since it would skip what it cannot apply and call itself in sync.
#pragma once

#include <atomic>
#include <cstdint>
#include <span>
#include <string_view>

#include "node/cluster/view.h"
#include "node/commands/dialects.h"
#include "node/config/config.h"
#include "node/rdb/format.h"
#include "node/replication/replica_hello.h"

namespace guccho::replication {

inline constexpr std::string_view kFieldExpiryRefusal =
    "FieldExpiryUnknown: hashes here have fields that expire, and the replica did not say that it knows them (for "
    "Redis "
    "7.4, set repl-assume-field-expiry)";

inline constexpr std::string_view kDatabasesRefusal =
    "DatabasesUnknown: other databases than 0 hold keys, and the replica is not Guccho or is an earlier version";

// Whether the replica at `ip` is a member of the cluster for which cluster::PeerVersion::is_older() holds.
bool is_older_member(const ReplicaHello& hello, std::string_view ip, const cluster::View& view);

// By what the replica at `ip` told; one that told nothing is taken for Redis 7.0.
bool knows_field_expiry(const ReplicaHello& hello, std::string_view ip, const cluster::View& view,
                        const config::Config& config);

// Our own replicas tell Valkey's version too, and the capability besides.
inline rdb::Flavor flavor_of(const ReplicaHello& hello) {
  return hello.major_version != 0 && !hello.can_field_expiry ? rdb::Flavor::kValkey : rdb::Flavor::kRedis;
}

// Which part of the replication log Redis 7.0 understands.
class LogDialect {
 public:
  // Any thread, before the request is appended.
  void note(std::span<const std::string_view> request) {
    if (commands::is_newer_than_redis_7(request)) oldest_from_.store(kNowhere);
  }
  // Inside the exclusive section: at this position no field expires.
  void note_plain_data(int64_t position) {
    if (oldest_from_.load() == kNowhere) oldest_from_.store(position);
  }
  // Whether that holds for all from `position` on. Ask after reading how far the log reaches.
  bool is_oldest_from(int64_t position) const { return position >= oldest_from_.load(); }
  // The log begins anew, at any position.
  void restart() { oldest_from_.store(0); }

 private:
  static constexpr int64_t kNowhere = INT64_MAX;

  std::atomic<int64_t> oldest_from_{0};
};

}  // namespace guccho::replication
