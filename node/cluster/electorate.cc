// Who votes. With a Redis node among the slot owners, or with three or more of them: the slot-owning
// primaries, as in Redis. In an all-Guccho cluster of one or two primaries: the members of a persisted, versioned voter
// list, so that small clusters have majorities too. Those are the classic rules. Where nodes announce zones or
// machines, chosen_voters.cc makes the list at any size.
//
// The list changes by one voter at a time, and each change is agreed by a majority of the old list (or of the
// slot-owning primaries, when those voted until now), so that a majority of one version always meets a majority of the
// next. Only a single voter takes all the others on at once: of two, the death of the new one would leave no majority,
// and nobody is elected by a list of one. Agreement is single-decree Paxos for each version: PREPARE/PROMISE find out
// whether a value may have been chosen already, ACCEPT/ACCEPTED choose one; every answer is on the voter's disk before
// it leaves. Decided lists spread with heartbeats. A candidate and its voters must count by the same version
// (election.cc).
//
// A list of which no majority is left (its disks are lost, or it is of an old cluster) can never change. Nobody takes
// one over; of a list of two the slot owner goes on alone once the other was forgotten; for a greater one it takes an
// administrator's order. A cluster in which slot-owning primaries vote without ever having agreed on it takes no list
// over but one that says just that: what it decides meanwhile a list's majority need not know.
//
// Two clusters that are joined bring two lists. The one of the greater founder's name is given up: its own majority
// takes one voter after the other off it, until at most two are left, on which nothing can be decided by vote; from
// then on each holder takes the other list, whose majority adds it as a voter. Why no slot gets two owners in one
// epoch: who has accepted a list of at most two votes no more by the one before, so when it is decided no majority of
// the one before is left; and every epoch in which a vote was given before is known to all who learn of the decision,
// because messages carry the sender's current epoch, so who stands for election under the other list takes a greater
// one.
#include "node/cluster/electorate.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

using bus::ElectorateBody;
using bus::VoterList;
using Step = ElectorateBody::Step;

