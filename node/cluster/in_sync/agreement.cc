// A primary asks the voters to store its in-sync set, and a voter answers.
//
// A replica must never be both dropped from the set and elected. An election needs a majority, and a set
// needs a voter of each majority. So some voter is asked for both, and agrees only to the request that comes first:
// - If the set without the replica comes first, the voter refuses to vote for the replica.
// - If the vote comes first, the voter refuses to confirm that set until it learns how the election ended.
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/recovery/recovery.h"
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

// Returns the round that collects the voters' answers for `set`, and restarts the round if the set has changed. The set
// can change without a call to propose(): a primary that restarts from old files can learn its newest set from a peer.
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

// Sends this primary's newest set to the voters until it is stored. The replicas get the set too, so that
// each one knows whether it is allowed to stand for election.
void InSyncReplicas::pursue() {
  const InSyncSet* set = acceptor_->in_sync_sets().of(self_->id);
  if (set == nullptr || !files_->can_save()) return;
  Round& round = round_for(*set);
  // A primary without its state uses the round to learn its newest set. Half of the voters may have stored that set,
  // and the other half would not know of it.
  const bool learns = has_lost_sets_ && recovery_->is_awaiting_takeover();
  if (!is_round_won_)
    is_round_won_ = learns ? round.is_won(confirm(*self_, *set)) : round.meets_every_majority(confirm(*self_, *set));
  if (!is_round_won_ && self_->owns_slots()) step_->wake_at(std::max(round.ask_at(), now() + Millis(10)));
  if (now() < round.ask_at()) return;
  round.ask_again_at(now() + failures_->repeat_period(kAskForSetAgain));
  for (const Node* n : *nodes_) {
    if (n == self_ || (!voters_->is_voter(*n) && n->primary != self_)) continue;
    // Until the round is won, ask again even a voter that has accepted. Suppose that the voter is a primary, and its
    // replica has stood for election. The voter may have lost its slots, and with the slots its vote. So Round::count()
    // leaves the acceptance out until this node learns how that election ended. A later answer can bring that news.
    if (!is_round_won_ || !round.has_accepted(n->id)) links_->send_claim(*n, bus::ClaimBody::Step::kAskRoster);
  }
}

// Answers a primary's request to store its in-sync set. The acceptor has already read the set from the request.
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
  // A sender with a new boot ID may have lost its files, and with them this node's in-sync set. So send the set again.
  if (told.boot != sender.generation.boot) round_.forget_acceptance(sender.id);
  if (&sender == self_->primary && told.keeps_roster != sender.generation.keeps_roster) step_->changed(Urgency::kNow);
  // The sender may be a primary that has stopped using `acknowledge replica`, while this node still enforces the
  // sender's old in-sync set. If so, send the set to the sender, which can then cancel it.
  if (sender.is_primary() && !told.keeps_roster && !told.awaiting_takeover &&
      acceptor_->in_sync_sets().binding(sender.id) != nullptr) {
    links_->send_claim(sender, bus::ClaimBody::Step::kNews);
  }
}

}  // namespace guccho::cluster
