// Changes the dictionary at a key, with the steps that undo each change.
#pragma once

#include "node/store/keyspace.h"

namespace guccho::suggestions {

// A null `entry` makes the key. Returns the key's entry.
store::Entry* put(store::Keyspace& keyspace, const store::KeyRef& key, store::Entry* entry, std::string_view text,
                  float score, std::string_view payload);
// The dictionary has this text. The key goes with its last suggestion.
void erase(store::Keyspace& keyspace, const store::KeyRef& key, const store::Entry& entry, std::string_view text);

}  // namespace guccho::suggestions
