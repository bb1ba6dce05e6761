// A worker's transactions on the same slots. They would take the locks in turn. So they queue here, and the first one
// runs those behind it under its own locks, with one commit.
#pragma once

#include <deque>
#include <map>
#include <tuple>
#include <unordered_map>

#include "node/runtime/router/commit/span.h"

namespace guccho::runtime {

class SpanGroups {
 public:
  // As Span::run(). The body may get another transaction's span.
  Steps run(Span& span, const Span::Body& body);

 private:
  struct Waiter {
    enum class State : uint8_t { kWaits, kTaken, kDone, kAlone };
    Span& span;
    const Span::Body& body;
    State state = State::kWaits;
  };
  using Queue = std::deque<Waiter*>;
  using Key = std::tuple<std::map<Slot, commands::Part::Need>, Database, resp::Version, const acl::User*>;

  Steps lead(Span& span, const Key& key, Queue& queue);
  static Steps run_members(Span& span, const Queue& queue, Instant asked);
  static void end_members(const Span& span, Queue& queue);

  std::map<Key, Queue> queues_;
  std::unordered_map<uint16_t, std::vector<uint64_t>> leaders_;  // by slot: their jobs, in the order of arrival
};

}  // namespace guccho::runtime
