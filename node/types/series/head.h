// All of a series but its samples: settings, labels, and the links that compaction rules make between keys.
//
// A rule is *live* while its destination names the rule's key as its source. So nobody has to update the other key when
// one is deleted or replaced, and the two keys may arrive in any order.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/types/series/accumulator.h"
#include "node/types/series/packing.h"

namespace guccho::series {

// RDB stores these numbers. kUnset stands for the directive.
enum class DuplicatePolicy : uint8_t { kUnset, kBlock, kLast, kFirst, kMin, kMax, kSum };
inline constexpr std::array<std::string_view, 7> kDuplicatePolicyNames = {"",    "block", "last", "first",
                                                                          "min", "max",   "sum"};
inline constexpr uint32_t kLeastChunkSize = 48;
inline constexpr uint32_t kMostChunkSize = 1 << 20;

struct Settings {
  Time retention = 0;
  Time ignored_time = 0;
  double ignored_difference = 0;
  uint32_t chunk_size = kLeastChunkSize;
  bool is_compressed = true;
  DuplicatePolicy policy = DuplicatePolicy::kUnset;

  size_t block_capacity() const {
    return is_compressed ? kMostChunkSamples : std::min(chunk_size / sizeof(Sample), kMostChunkSamples);
  }
  // Retention hides all samples before this time.
  Time horizon(Time last) const { return retention == 0 ? 0 : std::max<Time>(last - retention, 0); }
};

struct Rule {
  static constexpr Time kNoBucket = -1;

  Grid grid;
  Time open = kNoBucket;  // the start of the bucket that the destination does not have yet
  Accumulator state;
};

struct Label {
  std::string name;
  std::string value;
};

struct NamedRule {
  std::string destination;
  Rule rule;
};

struct Head {
  Settings settings;
  std::vector<Label> labels;
  std::optional<std::string> source;
  std::vector<NamedRule> rules;

  void drop_links() {
    source.reset();
    rules.clear();
  }
  // About its memory.
  size_t bytes() const;
};

// Reads texts that each follow their length.
class Texts {
 public:
  explicit Texts(std::string_view packed) : rest_(packed) {}
  static void append(std::string& packed, std::string_view text);

  bool empty() const { return rest_.empty(); }
  std::string_view next();
  std::string_view rest() const { return rest_; }

 private:
  std::string_view rest_;
};

// A head as a series stores it.
struct PackedHead {
  Settings settings;
  std::string_view labels;  // Texts: each name and its value
  std::string_view links;   // Texts: each rule's destination, and then the source if there is one
  std::string_view rules;   // the bytes of each Rule
};

}  // namespace guccho::series
