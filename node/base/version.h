// The version of this release, and those of Redis and Valkey that it follows.
#pragma once

#include <string_view>

namespace guccho {

// Three numbers, such as "0.2.0".
std::string_view release_version();

// The version of Redis whose commands and replies this server gives, as clients are told (HELLO, INFO).
inline constexpr std::string_view kRedisVersion = "7.4.0";
inline constexpr int kRedisVersionNumber = 0x070400;
// The version of Valkey whose commands and formats it knows besides.
inline constexpr std::string_view kValkeyVersion = "9.1.0";
inline constexpr int kValkeyVersionNumber = 0x090100;
inline constexpr std::string_view kServerName = "guccho";

// The module of Redis whose JSON commands we have.
inline constexpr std::string_view kJsonModuleName = "ReJSON";
inline constexpr int kJsonModuleVersion = 80000;

}  // namespace guccho
