// What clients and the admin service ask for: CLUSTER subcommands that change something. Checks, texts and effects are
// redis-server 7.0's.
#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

using Kind = Refusal::Kind;

Answer unknown_node(const NodeId& id) {
  return refuse(Kind::kUnknownNode, fmt::format("ERR Unknown node {}", id.view()));
}

Answer ok(Core& c) {
  c.must_save();
  return "OK";
}

Answer handle(Core& c, const request::Meet& r) {
  if (r.bus_port == 0 && r.port > 55535) {
    return refuse(Kind::kInvalidAddress, fmt::format("ERR Invalid node address specified: {}:{}", r.ip, r.port));
  }
  const uint16_t bus_port = r.bus_port != 0 ? r.bus_port : static_cast<uint16_t>(r.port + 10000);
  if (const auto s = start_handshake(c, r.ip, r.port, bus_port, r.expected); !s) return std::unexpected(s.error());
  return "OK";
}

Answer handle(Core& c, const request::Forget& r) {
  Node* n = c.find(r.node);
  // Gossip may be faster than the tool that tells all nodes in turn.
  if (n == nullptr && c.nodes.is_banned(r.node)) return "OK";
  if (n == nullptr) return unknown_node(r.node);
  if (n == c.self) return refuse(Kind::kNamesSelf, "ERR I tried hard but I can't forget myself...");
  if (c.self->is_replica() && c.self->primary == n) return refuse(Kind::kPeerInUse, "ERR Can't forget my master!");
  if (is_vote_needed(c, *n)) {
    return refuse(
        Kind::kVoteNeeded,
        "ERR The voter list cannot be changed without this node's vote: forget those that are gone first, or try "
        "again when the others answer");
  }
  c.nodes.ban(r.node, kForgetBan);
  send_farewell(c, *n);
  c.remove_node(*n);
  report_lost_voters(c);
  return ok(c);
}

Answer handle(Core& c, const request::AddSlots& r) {
  std::optional<Slot> busy;
  r.slots.for_each([&](Slot s) {
    if (!busy && c.slots.owner(s) != nullptr) busy = s;
  });
  if (busy) return refuse(Kind::kWrongOwner, fmt::format("ERR Slot {} is already busy", busy->value));
  r.slots.for_each([&](Slot s) {
    c.moves.importing.erase(s.value);
    c.slots.assign(s, *c.self);
  });
  return ok(c);
}

Answer handle(Core& c, const request::DelSlots& r) {
  std::optional<Slot> free;
  r.slots.for_each([&](Slot s) {
    if (!free && c.slots.owner(s) == nullptr) free = s;
  });
  if (free) return refuse(Kind::kWrongOwner, fmt::format("ERR Slot {} is already unassigned", free->value));
  r.slots.for_each([&](Slot s) {
    c.moves.migrating.erase(s.value);
    c.slots.unassign(s);
  });
  return ok(c);
}

Answer handle(Core& c, const request::FlushSlots&) {
  if (!c.non_empty.empty()) return refuse(Kind::kNotEmpty, "ERR DB must be empty to perform CLUSTER FLUSHSLOTS.");
  c.slots.unassign_all(*c.self);
  c.moves.migrating.clear();
  return ok(c);
}

// A node as clients may name it: until a handshake has ended, nobody knows whose name it is.
Node* find_named(Core& c, const NodeId& id) {
  Node* n = c.find(id);
  return n != nullptr && n->in_handshake() ? nullptr : n;
}

// Whether SETSLOT may touch the slot: not while it moves as a whole.
OrRefusal<void> setslot_may(const Core& c, Slot slot) {
  if (c.self->is_replica()) return refuse(Kind::kWrongRole, "ERR Please use SETSLOT only with masters.");
  const bus::Claim* claim = claim_about(c, c.self->id);
  if (c.moves.leaving.slots.contains(slot) || c.moves.receiving.slots.contains(slot) ||
      c.own.arrival.slots.contains(slot) || (claim != nullptr && SlotSet::of(claim->moved).contains(slot))) {
    return refuse(Kind::kSlotMoving,
                  fmt::format("ERR Slot {} is being moved by this node: try again when that has ended", slot.value));
  }
  return {};
}

// The node that a SETSLOT names.
OrRefusal<Node*> setslot_target(Core& c, Slot slot, const NodeId& id, const char* unknown) {
  if (const auto s = setslot_may(c, slot); !s) return std::unexpected(s.error());
  Node* n = find_named(c, id);
  if (n == nullptr) return refuse(Kind::kUnknownNode, fmt::format("ERR {} {}", unknown, id.view()));
  if (n->is_replica()) return refuse(Kind::kPeerIsReplica, "ERR Target node is not a master");
  return n;
}

