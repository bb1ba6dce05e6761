// The election that this replica runs, or waits to run. The rules are in election.cc and election_timing.cc.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>

#include "node/cluster/context.h"
#include "node/cluster/files/state_files.h"

namespace guccho::cluster {

class Candidacy : Context {
 public:
  // The facts under which the votes were asked for.
  struct Request {
    CurrentEpoch epoch;
    ConfigEpoch primary_epoch;
    bus::Standing standing;
    bus::Roster::Entry predecessor;
  };

  using Context::Context;

  // An election waits for four files in turn: the candidate's, two of each voter, and the winner's.
  Millis disk_time() const { return 4 * files_->disk_delay(); }
  // For how long the votes of an attempt count. It doubles with each timeout, so an election ends on slow disks too.
  Millis deadline() const {
    return std::max({config_.node_timeout * 2, kShortestDeadline, 2 * disk_time()}) *
           (1 << std::min(timeouts_, kMostDeadlineDoublings));
  }
  // This replica has asked for votes, and may still win by them.
  bool awaits_votes() const { return has_asked() && now() - start() <= deadline(); }
  // The voters keep their votes for this node open while its heartbeats say so.
  bool stands() const { return awaits_votes() || stands_again_; }
  void set_stands_again(bool stands) { stands_again_ = stands; }

  bool is_scheduled() const { return attempt_.start.has_value(); }
  // The time at which the scheduled attempt begins or began.
  Instant start() const { return std::max(*attempt_.start, attempt_.turn); }
  // The number of siblings that go first.
  uint32_t rank() const { return attempt_.rank; }
  // The number of failed shards that go first.
  uint32_t shards_ahead() const { return attempt_.shards_ahead; }
  bool has_asked() const { return attempt_.asked_at.has_value(); }
  Instant asked_at() const { return *attempt_.asked_at; }
  CurrentEpoch epoch() const { return attempt_.request.epoch; }
  ConfigEpoch primary_epoch() const { return attempt_.request.primary_epoch; }
  const bus::Standing& standing() const { return attempt_.request.standing; }
  const bus::Roster::Entry& predecessor() const { return attempt_.request.predecessor; }
  // These two count attempts since the last cancel().
  uint32_t failures() const { return failures_; }
  uint32_t timeouts() const { return timeouts_; }

  // Gives up the present attempt and its votes.
  void schedule(Instant start, uint32_t rank) { attempt_ = {.start = start, .rank = rank}; }
  void postpone(Micros delay, uint32_t rank) {
    *attempt_.start += delay;
    attempt_.turn += delay;
    attempt_.rank = rank;
  }
  void queue_behind(uint32_t shards, Instant turn) {
    attempt_.shards_ahead = shards;
    attempt_.turn = turn;
  }
  void ask(Instant at, const Request& request) {
    attempt_.request = request;
    note_asked(at);
  }
  void note_asked(Instant at) { attempt_.asked_at = at; }
  void fail(bool timed_out) {
    attempt_ = {};
    ++failures_;
    timeouts_ += timed_out ? 1 : 0;
  }
  void cancel() {
    failures_ = timeouts_ = 0;
    attempt_ = {};
    logged_obstacle_ = nullptr;
  }

  // The replica does not stand for a while, so that a claim can be decided.
  void withdraw(Instant until) {
    cancel();
    withdrawn_until_ = until;
  }
  bool is_withdrawn(Instant at) const { return at < withdrawn_until_; }
  // Returns "Name: explanation", or null.
  const char* last_obstacle() const { return logged_obstacle_; }
  // Returns false if the log has just told of this obstacle.
  bool note_obstacle(const char* obstacle) { return std::exchange(logged_obstacle_, obstacle) != obstacle; }

 private:
  struct Attempt {
    std::optional<Instant> start;
    uint32_t rank = 0;
    uint32_t shards_ahead = 0;
    Instant turn = Instant::min();
    std::optional<Instant> asked_at;
    Request request;
  };

  static constexpr Millis kShortestDeadline{2000};
  static constexpr uint32_t kMostDeadlineDoublings = 3;

  Attempt attempt_;
  bool stands_again_ = false;  // as a primary (reelection.cc)
  uint32_t failures_ = 0;
  uint32_t timeouts_ = 0;
  Instant withdrawn_until_{};
  const char* logged_obstacle_ = nullptr;
};

}  // namespace guccho::cluster
