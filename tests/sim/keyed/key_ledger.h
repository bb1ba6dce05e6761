// The checker's record of the keys. It knows what clients were told and which copies exist, and no rule of the product.
#pragma once

#include <map>

#include "tests/sim/keyed/data_copy.h"

namespace guccho::sim {

class KeyLedger {
 public:
  using KeysByShard = std::map<Lineage, KeySet>;
  struct Holdings {
    KeysByShard anywhere;  // in memory or in files
    KeysByShard current;   // in memory, or in files that are synced before each reply
  };

  void note_written(const KeySet& keys, Lineage shard) {
    written_ |= keys;
    note_arrived(keys, shard);
  }
  // `by_replicas`: the reply has waited for the in-sync replicas.
  void note_acknowledged(const KeySet& keys, bool by_replicas) {
    acknowledged_ |= keys;
    if (by_replicas) replicated_ |= keys;
  }
  // While the voters decide on a move, its keys belong to both shards.
  void note_arrived(const KeySet& keys, Lineage shard) { belonging_[shard] |= keys; }
  void note_left(const KeySet& keys, Lineage shard) { belonging_[shard] -= keys; }
  void note_set_aside(const KeySet& keys) { set_aside_ |= keys; }
  void note_destroyed(const KeySet& keys) { destroyed_ |= keys; }
  // A key is destroyed when a fault takes the last copy of its shard. The remains of a move are no such copy.
  void note_fault(const Holdings& before, Holdings after) {
    for (const auto& [shard, keys] : before.anywhere) destroyed_ |= (keys - after.anywhere[shard]) & belonging_[shard];
    for (const auto& [shard, keys] : before.current)
      left_to_files_ |= (keys - after.current[shard]) & belonging_[shard];
  }

  const KeySet& written() const { return written_; }
  const KeySet& acknowledged() const { return acknowledged_; }
  const KeySet& replicated() const { return replicated_; }
  const KeySet& set_aside() const { return set_aside_; }
  const KeySet& destroyed() const { return destroyed_; }
  const KeySet& left_to_files() const { return left_to_files_; }

 private:
  KeySet written_;
  KeySet acknowledged_;
  KeySet replicated_;
  KeySet set_aside_;
  KeySet destroyed_;
  KeySet left_to_files_;
  KeysByShard belonging_;
};

}  // namespace guccho::sim
