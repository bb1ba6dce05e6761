// Implements `acknowledge replica` and `auto`: voters elect only a replica that has every acknowledged write.
// docs/internals/in-sync-replicas.md has the design.
//
// A primary holds back each reply until its *awaited* replicas have the write. An awaited replica that also has all
// earlier writes is listed in the *in-sync set*, which the voters store. The primary stops waiting for a listed replica
// only when a set without that replica is *stored*: each majority of the voters includes one that has the set.
//
// States:    Off -> Gathering -> Proposed -> Open. In Gathering, a primary waits for its replicas to connect. In
//            Proposed, it has sent its first set to the voters. Open begins when that set is stored.
//            A slot owner acknowledges writes only in Off and Open. After an election or a restart it is in Gathering.
// Messages:  AskRoster asks a voter to store a set, and RosterStored confirms it. Replicas sync through the primary's
//            client port, so even a healthy replica falls behind if that port is closed. Before the primary drops a
//            running replica, it therefore sends health notes that ask peers to probe the port.
// Saved:     The acceptor saves each set.
// Waits:     Gathering waits up to 250 ms for running replicas, and with no limit for enough voters. A replica falls
//            behind when its link ends, or after a node timeout without progress. Replies then wait until a set
//            without that replica is stored. The runtime closes their connections if that takes too long.
// Invariant: Each replica that can be elected has every acknowledged write. With `appendfsync auto`, the primary's
//            disk has them too, unless such a replica runs on another machine.
#pragma once

#include <algorithm>
#include <optional>
#include <string_view>
#include <vector>

