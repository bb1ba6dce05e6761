// Visiting many keys or elements of one command. Their memory is asked for in groups, so that the waits overlap.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string_view>

#include "node/commands/context.h"
#include "node/store/keyspace.h"
#include "node/store/structure.h"

namespace guccho::commands {

inline constexpr size_t kPrefetchedTogether = 16;

// Calls visit(key, index) for each `step`th argument from the first on.
template <class Visit>
void for_each_key(Context& c, size_t step, const Visit& visit) {
  if (c.argc() <= 1 + step) return visit(c.key(1), 1);
  std::array<std::optional<store::KeyRef>, kPrefetchedTogether> keys;
  std::array<const store::Keyspace*, kPrefetchedTogether> data{};
  for (size_t first = 1; first < c.argc(); first += keys.size() * step) {
    const size_t count = std::min(keys.size(), (c.argc() - first + step - 1) / step);
    for (size_t i = 0; i < count; ++i) {
      data[i] = &c.data(keys[i].emplace(c.key(first + (i * step))));
      data[i]->prefetch_table(*keys[i]);
    }
    for (size_t i = 0; i < count; ++i) data[i]->prefetch_bucket(*keys[i]);
    for (size_t i = 0; i < count; ++i) data[i]->prefetch_entry(*keys[i]);
    for (size_t i = 0; i < count; ++i) visit(*keys[i], first + (i * step));
  }
}

// Calls visit(name) for each of these names of elements. `entry` may be null, and `visit` must not delete it.
template <class Visit>
void for_each_element(const store::Entry* entry, std::span<const std::string_view> names, const Visit& visit) {
  const bool is_structure = entry != nullptr && entry->is_external() && entry->external().is_structure();
  const store::TableCore* table = is_structure ? entry->external().structure()->element_table() : nullptr;
  std::array<uint64_t, kPrefetchedTogether> hashes{};
  while (!names.empty()) {
    const auto group = names.first(std::min(names.size(), hashes.size()));
    for (size_t i = 0; table != nullptr && i < group.size(); ++i)
      table->prefetch(hashes[i] = store::hash_bytes(group[i]));
    for (size_t i = 0; table != nullptr && i < group.size(); ++i) table->prefetch_items(hashes[i]);
    for (const std::string_view name : group) visit(name);
    names = names.subspan(group.size());
  }
}

}  // namespace guccho::commands
