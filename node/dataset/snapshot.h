// All data of one moment as an RDB stream, which the workers make piece by piece while they serve. Nothing forks and
// nothing is copied in bulk: a write to a part that was not made yet puts the old value out first.
#pragma once

#include <atomic>
#include <bitset>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "node/base/wakeup.h"
#include "node/commands/dialects.h"
#include "node/dataset/host.h"
#include "node/dataset/pieces.h"
#include "node/rdb/writer.h"

namespace guccho::dataset {

// What the head of an RDB says about the data.
struct Summary {
  // Inside the exclusive section.
  static Summary of(Host& node);
  void note_features(const store::Keyspace& keyspace);
  bool uses(commands::Feature feature) const { return features[std::to_underlying(feature)]; }
  // Writes the head, with these fields behind the usual ones.
  void write(rdb::StreamWriter& writer, const rdb::AuxFields& more) const;

  std::string functions;
  uint64_t keys = 0;
  uint64_t expiring_keys = 0;
  uint64_t used_memory = 0;
  std::bitset<commands::kAllFeatures.size()> features = {};
  IntakeMark intake = {};
  std::string checkpoints = {};
  std::string index_catalog = {};
  uint16_t workers = 0;
  std::vector<std::string> transactions = {};
  timelines::TimelineHistory history = {};
};

// The fields by which a server that loads the RDB can continue replication.
rdb::AuxFields replication_fields(const std::string& id, int64_t offset);

class Snapshot {
 public:
  // Pieces that wait for the consumer. Above the first limit the workers pause the snapshot, not the writes. Only
  // writes that put old values out can reach the second, at which the snapshot fails. It also fails when
  // such values have filled the memory up to its ceiling.
  static size_t pause_bytes();
  static constexpr size_t kAbortBytes = size_t{1} << 30;

  // `at_cut` runs inside the exclusive section, at the snapshot's moment. `news` tells the consumer of the cut and of
  // pieces; it must live as long as the workers.
  Snapshot(rdb::WriteOptions options, std::function<void(const Summary&)> at_cut, Wakeup& news)
      : options_(options), at_cut_(std::move(at_cut)), news_(news) {}

  // Any thread. From its return on `at_cut` does not run. A consumer must call it however it ends.
  void cancel();
  bool is_cut() const { return is_cut_.load(std::memory_order_acquire); }
  uint64_t keys_done() const { return keys_done_.load(std::memory_order_relaxed); }

  // ---- after the cut ----

  const Summary& summary() const { return summary_; }
  // Writes pieces that wait, about half of pause_bytes() at most; `news` tells of more. True: the stream is finished.
  Result<bool> pump(rdb::StreamWriter& writer);

 private:
  friend class SnapshotQueue;
  class Walk;

  static void cut(Host& node, const std::shared_ptr<Snapshot>& snapshot);

  const rdb::WriteOptions options_;
  const std::function<void(const Summary&)> at_cut_;
  Wakeup& news_;
  Pieces pieces_{{pause_bytes(), kAbortBytes}};
  std::mutex cut_mutex_;
  std::atomic<bool> cancelled_{false};
  std::atomic<bool> is_cut_{false};
  std::atomic<uint64_t> keys_done_{0};
  Summary summary_;
  // The consumer's: pieces that it took and has not written, and how far it is in them.
  Pieces::Taken taken_;
  size_t next_piece_ = 0;
  size_t written_of_piece_ = 0;
  MemoryReservation taken_memory_{MemoryUse::kSnapshots};
};

// A keyspace has one walk at a time, so snapshots for replicas and for files take turns. A turn ends when the last
// worker has ended its walk, however that came about. Each consumer asks for one snapshot at a time. Any thread.
class SnapshotQueue {
 public:
  explicit SnapshotQueue(Host& node) : node_(node) {}

  void add(std::shared_ptr<Snapshot> snapshot);
  // A turn for another kind of walk, which lasts as long as the pointer. Null: it is a snapshot's turn.
  std::shared_ptr<void> try_turn();
  // No turn begins from now on.
  void close();

 private:
  void begin_next_turn();

  Host& node_;
  std::mutex mutex_;
  std::deque<std::shared_ptr<Snapshot>> waiting_;
  bool in_turn_ = false;
  bool closed_ = false;
};

}  // namespace guccho::dataset
