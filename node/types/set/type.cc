// The definition of sets.
#include "node/store/element_walk.h"
#include "node/types/definition.h"
#include "node/types/set/codec.h"
#include "node/types/set/commands/handlers.h"
#include "node/types/set/set_table.h"

namespace guccho::types {
namespace {

class SetRecipe final : public Recipe {
 public:
  explicit SetRecipe(Rebuilder& out) : Recipe(out, "SADD") {}

  void add_item(const void* item) override { give({store::SetTable::text(item)}); }
};

class SetType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kSet; }
  std::string_view name() const override { return "set"; }
  store::Encoding encoding(const store::Entry& entry) const override {
    using Repr = store::Entry::SetRepr;
    switch (static_cast<Repr>(entry.repr())) {
      case Repr::kIntegers:
        return store::Encoding::kIntset;
      case Repr::kPacked:
        return store::Encoding::kListpack;
      default:
        return store::Encoding::kHashtable;
    }
  }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& /*alloc*/) const override {
    return std::make_unique<store::ElementWalk>(id, slot, entry, sink);
  }
  commands::Families records() const override { return {commands::records::set()}; }
  const rdb::Codec& codec() const override { return rdb::set_codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override {
    return std::make_unique<Digest>(Digest::Order::kIgnored, now);
  }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<SetRecipe>(out); }
  Requests sample_requests() const override { return {{"SADD", "", ""}}; }
};

}  // namespace

const Definition& set_type() {
  static const SetType type;
  return type;
}

}  // namespace guccho::types
