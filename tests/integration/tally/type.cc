// A small value type that the product lacks, for test_new_type.py. A tally is one number in a block of its own.
// "TALLY key n" adds to it, and answers the sum.
#include <cstring>

#include "node/commands/context.h"
#include "node/commands/key_specs.h"
#include "node/commands/records.h"
#include "node/store/integer.h"
#include "node/store/keyspace.h"
#include "node/store/value_walk.h"
#include "node/types/definition.h"

namespace guccho::types {
namespace {

// Both numbers are free.
constexpr store::Type kTally{store::kMostTypes - 1};
constexpr uint8_t kTallyInRdb = 100;

// ---- the value ----

int64_t sum_of(const store::Entry& entry) {
  int64_t sum = 0;
  std::memcpy(&sum, entry.external().data, sizeof sum);
  return sum;
}

// A null `entry` makes the key.
store::Entry* set_sum(store::Keyspace& keyspace, const store::KeyRef& key, store::Entry* entry, int64_t sum) {
  keyspace.before_change(key);
  if (entry == nullptr) {
    const store::Keyspace::Charge charge(keyspace, key.slot);
    entry = keyspace.create(key, kTally, 0, sizeof(store::External));
    entry->set_external({keyspace.allocator().allocate(sizeof sum), sizeof sum, sizeof sum});
  }
  std::memcpy(entry->external().data, &sum, sizeof sum);
  return entry;
}

// ---- the command ----

void tally(commands::Context& c) {
  const std::optional<int64_t> more = store::parse_integer(c.arg(2));
  const store::KeyRef key = c.key(1);
  store::Entry* entry = c.find_for_write(key);
  if (entry != nullptr && entry->type() != kTally) return c.wrong_type();
  int64_t sum = entry != nullptr ? sum_of(*entry) : 0;
  if (!more || __builtin_add_overflow(sum, *more, &sum)) return c.not_an_integer();
  set_sum(c.data(), key, entry, sum);
  if (entry == nullptr) c.created(key.bytes);
  c.changed(key.bytes, config::kNotifyGeneric, "tally");
  c.reply.integer(sum);
}

constexpr commands::CommandSpec kRecords[] = {{
    .name = "tally",
    .handler = tally,
    .arity = 3,
    .flags = commands::kWrite | commands::kDenyOom | commands::kFast,
    .keys = commands::records::kModifyKey,
    .since = "1.0.0",
    .group = "tally",
}};
static_assert(commands::records::well_formed(kRecords));

// ---- RDB ----

class TallyImage final : public rdb::Image {
 public:
  explicit TallyImage(int64_t sum) : Image(kTally), sum_(sum) {}

  bool empty() const override { return false; }
  rdb::Sizes sizes() const override { return rdb::Sizes().add_element(std::to_string(sum_)); }
  void for_each_element(rdb::ElementSink& sink) const override { sink.give({std::to_string(sum_)}); }
  Result<store::Entry*> load(const rdb::Destination& to) override {
    return set_sum(to.keyspace, to.key, nullptr, sum_);
  }

 private:
  const int64_t sum_;
};

// Only a Structure and a long string are walked.
[[noreturn]] void never_walked() {
  std::abort();
}

class TallyCodec final : public rdb::Codec {
 public:
  std::span<const rdb::TypeInfo> forms() const override {
    static constexpr rdb::TypeInfo kForms[] = {{kTallyInRdb, "tally", rdb::Shape::kOneString}};
    return kForms;
  }
  Result<rdb::Value> decode(const rdb::TypeInfo&, rdb::ValueParts& parts) const override {
    const std::optional<int64_t> sum = store::parse_integer(parts.strings[0]);
    if (!sum) return fail("a tally that is no number");
    return std::make_unique<TallyImage>(*sum);
  }
  void save(std::string& out, const store::Entry& entry, const rdb::WriteOptions& options) const override {
    rdb::append_type_and_key(out, rdb::ValueType{kTallyInRdb}, entry, options.compress);
    rdb::append_string(out, std::to_string(sum_of(entry)), options.compress);
  }
  rdb::ValueForm save_head(std::string&, const store::Entry&, const rdb::WriteOptions&) const override {
    never_walked();
  }
  void save_items(std::string&, const rdb::ValueForm&, store::WalkedItems, const rdb::WriteOptions&) const override {
    never_walked();
  }
};

// ---- the definition ----

class TallyRecipe final : public Recipe {
 public:
  explicit TallyRecipe(Rebuilder& out) : Recipe(out, "TALLY") {}
  void add_item(const void*) override { never_walked(); }
};

class TallyType final : public Definition {
 public:
  store::Type id() const override { return kTally; }
  std::string_view name() const override { return "tally"; }
  store::Encoding encoding(const store::Entry&) const override { return store::Encoding::kRaw; }
  std::unique_ptr<store::ValueWalk> walk(uint64_t, Slot, const store::Entry&, store::SnapshotSink&,
                                         store::SlabAllocator&) const override {
    never_walked();
  }
  commands::Families records() const override { return {kRecords}; }
  const rdb::Codec& codec() const override { return codec_; }
  std::unique_ptr<Digest> digest(UnixMillis now) const override {
    return std::make_unique<Digest>(Digest::Order::kCounts, now);
  }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<TallyRecipe>(out); }
  Requests sample_requests() const override { return {{"TALLY", "", "0"}}; }

 private:
  TallyCodec codec_;
};

}  // namespace

const Definition& tally_type() {
  static const TallyType type;
  return type;
}

}  // namespace guccho::types
