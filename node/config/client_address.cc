// The text forms of IPv4 and IPv6 addresses, as inet_pton reads them. A pure folder cannot include its header.
#include "node/config/client_address.h"

#include <algorithm>
#include <ranges>

#include "node/config/fields.h"

namespace guccho::config {
namespace {

bool is_ipv4(std::string_view text) {
  const auto is_byte = [](const auto& part) {
    const std::string_view digits(part.begin(), part.end());
    return !digits.starts_with('-') && parse_integer(digits).value_or(256) < 256;
  };
  return std::ranges::count(text, '.') == 3 && std::ranges::all_of(std::views::split(text, '.'), is_byte);
}

// How many groups of 16 bits the text has. Nothing: one of them is wrong.
std::optional<int> count_groups(std::string_view text, bool may_end_in_ipv4) {
  int groups = 0;
  for (const auto part : std::views::split(text, ':')) {
    const std::string_view digits(part.begin(), part.end());
    if (may_end_in_ipv4 && digits.end() == text.end() && is_ipv4(digits)) return groups + 2;
    const bool is_hex = digits.find_first_not_of("0123456789abcdefABCDEF") == std::string_view::npos;
    if (digits.empty() || digits.size() > 4 || !is_hex) return std::nullopt;
    ++groups;
  }
  return groups;
}

bool is_ipv6(std::string_view text) {
  constexpr int kGroups = 8;
  const size_t gap = text.find("::");
  if (gap == std::string_view::npos) return count_groups(text, true) == kGroups;
  const std::optional<int> before = count_groups(text.substr(0, gap), false);
  const std::optional<int> after = count_groups(text.substr(gap + 2), true);
  return before && after && *before + *after < kGroups;
}

}  // namespace

Status check_client_address(const Directive& directive, const Config& config) {
  const std::string& ipv4 = config.cluster_announce_client_ipv4;
  const std::string& ipv6 = config.cluster_announce_client_ipv6;
  if (directive.name == "cluster-announce-client-ipv4" && !ipv4.empty() && !is_ipv4(ipv4)) {
    return fail("Invalid IPv4 address");
  }
  if (directive.name == "cluster-announce-client-ipv6" && !ipv6.empty() && !is_ipv6(ipv6)) {
    return fail("Invalid IPv6 address");
  }
  return {};
}

}  // namespace guccho::config
