// Takes the keys of some slots out of an RDB stream. A snapshot also has copies of slots that its node does not own.
#pragma once

#include <functional>

#include "node/rdb/reader.h"
#include "node/search/catalog/catalog.h"
#include "node/slots/slots.h"
#include "operator/transfer/keys/footprint.h"
#include "operator/transfer/keys/index_footprint.h"
#include "operator/transfer/keys/log_origin.h"
#include "operator/transfer/keys/modules.h"
#include "operator/transfer/keys/selection.h"
#include "operator/transfer/keys/split_rule.h"

namespace guccho::transfer {

class KeySink : public rdb::RecordSink {
 public:
  explicit KeySink(const SlotSet& slots);

  Status record(rdb::Record&& record) final;
  Status string_record(std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) final;
  Status select(uint64_t database) final;
  // Refuses the snapshot of a shard that a restore or an import had not filled.
  Status aux(std::string_view name, std::string_view value) final;
  Status module_data(const rdb::ModuleData& data) final;

  // The sink then gets only the keys that pass.
  void set_filter(std::function<bool(Database, std::string_view key)> filter) { filter_ = std::move(filter); }
  bool has_filter() const { return filter_ != nullptr; }
  // In the selected database.
  bool wants(std::string_view key) const { return wants(key_slot(key), key); }
  bool takes_exactly(const SlotSet& slots) const { return !filter_ && slots == slots_; }
  // For its reader.
  virtual rdb::ValueTap* tap() { return nullptr; }
  // A scan needs further requests for the compaction rules of a time series.
  virtual bool needs_series_links() const { return true; }

  // Otherwise the data of a module is an error.
  void skip_modules(bool skips) { skips_modules_ = skips; }
  // The caller has the definitions from elsewhere, so their records are neither an error nor counted.
  void ignore_search_indexes(bool ignores) { ignores_search_indexes_ = ignores; }
  // The same for all data of modules but the keys of this selection, which must outlive the sink.
  void ignore_modules_outside(const Selection* selection) { module_selection_ = selection; }
  const SkippedModules& skipped() const { return skipped_; }

  // Keys that have begun, in the slots and in all.
  uint64_t keys() const { return keys_; }
  uint64_t all_keys() const { return all_keys_; }
  bool is_of_partial_shard() const { return is_partial_; }
  bool is_base_of_aof() const { return is_base_of_aof_; }
  LogOrigin origin() const { return origin_; }
  // The database that the stream behind the snapshot begins in.
  Database stream_database() const { return stream_database_; }
  // Of the node that wrote the snapshot. 0: it does not say.
  uint16_t source_workers() const { return source_workers_; }

 protected:
  virtual void take_field(std::string_view /*name*/, std::string_view /*value*/) {}
  virtual Status take_indexes(std::string_view /*catalog*/) { return {}; }
  virtual Status take(Slot slot, rdb::Record&& record) = 0;
  virtual Status take_string(Slot slot, std::string_view key, std::string_view value, std::optional<UnixMillis> expiry);
  Database database() const { return database_; }
  bool has_all_slots() const { return has_all_slots_; }

 private:
  bool wants(Slot slot, std::string_view key) const {
    return slots_.contains(slot) && (!filter_ || filter_(database_, key));
  }

  const SlotSet slots_;
  const bool has_all_slots_;
  std::function<bool(Database, std::string_view)> filter_;
  Database database_;
  Database stream_database_;
  uint16_t source_workers_ = 0;
  bool is_partial_ = false;
  bool is_base_of_aof_ = false;
  LogOrigin origin_ = LogOrigin::kUnknown;
  bool skips_modules_ = false;
  bool ignores_search_indexes_ = false;
  const Selection* module_selection_ = nullptr;
  SkippedModules skipped_;
  uint64_t keys_ = 0;
  uint64_t all_keys_ = 0;
};

// What the keys of some slots ask of their primary.
struct Need {
  uint64_t keys = 0;
  uint64_t bytes = 0;  // of memory
  uint64_t largest_key = 0;
  uint64_t longest_argument = 0;
  uint64_t databases = 0;
  bool json = false;  // documents or indexes
  bool field_expiry = false;
  bool bloom = false;  // or suggestions
  bool sketches = false;
  std::optional<SplitRule> split_rule;  // the first one
  search::CatalogPtr catalog = search::Catalog::empty();

  // Adds the feature of a value, and its rule if the value is from a shard with all slots. In one of several shards,
  // a rule over two slots has stopped already, which must not prevent the restore of a backup.
  void add_value(const rdb::Record& record, bool is_of_only_shard);
  // Adds the feature and the rule of a logged command.
  void add_command(Arguments command);
  // It replaces the earlier one of the same shard. Fails for one that this release cannot read.
  Status set_catalog(std::string_view encoded);
  // All but the keys and their bytes. Of the shards' catalogs, the newest counts.
  void raise_to(const Need& other);

 private:
  void add_feature(std::optional<store::Feature> feature);
};

// Keeps no key, only the needs of all.
class Census : public KeySink {
 public:
  // Without `packing` it is faster, and knows only a lower bound of a collection's memory.
  explicit Census(const SlotSet& slots, const std::optional<store::PackedLimits>& packing = std::nullopt);
  Status function(std::string_view /*code*/) override { return {}; }

  static Need need_of(const std::vector<const Census*>& counts, const SlotSet& slots);
  const search::CatalogPtr& catalog() const { return of_all_slots_.catalog; }
  void set_indexes(std::shared_ptr<const IndexFootprint> indexes) { indexes_ = std::move(indexes); }
  uint64_t keys_in(Slot slot) const { return by_slot_[place_of_[slot.value]].keys; }

 protected:
  Status take_indexes(std::string_view catalog) override;
  Status take(Slot slot, rdb::Record&& record) override;
  Status take_string(Slot slot, std::string_view key, std::string_view value,
                     std::optional<UnixMillis> expiry) override;

 private:
  struct OfSlot {
    uint64_t bytes = 0;
    uint64_t keys = 0;
    uint32_t largest_key = 0;
    uint32_t longest_argument = 0;
    // Each database has a table for the slot. `bytes` has those of the earlier ones.
    uint32_t keys_in_table = 0;
    Database table = {};
  };
  void count(Slot slot, bool begins_key, uint64_t bytes, uint64_t longest);

  std::optional<store::PackedLimits> packing_;
  Need of_all_slots_;
  std::shared_ptr<const IndexFootprint> indexes_;  // null: they are not counted
  // A file of one shard has few of the slots. All slots without keys share place 0.
  std::vector<uint16_t> place_of_ = std::vector<uint16_t>(kSlotCount);
  std::vector<OfSlot> by_slot_;
  uint64_t key_bytes_ = 0;  // of the last key so far
};

// One whole RDB stream, in pieces. Its own errors begin with `name`.
class RdbInput {
 public:
  RdbInput(std::string name, KeySink& sink, uint64_t size = UINT64_MAX)
      : name_(std::move(name)), reader_(sink, rdb::Parts{.stream_bytes = size}) {
    reader_.set_tap(sink.tap());
  }
  Status feed(std::string_view bytes);
  Status finish() const;

 private:
  const std::string name_;
  rdb::Reader reader_;
};

// A key's name for a message: quoted, printable and short.
std::string quoted_key(std::string_view key);

}  // namespace guccho::transfer
