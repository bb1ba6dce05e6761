// Brings whole values to the coordinator, within its memory limit.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/runtime/router/transactions/span_commands.h"

namespace guccho::runtime::spanning {

struct Dumped {
  uint64_t bytes = 0;  // by MEMORY USAGE
  // The replies to TYPE, DUMP and PEXPIRETIME. measure() fills in all three if the value has come with its lock.
  std::string type = {};
  std::string payload = {};
  std::string expiry = {};

  bool exists() const { return !is_null_reply(payload); }
};
using Gathered = std::map<std::string_view, Dumped>;

// The value's expiry by a clock that is `clock_skew` ahead of its owner's. Zero means none.
int64_t expiry_of(const Dumped& value, Millis clock_skew);
// The words of RESTORE, with REPLACE last. They are views into `value` and `expiry`.
std::vector<std::string_view> restore_words(std::string_view key, const Dumped& value, Millis clock_skew,
                                            std::string& expiry);
// Returns whether the command is over, with that error as its reply.
bool has_failed(Attempt& attempt, const SpanCommand& c, std::string_view reply);

// Adds a RESTORE or DEL that stands for another command, whose keyspace event its owner announces.
Steps add_as_event(Attempt& attempt, Words words, const KeyEvent& event, std::string* reply);

// For each of these, an error is the command's reply.
Steps measure(Attempt& attempt, const SpanCommand& c, Gathered& values);
void check_size(Attempt& attempt, const SpanCommand& c, const Gathered& values);
// The values have been measured.
Steps gather(Attempt& attempt, const SpanCommand& c, Gathered& values);

}  // namespace guccho::runtime::spanning
