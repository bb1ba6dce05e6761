// The replies to the newest forwarded writes of a shard, at its primary and at its replicas. After a link has broken,
// its router asks for them. So it learns which writes ran, and sends only the others again.
//
// A missing reply means "did not run" only where the replies are known to be complete. They are not after a restart
// (another *lineage*), before a replica's first summary, for replies that made room for newer ones, or when slots moved
// that the last summary does not know of: the write may have left with its slot, ahead of the replication stream.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/outcomes/record.h"

namespace guccho::outcomes {

struct Findings {
  static constexpr uint64_t kAll = INT64_MAX;
  struct Found {
    uint64_t number = 0;
    std::optional<std::string> reply;  // nothing: it ran, and its reply was not kept
  };
  uint64_t unknown_up_to = kAll;  // a request up to this number may have run although it is not found
  std::vector<Found> found = {};
};

class Outcomes {
 public:
  static constexpr size_t kChunkBytes = size_t{64} << 10;
  static constexpr size_t kMostClosedSessions = 2048;

  // `seed` makes this process's lineage, if it has to begin one.
  explicit Outcomes(uint64_t seed) : seed_(seed | 1U) {}

  // The oldest replies go when more bytes than these are held.
  void set_capacity(size_t bytes) { capacity_ = bytes; }
  size_t memory() const { return memory_; }
  uint64_t lineage() const { return lineage_; }

  // ---- at a primary ----
  // With each view. `slots` is a digest of the node's slots, and of those that arrive.
  void lead(uint64_t epoch, uint64_t slots);
  // Another node has taken slots by an election, which may have undone the writes of the kept replies.
  void drop_replies();
  // Returns the session's number within lineage().
  uint64_t open_session();
  // `unsettled`: requests up to this number may still run. 0: none.
  void close_session(uint64_t session, uint64_t unsettled);
  // Before the batch goes into the log.
  void add(std::string_view entries);
  // A replica has begun to read the log.
  void want_summary() { summary_due_ = lineage_ != 0; }
  bool is_summary_due() const { return summary_due_; }
  std::string take_summary();
  // The session is closed, or never was this process's.
  Findings find(uint64_t lineage, Request first) const;
  // A later primary has opened the session, so this node was replaced and does not know it yet.
  bool is_of_successor(uint64_t lineage, uint64_t session) const {
    return leads_ && lineage == lineage_ && session >= next_session_;
  }

  // ---- at a replica ----
  void follow() { leads_ = summary_due_ = reset_due_ = false; }
  void take_batch(const BatchRecord& record);
  void read_summary(std::string_view text);
  // The data was replaced.
  void forget() { begin_lineage(0); }

 private:
  struct Session {
    uint64_t highest = 0;
    uint64_t unknown_up_to = 0;
    bool open = false;
  };
  struct Chunk {
    std::string entries;
    std::vector<Request> highest;  // for each session in it
  };

  void begin_lineage(uint64_t lineage);
  // Null: nothing can be known of it.
  Session* session_of(uint64_t session);
  void note_highest(Chunk& chunk, Request request);
  void drop_oldest_chunk();
  void trim_sessions();

  uint64_t seed_;
  size_t capacity_ = size_t{8} << 20;
  uint64_t lineage_ = 0;  // 0: none
  std::map<uint64_t, Session> sessions_;
  uint64_t unlisted_below_ = UINT64_MAX;  // a session below it that is not in sessions_ may have had any outcomes
  std::deque<Chunk> chunks_;
  size_t memory_ = 0;
  uint64_t slots_ = 0;
  bool leads_ = false;
  uint64_t first_own_ = 1;  // of the sessions since this node became a primary
  uint64_t next_session_ = 1;
  uint64_t closings_ = 0;
  bool summary_due_ = false;
  bool reset_due_ = false;
};

}  // namespace guccho::outcomes
