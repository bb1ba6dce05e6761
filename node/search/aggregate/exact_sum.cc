// Adds doubles as fixed-point numbers of as many digits as they need.
#include "node/search/aggregate/exact_sum.h"

#include <cmath>

namespace guccho::search::aggregate {
namespace {

constexpr int kDigitBits = 32;
constexpr double kDigitBase = 0x1p32;
// A sum of 2^64 doubles has its bits between 2^-1074 and 2^1088, and so its places between -34 and 34.
constexpr int kPlaceBias = 40;
constexpr uint64_t kPlaces = 2 * kPlaceBias;

}  // namespace

void ExactSum::add(double term) {
  if (!std::isfinite(term)) {
    non_finite_ += term;
    return;
  }
  if (term == 0) return;
  int place = (std::ilogb(term) + kPlaceBias * kDigitBits) / kDigitBits - kPlaceBias;
  // Scaling by a power of two and removing the integer part are both exact.
  for (double rest = std::ldexp(term, -place * kDigitBits); rest != 0; --place) {
    const auto whole = static_cast<int64_t>(rest);
    add_at(place, whole);
    rest = (rest - static_cast<double>(whole)) * kDigitBase;
  }
}

void ExactSum::add_product(const ExactSum& a, const ExactSum& b) {
  if (a.non_finite_ != 0 || b.non_finite_ != 0) return add(a.value() * b.value());
  for (int i = 0; i < std::ssize(a.digits_); ++i) {
    for (int j = 0; j < std::ssize(b.digits_); ++j) {
      add_at(a.lowest_place_ + i + b.lowest_place_ + j, int64_t{a.digits_[i]} * b.digits_[j]);
    }
  }
}

ExactSum ExactSum::negated() const {
  ExactSum result;
  result.non_finite_ = -non_finite_;
  for (int i = 0; i < std::ssize(digits_); ++i) result.add_at(lowest_place_ + i, -int64_t{digits_[i]});
  return result;
}

double ExactSum::value() const {
  if (non_finite_ != 0) return non_finite_;
  auto size = static_cast<int>(digits_.size());
  while (size > 0 && digits_[size - 1] == 0) --size;
  double scaled = 0;
  for (int i = 0; i < size; ++i) scaled = scaled / kDigitBase + digits_[i];
  return std::ldexp(scaled, (lowest_place_ + size - 1) * kDigitBits);
}

void ExactSum::save(WireWriter& out) const {
  out.real(non_finite_);
  out.integer(lowest_place_ + kPlaceBias);
  out.integer(digits_.size());
  for (const int32_t digit : digits_) out.integer(static_cast<uint32_t>(digit));
}

bool ExactSum::merge(WireReader& in) {
  add(in.real());
  const uint64_t first = in.integer();
  const uint64_t size = in.integer();
  if (first > kPlaces || size > kPlaces - first) return false;
  for (uint64_t i = first; i < first + size; ++i)
    add_at(static_cast<int>(i) - kPlaceBias, static_cast<int32_t>(in.integer()));
  return true;
}

void ExactSum::add_at(int place, int64_t amount) {
  for (; amount != 0; ++place) {
    int32_t& digit = digit_at(place);
    amount += digit;
    digit = static_cast<int32_t>(amount);
    amount = (amount - digit) >> kDigitBits;
  }
}

int32_t& ExactSum::digit_at(int place) {
  if (digits_.empty()) lowest_place_ = place;
  if (place < lowest_place_) {
    digits_.insert(digits_.begin(), lowest_place_ - place, 0);
    lowest_place_ = place;
  }
  const size_t position = place - lowest_place_;
  if (position >= digits_.size()) digits_.resize(position + 1);
  return digits_[position];
}

}  // namespace guccho::search::aggregate
