// Whether a replica's copy is too old to be elected with `acknowledge primary` (cluster-replica-validity-factor).
//
// A copy ages only while its primary serves. A primary serves only while it reaches a majority, so some voter of each
// election has heard it. The candidate says for how long the primary must have been silent, and each voter checks that.
#include "node/cluster/queries/copy_age.h"

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {
namespace {

// repl-ping-replica-period, which voters of Redis assume when they judge how old data may be.
constexpr Millis kReplicationPing{10000};

}  // namespace

// It has not synced with its successor, so it lacks each write that the successor took.
bool CopyAge::is_former_primary() const {
  return !copy_->replication().link_up && copy_->held().source == self_->id && service_.served_until;
}

Micros CopyAge::allowed_age() const {
  // A replica that has never synced with its primary also lacks each write that this primary took.
  const bool is_unsynced =
      !copy_->replication().link_up && self_->primary != nullptr && copy_->held().source != self_->primary->id;
  if (is_former_primary() || is_unsynced) return std::max(2 * config_.node_timeout, Millis(2000));
  return kReplicationPing + config_.node_timeout * config_.replica_validity_factor + config_.node_timeout;
}

// Returns nullopt if this process has never had the shard's newest data.
std::optional<Instant> CopyAge::last_in_sync() const {
  if (copy_->replication().link_up) return copy_->replication().last_interaction;
  if (is_former_primary()) return service_.served_until;
  // The link to a new primary may never have been up. The copy is then as old as the link to its predecessor.
  return copy_->replication().down_since ? copy_->replication().down_since : copy_->linked_until();
}

std::chrono::seconds CopyAge::needed_silence() const {
  const std::optional<Instant> since = last_in_sync();
  if (config_.replica_validity_factor == 0 || !since) return {};
  return std::chrono::ceil<std::chrono::seconds>(std::max(now() - *since - allowed_age(), Micros(0)));
}

// A replica that was restarted (or attached) while its primary was down has not been in sync since. Without what it
// loaded it has nothing: it must not win against anybody who holds data, and a primary that comes back may be one, so
// it is never elected; only an administrator may raise it (CLUSTER FAILOVER FORCE or TAKEOVER). With data from disk it
// may lack what the primary acknowledged while it was away, and neither its offset nor the generation that it holds
// tells: the primary, which could say, is down. So it is elected only where cluster-replica-validity-factor 0 says that
// no data is too old. When the primary itself comes back without its data it asks for exactly such a copy
// (recovery.cc).
const char* CopyAge::data_too_old() const {
  if (copy_->holds_nothing_of(*self_->primary)) {
    return "NoData: we hold none of the primary's data: restarted or attached while it was down. It, or a replica that "
           "holds it, must come back; or an administrator accepts the loss with CLUSTER FAILOVER FORCE";
  }
  if (config_.replica_validity_factor == 0) return nullptr;
  if (!last_in_sync()) {
    return "DataAgeUnknown: restarted with data from disk while the primary was down: what it acknowledged meanwhile "
           "is not known. cluster-replica-validity-factor 0 or CLUSTER FAILOVER FORCE accepts that";
  }
  if (failures_->has_served_within(*self_->primary, *self_, needed_silence())) {
    return "CopyTooOld: disconnected from the primary for longer than cluster-replica-validity-factor allows";
  }
  return nullptr;
}

}  // namespace guccho::cluster
