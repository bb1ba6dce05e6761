// Makes a series for a command. The log gets all settings spelled out, since a replica may have other directives.
#pragma once

#include "node/commands/context.h"
#include "node/types/series/commands/arguments.h"

namespace guccho::series {

enum class Compactions : bool { kNone, kOfPolicy };

// Returns null after an error reply. The key must be absent.
store::Entry* create_series(commands::Context& c, const store::KeyRef& key, Args options, Compactions compactions);

std::string upper_name_of(Aggregation kind);

}  // namespace guccho::series
