// The primaries that a restore or an import fills, and their marks. docs/internals/transfers.md has the rules.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/target/claim_rules.h"

namespace guccho::transfer {

// One thread at a time.
class Target {
 public:
  static Result<Target> open(Cluster& cluster, Attempt& attempt);

  // Also primaries without slots, since slots may move there.
  const std::vector<Shard>& shards() const { return shards_; }
  bool has(IntakeMark::State state) const;
  uint64_t keys() const;

  Result<std::string_view> call(size_t shard, Words request) { return awake(shard).call(request); }
  // Sends this CLUSTER INTAKE to each primary. Fails when one has other slots by now.
  Status ask_all(Words request);
  // Fails when the shard's mark is not the one that was seen last.
  Status set_mark(size_t shard, const IntakeMark& mark, bool if_empty = false);
  // Gives each shard the state that `state_of` returns for it, and keeps the rest of its mark.
  Status set_states(const std::function<IntakeMark::State(const Shard&)>& state_of);
  // Until the replicas that have not failed have the marks. Returns the number of those that took longer.
  Result<int64_t> wait_for_replicas(Millis longest);
  // Marks all shards complete, and only then removes a mark. The cluster serves afterwards.
  Status release();

 private:
  Target(const Cluster& cluster, Attempt& attempt) : cluster_(&cluster), attempt_(&attempt) {}
  Connection& awake(size_t shard);

  const Cluster* cluster_;
  Attempt* attempt_;
  std::vector<Shard> shards_;
  std::vector<Connection> nodes_;
  std::vector<Instant> used_;
  std::vector<int64_t> replicas_;
};

// A program's right to write, from attempt to attempt.
class Claim {
 public:
  // `source` names the origin of the data. `state` is for shards that have no whole copy of it.
  Claim(std::string_view source, IntakeMark::State state, bool replaces);

  static constexpr Millis kForReplicas{2000};

  bool is_ours(const IntakeMark& mark) const { return claimant_.is_ours(mark); }
  bool is_made() const { return !claimant_.runs.empty(); }
  Status check(const Target& target) const { return check_claim(target.shards(), claimant_); }
  // Marks every shard with a new run, which locks all earlier connections out.
  Status mark_all(Target& target, Attempt& attempt);
  // Calls mark_all(), and gives the replicas kForReplicas to get the marks.
  Status renew(Target& target, Attempt& attempt);
  // Gives the shards that the claim has closed their earlier marks. The program must not have changed a key.
  Status withdraw(Target& target) const;

 private:
  Claimant claimant_;
  const IntakeMark::State state_;
  std::vector<Shard> unclaimed_;  // the shards before the first claim
};

}  // namespace guccho::transfer
