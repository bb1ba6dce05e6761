// The conditions of a RedisCluster's status, and how the operator treats each. docs/kubernetes/troubleshooting.md
// explains them.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

namespace guccho::ops {

// When a Trouble sets the condition Stalled.
enum class Stalls : uint8_t { kAtOnce, kIfItLasts, kNever };
// What `guccho status` shows of a condition after `guccho down`.
enum class WhileDown : uint8_t { kUnknown, kKept, kFalse };

struct ConditionKind {
  std::string_view type;
  Stalls stalls = Stalls::kAtOnce;
  bool is_good = false;      // it is True in a healthy cluster
  bool is_fault = false;     // if it stays True, an overdue change is stalled; the first such row gives the reason
  bool of_settings = false;  // it tells of a problem with live settings
  bool is_note = false;      // it needs no action, so it is never shown as a warning
  WhileDown while_down = WhileDown::kUnknown;
};

inline constexpr ConditionKind kConditions[] = {
    {.type = "Ready", .is_good = true, .while_down = WhileDown::kFalse},
    {.type = "ShardDown"},
    {.type = "MachineLost", .stalls = Stalls::kNever},
    {.type = "MemoryFull", .stalls = Stalls::kNever},
    {.type = "Reconciling", .while_down = WhileDown::kFalse},
    {.type = "Stalled", .while_down = WhileDown::kFalse},
    {.type = "Progressing", .while_down = WhileDown::kFalse},
    {.type = "Degraded", .is_fault = true, .while_down = WhileDown::kFalse},
    {.type = "DataLost", .while_down = WhileDown::kKept},
    {.type = "RolloutPending"},
    {.type = "RolloutBlocked", .is_fault = true, .of_settings = true},
    {.type = "ScaleInBlocked", .is_fault = true},
    {.type = "ScaleOutBlocked", .is_fault = true},
    {.type = "RebalanceBlocked", .is_fault = true},
    {.type = "ReplacementBlocked"},
    {.type = "Paused", .is_note = true, .while_down = WhileDown::kKept},
    {.type = "Hibernated", .is_note = true},
    {.type = "HibernationBlocked"},
    {.type = "ReconcileFailed"},
    {.type = "TwoOperators"},
    {.type = "ReleaseTooOld"},
    {.type = "ImageUnavailable", .stalls = Stalls::kIfItLasts},
    {.type = "PodUnschedulable", .stalls = Stalls::kIfItLasts},
    {.type = "PodNotStarted", .stalls = Stalls::kIfItLasts},
    {.type = "PodCrashing", .stalls = Stalls::kIfItLasts},
    {.type = "PodTemplateInvalid"},
    {.type = "ConfigInvalid", .of_settings = true},
    {.type = "ConfigIgnored", .stalls = Stalls::kNever},
    {.type = "QuotaExceeded"},
    {.type = "PodNotCreated"},
    {.type = "NameTaken"},
    {.type = "ObjectRefused"},
    {.type = "PermissionMissing"},
    {.type = "MetadataInvalid"},
    {.type = "SecretMissing", .stalls = Stalls::kIfItLasts, .of_settings = true},
    {.type = "SecretMalformed"},
    {.type = "PasswordChangePending", .of_settings = true},
    {.type = "PasswordLost"},
    {.type = "PasswordNotRequired", .stalls = Stalls::kNever, .of_settings = true},
    {.type = "UserNotReady", .stalls = Stalls::kNever, .of_settings = true},
    {.type = "CertificateInvalid", .of_settings = true},
    {.type = "CertificatePending", .stalls = Stalls::kNever, .of_settings = true},
    {.type = "CertificateLacksNames", .stalls = Stalls::kNever, .of_settings = true},
    {.type = "SettingsRefused", .of_settings = true},
    {.type = "NodeTLSPending", .of_settings = true},
    {.type = "ListenerRefused"},
    {.type = "ListenerPending", .stalls = Stalls::kIfItLasts},
    {.type = "PersistenceFailing"},
    {.type = "PersistenceUnavailable"},
    {.type = "StorageUnchanged"},
    {.type = "ForeignVolume"},
    {.type = "ClaimDeleted"},
    {.type = "NodeIncomplete", .stalls = Stalls::kNever},
    {.type = "ForeignKeys"},
    {.type = "CopySetAside", .stalls = Stalls::kNever, .while_down = WhileDown::kKept},
    {.type = "OneCopy"},
    {.type = "WritesAtRisk", .is_note = true},
    {.type = "HashSeedMismatch", .stalls = Stalls::kNever},
    {.type = "SettingsDiffer", .stalls = Stalls::kNever},
    {.type = "ClockSkew", .stalls = Stalls::kNever},
    {.type = "BackupFailing", .stalls = Stalls::kNever},
    {.type = "BackupHeld", .stalls = Stalls::kNever},
    {.type = "ArchiveFailing", .stalls = Stalls::kNever},
    {.type = "JobsUnchanged", .stalls = Stalls::kNever},
    {.type = "RestoreFailing", .stalls = Stalls::kIfItLasts},
    {.type = "FollowFailing", .stalls = Stalls::kIfItLasts},
    {.type = "FollowRefused"},
    {.type = "ReadOnlyCopy", .stalls = Stalls::kIfItLasts},
    {.type = "DeletionProtected", .stalls = Stalls::kNever, .is_note = true},
    {.type = "DeletionUnprotected", .stalls = Stalls::kNever},
    {.type = "NoAutomaticFailover"},
    {.type = "PlacementLimited"},
    {.type = "DrainBlocked", .stalls = Stalls::kNever},
    {.type = "SelectedByOthers", .stalls = Stalls::kNever},
    {.type = "NoMemoryLimit", .stalls = Stalls::kNever},
    {.type = "NoCpuRequest", .stalls = Stalls::kNever},
    {.type = "CrossSlotCommands", .is_note = true},
    {.type = "ClusterFormed", .is_good = true},
    {.type = "SlotsAssigned", .is_good = true},
};

// A Trouble with one of these reasons stalls so, whatever its type.
inline constexpr std::pair<std::string_view, Stalls> kStallsByReason[] = {
    {"NoStorage", Stalls::kNever},          {"NoFiles", Stalls::kNever},          {"CannotGrow", Stalls::kNever},
    {"NotProvisioned", Stalls::kIfItLasts}, {"EarlierOwner", Stalls::kIfItLasts}, {"SecretMissing", Stalls::kIfItLasts},
};

// A type that a newer operator has written gets the defaults.
constexpr ConditionKind condition_kind(std::string_view type) {
  for (const ConditionKind& kind : kConditions) {
    if (kind.type == type) return kind;
  }
  return {.type = type};
}

}  // namespace guccho::ops
