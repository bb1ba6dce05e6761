// Filling the table of a sorted set first, and its tree afterwards.
#include "node/types/zset/zset_loader.h"

#include <algorithm>
#include <deque>
#include <memory_resource>
#include <string>
#include <vector>

#include "node/types/zset/zset_tree.h"
#include "node/types/zset/zset_value.h"

namespace guccho::store {
namespace {

// The score is beside the address, so that sorting reads a member only where scores are equal.
struct Unranked {
  double score;
  ScoredItem* item;
};

class SlabResource final : public std::pmr::memory_resource {
 public:
  explicit SlabResource(SlabAllocator& alloc) : alloc_(alloc) {}

 private:
  void* do_allocate(size_t size, size_t) override { return alloc_.allocate(size); }
  void do_deallocate(void* object, size_t size, size_t) override { alloc_.free(object, size); }
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }

  SlabAllocator& alloc_;
};

}  // namespace

ZsetLoader::ZsetLoader(Keyspace& keyspace, const KeyRef& key, Entry* entry)
    : keyspace_(keyspace), key_(key), entry_(entry) {
  keyspace.before_change(key);
  if (entry_ != nullptr) return;
  const Keyspace::Charge charge(keyspace, key.slot);
  entry_ = keyspace.create(key, Type::kZset, static_cast<uint8_t>(Entry::ZsetRepr::kTree), sizeof(External));
  entry_->set_external(External::of(make_zset_tree(keyspace.allocator())));
}

ZsetTree& ZsetLoader::tree() const {
  return *static_cast<ZsetTree*>(entry_->external().structure());
}

bool ZsetLoader::add(double score, std::string_view member) {
  const uint64_t hash = hash_bytes(member);
  if (tree().by_name.find(member, hash) != nullptr) return false;
  const Keyspace::Charge charge(keyspace_, key_.slot);
  tree().make_item(score, member, hash, keyspace_.allocator());
  return true;
}

Entry* ZsetLoader::finish() {
  rank_members();
  pack_if_small();
  return entry_;
}

// The list to sort takes 16 bytes a member, and the tree a little more. The list lies in small blocks that are freed as
// the tree grows, so the tree reuses their pages, and the two together take hardly more than the finished tree.
void ZsetLoader::rank_members() {
  const Keyspace::Charge charge(keyspace_, key_.slot);
  SlabResource slab(keyspace_.allocator());
  std::pmr::deque<Unranked> all(&slab);
  tree().by_name.for_each([&all](void* member) {
    auto* item = static_cast<ScoredItem*>(member);
    all.push_back({item->score(), item});
  });
  std::ranges::sort(all, [](const Unranked& a, const Unranked& b) {
    return a.score < b.score || (a.score == b.score && a.item->member() < b.item->member());
  });
  for (; !all.empty(); all.pop_front()) tree().by_rank.append(all.front().item, keyspace_.allocator());
}

void ZsetLoader::pack_if_small() {
  const PackedLimits& limits = keyspace_.packed_limits();
  if (tree().elements() > limits.zset_max_listpack_entries) return;
  std::vector<std::pair<double, std::string>> copies;
  for (auto at = tree().by_rank.at(0); at.valid(); at.next()) {
    if (at.item().member().size() > limits.zset_max_listpack_value) return;
    copies.emplace_back(at.item().score(), at.item().member());
  }
  std::vector<ScoredMember> members;
  for (const auto& [score, member] : copies) members.push_back({score, member});
  keyspace_.erase(key_);
  entry_ = make_zset(keyspace_, key_, members);
}

}  // namespace guccho::store
