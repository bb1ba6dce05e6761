// Lists of keys with the greatest amounts, and how the lists of workers and nodes are joined.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace guccho::hotkeys {

inline constexpr size_t kMostListed = 64;
inline constexpr size_t kLongestName = 512;

struct RankedKey {
  std::string name;
  uint16_t database = 0;
  uint64_t amount = 0;

  bool is_name_cut() const { return name.size() > kLongestName; }
};
using Ranking = std::vector<RankedKey>;

// The first three are amounts per second.
enum Measure : uint8_t { kCalls, kCpuMicros, kNetBytes, kMemoryBytes };
inline constexpr std::array kMeasures = {kCalls, kCpuMicros, kNetBytes, kMemoryBytes};
using Rankings = std::array<Ranking, kMeasures.size()>;

// The field of a reply of HOTKEYS.
std::string_view field_of(Measure measure);

// A longer name than kLongestName is cut there, and gets "..." appended.
void assign_name(std::string& name, std::string_view key);

// Sorts by amount, and keeps the first `most` keys. The loads of one key add up, and its sizes are those of copies.
void rank(Ranking& keys, Measure measure, size_t most);

}  // namespace guccho::hotkeys
