// With `acknowledge replica`, only a *member* of a shard is elected. See docs/internals/in-sync-replicas.md.
//
// A primary names its members in a roster, and asks the voters to store it. A voter elects no replica that its newest
// roster leaves out. It confirms no roster that leaves out a replica for which it has voted, until it hears that this
// one has lost. So of a removal and an election of one replica, only one finds a majority. Rosters travel in the
// ledger, by which new voters learn them too.
#include "node/cluster/roles/roster.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/links/links.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskForRosterAgain{100};

}  // namespace

bool Rosters::may_confirm(const Node& primary, const bus::Roster& roster) {
  return files_->can_save() && !acceptor_->agree(Proposal::of_in_sync_set(primary, roster));
}

// The answers are about one roster. A newer one of this node may also come from a peer's ledger.
Round& Rosters::round_for(const bus::Roster& roster) {
  if (asked_for_ != roster) {
    restart_round();
    asked_for_ = roster;
  }
  return answers_;
}

// The primary may have died before this replica or a voter got its last roster, which may list the replica or end
// `acknowledge replica`. The query and the voter's answer each carry a ledger.
void Rosters::ask_for_missed_rosters() {
  const Node* primary = self_->primary;
  if (primary == nullptr || !primary->failed() || roster_checks_.is_member()) return;
  if (!config_.acknowledge_replica && acceptor_->in_sync_sets().of(primary->id) == nullptr) return;
  for (const Node* n : *nodes_) {
    if (voters_->is_voter(*n)) links_->send_claim(*n, bus::ClaimBody::Step::kQuery);
  }
}

void Rosters::propose_roster(bool binds, std::vector<bus::Roster::Entry> members) {
  bus::Roster roster{.primary = self_->id, .epoch = self_->config_epoch, .number = 1, .binds = binds};
  if (const bus::Roster* last = acceptor_->in_sync_sets().of(self_->id)) {
    roster.epoch = std::max(roster.epoch, last->epoch);
    roster.number = last->number + 1;
  }
  roster.members = std::move(members);
  acceptor_->store_in_sync_set(roster);
}

void Rosters::on_roster_request(const Node& sender) {
  const bus::Roster* roster = acceptor_->in_sync_sets().of(sender.id);
  if (roster == nullptr) return;
  // After a restart, this node must still know that the sender owns the slots.
  if (files_->has_unsaved_news()) files_->save_state_file_with_nodes();
  using Step = bus::ClaimBody::Step;
  const bool confirms = may_confirm(sender, *roster);
  if (!confirms && files_->can_save()) step_->mark(Mark::kRosterBlocked);
  links_->send_claim(sender, confirms ? Step::kRosterStored : Step::kNews);
}

void Rosters::compare_rosters(const Node& sender, const bus::GenerationInfo& told) {
  // It may have lost its files.
  if (told.boot != sender.generation.boot) answers_.forget_acceptance(sender.id);
  if (&sender == self_->primary && told.keeps_roster != sender.generation.keeps_roster) step_->changed(Urgency::kNow);
  // The sender may not know of that roster, and has to end it.
  if (sender.is_primary() && !told.keeps_roster && !told.awaiting_takeover &&
      acceptor_->in_sync_sets().binding(sender.id) != nullptr) {
    links_->send_claim(sender, bus::ClaimBody::Step::kNews);
  }
}

void Rosters::on_roster_stored(const Node& sender, const bus::Message& m) {
  const bus::Roster* own = acceptor_->in_sync_sets().of(self_->id);
  if (own == nullptr || std::ranges::count(std::get<bus::ClaimBody>(m.body).ledger.rosters, *own) == 0) return;
  round_for(*own).note_answer(sender, m);
}

void Rosters::pursue_roster() {
  const bus::Roster* roster = acceptor_->in_sync_sets().of(self_->id);
  if (roster == nullptr || !files_->can_save()) return;
  Round& round = round_for(*roster);
  confirmed_ = confirmed_ || round.is_won(may_confirm(*self_, *roster));
  if (!confirmed_ && self_->owns_slots()) step_->wake_at(std::max(round.ask_at(), now() + Millis(10)));
  if (now() < round.ask_at()) return;
  round.ask_again_at(now() + failures_->repeat_period(kAskForRosterAgain));
  for (const Node* n : *nodes_) {
    if (n == self_ || !n->version.knows_claims() || (!voters_->is_voter(*n) && n->primary != self_)) continue;
    // A voter that has answered may have news that make its answer count.
    if (!confirmed_ || !round.has_accepted(n->id)) links_->send_claim(*n, bus::ClaimBody::Step::kAskRoster);
  }
}

bool Rosters::is_confirmed() const {
  const bus::Roster* roster = acceptor_->in_sync_sets().of(self_->id);
  return confirmed_ && roster != nullptr && *roster == asked_for_;
}

void Rosters::restart_round() {
  answers_ = Round(*this);
  confirmed_ = false;
}

void Rosters::close_votes(const NodeId& candidate, CurrentEpoch epoch) {
  answers_.close_votes(candidate, epoch);
}

}  // namespace guccho::cluster
