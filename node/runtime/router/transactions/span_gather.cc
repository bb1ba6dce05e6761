// Measures and dumps values.
#include "node/runtime/router/transactions/span_gather.h"

#include <algorithm>

#include "node/base/memory_limit.h"
#include "node/resp/reply_reader.h"

namespace guccho::runtime::spanning {

namespace {

// The owner must still count the read, for eviction and for tracking.
bool take_from_copy(Attempt& attempt, std::string_view key, Dumped& value) {
  std::optional<std::string> payload = attempt.read_copy({"DUMP", key});
  std::optional<std::string> type = attempt.read_copy({"TYPE", key});
  std::optional<std::string> expiry = attempt.read_copy({"PEXPIRETIME", key});
  if (!payload || !type || !expiry) return false;
  value = {payload->size(), std::move(*type), std::move(*payload), std::move(*expiry)};
  attempt.add({"TOUCH", key}, nullptr);
  return true;
}

}  // namespace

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
bool has_failed(Attempt& attempt, const SpanCommand& c, std::string_view reply) {
  if (const Fault fault = fault_of(reply); attempt.is_good() && (lacks_memory(fault) || is_cross_slot(fault)))
    attempt.give_up(Attempt::Cause::kLimit, resp::text_of(reply));
  const bool is_error = is_error_reply(reply);
  if (is_error) c.reply = reply;
  return !attempt.is_good() || is_error;
}

// An event costs a step of its own, so the attempt sends none that nobody publishes.
Steps add_as_event(Attempt& attempt, Words words, const KeyEvent& event, std::string* reply) {
  const bool is_published =
      (attempt.job.worker.config().notify_keyspace_events & (event.event_class | config::kNotifyGeneric)) != 0;
  if (is_published) co_await attempt.flush_all();
  attempt.add(key_slot(words[1]), words, reply);
  if (is_published) co_await attempt.flush_as_event(event.event_class, event.name);
}

Steps measure(Attempt& attempt, const SpanCommand& c, Gathered& values) {
  c.reply.clear();
  for (auto& [key, value] : values) {
    if (take_from_copy(attempt, key, value)) continue;
    const std::string_view words[] = {"MEMORY", "USAGE", key};
    attempt.add(key_slot(key), words, &value.payload);
    attempt.add({"TYPE", key}, &value.type);
    if (attempt.is_full()) co_await attempt.flush();
  }
  co_await attempt.flush();
  for (auto& [key, value] : values) {
    if (has_failed(attempt, c, value.payload)) co_return;
    if (value.expiry.empty()) value.bytes = static_cast<uint64_t>(resp::integer_of(value.payload));
  }
}

void check_size(Attempt& attempt, const SpanCommand& c, const Gathered& values) {
  uint64_t bytes = 0;
  for (const auto& [key, value] : values) bytes += value.bytes;
  if (!has_room_for(4 * bytes)) {
    has_failed(attempt, c,
               "-OOM the values of these keys do not fit the memory limit of the node that you are connected to\r\n");
  }
}

Steps gather(Attempt& attempt, const SpanCommand& c, Gathered& values) {
  check_size(attempt, c, values);
  if (has_failed(attempt, c, c.reply)) co_return;
  for (auto& [key, value] : values) {
    if (!value.expiry.empty()) continue;
    attempt.add({"DUMP", key}, &value.payload);
    attempt.add({"PEXPIRETIME", key}, &value.expiry);
    if (attempt.is_full()) co_await attempt.flush();
  }
  co_await attempt.flush();
  for (const auto& [key, value] : values) has_failed(attempt, c, value.payload);
}

}  // namespace guccho::runtime::spanning
