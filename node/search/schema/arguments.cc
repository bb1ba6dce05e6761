// Reads the arguments of a search command from left to right.
#include "node/search/schema/arguments.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "node/base/encoding.h"
#include "node/base/real.h"
#include "node/search/schema/limits.h"

namespace guccho::search {
namespace {

constexpr size_t kMostExcerptBytes = 64;

template <class Number>
std::optional<Number> whole_number(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  Number value{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

}  // namespace

bool same_word(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
  return std::ranges::equal(a, b, {}, lower, lower);
}

std::string excerpt(std::string_view text) {
  return printable(cut_at_character(text, kMostExcerptBytes)) + (text.size() > kMostExcerptBytes ? "..." : "");
}

std::optional<double> to_real(std::string_view text) {
  const std::optional<double> value = whole_number<double>(text);
  if (value && std::isnan(*value)) return std::nullopt;
  return value;
}

std::optional<int64_t> to_integer(std::string_view text) {
  return whole_number<int64_t>(text);
}

std::string real_text(double value) {
  RealText scratch;
  return std::string(print_real(value, scratch));
}

bool ArgumentReader::consume(std::string_view keyword) {
  if (at_end() || !same_word(peek(), keyword)) return false;
  keyword_ = keyword;
  ++position_;
  return true;
}

std::string_view ArgumentReader::text() {
  if (!at_end()) return args_[position_++];
  reject_value("Expected an argument, but none provided");
  return {};
}

std::string_view ArgumentReader::name() {
  const std::string_view word = text();
  if (!word.empty() && word.size() <= kMostNameBytes) return word;
  reject(fmt::format("The name at position {} must have 1 to {} bytes", position_ - 1, kMostNameBytes));
  return {};
}

size_t ArgumentReader::choice(Args keywords) {
  const std::string_view word = text();
  for (size_t i = 0; i < keywords.size(); ++i) {
    if (same_word(word, keywords[i])) return i;
  }
  std::string reason = fmt::format("`{}` is none of", excerpt(word));
  for (const std::string_view keyword : keywords) reason.append(" ").append(keyword);
  reject_value(reason);
  return 0;
}

int64_t ArgumentReader::integer(int64_t least, int64_t most) {
  const std::string_view word = text();
  const std::optional<int64_t> value = to_integer(word);
  if (value && *value >= least && *value <= most) return *value;
  reject_value(fmt::format("`{}` is not an integer from {} to {}", excerpt(word), least, most));
  return least;
}

size_t ArgumentReader::count(size_t most) {
  return static_cast<size_t>(integer(0, static_cast<int64_t>(std::min<size_t>(most, INT64_MAX))));
}

double ArgumentReader::real(double least, double most) {
  const std::string_view word = text();
  const std::optional<double> value = to_real(word);
  if (value && *value >= least && *value <= most) return *value;
  reject_value(fmt::format("`{}` is not a number from {} to {}", excerpt(word), least, most));
  return least;
}

Args ArgumentReader::list(size_t most) {
  const size_t size = count(most);
  if (size > rest().size()) {
    reject_value(fmt::format("Expected {} arguments, but {} provided", size, rest().size()));
    return {};
  }
  position_ += size;
  return args_.subspan(position_ - size, size);
}

void ArgumentReader::reject(std::string text) {
  if (!error_) error_ = std::move(text);
  position_ = args_.size();
}

void ArgumentReader::reject_value(std::string_view reason) {
  reject(fmt::format("Bad arguments for {}: {}", keyword_, reason));
}

void ArgumentReader::reject_unsupported() {
  reject(fmt::format("{} is not supported", keyword_));
}

void ArgumentReader::reject_unknown() {
  reject(fmt::format("Unknown argument `{}` at position {}", excerpt(peek()), position_));
}

}  // namespace guccho::search
