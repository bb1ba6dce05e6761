// The definition of lists.
#include "node/types/definition.h"
#include "node/types/list/codec.h"
#include "node/types/list/commands/handlers.h"
#include "node/types/list/list_walk.h"

namespace guccho::types {
namespace {

class ListRecipe final : public Recipe {
 public:
  explicit ListRecipe(Rebuilder& out) : Recipe(out, "RPUSH") {}

  void add_item(const void* item) override {
    const auto* block = static_cast<const store::ListBlock*>(item);
    store::IntText scratch;
    for (store::ListCursor at(std::span(block, 1), block->count, 0); !at.at_end(); at.next())
      give({at.element().text(scratch)});
  }
};

class ListType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kList; }
  std::string_view name() const override { return "list"; }
  store::Encoding encoding(const store::Entry& entry) const override {
    const bool is_packed = entry.repr() == static_cast<uint8_t>(store::Entry::ListRepr::kPacked);
    return is_packed ? store::Encoding::kListpack : store::Encoding::kQuicklist;
  }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& /*alloc*/) const override {
    return std::make_unique<store::ListWalk>(id, slot, entry, sink);
  }
  commands::Families records() const override { return {commands::records::list(), commands::records::sort()}; }
  const rdb::Codec& codec() const override { return rdb::list_codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override {
    return std::make_unique<Digest>(Digest::Order::kCounts, now);
  }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<ListRecipe>(out); }
  Requests sample_requests() const override { return {{"RPUSH", "", ""}}; }
};

}  // namespace

const Definition& list_type() {
  static const ListType type;
  return type;
}

}  // namespace guccho::types