// A slot was opened for a move key by key, or closed. Our replicas hear of it before the answer; should this process
// end, it is they who must know. The disk has time: a process that comes back has none of the keys.
Answer opened(Core& c) {
  c.changes.note_topology();
  c.save_later = true;
  c.changed(Urgency::kNow);
  tell_moves(c);
  return "OK";
}

OrRefusal<void> may_move_by_key(const Core& c) {
  return check_promise(c, "A move key by key", "Use CLUSTER MIGRATESLOTS");
}

Answer handle(Core& c, const request::SetSlotMigrating& r) {
  if (const auto s = may_move_by_key(c); !s) return std::unexpected(s.error());
  if (c.self->is_primary() && c.slots.owner(r.slot) != c.self) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR I'm not the owner of hash slot {}", r.slot.value));
  }
  const auto target = setslot_target(c, r.slot, r.to, "I don't know about node");
  if (!target) return std::unexpected(target.error());
  if (*target == c.self) return refuse(Kind::kNamesSelf, "ERR Can't migrate a slot to the node that owns it");
  c.moves.migrating[r.slot.value] = r.to;
  return opened(c);
}

Answer handle(Core& c, const request::SetSlotImporting& r) {
  if (const auto s = may_move_by_key(c); !s) return std::unexpected(s.error());
  if (c.self->is_primary() && c.slots.owner(r.slot) == c.self) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR I'm already the owner of hash slot {}", r.slot.value));
  }
  const auto target = setslot_target(c, r.slot, r.from, "I don't know about node");
  if (!target) return std::unexpected(target.error());
  c.moves.importing[r.slot.value] = r.from;
  c.slots.note_claimed(r.slot);
  c.moves.remains.erase(r.slot);
  return opened(c);
}

Answer handle(Core& c, const request::SetSlotStable& r) {
  if (const auto s = setslot_may(c, r.slot); !s) return std::unexpected(s.error());
  c.moves.importing.erase(r.slot.value);
  c.moves.migrating.erase(r.slot.value);
  return opened(c);
}

// The end of a migration that brought the slot here: the new claim needs an epoch of its own, greater than the old
// owner's, and everybody should know at once.
void finish_import(Core& c, Slot slot) {
  c.moves.importing.erase(slot.value);
  bump_epoch_without_consensus(c);
  c.notice(fmt::format("configEpoch updated after importing slot {}", slot.value));
  broadcast_pong(c);
}

Answer handle(Core& c, const request::SetSlotNode& r) {
  const auto target = setslot_target(c, r.slot, r.node, "Unknown node");
  if (!target) return std::unexpected(target.error());
  Node& n = **target;
  const bool was_mine = c.slots.owner(r.slot) == c.self;
  if (was_mine && &n != c.self && c.non_empty.contains(r.slot)) {
    return refuse(
        Kind::kNotEmpty,
        fmt::format("ERR Can't assign hashslot {} to a different node while I still hold keys for this hash slot.",
                    r.slot.value));
  }
  // Nothing is left to migrate, whoever owns it now.
  if (!c.non_empty.contains(r.slot)) c.moves.migrating.erase(r.slot.value);
  c.slots.assign(r.slot, n);
  c.changes.note_topology();
  if (was_mine && &n != c.self && !c.self->owns_slots() && c.config.allow_replica_migration) {
    c.log(LogLevel::kWarning,
          fmt::format("Configuration change detected. Reconfiguring myself as a replica of {}", n.id.view()));
    follow(c, n, "our last slot went to it");
  }
  if (&n == c.self && c.moves.importing.contains(r.slot.value)) finish_import(c, r.slot);
  // What is another node's is on its disk, by the same rule as what we hear of on the bus.
  if (&n != c.self) return opened(c);
  tell_moves(c);
  return ok(c);
}

Answer handle(Core& c, const request::Replicate& r) {
  Node* n = find_named(c, r.primary);
  if (n == nullptr) return unknown_node(r.primary);
  if (n == c.self) return refuse(Kind::kNamesSelf, "ERR Can't replicate myself");
  if (n->is_replica()) return refuse(Kind::kPeerIsReplica, "ERR I can only replicate a master, not a replica.");
  if (c.self->is_primary() && (c.self->owns_slots() || !c.non_empty.empty() || c.moves.arrival.offered)) {
    return refuse(Kind::kNotEmpty, "ERR To set a master the node must be empty and without assigned slots.");
  }
  if (c.self->primary != n) release_redundant_copy(c);
  follow(c, *n, "CLUSTER REPLICATE");
  return ok(c);
}

