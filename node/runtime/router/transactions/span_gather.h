// Brings whole values to the coordinator, within a limit.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/runtime/router/transactions/span_commands.h"

namespace guccho::runtime::spanning {

struct Dumped {
  uint64_t bytes = 0;  // by MEMORY USAGE
  // The replies to TYPE, DUMP and PEXPIRETIME.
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
bool has_failed(Span& span, const SpanCommand& c, std::string_view reply);

// For each of these, an error is the command's reply.
Steps measure(Span& span, const SpanCommand& c, Gathered& values);
// `beside`: the bytes that the command has gathered before.
void check_size(Span& span, const SpanCommand& c, const Gathered& values, uint64_t beside = 0);
// The values have been measured.
Steps gather(Span& span, const SpanCommand& c, Gathered& values, uint64_t beside = 0);

}  // namespace guccho::runtime::spanning
