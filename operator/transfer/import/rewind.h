// Decides whether a source's data may replace the copy, or the source went back in time. Everything here is pure.
#pragma once

#include "operator/transfer/import/checkpoint.h"

namespace guccho::transfer {

// The copy of the slots that a follower would delete.
struct HeldCopy {
  uint64_t keys = 0;
  std::vector<SlotsAt> checkpoints = {};
  bool are_checkpoints_stored = true;  // false: they end with this program, which may not use MULTI
  bool is_halted = false;
};

struct OfferedKeys {
  uint64_t in_slots = 0;
  uint64_t in_all = 0;
};

struct Rewind {
  std::string reason;
  std::string name;  // the same in every run, until the copy changes or the source restarts
};

// Returns nullopt if the copy may go. Without `offered`, it judges only by what is known before a snapshot.
std::optional<Rewind> find_rewind(const HeldCopy& copy, const SourceState& source, std::optional<OfferedKeys> offered);

// `accepted` is the value of --accept-rewind: the names of one or more primaries' rewinds in a row.
bool is_accepted(const Rewind& rewind, std::string_view accepted);

}  // namespace guccho::transfer
