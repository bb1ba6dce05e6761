// The frames carry decimal numbers with blanks between. A later release may add numbers at the end of a summary.
#include "node/settings/exchange.h"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <utility>

namespace guccho::settings {

using Type = bus::LightFrame::Type;

void Exchange::open(Link link, const NodeId& peer, bool is_encrypted) {
  ends_.try_emplace(link, End{.peer = peer, .is_encrypted = is_encrypted});
}

const Exchange::Peer* Exchange::find(const NodeId& peer) const {
  const auto found = peers_.find(peer);
  return found != peers_.end() ? &found->second : nullptr;
}

void Exchange::keep_peers_if(const std::function<bool(const NodeId&)>& is_member) {
  std::erase_if(peers_, [&](const auto& entry) { return !is_member(entry.first); });
  std::erase_if(ends_, [&](const auto& entry) { return !is_member(entry.second.peer); });
}

// ---- receiving ----

std::optional<Exchange::Summary> Exchange::summary_in(std::string_view text) {
  std::array<uint64_t, 8> numbers{};
  for (uint64_t& number : numbers) {
    const std::optional<uint64_t> taken = take_number(text);
    if (!taken) return std::nullopt;
    number = *taken;
  }
  const auto [sent, receipt, versions, values, refusals, has_heard, has_sent_all, is_informed] = numbers;
  return Summary{sent, receipt, versions, values, refusals, has_heard != 0, has_sent_all != 0, is_informed != 0};
}

void Exchange::take_summary(End& end, const Summary& summary) {
  // The peer has only now opened its end, so it has dropped what came before.
  if (!summary.has_heard) end = {.peer = end.peer, .is_encrypted = end.is_encrypted};
  end.heard = summary;
  Peer& peer = peers_[end.peer];
  peer.receipt = std::max(peer.receipt, summary.receipt);
  peer.values = summary.values;
  peer.refusals = summary.refusals;
  peer.has_sent_all |= summary.has_sent_all;
  peer.is_informed |= summary.has_sent_all && summary.is_informed;
}

bool Exchange::receive(Link link, const bus::LightFrame& frame, Table& table) {
  End& end = ends_.at(link);
  if (frame.type == Type::kSettingsSummary) {
    const std::optional<Summary> summary = summary_in(frame.name);
    if (summary) take_summary(end, *summary);
    return summary.has_value();
  }
  std::string_view value = frame.text;
  const std::optional<Version> version = take_version(value);
  if (!version || version->stamp == Version::kUnshared) return false;
  if (end.is_encrypted || frame.name != kBusSecret)
    table.merge({std::string(frame.name), *version, std::string(value)});
  return true;
}

// ---- sending ----

void Exchange::send_settings(Link link, End& end, const Table& table) {
  if (!end.heard) return;
  bool has_sent_all = true;
  const auto send_one = [&](Sequence sequence, const Setting& s) {
    has_sent_all = host_.has_room(link);
    if (!has_sent_all) return false;
    end.sent = sequence;
    if (s.is_shared() && (end.is_encrypted || s.name != kBusSecret)) {
      const std::string text = fmt::format("{} {} {}", s.version.stamp, s.version.tie, s.value);
      host_.transmit(link, {.type = Type::kSetting, .name = s.name, .text = text});
    }
    return true;
  };
  if (end.heard->versions != table.digest_of_versions()) table.for_each_after(end.sent, send_one);
  if (has_sent_all) end.sent = table.head();
}

// A debt stays as it is until it is paid, so that a steady flow of changes cannot put the receipt off.
void Exchange::review_debt(End& end, const Table& table, Sequence saved) {
  while (end.heard && end.receipt != end.heard->sent) {
    const Debt debt = end.debt.value_or(Debt{end.heard->sent, table.head()});
    end.debt = debt;
    if (saved < debt.ours || !table.is_settled(debt.ours)) return;
    end.receipt = debt.theirs;
    end.debt.reset();
  }
}

void Exchange::send_summary(Link link, End& end, const Summary& s) {
  if (std::exchange(end.told, s) == s) return;
  const std::string text = fmt::format("{} {} {} {} {} {:d} {:d} {:d}", s.sent, s.receipt, s.versions, s.values,
                                       s.refusals, s.has_heard, s.has_sent_all, s.is_informed);
  host_.transmit(link, {.type = Type::kSettingsSummary, .name = text});
}

bool Exchange::flush(const Table& table, Sequence saved, bool is_informed) {
  bool is_done = true;
  for (auto& [link, end] : ends_) {
    if (!host_.has_room(link)) {
      is_done = false;
      continue;
    }
    send_settings(link, end, table);
    review_debt(end, table, saved);
    const bool has_sent_all = end.heard && end.sent == table.head();
    is_done &= has_sent_all || !end.heard;
    send_summary(link, end,
                 {end.sent, end.receipt, table.digest_of_versions(), table.digest_of_values(),
                  table.digest_of_refusals(), end.heard.has_value(), has_sent_all, is_informed});
  }
  return is_done;
}

}  // namespace guccho::settings
