// Writes one name and its value into a reply that is a map.
#pragma once

#include <cstdint>
#include <string_view>

#include "node/resp/writer.h"

namespace guccho::commands {

inline void reply_field(resp::ReplyWriter& reply, std::string_view name, std::string_view value) {
  reply.bulk(name);
  reply.bulk(value);
}

inline void reply_field(resp::ReplyWriter& reply, std::string_view name, int64_t value) {
  reply.bulk(name);
  reply.integer(value);
}

}  // namespace guccho::commands
