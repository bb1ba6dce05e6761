// Reading the fields, and searching day by day and minute by minute.
#include "operator/model/cron.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <string>
#include <vector>

namespace guccho::ops {
namespace {

struct CronField {
  std::string_view name;
  int least;
  int most;
  std::string_view words = {};  // three letters each, from `least` on
};
constexpr std::array<CronField, 5> kCronFields = {{{"minute", 0, 59},
                                                   {"hour", 0, 23},
                                                   {"day of the month", 1, 31},
                                                   {"month", 1, 12, "janfebmaraprmayjunjulaugsepoctnovdec"},
                                                   {"day of the week", 0, 7, "sunmontuewedthufrisat"}}};
constexpr std::array<std::pair<std::string_view, std::string_view>, 7> kCronMacros = {{{"@yearly", "0 0 1 1 *"},
                                                                                       {"@annually", "0 0 1 1 *"},
                                                                                       {"@monthly", "0 0 1 * *"},
                                                                                       {"@weekly", "0 0 * * 0"},
                                                                                       {"@daily", "0 0 * * *"},
                                                                                       {"@midnight", "0 0 * * *"},
                                                                                       {"@hourly", "0 * * * *"}}};

std::vector<std::string_view> cron_parts(std::string_view text, char separator) {
  std::vector<std::string_view> out;
  for (size_t end = 0; end != text.npos; text.remove_prefix(std::min(end + 1, text.size()))) {
    end = text.find(separator);
    out.push_back(text.substr(0, end));
  }
  return out;
}

// -1: it is none.
int cron_number(std::string_view text, const CronField& field) {
  std::string word(text);
  for (char& letter : word) letter = static_cast<char>(letter | ' ');
  if (const size_t at = field.words.find(word); word.size() == 3 && at != text.npos && at % 3 == 0) {
    return field.least + static_cast<int>(at / 3);
  }
  int number = -1;
  return std::from_chars(text.data(), text.data() + text.size(), number).ptr == text.data() + text.size() ? number : -1;
}

bool is_cron_wildcard(std::string_view item) {
  return item == "*" || item == "?" || item == "*/1" || item == "?/1";
}

// Unlike crontab, a CronJob takes `*/2` for a restriction.
bool has_cron_wildcard(std::string_view list) {
  return std::ranges::any_of(cron_parts(list, ','), is_cron_wildcard);
}

bool add_cron_item(std::string_view item, const CronField& field, std::bitset<64>& values) {
  const std::vector<std::string_view> stepped = cron_parts(item, '/');
  const std::vector<std::string_view> ends = cron_parts(stepped[0], '-');
  const bool is_all = is_cron_wildcard(stepped[0]);
  const int step = stepped.size() == 2 ? cron_number(stepped[1], {"", 0, 0}) : 1;
  const int first = is_all ? field.least : cron_number(ends[0], field);
  // An open range of weekdays ends on Saturday, although 7 names Sunday too.
  const int open_end = &field == &kCronFields.back() ? std::max(first, 6) : field.most;
  const int last = ends.size() == 2 ? cron_number(ends[1], field) : is_all || stepped.size() == 2 ? open_end : first;
  if (stepped.size() > 2 || ends.size() > 2 || step < 1) return false;
  if (first < field.least || last > field.most || first > last) return false;
  for (int64_t value = first; value <= last; value += step) values.set(static_cast<size_t>(value));
  return true;
}

// Reads "1h30m". Returns 0 for anything but whole minutes.
std::chrono::minutes cron_period(std::string_view text) {
  int64_t seconds = 0;
  for (const auto& [unit, length] : {std::pair('h', 3600), {'m', 60}, {'s', 1}}) {
    const size_t end = text.find(unit);
    if (end == text.npos) continue;
    const int64_t count = cron_number(text.substr(0, end), {"", 0, 0});
    if (count < 0 || count > 1'000'000) return {};
    seconds += count * length;
    text.remove_prefix(end + 1);
  }
  return std::chrono::minutes(text.empty() && seconds % 60 == 0 ? seconds / 60 : 0);
}

}  // namespace

Result<Cron> Cron::parse(std::string_view text) {
  Cron out;
  if (constexpr std::string_view kEvery = "@every "; text.starts_with(kEvery)) {
    out.period_ = cron_period(text.substr(kEvery.size()));
    if (out.period_.count() == 0) return fail("@every needs whole minutes, such as 1h30m");
    return out;
  }
  for (const auto& [macro, fields] : kCronMacros) {
    if (text == macro) text = fields;
  }
  std::vector<std::string_view> words = cron_parts(text, ' ');
  std::erase(words, "");
  if (words.size() != kCronFields.size()) return fail(fmt::format("it has {} fields instead of five", words.size()));
  for (size_t i = 0; i < words.size(); ++i) {
    const CronField& field = kCronFields.at(i);
    for (const std::string_view item : cron_parts(words[i], ',')) {
      if (add_cron_item(item, field, out.fields_.at(i))) continue;
      return fail(fmt::format("'{}' is no {} from {} to {}", item, field.name, field.least, field.most));
    }
  }
  if (out.fields_[4].test(7)) out.fields_[4].set(0);
  out.needs_both_days_ = has_cron_wildcard(words[2]) || has_cron_wildcard(words[4]);
  if (!out.first_after(UnixMillis())) return fail("there is no such day");
  return out;
}

bool Cron::has_day(std::chrono::days day) const {
  const std::chrono::sys_days since(day);
  const std::chrono::year_month_day date(since);
  const bool of_month = fields_[2].test(static_cast<unsigned>(date.day()));
  const bool of_week = fields_[4].test(std::chrono::weekday(since).c_encoding());
  return fields_[3].test(static_cast<unsigned>(date.month())) &&
         (needs_both_days_ ? of_month && of_week : of_month || of_week);
}

std::optional<UnixMillis> Cron::nearest(UnixMillis time, int direction) const {
  using std::chrono::days;
  using std::chrono::minutes;
  constexpr days kLongestGap{9 * 366};  // between two leap days
  const minutes begin = std::chrono::floor<minutes>(time.time_since_epoch());
  if (period_.count() != 0)
    return UnixMillis((direction > 0 ? begin + period_ : begin - minutes(1)) / period_ * period_);
  for (minutes at = begin + minutes(direction); std::chrono::abs(at - begin) < kLongestGap; at += minutes(direction)) {
    const days day = std::chrono::floor<days>(at);
    const auto minute = static_cast<size_t>((at - day).count());
    if (!has_day(day)) {
      at = direction > 0 ? day + days(1) - minutes(1) : minutes(day);
    } else if (fields_[1].test(minute / 60) && fields_[0].test(minute % 60)) {
      return UnixMillis(at);
    }
  }
  return std::nullopt;
}

}  // namespace guccho::ops
