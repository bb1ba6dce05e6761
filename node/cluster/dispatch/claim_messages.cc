// The ledger is taken in first, so each rule judges by the sender's knowledge too.
#include "node/cluster/dispatch/claim_messages.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/election/election.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/reelection/reelection.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

using Step = bus::ClaimBody::Step;

}  // namespace

void ClaimMessages::on_claim_message(const Node& sender, const bus::Message& m) {
  const auto& body = std::get<bus::ClaimBody>(m.body);
  const bool was_owner = is_slot_owner(*self_);
  slots_->learn_owners(body.ledger);
  const bool became_voter = !was_owner && is_slot_owner(*self_) && voters_->votes_by_primaries();
  if (body.step == Step::kPromises || became_voter) acceptor_->inherit_promises(body.ledger);
  switch (body.step) {
    case Step::kNews:
      return reelection_->learn_of_failed_candidates(body.ledger);
    case Step::kEpochTaken:
      election_->on_epoch_taken(sender, CurrentEpoch(body.claim.epoch.value));
      return reelection_->on_answer(sender, m);
    case Step::kReelected:
      return reelection_->on_answer(sender, m);
    case Step::kAskReelection:
      return reelection_->on_request(sender, body.claim);
    case Step::kPromises:
      return voters_->on_promises(sender, m.header);
    case Step::kAskPromises:
      return voters_->on_promises_request(sender);
    case Step::kAsk:
      return moves_->on_claim_request(sender, body.claim);
    case Step::kAccepted:
    case Step::kRefused:
      return moves_->on_claim_answer(sender, m);
    case Step::kAskEpoch:
      return slots_->on_epoch_request(sender, body.claim);
    case Step::kGranted:
      return slots_->on_epoch_granted(sender, m);
    case Step::kQuery:
      return moves_->on_arrival_query(sender, body.claim);
    case Step::kIdle:
      return moves_->on_source_idle(sender, body.claim);
    case Step::kAskRoster:
      return in_sync_->on_request(sender);
    case Step::kRosterStored:
      return in_sync_->on_stored(sender, m);
  }
}

}  // namespace guccho::cluster
