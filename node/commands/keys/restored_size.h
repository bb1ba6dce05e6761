// The memory that RESTORE takes for a payload, whose compressed strings may grow a hundredfold.
#pragma once

#include <cstdint>
#include <string_view>

namespace guccho::commands {

// An estimate from the lengths in a payload for which rdb::is_dump() holds; nothing is unpacked.
uint64_t bytes_to_restore(std::string_view payload);

}  // namespace guccho::commands
