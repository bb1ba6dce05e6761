// Moves slots from a *source* primary to a *target*. docs/internals/slot-moves.md has the design.
//
// The runtime copies the keys. The target then offers a *claim*, which proposes the target as the slots' new owner. The
// source stores the claim and stops serving the slots. The claim is decided once a majority of the voters has stored
// it. Only then does any node change the slots' owner.
//
// States:    the source is idle, then has leaving slots, and then holds its claim. The target goes
//            NoArrival -> Copying -> Offered. Slots that SETSLOT has opened move key by key, without a vote.
// Messages:  Ask, Accepted and Refused decide a claim. The source answers the target's Query with Idle if it has no
//            claim. A primary tells its replicas of its moves, so that a successor can continue them.
// Saved:     the acceptor saves claims. The state file has the target's arrival, and nodes.conf has the open slots.
// Waits:     each holder of a claim asks the voters until a majority accepts it or half of them refuse it. The target
//            keeps its copy until it owns the slots, the source is idle, or the slots have another owner.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/cluster/acceptor/round.h"
#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

class SlotMoves : Context {
 public:
  enum class Cause : uint8_t { kWholeMove, kMoveByKey, kUnexpected };

  using Context::Context;

  // --- the state, and calls from other protocols (slot_moves.cc) ---
  bool is_busy() const;
  // True if an undecided claim may name this node. The node must then keep its config epoch, on which the claim relies.
  bool has_open_claim() const;
  bool has_offered_claim() const { return std::holds_alternative<Offered>(target_); }
  bool is_arriving() const { return !std::holds_alternative<NoArrival>(target_); }
  bool is_importing_by_key(Slot slot) const { return open_.importing.contains(slot.value); }
  // Returns true if the slot moves to this node in any way.
  bool is_coming(Slot slot) const;
  // Returns the node to which this primary is moving whole slots, or a null ID if there is no such move.
  NodeId target_of_move() const;
  // Returns true if this node's shard has moved all its slots with their keys to the target.
  bool has_moved_shard_to(const Node& target) const;
  void describe(SlotTable& table) const;
  void print_open_slots(std::string& nodes_conf) const;
  void restore(const PersistedData& stored);
  void store(OwnState& state) const { state.arrival = arrival(); }
  void start();
  // Called just before the slot passes to `claimant`. Returns the kind of move that explains the change, if any.
  Cause on_new_owner(Slot slot, const Node& claimant);
  // Called when `claimant` has taken slots from this shard. Returns true if a slot claim covers some of the lost slots.
  bool on_shard_lost_slots(const Node& claimant, const SlotSet& lost, bool follows_new_owner);
  void forget(const NodeId& peer);
  void on_demotion();
  void reset();
  void audit() const;

  // --- the source (source.cc) ---
  // Returns false if a voter, or a node of the two shards, is too old to know claims.
  bool can_confirm(const Node& from, const Node& to) const;
  // Returns an error if the voters could not confirm the claim now. This check only avoids a round that would fail.
  Status check_voters(const bus::Claim& claim) const;
  Answer handle(const request::LeaveSlots& r);
  // Stores the claim and starts asking the voters. Unless the call is refused, `request` is answered when the outcome
  // is known.
  OrRefusal<void> begin_hand_over(RequestId request, const bus::Claim& claim);
  void on_arrival_query(const Node& sender, const bus::Claim& query);

  // --- the target (target.cc) ---
  Answer handle(const request::ExpectSlots& r);
  Answer handle(const request::OfferClaim& r);
  Answer handle(const request::EndArrival& r);
  // Called when a peer lists this node as the owner of the slots in `body`.
  void on_own_slots(const bus::UpdateBody& body);
  void on_source_idle(const Node& sender, const bus::Claim& answered);

  // --- the decision (claims.cc) ---
  void on_claim_request(const Node& sender, const bus::Claim& claim);
  void on_claim_answer(const Node& sender, const bus::Message& m);
  void close_votes(const NodeId& candidate, CurrentEpoch epoch);
  void review();

  // --- what replicas know (replicas.cc) ---
  void on_news(const Node& sender, const bus::ModuleBody& body);
  void on_event(const PrimaryOrder& e);
  void on_promotion();
  void on_detach() { of_primary_ = {}; }
  // Called when `successor` has taken the last slot of `peer`. Moves key by key then continue with `successor`.
  void replace_peer(const NodeId& peer, const NodeId& successor);
  void tick();

