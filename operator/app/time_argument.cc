// The time of day is found first, and the words around it are the date.
#include "operator/app/time_argument.h"

#include <absl/time/time.h>
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <map>
#include <optional>
#include <regex>
#include <set>

namespace guccho::ops::app {
namespace {

using std::chrono::seconds;

// As "1H30M" or "10 MINUTES". absl::ParseDuration knows neither words nor days.
std::optional<Millis> read_duration(std::string text) {
  static const std::regex kPart(R"(^ ?(\d{1,6}) ?(SECONDS?|SECS?|S|MINUTES?|MINS?|M|HOURS?|H|DAYS?|D|WEEKS?|W))");
  static const std::map<char, int64_t> kSeconds = {{'S', 1}, {'M', 60}, {'H', 3600}, {'D', 86'400}, {'W', 604'800}};
  Millis sum{0};
  for (std::smatch part; std::regex_search(text, part, kPart); text = part.suffix().str())
    sum += seconds(std::stoll(part[1]) * kSeconds.at(part.str(2)[0]));
  return text.empty() ? std::optional(sum) : std::nullopt;
}

std::optional<UnixMillis> read_relative(const std::string& text, UnixMillis now) {
  static const std::regex kRelative("(.+) AGO|NOW ?-(.+)");
  if (text == "NOW") return now;
  std::smatch parts;
  if (!std::regex_match(text, parts, kRelative)) return std::nullopt;
  const std::optional<Millis> duration = read_duration(parts.str(1) + parts.str(2));
  return duration ? std::optional(now - *duration) : std::nullopt;
}

// Eight or fourteen digits are more likely a date without its separators.
std::optional<UnixMillis> read_epoch(const std::string& text) {
  static const std::regex kEpoch(R"(@?(\d{10}(?:\.\d+)?)|(\d{13}))");
  std::smatch parts;
  absl::Duration since;
  if (!std::regex_match(text, parts, kEpoch) ||
      !absl::ParseDuration(parts[1].matched ? parts.str(1) + "s" : text + "ms", &since)) {
    return std::nullopt;
  }
  return UnixMillis(absl::ToChronoMilliseconds(since));
}

// The text is a date, a time of day and an offset, in this order.
std::optional<absl::Time> read_with_offset(const std::string& text) {
  for (const char* date : {"%E4Y-%m-%dT", "%E4Y-%m-%d", "%a %b %d %E4Y", "%a %d %b %E4Y", "%a. %d %b %E4Y"}) {
    for (const char* time_of_day : {"%H:%M:%E*S", "%I:%M:%E*S %p"}) {
      if (absl::Time time; absl::ParseTime(fmt::format("{} {} %Ez", date, time_of_day), text, &time, nullptr))
        return time;
    }
  }
  return std::nullopt;
}

// `zone` may be empty. When daylight saving time ends, a local time occurs twice. The C library decides, since
// absl::LocalTimeZone() silently takes UTC for a TZ such as JST-9.
Result<seconds> local_offset(const std::tm& parts, const std::string& zone) {
  std::set<seconds> offsets;
  for (const int is_summer : {0, 1}) {
    std::tm found = parts;
    found.tm_isdst = is_summer;
    std::mktime(&found);
    if (found.tm_hour == parts.tm_hour && found.tm_min == parts.tm_min && (zone.empty() || zone == found.tm_zone))
      offsets.emplace(found.tm_gmtoff);
  }
  if (offsets.size() == 1) return *offsets.begin();
  if (!offsets.empty()) return fail("occurs twice in this machine's time zone, so add an offset such as +02:00");
  if (zone.empty()) return fail("does not occur in this machine's time zone");
  return fail(fmt::format("has the zone {}, which is not this machine's, so write an offset such as +02:00", zone));
}

Result<UnixMillis> read_calendar_time(const std::string& text) {
  // The date, the time of day, an offset or the name of a zone, and the year where `date` prints it last.
  static const std::regex kTime(
      R"((.*[T ])(\d\d:\d\d:[0-5]\d(?:\.\d+)?(?: [AP]M\b)?)(?: ?(?:(Z|[-+]\d\d(?::?\d\d)?)|([A-Z]{3,5})))?( \d{4})?)");
  std::smatch words;
  auto no_date = fail("is no date with hours, minutes and seconds");
  if (!std::regex_match(text, words, kTime)) return no_date;
  const std::string offset = words.str(3);
  const std::string zone = words.str(4);
  const std::optional<absl::Time> time = read_with_offset(
      fmt::format("{}{} {} {}", words.str(1), words.str(5), words.str(2), offset.empty() ? "Z" : offset));
  if (!time) return no_date;
  const UnixMillis written{Millis(absl::ToUnixMillis(*time))};
  if (!offset.empty() || zone == "UTC" || zone == "GMT") return written;
  // That form is usually a time in UTC that has lost its Z.
  if (zone.empty() && words.str(1).ends_with('T')) return fail("has no time zone");
  const Result<seconds> local = local_offset(absl::ToTM(*time, absl::UTCTimeZone()), zone);
  if (!local) return std::unexpected(local.error());
  return written - *local;
}

}  // namespace

Result<UnixMillis> parse_time_argument(std::string_view text, UnixMillis now) {
  constexpr size_t kLongest = 80;
  std::string upper;
  for (const unsigned char letter : text.substr(0, kLongest)) {
    if (std::isspace(letter) == 0) upper += static_cast<char>(std::toupper(letter));
    if (std::isspace(letter) != 0 && !upper.empty() && !upper.ends_with(' ')) upper += ' ';
  }
  if (upper.ends_with(' ')) upper.pop_back();
  std::ranges::replace(upper, ',', '.');  // before a fraction, and after the weekday of `date -R`
  if (upper == "LATEST") return UnixMillis::max();
  const std::optional<UnixMillis> plain = read_relative(upper, now).or_else([&] { return read_epoch(upper); });
  Result<UnixMillis> time = plain ? *plain : read_calendar_time(upper);
  if (time && *time < UnixMillis()) time = fail("is before 1970");
  if (text.size() > kLongest) time = fail("is too long");
  if (time) return time;
  return fail(fmt::format("--at: '{:.80}' {}. Write 2026-05-01T10:20:30Z, '10m ago', seconds since 1970 or latest",
                          text, time.error().text));
}

}  // namespace guccho::ops::app
