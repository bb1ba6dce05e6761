// Reads, loads and writes sorted sets.
#include "node/types/zset/codec.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "node/base/real.h"
#include "node/rdb/elements.h"
#include "node/rdb/packed.h"
#include "node/types/zset/zset_loader.h"
#include "node/types/zset/zset_tree.h"
#include "node/types/zset/zset_value.h"

namespace guccho::rdb {
namespace {

void give_scored(ElementSink& sink, std::string_view member, double score) {
  RealText text;
  sink.give({print_real(score == 0 ? 0 : score, text), member});  // packed sets have no negative zero
}

class PackedZset final : public PackedImage {
 public:
  explicit PackedZset(std::string listpack) : PackedImage(store::Type::kZset, std::move(listpack)) {}

  void for_each_element(ElementSink& sink) const override {
    for_each_pair([&](std::string_view member, std::string_view score) {
      const std::optional<double> number = parse_real(score);
      number ? give_scored(sink, member, *number) : sink.give({score, member});
    });
  }
  Result<store::Entry*> load(const Destination& to) override {
    return store::adopt_packed_zset(to.keyspace, to.key, listpack_);
  }
};

class ScoredMembers final : public ListedImage<store::Type::kZset, ScoredList::value_type> {
 public:
  using ListedImage::ListedImage;

  Sizes sizes() const override {
    Sizes sum;
    for (const auto& scored : elements()) sum.add_element(scored.first, sizeof scored);
    return sum;
  }
  void for_each_element(ElementSink& sink) const override {
    for (const auto& [member, score] : elements()) give_scored(sink, member, score);
  }
  bool has_duplicates() const override { return repeats_a_name(elements(), &ScoredList::value_type::first); }
  Result<store::Entry*> load(const Destination& to) override {
    if (to.begun != nullptr || !to.last) return load_part(to);
    if (has_duplicates()) return fail("a sorted set with a member twice");
    std::vector<store::ScoredMember> members;
    members.reserve(elements().size());
    for (const auto& [member, score] : elements()) members.push_back({score, member});
    // Redis writes the greatest first.
    std::ranges::reverse(members);
    if (!std::ranges::is_sorted(members, std::less())) std::ranges::sort(members, std::less());
    return store::make_zset(to.keyspace, to.key, members);
  }

 private:
  Result<store::Entry*> load_part(const Destination& to) const {
    store::ZsetLoader zset(to.keyspace, to.key, to.begun);
    for (const auto& [member, score] : elements()) {
      if (!zset.add(score, member)) return fail("a sorted set with a member twice");
    }
    return to.last ? zset.finish() : zset.entry();
  }
};

// The elements of a ziplist: members and scores in turn, in the order of a sorted set, each member once.
std::optional<ScoredList> scored_of(std::optional<std::vector<std::string>> elements) {
  if (!elements || elements->size() % 2 != 0) return std::nullopt;
  ScoredList scored;
  std::vector<std::string_view> members;
  for (size_t i = 0; i < elements->size(); i += 2) {
    const std::optional<double> score = parse_real((*elements)[i + 1]);
    if (!score) return std::nullopt;
    members.push_back((*elements)[i]);
    if (i > 0 && !(store::ScoredMember{scored.back().second, members[i / 2 - 1]} <
                   store::ScoredMember{*score, members.back()})) {
      return std::nullopt;
    }
    scored.emplace_back((*elements)[i], *score);
  }
  if (repeats_a_name(members)) return std::nullopt;
  return scored;
}

void append_scored(std::string& out, const store::ScoredMember& each, bool compress) {
  append_string(out, each.member, compress);
  append_little_endian(out, std::bit_cast<uint64_t>(each.score));
}

class ZsetCodec final : public Codec {
 public:
  std::span<const TypeInfo> forms() const override {
    static constexpr TypeInfo kForms[] = {
        {3, "sorted set with text scores", Shape::kTextScored},
        {5, "sorted set", Shape::kScored},
        {12, "sorted set as ziplist", Shape::kOneString},
        {17, "sorted set as listpack", Shape::kOneString},
    };
    return kForms;
  }

  Result<Value> decode(const TypeInfo& form, ValueParts& parts) const override {
    switch (static_cast<ValueType>(form.type)) {
      case ValueType::kZsetListpack:
        if (!store::Listpack::valid(parts.strings[0], true) || !store::valid_packed_zset(parts.strings[0])) {
          return fail("a sorted set whose listpack is damaged");
        }
        return std::make_unique<PackedZset>(std::move(parts.strings[0]));
      case ValueType::kZsetZiplist: {
        std::optional<ScoredList> scored = scored_of(read_ziplist(parts.strings[0]));
        if (!scored) return fail(fmt::format("a {} that is damaged", form.name));
        return std::make_unique<ScoredMembers>(std::move(*scored));
      }
      default:
        return std::make_unique<ScoredMembers>(std::move(parts.scored));
    }
  }

  void save(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    const store::ZsetView zset(&entry);
    if (const auto listpack = zset.packed_bytes()) {
      append_type_and_key(out, ValueType::kZsetListpack, entry, options.compress);
      return append_string(out, *listpack, options.compress);
    }
    save_head(out, entry, options);
    // The greatest first, as Redis writes it, so that its reader inserts each at the head of its list.
    for (store::ZsetCursor at = zset.at(zset.size() - 1); at.valid(); at.previous()) {
      append_scored(out, at.get(), options.compress);
    }
  }

  ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_type_and_key(out, ValueType::kZset2, entry, options.compress);
    append_length(out, store::ZsetView(&entry).size());
    return {};
  }

  void save_items(std::string& out, const ValueForm& /*form*/, store::WalkedItems items,
                  const WriteOptions& options) const override {
    for (const void* item : items) {
      const auto& scored = *static_cast<const store::ScoredItem*>(item);
      append_scored(out, {scored.score(), scored.member()}, options.compress);
    }
  }
};

}  // namespace

const Codec& zset_codec() {
  static const ZsetCodec codec;
  return codec;
}

}  // namespace guccho::rdb
