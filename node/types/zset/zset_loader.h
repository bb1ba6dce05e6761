// Loading a big sorted set member by member, in any order.
#pragma once

#include <string_view>

#include "node/store/keyspace.h"

namespace guccho::store {

class ZsetTree;

// The members get their ranks at the end, in one pass, which fills every node of the tree. Until then the set reads as
// empty, and no command may change it.
class ZsetLoader {
 public:
  // `entry` is the set of an earlier loader that did not finish, or null for an absent key.
  ZsetLoader(Keyspace& keyspace, const KeyRef& key, Entry* entry);

  Entry* entry() const { return entry_; }
  // False: the member is there already.
  bool add(double score, std::string_view member);
  // At least one member was added. Packs the set where the limits allow that. O(n log n).
  Entry* finish();

 private:
  ZsetTree& tree() const;
  void rank_members();
  void pack_if_small();

  Keyspace& keyspace_;
  const KeyRef key_;
  Entry* entry_;
};

}  // namespace guccho::store
