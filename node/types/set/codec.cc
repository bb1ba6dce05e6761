// Reads, loads and writes sets.
#include "node/types/set/codec.h"

#include "node/rdb/elements.h"
#include "node/types/set/intset.h"
#include "node/types/set/set_table.h"
#include "node/types/set/set_value.h"

namespace guccho::rdb {
namespace {

class PackedSet final : public PackedImage {
 public:
  explicit PackedSet(std::string listpack) : PackedImage(store::Type::kSet, std::move(listpack)) {}

  void for_each_element(ElementSink& sink) const override { give_each(listpack_, sink); }
  Result<store::Entry*> load(const Destination& to) override {
    return store::adopt_packed_set(to.keyspace, to.key, listpack_);
  }
};

class IntegerSet final : public Image {
 public:
  explicit IntegerSet(std::string intset) : Image(store::Type::kSet), intset_(std::move(intset)) {}

  bool empty() const override { return store::Intset(intset_).count() == 0; }
  Sizes sizes() const override { return Sizes().add_bytes(intset_); }
  uint64_t most_stored() const override { return store::Intset(intset_).count() * kStoredPerElement; }
  void for_each_element(ElementSink& sink) const override {
    const store::Intset numbers(intset_);
    for (size_t i = 0; i < numbers.count(); ++i) sink.give({std::to_string(numbers.at(i))});
  }
  Result<store::Entry*> load(const Destination& to) override {
    return store::adopt_intset(to.keyspace, to.key, intset_);
  }

 private:
  const std::string intset_;
};

class SetMembers final : public ListedImage<store::Type::kSet, std::string> {
 public:
  using ListedImage::ListedImage;

  Sizes sizes() const override {
    Sizes sum;
    for (const std::string& member : elements()) sum.add_element(member);
    return sum;
  }
  void for_each_element(ElementSink& sink) const override {
    for (const std::string& member : elements()) sink.give({member});
  }
  bool has_duplicates() const override { return repeats_a_name(elements()); }
  Result<store::Entry*> load(const Destination& to) override {
    store::SetValue set(to.keyspace, to.key, to.begun);
    set.reserve(to.last ? elements().size() : to.elements);
    for (const std::string& member : elements()) {
      if (!set.add(member)) return fail("a set with a member twice");
    }
    return set.entry();
  }
};

class SetCodec final : public Codec {
 public:
  std::span<const TypeInfo> forms() const override {
    static constexpr TypeInfo kForms[] = {
        {2, "set", Shape::kStrings},
        {11, "set as intset", Shape::kOneString},
        {20, "set as listpack", Shape::kOneString},
    };
    return kForms;
  }

  Result<Value> decode(const TypeInfo& form, ValueParts& parts) const override {
    switch (static_cast<ValueType>(form.type)) {
      case ValueType::kSetIntset:
        if (!store::Intset::valid(parts.strings[0])) return fail("a set whose intset is damaged");
        return std::make_unique<IntegerSet>(std::move(parts.strings[0]));
      case ValueType::kSetListpack:
        if (!store::Listpack::valid(parts.strings[0])) return fail("a set whose listpack is damaged");
        if (!has_distinct_names(parts.strings[0], 1)) return fail("a set with a member twice");
        return std::make_unique<PackedSet>(std::move(parts.strings[0]));
      default:
        return std::make_unique<SetMembers>(std::move(parts.strings));
    }
  }

  // Version 10 packs only sets of integers. Other sets are written member by member.
  void save(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    const store::SetView set(&entry);
    if (const auto intset = set.intset()) {
      append_type_and_key(out, ValueType::kSetIntset, entry, options.compress);
      return append_string(out, *intset, options.compress);
    }
    save_head(out, entry, options);
    set.for_each([&](std::string_view member) { append_string(out, member, options.compress); });
  }

  ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_type_and_key(out, ValueType::kSet, entry, options.compress);
    append_length(out, store::SetView(&entry).size());
    return {};
  }

  void save_items(std::string& out, const ValueForm& /*form*/, store::WalkedItems items,
                  const WriteOptions& options) const override {
    for (const void* item : items) append_string(out, store::SetTable::text(item), options.compress);
  }
};

}  // namespace

const Codec& set_codec() {
  static const SetCodec codec;
  return codec;
}

}  // namespace guccho::rdb
