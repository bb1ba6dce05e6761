// Version numbers, and the oldest release that the operator works with.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "operator/model/redis_cluster.h"

namespace guccho::ops {

using VersionNumbers = std::array<uint64_t, 3>;
// Of "1.2.3" or "v1.2.3"; nothing for any other text.
std::optional<VersionNumbers> version_numbers(std::string_view version);
// "1.2.3" of "registry:5000/guccho:1.2.3"; empty: the image has no tag.
std::string_view image_tag(std::string_view image);

inline constexpr std::string_view kOldestRelease = "0.5.0";
// False for a text that is no version.
bool is_too_old(std::string_view version);

// The condition of a cluster that the operator leaves untouched for that reason (operator/plan/old_release.h).
inline constexpr const char* kReleaseTooOld = "ReleaseTooOld";
inline bool is_left_untouched(const RedisClusterStatus& status) {
  return status.condition(kReleaseTooOld) != nullptr;
}

}  // namespace guccho::ops
