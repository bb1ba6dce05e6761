// What a leader does so that whoever led before it can change nothing any more, and what it does when it is told that
// it is the one who led before.
#include <fmt/format.h>

#include "operator/engine/reconciler.h"

namespace guccho::ops {
namespace {

constexpr Millis kLeadershipRetry{100};
// Each node that answered a moment ago and does not now costs a whole timeout. The rest is told in the next round.
constexpr int kMaxSilent = 3;

}  // namespace

// The world first, then every node that has not seen our term: those that are new, and all of them after a change of
// the leader. One that cannot be told learns it with the first order that it gets, and keeps no other from being
// helped.
Answer Reconciler::tell_term(const Observed& observed, const RedisCluster& cluster, State& state, FencingTerm term,
                             std::stop_token stop) {
  if (state.world_told != term) {
    const Answer told = parts_.backend.accept_term(cluster, term, write_call(stop));
    if (!told.ok()) return {told.kind, "the world was not told who leads: " + told.reason};
    state.world_told = term;
  }
  int silent = 0;
  for (const auto& [place, status] : observed.nodes) {
    if (status.fencing_term >= term.value) continue;
    const NodeRef ref{observed.world.find(place)->endpoints.admin, status.id, observed.world.credentials};
    const Answer told = parts_.nodes.accept_term(ref, {options_.status_timeout, stop});
    if (told.kind == Answer::Kind::kFenced) return told;
    if (told.kind != Answer::Kind::kUnanswered) continue;
    say(cluster, state, Event::Severity::kWarning, "TermNotTold", fmt::format("{}: {}", place.str(), told.reason));
    if (++silent == kMaxSilent) break;
  }
  return Answer::accepted();
}

Answer Reconciler::still_leading(FencingTerm term) {
  const auto now = parts_.leadership.term();
  if (!now) return Answer::fenced("not leading any more: " + now.error().text);
  // Somebody else may have led in between: what was planned is of the time before.
  return *now == term ? Answer::accepted() : Answer::conflict("the term changed since the observation");
}

// Somebody has seen a greater term than ours. Either another operator leads, and this one stops; or terms were counted
// anew, as after the loss of a Lease, and ours becomes the greatest.
Outcome Reconciler::outgrow(State& state, FencingTerm own, FencingTerm seen, std::stop_token stop) {
  const auto term = parts_.leadership.outgrow(seen, {options_.call_timeout, stop});
  if (!term) {
    return {.failed = true, .again = std::nullopt, .error = "fenced: " + term.error().text, .plan = std::nullopt};
  }
  if (state.world_told == own) state.rivals.note_greater_term(parts_.clock.now());
  return {.failed = false,
          .again = kLeadershipRetry,
          .error = fmt::format("fenced: term {} was seen, ours is {} now", seen.value, term->value),
          .plan = std::nullopt};
}

}  // namespace guccho::ops
