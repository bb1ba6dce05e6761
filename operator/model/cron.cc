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

bool add_cron_item(std::string_view item, const CronField& field, std::bitset<64>& values) {
  const std::vector<std::string_view> stepped = cron_parts(item, '/');
  const std::vector<std::string_view> ends = cron_parts(stepped[0], '-');
  const bool is_all = stepped[0] == "*";
  const int step = stepped.size() == 2 ? cron_number(stepped[1], {"", 0, 0}) : 1;
  const int first = is_all ? field.least : cron_number(ends[0], field);
  const int last = ends.size() == 2 ? cron_number(ends[1], field) : is_all || stepped.size() == 2 ? field.most : first;
  if (stepped.size() > 2 || ends.size() > 2 || step < 1 || step > field.most) return false;
  if (first < field.least || last > field.most || first > last) return false;
  for (int value = first; value <= last; value += step) values.set(static_cast<size_t>(value));
  return true;
}

}  // namespace

Result<Cron> Cron::parse(std::string_view text) {
  std::vector<std::string_view> words = cron_parts(text, ' ');
  std::erase(words, "");
  if (words.size() != kCronFields.size()) return fail(fmt::format("it has {} fields instead of five", words.size()));
  Cron out;
  for (size_t i = 0; i < words.size(); ++i) {
    const CronField& field = kCronFields.at(i);
    for (const std::string_view item : cron_parts(words[i], ',')) {
      if (add_cron_item(item, field, out.fields_.at(i))) continue;
      return fail(fmt::format("'{}' is no {} from {} to {}", item, field.name, field.least, field.most));
    }
  }
  if (out.fields_[4].test(7)) out.fields_[4].set(0);
  out.needs_both_days_ = words[2].starts_with('*') || words[4].starts_with('*');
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
