// Receives one shard's log into temporary files, on a thread of its own. So the node never waits for the store.
#pragma once

#include <deque>
#include <mutex>
#include <thread>

#include "operator/transfer/archive/chain_writer.h"
#include "operator/transfer/client/cluster.h"
#include "operator/transfer/keys/sync.h"

namespace guccho::transfer {

// One thread calls all its functions.
class LogStream {
 public:
  struct Standing {
    Position end;                // of the received bytes; a negative offset: its snapshot is not whole yet
    int64_t first = 0;           // no checkpoint can lie before this offset
    Instant cut_by{};            // a new stream's snapshot was cut no later
    uint64_t waiting_bytes = 0;  // in its files
    bool is_linked = false;
    Status link = {};      // the error that ended the last link
    bool is_lost = false;  // that error is final
  };

  // The chain has the stream from `first` to `stored`. A negative offset begins a new stream with a snapshot.
  LogStream(StreamId id, int64_t first, const Position& stored);

  Standing standing() const;
  // `primary` has the stream's history.
  void link_to(const Cluster& cluster, const ListedNode& primary);
  void unlink() { thread_ = {}; }
  // After a failover: the stream goes on under another history, which shares it up to `fork`.
  void branch(const std::string& history, int64_t fork);
  // The primary has this offset, so a link that stays silent is dead.
  void expect(int64_t offset) { expected_ = offset; }
  bool has_write_from(int64_t offset) const;
  // As many as hand_over() would give.
  uint64_t bytes_before(int64_t offset) const;
  // Gives the draft all bytes before `offset` that no earlier draft has.
  void hand_over(int64_t offset, SegmentDraft& draft);

 private:
  struct Chunk {
    int64_t begin = 0;
    int64_t end = 0;
    std::shared_ptr<Spool> file = std::make_shared<Spool>();
    bool is_closed = false;
  };

  Status follow(Connection& link);
  Status receive_snapshot(Connection& link, const Position& position);
  Status receive_log(Connection& link);
  Status keep(std::string_view bytes);
  Status lose(const Status& status);

  const StreamId id_;
  std::atomic<int64_t> expected_{0};
  mutable std::mutex mutex_;  // guards all down to the thread
  Standing standing_;
  int64_t handed_over_;
  std::shared_ptr<Spool> snapshot_;
  std::deque<Chunk> chunks_;
  LogScanner scanner_;
  std::jthread thread_;
};

}  // namespace guccho::transfer
