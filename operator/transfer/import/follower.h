// Keeps some slots of the target equal to those of one primary of the source, also through that primary's failovers.
#pragma once

#include <deque>

#include "operator/transfer/import/refill.h"
#include "operator/transfer/import/stream_cursor.h"

namespace guccho::transfer {

class Follower {
 public:
  struct Standing {
    std::string primary;                          // its node ID
    SlotSet slots;                                // the follower gives up a slot that leaves its primary
    std::optional<Instant> as_of = std::nullopt;  // the target has all that the source had then
    bool has_scanned = false;                     // so it follows nothing
  };

  Follower(Cluster& source, const Cluster& target, Copy& copy, Attempt& attempt, Standing standing);

  // Returns when it has no slot left or has scanned, or after a stop. An error ends the attempt.
  Status run(const std::stop_token& stop);
  // Any thread.
  Standing standing() const;

 private:
  struct Goal {
    Instant asked;
    int64_t offset = 0;
  };

  // An error of the source leads to another call.
  Status follow(const std::stop_token& stop);
  Status find_primary(const std::stop_token& stop);
  Status connect_control(const std::stop_token& stop);
  Status open_feed();
  Status check_slots();
  Status check_offset();
  Result<SourceState> ask_state();
  Status copy_snapshot(Refill& refill, Inflow& inflow, const Position& position, const std::stop_token& stop);
  Status copy_by_scan(Refill& refill);
  Status read_indexes();
  Status copy_indexes();
  Status resume();
  Status follow_stream(Inflow& inflow);
  Status apply_commands(Inflow& inflow);
  Millis pause_after(const Error& error);
  void publish(std::optional<Instant> as_of);

  Cluster& source_;
  const Cluster& target_;
  Copy& copy_;
  Attempt& attempt_;
  std::optional<Feed> feed_;
  ListedNode primary_;
  std::optional<Connection> control_;  // to the primary
  std::vector<std::string> owners_;    // the node IDs of all primaries with slots
  SlotSet slots_;
  search::CatalogPtr foreign_catalog_;  // null: the source is Guccho, or does not tell its indexes
  std::vector<std::string> unreadable_indexes_;
  std::optional<StreamCursor> cursor_;  // while the stream is followed
  int full_syncs_ = 0;                  // since the link was last steady
  bool has_synced_fully_ = false;       // in this call of follow()
  std::deque<Goal> goals_;
  mutable std::mutex mutex_;
  Standing standing_;  // guarded by mutex_
};

}  // namespace guccho::transfer
