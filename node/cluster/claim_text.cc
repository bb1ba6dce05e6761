// Printing and parsing claims.
#include "node/cluster/claim_text.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

namespace guccho::cluster {
namespace {

// Returns the text before the next separator, and removes both from `text`.
std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), part.size() + 1));
  return part;
}

std::optional<ConfigEpoch> parse_claim_epoch(std::string_view text) {
  uint64_t value = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), value);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  return ConfigEpoch(value);
}

}  // namespace

std::string print_slot_list(const std::vector<SlotRange>& ranges) {
  std::string out;
  for (const SlotRange& range : ranges) {
    out += fmt::format("{}{}-{}", out.empty() ? "" : ",", range.first.value, range.last.value);
  }
  return out.empty() ? "-" : out;
}

std::optional<std::vector<SlotRange>> parse_slot_list(std::string_view text) {
  std::vector<SlotRange> ranges;
  if (text == "-") return ranges;
  do {
    std::string_view range = take_until(text, ',');
    const auto first = parse_slot(take_until(range, '-'));
    const auto last = parse_slot(range);
    if (!first || !last || *first > *last || (!ranges.empty() && ranges.back().last >= *first)) return std::nullopt;
    ranges.push_back({*first, *last});
  } while (!text.empty());
  return ranges;
}

std::string print_claim(const bus::Claim& claim) {
  return fmt::format("{} {} {} {} {} {}", claim.from.view(), claim.to.view(), claim.epoch.value, claim.kept_epoch.value,
                     print_slot_list(claim.moved), print_slot_list(claim.kept));
}

std::optional<bus::Claim> parse_claim(std::string_view text) {
  if (text.starts_with(' ')) text.remove_prefix(1);
  const auto from = NodeId::parse(take_until(text, ' '));
  const auto to = NodeId::parse(take_until(text, ' '));
  const auto epoch = parse_claim_epoch(take_until(text, ' '));
  const auto kept_epoch = parse_claim_epoch(take_until(text, ' '));
  const auto moved = parse_slot_list(take_until(text, ' '));
  const auto kept = parse_slot_list(text);
  if (!from || !to || !epoch || !kept_epoch || !moved || !kept) return std::nullopt;
  return bus::Claim{*from, *to, *epoch, *kept_epoch, *moved, *kept};
}

}  // namespace guccho::cluster
