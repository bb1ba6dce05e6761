// Parses IP addresses without inet_pton(), because the core must not include socket headers.
#include "node/cluster/membership/ip_address.h"

#include <charconv>
#include <cstdint>

namespace guccho::cluster {
namespace {

bool all_hex(std::string_view text) {
  return text.find_first_not_of("0123456789abcdefABCDEF") == std::string_view::npos;
}

// An IPv4 address has four numbers up to 255, without leading zeros.
bool is_ipv4(std::string_view text) {
  for (int part = 0; part < 4; ++part) {
    const std::string_view number = text.substr(0, text.find('.'));
    uint8_t value = 0;
    const auto [end, ec] = std::from_chars(number.data(), number.data() + number.size(), value);
    if (number.empty() || ec != std::errc() || end != number.data() + number.size()) return false;
    if (number.size() > 1 && number.front() == '0') return false;
    text.remove_prefix(number.size());
    if (text.empty()) return part == 3;
    text.remove_prefix(1);
  }
  return false;
}

// An IPv6 address has eight groups of up to four hexadecimal digits. One "::" may replace a run of zero groups. An IPv4
// address may replace the last two groups.
bool is_ipv6(std::string_view text) {
  size_t groups = 0;
  bool gap = text.starts_with("::");
  if (gap) text.remove_prefix(2);
  while (!text.empty()) {
    const std::string_view group = text.substr(0, text.find(':'));
    text.remove_prefix(group.size());
    if (group.find('.') != std::string_view::npos) {
      if (!text.empty() || !is_ipv4(group)) return false;
      groups += 2;
      break;
    }
    if (group.empty() || group.size() > 4 || !all_hex(group)) return false;
    ++groups;
    if (text.empty()) break;
    text.remove_prefix(1);
    if (text.empty()) return false;
    if (text.front() != ':') continue;
    if (gap) return false;
    gap = true;
    text.remove_prefix(1);
  }
  return gap ? groups < 8 : groups == 8;
}

}  // namespace

bool is_ip_address(std::string_view text) {
  return is_ipv4(text) || is_ipv6(text);
}

}  // namespace guccho::cluster
