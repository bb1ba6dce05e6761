// Reads, loads and writes hashes.
#include "node/types/hash/codec.h"

#include <fmt/format.h>

#include "node/rdb/dump.h"
#include "node/rdb/elements.h"
#include "node/rdb/packed.h"
#include "node/types/hash/hash_table.h"
#include "node/types/hash/hash_value.h"

namespace guccho::rdb {
namespace {

class PackedHash final : public PackedImage {
 public:
  explicit PackedHash(std::string listpack) : PackedImage(store::Type::kHash, std::move(listpack)) {}

  void for_each_element(ElementSink& sink) const override {
    for_each_pair([&](std::string_view field, std::string_view value) { sink.give({field, value}); });
  }
  Result<store::Entry*> load(const Destination& to) override {
    return store::adopt_packed_hash(to.keyspace, to.key, listpack_);
  }
};

class HashFields final : public ListedImage<store::Type::kHash, TimedField> {
 public:
  using ListedImage::ListedImage;

  Sizes sizes() const override {
    Sizes sum;
    for (const TimedField& each : elements()) sum.add_element(each.field, sizeof each).add_element(each.value, 0);
    return sum;
  }
  void for_each_element(ElementSink& sink) const override {
    for (const TimedField& each : elements()) sink.give({each.field, each.value}, each.expiry);
  }
  bool has_duplicates() const override { return repeats_a_name(elements(), &TimedField::field); }
  std::optional<store::Feature> feature() const override {
    const auto expires = [](const TimedField& each) { return each.expiry != store::HashValue::kNoExpiry; };
    return std::ranges::any_of(elements(), expires) ? std::optional(store::Feature::kFieldExpiry) : std::nullopt;
  }
  Result<store::Entry*> load(const Destination& to) override {
    store::HashValue hash(to.keyspace, to.key, to.begun);
    hash.reserve(to.last ? elements().size() : to.elements);
    for (const auto& [field, value, expiry] : elements()) {
      const bool timed = expiry != store::HashValue::kNoExpiry;
      const store::Ttl ttl = timed ? store::Ttl::at(UnixMillis(Millis(expiry))) : store::Ttl::clear();
      if (!hash.set(field, value, ttl)) return fail("a hash with a field twice");
    }
    return hash.entry();
  }
};

// `strings` has fields and values in turn. Nullopt stands for a damaged pack.
Result<Value> hash_of(const TypeInfo& form, std::optional<std::vector<std::string>> strings) {
  if (!strings) return fail(fmt::format("a {} that is damaged", form.name));
  if (strings->size() % 2 != 0) return fail("a hash with a field that has no value");
  TimedFieldList fields;
  fields.reserve(strings->size() / 2);
  for (auto at = strings->begin(); at != strings->end(); at += 2)
    fields.push_back({std::move(at[0]), std::move(at[1])});
  return std::make_unique<HashFields>(std::move(fields));
}

// The listpack has field, value and expiry in turn.
Result<Value> timed_hash_of(const std::string& listpack) {
  if (!store::Listpack::valid(listpack)) return fail("a hash whose listpack is damaged");
  const store::Listpack pack(listpack);
  if (pack.count() % 3 != 0) return fail("a hash with a field that has no value or no expiry");
  TimedFieldList fields;
  fields.reserve(pack.count() / 3);
  store::IntText scratch;
  for (size_t at = pack.first(); at != store::Listpack::kEnd;) {
    TimedField field;
    field.field = pack.get(at).text(scratch);
    at = pack.next(at);
    field.value = pack.get(at).text(scratch);
    at = pack.next(at);
    const auto expiry = pack.get(at).integer;
    if (!expiry || *expiry < 0 || *expiry > store::kMaxFieldExpiry) {
      return fail("a hash with an expiry that cannot be right");
    }
    field.expiry = *expiry;
    at = pack.next(at);
    fields.push_back(std::move(field));
  }
  return std::make_unique<HashFields>(std::move(fields));
}

void append_valkey_expiry(std::string& out, int64_t field_expiry) {
  append_little_endian<int64_t>(out, field_expiry == store::HashValue::kNoExpiry ? -1 : field_expiry);
}

void append_field(std::string& out, const ValueForm& form, std::string_view field, std::string_view value,
                  int64_t expiry, const WriteOptions& options) {
  if (form.earliest_expiry && options.flavor == Flavor::kRedis) {
    append_length(
        out, expiry == store::HashValue::kNoExpiry ? 0 : static_cast<uint64_t>(expiry - *form.earliest_expiry) + 1);
  }
  append_string(out, field, options.compress);
  append_string(out, value, options.compress);
  if (form.earliest_expiry && options.flavor == Flavor::kValkey) append_valkey_expiry(out, expiry);
}

std::string dump_fields(const TimedFieldList& fields, ValueType type, int version) {
  std::string payload(1, static_cast<char>(type));
  append_length(payload, fields.size());
  for (const auto& [field, value, expiry] : fields) {
    append_string(payload, field, true);
    append_string(payload, value, true);
    if (type == ValueType::kHashTimedValkey) append_valkey_expiry(payload, expiry);
  }
  append_footer(payload, version);
  return payload;
}

class HashCodec final : public Codec {
 public:
  std::span<const TypeInfo> forms() const override {
    static constexpr TypeInfo kForms[] = {
        {4, "hash", Shape::kPairs},
        {9, "hash as zipmap", Shape::kOneString},
        {13, "hash as ziplist", Shape::kOneString},
        {16, "hash as listpack", Shape::kOneString},
        {24, "hash with field expiry", Shape::kTimedPairs},
        {25, "hash with field expiry as listpack", Shape::kTimedString},
        {.type = 22, .name = "hash with field expiry", .shape = Shape::kTriples, .of_valkey = true},
    };
    return kForms;
  }

