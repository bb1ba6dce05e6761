// Reads documents as a node's indexes would, and adds their memory to footprints.
#pragma once

#include <deque>

#include "node/indexer/extractor.h"
#include "node/indexer/prefix_tree.h"
#include "operator/transfer/client/connection.h"
#include "operator/transfer/keys/index_footprint.h"
#include "operator/transfer/keys/key_sink.h"

namespace guccho::transfer {

// The indexes that a target will have, and its workers.
struct IndexPlan {
  std::vector<std::shared_ptr<const search::Definition>> definitions;
  std::vector<PrimaryWorkers> primaries;
};

class IndexCounter final : public KeySink {
 public:
  IndexCounter(const SlotSet& slots, const IndexPlan& plan, std::vector<IndexFootprint*> footprints);
  Status function(std::string_view /*code*/) override { return {}; }

  // For the commands behind a snapshot. Each write to a hash or to a JSON root, and each RESTORE, counts as a new
  // document.
  Status add_command(Arguments command);

 private:
  struct Index {
    explicit Index(std::shared_ptr<const search::Definition> shared_definition);

    const std::shared_ptr<const search::Definition> definition;
    const uint64_t name_hash;
    indexer::Extractor extractor;
    search::FootprintMeter meter;
  };

  Status take(Slot slot, rdb::Record&& record) override;
  Status take_string(Slot /*slot*/, std::string_view /*key*/, std::string_view /*value*/,
                     std::optional<UnixMillis> /*expiry*/) override {
    return {};
  }
  bool is_covered(std::string_view key) const;
  void count_and_erase(Slot slot, std::string_view key);

  std::deque<Index> indexes_;
  indexer::PrefixTree<Index*> by_prefix_;
  const std::vector<IndexFootprint*> footprints_;
  store::Keyspace scratch_{0, kSlotCount};  // it has slot 0 only
  bool are_commands_in_first_database_ = true;
};

}  // namespace guccho::transfer
