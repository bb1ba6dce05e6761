// Refuses the rest of a chain after a failure, and tells the age of what a read has seen.
#include "node/runtime/worker/connection/marked_requests.h"

#include "node/base/clock.h"
#include "node/runtime/worker/connection/callers.h"

namespace guccho::runtime {
namespace {

// It is taken after the read, which may itself have removed an expired key.
Micros age_of_last_write(WorkerState& worker, std::span<const std::string_view> args, const Ahead::Command& known) {
  if (known.spec == nullptr || args.size() < 2 || worker.routes().serves_all) return Micros(0);
  const locks::CommitTimes& times = worker.node().locks.commit_times;
  if (known.key && (known.spec->plain || args.size() == 2)) return times.age_of(known.key->slot, monotonic_now());
  const auto keys = known.spec->plain ? args.subspan(1, 1) : args.subspan(1);
  return times.age_for(keys, monotonic_now()).value_or(locks::CommitTimes::kOldestTold);
}

Dispatched dispatch_in_chain(Connection& c, resp::Marks marks, std::span<const std::string_view> args,
                             const Ahead::Command& known) {
  if ((marks & resp::kFollowsInChain) != 0 && c.has_broken_chain) {
    refuse(c, known.spec, {Refusal::Kind::kLocked, std::string(commands::kBehindFailure)});
    c.routed_for = {};
    return Dispatched::kTaken;
  }
  const resp::Buffer& out = c.replies.target();
  const size_t before = out.size();
  const Dispatched done = c.uses().handler.dispatch(c, args, known);
  if (done == Dispatched::kLater) return done;
  // A reply that comes later may be a refusal too.
  const bool is_answered = c.held() == Hold::kNone && !c.has_outstanding();
  c.has_broken_chain = !is_answered || (out.size() > before && out.data()[before] == '-');
  return done;
}

}  // namespace

Dispatched dispatch_marked(Connection& c, resp::Marks marks, std::span<const std::string_view> args,
                           const Ahead::Command& known) {
  if (!c.of_router) return c.uses().handler.dispatch(c, args, known);
  c.numbering.keeps_read = (marks & resp::kKeepsReply) != 0;
  if ((marks & resp::kAsksAge) == 0) return dispatch_in_chain(c, marks, args, known);
  resp::Buffer& out = c.replies.target();
  const size_t before = out.size();
  out.append("*2\r\n");
  c.home().running().counts_lookups = (marks & resp::kCountsNothing) == 0;
  const Dispatched done = c.uses().handler.dispatch(c, args, known);
  c.home().running().counts_lookups = true;
  if (done == Dispatched::kLater) {
    out.truncate(before);
  } else {
    resp::ReplyWriter(c.replies.target(), c.resp).integer(age_of_last_write(c.home(), args, known).count());
  }
  return done;
}

}  // namespace guccho::runtime
