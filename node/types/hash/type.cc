// The definition of hashes.
#include <map>

#include "node/store/element_walk.h"
#include "node/types/definition.h"
#include "node/types/hash/codec.h"
#include "node/types/hash/commands/handlers.h"
#include "node/types/hash/commands/hash_fields.h"
#include "node/types/hash/hash_table.h"
#include "node/types/hash/hash_value.h"

namespace guccho::types {
namespace {

class HashRecipe final : public Recipe {
 public:
  explicit HashRecipe(Rebuilder& out) : Recipe(out, "HSET") {}

  void add_item(const void* item) override {
    const auto& pair = *static_cast<const store::FieldPair*>(item);
    give({pair.field(), pair.value()}, pair.expiry());
  }
  void element(std::span<const std::string_view> words, int64_t expiry) override {
    if (expiry != store::HashValue::kNoExpiry) expiries_.emplace_back(words[0], expiry);
    if (out_.add_element("HSET", words)) send_expiries();
  }
  void finish() override { send_expiries(); }

 private:
  void send_expiries() {
    for (const auto& [field, expiry] : expiries_)
      out_.send({"HPEXPIREAT", out_.key(), std::to_string(expiry), "FIELDS", "1", field});
    expiries_.clear();
  }

  std::vector<std::pair<std::string, int64_t>> expiries_;  // of the fields in the open request
};

class HashExpiry final : public store::TimedFields {
 public:
  int64_t expiry_bound(const store::Entry& entry) const override { return store::field_expiry_bound(entry); }
  bool is_empty(const store::Entry& entry) const override { return store::hash_size(entry) == 0; }
  size_t expire(store::Keyspace& keyspace, const store::KeyRef& key, store::Entry* entry, UnixMillis now, size_t budget,
                const OnExpire& on_expire) const override {
    store::HashValue hash(keyspace, key, entry);
    return hash.expire(now, budget, [&](std::span<const std::string_view> fields) {
      on_expire(fields, fields.size() == hash.size());
    });
  }
};

class HashType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kHash; }
  std::string_view name() const override { return "hash"; }
  store::Encoding encoding(const store::Entry& entry) const override {
    using Repr = store::Entry::HashRepr;
    switch (static_cast<Repr>(entry.repr())) {
      case Repr::kPacked:
        return store::Encoding::kListpack;
      case Repr::kPackedTimed:
      case Repr::kTriples:
        return store::Encoding::kListpackEx;
      default:
        return store::Encoding::kHashtable;
    }
  }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& /*alloc*/) const override {
    return std::make_unique<store::ElementWalk>(id, slot, entry, sink);
  }
  commands::Families records() const override { return {commands::records::hash()}; }
  const rdb::Codec& codec() const override { return rdb::hash_codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override {
    return std::make_unique<Digest>(Digest::Order::kIgnored, now);
  }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<HashRecipe>(out); }
  Requests sample_requests() const override {
    return {{"HSET", "", "", ""}, {"HPEXPIREAT", "", "1", "FIELDS", "1", ""}};
  }
  const store::TimedFields* timed_fields() const override { return &expiry_; }

  // Redis and Valkey each have their own payload for a hash with fields that expire, and one log serves both.
  void rebuild_small(const store::Entry& entry, Rebuilder& out) const override {
    if (!entry.has_timed_fields()) return Definition::rebuild_small(entry, out);
    Recipe& fields = out.begin_key(entry.key(), id());
    store::for_each_timed_field(entry, [&](std::string_view field, std::string_view value, int64_t expiry) {
      fields.give({field, value}, expiry);
    });
    out.end_key(entry.expiry());
  }

  // The expiries follow a plain payload, for the same reason.
  void replicate_restored(commands::Context& c, std::span<std::string_view> request,
                          const store::Entry& entry) const override {
    if (!entry.has_timed_fields()) return Definition::replicate_restored(c, request, entry);
    rdb::TimedFieldList fields;
    store::for_each_timed_field(entry, [&](std::string_view field, std::string_view value, int64_t expiry) {
      fields.push_back({std::string(field), std::string(value), expiry});
    });
    const std::string payload = rdb::dump_without_expiries(fields);
    request[3] = payload;
    c.replicate_as(request);
    std::map<int64_t, std::vector<std::string_view>> by_expiry;
    for (const rdb::TimedField& each : fields) {
      if (each.expiry != store::HashValue::kNoExpiry) by_expiry[each.expiry].push_back(each.field);
    }
    for (const auto& [expiry, names] : by_expiry)
      replicate_fields(c, {"HPEXPIREAT", c.arg(1), std::to_string(expiry)}, names);
  }

 private:
  HashExpiry expiry_;
};

}  // namespace

const Definition& hash_type() {
  static const HashType type;
  return type;
}

}  // namespace guccho::types
