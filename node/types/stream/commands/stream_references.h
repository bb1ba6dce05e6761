// Removing entries with regard to the groups that still need them: KEEPREF, DELREF and ACKED of Redis 8.2.
#pragma once

#include <optional>
#include <string_view>

#include "node/commands/context.h"
#include "node/types/stream/stream_value.h"

namespace guccho::commands {

enum class References : uint8_t {
  kKeep,    // the entry goes, and stays pending
  kDelete,  // it is pending no more
  kAcked,   // it goes only if every group has read and acknowledged it
};

std::optional<References> references_named(std::string_view word);

// Replicates itself as XACK, XTRIM and XDEL. Returns how many entries went.
uint64_t trim_with_references(Context& c, store::StreamValue& stream, const store::StreamTrim& trim,
                              References references);

}  // namespace guccho::commands
