// A primary asks the voters to store its in-sync set, and a voter answers.
//
// A voter elects no replica that is missing from the newest set it knows. After voting for a replica, the voter refuses
// any set that omits this replica, until it learns who won. So majorities cannot both remove a replica and elect it.
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kAskForSetAgain{100};

}

void InSyncReplicas::propose(bool binds, Entries entries) {
  InSyncSet set{
      .primary = self_->id, .epoch = self_->config_epoch, .number = 1, .binds = binds, .members = std::move(entries)};
  if (const InSyncSet* last = acceptor_->in_sync_sets().of(self_->id)) {
    set.epoch = std::max(set.epoch, last->epoch);
    set.number = last->number + 1;
  }
  acceptor_->store_in_sync_set(set);
}

void InSyncReplicas::restart_round() {
  round_ = Round(*this);
  is_round_won_ = false;
}

// Returns the round that collects the voters' answers for `set`, and restarts it if the set has changed. The set can
// change without a call to propose(): after a restart, a peer may tell this primary of a newer set that it had
// forgotten.
Round& InSyncReplicas::round_for(const InSyncSet& set) {
  if (proposed_ != set) {
    proposed_ = set;
    restart_round();
  }
  return round_;
}

bool InSyncReplicas::is_confirmed() const {
  const InSyncSet* set = acceptor_->in_sync_sets().of(self_->id);
  return is_round_won_ && set != nullptr && *set == proposed_;
}

bool InSyncReplicas::confirm(const Node& primary, const InSyncSet& set) {
  return files_->can_save() && !acceptor_->agree(Proposal::of_in_sync_set(primary, set));
}

// Sends this primary's newest set to the voters until a majority has stored it. The replicas get the set too, so that
// each one knows whether it may stand for election.
void InSyncReplicas::pursue() {
  const InSyncSet* set = acceptor_->in_sync_sets().of(self_->id);
  if (set == nullptr || !files_->can_save()) return;
  Round& round = round_for(*set);
  is_round_won_ = is_round_won_ || round.is_won(confirm(*self_, *set));
  if (!is_round_won_ && self_->owns_slots()) step_->wake_at(std::max(round.ask_at(), now() + Millis(10)));
  if (now() < round.ask_at()) return;
  round.ask_again_at(now() + failures_->repeat_period(kAskForSetAgain));
  for (const Node* n : *nodes_) {
    if (n == self_ || (!voters_->is_voter(*n) && n->primary != self_)) continue;
    // Until a majority agrees, ask even the voters that have accepted. A voter's answer does not count while it is
    // unclear whether an election has replaced that voter. A later answer may remove the doubt.
    if (!is_round_won_ || !round.has_accepted(n->id)) links_->send_claim(*n, bus::ClaimBody::Step::kAskRoster);
  }
}

// Answers a primary that asks this node to store its set. The acceptor has already read the set from the request.
void InSyncReplicas::on_request(const Node& sender) {
  const InSyncSet* set = acceptor_->in_sync_sets().of(sender.id);
  if (set == nullptr) return;
  // Also write any pending changes to nodes.conf, so that this node still knows the sender's slots after a restart.
  if (files_->has_unsaved_news()) files_->save_state_file_with_nodes();
  const bool is_stored = confirm(sender, *set);
  if (!is_stored && files_->can_save()) step_->mark(Mark::kRosterBlocked);
  links_->send_claim(sender, is_stored ? bus::ClaimBody::Step::kRosterStored : bus::ClaimBody::Step::kNews);
}

void InSyncReplicas::on_stored(const Node& sender, const bus::Message& m) {
  const InSyncSet* set = acceptor_->in_sync_sets().of(self_->id);
  if (set != nullptr && std::ranges::count(std::get<bus::ClaimBody>(m.body).ledger.rosters, *set) != 0)
    round_for(*set).note_answer(sender, m);
}

void InSyncReplicas::on_generation(const Node& sender, const bus::GenerationInfo& told) {
  // If the sender has a new boot ID, it may have lost its files. So ask it again to store this node's in-sync set.
  if (told.boot != sender.generation.boot) round_.forget_acceptance(sender.id);
  if (&sender == self_->primary && told.keeps_roster != sender.generation.keeps_roster) step_->changed(Urgency::kNow);
  // A primary may have stopped using `acknowledge replica` while this node still enforces its old in-sync set. If so,
  // send that set to the primary, which can then cancel it.
  if (sender.is_primary() && !told.keeps_roster && !told.awaiting_takeover &&
      acceptor_->in_sync_sets().binding(sender.id) != nullptr) {
    links_->send_claim(sender, bus::ClaimBody::Step::kNews);
  }
}

}  // namespace guccho::cluster