#include "node/cluster/acceptor/in_sync_sets.h"
#include "node/cluster/acceptor/round.h"
#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class InSyncReplicas : Context {
 public:
  using Context::Context;

  // --- the mode (mode.cc) ---
  // Called in each step, before any protocol's review.
  void review_mode();
  // True if this node keeps an in-sync set whenever it is a primary.
  bool is_required() const;
  // Returns why `acknowledge auto` means `primary` at present, or an empty text.
  std::string_view fallback() const;
  // True if an in-sync set may limit who replaces this shard's primary.
  bool binds_shard() const;

  // --- the primary (primary.cc) ---
  // True once this primary's first set is stored.
  bool is_open() const { return primary_.phase == Phase::kOpen; }
  // These two are about the replicas that some voter may have in a set of this primary's present term.
  std::vector<NodeId> electable_replicas() const;
  bool has_electable_replica() const { return std::ranges::any_of(primary_.awaited, &Awaited::was_listed); }
  // Returns the rule that tells the runtime which replicas each reply must wait for.
  const MemberRule& rule() const { return rule_; }
  // True if client replies are held back until the voters have stored a new in-sync set.
  bool waits_for_voters() const;
  // Called when this node loses slots to another node. The new owner may lack the writes whose replies still wait for
  // replicas here, so those replies must never be sent.
  void note_lost_slots();
  void on_reelection();
  // Called when a peer reports that its probe could connect to this primary's client port.
  void on_port_open();
  void review();
  void check() const;

  // --- storing a set at the voters (agreement.cc) ---
  // Returns true if this node's newest set is stored.
  bool is_confirmed() const;
  void on_request(const Node& sender);
  void on_stored(const Node& sender, const bus::Message& m);
  // Compares `told` with the sender's previous report, so it must be called before `told` is stored in `sender`.
  void on_generation(const Node& sender, const bus::GenerationInfo& told);
  void close_votes(const NodeId& candidate, CurrentEpoch epoch) { round_.close_votes(candidate, epoch); }

  // --- when replies wait for the disk (machines.cc) ---
  uint64_t sync_order() const { return sync_order_; }
  bool waits_for_sync() const { return sync_order_ != 0 && synced_order_ != sync_order_; }
  void on_event(const LogSynced& e) { synced_order_ = e.order; }

  // --- a voter that has lost its sets (lost_sets.cc) ---
  void restore(const PersistedData& stored) { has_lost_sets_ = stored.own.lost_sets; }
  void store(OwnState& state) const { state.lost_sets = has_lost_sets_; }
  void note_told_sets(const Node& sender) { has_told_sets_[sender].is_set = true; }
  bool knows_set_of(const Node& primary) const;
  void ask_for_lost_sets();

  // --- a replica's standing, according to the newest set that it knows (replica.cc) ---
  bool is_in_sync() const;
  // Returns true if this replica's primary has an in-sync set that does not list this replica.
  bool is_left_out() const;
  bus::Standing own_standing() const;
  // Returns the in-sync set entry for this node's primary, which this node sends with its request for votes.
  //
  // Suppose that this node wins and goes down at once, before it has proposed an in-sync set. It has acknowledged no
  // write yet, so the old primary still has every acknowledged write and should be electable. So the request carries a
  // *provisional* set that lists only the old primary. The voters use that set until this node proposes a real set.
  InSyncSet::Entry entry_of_primary() const;
  void ask_for_missed_set();
  // Returns the in-sync replicas to report, or nullopt if the shard has no set.
  std::optional<std::vector<NodeId>> shown_replicas() const;

 private:
  using Entries = std::vector<InSyncSet::Entry>;
  enum class Phase : uint8_t { kOff, kGathering, kProposed, kOpen };
  struct Awaited {
    InSyncSet::Entry entry;
    uint64_t since_version = 0;  // the first version of `rule_` that waits for this replica
    // The offset that the replica must reach before an in-sync set may list it. This is where the log ended when
    // replies began to wait for the replica. Up to this offset, a write may have been acknowledged before it reached
    // the replica.
    std::optional<ReplOffset> needs;
    ReplOffset received;
    Instant progress_at{};
    bool keeps_up = true;
    bool was_listed = false;
    bool has_all_writes() const { return needs && received >= *needs; }
  };
  struct Primary {
    Phase phase = Phase::kOff;
    std::vector<Awaited> awaited;
    std::vector<NodeId> confirmed;
    Instant serves_since{};
    Instant reviewed_at{};
    // The log's end offset is sampled every 100 ms, and these are the last two samples. A replica that has reached the
    // older sample has nearly caught up, so replies begin to wait for that replica.
    ReplOffset older_mark;
    ReplOffset newer_mark;
    Instant marked_at{};
    // The timers for the checks of this primary's client port and bus port, which precede dropping a running replica.
    std::optional<Instant> port_check_until;
    Instant query_at{};
  };

  const InSyncSet* own_set() const;
  void admit_replicas();
  Millis patience() const;
  void follow_progress(Awaited& replica, bool was_suspended);
  bool keep_gathering(const Entries& entries);
  bool drops_running_replica(const InSyncSet& set, const Entries& entries) const;
  bool check_own_port();
  bool check_voters_get_through();
  void update_set();
  void take_confirmation();
  void lead();
  void publish_rule();

  void propose(bool binds, Entries entries);
  void restart_round();
  Round& round_for(const InSyncSet& set);
  bool confirm(const Node& primary, const InSyncSet& set);
  void pursue();

  bool is_on_other_machine(const InSyncSet::Entry& replica) const;
  void review_sync_order();
  bool outlasts_power_cut(const Entries& entries) const;

  bool owes_sets(const Node& node) const;

  Primary primary_;
  MemberRule rule_;
  InSyncSet proposed_;
  Round round_{*this};
  bool is_round_won_ = false;

  std::string_view obstacle_;                 // why some member cannot take part in `acknowledge replica`
  std::optional<uint64_t> obstacle_version_;  // the version of the view for which `obstacle_` holds
  uint64_t sync_order_ = 0;
  uint64_t sync_orders_ = 0;  // so far
  uint64_t synced_order_ = 0;
  bool has_lost_sets_ = false;
  struct Flag {
    bool is_set = false;
  };
  PerNode<Flag> has_told_sets_;
};

}  // namespace guccho::cluster
