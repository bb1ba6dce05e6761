// Turns another server's reply to FT.INFO into a definition. Pure.
#pragma once

#include "node/search/schema/definition.h"

namespace guccho::transfer {

// `reply` is in RESP2, from Redis or Valkey. Fails if the index has anything that Guccho lacks, or that the reply
// hides.
Result<search::Definition> definition_in_info(std::string_view name, std::string_view reply);

}  // namespace guccho::transfer
