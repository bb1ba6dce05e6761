// A shared setting is one value that all nodes of a cluster should have. docs/internals/shared-settings.md has the
// design.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/base/types.h"

namespace guccho::settings {

// The name of a setting tells its kind.
enum class Kind : uint8_t {
  kDirective,  // "timeout"; the value is what CONFIG GET shows
  kUser,       // "user NAME"; the value is what ACL LIST shows after the name, and is empty for a deleted user
  kBus,        // "bus ..."; node/guard has these
};

inline constexpr std::string_view kBusSecret = "bus secret";

Kind kind_of(std::string_view name);
std::string name_of_user(std::string_view user);
// For a name of the kind kUser.
std::string_view user_in(std::string_view name);

// The greater version wins.
struct Version {
  // With this stamp a setting stays at its node, and any other version replaces it.
  static constexpr int64_t kUnshared = 0;
  static constexpr int64_t kGreatest = INT64_MAX / 2;

  int64_t stamp = kUnshared;
  uint64_t tie = 0;  // decides between two changes with one stamp
  friend auto operator<=>(const Version&, const Version&) = default;
};

struct Setting {
  std::string name;
  Version version;
  std::string value;

  bool is_shared() const { return version.stamp != Version::kUnshared; }
  bool is_deleted_user() const { return value.empty() && kind_of(name) == Kind::kUser; }
  friend bool operator==(const Setting&, const Setting&) = default;
};

// Two nodes that call it with the same arguments get the same version.
Setting make_setting(std::string name, int64_t stamp, std::string value);

// Removes a decimal number, and the blank after it, from the front of `text`.
std::optional<uint64_t> take_number(std::string_view& text);
// Likewise a stamp and a tie.
std::optional<Version> take_version(std::string_view& text);

}  // namespace guccho::settings
