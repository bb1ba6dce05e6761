// A digest of the cluster is a sum over its nodes, so their order does not matter.
#include "node/cluster/messages/digests.h"

#include "node/cluster/quorum/voter_list.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

// FNV-1a.
class Hash {
 public:
  Hash& add(uint64_t number) {
    value_ = (value_ ^ number) * 0x100000001b3ULL;
    return *this;
  }
  Hash& add(std::string_view text) {
    for (const char letter : text) add(static_cast<uint8_t>(letter));
    return add(text.size());
  }
  uint64_t value() const { return value_ ^ (value_ >> 32); }

 private:
  uint64_t value_ = 0xcbf29ce484222325ULL;
};

Hash hash_of_name(const Node& n) {
  return Hash().add(n.id.view().substr(0, 16));
}

// The facts on which all nodes agree once each has heard this one. A failed node cannot be asked for them.
Hash hash_of_state(const Node& n, ReplOffset offset) {
  Hash hash = hash_of_name(n);
  if (n.failed()) return hash;
  if (n.is_primary()) return hash.add(n.config_epoch.value).add(n.slot_count);
  // CLUSTER SLOTS lists only replicas that have an offset.
  return hash.add(n.primary != nullptr ? n.primary->id.view() : "").add(offset.value != 0 ? 1 : 0);
}

}  // namespace

uint64_t ClusterDigests::hash_of_own_facts() const {
  const Node& self = *self_;
  Hash hash = hash_of_state(self, data_.replication.offset);
  hash.add(self.flags & bus::kFlagNoFailover).add(self.shard_id.view()).add(self.hostname).add(self.zone);
  return hash.add(self.client.ipv4).add(self.client.ipv6).add(self.client.port).add(self.client.tls_port).value();
}

void ClusterDigests::update() {
  bus::Digests digests{.state =
                           electorate_digest(electorate_.list()) + static_cast<uint32_t>(electorate_.list().version)};
  bool has_older = false;
  for (const Node* n : *nodes_) {
    if (n->in_handshake()) continue;
    digests.members += static_cast<uint32_t>(hash_of_name(*n).value());
    digests.state +=
        static_cast<uint32_t>(hash_of_state(*n, n == self_ ? data_.replication.offset : n->offset).value());
    has_older |= n->version.lacks_healing();
  }
  bus_.digests = digests;
  const bool was_on = std::exchange(bus_.is_flat, !has_older && nodes_->size() > config_.most_meshed_nodes);
  // Voters and shards may have changed.
  if (was_on && (!bus_.is_flat || step_->changes.urgency() > Urgency::kRefresh)) nodes_->touch_all();
}

void ClusterDigests::note_announced() {
  bus_.announced = hash_of_own_facts();
}

}  // namespace guccho::cluster
