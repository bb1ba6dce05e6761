// Keeps some slots of the target equal to those of one primary of the source, also through that primary's failovers.
#pragma once

#include <deque>

#include "operator/transfer/import/copy.h"
#include "operator/transfer/import/inflow.h"
#include "operator/transfer/import/replay.h"
#include "operator/transfer/keys/sync.h"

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
  Result<Member> find_primary(const std::stop_token& stop);
  Status connect_control(const std::stop_token& stop);
  Status check_slots();
  Status check_offset();
  Status fill(const Copy::Offer& offer, const std::function<Status(KeySink&)>& read);
  Status copy_snapshot(Inflow& inflow, const std::stop_token& stop);
  Status copy_by_scan();
  Status follow_stream(Inflow& inflow);
  Status apply_commands(Inflow& inflow);
  Status fail_at_target(const Status& status);
  void publish(std::optional<Instant> as_of);

  Cluster& source_;
  Copy& copy_;
  Attempt& attempt_;
  Feed feed_;
  Replay replay_{feed_};
  Member primary_;
  std::optional<Connection> control_;   // to the primary
  std::vector<std::string> histories_;  // the primary's own, and the one before it
  SlotSet slots_;
  Position applied_;
  std::deque<Goal> goals_;
  mutable std::mutex mutex_;
  Standing standing_;  // guarded by mutex_
};

}  // namespace guccho::transfer
