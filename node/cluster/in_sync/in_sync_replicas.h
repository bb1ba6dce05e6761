// Implements `acknowledge replica`: voters elect only a replica that has every acknowledged write.
// docs/internals/in-sync-replicas.md has the design.
//
// A primary's replies wait for its *awaited* replicas. It lists those that have all earlier writes in its *in-sync
// set*, which the voters store. It stops waiting for a listed replica only when a majority has stored a set without it.
//
// States:    Off -> Gathering -> Proposed -> Open. A slot owner acknowledges writes only in Off and in Open, which
//            begins when a majority has stored its first set. An election or a restart returns to Gathering.
// Messages:  AskRoster and RosterStored, whose ledgers carry the sets. Health notes ask the judges to probe a port.
// Saved:     the acceptor saves each set.
// Waits:     Gathering lasts at most 250 ms once a majority is reachable. A replica falls behind when its link ends, or
//            after a node timeout without progress. Replies then wait for a majority of the voters, with no limit.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "node/cluster/acceptor/in_sync_sets.h"
#include "node/cluster/acceptor/round.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class InSyncReplicas : Context {
 public:
  using Context::Context;

  // --- the primary (primary.cc) ---
  // The runtime holds replies back by this rule.
  const MemberRule& rule() const { return rule_; }
  // Returns true if replies wait for a majority to store a set.
  bool waits_for_voters() const;
  // Another node has taken slots of this one, so the waiting replies must never leave.
  void note_lost_slots();
  void on_reelection();
  // A judge has reached this primary's client port.
  void on_port_open();
  void review();
  void check() const;

  // --- storing a set at the voters (agreement.cc) ---
  // Returns true if a majority has stored this node's newest set.
  bool is_confirmed() const;
  void on_request(const Node& sender);
  void on_stored(const Node& sender, const bus::Message& m);
  // The sender's node still has its previous generation.
  void on_generation(const Node& sender, const bus::GenerationInfo& told);
  void close_votes(const NodeId& candidate, CurrentEpoch epoch) { round_.close_votes(candidate, epoch); }

  // --- a replica, by the newest set that it knows (replica.cc) ---
  bool is_in_sync() const;
  // Returns true if its primary has a set that lacks it.
  bool is_left_out() const;
  bus::Standing own_standing() const;
  // Returns the only member of this candidate's provisional set.
  InSyncSet::Entry entry_of_primary() const;
  void ask_for_missed_set();
  // Returns nullopt if the shard has no set.
  std::optional<std::vector<NodeId>> shown_replicas() const;
  // Refuses an administrator's order that could lose acknowledged writes.
  OrRefusal<void> check_order(std::string_view order, std::string_view way_out) const;

 private:
  using Entries = std::vector<InSyncSet::Entry>;
  enum class Phase : uint8_t { kOff, kGathering, kProposed, kOpen };
  struct Awaited {
    InSyncSet::Entry entry;
    uint64_t since_version = 0;       // the first version of the rule that waits for it
    std::optional<ReplOffset> needs;  // With this offset, it has each write that was acknowledged without it.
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
    // These are the log's end at two moments, 100 ms apart. A replica that has the older one is near enough to join.
    ReplOffset older_mark;
    ReplOffset newer_mark;
    Instant marked_at{};
    // These two are for the checks before a running replica is dropped.
    std::optional<Instant> port_check_until;
    Instant query_at{};
  };

  const InSyncSet* own_set() const;
  void admit_replicas();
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

  Primary primary_;
  MemberRule rule_;
  InSyncSet proposed_;
  Round round_{*this};
  bool is_round_won_ = false;
};

}  // namespace guccho::cluster
