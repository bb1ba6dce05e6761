// One field of a schema, from its arguments and back.
#pragma once

#include "node/search/schema/arguments.h"

namespace guccho::search {

Field read_field(ArgumentReader& args, KeyType key_type);
void append_arguments(const Field& field, std::vector<std::string>& out);

}  // namespace guccho::search