Answer handle(Core& c, const request::Detach&) {
  if (c.self->is_primary()) return "OK";
  c.nodes.make_primary(*c.self);
  c.election.cancel();
  end_manual_failover(c);
  c.moves.of_primary = {};
  c.self->shard_id = c.own.shard_id = c.rng.node_id();
  c.own.held = {.source = c.self->id, .generation = c.own.generation};
  c.held_partial = false;
  c.save_own = true;
  c.must_save();
  c.emit(FlushData{});
  c.emit(PromoteSelf{.reason = "CLUSTER REPLICATE NO ONE"});
  broadcast_pong(c);
  return "OK";
}

Answer handle(Core& c, const request::Failover& r) {
  return request_failover(c, r);
}

Answer handle(Core& c, const request::Reset& r) {
  if (c.self->is_primary() && !c.non_empty.empty()) {
    return refuse(Kind::kNotEmpty, "ERR CLUSTER RESET can't be called with master nodes containing keys");
  }
  const bool was_replica = c.self->is_replica();
  c.nodes.make_primary(*c.self);
  c.election.cancel();
  end_manual_failover(c);
  for (uint16_t s = 0; s < kSlotCount; ++s) c.slots.unassign(Slot(s));
  c.moves.migrating.clear();
  c.moves.importing.clear();
  c.moves.leaving = c.moves.receiving = {};
  c.moves.arrival = {};
  c.epoch_round.reset();
  for (Node* n : std::vector<Node*>(c.nodes.begin(), c.nodes.end())) {
    if (n != c.self) c.remove_node(*n);
  }
  c.nodes.lift_all_bans();
  if (was_replica) {
    c.emit(FlushData{});
    c.emit(PromoteSelf{.reason = "CLUSTER RESET"});
  }
  c.awaiting = AwaitingTakeover();
  c.restart = RestartCheck();
  c.proposal = ElectorateProposal();
  // The cluster and its voter list are left; the generation goes on counting, as long as the name is kept. Who meets
  // the cluster again under that name has forgotten what it did there as a voter.
  const bool forgets = !r.hard && (c.own.forgot || c.voters.list().version != 0);
  c.own = OwnRecords{.generation = c.own.generation, .shard_id = c.rng.node_id(), .forgot = forgets};
  c.voters = VoterRegister({.unsure = forgets});
  c.rosters = RosterStore();
  c.forgot_at = c.now;
  c.self->shard_id = c.own.shard_id;
  c.self->clear(bus::kFlagMigrateTo);
  if (r.hard) {
    c.epochs = EpochClock();
    c.self->config_epoch = ConfigEpoch();
    c.rename_node(*c.self, c.rng.node_id());
    c.notice(fmt::format("Node hard reset, now I'm {}", c.self->id.view()));
  }
  c.own.held = {.source = c.self->id, .generation = c.own.generation};
  c.held_partial = false;
  c.save_own = true;
  return ok(c);
}

Answer handle(Core& c, const request::SetConfigEpoch& r) {
  if (c.nodes.size() > 1) {
    return refuse(Kind::kEpochFixed,
                  "ERR The user can assign a config epoch only when the node does not know any other node.");
  }
  if (c.self->config_epoch.value != 0) return refuse(Kind::kEpochFixed, "ERR Node config epoch is already non-zero");
  c.self->config_epoch = r.epoch;
  c.epochs.observe(CurrentEpoch(r.epoch.value));
  return ok(c);
}

Answer handle(Core& c, const request::BumpEpoch&) {
  const auto kept = check_promise(c, "An epoch without a vote", "Set 'acknowledge primary' first");
  if (!kept) return std::unexpected(kept.error());
  if (claim_about(c, c.self->id) != nullptr || c.moves.arrival.offered) {
    return refuse(Kind::kUndecided, "TRYAGAIN A move of slots is being decided");
  }
  const bool bumped = bump_epoch_without_consensus(c);
  return fmt::format("{} {}", bumped ? "BUMPED" : "STILL", c.self->config_epoch.value);
}

Answer handle(Core& c, const request::SaveConfig&) {
  return ok(c);
}

Answer handle(Core& c, const request::CountFailureReports& r) {
  Node* n = c.find(r.node);
  if (n == nullptr) return unknown_node(r.node);
  return std::to_string(count_failure_reports(c, *n));
}

bool is_replica_of(const Core& c, const NodeId& primary) {
  return c.self->is_replica() && c.self->primary != nullptr && c.self->primary->id == primary;
}

Answer handle(Core& c, const request::ElectOnProof& r) {
  if (!is_replica_of(c, r.node))
    return refuse(Kind::kWrongRole, fmt::format("ERR This node is not a replica of {}", r.node.view()));
  if (stands_for_election(c)) return "OK";
  return request_failover(c, {.mode = request::Failover::Mode::kForce, .accepts_loss = true});
}

