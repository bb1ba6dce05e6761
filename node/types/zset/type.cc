// The definition of sorted sets, which are also geographic indexes.
#include "node/base/real.h"
#include "node/store/element_walk.h"
#include "node/types/definition.h"
#include "node/types/zset/codec.h"
#include "node/types/zset/commands/handlers.h"
#include "node/types/zset/zset_tree.h"

namespace guccho::types {
namespace {

class ZsetRecipe final : public Recipe {
 public:
  explicit ZsetRecipe(Rebuilder& out) : Recipe(out, "ZADD") {}

  void add_item(const void* item) override {
    const auto& scored = *static_cast<const store::ScoredItem*>(item);
    RealText scratch;
    give({print_real(scored.score(), scratch), scored.member()});
  }
};

class ZsetType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kZset; }
  std::string_view name() const override { return "zset"; }
  store::Encoding encoding(const store::Entry& entry) const override {
    const bool is_packed = entry.repr() == static_cast<uint8_t>(store::Entry::ZsetRepr::kPacked);
    return is_packed ? store::Encoding::kListpack : store::Encoding::kSkiplist;
  }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& /*alloc*/) const override {
    return std::make_unique<store::ElementWalk>(id, slot, entry, sink);
  }
  commands::Families records() const override { return {commands::records::sorted_set(), commands::records::geo()}; }
  const rdb::Codec& codec() const override { return rdb::zset_codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override {
    return std::make_unique<Digest>(Digest::Order::kIgnored, now);
  }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<ZsetRecipe>(out); }
  Requests sample_requests() const override { return {{"ZADD", "", "0", ""}}; }
};

}  // namespace

const Definition& zset_type() {
  static const ZsetType type;
  return type;
}

}  // namespace guccho::types
