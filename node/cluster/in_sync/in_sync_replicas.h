// Implements `acknowledge replica`: voters elect only a replica that has every acknowledged write.
// docs/internals/in-sync-replicas.md has the design.
//
// A primary holds back each reply until its *awaited* replicas have the write. An awaited replica that also has all
// earlier writes is listed in the *in-sync set*, which the voters store. The primary stops waiting for a listed replica
// only when a majority has stored a set without that replica.
//
// States:    Off -> Gathering -> Proposed -> Open. In Gathering, a primary waits for its replicas to connect. In
//            Proposed, it has sent its first set to the voters. Open begins when a majority has stored that set.
//            A slot owner acknowledges writes only in Off and Open. After an election or a restart it is in Gathering.
// Messages:  AskRoster asks a voter to store a set, and RosterStored confirms it. Replicas sync through the primary's
//            client port, so even a healthy replica falls behind if that port is closed. Before the primary drops a
//            running replica, it therefore sends health notes that ask peers to probe the port.
// Saved:     The acceptor saves each set.
// Waits:     Gathering waits up to 250 ms for running replicas, and with no limit for a reachable majority.
//            A replica falls behind when its link ends, or after a node timeout without progress. Replies then wait,
//            with no limit, until a majority has stored a set without that replica.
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
  // Returns the rule that tells the runtime which replicas each reply must wait for.
  const MemberRule& rule() const { return rule_; }
  // True if client replies are held back until a majority of the voters has stored a new in-sync set.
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
  // Returns true if a majority has stored this node's newest set.
  bool is_confirmed() const;
  void on_request(const Node& sender);
  void on_stored(const Node& sender, const bus::Message& m);
  // Compares `told` with the sender's previous report, so it must be called before `told` is stored in `sender`.
  void on_generation(const Node& sender, const bus::GenerationInfo& told);
  void close_votes(const NodeId& candidate, CurrentEpoch epoch) { round_.close_votes(candidate, epoch); }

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
  // Refuses an administrator's order that could lose acknowledged writes.
  OrRefusal<void> check_order(std::string_view order, std::string_view way_out) const;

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