  Result<Value> decode(const TypeInfo& form, ValueParts& parts) const override {
    switch (static_cast<ValueType>(form.type)) {
      case ValueType::kHashListpack:
        if (!store::Listpack::valid(parts.strings[0], true)) return fail("a hash whose listpack is damaged");
        if (!has_distinct_names(parts.strings[0], 2)) return fail("a hash with a field twice");
        return std::make_unique<PackedHash>(std::move(parts.strings[0]));
      case ValueType::kHashZiplist:
        return hash_of(form, read_ziplist(parts.strings[0]));
      case ValueType::kHashZipmap:
        return hash_of(form, read_zipmap(parts.strings[0]));
      case ValueType::kHashTimedListpack:
        return timed_hash_of(parts.strings[0]);
      default:
        return std::make_unique<HashFields>(std::move(parts.timed));
    }
  }

  void save(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    if (const auto pairs = store::packed_hash_bytes(entry)) {
      append_type_and_key(out, ValueType::kHashListpack, entry, options.compress);
      return append_string(out, *pairs, options.compress);
    }
    if (const auto triples = store::timed_hash_bytes(entry); triples && options.flavor == Flavor::kRedis) {
      append_type_and_key(out, ValueType::kHashTimedListpack, entry, options.compress);
      append_little_endian(out, store::field_expiry_bound(entry));
      return append_string(out, *triples, options.compress);
    }
    const ValueForm form = save_head(out, entry, options);
    store::for_each_timed_field(entry, [&](std::string_view field, std::string_view value, int64_t expiry) {
      append_field(out, form, field, value, expiry, options);
    });
  }

  ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    ValueForm form;
    ValueType type = ValueType::kHash;
    if (entry.has_timed_fields()) {
      form.earliest_expiry = store::field_expiry_bound(entry);
      type = options.flavor == Flavor::kValkey ? ValueType::kHashTimedValkey : ValueType::kHashTimed;
    }
    append_type_and_key(out, type, entry, options.compress);
    if (type == ValueType::kHashTimed) append_little_endian(out, *form.earliest_expiry);
    append_length(out, store::hash_size(entry));
    return form;
  }

  void save_items(std::string& out, const ValueForm& form, store::WalkedItems items,
                  const WriteOptions& options) const override {
    for (const void* item : items) {
      const auto& pair = *static_cast<const store::FieldPair*>(item);
      append_field(out, form, pair.field(), pair.value(), pair.expiry(), options);
    }
  }
};

}  // namespace

const Codec& hash_codec() {
  static const HashCodec codec;
  return codec;
}

std::string dump_without_expiries(const TimedFieldList& fields) {
  return dump_fields(fields, ValueType::kHash, kWrittenVersion);
}

std::string payload_for_valkey(const std::string& payload) {
  if (!is_newer(payload)) return payload;
  const Result<Record> record = restore(payload);
  const auto* hash = record ? dynamic_cast<const HashFields*>(record->image()) : nullptr;
  return hash != nullptr ? dump_fields(hash->elements(), ValueType::kHashTimedValkey, kValkeyFormatVersion) : payload;
}

}  // namespace guccho::rdb
