// Measures and dumps values.
#include "node/runtime/router/transactions/span_gather.h"

#include <algorithm>

#include "node/base/memory_limit.h"
#include "node/resp/reply_reader.h"

namespace guccho::runtime::spanning {

int64_t expiry_of(const Dumped& value, Millis clock_skew) {
  const int64_t expiry = resp::integer_of(value.expiry);
  int64_t shifted = 0;
  if (__builtin_add_overflow(expiry, clock_skew.count(), &shifted)) return expiry;
  return expiry > 0 ? std::max<int64_t>(shifted, 1) : 0;
}

std::vector<std::string_view> restore_words(std::string_view key, const Dumped& value, Millis clock_skew,
                                            std::string& expiry) {
  expiry = std::to_string(expiry_of(value, clock_skew));
  return {"RESTORE", key, expiry, resp::text_of(value.payload), "ABSTTL", "REPLACE"};
}

// A limit of the cluster is no error of the command's own, so it undoes the whole transaction.
bool has_failed(Span& span, const SpanCommand& c, std::string_view reply) {
  if (span.is_good() && (reply.starts_with("-OOM") || reply.starts_with("-CROSSSLOT")))
    span.give_up(Span::Cause::kLimit, resp::text_of(reply));
  const bool is_error = is_error_reply(reply);
  if (is_error) c.reply = reply;
  return !span.is_good() || is_error;
}

// An event costs a step of its own, so the span sends none that nobody publishes.
Steps add_as_event(Span& span, Words words, const KeyEvent& event, std::string* reply) {
  const bool is_published =
      (span.job.worker.config().notify_keyspace_events & (event.event_class | config::kNotifyGeneric)) != 0;
  if (is_published) co_await span.flush_all();
  span.add(key_slot(words[1]), words, reply);
  if (is_published) co_await span.flush_as_event(event.event_class, event.name);
}

Steps measure(Span& span, const SpanCommand& c, Gathered& values) {
  c.reply.clear();
  for (auto& [key, value] : values) {
    const std::string_view words[] = {"MEMORY", "USAGE", key};
    span.add(key_slot(key), words, &value.payload);
    span.add({"TYPE", key}, &value.type);
    if (span.is_full()) co_await span.flush();
  }
  co_await span.flush();
  for (auto& [key, value] : values) {
    if (has_failed(span, c, value.payload)) co_return;
    value.bytes = static_cast<uint64_t>(resp::integer_of(value.payload));
  }
}

void check_size(Span& span, const SpanCommand& c, const Gathered& values) {
  uint64_t bytes = 0;
  for (const auto& [key, value] : values) bytes += value.bytes;
  if (!has_room_for(4 * bytes)) {
    has_failed(span, c,
               "-OOM the values of these keys do not fit the memory limit of the node that you are connected to\r\n");
  }
}

Steps gather(Span& span, const SpanCommand& c, Gathered& values) {
  check_size(span, c, values);
  if (has_failed(span, c, c.reply)) co_return;
  for (auto& [key, value] : values) {
    span.add({"DUMP", key}, &value.payload);
    span.add({"PEXPIRETIME", key}, &value.expiry);
    if (span.is_full()) co_await span.flush();
  }
  co_await span.flush();
  for (const auto& [key, value] : values) has_failed(span, c, value.payload);
}

}  // namespace guccho::runtime::spanning
