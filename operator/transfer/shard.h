// A primary of ours, as its CLUSTER BACKUP and CLUSTER INTAKE describe it.
#pragma once

#include "node/base/intake_mark.h"
#include "operator/transfer/client/cluster.h"

namespace guccho::transfer {

struct Shard {
  ListedNode primary;
  SlotSet slots;
  IntakeMark mark;
  uint64_t keys = 0;
  std::string description;  // for the fields that one of the two commands adds

  int64_t number(std::string_view field) const { return number_in(info_field(description, field)); }
  // Of its data, the oldest first.
  std::vector<std::string> timelines() const { return words_in(info_field(description, "timelines")); }
};

// Refuses a node of Guccho before 0.5.0. A node whose INFO cannot be read passes, and so does another server.
Status check_release(Connection& node);
// From the node's reply. Fails for a node that has become a replica.
Result<Shard> shard_of(const ListedNode& primary, const Result<std::string_view>& reply);
// Each slot must belong to exactly one of them.
Status check_division(const std::vector<Shard>& shards);
// A primary that does not answer adds only its node's ID.
Result<ClusterIdentity> ask_identity(Cluster& cluster, const std::stop_token& stop);

}  // namespace guccho::transfer
