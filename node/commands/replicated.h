// Other words for a write that not every kind of replica could repeat as it was sent.
#pragma once

#include <string_view>

#include "node/commands/context.h"

namespace guccho::commands {

// Whether it may be a number, or a bound of scores, that only strtod reads: hexadecimal, or behind a blank. Redis takes
// those, and Valkey 9.1 does not.
bool may_be_unusual_number(std::string_view text);

// If one of the numbers at the arguments first, first + step, ... is such, replicates the request with decimal ones.
void replicate_in_decimals(Context& c, size_t first, size_t step);

// If the command has changed something, replicates what it has stored at the key, or that the key is gone.
void replicate_stored(Context& c, const store::KeyRef& key);

}  // namespace guccho::commands
