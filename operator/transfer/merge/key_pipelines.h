// Sends one request for each key of a batch, as a cluster client does: through moves and failovers.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/merge/payloads.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {

class KeyPipelines {
 public:
  struct Exchange {
    std::function<Status(const Payload&, const TakeBytes& out)> request;
    // Gets each key's reply once. That may be an error reply, but none that asks for another try.
    std::function<Status(const Payload&, const Result<std::string_view>&)> reply;
    bool writes = false;  // a reply then counts only after a wait for the replicas
    bool is_progress = true;
  };

  KeyPipelines(Cluster& cluster, const Run& run) : cluster_(cluster), run_(run) {}

  // Refuses a cluster that a restore or an import is filling.
  Status connect(Attempt& attempt);
  const std::vector<Shard>& shards() const { return shards_; }
  Status send(const std::vector<Payload>& batch, const Exchange& exchange);
  // Gives `work` the connection to the key's owner, in the key's database. It is called again after a failure.
  Status ask_owner(const Payload& payload, const std::function<Status(Connection&)>& work);

 private:
  struct Lane {
    Connection node;
    int64_t replicas = 0;  // that kept up with the last batch
  };
  using Keys = std::vector<const Payload*>;

  static Status send_requests(Lane& lane, const Keys& keys, const Exchange& exchange);
  // Leaves the keys in `keys` that need another try.
  static Status take_replies(Lane& lane, Keys& keys, const Exchange& exchange, Attempt& attempt);
  size_t lane_of(const Payload& payload) const;
  Status try_keys(Keys& keys, const Exchange& exchange, Attempt& attempt);

  Cluster& cluster_;
  const Run& run_;
  std::vector<Shard> shards_;
  std::vector<Lane> lanes_;  // empty after a failure
};

}  // namespace guccho::transfer
