// One text of a dictionary with its score and payload. It is a node of the dictionary's tree too (tree.h).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "node/store/slab.h"

namespace guccho::suggestions {

inline constexpr size_t kMaxTextBytes = 4096;

// Returns the form in which texts and prefixes are compared: Unicode's NFKC without case.
std::string fold(std::string_view text);
uint32_t count_characters(std::string_view text);
// A score is a float, as in Redis. An infinite one becomes the nearest finite one.
float to_score(double number);

// One allocation holds these fields, the text, the folded text if it differs, and the payload.
struct Suggestion {
  // From these bounds a search computes the best rank that a node's subtree can have.
  struct Bounds {
    float max_score;
    float max_weight;  // of score / sqrt(length)
    uint32_t min_length;
  };

  static Suggestion* make(std::string_view text, float score, std::string_view payload, store::SlabAllocator& alloc);

  std::string_view text() const { return {bytes(), text_size}; }
  std::string_view folded() const { return is_folded ? text() : std::string_view(bytes() + text_size, folded_size); }
  std::string_view payload() const { return {bytes() + text_size + folded_size, payload_size}; }
  size_t allocation_size() const { return sizeof(Suggestion) + text_size + folded_size + payload_size; }

  // The order of the tree.
  bool precedes(const Suggestion& other) const {
    const int order = folded().compare(other.folded());
    return order != 0 ? order < 0 : text() < other.text();
  }

  Suggestion* left = nullptr;
  Suggestion* right = nullptr;
  Bounds bounds = {};
  uint32_t priority = 0;
  float score = 0;
  uint32_t length = 0;  // of the folded text, in characters
  uint32_t payload_size = 0;
  uint32_t folded_size : 18 = 0;
  uint32_t text_size : 13 = 0;
  uint32_t is_folded : 1 = 0;  // the text is its own folded form

 private:
  const char* bytes() const { return reinterpret_cast<const char*>(this + 1); }
};

}  // namespace guccho::suggestions
