// One copy of a shard's data: its keys, the log since its last snapshot, and its timeline history.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "node/timelines/history_text.h"
#include "tests/sim/keyed/key_set.h"

namespace guccho::sim {

// The true origin of a copy. It begins with a node that has no data, and a sync passes it on. No node reads it.
using Lineage = Strong<struct LineageTag, uint64_t>;

// A record without keys is a PING.
struct LogRecord {
  KeySet added = {};
  KeySet removed = {};
  std::optional<timelines::EpochRecord> epoch = {};
  ReplOffset end = {};
};

class DataCopy {
 public:
  using Record = std::shared_ptr<const LogRecord>;

  DataCopy() = default;
  static DataCopy of_new_data(timelines::TimelineName name);

  const KeySet& keys() const { return keys_; }
  const timelines::TimelineHistory& history() const { return history_; }
  Lineage lineage() const { return lineage_; }
  ReplOffset end() const { return history_.end; }

  // Gives the record its offset.
  void write(LogRecord record);
  void apply(const Record& record);
  std::span<const Record> records_after(ReplOffset offset) const;

  bool has_log_from(ReplOffset offset) const { return offset >= first_history_.end; }

  // The same keys with an empty log, as a full sync or a load gives them.
  DataCopy snapshot() const;
  // Keeps the records up to the offset, which is within the log.
  DataCopy ending_at(ReplOffset offset) const;
  // Whether PSYNC would let the replica go on: by the last two replication IDs, and by the backlog.
  bool can_continue(const DataCopy& replica) const;

  void branch(timelines::TimelineName name) { history_.branch(name, end()); }
  void set_history(timelines::TimelineHistory history) { history_ = std::move(history); }

 private:
  Lineage lineage_;
  KeySet first_keys_;
  timelines::TimelineHistory first_history_;
  std::vector<Record> log_;
  KeySet keys_;
  timelines::TimelineHistory history_;
};

}  // namespace guccho::sim
