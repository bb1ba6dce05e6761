// A full sync in progress on a primary: a snapshot, sent to every replica that waited at its cut. Replicas that cannot
// take a stream that ends with a mark are sent the same bytes from a spool file when all are there and counted.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "node/dataset/snapshot.h"
#include "node/files/spool.h"

namespace guccho::replication {

class Host;
class ReplicaFeed;

// The function libraries alone as an RDB file, with its length in front. Any thread.
std::string transfer_of_functions(Host& node);

class FullSync {
 public:

  // Asks for a snapshot. `news` tells of its cut and of its pieces.
  FullSync(Host& node, Wakeup& news, rdb::Flavor flavor);
  ~FullSync();

  // Replication thread: the position of the log that the snapshot corresponds to; -1 before the cut.
  int64_t offset() const { return offset_.load(std::memory_order_acquire); }
  // The cut happened: answers the replicas and begins the stream.
  void begin(std::vector<ReplicaFeed*> feeds, const std::string& replication_id);
  // After the cut: hashes have fields that expire.
  bool uses(commands::Feature feature) const { return snapshot_->summary().uses(feature); }
  // After the cut: whether a replica that reads this form can load the snapshot.
  bool suits(rdb::Flavor flavor) const { return flavor == flavor_ || !uses(commands::Feature::kFieldExpiry); }
  bool begun() const { return begun_; }

  enum class Progress : uint8_t { kMore, kDone, kFailed };
  // Sends what there is. kDone: everything was handed to the feeds; those that need the length now send spool().
  Progress pump();
  void forget(ReplicaFeed* feed);
  const std::shared_ptr<files::Spool>& spool() const { return spool_; }
  const std::vector<ReplicaFeed*>& feeds() const { return feeds_; }

 private:
  void fail_spool(const std::string& why);

  class Fanout;

  Host& node_;
  const rdb::Flavor flavor_;
  std::shared_ptr<dataset::Snapshot> snapshot_;
  std::atomic<int64_t> offset_{-1};
  std::vector<ReplicaFeed*> feeds_;
  std::unique_ptr<Fanout> fanout_;
  std::unique_ptr<rdb::StreamWriter> writer_;
  std::shared_ptr<files::Spool> spool_;  // for feeds that need the length first; null without any
  uint64_t spool_told_ = 0;              // its size when the log last told of it
  std::string mark_;
  bool begun_ = false;
};

}  // namespace guccho::replication
