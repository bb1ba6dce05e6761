// The handlers of the CF commands. Their replies and error texts are those of Redis' module.
#pragma once

#include "node/types/sketches/commands/access.h"

namespace guccho::commands::records {

std::span<const CommandSpec> cuckoo_filters();

}  // namespace guccho::commands::records

namespace guccho::cuckoo::handlers {

using commands::Context;

inline constexpr std::string_view kNotFound = "ERR not found";

void add(Context& c);
void addnx(Context& c);
void compact(Context& c);
void count(Context& c);
void debug(Context& c);
void del(Context& c);
void exists(Context& c);
void info(Context& c);
void insert(Context& c);
void insertnx(Context& c);
void loadchunk(Context& c);
void mexists(Context& c);
void reserve(Context& c);
void scandump(Context& c);

}  // namespace guccho::cuckoo::handlers
