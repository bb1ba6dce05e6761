// The version of this release, and those of Redis and Valkey that it follows.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace guccho {

// Three numbers, such as "1.2.3".
std::string_view release_version();
std::array<uint8_t, 3> release_numbers();

// The version of Redis whose commands and replies this server gives, as clients are told (HELLO, INFO).
inline constexpr std::string_view kRedisVersion = "7.4.0";
inline constexpr int kRedisVersionNumber = 0x070400;
// The version of Valkey whose commands and formats it knows besides.
inline constexpr std::string_view kValkeyVersion = "9.1.0";
inline constexpr int kValkeyVersionNumber = 0x090100;
inline constexpr std::string_view kServerName = "guccho";

// The modules of Redis whose commands we have. Clients look for them by these names.
struct Module {
  std::string_view name;
  int version = 0;
};
inline constexpr Module kJsonModule{"ReJSON", 80000};
inline constexpr Module kSearchModule{"search", 21020};
inline constexpr Module kBloomModule{"bf", 80000};
inline constexpr Module kSeriesModule{"timeseries", 80800};
inline constexpr std::array kModules = {kJsonModule, kSearchModule, kBloomModule, kSeriesModule};

}  // namespace guccho
