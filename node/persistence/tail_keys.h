// Writes the present values of the keys that a tail has changed as an RDB, and the names of those that it has deleted.
#pragma once

#include <functional>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "node/base/memory_reservation.h"
#include "node/commands/command.h"
#include "node/dataset/host.h"
#include "node/persistence/rdb_file.h"
#include "node/persistence/tail_reader.h"

namespace guccho::persistence {

// What a first pass over a tail finds out.
class TailSurvey final : public TailVisitor {
 public:
  explicit TailSurvey(std::function<void()> between) : between_(std::move(between)) {}

  void write(Database db, Arguments command) override;
  void clean_up(Slot slot) override { cleaned_slots.insert(slot); }
  Status pace() override;

  uint64_t commands = 0;
  bool has_flush = false;
  bool has_swap = false;  // of databases, which changes keys without naming them
  SlotSet cleaned_slots;

 private:
  const std::function<void()> between_;
};

// The data must not change while it works. It holds the exclusive section for one batch of keys at a time.
class TailKeys final : public TailVisitor {
 public:
  TailKeys(dataset::Host& node, const TailSurvey& survey, RdbFile& file, rdb::StreamWriter& writer,
           rdb::WriteOptions options, std::function<void()> between)
      : node_(node), survey_(survey), file_(file), writer_(writer), options_(options), between_(std::move(between)) {}

  void write(Database db, Arguments command) override;
  Status pace() override;
  // After an error: the node has no memory to remember so many keys.
  bool lacks_memory() const { return lacks_memory_; }

 private:
  void note(Database db, std::string_view key);
  void write_key(Database db, const std::string& key);

  dataset::Host& node_;
  const TailSurvey& survey_;
  RdbFile& file_;
  rdb::StreamWriter& writer_;
  const rdb::WriteOptions options_;
  const std::function<void()> between_;
  std::unordered_set<uint64_t> seen_;  // hashes of database and name
  MemoryReservation memory_{MemoryUse::kSnapshots};
  bool lacks_memory_ = false;
  std::vector<std::pair<Database, std::string>> batch_;
  std::vector<commands::KeyPosition> positions_;
  Database db_;  // of the stream
};

}  // namespace guccho::persistence
