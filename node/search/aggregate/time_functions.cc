// The functions of expressions that work on Unix times in seconds. An invalid time gives null.
#include <fmt/core.h>

#include <cmath>

#include "node/search/aggregate/calendar.h"
#include "node/search/aggregate/functions.h"
#include "node/search/aggregate/limits.h"
#include "node/search/schema/arguments.h"

namespace guccho::search::aggregate {
namespace {

std::optional<CivilTime> time_since_1970(const Value& value) {
  const double seconds = value.to_number().value_or(NAN);
  return seconds >= 0 ? CivilTime::at(seconds) : std::nullopt;
}

Result<Value> time_part(const Value& value, int CivilTime::* part, int shift = 0) {
  const std::optional<CivilTime> time = time_since_1970(value);
  return time ? Value((*time).*part + shift) : Value::null();
}

Result<Value> start_of_period(const Value& value, double seconds) {
  if (!time_since_1970(value)) return Value::null();
  return Value(std::floor(*value.to_number() / seconds) * seconds);
}

Result<Value> start_of_month(Operands operands) {
  const std::optional<CivilTime> time = time_since_1970(operands[0]);
  if (!time) return Value::null();
  return Value(static_cast<double>(CivilTime{.year = time->year, .month = time->month, .day = 1}.unix_seconds()));
}

Result<std::string_view> time_format_of(Operands operands) {
  if (operands.size() == 1) return "%FT%TZ";
  if (operands[1].is_text() && operands[1].text().size() <= kMostTimeFormatBytes) return operands[1].text();
  return fail(fmt::format("A time format must be a string of at most {} bytes", kMostTimeFormatBytes));
}

Result<Value> time_to_text(Operands operands) {
  const Result<std::string_view> format = time_format_of(operands);
  if (!format) return std::unexpected(format.error());
  const std::optional<CivilTime> time = CivilTime::at(operands[0].to_number().value_or(NAN));
  if (!time || format->empty()) return Value::null();
  if (std::optional<std::string> text = format_time(*time, *format)) return Value(std::move(*text));
  return fail("The time format `" + excerpt(*format) + "` has a conversion that is not supported");
}

Result<Value> text_to_time(Operands operands) {
  const Result<std::string_view> format = time_format_of(operands);
  if (!format) return std::unexpected(format.error());
  if (!operands[0].is_text()) return fail("Invalid type of argument for function 'parsetime': expected strings");
  const std::optional<int64_t> seconds = parse_time(operands[0].text(), *format);
  return seconds ? Value(static_cast<double>(*seconds)) : Value::null();
}

constexpr Function kTimeFunctions[] = {
    {"timefmt", 1, 2, time_to_text},
    {"parsetime", 2, 2, text_to_time},
    {"minute", 1, 1, [](Operands in) { return start_of_period(in[0], 60); }},
    {"hour", 1, 1, [](Operands in) { return start_of_period(in[0], 3600); }},
    {"day", 1, 1, [](Operands in) { return start_of_period(in[0], 86'400); }},
    {"month", 1, 1, start_of_month},
    {"dayofweek", 1, 1, [](Operands in) { return time_part(in[0], &CivilTime::weekday); }},
    {"dayofmonth", 1, 1, [](Operands in) { return time_part(in[0], &CivilTime::day); }},
    {"dayofyear", 1, 1, [](Operands in) { return time_part(in[0], &CivilTime::day_of_year); }},
    {"monthofyear", 1, 1, [](Operands in) { return time_part(in[0], &CivilTime::month, -1); }},
    {"year", 1, 1, [](Operands in) { return time_part(in[0], &CivilTime::year); }},
};

}  // namespace

std::span<const Function> time_functions() {
  return kTimeFunctions;
}

}  // namespace guccho::search::aggregate
