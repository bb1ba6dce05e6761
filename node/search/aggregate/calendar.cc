// Converts and prints times. The C library's functions would depend on the process's locale and time zone.
#include "node/search/aggregate/calendar.h"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>

namespace guccho::search::aggregate {
namespace {

constexpr double kStartOfYear0 = -62'167'219'200;
constexpr double kStartOfYear10000 = 253'402'300'800;

struct Shorthand {
  char letter;
  std::string_view format;
};

constexpr Shorthand kShorthands[] = {
    {'c', "%a %b %e %H:%M:%S %Y"},
    {'D', "%m/%d/%y"},
    {'F', "%Y-%m-%d"},
    {'h', "%b"},
    {'n', "\n"},
    {'r', "%I:%M:%S %p"},
    {'R', "%H:%M"},
    {'t', "\t"},
    {'T', "%H:%M:%S"},
    {'x', "%m/%d/%y"},
    {'X', "%H:%M:%S"},
};

int days_since_monday(const CivilTime& time) {
  return (time.weekday + 6) % 7;
}

// In ISO 8601, a week belongs to the year of its Thursday.
CivilTime thursday_of_week(CivilTime time) {
  time.day += 3 - days_since_monday(time);
  return CivilTime::at(static_cast<double>(time.unix_seconds())).value_or(time);
}

std::string two_digits(int number) {
  return fmt::format("{:02}", number);
}

std::optional<std::string> print_conversion(const CivilTime& time, char letter) {
  // clang-format off
  switch (letter) {
    case 'Y': return std::to_string(time.year);
    case 'C': return two_digits(time.year / 100);
    case 'y': return two_digits(time.year % 100);
    case 'm': return two_digits(time.month);
    case 'B': return std::string(kMonthNames[time.month - 1]);
    case 'b': return std::string(kMonthNames[time.month - 1].substr(0, 3));
    case 'd': return two_digits(time.day);
    case 'e': return fmt::format("{:2}", time.day);
    case 'j': return fmt::format("{:03}", time.day_of_year + 1);
    case 'A': return std::string(kWeekdayNames[time.weekday]);
    case 'a': return std::string(kWeekdayNames[time.weekday].substr(0, 3));
    case 'u': return std::to_string(days_since_monday(time) + 1);
    case 'w': return std::to_string(time.weekday);
    case 'U': return two_digits((time.day_of_year + 7 - time.weekday) / 7);
    case 'W': return two_digits((time.day_of_year + 7 - days_since_monday(time)) / 7);
    case 'V': return two_digits(thursday_of_week(time).day_of_year / 7 + 1);
    case 'G': return std::to_string(thursday_of_week(time).year);
    case 'H': return two_digits(time.hour);
    case 'I': return two_digits((time.hour + 11) % 12 + 1);
    case 'p': return time.hour < 12 ? "AM" : "PM";
    case 'M': return two_digits(time.minute);
    case 'S': return two_digits(time.second);
    case 's': return std::to_string(time.unix_seconds());
    case 'z': return "+0000";
    case 'Z': return "GMT";
    case '%': return "%";
    default: return std::nullopt;
  }
  // clang-format on
}

}  // namespace

std::optional<CivilTime> CivilTime::at(double unix_seconds) {
  namespace chrono = std::chrono;
  const bool in_range = unix_seconds >= kStartOfYear0 && unix_seconds < kStartOfYear10000;  // false for NaN
  if (!in_range) return std::nullopt;
  const chrono::sys_seconds moment{chrono::seconds(static_cast<int64_t>(unix_seconds))};
  const auto midnight = chrono::floor<chrono::days>(moment);
  const chrono::year_month_day date(midnight);
  const auto seconds = static_cast<int>((moment - midnight).count());
  return CivilTime{
      .year = int{date.year()},
      .month = static_cast<int>(unsigned{date.month()}),
      .day = static_cast<int>(unsigned{date.day()}),
      .hour = seconds / 3600,
      .minute = seconds / 60 % 60,
      .second = seconds % 60,
      .weekday = static_cast<int>(chrono::weekday(midnight).c_encoding()),
      .day_of_year = static_cast<int>((midnight - chrono::sys_days(date.year() / 1 / 1)).count()),
  };
}

int64_t CivilTime::unix_seconds() const {
  const int64_t days = std::chrono::sys_days(std::chrono::year(year) / month / 1).time_since_epoch().count() + day - 1;
  return ((days * 24 + hour) * 60 + minute) * 60 + second;
}

std::string expand_time_format(std::string_view format) {
  std::string out;
  while (!format.empty()) {
    const std::string_view item = format.substr(0, format.front() == '%' ? 2 : 1);
    const auto* shorthand = std::ranges::find(kShorthands, item.back(), &Shorthand::letter);
    out += item.size() == 2 && shorthand != std::end(kShorthands) ? shorthand->format : item;
    format.remove_prefix(item.size());
  }
  return out;
}

std::optional<std::string> format_time(const CivilTime& time, std::string_view format) {
  const std::string expanded = expand_time_format(format);
  std::string out;
  for (size_t i = 0; i < expanded.size(); ++i) {
    if (expanded[i] != '%') {
      out.push_back(expanded[i]);
    } else if (const std::optional<std::string> text = print_conversion(time, expanded[++i])) {
      out += *text;
    } else {
      return std::nullopt;
    }
  }
  return out;
}

}  // namespace guccho::search::aggregate
