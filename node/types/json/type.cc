// The definition of JSON documents.
#include "node/types/definition.h"
#include "node/types/json/codec.h"
#include "node/types/json/commands/handlers.h"
#include "node/types/json/document.h"
#include "node/types/json/image.h"
#include "node/types/json/printer.h"
#include "node/types/json/splitter.h"
#include "node/types/json/tree_walk.h"

namespace guccho::types {
namespace {

// JSON.SET makes the first fragment. Later fragments add members by JSON.SET, and items by JSON.ARRAPPEND.
class JsonRecipe final : public Recipe {
 public:
  explicit JsonRecipe(Rebuilder& out) : Recipe(out, "JSON.ARRAPPEND") {}

  void begin_walk(const store::Entry& entry) override { splitter_.emplace(json::tree_of(entry)->text_bytes()); }
  // The text of a walk is valid, so value() does not throw.
  void add_item(const void* item) override {
    splitter_->feed(*static_cast<const std::string_view*>(item)).value();
    send_fragments(splitter_->take());
  }
  void finish() override {
    if (!splitter_) return;
    splitter_->finish().value();
    send_fragments(splitter_->take());
  }

  Status add_record(rdb::Record& record, Spill& /*spill*/) override {
    send_fragments(static_cast<const json::Image&>(*record.image()).fragments());
    return {};
  }

 private:
  void send_fragments(std::span<const json::Fragment> fragments) {
    for (const json::Fragment& fragment : fragments) {
      if (fragment.is_first()) out_.send({"JSON.SET", out_.key(), "$", text_of(fragment.root())});
      for (const json::Fragment::Addition& addition : fragment.additions())
        addition.kind == json::Kind::kObject ? send_members(addition) : send_items(addition);
    }
  }

  void send_members(const json::Fragment::Addition& addition) {
    resp::Buffer path;
    path.append(addition.path);
    for (const json::Element member : addition.children()) {
      path.truncate(addition.path.size());
      json::print_selector(path, addition.kind, member);
      out_.send({"JSON.SET", out_.key(), path.view(), text_of(member.value)});
    }
  }

  void send_items(const json::Fragment::Addition& addition) {
    bool needs_path = true;
    for (const json::Element item : addition.children()) {
      const std::array words = {addition.path, text_of(item.value)};
      needs_path = out_.add_element("JSON.ARRAPPEND", std::span(words).last(needs_path ? 2 : 1));
    }
    out_.flush();
  }

  // The result is valid until the next call.
  std::string_view text_of(json::Value value) {
    text_.clear();
    json::print_compact(text_, value);
    return text_.view();
  }

  std::optional<json::Splitter> splitter_;
  resp::Buffer text_;
};

class JsonType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kJson; }
  std::string_view name() const override { return "ReJSON-RL"; }
  store::Encoding encoding(const store::Entry& /*entry*/) const override { return store::Encoding::kRaw; }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& /*alloc*/) const override {
    return std::make_unique<json::TreeWalk>(id, slot, entry, sink);
  }
  commands::Families records() const override { return {commands::records::json_documents()}; }
  const rdb::Codec& codec() const override { return rdb::json_codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override {
    return std::make_unique<Digest>(Digest::Order::kIgnored, now);
  }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<JsonRecipe>(out); }
  Requests sample_requests() const override { return {{"JSON.SET", "", "$", "0"}, {"JSON.ARRAPPEND", "", "$", "0"}}; }
};

}  // namespace

const Definition& json_type() {
  static const JsonType type;
  return type;
}

}  // namespace guccho::types
