// Reads the voters from the primaries' answers.
#include "operator/plan/voters.h"

#include <algorithm>

namespace guccho::ops {

VoterGroups voter_groups(const Picture& picture) {
  VoterGroups groups;
  std::vector<const Member*> primaries;
  bool primaries_vote = false;
  for (const auto& [owner, slots] : picture.owned()) {
    const Member* primary = primaries.emplace_back(picture.by_id(owner));
    if (primary == nullptr) continue;
    const ElectorateView& electorate = primary->status->electorate;
    primaries_vote = primaries_vote || electorate.version == 0 || electorate.joint;
    if (electorate.version == 0) continue;
    std::vector<const Member*> listed;
    listed.reserve(electorate.voters.size());
    for (const NodeId& id : electorate.voters) listed.push_back(picture.by_id(id));
    groups.insert(std::move(listed));
  }
  if (primaries_vote) groups.insert(std::move(primaries));
  return groups;
}

// The nodes of a shard that leaves do not forget each other.
bool is_left_behind(const Picture& picture, const Member& member) {
  const bool shard_leaves = member.place.shard >= picture.shards;
  return !member.wanted && std::ranges::all_of(picture.knowing(member.id), [&](const Member* viewer) {
    return shard_leaves && viewer->place.shard == member.place.shard;
  });
}

bool has_known_follower(const Picture& picture, const Member& leaving) {
  const auto is_known = [&](const Member* follower) {
    return std::ranges::any_of(picture.knowing(follower->id), &Member::wanted);
  };
  return leaving.answers() && std::ranges::any_of(picture.followers(leaving.id), is_known);
}

bool is_vote_missed(const Picture& picture, const Member& leaving) {
  if (leaving.wanted || !leaving.answers() || is_left_behind(picture, leaving)) return false;
  return std::ranges::any_of(picture.members, [&](const Member& viewer) {
    if (!viewer.answers() || picture.knows(viewer, leaving)) return false;
    // A replica needs the vote for its election.
    if (!picture.owns_slots(viewer.id) && !picture.owns_slots(viewer.status->primary)) return false;
    const ElectorateView& list = viewer.status->electorate;
    if (!list.can_decide || std::ranges::count(list.voters, leaving.id) == 0) return false;
    const auto others = std::ranges::count_if(
        list.voters, [&](const NodeId& id) { return id != leaving.id && picture.by_id(id) != nullptr; });
    return 2 * others <= std::ssize(list.voters) && 2 * (others + 1) > std::ssize(list.voters);
  });
}

const Member* awaited_voter(const Picture& picture) {
  const ElectorateView* newest = nullptr;
  for (const Member& member : picture.members) {
    if (!member.answers() || member.status->electorate.version == 0) continue;
    if (newest == nullptr || member.status->electorate.version > newest->version) newest = &member.status->electorate;
  }
  if (newest == nullptr || newest->can_decide) return nullptr;
  const auto found = std::ranges::find_if(picture.members, [&](const Member& member) {
    return member.wanted && member.usable() && std::ranges::count(newest->voters, member.id) == 0;
  });
  return found == picture.members.end() ? nullptr : &*found;
}

bool may_forget_now(const Picture& picture, const Member& leaving, std::span<const Step> planned) {
  const Member* holder = nullptr;  // of the newest list
  for (const auto& [owner, slots] : picture.owned()) {
    const Member* primary = picture.by_id(owner);
    if (primary == nullptr) continue;
    if (holder == nullptr || primary->status->electorate.version > holder->status->electorate.version) holder = primary;
  }
  if (holder == nullptr || holder->status->electorate.version == 0) return true;
  if (is_vote_missed(picture, leaving)) return false;
  const ElectorateView& list = holder->status->electorate;
  const auto is_forgotten = [&](const NodeId& id) {
    return id != holder->id && picture.seen_by(*holder, id) == nullptr;
  };
  if (is_forgotten(leaving.id)) return true;
  if (std::ranges::any_of(list.voters, is_forgotten)) return false;
  if (!leaving.answers()) return true;
  const bool is_voter = std::ranges::count(list.voters, leaving.id) != 0;
  // The list may be admitting any node, so a plan that forgets a running voter forgets no other running node.
  const bool is_its_turn = std::ranges::none_of(planned, [&](const Step& step) {
    const auto* forget = std::get_if<Forget>(&step);
    return forget != nullptr && (is_voter || std::ranges::count(list.voters, forget->node) != 0);
  });
  if (!is_its_turn || !is_voter) return is_its_turn;
  if (!list.can_decide) return awaited_voter(picture) == nullptr;
  const auto answering =
      std::ranges::count_if(list.voters, [&](const NodeId& id) { return picture.by_id(id) != nullptr; });
  return 2 * (answering - 1) > std::ssize(list.voters);
}

}  // namespace guccho::ops
