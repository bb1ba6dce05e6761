// Prints and parses timeline histories and epoch records.
#include "node/timelines/history_text.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

namespace guccho::timelines {
namespace {

constexpr std::string_view kEpochRecordPrefix = "guccho-epoch:";

// Takes a number and the separator behind it off the front of the text. The last number has no separator.
template <class Number>
bool take_number(std::string_view& text, Number& number, char separator, int base = 10) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number.value, base);
  if (error != std::errc()) return false;
  text.remove_prefix(static_cast<size_t>(end - text.data()));
  if (text.empty()) return true;
  const bool is_separated = text.front() == separator && text.size() > 1;
  text.remove_prefix(1);
  return is_separated;
}

}  // namespace

std::string print_history(const TimelineHistory& history) {
  if (!history.is_known()) return "-";
  std::string text = fmt::format("{:x}:{}:{}:{}", history.root.value, history.epoch.value, history.last_write.value,
                                 history.end.value);
  char separator = ':';
  for (const Timeline& timeline : history.timelines) {
    text += fmt::format("{}{:x}@{}", separator, timeline.name.value, timeline.start.value);
    separator = ',';
  }
  return text;
}

TimelineHistory parse_history(std::string_view text) {
  TimelineHistory history;
  bool is_valid = take_number(text, history.root, ':', 16) && take_number(text, history.epoch, ':') &&
                  take_number(text, history.last_write, ':') && take_number(text, history.end, ':');
  while (is_valid && !text.empty() && history.timelines.size() <= TimelineHistory::kMostTimelines) {
    Timeline& timeline = history.timelines.emplace_back();
    is_valid = take_number(text, timeline.name, '@', 16) && take_number(text, timeline.start, ',');
  }
  return is_valid && history.is_known() && is_well_formed(history) ? history : TimelineHistory();
}

bool EpochRecord::is_news_to(const TimelineHistory& history) const {
  return history.is_known() && (epoch > history.epoch || (history.root == TimelineName() && root != history.root));
}

void EpochRecord::apply_to(TimelineHistory& history) const {
  if (!history.is_known()) return;
  history.epoch = std::max(history.epoch, epoch);
  if (history.root == TimelineName()) history.root = root;
}

std::string print_epoch_record(const EpochRecord& record) {
  return fmt::format("{}{}:{:x}", kEpochRecordPrefix, record.epoch.value, record.root.value);
}

std::optional<EpochRecord> parse_epoch_record(std::string_view text) {
  if (!text.starts_with(kEpochRecordPrefix)) return std::nullopt;
  text.remove_prefix(kEpochRecordPrefix.size());
  EpochRecord record;
  if (!take_number(text, record.epoch, ':') || !take_number(text, record.root, ':', 16)) return std::nullopt;
  return record;
}

}  // namespace guccho::timelines
