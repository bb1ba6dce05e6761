// Converts times by <chrono> and prints them by strftime_l(), whatever the locale and time zone of the process.
#include "node/search/aggregate/calendar.h"

#include <chrono>
#include <clocale>
#include <ctime>

namespace guccho::search::aggregate {
namespace {

constexpr double kStartOfYear0 = -62'167'219'200;
constexpr double kStartOfYear10000 = 253'402'300'800;

// These are the conversions of the manual. strftime_l() would copy an unknown one and report no error.
constexpr std::string_view kConversions = "aAbBcCdDeFGhHIjmMnprRStTuUVwWxXyYzZ%";

std::optional<std::string> print_conversion(const CivilTime& time, char letter) {
  if (letter == 's') return std::to_string(time.unix_seconds());  // strftime_l() would use the local time zone
  if (!kConversions.contains(letter)) return std::nullopt;
  static auto* const c_locale = newlocale(LC_ALL_MASK, "C", nullptr);
  const std::tm fields{.tm_sec = time.second,
                       .tm_min = time.minute,
                       .tm_hour = time.hour,
                       .tm_mday = time.day,
                       .tm_mon = time.month - 1,
                       .tm_year = time.year - 1900,
                       .tm_wday = time.weekday,
                       .tm_yday = time.day_of_year,
                       .tm_zone = "GMT"};
  const char format[] = {'%', letter, '\0'};
  char text[32];  // %c is the longest, with 24 bytes
  return std::string(text, strftime_l(text, sizeof text, format, &fields, c_locale));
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

std::optional<std::string> format_time(const CivilTime& time, std::string_view format) {
  std::string out;
  for (size_t i = 0; i < format.size(); ++i) {
    if (format[i] != '%') {
      out.push_back(format[i]);
    } else if (const auto text = ++i < format.size() ? print_conversion(time, format[i]) : std::nullopt) {
      out += *text;
    } else {
      return std::nullopt;
    }
  }
  return out;
}

}  // namespace guccho::search::aggregate
