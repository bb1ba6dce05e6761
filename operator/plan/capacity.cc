// Memory in use against maxmemory and the container's limit.
#include "operator/plan/capacity.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/config/fields.h"
#include "operator/model/render.h"

namespace guccho::ops {
namespace {

// Beside its data a node needs this much, and an eighth of its limit for buffers and snapshots.
constexpr uint64_t kEmptyNode = uint64_t{32} << 20;

uint64_t room_within(uint64_t limit) {
  const uint64_t rest = limit - limit / 8;
  return rest - std::min(rest, kEmptyNode);
}

uint64_t wanted_maxmemory(const RedisClusterSpec& spec, uint64_t limit) {
  if (const auto given = spec.config.find("maxmemory"); given != spec.config.end()) {
    std::string_view text = given->second;
    // redis.conf takes a value in quotes too.
    if (text.size() > 2 && (text.front() == '"' || text.front() == '\'')) text = text.substr(1, text.size() - 2);
    return config::parse_memory(text).value_or(0);
  }
  if (limit != 0) return limit / 4 * 3;
  for (const auto& [name, value] : limit_directives(spec)) {
    if (name == "maxmemory") return config::parse_memory(value).value_or(0);
  }
  return 0;
}

}  // namespace

std::string mib_text(uint64_t bytes) {
  return fmt::format("{:.1f} MiB", static_cast<double>(bytes) / (1 << 20));
}

uint64_t Room::bytes() const {
  return std::min(maxmemory == 0 ? UINT64_MAX : maxmemory, limit == 0 ? UINT64_MAX : room_within(limit));
}

std::string Room::str() const {
  return fmt::format("{} (maxmemory {}{})", mib_text(bytes()), maxmemory == 0 ? "0" : mib_text(maxmemory),
                     limit == 0 ? "" : ", memory limit " + mib_text(limit));
}

Room wanted_room(const Picture& picture) {
  const uint64_t limit = picture.observed.world.memory_limit;
  return {.maxmemory = wanted_maxmemory(picture.desired.spec, limit), .limit = limit};
}

Room told_room(const Member& member) {
  return {member.status->memory.maxmemory, member.status->memory.limit};
}

Room room_of_shard(const Picture& picture, const Member& primary) {
  if (wants_a_cache(picture) && primary.status->memory.evicts_any_key) return {};
  const std::string revision = revision_of(picture.desired);
  std::vector<const Member*> holders = picture.followers(primary.id);
  std::erase_if(holders, [](const Member* follower) { return !follower->wanted; });
  holders.push_back(&primary);
  std::vector<Room> rooms;
  for (const Member* holder : holders) {
    rooms.push_back(told_room(*holder));
    if (!holder->instance || holder->instance->revision != revision) rooms.push_back(wanted_room(picture));
  }
  return std::ranges::min(rooms, {}, &Room::bytes);
}

std::string wanted_policy(const Picture& picture) {
  const auto& directives = picture.desired.spec.config;
  const auto given = directives.find("maxmemory-policy");
  if (given == directives.end()) return "noeviction";
  std::string policy;
  for (const char ch : given->second) {
    if (ch != '"' && ch != '\'' && ch != ' ') policy += ch >= 'A' && ch <= 'Z' ? static_cast<char>(ch - 'A' + 'a') : ch;
  }
  return policy;
}

bool wants_a_cache(const Picture& picture) {
  return wanted_policy(picture).starts_with("allkeys-");
}

bool has_lowered_maxmemory(const Picture& picture, const Member& member) {
  const NodeSummary* before = picture.remembered(member.id);
  return before && before->maxmemory_lowered && member.instance && before->run == member.instance->incarnation;
}

uint64_t bytes_in(const Member& owner, const SlotSet& slots) {
  const NodeStatus& status = *owner.status;
  const size_t told = status.memory.slot_bytes.size();
  size_t owned = 0;
  size_t chosen = 0;
  uint64_t bytes = 0;
  for (const SlotRange& range : status.slots) {
    for (uint32_t slot = range.first.value; slot <= range.last.value; ++slot, ++owned) {
      if (!slots.contains(Slot(static_cast<uint16_t>(slot)))) continue;
      ++chosen;
      if (owned < told) bytes += status.memory.slot_bytes[owned];
    }
  }
  return told == owned || owned == 0 ? bytes : status.used_memory * chosen / owned;
}

}  // namespace guccho::ops
