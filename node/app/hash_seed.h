// The two values that a node derives from the directive hash-seed.
#pragma once

#include <cstdint>
#include <string>

namespace guccho::app {

// Returns 0 for an empty text, which keeps the hash order of a cluster that was made without a seed.
uint64_t seed_number(const std::string& hash_seed);
// Equal for equal seeds, and tells nothing about their number. Empty for an empty text.
std::string seed_digest(const std::string& hash_seed);

}  // namespace guccho::app
