// The invariant of a planned failover: the primary stays paused while a replica may win by its final offset.
#include "tests/sim/checker.h"
#include "tests/sim/process.h"
#include "tests/sim/world.h"

namespace guccho::sim {

void Checker::note_pause_request(int node, int primary, const bus::Header& header) {
  books(node).pause = {.primary = primary,
                       .sent_at = world_.now(),
                       .until = world_.process(node).local_now() + Millis(header.own->pause_ms)};
}

void Checker::note_pause_told(int node, const bus::Header& header) {
  PauseRequest& pause = books(node).pause;
  pause.is_told |= pause.primary >= 0 && pause.primary == index(header.sender);
}

// A primary that has restarted knows nothing of its pause, so the rule is about one start of the primary.
bool Checker::may_win_by_pause(int node) {
  const PauseRequest& pause = books(node).pause;
  const Process& replica = world_.process(node);
  if (!pause.stands || replica.view() == nullptr || replica.local_now() >= pause.until) return false;
  const Process& primary = world_.process(pause.primary);
  return replica.view()->self().primary_id == primary.id() && primary.started_at() < pause.sent_at &&
         primary.view() != nullptr && primary.view()->self().is_primary();
}

void Checker::check_pause_of_candidate(int node) {
  PauseRequest& pause = books(node).pause;
  pause.stands = pause.is_told;
  if (may_win_by_pause(node) && !world_.process(pause.primary).view()->writes_paused)
    broken("pause_outlasts_candidate", name(node) + " stands by a pause that " + name(pause.primary) + " has ended");
}

void Checker::on_writes_resumed(int node) {
  for (int replica = 0; replica < world_.size(); ++replica) {
    if (books(replica).pause.primary == node && may_win_by_pause(replica))
      broken("pause_outlasts_candidate", name(node) + " resumes its writes while " + name(replica) + " stands");
  }
}

}  // namespace guccho::sim
