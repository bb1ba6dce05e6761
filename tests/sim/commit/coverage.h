// The paths that a run of many seeds must reach.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace guccho::sim::commit {

enum class Path : uint8_t {
  kCommitted,
  kRunAgain,
  kClientInDoubt,
  kAudit,
  kExtension,
  kQueuedLock,
  kMissingStep,
  kCoordinatorLearnsCommit,
  kCoordinatorLearnsAbort,
  kTooLateToAsk,
  kOwnerLearnsCommit,
  kOwnerLearnsAbort,
  kLockGivenUp,
  kRedo,
  kForgotten,
  kForgottenInSilence,
  kReplacedPrimaryLogs,
  kSnapshotWithPrepare,
  kRestartWithPrepare,
  kFailoverWithPrepare,
  kFullSync,
  kMove,
  kLastSlotMove,
  kLastSlotWaits,
  kLoss,
  kUnknownAfterLoss,
  kAdministrator,
  kUnknownWithoutLoss,
  kCommittedAtOnce,
  kPermitRefused,
  kUntimelyStep,
  kRepliesFromRecord,
  kMemberWaits,
  kSharedCommit,
  kLatecomer,
  kBatchSplit,
};

struct Goal {
  std::string_view name;
  uint64_t least = 0;  // This many are required in 1,000 seeds.
};

// The order is that of Path.
inline constexpr std::array kGoals = {
    Goal{"committed", 8000},
    Goal{"run again", 10000},
    Goal{"client in doubt", 100},
    Goal{"audit", 2000},
    Goal{"extension", 1000},
    Goal{"queued lock", 10000},
    Goal{"missing step", 80},
    Goal{"coordinator learns commit", 200},
    Goal{"coordinator learns abort", 400},
    Goal{"too late to ask", 30},
    Goal{"owner learns commit", 600},
    Goal{"owner learns abort", 300},
    Goal{"lock given up", 2000},
    Goal{"redo", 200},
    Goal{"forgotten", 8000},
    Goal{"forgotten in silence", 100},
    Goal{"replaced primary logs", 2000},
    Goal{"snapshot with prepare", 200},
    Goal{"restart with prepare", 40},
    Goal{"failover with prepare", 100},
    Goal{"full sync", 1000},
    Goal{"move", 200},
    Goal{"last slot move", 100},
    Goal{"last slot waits", 100},
    Goal{"loss", 200},
    Goal{"unknown after loss", 50},
    Goal{"administrator", 10},
    Goal{"unknown without loss", 0},
    Goal{"committed at once", 1000},
    Goal{"permit refused", 200},
    Goal{"untimely step", 100},
    Goal{"replies from record", 20},
    Goal{"member waits", 2000},
    Goal{"shared commit", 500},
    Goal{"latecomer", 100},
    Goal{"batch split", 200},
};

using Coverage = std::array<uint64_t, kGoals.size()>;

}  // namespace guccho::sim::commit
