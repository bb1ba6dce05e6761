// The definition of strings, which are also bitmaps and HyperLogLogs.
#include "node/types/definition.h"
#include "node/types/string/codec.h"
#include "node/types/string/commands/handlers.h"
#include "node/types/string/string_value.h"
#include "node/types/string/string_walk.h"

namespace guccho::types {
namespace {

class StringRecipe final : public Recipe {
 public:
  explicit StringRecipe(Rebuilder& out) : Recipe(out, "APPEND") {}

  void add_item(const void* item) override {
    out_.send({"APPEND", out_.key(), *static_cast<const std::string_view*>(item)});
  }

  // The last byte comes first, so the node allocates the exact size. A string that grows gets up to twice as much.
  Status add_record(rdb::Record& record, Spill& /*spill*/) override {
    const auto& part = static_cast<const rdb::StringPart&>(*record.image());
    if (record.first) out_.send({"SETRANGE", out_.key(), std::to_string(part.whole_size - 1), " "});
    out_.send({"SETRANGE", out_.key(), std::to_string(offset_), part.bytes});
    offset_ += part.bytes.size();
    return {};
  }

 private:
  uint64_t offset_ = 0;
};

// The result does not depend on where the string was cut into parts.
class StringDigest final : public Digest {
 public:
  explicit StringDigest(UnixMillis now) : Digest(Order::kCounts, now) {}

  void element(std::span<const std::string_view> words, int64_t /*expiry*/) override {
    content_ = crc64(content_.value_or(1), words[0]);
  }
};

class StringType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kString; }
  std::string_view name() const override { return "string"; }
  store::Encoding encoding(const store::Entry& entry) const override {
    using Repr = store::Entry::StringRepr;
    switch (static_cast<Repr>(entry.repr())) {
      case Repr::kInt:
        return store::Encoding::kInt;
      case Repr::kEmbstr:
        return store::Encoding::kEmbstr;
      default:
        return store::Encoding::kRaw;
    }
  }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& alloc) const override {
    return std::make_unique<store::StringWalk>(id, slot, entry, sink, alloc);
  }
  commands::Families records() const override {
    return {commands::records::string(), commands::records::bitmap(), commands::records::hyperloglog()};
  }
  const rdb::Codec& codec() const override { return rdb::string_codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override { return std::make_unique<StringDigest>(now); }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<StringRecipe>(out); }
  Requests sample_requests() const override { return {{"MSET", "", ""}, {"SETRANGE", "", "0", ""}}; }
  void rebuild_small(const store::Entry& entry, Rebuilder& out) const override {
    store::IntText scratch;
    out.add_string(entry.key(), store::string_bytes(entry, scratch), entry.expiry());
  }
};

}  // namespace

const Definition& string_type() {
  static const StringType type;
  return type;
}

}  // namespace guccho::types
