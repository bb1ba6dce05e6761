// Moves slots from a *source* primary to a *target*. docs/internals/slot-moves.md has the design.
//
// The runtime copies the keys. The target then offers a *claim*, which proposes the target as the slots' new owner. The
// source stores the claim and stops serving the slots. The claim is decided once a majority of the voters has stored
// it. Only then does any node change the slots' owner.
//
// States:    the source is idle, then sends the keys, and then stores the claim. The target goes
//            NoArrival -> Copying -> Offered. CLUSTER SETSLOT moves a slot key by key instead, without a vote.
// Messages:  Ask, Accepted and Refused decide a claim. The target asks for the outcome with Query, and a source without
//            a claim answers Idle. A primary tells its replicas of its moves, so that a successor can continue them.
// Saved:     the acceptor saves claims. The state file has the incoming move, and nodes.conf the SETSLOT moves.
// Waits:     each node that stores a claim asks the voters until a majority accepts it or half of them refuse it. The
//            target keeps its copy until it owns the slots, the source answers Idle, or a third node owns the slots.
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
  // True if the voters may still be deciding a move to or from this node. The node must then not change its config
  // epoch, because the move's claim is based on that epoch.
  bool has_open_claim() const;
  bool has_offered_claim() const { return std::holds_alternative<Offered>(target_); }
  bool is_arriving() const { return !std::holds_alternative<NoArrival>(target_); }
  bool is_importing_by_key(Slot slot) const { return open_.importing.contains(slot.value); }
  // True if the slot is moving to this node, whether key by key or as a whole.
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
  // Called when `claimant` has taken slots from this shard. Returns true if some of them left in a move with a vote.
  bool on_shard_lost_slots(const Node& claimant, const SlotSet& lost, bool follows_new_owner);
  void forget(const NodeId& peer);
  void on_demotion();
  void reset();
  void audit() const;

  // --- the source (source.cc) ---
  // True if a move between these nodes can use a vote. All voters and both shards must be new enough to support claims.
  bool can_confirm(const Node& from, const Node& to) const;
  // Returns an error if a vote on the claim would fail now. This only saves a futile vote: safety does not rely on it.
  Status check_voters(const bus::Claim& claim) const;
  Answer handle(const request::LeaveSlots& r);
  // Stores the claim and starts asking the voters. If this call returns no refusal, `request` gets its reply once the
  // voters have decided.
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
  // Called when `successor` has taken the last slot of `peer`. Key-by-key moves to or from `peer` then continue with
  // `successor` instead.
  void replace_peer(const NodeId& peer, const NodeId& successor);
  void tick();

  // --- moves key by key (by_key.cc) ---
  Answer handle(const request::SetSlotMigrating& r);
  Answer handle(const request::SetSlotImporting& r);
  Answer handle(const request::SetSlotStable& r);
  Answer handle(const request::SetSlotNode& r);
  bool imports_by_key(Slot slot) const { return open_.importing.contains(slot.value); }
  void on_slots_added(const SlotSet& slots);
  void on_slots_removed(const SlotSet& slots);

  // --- moves without a vote, when a node runs another server (unconfirmed.cc) ---
  Answer handle(const request::ReceiveSlots& r);
  Answer handle(const request::ClaimReceived& r);
  Answer handle(const request::GiveSlots& r);
  Answer handle(const request::KeepSlots& r);
  // Delays the reply until this node's replicas know which slots this node now owns.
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
  // The target's state after it has sent its claim to the source. From here on, the source and the voters can decide
  // the claim without asking the target again.
  struct Offered {
    Arrival arrival;
    uint64_t query_number = 0;
    Instant query_at{};
  };
  // What a replica knows of its primary's moves.
  struct MovesOfPrimary {
    OpenSlots open;
    SlotSet useless;                         // slots whose keys are an unfinished copy, or have moved away
    SlotSet taken;                           // slots that another shard has taken, perhaps without moving their keys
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
