// Reads a time from a text in a format of strptime. The libraries return a wrong time where this returns none: strptime
// reads "2024-01-45" as 4 January, and it and Abseil read each zone name as UTC.
#include <algorithm>
#include <charconv>

#include "node/search/aggregate/calendar.h"
#include "node/search/schema/arguments.h"

namespace guccho::search::aggregate {
namespace {

constexpr std::string_view kMonthNames[] = {"January", "February", "March",     "April",   "May",      "June",
                                            "July",    "August",   "September", "October", "November", "December"};
constexpr std::string_view kWeekdayNames[] = {"Sunday",   "Monday", "Tuesday", "Wednesday",
                                              "Thursday", "Friday", "Saturday"};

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

// Replaces conversions such as %F by those that they stand for.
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

class TimeParser {
 public:
  explicit TimeParser(std::string_view text) : rest_(text) {}

  std::optional<int64_t> parse(const std::string& format) {
    for (size_t i = 0; i < format.size() && fits_; ++i) {
      if (format[i] == '%') {
        read_conversion(format[++i]);
      } else if (kSpaces.contains(format[i])) {
        skip_spaces();
      } else {
        require(consume({&format[i], 1}));
      }
    }
    if (!fits_) return std::nullopt;
    if (afternoon_ && time_.hour < 12) time_.hour += 12;
    return time_.unix_seconds() - zone_minutes_ * 60;
  }

 private:
  static constexpr std::string_view kSpaces = " \t\r\n";
  static constexpr std::string_view kHalvesOfDay[] = {"AM", "PM"};
  static constexpr std::string_view kZoneNames[] = {"UTC", "GMT", "Z"};

  void read_conversion(char letter) {
    // clang-format off
    switch (letter) {
      case 'Y': time_.year = read_number(4, 0, 9999); break;
      case 'y': time_.year = 1969 + (read_number(2, 0, 99) + 31) % 100; break;  // 1969 to 2068
      case 'm': time_.month = read_number(2, 1, 12); break;
      case 'B': case 'b': time_.month = 1 + read_name(kMonthNames); break;
      case 'd': case 'e': time_.day = read_number(2, 1, 31); break;
      case 'j': time_.month = 1; time_.day = read_number(3, 1, 366); break;
      case 'A': case 'a': read_name(kWeekdayNames); break;
      case 'H': time_.hour = read_number(2, 0, 23); break;
      case 'I': time_.hour = read_number(2, 1, 12) % 12; break;
      case 'p': afternoon_ = read_name(kHalvesOfDay) == 1; break;
      case 'M': time_.minute = read_number(2, 0, 59); break;
      case 'S': time_.second = read_number(2, 0, 60); break;
      case 'z': read_zone_offset(); break;
      case 'Z': read_name(kZoneNames); break;
      default: require(letter == '%' && consume("%"));
    }
    // clang-format on
  }

  int read_number(size_t most_digits, int least, int most) {
    skip_spaces();
    const std::string_view digits = rest_.substr(0, most_digits);
    int number = 0;
    const auto [end, error] = std::from_chars(digits.begin(), digits.end(), number);
    require(error == std::errc() && number >= least && number <= most);
    rest_.remove_prefix(end - digits.begin());
    return number;
  }

  int read_name(std::span<const std::string_view> names) {
    for (int i = 0; i < std::ssize(names); ++i) {
      if (consume(names[i]) || consume(names[i].substr(0, 3))) return i;
    }
    fits_ = false;
    return 0;
  }

  void read_zone_offset() {
    if (consume("Z")) return;
    const bool west = consume("-");
    require(west || consume("+"));
    const int hours = read_number(2, 0, 23);
    consume(":");
    zone_minutes_ = (hours * 60 + read_number(2, 0, 59)) * (west ? -1 : 1);
  }

  bool consume(std::string_view word) {
    if (!same_word(rest_.substr(0, word.size()), word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  void skip_spaces() { rest_.remove_prefix(std::min(rest_.find_first_not_of(kSpaces), rest_.size())); }
  void require(bool condition) { fits_ = fits_ && condition; }

  std::string_view rest_;
  CivilTime time_;
  int zone_minutes_ = 0;
  bool afternoon_ = false;
  bool fits_ = true;
};

}  // namespace

std::optional<int64_t> parse_time(std::string_view text, std::string_view format) {
  return TimeParser(text).parse(expand_time_format(format));
}

}  // namespace guccho::search::aggregate
