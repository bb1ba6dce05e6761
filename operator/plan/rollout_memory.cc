// A rollout that leaves the nodes less room for data. Replicas do not evict, so a restarted one needs room for all that
// its primary holds. A cache's primary evicts first; any other cluster is left as it is.
#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "operator/plan/capacity.h"
#include "operator/plan/rollout.h"

namespace guccho::ops {
namespace {

// Below this no cache is worth the name, and maxmemory 0 would mean no limit.
constexpr uint64_t kSmallestCache = uint64_t{1} << 20;

// Writes run ahead of evictions, so a full node holds a little more than its maxmemory.
bool clearly_exceeds(uint64_t used, const Room& room) {
  return used > room.bytes() && used - room.bytes() > room.bytes() / 32;
}

bool loses_room(const Member& holder, const Room& wanted) {
  return wanted.bytes() < told_room(holder).bytes();
}

// For the shard of each of these: its primary or, while that is silent, the node that holds most.
std::vector<const Member*> holders_of(const Picture& picture, const std::vector<const Member*>& members) {
  std::set<int> shards;
  for (const Member* member : members) shards.insert(member->place.shard);
  std::vector<const Member*> holders;
  for (const int shard : shards) {
    const Member* holder = picture.primary_of(shard);
    if (!holder || !holder->usable() || holder->status->awaiting_data) {
      holder = nullptr;
      for (const Member& member : picture.members) {
        if (member.place.shard != shard || !member.answers()) continue;
        if (!holder || member.status->used_memory > holder->status->used_memory) holder = &member;
      }
    }
    if (holder) holders.push_back(holder);
  }
  return holders;
}

// The spec was taken back before the node was restarted.
void restore_maxmemory(const Picture& picture, const Rollout& rollout, const Room& wanted, Draft& draft) {
  for (const Member& member : picture.members) {
    if (!member.usable() || !member.wanted || !has_lowered_maxmemory(picture, member)) continue;
    if (std::ranges::find(rollout.behind, &member) != rollout.behind.end()) continue;
    if (told_room(member).maxmemory == wanted.maxmemory) {
      draft.maxmemory_lowered[member.id] = false;
    } else {
      draft.add(SetMaxmemory{member.at(), wanted.maxmemory, wanted_policy(picture)});
    }
  }
}

// True once the cache is small enough.
bool shrink_cache(const Picture& picture, const Member& holder, const Room& wanted, Draft& draft) {
  const uint64_t used = holder.status->used_memory;
  if (loses_room(holder, wanted)) {
    draft.add(SetMaxmemory{holder.at(), wanted.bytes(), wanted_policy(picture)});
    draft.maxmemory_lowered[holder.id] = true;
  } else if (!has_lowered_maxmemory(picture, holder) || !clearly_exceeds(used, wanted)) {
    return true;
  }
  draft.rollout_waits =
      fmt::format("{} evicts keys until its {} fit into {}", holder.str(), mib_text(used), wanted.str());
  return false;
}

std::optional<Hold> too_full(const std::vector<const Member*>& holders, const Room& wanted) {
  const Member* fullest = nullptr;
  int count = 0;
  for (const Member* holder : holders) {
    const uint64_t used = holder->status->used_memory;
    if (!loses_room(*holder, wanted) || used < wanted.planned_bytes()) continue;
    ++count;
    if (!fullest || used > fullest->status->used_memory) fullest = holder;
  }
  if (!fullest) return std::nullopt;
  return Hold{
      kNotEnoughMemory,
      fmt::format("{} holds {}. By the new spec it has room for {}, and a change may fill {} of that{}. No node is "
                  "changed: raise the limit, add primaries or delete keys",
                  fullest->str(), mib_text(fullest->status->used_memory), wanted.str(),
                  mib_text(wanted.planned_bytes()), count > 1 ? fmt::format("; {} shards are too full", count) : "")};
}

}  // namespace

std::optional<Hold> lacks_room(const Observed& observed, const RedisCluster& desired) {
  const Picture picture(observed, desired);
  const Room wanted = wanted_room(picture);
  if (wants_a_cache(picture) && wanted.bytes() >= kSmallestCache) return std::nullopt;
  std::vector<const Member*> all;
  for (const Member& member : picture.members) all.push_back(&member);
  return too_full(holders_of(picture, all), wanted);
}

bool make_room_for(const Picture& picture, const Rollout& rollout, Draft& draft) {
  const Room wanted = wanted_room(picture);
  restore_maxmemory(picture, rollout, wanted, draft);
  const std::vector<const Member*> holders = holders_of(picture, rollout.behind);
  if (!wants_a_cache(picture) || wanted.bytes() < kSmallestCache) {
    draft.rollout_blocked = too_full(holders, wanted);
    return !draft.rollout_blocked;
  }
  bool fits = true;
  for (const Member* holder : holders) fits = shrink_cache(picture, *holder, wanted, draft) && fits;
  return fits;
}

}  // namespace guccho::ops
