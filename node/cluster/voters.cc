// Who votes by the list that we hold, how many make a majority, and whose reach proves that nobody was elected without
// us. How the list comes about is in electorate.cc.
#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

bool is_on_list(const bus::VoterList& list, const NodeId& id) {
  return std::binary_search(list.voters.begin(), list.voters.end(), id);
}

bool reachable(const Core& c, const Node& n) {
  return &n == c.self || (n.link_open && !n.has(bus::kFlagPfail | bus::kFlagFail | bus::kFlagHandshake));
}

bool slot_primary(const Node& n) {
  return n.is_primary() && n.owns_slots();
}

size_t slot_primaries(Core& c) {
  count_cluster(c);
  return c.census.size;
}

bool decides_by_vote(const bus::VoterList& list) {
  return list.primaries || list.voters.size() >= kMinVoters;
}

uint64_t electorate_tag(const bus::VoterList& list) {
  if (list.version == 0) return 0;
  uint64_t founder = 0;
  for (const char digit : list.founder.view().substr(0, 8)) {
    founder = founder * 16 + static_cast<uint64_t>(digit <= '9' ? digit - '0' : digit - 'a' + 10);
  }
  return list.version << 32 | founder;
}

// FNV-1a.
uint32_t electorate_digest(const bus::VoterList& list) {
  uint32_t digest = 2166136261U;
  const auto add = [&digest](std::string_view text) {
    for (const char c : text) digest = (digest ^ static_cast<uint8_t>(c)) * 16777619U;
  };
  add(list.founder.view());
  add(list.primaries ? "primaries" : "list");
  if (list.joint) add("joint");
  for (const NodeId& id : list.voters) add(id.view());
  return std::max(digest, 1U);
}

bool names_our_list(const Core& c, const bus::OwnHeader& own) {
  const bus::VoterList& list = c.voters.list();
  if (own.electorate_tag != electorate_tag(list)) return false;
  return own.electorate_digest == 0 || own.electorate_digest == electorate_digest(list);
}

bool may_have_accepted(const Core& c) {
  return c.voters.state().accepted.version != 0 || c.voters.unsure();
}

bool votes_by_list(const Core& c) {
  return c.voters.list().version != 0 && !c.voters.list().primaries;
}

bool votes_by_primaries(const Core& c) {
  return !votes_by_list(c) || c.voters.list().joint;
}

bool is_voter(Core& c, const Node& node) {
  return (votes_by_list(c) && is_on_list(c.voters.list(), node.id)) || (votes_by_primaries(c) && slot_primary(node));
}

bool can_read(const Node& n, const bus::VoterList& list) {
  return !list.joint || n.version.knows_healing();
}

bool has_our_founder(const Core& c, const Node& n) {
  return n.own.electorate_tag != 0 && same_founder(n.own.electorate_tag, electorate_tag(c.voters.list()));
}

bool has_another_founder(const Core& c, const Node& n) {
  return &n != c.self && n.own.electorate_tag != 0 && !has_our_founder(c, n);
}

size_t voter_count(Core& c) {
  return votes_by_list(c) ? c.voters.list().voters.size() : slot_primaries(c);
}

size_t quorum(Core& c) {
  return voter_count(c) / 2 + 1;
}

bool reaches_quorum(Core& c) {
  Tally voters(c);
  for (const Node* n : c.nodes) {
    if (reachable(c, *n)) voters.add(*n);
  }
  return voters.is_majority();
}

bool is_judge(Core& c, const Node& node) {
  return votes_by_list(c) && !is_small_list(c) ? is_on_list(c.voters.list(), node.id) : slot_primary(node);
}

size_t judges_needed(Core& c) {
  return (is_small_list(c) ? slot_primaries(c) : voter_count(c)) / 2 + 1;
}

bool same_founder(uint64_t tag, uint64_t other_tag) {
  return static_cast<uint32_t>(tag) == static_cast<uint32_t>(other_tag);
}

bool is_steady_voter(const Core& c, const Node& n) {
  if (&n == c.self) return !may_have_accepted(c);
  return names_our_list(c, n.own) && !n.own.list_accepted;
}

// A majority of them is enough in any case. On a list it is also enough that no majority is left without them: of two
// primaries with a replica each, two nodes can elect nobody. But whoever accepted another list may help a smaller
// majority, so those do not count, and nothing does once we accepted one ourselves: if it was decided without us, then
// by a majority of voters who accepted it, and each of those is silent or says so.
bool meets_every_majority(const Core& c, const Tally& heard, const Tally& steady) {
  return heard.is_majority() || (!votes_by_primaries(c) && !may_have_accepted(c) && steady.prevents_majority());
}

bool may_elect_for(const Core& c, const Node& primary, uint64_t candidate_tag) {
  const uint64_t tag = primary.own.electorate_tag;
  const bool same = tag != 0 && same_founder(tag, candidate_tag);
  if (!votes_by_list(c)) return same || !primary.own.by_list;
  // Of one that has been silent since our start we know nothing.
  return same || (!primary.own.meant && !primary.is_redis());
}

bool is_small_list(const Core& c) {
  return votes_by_list(c) && !decides_by_vote(c.voters.list());
}

bool decides_nothing_without_us(const Core& c) {
  return is_small_list(c) && is_on_list(c.voters.list(), c.self->id) && !may_have_accepted(c);
}

// It may be decided: no vote by the list before it may be given any more.
bool accepted_small_list(const Core& c) {
  const ElectorateState& e = c.voters.state();
  return votes_by_list(c) && decides_by_vote(e.list) && e.accepted.version > e.list.version &&
         !decides_by_vote(e.accepted);
}

bool no_automatic_failover(Core& c) {
  if (!votes_by_list(c)) return slot_primaries(c) < kMinVoters;
  return is_small_list(c) || accepted_small_list(c);
}

}  // namespace guccho::cluster
