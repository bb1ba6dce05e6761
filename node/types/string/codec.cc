// Reads, loads and writes strings.
#include "node/types/string/codec.h"

#include "node/types/string/string_value.h"

namespace guccho::rdb {
namespace {

uint64_t entry_footprint(std::string_view key, size_t payload, bool expires) {
  return store::SlabAllocator::footprint(store::Entry::allocation_size(key.size(), payload, expires));
}

uint64_t external_footprint(std::string_view key, size_t size, bool expires) {
  return entry_footprint(key, sizeof(store::External), expires) + store::SlabAllocator::footprint(size);
}

class StringCodec final : public Codec {
 public:
  std::span<const TypeInfo> forms() const override {
    static constexpr TypeInfo kForms[] = {
        {0, "string", Shape::kOneString},
    };
    return kForms;
  }

  Result<Value> decode(const TypeInfo& /*form*/, ValueParts& parts) const override {
    if (parts.whole_size == 0) return std::move(parts.strings[0]);
    return std::make_unique<StringPart>(std::move(parts.strings[0]), parts.whole_size);
  }

  void save(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_type_and_key(out, ValueType::kString, entry, options.compress);
    store::IntText scratch;
    append_string(out, store::string_bytes(entry, scratch), options.compress);
  }

  ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_type_and_key(out, ValueType::kString, entry, options.compress);
    append_length(out, store::string_size(entry));
    return {};
  }

  void save_items(std::string& out, const ValueForm& /*form*/, store::WalkedItems items,
                  const WriteOptions& /*options*/) const override {
    for (const void* item : items) out += *static_cast<const std::string_view*>(item);
  }
};

}  // namespace

const Codec& string_codec() {
  static const StringCodec codec;
  return codec;
}

uint64_t string_footprint(std::string_view key, std::string_view value, bool expires) {
  if (value.size() > store::Entry::kMaxInlineString) return external_footprint(key, value.size(), expires);
  const std::optional<int64_t> number = store::parse_integer(value);
  return entry_footprint(key, number ? store::packed_integer_size(*number) : value.size(), expires);
}

Result<store::Entry*> StringPart::load(const Destination& to) {
  store::StringValue string(to.keyspace, to.key, to.begun);
  if (to.begun == nullptr) string.reserve(whole_size);
  string.append(bytes);
  return string.entry();
}

std::optional<uint64_t> StringPart::estimate_part(const Record& record) const {
  return record.last ? external_footprint(record.key, whole_size, record.expiry.has_value()) : 0;
}

}  // namespace guccho::rdb