  // --- moves key by key (by_key.cc) ---
  Answer handle(const request::SetSlotMigrating& r);
  Answer handle(const request::SetSlotImporting& r);
  Answer handle(const request::SetSlotStable& r);
  Answer handle(const request::SetSlotNode& r);
  void on_slots_added(const SlotSet& slots);
  void on_slots_removed(const SlotSet& slots);

  // --- moves without a vote, when a node is too old to know claims (unconfirmed.cc) ---
  Answer handle(const request::ReceiveSlots& r);
  Answer handle(const request::ClaimReceived& r);
  Answer handle(const request::GiveSlots& r);
  Answer handle(const request::KeepSlots& r);
  // Delays the reply until this node's replicas know its new slots.
  void answer_when_known(RequestId request, std::string text);
  void note_replica_knows_slots(const Node& replica);

 private:
  using PeersBySlot = std::map<uint16_t, NodeId>;
  struct OpenSlots {
    PeersBySlot migrating;
    PeersBySlot importing;
  };
  struct WholeSlots {
    SlotSet slots;
    NodeId peer;
  };
  struct NoArrival {};
  struct Copying {
    Arrival arrival;
  };
  // The target has offered a claim. The source may have stored it, and the voters can then decide it without the
  // target.
  struct Offered {
    Arrival arrival;
    uint64_t query_number = 0;
    Instant query_at{};
  };
  // What a replica knows of its primary's moves.
  struct MovesOfPrimary {
    OpenSlots open;
    SlotSet useless;                         // These hold only an unfinished copy, or keys that have moved away.
    SlotSet taken;                           // Another shard has taken these slots, perhaps without a move.
    std::map<std::string, SlotSet> imports;  // the running imports of a Valkey primary, by name
  };
  struct DelayedReply {
    RequestId request;
    std::string text;
    Instant until{};
  };

  const Arrival& arrival() const;
  const bus::Claim* own_claim() const;
  void add_moving(const PeersBySlot& by_key, const WholeSlots& whole, bool is_source, bool in_doubt,
                  std::vector<SlotTable::Moving>& out) const;
  Answer publish_change();

  OrRefusal<const Node*> other_primary(const NodeId& id) const;
  OrRefusal<void> check_settled() const;
  Status check_hand_over(const bus::Claim& claim) const;
  void answer_hand_over(const bus::Claim& claim);

  OrRefusal<const Node*> prepare_import(const SlotSet& slots, const NodeId& from);
  SlotSet without_own(SlotSet slots) const;
  void end_arrival(const SlotSet& copies);
  void drop_copy();
  bus::Claim query() const;
  void ask_for_outcome(Offered& offer);
  const Node* later_owner(Slot slot) const;
  void review_arrival();

  Round& round_of(const bus::Claim& claim);
  bool has_ended(const bus::Claim& claim) const;
  void drop_claim(const bus::Claim& claim);
  void announce(const Round& round);
  void ask_voters(Round& round);
  void pursue(const bus::Claim& claim);
  bus::ClaimBody::Step judge(const bus::Claim& claim);

  static std::optional<MovesOfPrimary> parse_news(std::string_view text);
  void tell_replicas();
  void note_claim_of_primary(const bus::Claim& claim);

  OrRefusal<void> check_setslot(Slot slot) const;
  OrRefusal<const Node*> setslot_peer(Slot slot, const NodeId& id, std::string_view unknown) const;
  Answer publish_open_slots();
  void follow_if_emptied(const Node& new_owner);
  void send_delayed_replies();

  WholeSlots leaving_;
  std::optional<RequestId> hand_over_;
  std::variant<NoArrival, Copying, Offered> target_;
  std::vector<Round> rounds_;  // one for each claim that this node holds

  OpenSlots open_;
  std::vector<PersistedNode::Moving> with_unknown_peers_;  // read from nodes.conf, and kept until start() logs them

  MovesOfPrimary of_primary_;
  WholeSlots claim_of_primary_;
  Instant told_at_{};
  bool has_told_moves_ = false;

  WholeSlots receiving_;
  std::vector<DelayedReply> delayed_replies_;
  PerNode<bool> misses_our_slots_;
};

}  // namespace guccho::cluster
