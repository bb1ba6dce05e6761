// The one list of the reasons why a node is incomplete. INFO, the metrics and the admin service show it, and their
// readers need not know the features behind it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/time.h"

namespace guccho::metrics {

enum class IncompleteKind : uint8_t {
  kLoading,
  kAwaitingData,
  kFilling,
  kSyncing,
  kIndexBuilding,
  kVectorsUnlinked,
  kIndexMissing,
};
inline constexpr std::array<std::string_view, 7> kIncompleteNames = {
    "Loading", "AwaitingData", "Filling", "Syncing", "IndexBuilding", "VectorsUnlinked", "IndexMissing"};

// What a feature tells about itself.
struct IncompleteFinding {
  IncompleteKind kind = IncompleteKind::kLoading;
  // It follows the node's name in a sentence. It has no figure, since each change of it would be a write of the status.
  std::string message;
  // Any number that grows while the work advances. Nullopt: the node is doing nothing that ends this reason.
  std::optional<int64_t> progress;
};

struct IncompleteReason {
  std::string_view name;
  std::string message;
  Millis age{0};
  bool is_advancing = false;
};

class IncompleteReasons {
 public:
  // Work has stalled if its progress has reached no new height for this long.
  static constexpr Millis kLongestStandstill{60'000};

  // `findings` has all present reasons. Call it several times a second.
  std::vector<IncompleteReason> update(Instant now, std::span<const IncompleteFinding> findings);

 private:
  struct History {
    Instant began;
    Instant advanced;
    int64_t most_progress = INT64_MIN;
  };
  std::array<std::optional<History>, kIncompleteNames.size()> histories_;
};

}  // namespace guccho::metrics
