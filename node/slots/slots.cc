// Hash tags, slot sets.
#include "node/slots/slots.h"

#include <cstring>
#include <charconv>
#include <vector>

#include "node/base/crc.h"

namespace guccho {

Slot key_slot(std::string_view key) {
  if (const size_t open = key.find('{'); open != std::string_view::npos) {
    const size_t close = key.find('}', open + 1);
    if (close != std::string_view::npos && close != open + 1) key = key.substr(open + 1, close - open - 1);
  }
  return Slot(static_cast<uint16_t>(crc16(key) % kSlotCount));
}

// Not a lambda: that would be constexpr, and the compiler would spend seconds on trying to evaluate it.
static std::vector<std::string> shortest_names() {
  constexpr std::string_view kLetters = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  std::vector<std::string> found(kSlotCount);
  for (size_t number = 1, missing = kSlotCount; missing > 0; ++number) {
    std::string name;
    for (size_t rest = number; rest-- > 0; rest /= kLetters.size())
      name.insert(name.begin(), kLetters[rest % kLetters.size()]);
    if (std::string& place = found[key_slot(name).value]; place.empty()) {
      place = name;
      --missing;
    }
  }
  return found;
}

std::string_view name_in_slot(Slot slot) {
  static const std::vector<std::string> names = shortest_names();
  return names[slot.value];
}

Result<Slot> parse_slot(std::string_view text) {
  uint16_t value = 0;
  const auto [end, ec] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (ec != std::errc() || end != text.data() + text.size() || value >= kSlotCount) {
    return fail("Invalid or out of range slot");
  }
  return Slot(value);
}

void SlotSet::insert(SlotRange range) {
  const size_t last = range.last.value;
  for (size_t slot = range.first.value; slot <= last; slot = (slot | 63) + 1) {
    const uint64_t up_to_last = slot / 64 == last / 64 ? ~uint64_t{0} >> (63 - last % 64) : ~uint64_t{0};
    words_[slot / 64] |= (~uint64_t{0} << (slot % 64)) & up_to_last;
  }
}

size_t SlotSet::size() const {
  size_t n = 0;
  for (const uint64_t w : words_) n += static_cast<size_t>(std::popcount(w));
  return n;
}

bool SlotSet::intersects(const SlotSet& other) const {
  for (size_t w = 0; w < words_.size(); ++w) {
    if ((words_[w] & other.words_[w]) != 0) return true;
  }
  return false;
}

SlotSet& SlotSet::operator|=(const SlotSet& other) {
  for (size_t w = 0; w < words_.size(); ++w) words_[w] |= other.words_[w];
  return *this;
}

SlotSet& SlotSet::operator&=(const SlotSet& other) {
  for (size_t w = 0; w < words_.size(); ++w) words_[w] &= other.words_[w];
  return *this;
}

SlotSet& SlotSet::operator-=(const SlotSet& other) {
  for (size_t w = 0; w < words_.size(); ++w) words_[w] &= ~other.words_[w];
  return *this;
}

SlotSet SlotSet::from_bytes(std::span<const uint8_t, kBytes> bytes) {
  SlotSet out;
  static_assert(std::endian::native == std::endian::little);
  std::memcpy(out.words_.data(), bytes.data(), kBytes);
  return out;
}

void SlotSet::to_bytes(std::span<uint8_t, kBytes> bytes) const {
  std::memcpy(bytes.data(), words_.data(), kBytes);
}

std::vector<SlotRange> SlotSet::ranges() const {
  std::vector<SlotRange> out;
  for (size_t w = 0; w < words_.size(); ++w) {
    for (uint64_t bits = words_[w]; bits != 0;) {
      const int begin = std::countr_zero(bits);
      const int end = begin + std::countr_one(bits >> begin);
      const Slot first(static_cast<uint16_t>(w * 64 + static_cast<size_t>(begin)));
      const Slot last(static_cast<uint16_t>(w * 64 + static_cast<size_t>(end) - 1));
      if (!out.empty() && out.back().last.value + 1 == first.value) {
        out.back().last = last;
      } else {
        out.push_back({first, last});
      }
      bits = end == 64 ? 0 : bits >> end << end;
    }
  }
  return out;
}

std::string SlotSet::str() const {
  std::string out;
  for (const SlotRange& r : ranges()) {
    if (!out.empty()) out += ' ';
    out += std::to_string(r.first.value);
    if (r.first != r.last) out += '-' + std::to_string(r.last.value);
  }
  return out;
}

}  // namespace guccho
