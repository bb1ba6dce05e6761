// Decides whether a primary that has restarted may serve its data. docs/internals/recovery.md has the design.
//
// States:    A primary that lacks some of its data starts in AwaitingTakeover, and serves nothing. It stays there until
//            a replica is elected, or until it gives up and reports a loss.
//            A primary with complete files starts in AskingReplicas, and serves nothing either. If a replica has more
//            writes, the primary goes to AwaitingTakeover. Otherwise it goes to HearingLateReplicas, and serves.
//            All other nodes are Settled.
// Messages:  Each replica's heartbeats describe its copy. The primary's heartbeats name the replica that should take
//            over. That replica stands for a forced election, in which voters vote although the primary is up.
// Saved:     Nothing. The `LocalCopy` class saves that the data was lost, so the primary waits again after a restart.
// Waits:     AskingReplicas lasts up to a node timeout, or longer while a live replica loads or is about to answer.
//            AwaitingTakeover ends after ten node timeouts, or after one if the copy is outdated and no replica is
//            known. An administrator can always end the wait by accepting the loss. The wait has no limit if:
//            - An in-sync replica may have the data, or no majority has confirmed the in-sync set.
//            - The copy is outdated, and a node of the shard is silent or cannot be asked.
//            - The primary has no usable files, and a Guccho replica may have the data.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Recovery : Context {
 public:
  using Context::Context;

  bool is_awaiting_takeover() const { return std::holds_alternative<AwaitingTakeover>(state_); }
  bool is_asking_replicas() const { return std::holds_alternative<AskingReplicas>(state_); }
  // Returns true if this node is a primary that has loaded its data and has decided to serve it.
  bool has_settled_data() const;
  bool has_outdated_complete_files() const;
  void describe(bus::GenerationInfo& info) const;

  // --- a primary without all of its data (takeover.cc) ---
  void on_loaded(const DatasetLoaded& e);
  void tick();
  void on_generation(const Node& sender);
  // Called on a replica for each heartbeat from its primary. The heartbeat can ask the replica to take over.
  void on_generation_of_primary();
  Answer handle(const request::AcceptLoss&);
  void on_demotion(const Node& new_primary);
  void reset() { state_ = Settled{}; }
  void check() const;

  // --- files that may come from an old snapshot of the volume (old_files.cc) ---
  void review();
  // Called when a peer lists this replica as a slot owner, in an epoch that this node does not remember.
  void resume_forgotten_role(const bus::UpdateBody& told);
  // Called when a peer lists this primary with a later epoch than this node remembers.
  void resume_forgotten_slots(const bus::UpdateBody& told);

 private:
  struct Settled {};
  struct CompleteFiles {
    TimelineHistory history;
    Instant since{};
  };
  struct AskingReplicas : CompleteFiles {};
  struct HearingLateReplicas : CompleteFiles {};
  // The primary's own files, which may lack its last writes.
  struct OlderCopy {
    TimelineHistory history;
    ReplOffset offset;
    bool is_of_earlier_generation = false;
    bool looked_complete = false;
  };
  struct AwaitingTakeover {
    std::optional<OlderCopy> files;
    Instant since{};
    std::optional<Instant> first_holder_at;
    NodeId candidate;  // null until a replica is asked
    Instant asked_at{};
    bool has_no_in_sync_replica = false;
  };
  // What this primary knows about the nodes that may hold its lost data.
  struct Holders {
    const Node* best = nullptr;
    bool some_silent = false;
    bool silent_in_shard = false;
    // True if a replica has not reported yet but is not suspected of failure, so its report will probably come soon.
    bool silent_replica_is_up = false;
    // True if a replica may have the data, but cannot take over yet: it is unreachable or still loading, for example.
    bool some_unavailable = false;
    bool forbids_timeout = false;
    // True if some replica's data is unrelated to the shard's data: the two began on different timelines.
    bool some_foreign = false;
  };

  // holders.cc
  bool is_of_this_shard(const NodeId& source) const;
  bool was_in_this_shard(const Node& node) const;
  bool holds_lost_data(const Node& replica) const;
  bool is_better(const Node& replica, const Node* best) const;
  bool holds_more_than(const Node& replica, const OlderCopy& files) const;
  Holders find_holders(const AwaitingTakeover& wait) const;

  bool wait_for_in_sync_replicas(AwaitingTakeover& wait);
  void ask_best_holder(AwaitingTakeover& wait, const Holders& holders);
  void ask_to_take_over(AwaitingTakeover& wait, const Node& candidate);
  void serve_own_data(std::string why, bool is_loss_accepted);

  CompleteFiles* complete_files();
  void set_asking(bool is_asking);
  bool continues_files(const Node& replica, const TimelineHistory& files) const;
  bool beats_files(const Node& replica, const TimelineHistory& files) const;
  bool owes_answer(const Node& replica, Instant deadline) const;
  void report_late_answer(const Node& replica, const TimelineHistory& files);
  void await_better_copy(TimelineHistory files);

  std::variant<Settled, AskingReplicas, HearingLateReplicas, AwaitingTakeover> state_;
};

}  // namespace guccho::cluster
