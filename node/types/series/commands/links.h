// The other keys of a series: the destinations of its rules, or its source (head.h).
//
// A command may always use a key of its own slot. A key of another slot is within reach only while one primary serves
// all slots. Replicas run the rules themselves, and reach every key. So a primary refuses to change a series while one
// of its destinations is out of reach.
#pragma once

#include "node/commands/context.h"
#include "node/types/series/series.h"

namespace guccho::series {

using commands::Context;

inline store::KeyRef key_in_own_slot(std::string_view name) {
  return {key_slot(name), name};
}
inline bool can_reach(const Context& c, const store::KeyRef& from, const store::KeyRef& other) {
  return other.slot == from.slot || c.effects.can_reach(other.slot);
}
store::Keyspace& keyspace_of(const Context& c, const store::KeyRef& key);
// Tells the clients that watch or cache a linked key, and a slot move, of its change. An empty event is not published.
void note_linked_change(Context& c, const store::KeyRef& key, std::string_view event);

// These return null unless the other key is within reach, and the rule is live.
store::Entry* find_destination(Context& c, const store::KeyRef& source, const store::KeyRef& destination);
store::Entry* find_source(Context& c, const store::KeyRef& destination, const Series& series);
// The live rules, and those that are out of reach.
std::vector<NamedRule> shown_rules(Context& c, const store::KeyRef& key, const Series& series);
// The open bucket of the rule that fills this series.
std::optional<Sample> find_latest(Context& c, const store::KeyRef& key, const Series& series);

Error error_for_other_slot(std::string_view source, std::string_view destination);
// Before a change of the samples.
Status check_reach(const Context& c, const store::KeyRef& key, const Series& series);
// After an append, and after any other change (see correct_rule()).
void feed_rules(Context& c, const store::KeyRef& key, const store::Entry& entry, Sample sample);
void correct_rules(Context& c, const store::KeyRef& key, const store::Entry& entry, Time from, Time to);

void rename_links(Context& c, const store::KeyRef& from, const store::KeyRef& to);
void drop_links(store::Keyspace& keyspace, const store::KeyRef& key);

}  // namespace guccho::series
