// Redis has JSON, search and Bloom filters as modules, and clients look for them in MODULE LIST and HELLO.
#pragma once

#include "node/base/version.h"
#include "node/resp/writer.h"

namespace guccho::commands {

inline void reply_modules(resp::ReplyWriter& reply) {
  reply.array(kModules.size());
  for (const Module& each : kModules) {
    reply.map(4);
    reply.bulk("name");
    reply.bulk(each.name);
    reply.bulk("ver");
    reply.integer(each.version);
    reply.bulk("path");
    reply.bulk("");
    reply.bulk("args");
    reply.array(0);
  }
}

}  // namespace guccho::commands
