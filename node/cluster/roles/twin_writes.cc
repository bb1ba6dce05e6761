// While a primary is frozen or cut off, its peers may accept a process from a copy of its directory. If that twin ends
// and the original returns, only the peers know of the twin's writes. So they tell the original.
#include "node/cluster/roles/twin_writes.h"

#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/roles/lost_writes.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {

void TwinWrites::compare_with_former_process(const Node& sender) {
  const bool has_settled_data = sender.told.root.name != TimelineName();
  if (!sender.former_copy.is_known() || (sender.is_primary() && !has_settled_data)) return;
  if (!links_->is_open(sender) || !sender.answered_on_link) return;
  const TimelineHistory former = std::exchange(sender.former_copy, {});
  const TimelineHistory& copy = sender.told.copy;
  if (!sender.owns_slots() || timelines::bytes_only_in(former, copy) == 0) return;
  // A process that has started from the former one's files judges them itself.
  if (std::ranges::count(copy.timelines, former.timelines.back().name, &timelines::Timeline::name) != 0) return;
  const auto age = std::chrono::ceil<Millis>(now() - sender.former_told_at);
  links_->send_note(sender, {.kind = HealthNote::Kind::kTwinWrote, .about = sender.id, .delay = age});
}

// Several peers tell of one twin, and a loss that was recorded since covers it.
void TwinWrites::on_twin_wrote(const HealthNote& note) {
  const bool ran_beside_it = now() - note.delay > step_->started;
  if (!ran_beside_it || !self_->owns_slots() || own_.loss.at >= step_->wall - note.delay) return;
  step_->log(LogLevel::kWarning,
             "DataLost: another process has served with this node's ID. Its writes are in its own directory.");
  lost_writes_.record_loss(DataLoss::Kind::kPromotedOutOfSync);
  step_->changed(Urgency::kNow);
}

}  // namespace guccho::cluster
