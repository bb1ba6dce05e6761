// The streams of one chain, and its checkpoints on their way to a segment.
#pragma once

#include "operator/transfer/archive/checkpointer.h"
#include "operator/transfer/archive/log_stream.h"

namespace guccho::transfer {

// One thread at a time. After an error, the chain cannot go on.
class Timeline {
 public:
  // `last` is the chain's newest checkpoint. `firsts` has the offset of each stream's snapshot, as far as it is known.
  Timeline(const Moment& last, const Moment& firsts);

  // Links each stream whose primary the last survey has found. Returns the error of a link that had ended.
  Status relink(const Cluster& cluster, const Checkpointer& survey);
  void unlink();
  // The checkpoint then waits for its bytes. Its time is later than all before.
  Status add(const HeldShards& held);
  // Accepts the checkpoints whose bytes have arrived.
  Status advance();

  bool is_waiting() const { return !waiting_.empty(); }
  bool has_accepted() const { return !accepted_.empty(); }
  // False: the accepted checkpoints have the same data as the last draft.
  bool has_changes() const { return has_changes_; }
  // The time of the newest checkpoint that was accepted.
  UnixMillis newest() const { return newest_.times.back(); }
  Instant newest_taken() const { return newest_taken_; }
  // Takes the oldest accepted checkpoints, as many as a segment holds.
  SegmentDraft take_draft();

 private:
  struct Waiting {
    Moment moment;
    Instant taken;
  };

  Status follow_failover(StreamId id, const NodeReport& primary);
  bool has_arrived(const Waiting& checkpoint) const;
  bool has_same_data(const Moment& moment) const;
  void accept(const Moment& moment);
  uint64_t bytes_before(const Moment& moment) const;

  std::map<StreamId, LogStream> streams_;
  std::set<StreamId> ended_;  // they stay until their bytes are in a draft
  std::deque<Waiting> waiting_;
  std::deque<Moment> accepted_;
  Moment newest_;
  Instant newest_taken_{};
  bool has_changes_ = true;
  bool is_repeating_ = false;  // the newest checkpoint has the same data as the one before
};

}  // namespace guccho::transfer
