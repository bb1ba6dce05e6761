// Records and counts the voters' answers to one proposal.
#include "node/cluster/acceptor/round.h"

#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

Round::Round(const Context& context, bus::Claim subject, Instant ask_at)
    : context_(&context), subject_(std::move(subject)), ask_at_(ask_at) {}

bool Round::is_current() const {
  return electorate_tag_ == context_->voters_->list_tag();
}

void Round::add(std::vector<NodeId>& answers, const NodeId& voter) {
  if (!is_current()) {
    electorate_tag_ = context_->voters_->list_tag();
    accepted_.clear();
    steady_.clear();
    refused_.clear();
  }
  if (std::ranges::count(answers, voter) == 0) answers.push_back(voter);
}

void Round::add_acceptance(const NodeId& voter) {
  add(accepted_, voter);
}

void Round::add_refusal(const NodeId& voter) {
  add(refused_, voter);
}

void Round::note_answer(const Node& sender, const bus::Message& message) {
  const auto& body = std::get<bus::ClaimBody>(message.body);
  for (const bus::OpenVote& vote : body.ledger.votes) add_vote(told_.votes, vote);
  for (const bus::Claim& claim : body.ledger.claims) {
    if (std::ranges::count(told_.claims, claim) == 0) told_.claims.push_back(claim);
  }
  const bus::OwnHeader own = message.header.own.value_or(bus::OwnHeader());
  const Voters& voters = *context_->voters_;
  const bool same_voters = voters.votes_by_list() ? voters.names_our_list(own) : !own.by_list;
  if (!own.meant || own.unsure || !same_voters) return;
  if (body.step == bus::ClaimBody::Step::kRefused) return add(refused_, sender.id);
  add(accepted_, sender.id);
  if (!own.list_accepted) add(steady_, sender.id);
}

bool Round::has_accepted(const NodeId& voter) const {
  return std::ranges::count(accepted(), voter) != 0;
}

bool Round::has_refused(const NodeId& voter) const {
  return std::ranges::count(refused(), voter) != 0;
}

Tally Round::count(std::span<const NodeId> voters, bool with_self) const {
  const Acceptor& acceptor = *context_->acceptor_;
  Tally tally = context_->voters_->tally();
  const auto add_voter = [&](const NodeId& id) {
    const Node* voter = context_->nodes_->find(id);
    if (voter == nullptr) return;
    tally.add(*voter, acceptor.may_be_deposed(id, acceptor.votes()) || acceptor.may_be_deposed(id, told_.votes));
  };
  std::ranges::for_each(voters, add_voter);
  if (with_self && !context_->voters_->is_unsure()) add_voter(context_->self_->id);
  return tally;
}

// A steady voter hands its promise on when it accepts the next voter list, and no list is decided without one of them.
bool Round::meets_every_majority(bool with_self) const {
  const auto steady = is_current() ? steady_ : std::span<const NodeId>();
  return context_->voters_->meets_every_majority(count(accepted(), with_self), count(steady, with_self));
}

bool Round::depends_on_doubtful_voters() const {
  Tally all = context_->voters_->tally();
  for (const NodeId& id : accepted()) {
    if (const Node* voter = context_->nodes_->find(id)) all.add(*voter);
  }
  return all.is_majority() && !is_won(false);
}

bool Round::is_split() const {
  if (refused().empty()) return false;
  std::vector<NodeId> present;
  for (const Node* n : *context_->nodes_) {
    if (!n->has(kUnreachable) && context_->voters_->is_voter(*n)) present.push_back(n->id);
  }
  if (!count(present, false).is_majority()) return false;
  std::erase_if(present, [this](const NodeId& id) { return has_refused(id); });
  return !count(present, false).is_majority();
}

}  // namespace guccho::cluster
