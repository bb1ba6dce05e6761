// Dates and times in UTC, and their texts in the formats of strftime and strptime for the C locale.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace guccho::search::aggregate {

struct CivilTime {
  // Returns nullopt outside the years 0 to 9999.
  static std::optional<CivilTime> at(double unix_seconds);
  // Ignores `weekday` and `day_of_year`. A day outside the month counts into the adjacent ones.
  int64_t unix_seconds() const;

  // A parsed time keeps these defaults where its format says nothing, as with a zeroed `struct tm`.
  int year = 1900;
  int month = 1;
  int day = 0;
  int hour = 0;
  int minute = 0;
  int second = 0;
  int weekday = 0;      // Sunday is 0
  int day_of_year = 0;  // 1 January is 0
};

// Both return nullopt if the format has an unknown conversion.
std::optional<std::string> format_time(const CivilTime& time, std::string_view format);
// Returns Unix seconds, or nullopt if the start of `text` does not fit the format.
std::optional<int64_t> parse_time(std::string_view text, std::string_view format);

}  // namespace guccho::search::aggregate
