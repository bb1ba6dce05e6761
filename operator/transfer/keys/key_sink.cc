// Filtering and counting.
#include "operator/transfer/keys/key_sink.h"

#include <fmt/format.h>

#include "node/base/intake_mark.h"
#include "node/base/words.h"
#include "node/commands/dialects.h"
#include "node/commands/log_notes.h"
#include "node/types/string/codec.h"
#include "operator/transfer/client/connection.h"
#include "operator/transfer/client/topology.h"

namespace guccho::transfer {

KeySink::KeySink(const SlotSet& slots) : slots_(slots), has_all_slots_(slots == all_slots()) {}

Status KeySink::record(rdb::Record&& record) {
  const Slot slot = key_slot(record.key);
  all_keys_ += record.first ? 1 : 0;
  if (!wants(slot, record.key)) return {};
  keys_ += record.first ? 1 : 0;
  return take(slot, std::move(record));
}

Status KeySink::string_record(std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) {
  const Slot slot = key_slot(key);
  ++all_keys_;
  if (!wants(slot, key)) return {};
  ++keys_;
  return take_string(slot, key, value, expiry);
}

Status KeySink::take_string(Slot slot, std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) {
  return take(slot, {.key = std::string(key), .expiry = expiry, .value = std::string(value)});
}

Status KeySink::select(uint64_t database) {
  if (database > UINT16_MAX) return fail(fmt::format("there is no database {}", database));
  database_ = Database(static_cast<uint16_t>(database));
  return {};
}

Status KeySink::aux(std::string_view name, std::string_view value) {
  take_field(name, value);
  origin_ = origin_after_field(origin_, name, value);
  if (name == "repl-stream-db") stream_database_ = Database(static_cast<uint16_t>(number_in(value)));
  if (name == commands::kCatalogField) return take_indexes(value);
  if (name == commands::kWorkersField) source_workers_ = static_cast<uint16_t>(number_in(value));
  if (name == "aof-base") is_base_of_aof_ = value == "1";
  is_partial_ = name == kIntakeField && IntakeMark::read(value).is_partial();
  if (!is_partial_) return {};
  return fail("it is the snapshot of a shard that a restore or an import had not filled");
}

Status KeySink::module_data(const rdb::ModuleData& data) {
  if (data.key ? !wants(*data.key) : has_filter()) return {};
  if (ignores_search_indexes_ && data.has_search_indexes()) return {};
  if (module_selection_ != nullptr &&
      !(data.key && module_selection_->has_database(database_) && module_selection_->has_name(*data.key))) {
    return {};
  }
  if (!skips_modules_ && data.has_search_indexes()) {
    return fail(
        fmt::format("there are {}, which Guccho cannot read in this form. `guccho import` reads them from a "
                    "running server by FT._LIST and FT.INFO. Or add --skip-modules, and run FT.CREATE again",
                    data.description()));
  }
  if (!skips_modules_) {
    return module_refusal(data.key ? fmt::format("the key {} has the module type {}", quoted_key(*data.key), data.type)
                                   : "there is " + data.description());
  }
  ++(data.key ? skipped_.keys : skipped_.records);
  skipped_.add_name(data.type);
  return {};
}

void Need::add_feature(std::optional<store::Feature> feature) {
  json |= feature == store::Feature::kJson;
  field_expiry |= feature == store::Feature::kFieldExpiry;
  bloom |= feature == store::Feature::kBloomOrSuggestions;
  sketches |= feature == store::Feature::kSketches;
}

void Need::add_value(const rdb::Record& record, bool is_of_only_shard) {
  if (record.image() == nullptr) return;
  add_feature(record.image()->feature());
  if (is_of_only_shard && !split_rule) split_rule = find_split_rule(record);
}

void Need::add_command(Arguments command) {
  const std::optional<store::Feature> feature = commands::needed_feature(command);
  add_feature(feature);
  if (feature == store::Feature::kSketches && !split_rule) split_rule = find_split_rule(command);
}

Status Need::set_catalog(std::string_view encoded) {
  Result<search::CatalogPtr> decoded = search::Catalog::decode(encoded);
  if (!decoded) return std::unexpected(decoded.error());
  catalog = std::move(*decoded);
  json |= !catalog->contents().indexes.empty();
  return {};
}

void Need::raise_to(const Need& other) {
  largest_key = std::max(largest_key, other.largest_key);
  longest_argument = std::max(longest_argument, other.longest_argument);
  databases = std::max(databases, other.databases);
  json |= other.json;
  field_expiry |= other.field_expiry;
  bloom |= other.bloom;
  sketches |= other.sketches;
  if (!split_rule) split_rule = other.split_rule;
  if (other.catalog->stamp() > catalog->stamp()) catalog = other.catalog;
}

Census::Census(const SlotSet& slots, const std::optional<store::PackedLimits>& packing)
    : KeySink(slots), packing_(packing), by_slot_(1) {}

Status Census::take_indexes(std::string_view catalog) {
  return of_all_slots_.set_catalog(catalog);
}

Status Census::take(Slot slot, rdb::Record&& record) {
  const bool begins_key = record.first;
  of_all_slots_.add_value(record, has_all_slots() && !has_filter());
  const uint64_t longest = longest_argument(record);
  const Result<uint64_t> bytes = packing_ ? measure_footprint(std::move(record), *packing_)
                                          : (begins_key ? record.key.size() : 0) + record.sizes().least_stored;
  if (!bytes) return std::unexpected(bytes.error());
  count(slot, begins_key, *bytes, longest);
  return {};
}

Status Census::take_string(Slot slot, std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) {
  count(slot, true, rdb::string_footprint(key, value, expiry.has_value()), std::max(key.size(), value.size()));
  return {};
}

void Census::count(Slot slot, bool begins_key, uint64_t bytes, uint64_t longest) {
  const auto raise = [](uint32_t& most, uint64_t value) {
    most = static_cast<uint32_t>(std::clamp<uint64_t>(value, most, UINT32_MAX));
  };
  uint16_t& place = place_of_[slot.value];
  if (place == 0) {
    place = static_cast<uint16_t>(by_slot_.size());
    by_slot_.emplace_back();
  }
  OfSlot& own = by_slot_[place];
  if (std::exchange(own.table, database()) != database())
    own.bytes += table_footprint(std::exchange(own.keys_in_table, 0));
  if (begins_key) {
    ++own.keys;
    ++own.keys_in_table;
    key_bytes_ = 0;
  }
  own.bytes += bytes;
  key_bytes_ += bytes;
  raise(own.largest_key, key_bytes_);
  raise(own.longest_argument, longest);
  of_all_slots_.databases = std::max<uint64_t>(of_all_slots_.databases, database().value + 1U);
}

Need Census::need_of(const std::vector<const Census*>& counts, const SlotSet& slots) {
  Need need;
  std::optional<IndexFootprint> indexes;
  for (const Census* count : counts) {
    need.raise_to(count->of_all_slots_);
    if (count->indexes_) (indexes ? *indexes : indexes.emplace()) += *count->indexes_;
    slots.for_each([&](Slot slot) {
      const OfSlot& own = count->by_slot_[count->place_of_[slot.value]];
      need.keys += own.keys;
      need.bytes += own.bytes + table_footprint(own.keys_in_table);
      need.largest_key = std::max<uint64_t>(need.largest_key, own.largest_key);
      need.longest_argument = std::max<uint64_t>(need.longest_argument, own.longest_argument);
    });
  }
  if (indexes) need.bytes += indexes->bytes_in(slots);
  return need;
}

Status RdbInput::feed(std::string_view bytes) {
  const Result<size_t> taken = reader_.feed(bytes);
  if (!taken) return fail(fmt::format("{}: {}", name_, taken.error().text));
  if (*taken == bytes.size()) return {};
  return fail(fmt::format("{}: bytes follow the RDB's end at offset {}", name_, reader_.offset()));
}

Status RdbInput::finish() const {
  const Status ended = reader_.end_of_input();
  return ended ? ended : fail(fmt::format("{}: {}", name_, ended.error().text));
}

std::string quoted_key(std::string_view key) {
  constexpr size_t kLongest = 100;
  const std::string word = quote_word(key.substr(0, kLongest));
  return fmt::format("{1}{0}{1}{2}", word, word.starts_with('"') ? "" : "\"", key.size() > kLongest ? "..." : "");
}

}  // namespace guccho::transfer
