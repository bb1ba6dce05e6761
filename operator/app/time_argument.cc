// The time of day is found first, and the words around it are the date.
#include "operator/app/time_argument.h"

#include <fmt/format.h>

#include <ctime>
#include <map>
#include <optional>
#include <regex>
#include <set>

namespace guccho::ops::app {
namespace {

using std::chrono::seconds;

// Of digits such as ".25".
Millis fraction_of(const std::string& text) {
  return Millis(text.empty() ? 0 : std::stoi((text.substr(1) + "000").substr(0, 3)));
}

// As "1H30M" or "10 MINUTES".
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
  static const std::regex kEpoch(R"(@?(\d{10})([.,]\d+)?|(\d{13}))");
  std::smatch parts;
  if (!std::regex_match(text, parts, kEpoch)) return std::nullopt;
  return UnixMillis(parts[3].matched ? Millis(std::stoll(parts[3]))
                                     : seconds(std::stoll(parts[1])) + fraction_of(parts[2]));
}

std::optional<std::tm> read_date(const std::string& text) {
  for (const char* format : {"%Y-%m-%dT ", "%Y-%m-%d ", "%a %b %d %Y ", "%a %d %b %Y ", "%a, %d %b %Y "}) {
    std::tm parts{};
    const char* rest = ::strptime(text.c_str(), format, &parts);
    const auto date = std::chrono::year(parts.tm_year + 1900) / (parts.tm_mon + 1) / parts.tm_mday;
    if (rest != nullptr && *rest == '\0' && date.ok() && parts.tm_year > 70) return parts;
  }
  return std::nullopt;
}

// `zone` may be empty. When daylight saving time ends, a local time occurs twice.
Result<seconds> in_local_zone(const std::tm& parts, const std::string& zone) {
  std::set<std::time_t> times;
  for (const int is_summer : {0, 1}) {
    std::tm found = parts;
    found.tm_isdst = is_summer;
    const std::time_t time = std::mktime(&found);
    if (found.tm_hour == parts.tm_hour && found.tm_min == parts.tm_min && (zone.empty() || zone == found.tm_zone))
      times.insert(time);
  }
  if (times.size() == 1) return seconds(*times.begin());
  if (!times.empty()) return fail("occurs twice in this machine's time zone, so add an offset such as +02:00");
  if (zone.empty()) return fail("does not occur in this machine's time zone");
  return fail(fmt::format("has the zone {}, which is not this machine's, so write an offset such as +02:00", zone));
}

Result<seconds> in_zone(std::tm parts, const std::string& zone) {
  if (zone == "Z" || zone == "UTC" || zone == "GMT") return seconds(::timegm(&parts));
  if (!zone.starts_with('+') && !zone.starts_with('-')) return in_local_zone(parts, zone);
  std::tm offset{};
  if (::strptime(zone.c_str(), "%z", &offset) == nullptr) return fail("has no time zone in the form Z or +HH:MM");
  return seconds(::timegm(&parts) - offset.tm_gmtoff);
}

Result<UnixMillis> read_calendar_time(const std::string& text) {
  static const std::regex kTime(
      R"((.*[T ])(\d\d):([0-5]\d):([0-5]\d)([.,]\d+)?(?: ([AP])M\b)?(?: ?(Z|[A-Z]{3,5}|[-+]\d\d(?::?\d\d)?))?( \d{4})?)");
  std::smatch words;
  std::optional<std::tm> parts =
      std::regex_match(text, words, kTime) ? read_date(words.str(1) + words.str(8)) : std::nullopt;
  const int hour = parts ? std::stoi(words[2]) : 0;
  if (!parts || hour > (words[6].matched ? 12 : 23)) return fail("is no date with hours, minutes and seconds");
  parts->tm_hour = words[6].matched ? hour % 12 + (words[6] == "P" ? 12 : 0) : hour;
  parts->tm_min = std::stoi(words[3]);
  parts->tm_sec = std::stoi(words[4]);
  // That form is usually a time in UTC that has lost its Z.
  if (!words[7].matched && words.str(1).ends_with('T')) return fail("has no time zone");
  const Result<seconds> time = in_zone(*parts, words[7]);
  if (!time) return std::unexpected(time.error());
  return UnixMillis(*time + fraction_of(words[5]));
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
