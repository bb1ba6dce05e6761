// Decides whether this node serves clients.
//
// States:    The node serves, or it is down for a DownReason. Independently, it is Present or Confirming.
//            A primary is Confirming after its process was suspended, since it may have been replaced meanwhile.
// Messages:  Each header says whether the sender serves. A Confirming primary pings the voters.
// Saved:     Nothing.
// Waits:     Before it serves, a primary waits to hear whether it was replaced. It waits 2 s after the process starts.
//            After a partition it waits time_for_news(): the node timeout, limited to between 0.5 and 5 s.
//            Confirming lasts until every possible majority includes a voter that has answered since the suspension.
//            If the suspension was long or a voter has a newer epoch, Confirming lasts at least time_for_news().
#pragma once

#include <algorithm>
#include <optional>
#include <string_view>
#include <variant>

#include "node/cluster/availability/ping_counter.h"
#include "node/cluster/availability/stall_meter.h"
#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Availability : Context {
 public:
  using Context::Context;

  // --- serving (availability.cc) ---
  bool is_serving() const { return down_reason_ == DownReason::kNone; }
  DownReason down_reason() const { return down_reason_; }
  // Returns the last time at which this process served slots.
  std::optional<Instant> served_until() const { return served_until_; }
  // True if this process began as a slot owner. The flag is cleared when this node becomes a replica, or when
  // wait_for_news() finds no other node in the node table.
  bool started_as_primary() const { return started_as_primary_; }
  // Returns why this shard cannot serve clients, for `shard_waits` in INFO. A short wait is not reported.
  std::optional<std::string_view> shard_wait() const { return shown_wait_; }
  void start() { started_as_primary_ = is_slot_owner(*self_); }
  // A primary normally waits after a partition to hear whether it was replaced. A node that was just elected need not.
  void on_promotion() { minority_at_.reset(); }
  void on_following() { started_as_primary_ = false; }
  void update();
  void review_shard_wait();

  // --- the return after a suspension (presence.cc) ---
  bool is_confirming_presence() const { return std::holds_alternative<Confirming>(presence_); }
  void note_ping(const Node& to) { peers_[to].pings.note_ping(); }
  void on_link_open(const Node& peer) { peers_[peer].pings.note_new_link(); }
  void on_pong(const Node& sender, const bus::Header& h);
  void on_event(const WasAbsent& e);
  void note_tick();
  void review_presence();

 private:
  struct Present {};
  struct Confirming {
    uint64_t number = 0;
    Instant since{};
    CurrentEpoch epoch_before;
    bool was_long = false;  // True if the suspension was long enough for the peers to replace this node.
  };
  struct Peer {
    PingCounter pings;
    CurrentEpoch answered_epoch;
  };

  DownReason judge();
  bool wait_for_news();
  std::optional<std::string_view> wait_of_primary() const;
  std::optional<std::string_view> wait_of_replica() const;
  Millis time_for_news() const { return std::clamp(config_.node_timeout, Millis(500), Millis(5000)); }
  void confirm_presence();

  DownReason down_reason_ = DownReason::kLoading;
  bool started_as_primary_ = false;
  std::optional<Instant> minority_at_;
  std::optional<Instant> served_until_;
  std::optional<Instant> waits_since_;
  std::optional<std::string_view> shown_wait_;

  std::variant<Present, Confirming> presence_;
  PerNode<Peer> peers_;
  StallMeter stalls_;
  CurrentEpoch epoch_at_last_tick_;  // the current epoch at the last tick before a suspension (see note_tick())
  std::optional<Instant> last_tick_;
};

}  // namespace guccho::cluster
