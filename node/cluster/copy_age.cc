// Whether a replica's copy is too old to be elected with `acknowledge primary` (cluster-replica-validity-factor).
//
// A copy ages only while its primary serves. A primary serves only while it reaches a majority, so some voter of each
// election has heard it. The candidate says for how long the primary must have been silent, and each voter checks that.
#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

// repl-ping-replica-period, which voters of Redis assume when they judge how old data may be.
constexpr Millis kReplicationPing{10000};
constexpr Millis kLateBurst{100};

// It has not synced with its successor, so it lacks each write that the successor took.
bool is_former_primary(const Core& c) {
  return !c.replication.link_up && c.own.held.source == c.self->id && c.served_until;
}

Micros allowed_age(const Core& c) {
  if (is_former_primary(c)) return std::max(2 * c.config.node_timeout, Millis(2000));
  return kReplicationPing + c.config.node_timeout * c.config.replica_validity_factor + c.config.node_timeout;
}

// Returns nullopt if this process has never had the shard's newest data.
std::optional<Instant> last_in_sync(const Core& c) {
  if (c.replication.link_up) return c.replication.last_interaction;
  if (is_former_primary(c)) return c.served_until;
  // The link to a new primary may never have been up. The copy is then as old as the link to its predecessor.
  return c.replication.down_since ? c.replication.down_since : c.linked_until;
}

}  // namespace

void note_serving(Core& c, Node& primary) {
  // A network that heals delivers old messages, even those of a dead sender. A primary that serves soon sends more.
  if (primary.heard != Instant{} && c.now - primary.heard > 2 * c.config.node_timeout) {
    primary.late_until = c.now + kLateBurst;
    if (!primary.heard_serving) primary.heard_serving = primary.heard;  // this is the news of its election
  }
  if (c.now < primary.late_until) return;
  // Just after a stand-still, a message may have waited in its socket for all that time.
  primary.heard_serving = has_just_resumed(c) ? c.stand_still.from : c.now;
}

std::chrono::seconds needed_silence(const Core& c) {
  const std::optional<Instant> since = last_in_sync(c);
  if (c.config.replica_validity_factor == 0 || !since) return {};
  return std::chrono::ceil<std::chrono::seconds>(std::max(c.now - *since - allowed_age(c), Micros(0)));
}

bool has_served_within(const Core& c, const Node& primary, const Node& replica, Micros time) {
  if (primary.heard_serving) return c.now - *primary.heard_serving < time;
  // A restarted voter has only its nodes.conf, which shows whether the primary went on without the replica.
  return replica.failed_before_start && c.now - *c.started < time;
}

// A replica that was restarted (or attached) while its primary was down has not been in sync since. Without what it
// loaded it has nothing: it must not win against anybody who holds data, and a primary that comes back may be one, so
// it is never elected; only an administrator may raise it (CLUSTER FAILOVER FORCE or TAKEOVER). With data from disk it
// may lack what the primary acknowledged while it was away, and neither its offset nor the generation that it holds
// tells: the primary, which could say, is down. So it is elected only where cluster-replica-validity-factor 0 says that
// no data is too old. When the primary itself comes back without its data it asks for exactly such a copy
// (generation.cc).
const char* data_too_old(const Core& c) {
  if (holds_nothing_of(c, *c.self->primary)) {
    return "NoData: we hold none of the primary's data: restarted or attached while it was down. It, or a replica that "
           "holds it, must come back; or an administrator accepts the loss with CLUSTER FAILOVER FORCE";
  }
  if (c.config.replica_validity_factor == 0) return nullptr;
  if (!last_in_sync(c)) {
    return "DataAgeUnknown: restarted with data from disk while the primary was down: what it acknowledged meanwhile "
           "is not known. cluster-replica-validity-factor 0 or CLUSTER FAILOVER FORCE accepts that";
  }
  if (has_served_within(c, *c.self->primary, *c.self, needed_silence(c))) {
    return "CopyTooOld: disconnected from the primary for longer than cluster-replica-validity-factor allows";
  }
  return nullptr;
}

}  // namespace guccho::cluster
