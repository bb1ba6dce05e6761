// In RESP2 a value is a simple string with the fewest digits, spelled as Redis' module does.
#include "node/types/series/commands/replies.h"

#include <charconv>
#include <cmath>

#include "node/base/real.h"

namespace guccho::series {
namespace {

std::string_view print_sample_value(double value, RealText& text) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "Infinity" : "-Infinity";
  char* const begin = text.data();
  char* const limit = begin + text.size();
  const double size = std::abs(value);
  if (size == 0 || (size >= 1 && size <= 0x1p52))
    return {begin, std::to_chars(begin, limit, value, std::chars_format::fixed).ptr};
  const std::string_view whole(begin, std::to_chars(begin, limit, value, std::chars_format::scientific).ptr);
  const std::string_view digits = whole.substr(0, whole.find('e'));
  int exponent = 0;
  std::from_chars(whole.begin() + digits.size() + (size < 1 ? 1 : 2), whole.end(), exponent);
  // A large integer stays plain if it needs all its digits.
  if (size >= 1 && size < 0x1p56 && std::ssize(digits) - (value < 0 ? 3 : 2) >= exponent)
    return {begin, std::to_chars(begin, limit, value, std::chars_format::fixed).ptr};
  text[digits.size()] = 'E';
  return {begin, std::to_chars(begin + digits.size() + 1, limit, exponent).ptr};
}

}  // namespace

void reply_row(resp::ReplyWriter& reply, Time time, std::span<const double> values) {
  reply.array(1 + values.size());
  reply.integer(time);
  RealText text;
  for (const double value : values)
    reply.resp3() ? reply.real(std::isnan(value) ? kNan : value) : reply.simple(print_sample_value(value, text));
}

void reply_newest(resp::ReplyWriter& reply, const Series& series, std::optional<Sample> latest) {
  const Samples& samples = series.samples();
  if (!samples.empty() && (!latest || latest->time <= samples.last().time)) latest = samples.last();
  latest ? reply_row(reply, latest->time, {&latest->value, 1}) : reply.array(0);
}

void begin_labels(resp::ReplyWriter& reply, size_t count) {
  reply.resp3() ? reply.map(count) : reply.array(count);
}

void reply_label(resp::ReplyWriter& reply, std::string_view name, std::optional<std::string_view> value) {
  if (!reply.resp3()) reply.array(2);
  reply.bulk(name);
  value ? reply.bulk(*value) : reply.null();
}

void reply_all_labels(resp::ReplyWriter& reply, const Series& series) {
  begin_labels(reply, series.label_count());
  for (Texts texts = series.labels(); !texts.empty();) {
    const std::string_view name = texts.next();
    reply_label(reply, name, texts.next());
  }
}

Status EmptyRows::status() const {
  if (count_ <= kMost) return {};
  return fail("ERR TSDB: EMPTY would add more than 1000000 buckets; ask for fewer or longer ones");
}

}  // namespace guccho::series
