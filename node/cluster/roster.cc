// With `acknowledge replica`, only a *member* of a shard is elected. See docs/internals/in-sync-replicas.md.
//
// A primary names its members in a roster, and asks the voters to store it. A voter elects no replica that its newest
// roster leaves out. It confirms no roster that leaves out a replica for which it has voted, until it hears that this
// one has lost. So of a removal and an election of one replica, only one finds a majority. Rosters travel in the
// ledger, by which new voters learn them too.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskForRosterAgain{100};

bool names(const bus::Roster& roster, const NodeId& node) {
  return std::ranges::count(roster.members, node, &bus::Roster::Member::node) != 0;
}

bool is_listed(const Core& c, const Node& primary, const bus::Roster::Member& member) {
  return std::ranges::count(c.rosters.members_of(primary.id), member) != 0;
}

void store_roster(Core& c, const bus::Roster& roster) {
  if (!c.rosters.store(roster)) return;
  c.save_own_with_members();
  if (roster.primary == c.shard_primary().id) c.changed(Urgency::kNow);
  if (roster.primary != c.self->id) return;
  c.members.round = ClaimRound();
  c.members.confirmed = false;
}

bool may_confirm(Core& c, const Node& primary, const bus::Roster& roster) {
  if (!c.can_save()) return false;
  if (awaits_votes(c) && c.self->primary != nullptr) {
    const bus::OpenVote own{c.self->id, c.self->primary->id, c.election.epoch()};
    if (is_against(c, own, primary) && !names(roster, c.self->id)) return false;
  }
  return std::ranges::none_of(c.own.votes, [&](const bus::OpenVote& vote) {
    return is_against(c, vote, primary) && !names(roster, vote.candidate);
  });
}

}  // namespace

bool is_member(const Core& c) {
  return c.self->primary != nullptr && is_listed(c, *c.self->primary, {c.self->id, c.replication.boot});
}

bool is_non_member(const Core& c) {
  return c.self->primary != nullptr && c.rosters.binding(c.self->primary->id) != nullptr && !is_member(c);
}

bus::Standing own_standing(const Core& c) {
  if (!is_member(c) && !is_non_member(c)) return {};
  return {.boot = c.replication.boot, .accepts_loss = c.manual.accepts_loss};
}

bool may_be_elected(const Core& c, const Node& candidate, const bus::Standing& standing) {
  const bus::Roster* roster = c.rosters.binding(candidate.primary->id);
  return roster == nullptr || standing.accepts_loss || is_listed(c, *candidate.primary, {candidate.id, standing.boot});
}

// The candidate may have been a primary before. Its members of that time lack the writes of its successors.
void void_rosters_of(Core& c, const NodeId& candidate, ConfigEpoch epoch) {
  store_roster(c, {.primary = candidate, .epoch = epoch});
}

bus::Roster::Member primary_as_member(const Core& c) {
  const Node& primary = *c.self->primary;
  const bus::GenerationInfo& told = primary.generation;
  const bool is_whole = told.keeps_roster && !told.awaiting_takeover && told.boot != 0;
  return {primary.id, is_whole ? told.boot : RosterStore::kNoBoot};
}

// The primary may have died before this replica or a voter got its last roster, which may list the replica or end
// `acknowledge replica`. The query and the voter's answer each carry a ledger.
void ask_for_missed_rosters(Core& c) {
  const Node* primary = c.self->primary;
  if (primary == nullptr || !primary->failed() || is_member(c)) return;
  if (!c.config.acknowledge_replica && c.rosters.of(primary->id) == nullptr) return;
  for (Node* n : c.nodes) {
    if (is_voter(c, *n)) send_claim_message(c, *n, bus::ClaimBody::Step::kQuery);
  }
}

void learn_rosters(Core& c, const bus::Ledger& ledger) {
  for (const bus::Roster& roster : ledger.rosters) {
    if (c.find(roster.primary) != nullptr) store_roster(c, roster);
  }
}

void propose_roster(Core& c, bool binds, std::vector<bus::Roster::Member> members) {
  bus::Roster roster{.primary = c.self->id, .epoch = c.self->config_epoch, .number = 1, .binds = binds};
  if (const bus::Roster* last = c.rosters.of(c.self->id)) {
    roster.epoch = std::max(roster.epoch, last->epoch);
    roster.number = last->number + 1;
  }
  roster.members = std::move(members);
  store_roster(c, roster);
}

void on_roster_request(Core& c, Node& sender) {
  const bus::Roster* roster = c.rosters.of(sender.id);
  if (roster == nullptr) return;
  // After a restart, this node must still know that the sender owns the slots.
  if (c.save_soon) c.save_own_with_members();
  using Step = bus::ClaimBody::Step;
  const bool confirms = may_confirm(c, sender, *roster);
  if (!confirms && c.can_save()) c.mark(Mark::kRosterBlocked);
  send_claim_message(c, sender, confirms ? Step::kRosterStored : Step::kNews);
}

void on_roster_stored(Core& c, const Node& sender, const bus::Message& m) {
  const bus::Roster* own = c.rosters.of(c.self->id);
  if (own == nullptr || std::ranges::count(std::get<bus::ClaimBody>(m.body).ledger.rosters, *own) == 0) return;
  note_answer(c, c.members.round, sender, m);
}

void compare_rosters(Core& c, Node& sender, const bus::GenerationInfo& told) {
  // It may have lost its files.
  if (told.boot != sender.generation.boot) std::erase(c.members.round.accepted, sender.id);
  if (&sender == c.self->primary && told.keeps_roster != sender.generation.keeps_roster) c.changed(Urgency::kNow);
  // The sender may not know of that roster, and has to end it.
  if (sender.is_primary() && !told.keeps_roster && !told.awaiting_takeover && c.rosters.binding(sender.id) != nullptr) {
    send_claim_message(c, sender, bus::ClaimBody::Step::kNews);
  }
}

void pursue_roster(Core& c) {
  const bus::Roster* roster = c.rosters.of(c.self->id);
  if (roster == nullptr || !c.can_save()) return;
  MemberState& m = c.members;
  m.confirmed = m.confirmed || is_majority(c, m.round, m.round.accepted, may_confirm(c, *c.self, *roster));
  if (!m.confirmed && c.self->owns_slots()) c.wake_at(std::max(m.round.ask_at, c.now + Millis(10)));
  if (c.now < m.round.ask_at) return;
  m.round.ask_at = c.now + repeat_period(c, kAskForRosterAgain);
  for (Node* n : c.nodes) {
    if (n == c.self || !n->version.knows_claims() || (!is_voter(c, *n) && n->primary != c.self)) continue;
    // A voter that has answered may have news that make its answer count.
    if (!m.confirmed || std::ranges::count(m.round.accepted, n->id) == 0) {
      send_claim_message(c, *n, bus::ClaimBody::Step::kAskRoster);
    }
  }
}

void drop_outdated_rosters(Core& c) {
  if (c.rosters.drop_forgotten(c.nodes)) c.own_outdated = c.save_later = true;
}

OrRefusal<void> check_promise(const Core& c, std::string_view order, std::string_view way_out) {
  const Node& primary = c.self->primary != nullptr ? *c.self->primary : *c.self;
  if (!c.config.acknowledge_replica && c.rosters.binding(primary.id) == nullptr) return {};
  return refuse(
      Refusal::Kind::kMayLoseWrites,
      fmt::format("ERR {} could lose acknowledged writes, and 'acknowledge replica' is set. {}", order, way_out));
}

}  // namespace guccho::cluster
