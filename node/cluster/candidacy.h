// The election that this replica runs, or waits to run. The rules are in election.cc.
#pragma once

#include <optional>
#include <set>
#include <utility>

#include "node/base/time.h"
#include "node/bus/message.h"

namespace guccho::cluster {

class Candidacy {
 public:
  // The facts under which the votes were asked for.
  struct Request {
    CurrentEpoch epoch;
    ConfigEpoch primary_epoch;
    bus::Standing standing;
  };

  bool is_scheduled() const { return attempt_.start.has_value(); }
  // The time at which the scheduled attempt begins or began.
  Instant start() const { return *attempt_.start; }
  // The number of siblings that go first.
  uint32_t rank() const { return attempt_.rank; }
  bool has_asked() const { return attempt_.asked_at.has_value(); }
  Instant asked_at() const { return *attempt_.asked_at; }
  CurrentEpoch epoch() const { return attempt_.request.epoch; }
  ConfigEpoch primary_epoch() const { return attempt_.request.primary_epoch; }
  const bus::Standing& standing() const { return attempt_.request.standing; }
  const std::set<NodeId>& votes() const { return attempt_.votes; }

  // Gives up the present attempt and its votes.
  void schedule(Instant start, uint32_t rank) { attempt_ = {.start = start, .rank = rank}; }
  void ask(Instant now, const Request& request) {
    attempt_.request = request;
    attempt_.votes.clear();
    note_asked(now);
  }
  void note_asked(Instant now) { attempt_.asked_at = now; }
  void add_vote(const NodeId& voter) { attempt_.votes.insert(voter); }
  void cancel() {
    attempt_ = {};
    logged_obstacle_ = nullptr;
  }

  // The replica does not stand for a while, so that a claim can be decided.
  void withdraw(Instant until) {
    cancel();
    withdrawn_until_ = until;
  }
  bool is_withdrawn(Instant now) const { return now < withdrawn_until_; }
  // Returns false if the log has just told of this obstacle.
  bool note_obstacle(const char* obstacle) { return std::exchange(logged_obstacle_, obstacle) != obstacle; }

 private:
  struct Attempt {
    std::optional<Instant> start;
    uint32_t rank = 0;
    std::optional<Instant> asked_at;
    Request request;
    std::set<NodeId> votes;
  };

  Attempt attempt_;
  Instant withdrawn_until_{};
  const char* logged_obstacle_ = nullptr;
};

}  // namespace guccho::cluster
