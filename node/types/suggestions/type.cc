// The definition of dictionaries of suggestions.
#include "node/store/element_walk.h"
#include "node/types/definition.h"
#include "node/types/suggestions/codec.h"
#include "node/types/suggestions/commands/handlers.h"
#include "node/types/suggestions/suggestion.h"

namespace guccho::types {
namespace {

// FT.SUGADD takes one suggestion.
class SuggestionsRecipe final : public Recipe {
 public:
  explicit SuggestionsRecipe(Rebuilder& out) : Recipe(out, "FT.SUGADD") {}

  void add_item(const void* item) override {
    const auto& suggestion = *static_cast<const suggestions::Suggestion*>(item);
    give({suggestion.text(), suggestions::score_text(suggestion.score), suggestion.payload()});
  }
  void element(std::span<const std::string_view> words, int64_t /*expiry*/) override {
    if (words[2].empty()) return out_.send({"FT.SUGADD", out_.key(), words[0], words[1]});
    out_.send({"FT.SUGADD", out_.key(), words[0], words[1], "PAYLOAD", words[2]});
  }
};

class SuggestionsType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kSuggestions; }
  std::string_view name() const override { return suggestions::kModuleType; }
  store::Encoding encoding(const store::Entry& /*entry*/) const override { return store::Encoding::kRaw; }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& /*alloc*/) const override {
    return std::make_unique<store::ElementWalk>(id, slot, entry, sink);
  }
  commands::Families records() const override { return {commands::records::suggestion_dictionaries()}; }
  const rdb::Codec& codec() const override { return suggestions::codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override {
    return std::make_unique<Digest>(Digest::Order::kIgnored, now);
  }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<SuggestionsRecipe>(out); }
  Requests sample_requests() const override { return {{"FT.SUGADD", "", "", "1"}}; }
};

}  // namespace

const Definition& suggestions_type() {
  static const SuggestionsType type;
  return type;
}

}  // namespace guccho::types
