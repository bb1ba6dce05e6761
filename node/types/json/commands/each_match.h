// The course of the commands that change each match of one kind, and answer with a result for each match.
#pragma once

#include "node/types/json/commands/call.h"

namespace guccho::json {

struct Target {
  Document& document;
  Location location;
  Value value;     // valid until it is changed
  Buffer& result;  // takes one packed value, or none for a null
};

// `change(Target)` returns false for a value of the wrong kind. It gets each value once, however often the value
// matches. The path has been read. Returns false after an error.
template <class Change>
bool change_each_match(Call& call, const Change& change) {
  std::optional<Document> document = call.open();
  if (document && !document->exists()) call.refuse_absent_key();
  if (call.budget.failed()) return false;
  call.matches.locate(call.path.query, document->root(), call.budget);
  if (call.matches.size() > 1) call.editor.allow_rollback();
  if (!call.budget.take(2 * sizeof(Workspace::Outcome) * call.matches.size())) return false;
  std::vector<Workspace::Outcome>& outcomes = call.space.outcomes;
  Buffer& results = call.space.results;
  outcomes.resize(call.matches.size());
  results.clear();

  const uint32_t* previous = nullptr;
  for (const uint32_t& match : call.matches.in_order_of_changes()) {
    const Location location = call.matches.location(match);
    if (previous != nullptr && std::ranges::equal(location, call.matches.location(*previous))) {
      outcomes[match] = outcomes[*previous];
      continue;
    }
    const Value value = call.editor.changes() == 0 ? call.matches.values()[match] : document->root().at(location);
    const size_t offset = results.size();
    const bool has_right_kind = change(Target{*document, location, value, results});
    if (call.budget.failed()) return false;
    outcomes[match] = {has_right_kind, static_cast<uint32_t>(results.size() - offset), offset};
    previous = &match;
  }
  call.note_changes(*document);
  return true;
}

// Absent for a null.
inline Value result_of(const Call& call, const Workspace::Outcome& outcome) {
  return outcome.size != 0 ? Value(call.space.results.data() + outcome.offset) : Value();
}

// `write(Value)` answers one result.
template <class Write>
void reply_all_results(Call& call, const Write& write) {
  call.c.reply.array(call.space.outcomes.size());
  for (const Workspace::Outcome& outcome : call.space.outcomes)
    outcome.size != 0 ? write(result_of(call, outcome)) : call.c.reply.null();
}

// Likewise, but a legacy path gets only the result of its last match of the wanted kind.
template <class Write>
void reply_results(Call& call, std::string_view wanted_kind, const Write& write) {
  if (!call.path.is_legacy) return reply_all_results(call, write);
  const auto& outcomes = call.space.outcomes;
  const auto last = std::ranges::find_if(outcomes.rbegin(), outcomes.rend(), &Workspace::Outcome::has_right_kind);
  if (last == outcomes.rend()) return call.refuse_path(wanted_kind);
  last->size != 0 ? write(result_of(call, *last)) : call.c.reply.null();
}

inline void reply_lengths(Call& call, std::string_view wanted_kind) {
  reply_results(call, wanted_kind, [&](Value length) { call.c.reply.integer(*length.integer()); });
}

inline void reply_texts(Call& call, std::string_view wanted_kind) {
  reply_results(call, wanted_kind, [&](Value value) { call.reply_text([&](Printer& out) { out.print(value); }); });
}

}  // namespace guccho::json
