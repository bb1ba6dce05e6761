// The note that a restore leaves beside a fuller backup: a person has chosen an earlier state with fewer keys. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "operator/transfer/client/kinship.h"

namespace guccho::transfer {

// The name of the note's file begins so.
inline constexpr std::string_view kRollbackPrefix = "rollback.";

struct Rollback {
  std::string cluster = {};    // that was restored; empty: it had no backup in the place
  NodeIds nodes = {};          // of that cluster
  uint64_t keys = 0;           // after the restore
  uint64_t keys_given_up = 0;  // of the fuller backup. Its chain may grow later
};

std::string print_rollback(const Rollback& rollback);
std::optional<Rollback> parse_rollback(std::string_view text);

}  // namespace guccho::transfer
