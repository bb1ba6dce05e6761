// One command within an attempt. A command whose keys lie on several primaries becomes commands for each of them.
#pragma once

#include <string>
#include <vector>

#include "node/runtime/router/commit/attempt.h"

namespace guccho::runtime {

// A command with its keys, and the place for its reply.
struct SpanCommand {
  SpanCommand(const commands::CommandSpec& its_spec, Words its_args, std::string& its_reply);

  std::string_view key(size_t i) const { return args[keys[i].index]; }
  Slot slot(size_t i) const { return key_slot(key(i)); }
  // For a pop or a read of streams: its keys, and its words with only some of them. `count` gets their number as text.
  Words key_names() const { return args.subspan(keys.front().index, keys.size()); }
  std::vector<std::string_view> with_keys(Words some, std::string& count) const;
  // For a read of streams: the word behind this option. Null: it has no such option.
  const std::string_view* stream_option(std::string_view name) const;

  const commands::CommandSpec& spec;
  Words args;
  std::vector<commands::KeyPosition> keys;
  std::string& reply;
};

// It never blocks. The reply may be written only by the attempt's next flush(). `command` need not last until then.
Steps run_in_span(Attempt& attempt, const SpanCommand& command);

// SELECT, for the later commands of the attempt.
Steps select_in_span(Attempt& attempt, Words args, std::string& reply);

std::string array_of(std::span<const std::string> replies);
inline bool has_whole_pairs(const commands::CommandSpec& spec, Words args) {
  return (args.size() - 1) % static_cast<size_t>(spec.key_step) == 0;
}
inline bool is_error_reply(std::string_view reply) {
  return reply.starts_with('-');
}
inline bool is_null_reply(std::string_view reply) {
  return reply == "_\r\n" || reply == "$-1\r\n" || reply == "*-1\r\n";
}

// For run_in_span(), where the keys lie in several groups.
namespace spanning {

// ---- span_keys.cc: the command falls into commands for single keys ----
Steps by_key(Attempt& attempt, const SpanCommand& c);
// A DEL or UNLINK that is the attempt's only command. It takes more steps than by_key(), but no memory for the old
// values.
Steps delete_at_commit(Attempt& attempt, const SpanCommand& c);
Steps set_together(Attempt& attempt, const SpanCommand& c);
Steps dry_run_first(Attempt& attempt, const SpanCommand& c);
Steps pop_first(Attempt& attempt, const SpanCommand& c);
Steps read_streams(Attempt& attempt, const SpanCommand& c);

// ---- span_values.cc: elements or values travel. ----
Steps move_element(Attempt& attempt, const SpanCommand& c);
Steps move_elements(Attempt& attempt, const SpanCommand& c);
Steps move_member(Attempt& attempt, const SpanCommand& c);
Steps move_value(Attempt& attempt, const SpanCommand& c);
Steps sort_and_store(Attempt& attempt, const SpanCommand& c);

// ---- span_combine.cc: the handler runs at the coordinator ----
Steps combine(Attempt& attempt, const SpanCommand& c);

// ---- span_all_keys.cc: commands without keys that concern each primary ----
Steps read_all_keys(Attempt& attempt, const SpanCommand& c);
Steps clear_all_keys(Attempt& attempt, const SpanCommand& c);

// ---- span_script.cc ----
Steps script(Attempt& attempt, const SpanCommand& c);

}  // namespace spanning

}  // namespace guccho::runtime
