// The primaries that a restore or an import fills, and their marks. docs/internals/transfers.md has the rules.
#pragma once

#include <set>

#include "operator/transfer/attempt.h"
#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {

// One thread at a time.
class Target {
 public:
  static Result<Target> open(Cluster& cluster, Attempt& attempt);

  // Also primaries without slots, since slots may move there.
  const std::vector<Shard>& shards() const { return shards_; }
  bool has(IntakeMark::State state) const;
  uint64_t keys() const;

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
  explicit Target(Attempt& attempt) : attempt_(&attempt) {}

  Attempt* attempt_;
  std::vector<Shard> shards_;
  std::vector<Connection> nodes_;
  std::vector<int64_t> replicas_;
};

// A program's right to write, from attempt to attempt.
class Claim {
 public:
  // `source` names the origin of the data. `state` is for shards that have no whole copy of it.
  Claim(std::string_view source, IntakeMark::State state, bool replaces);

  bool is_ours(const IntakeMark& mark) const { return mark.is_set() && mark.source == source_; }
  // Fails where keys would be lost, or the cluster is no longer this program's.
  Status check(const Target& target) const;
  // Marks every shard with a new run, which locks all earlier connections out.
  Status renew(Target& target, Attempt& attempt);

 private:
  const uint64_t source_;
  const IntakeMark::State state_;
  const bool replaces_;
  std::set<uint64_t> runs_;  // this program's own, and those that it replaced
};

// Fails when the counted keys are sure not to fit.
Status check_room(const std::vector<Shard>& shards, const std::vector<const Census*>& counts);

}  // namespace guccho::transfer
