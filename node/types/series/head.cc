// The size of a head, and its texts.
#include "node/types/series/head.h"

#include <cstring>

namespace guccho::series {

size_t Head::bytes() const {
  constexpr size_t kPerLabel = 64;
  size_t total = sizeof(Head) + (source ? source->size() : 0);
  for (const Label& label : labels) total += kPerLabel + label.name.size() + label.value.size();
  for (const NamedRule& rule : rules) total += sizeof rule + rule.destination.size();
  return total;
}

void Texts::append(std::string& packed, std::string_view text) {
  const auto size = static_cast<uint32_t>(text.size());
  packed.append(reinterpret_cast<const char*>(&size), sizeof size).append(text);
}

std::string_view Texts::next() {
  uint32_t size = 0;
  std::memcpy(&size, rest_.data(), sizeof size);
  const std::string_view text = rest_.substr(sizeof size, size);
  rest_.remove_prefix(sizeof size + size);
  return text;
}

}  // namespace guccho::series
