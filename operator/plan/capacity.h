// How much data a node has room for, now and by the spec, and how much of it lies in some slots.
#pragma once

#include <cstdint>
#include <string>

#include "operator/plan/picture.h"

namespace guccho::ops {

inline constexpr const char* kNotEnoughMemory = "NotEnoughMemory";

// The bounds of a node's data, in bytes. 0: no such bound.
struct Room {
  uint64_t maxmemory = 0;
  uint64_t limit = 0;  // of its container

  // UINT64_MAX without a bound.
  uint64_t bytes() const;
  // Nine tenths of that. A change is planned with it, since clients write meanwhile.
  uint64_t planned_bytes() const { return bytes() - bytes() / 10; }
  std::string str() const;  // "80.0 MiB (maxmemory 96.0 MiB, memory limit 128.0 MiB)"
};

// Of a node that starts by the present spec.
Room wanted_room(const Picture& picture);
// As a node that answers tells it.
Room told_room(const Member& member);
// The smallest of the nodes that hold this primary's data, now or after a pending rollout. Unbounded for a cache.
Room room_of_shard(const Picture& picture, const Member& primary);

// The spec's maxmemory-policy, and whether that is allkeys-*.
std::string wanted_policy(const Picture& picture);
bool wants_a_cache(const Picture& picture);
// The operator lowered the maxmemory of this run of the node.
bool has_lowered_maxmemory(const Picture& picture, const Member& member);

// The data in these slots of an owner that answers.
uint64_t bytes_in(const Member& owner, const SlotSet& slots);

std::string mib_text(uint64_t bytes);  // "75.0 MiB"

}  // namespace guccho::ops