// A voter that is linked from here is alive, whatever the proof says.
bool majority_has_ended(Core& c, const std::vector<NodeId>& ended) {
  Tally gone(c);
  for (const Node* n : c.nodes) {
    if (n != c.self && !n->link_open && std::ranges::find(ended, n->id) != ended.end()) gone.add(*n);
  }
  for (const NodeId& id : c.voters.list().voters) {
    if (std::ranges::count(ended, id) != 0) gone.add_forgotten(id);
  }
  return gone.prevents_majority();
}

Answer handle(Core& c, const request::DropVoters& r) {
  if (!slot_primary(*c.self) || !votes_by_list(c))
    return refuse(Kind::kWrongRole, "ERR This node is no primary with a list of voters");
  if (!majority_has_ended(c, r.ended)) return refuse(Kind::kVoteNeeded, "ERR A majority of the voters may be left");
  drop_voters(c, r.ended);
  return "OK";
}

Answer handle(Core& c, const request::TakeoverOnProof& r) {
  if (!is_replica_of(c, r.node))
    return refuse(Kind::kWrongRole, fmt::format("ERR This node is not a replica of {}", r.node.view()));
  const bool by_vote = !no_automatic_failover(c);
  if (by_vote && !majority_has_ended(c, r.ended_voters)) {
    return refuse(Kind::kVoteNeeded, "ERR A vote decides here: the cluster has three or more voters");
  }
  if (c.self->primary->link_open)
    return refuse(Kind::kPeerAlive, "ERR The primary's bus link is up: it does not look dead from here");
  if (!c.loaded) return refuse(Kind::kLoading, "LOADING Redis is loading the dataset in memory");
  if ((c.own.held.source != r.node || origin_of(c.history, *c.self->primary) == Origin::kForeign) && !r.data_gone)
    return refuse(Kind::kNoCopy, "ERR This replica never held its primary's data");
  c.log(LogLevel::kWarning, fmt::format("Taking over from {}: a supervisor has proof of its death.", r.node.view()));
  bump_epoch_without_consensus(c);
  take_over(c, "Takeover on proof of death: I'm the new master.");
  if (by_vote && votes_by_list(c)) drop_voters(c, r.ended_voters);
  return "OK";
}

// True when those who are left could not agree that a node failed, so that nobody waits for them.
bool too_few_to_agree(Core& c) {
  const auto left = std::count_if(c.nodes.begin(), c.nodes.end(), [&c](const Node* n) {
    const bool here = n == c.self || (n->link_open && !n->has(bus::kFlagPfail | bus::kFlagFail));
    return here && is_judge(c, *n);
  });
  return static_cast<size_t>(left) < judges_needed(c);
}

Answer handle(Core& c, const request::ForgetOnProof& r) {
  Node* n = c.find(r.node);
  if (n == nullptr) return "OK";
  if (!n->failed() && !(n->pfail() && too_few_to_agree(c))) {
    return refuse(Kind::kPeerAlive,
                  fmt::format("ERR {} has not failed: it does not look dead from here", r.node.view()));
  }
  if (!n->replicas.empty()) {
    return refuse(Kind::kPeerInUse,
                  fmt::format("ERR {} is followed by {}", r.node.view(), n->replicas.front()->id.view()));
  }
  c.log(LogLevel::kWarning,
        fmt::format("Forgetting {} and what it owned: a supervisor has proof that its data is gone.", r.node.view()));
  return handle(c, request::Forget{r.node});
}

Answer handle(Core& c, const request::AcceptLoss&) {
  return accept_loss(c);
}

// Nothing: the answer comes later.
template <class Asked>
std::optional<Answer> answer_to(Core& c, RequestId id, const Asked& r) {
  if constexpr (std::is_same_v<Asked, request::HandOver>) {
    return begin_hand_over(c, id, r.claim);
  } else {
    return handle(c, r);
  }
}

}  // namespace

void on_event(Core& c, const ClientRequest& e) {
  const bool number = std::holds_alternative<request::CountFailureReports>(e.request);
  if (!c.can_save() && needs_disk(c, e.request)) {
    return c.emit(
        Reply{.request = e.id,
              .result = refuse(Kind::kStateNotSaved, "ERR StateNotSaved: nothing was changed: " + c.disk_error)});
  }
  if (const auto fit = check_fitness(c, e.request); !fit) {
    return c.emit(Reply{.request = e.id, .result = std::unexpected(fit.error())});
  }
  std::optional<Answer> known = std::visit([&](const auto& r) { return answer_to(c, e.id, r); }, e.request);
  if (!known) return;
  Answer& answer = *known;
  const bool changes_owner = std::holds_alternative<request::ClaimReceived>(e.request) ||
                             std::holds_alternative<request::GiveSlots>(e.request);
  if (changes_owner && answer) return answer_when_known(c, e.id, *answer);
  c.emit(Reply{.request = e.id, .result = std::move(answer), .integer = number});
}

}  // namespace guccho::cluster
