// CROSSSLOT for clients that know nothing of slots: Redis' words, and then what to do about it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace guccho::routing {

inline constexpr std::string_view kNeedsOnePrimary =
    "CROSSSLOT This needs all keys at once, and the cluster has several primaries. Use a cluster of one primary. "
    "Otherwise send KEYS, FLUSHDB and their kin outside of MULTI, and give SORT's patterns the hash tag of its key";

enum class Apart : uint8_t {
  kPrimaries,
  kSlotsOfMixedShard,  // one primary has both, and RouteTable::needs_one_slot
};

std::string cross_slot_advice(std::string_view key, std::string_view other, Apart how);
// Whether the reply is such advice, of kPrimaries.
bool is_about_primaries(std::string_view error);

}  // namespace guccho::routing
