// Finds the other key of a rule, and writes the rule's results there.
#include "node/types/series/commands/links.h"

#include <fmt/core.h>

#include <cmath>

#include "node/base/words.h"
#include "node/commands/host.h"
#include "node/types/series/compaction.h"
#include "node/types/series/editor.h"

namespace guccho::series {

using store::Entry;
using store::KeyRef;

namespace {

// A write deletes an expired key and logs that first, so that a replica finds what the primary has found.
Entry* find_linked_series(Context& c, const KeyRef& from, const KeyRef& other) {
  if (!can_reach(c, from, other)) return nullptr;
  Entry* entry = c.spec.has(commands::kWrite) ? c.find_for_write(other)
                                              : keyspace_of(c, other).find_live(other, c.now, store::Touch::kNo);
  return entry != nullptr && entry->type() == store::Type::kSeries ? entry : nullptr;
}

const Rule* find_rule(const Series& source, std::string_view destination) {
  Texts names = source.destinations();
  for (const Rule& rule : source.rules()) {
    if (names.next() == destination) return &rule;
  }
  return nullptr;
}

// The target of a slot move would run the rule on a copy of the destination that may be older or newer. So the move
// must not repeat the command there.
void write_destination(Context& c, const KeyRef& source, std::string_view name, std::span<const Correction> corrections,
                       std::string_view event) {
  if (corrections.empty()) return;
  c.effects.send_again(source);
  const KeyRef key = key_in_own_slot(name);
  const Entry* entry = find_destination(c, source, key);
  if (entry == nullptr) return;
  Editor editor(keyspace_of(c, key), key, *entry);
  for (const auto& [from, to, value] : corrections) {
    if (!value) {
      editor.erase(from, to);
    } else if (from >= series_of(*entry).horizon()) {
      editor.put({from, std::isnan(*value) ? kNan : *value});
    }
  }
  note_linked_change(c, key, event);
}

template <class Change>
void change_head(Context& c, const KeyRef& key, const Entry& entry, const Change& change) {
  Head head = series_of(entry).head();
  change(head);
  Editor(keyspace_of(c, key), key, entry).set_head(head);
  note_linked_change(c, key, "");
}

// A replica reaches every key, so it must be told of a rule that ends for the lack of reach.
void log_end_of_rule(Context& c, std::string_view source, std::string_view destination) {
  const std::string_view request[] = {"TS.DELETERULE", source, destination};
  c.effects.replicate(request);
}

// Both return whether the link stays.
bool rename_source(Context& c, const KeyRef& from, const KeyRef& to, const KeyRef& destination) {
  if (!can_reach(c, from, destination) || !can_reach(c, to, destination)) {
    log_end_of_rule(c, from.bytes, destination.bytes);
    return false;
  }
  const Entry* entry = destination.bytes == to.bytes ? nullptr : find_destination(c, from, destination);
  if (entry != nullptr) change_head(c, destination, *entry, [&to](Head& head) { head.source = to.bytes; });
  return entry != nullptr;
}

bool rename_destination(Context& c, const KeyRef& from, const KeyRef& to, const KeyRef& source) {
  const Entry* entry = source.bytes == to.bytes ? nullptr : find_linked_series(c, from, source);
  if (entry == nullptr || find_rule(series_of(*entry), from.bytes) == nullptr) return false;
  const bool stays = can_reach(c, to, source);
  change_head(c, source, *entry, [&](Head& head) {
    const std::string_view ended = stays ? to.bytes : from.bytes;
    std::erase_if(head.rules, [ended](const NamedRule& each) { return each.destination == ended; });
    if (stays) std::ranges::find(head.rules, from.bytes, &NamedRule::destination)->destination = to.bytes;
  });
  if (!stays) log_end_of_rule(c, source.bytes, from.bytes);
  return stays;
}

}  // namespace

store::Keyspace& keyspace_of(const Context& c, const KeyRef& key) {
  return c.host.data.keyspace_of(key.slot, c.caller.db);
}

void note_linked_change(Context& c, const KeyRef& key, std::string_view event) {
  c.effects.send_again(key);
  c.effects.key_changed(key.slot, key.bytes, event.empty() ? 0 : uint32_t{config::kNotifyModule}, event);
}

Entry* find_destination(Context& c, const KeyRef& source, const KeyRef& destination) {
  Entry* entry = destination.bytes == source.bytes ? nullptr : find_linked_series(c, source, destination);
  return entry != nullptr && series_of(*entry).source() == source.bytes ? entry : nullptr;
}

Entry* find_source(Context& c, const KeyRef& destination, const Series& series) {
  const std::optional<std::string_view> name = series.source();
  Entry* entry = name ? find_linked_series(c, destination, key_in_own_slot(*name)) : nullptr;
  return entry != nullptr && find_rule(series_of(*entry), destination.bytes) != nullptr ? entry : nullptr;
}

std::vector<NamedRule> shown_rules(Context& c, const KeyRef& key, const Series& series) {
  std::vector<NamedRule> shown;
  Texts names = series.destinations();
  for (const Rule& rule : series.rules()) {
    const KeyRef destination = key_in_own_slot(names.next());
    if (!can_reach(c, key, destination) || find_destination(c, key, destination) != nullptr)
      shown.push_back({std::string(destination.bytes), rule});
  }
  return shown;
}

std::optional<Sample> find_latest(Context& c, const KeyRef& key, const Series& series) {
  const Entry* source = find_source(c, key, series);
  return source != nullptr ? open_result(*find_rule(series_of(*source), key.bytes)) : std::nullopt;
}

Error error_for_other_slot(std::string_view source, std::string_view destination) {
  return {fmt::format("CROSSSLOT The compaction rule from {} to {} needs both keys in one slot. Give them one hash tag",
                      quote_word(source), quote_word(destination))};
}

Status check_reach(const Context& c, const KeyRef& key, const Series& series) {
  Texts names = series.destinations();
  for (size_t left = series.rules().size(); left != 0; --left) {
    const std::string_view name = names.next();
    if (const Slot slot = key_slot(name); slot != key.slot && !c.effects.can_reach(slot))
      return fail(error_for_other_slot(key.bytes, name).text + ", or end the rule with TS.DELETERULE");
  }
  return {};
}

void feed_rules(Context& c, const KeyRef& key, const Entry& entry, Sample sample) {
  Texts names = series_of(entry).destinations();
  for (Rule& rule : Editor(c.data(key), key, entry).edit_rules()) {
    const std::string_view name = names.next();
    if (const std::optional<Sample> closed = feed_rule(rule, sample))
      write_destination(c, key, name, std::array{Correction{closed->time, closed->time, closed->value}}, "ts.add:dest");
  }
}

void correct_rules(Context& c, const KeyRef& key, const Entry& entry, Time from, Time to) {
  Texts names = series_of(entry).destinations();
  for (Rule& rule : Editor(c.data(key), key, entry).edit_rules())
    write_destination(c, key, names.next(), correct_rule(rule, series_of(entry), from, to), "");
}

void rename_links(Context& c, const KeyRef& from, const KeyRef& to) {
  const Entry& entry = *c.data(to).find(to);
  // Copies of keys only predict a script's replies.
  if (series_of(entry).destinations().empty() || c.caller.reach == commands::Reach::kCopies) return;
  Head head = series_of(entry).head();
  std::erase_if(head.rules,
                [&](const NamedRule& each) { return !rename_source(c, from, to, key_in_own_slot(each.destination)); });
  if (head.source && !rename_destination(c, from, to, key_in_own_slot(*head.source))) head.source.reset();
  Editor(c.data(to), to, entry).set_head(head);
}

void drop_links(store::Keyspace& keyspace, const KeyRef& key) {
  const Entry& entry = *keyspace.find(key);
  if (series_of(entry).destinations().empty()) return;
  Head head = series_of(entry).head();
  head.drop_links();
  Editor(keyspace, key, entry).set_head(head);
}

}  // namespace guccho::series