// A proposal that got no majority by then is given up; the next one uses a greater round.
constexpr Millis kProposalTimeout{1000};
constexpr Millis kSlowProposalPauses[] = {Millis(0), Millis(5000), Millis(30'000)};
// An administrator's new list comes after all that its lost voters may have decided among themselves. By how much more
// is left to chance: two administrators may do the same on both sides of a partition, and no two lists may have one
// version.
constexpr uint64_t kVersionsLeftOut = 1000;
// All slots must have had their owners for this long before a list is founded: at formation several nodes become
// primaries at the same time and each would found one.
constexpr Millis kFoundingDelay{2000};

// The members of the old electorate decide on the new one.
bool decides(Core& c, const Node& n) {
  return is_voter(c, n);
}

// A joint list hands the promises of each group to the other, so a primary that may have been replaced does not count.
bool has_enough_answers(Core& c) {
  if (!c.voters.list().joint) return c.proposal.answers.size() >= quorum(c);
  Tally tally(c);
  for (const NodeId& id : c.proposal.answers) {
    if (const Node* n = c.find(id)) tally.add(*n, may_have_successor(c, c.own.votes, id));
  }
  return tally.is_majority();
}

VoterList next_version(const VoterList& list) {
  VoterList next = list;
  ++next.version;
  next.chosen = false;
  return next;
}

void insert(std::vector<NodeId>& v, const NodeId& id) {
  v.insert(std::lower_bound(v.begin(), v.end(), id), id);
}

bool must_give_way(const Core& c) {
  return c.rival.heard && c.now - *c.rival.heard < kRivalForgotten;
}

// One voter less, ourselves last; version 0: what is left decides nothing any more.
VoterList give_way(const Core& c) {
  const VoterList& list = c.voters.list();
  if (!decides_by_vote(list)) return {};
  VoterList next = next_version(list);
  std::erase(next.voters, next.voters.back() != c.self->id ? next.voters.back() : next.voters.front());
  return next;
}

// Most of its voters are here and count by it. One whose majority is gone (of an old cluster, shown by a node that was
// not reset) decides nothing any more, and whoever takes it over serves nothing any more either.
bool is_alive(const Core& c, const VoterList& list) {
  if (list.primaries) return true;  // its voters only say who agreed to it
  const auto here = static_cast<size_t>(std::count_if(list.voters.begin(), list.voters.end(), [&](const NodeId& id) {
    if (id == c.self->id) return true;
    const Node* node = c.find(id);
    return node != nullptr && reachable(c, *node) && node->own.electorate_tag != 0 &&
           same_founder(node->own.electorate_tag, electorate_tag(list));
  }));
  return here >= list.voters.size() / 2 + 1;
}

// Slot-owning primaries that do not count by the list yet. Two majorities must meet: of those who will vote instead of
// a list that decides, at most one may be new.
bool must_wait_for_owners(const Core& c, const VoterList& list) {
  const auto missing = std::count_if(c.nodes.begin(), c.nodes.end(), [&](const Node* n) {
    return slot_primary(*n) && !n->is_redis() && !is_on_list(list, n->id);
  });
  return decides_by_vote(list) && missing > 1;
}

// Who should vote, too, and holds our list: one that does not (yet) would not answer.
std::vector<NodeId> newcomers(const Core& c, const VoterList& list, bool primaries) {
  std::vector<NodeId> out;
  for (const Node* n : c.nodes) {
    if (is_on_list(list, n->id) || !n->is_guccho() || !reachable(c, *n) || !has_our_founder(c, *n)) continue;
    if (!primaries || slot_primary(*n)) out.push_back(n->id);
  }
  return out;
}

// A single voter waits a while for those who have just been told of the list: all are to be taken on at once.
bool others_will_follow(const Core& c) {
  if (!c.voters.held_since() || c.now - *c.voters.held_since() >= kFoundingDelay) return false;
  return std::any_of(c.nodes.begin(), c.nodes.end(), [&c](const Node* n) {
    return n != c.self && n->is_guccho() && reachable(c, *n) && n->own.electorate_tag == 0;
  });
}

// The list that should come next; version 0: none. Removals first: a forgotten node must not count in majorities.
VoterList next_list(Core& c) {
  const VoterList& list = c.voters.list();
  const bool primaries = wants_primaries(c);
  if (must_give_way(c) && !votes_by_primaries(c)) return give_way(c);
  if (const std::optional<VoterList> chosen = next_chosen_list(c)) return *chosen;
  VoterList next = next_version(list);
  if (list.primaries) {
    if (primaries) return {};
    next.primaries = false;
    next.voters.clear();
    for (const Node* n : c.nodes) {
      if (slot_primary(*n)) next.voters.push_back(n->id);
    }
    return next.voters.empty() ? VoterList() : next;
  }
  for (const NodeId& id : list.voters) {
    const Node* n = c.find(id);
    if (n != nullptr && (!primaries || slot_primary(*n))) continue;
    if (list.voters.size() == 1) break;
    std::erase(next.voters, id);
    return next;
  }
  const bool alone = list.voters.size() == 1;
  if (alone && others_will_follow(c)) return {};
  for (const NodeId& id : newcomers(c, list, primaries)) {
    if (next.voters.size() == bus::kMaxVoters) break;
    insert(next.voters, id);
    if (!alone) break;
  }
  if (next.voters != list.voters) return next;
  if (!primaries || must_wait_for_owners(c, list)) return {};
  next.primaries = true;
  return next;
}

// One proposer at a time keeps ballots from competing; safety does not depend on it. A slot-owning primary, or any
// voter when none of them owns slots (others took them when two clusters were joined). An older node could not end
// a joint list, so nobody waits for it.
bool is_proposer(Core& c) {
  if (!is_voter(c, *c.self)) return false;
  const auto ours = [&c](const Node& n) { return is_voter(c, n) && !has_another_founder(c, n); };
  const bool have_primary = !c.voters.list().chosen && std::any_of(c.nodes.begin(), c.nodes.end(), [&](const Node* n) {
    return slot_primary(*n) && ours(*n);
  });
  const auto may_propose = [&](const Node& n) { return ours(n) && (!have_primary || slot_primary(n)); };
  if (!may_propose(*c.self)) return false;
  for (const Node* n : c.nodes) {
    if (n == c.self) return true;
    if (may_propose(*n) && n->version.knows_healing() && reachable(c, *n)) return false;
  }
  return true;
}

std::string describe(const VoterList& list) {
  if (list.primaries) return "the slot-owning primaries";
  return fmt::format("{} {}voters{}", list.voters.size(), list.chosen ? "chosen " : "",
                     list.joint ? " and the slot-owning primaries" : "");
}

// Who made the list that is taken over.
enum class By { kOthers, kUs };

void adopt(Core& c, const VoterList& list, By by = By::kOthers) {
  const bool of_another_founder = list.founder != c.voters.list().founder;
  if (of_another_founder) c.rival = RivalList();
  // Nobody becomes a voter before he holds an earlier version: we were one, and left or lost it.
  if (of_another_founder && by == By::kOthers && is_on_list(list, c.self->id)) c.own.forgot = true;
  const bool unsure = of_another_founder ? c.own.forgot : c.voters.unsure();
  c.voters.adopt(list, unsure && by == By::kOthers, c.now);
  c.proposal = ElectorateProposal();
  // Votes given under one version are not counted under another.
  if (c.election.has_asked()) c.election.cancel();
  c.epochs.forget_candidate();
  c.must_save_own();
  c.save_conf = true;  // the epoch that we learnt with it
  c.changed(Urgency::kNow);
  c.notice(fmt::format("Voter list version {}: {}", list.version, describe(list)));
  // Nobody votes for a replica of a primary that may count by another list: what we count by must be known when we die.
  if (of_another_founder) broadcast_pong(c);
}

// Lists of one founder are versions of one another. Who may have founded one and forgot it takes a name that nobody
// has.
NodeId founder_name(Core& c) {
  return c.own.forgot ? c.rng.node_id() : c.self->id;
}

// A node that still counts three primaries could be elected without the founder. The question tells it the owners, and
// its answer tells the elections so far.
bool has_heard_all_promises(Core& c) {
  bool all = true;
  for (Node* n : c.nodes) {
    if (n == c.self || !n->version.knows_claims() || n->promises_at >= c.slots.changed_at() + kFoundingDelay) continue;
    send_claim_message(c, *n, bus::ClaimBody::Step::kAskPromises);
    all = false;
  }
  return all;
}

// The first list of a cluster, made by the slot-owning primary with the smallest name once it knows its cluster.
void found_if_due(Core& c) {
  if (!slot_primary(*c.self) || c.slots.assigned() < kSlotCount || wants_primaries(c)) return;
  // An open claim may have made a third primary, and with it a majority without the founder.
  if (c.now - c.slots.changed_at() < kFoundingDelay || !c.own.claims.empty()) return;
  for (const Node* n : c.nodes) {
    if (n != c.self && (!n->is_guccho() || !reachable(c, *n) || !n->own.meant || n->own.electorate_tag != 0)) return;
  }
  for (const Node* n : c.nodes) {
    if (n == c.self) break;
    if (slot_primary(*n)) return;
  }
  if (c.config.acknowledge_replica && !has_heard_all_promises(c)) return;
  adopt(c, VoterList{.version = 1, .founder = founder_name(c), .voters = {c.self->id}}, By::kUs);
}

// Chosen voters need a list to follow. This one says what holds already, so it needs no agreement.
void found_for_primaries_if_due(Core& c) {
  if (!has_place(*c.self) || !wants_primaries(c) || !is_proposer(c) || !may_begin_to_choose(c)) return;
  adopt(c, VoterList{.version = 1, .founder = founder_name(c), .primaries = true, .voters = {c.self->id}}, By::kUs);
}

// A voter that is known no more was forgotten by an administrator. On a list of two the other can decide nothing
// without us, so the one that owns slots goes on alone, under a name of its own: whatever the other was told meanwhile,
// no two lists are called the same.
bool is_left_alone(const Core& c) {
  const ElectorateState& e = c.voters.state();
  if (e.list.primaries || e.list.voters.size() != 2 || may_have_accepted(c)) return false;
  if (!is_on_list(e.list, c.self->id) || !slot_primary(*c.self)) return false;
  return std::count_if(e.list.voters.begin(), e.list.voters.end(),
                       [&c](const NodeId& id) { return c.nodes.contains(id); }) == 1;
}

// Voters of our list that an administrator has not forgotten.
size_t known_voters(const Core& c) {
  const auto& voters = c.voters.list().voters;
  return static_cast<size_t>(
      std::count_if(voters.begin(), voters.end(), [&c](const NodeId& id) { return c.nodes.contains(id); }));
}

bool majority_is_forgotten(Core& c) {
  return votes_by_list(c) && slot_primary(*c.self) && known_voters(c) < quorum(c) && !is_left_alone(c);
}

// May a node without a list take over this one? Where slot-owning primaries vote already, only one that says the same,
// or that most of them hold (they were few when it was made): what they decided without it would not be known to it.
bool may_begin_with(Core& c, const VoterList& list) {
  if (list.primaries) return true;
  if (!is_alive(c, list)) return false;
  if (!wants_primaries(c)) return true;
  const auto holders = std::count_if(c.nodes.begin(), c.nodes.end(), [&](const Node* n) {
    return slot_primary(*n) && n->own.electorate_tag != 0 && same_founder(n->own.electorate_tag, electorate_tag(list));
  });
  return static_cast<size_t>(holders) >= slot_primaries(c) / 2 + 1;
}

void report_list_not_taken(Core& c, const Node& sender, const VoterList& list) {
  if (c.rival.not_taken == list.founder) return;
  c.rival.not_taken = list.founder;
  c.notice(
      fmt::format("VoterListNotTaken: node {} has the voter list founded by {}, which no majority here holds. If its "
                  "cluster is no more, CLUSTER RESET that node.",
                  sender.id.view(), list.founder.view()));
}

// So many voters of our list have gone over to another that those who may still hold it are no majority of it.
bool no_majority_left(const Core& c) {
  const VoterList& list = c.voters.list();
  const auto left = static_cast<size_t>(std::count_if(list.voters.begin(), list.voters.end(), [&c](const NodeId& id) {
    const Node* node = c.find(id);
    return node == nullptr || !has_another_founder(c, *node);
  }));
  return !list.primaries && left < list.voters.size() / 2 + 1;
}

// Two founders can happen, in a partition or when two clusters are joined. One of at most two voters may leave his
// list: it has no majority without him. Others leave it when they see that; so whoever leaves it knows, from him, of
// every epoch in which anybody can have won by it. A greater list is kept until its own majority has made it small.
bool should_give_up(const Core& c, const VoterList& other) {
  const ElectorateState& mine = c.voters.state();
  if (!is_alive(c, other)) return false;
  if (no_majority_left(c)) return true;
  // Both lists say the same, and voters can be chosen only once all nodes hold one of them.
  if (mine.list.primaries && other.primaries && has_place(*c.self)) {
    return !may_have_accepted(c) && other.founder < mine.list.founder;
  }
  if (decides_by_vote(mine.list) || may_have_accepted(c) || !is_on_list(mine.list, c.self->id)) return false;
  return decides_by_vote(other) || other.founder < mine.list.founder;
}

ElectorateBody message(Core& c, Step step) {
  ElectorateBody b{.step = step, .version = c.voters.list().version + 1, .founder = c.voters.list().founder};
  b.ballot_round = c.proposal.round;
  b.ballot_node = c.self->id;
  return b;
}

// Only the majorities of two neighbouring versions meet, so each change hands the voters' promises on.
void send_body(Core& c, Node& to, ElectorateBody body) {
  if (!can_read(to, body.value)) return;
  send_claim_message(c, to, bus::ClaimBody::Step::kPromises);
  send_to(c, to, {.header = make_header(c, bus::MessageType::kElectorate, &to), .body = std::move(body)});
}

// What a voter does with a PREPARE or an ACCEPT; its answer.
ElectorateBody answer(Core& c, const ElectorateBody& q) {
  const ElectorateState& s = c.voters.state();
  ElectorateBody a{.step = Step::kRefuse, .version = q.version, .founder = s.list.founder};
  a.ballot_round = q.ballot_round;
  a.ballot_node = q.ballot_node;
  const auto ballot = std::pair(q.ballot_round, q.ballot_node);
  if (q.founder != s.list.founder || q.version != s.list.version + 1 || ballot < c.voters.promised()) {
    a.accepted_round = s.promised_round;
    a.accepted_node = s.promised_node;
    if (q.founder == s.list.founder && q.version <= s.list.version) a.value = s.list;
    return a;
  }
  // Who owns slots is looked at when a value is new. One that somebody accepted before may have been chosen: it must
  // stay acceptable when owners change, or no other could ever be chosen either.
  const bool accepted_before = q.accepted_round != 0;
  if (q.step == Step::kAccept && !is_one_change(s.list, q.value, accepted_before ? q.value.voters : slot_owners(c))) {
    return a;
  }
  c.voters.promise(ballot);
  c.save_own = true;
  if (q.step == Step::kAccept) {
    c.voters.accept_value(q.value);
    c.proposal.accepted_at = c.now;
    a.step = Step::kAccepted;
    c.changed(Urgency::kTick);
    // A slot owner may count on what we can vote for (state.cc): it hears at once that this has changed.
    for (Node* n : c.nodes) {
      if (n != c.self && slot_primary(*n) && n->is_guccho() && decides(c, *n)) send_ping(c, *n);
    }
    return a;
  }
  a.step = Step::kPromise;
  a.accepted_round = s.accepted_round;
  a.accepted_node = s.accepted_node;
  a.value = s.accepted;
  return a;
}

void on_answer(Core& c, const NodeId& from, const ElectorateBody& a);

// Asks every decider, ourselves included.
void ask(Core& c, Step step) {
  c.proposal.accepting = step == Step::kAccept;
  c.proposal.answers.clear();
  ElectorateBody q = message(c, step);
  if (step == Step::kAccept) {
    q.value = c.proposal.value;
    q.accepted_round = c.proposal.best_accepted_round;  // 0: the value is ours
    q.accepted_node = c.proposal.best_accepted_node;
  }
  for (Node* n : c.nodes) {
    if (n != c.self && decides(c, *n)) send_body(c, *n, q);
  }
  on_answer(c, c.self->id, answer(c, q));
}

void propose(Core& c, const VoterList& value) {
  ElectorateProposal& p = c.proposal;
  const uint64_t round = std::max(p.round, c.voters.state().promised_round) + 1;
  p = ElectorateProposal{.active = true,
                         .round = round,
                         .value = value,
                         .started = c.now,
                         .timeouts = p.timeouts,
                         .accepted_at = p.accepted_at};
  ask(c, Step::kPrepare);
}

void decided(Core& c) {
  const VoterList list = c.proposal.value;
  adopt(c, list);
  for (Node* n : c.nodes) {
    if (n != c.self && n->is_guccho()) send_ping(c, *n);
  }
}

void on_refusal(Core& c, const ElectorateBody& a) {
  ElectorateProposal& p = c.proposal;
  if (a.value.version > c.voters.list().version && a.value.founder == c.voters.list().founder) {
    adopt(c, a.value);
    return;
  }
  // Somebody else's ballot is ahead: try again beyond it, later.
  p.active = false;
  p.round = std::max(p.round, a.accepted_round);
  p.not_before = c.now + Millis{static_cast<int64_t>(100 + c.rng.below(400))};
}

void on_answer(Core& c, const NodeId& from, const ElectorateBody& a) {
  ElectorateProposal& p = c.proposal;
  // Who answered so long ago may have forgotten it since (forgotten_votes.cc).
  if (c.now - p.started > kProposalTimeout) return;
  if (!p.active || a.version != c.voters.list().version + 1 || a.ballot_round != p.round ||
      a.ballot_node != c.self->id || a.founder != c.voters.list().founder) {
    return;
  }
  if (a.step == Step::kRefuse) return on_refusal(c, a);
  if (a.step != (p.accepting ? Step::kAccepted : Step::kPromise)) return;
  if (std::find(p.answers.begin(), p.answers.end(), from) != p.answers.end()) return;
  p.answers.push_back(from);
  if (a.step == Step::kPromise && a.value.version != 0 &&
      std::pair(a.accepted_round, a.accepted_node) > std::pair(p.best_accepted_round, p.best_accepted_node)) {
    p.best_accepted_round = a.accepted_round;
    p.best_accepted_node = a.accepted_node;
    p.value = a.value;  // it may have been chosen: it must be the one
  }
  if (!has_enough_answers(c)) return;
  if (p.accepting) {
    decided(c);
  } else {
    ask(c, Step::kAccept);
  }
}

// The proposer may have failed, or may want the value no more. Until the version is decided, this voter is not steady.
bool holds_abandoned_value(const Core& c) {
  const ElectorateState& s = c.voters.state();
  return s.accepted.version != 0 && (s.list.chosen || s.accepted.chosen) &&
         c.now - c.proposal.accepted_at > 3 * kProposalTimeout;
}

}  // namespace

// Also for a single Redis replica: it counts by slot-owning primaries when it stands, and a majority of them need not
// meet one of our list.
bool wants_primaries(Core& c) {
  if (slot_primaries(c) >= kMinVoters) return true;
  return std::any_of(c.nodes.begin(), c.nodes.end(),
                     [](const Node* n) { return n->is_redis() && (n->is_replica() || n->owns_slots()); });
}

bool is_one_change(const VoterList& from, const VoterList& to, const std::vector<NodeId>& slot_owners) {
  if (to.version != from.version + 1 || to.founder != from.founder || to.voters.empty()) return false;
  if (from.joint) return !to.joint && to.voters == from.voters;
  if (to.joint) return from.primaries || to.voters == from.voters;
  // From the slot-owning primaries to a list: exactly those primaries. From a list to the primaries: the list was
  // brought to that set first.
  if (from.primaries) return !to.primaries && to.voters == slot_owners;
  if (to.primaries) return to.voters == from.voters;
  if (from.voters.size() == 1 &&
      std::includes(to.voters.begin(), to.voters.end(), from.voters.begin(), from.voters.end())) {
    return to.voters.size() > 1 && to.voters.size() <= bus::kMaxVoters;
  }
  std::vector<NodeId> difference;
  std::set_symmetric_difference(from.voters.begin(), from.voters.end(), to.voters.begin(), to.voters.end(),
                                std::back_inserter(difference));
  return difference.size() == 1 || (difference.empty() && to.chosen != from.chosen);
}

std::vector<NodeId> slot_owners(const Core& c) {
  std::vector<NodeId> out;
  for (const Node* n : c.nodes) {
    if (slot_primary(*n)) out.push_back(n->id);
  }
  return out;
}

bool is_vote_needed(Core& c, const Node& node) {
  if (!votes_by_list(c) || is_small_list(c) || !is_voter(c, node) || !reachable(c, node)) return false;
  if (!is_voter(c, *c.self) && !c.voters.list().chosen) return false;
  Tally others(c);
  for (const Node* n : c.nodes) {
    if (n != &node && reachable(c, *n)) others.add(*n);
  }
  return !others.is_majority();
}

void report_lost_voters(Core& c) {
  if (!majority_is_forgotten(c)) return;
  c.log(
      LogLevel::kWarning,
      fmt::format("VotersLost: {} of the {} voters are known here, no majority: the voter list cannot change any more "
                  "and nobody can be elected. If the forgotten ones are gone for good, CLUSTER FAILOVER TAKEOVER, sent "
                  "to this primary, makes a list of those that are left.",
                  known_voters(c), voter_count(c)));
}

void drop_voters(Core& c, const std::vector<NodeId>& ended) {
  VoterList next = c.voters.list();
  next.joint = false;
  next.version += kVersionsLeftOut + c.rng.below(kVersionsLeftOut * 1000);
  std::erase_if(next.voters, [&](const NodeId& id) { return !c.nodes.contains(id) || std::ranges::find(ended, id) != ended.end(); });
  if (!is_on_list(next, c.self->id)) insert(next.voters, c.self->id);
  c.log(LogLevel::kWarning, "Making a new voter list of those that are left, by order.");
  adopt(c, next, By::kUs);
}

bool found_list_again(Core& c) {
  if (!majority_is_forgotten(c)) return false;
  drop_voters(c, {});
  return true;
}

void electorate_tick(Core& c) {
  if (!c.loaded || !c.can_save()) return;
  if (c.voters.unsure()) remember_if_harmless(c);
  if (c.voters.unsure()) return;
  if (c.voters.list().version == 0) {
    found_if_due(c);
    found_for_primaries_if_due(c);
    return;
  }
  if (c.voters.list().primaries && slot_primaries(c) >= kMinVoters && !has_place(*c.self)) return;  // as it should be
  if (is_left_alone(c)) {
    c.notice("The other one of two voters was forgotten: going on alone.");
    const uint64_t version = c.voters.list().version + 1;
    adopt(c, VoterList{.version = version, .founder = founder_name(c), .voters = {c.self->id}}, By::kUs);
  }
  ElectorateProposal& p = c.proposal;
  if (p.active && c.now - p.started > kProposalTimeout) {
    p.active = false;
    p.not_before = c.now + Millis{static_cast<int64_t>(c.rng.below(500))};
    // On slow disks no proposal ends in time, and each one keeps the voters from their other work.
    if (has_place(*c.self) && reaches_quorum(c)) p.not_before += kSlowProposalPauses[std::min(p.timeouts++, 2U)];
  }
  if (p.active || c.now < p.not_before) return;
  if (holds_abandoned_value(c) && decides(c, *c.self)) {
    c.mark(Mark::kAbandonedList);
    return propose(c, c.voters.state().accepted);
  }
  if (!is_proposer(c)) return;
  if (const VoterList next = next_list(c); next.version != 0) propose(c, next);
}

// A node that has missed elections would else count replaced primaries as voters, and confirm their rosters.
bool knows_history_of(Core& c, Node& sender, const VoterList& list) {
  const VoterList& mine = c.voters.list();
  const bool is_newer = mine.version == 0 || (list.founder == mine.founder && list.version > mine.version);
  if (!is_newer || !c.config.acknowledge_replica || !sender.version.knows_claims()) return true;
  if (sender.promises_of_list == electorate_tag(list)) return true;
  send_claim_message(c, sender, bus::ClaimBody::Step::kAskPromises);
  return false;
}

void on_voter_list(Core& c, const Node& sender, const VoterList& list) {
  const VoterList& mine = c.voters.list();
  if (list.version == 0 || !c.can_save()) return;
  if (mine.version == 0) {
    return may_begin_with(c, list) ? adopt(c, list) : report_list_not_taken(c, sender, list);
  }
  if (list.founder == mine.founder) {
    // Two of one version are a fault of an earlier time, or two joint lists on which changing primaries agreed. Then
    // all hold the one whose voters come first.
    const bool twin = list.version == mine.version && list.voters < mine.voters;
    if (list.version > mine.version || twin) adopt(c, list);
    return;
  }
  if (should_give_up(c, list)) {
    c.notice(fmt::format("Giving up our voter list for that of node {}", sender.id.view()));
    adopt(c, list);
    return;
  }
  if (!is_alive(c, list)) return report_list_not_taken(c, sender, list);
  if (!decides_by_vote(list) || list.founder > mine.founder) return;
  if (c.rival.founder != list.founder) {
    c.log(LogLevel::kWarning,
          fmt::format("TwoVoterLists: node {} has the voter list founded by {}, ours was founded by "
                      "{}: two clusters were joined. Ours is given up, one voter at a time; while "
                      "it has fewer than three, nobody is elected by it.",
                      sender.id.view(), list.founder.view(), mine.founder.view()));
  }
  c.rival.founder = list.founder;
  c.rival.heard = c.now;
}

void on_electorate_message(Core& c, Node& sender, const ElectorateBody& body) {
  if (!sender.is_guccho() || c.voters.unsure() || !c.can_save()) return;
  if (body.step != Step::kPrepare && body.step != Step::kAccept) {
    on_answer(c, sender.id, body);
    return;
  }
  if (!decides(c, *c.self) || body.ballot_node != sender.id) return;
  send_body(c, sender, answer(c, body));
}

}  // namespace guccho::cluster
