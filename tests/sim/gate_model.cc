// As node/replication/member_gate.cc, and the calls of replication and workers around it.
#include "tests/sim/gate_model.h"

#include "tests/sim/world.h"

namespace guccho::sim {

// The other scenarios draw no random number here, so that their seeds keep their executions.
void GateModel::start(bool has_whole_files) {
  wait_ = {};
  falls_back_ = false;
  feeds_.clear();
  ++losses_;
  outcomes_.emplace(world_.acknowledges() ? world_.rng.next() >> 1 : 0);
  // Little room, so that outcomes are forgotten too.
  outcomes_->set_capacity(2 * outcomes::Outcomes::kChunkBytes);
  const uint64_t kept = has_whole_files && !world_.has_defaults() ? kept_boot_ : 0;
  drop_data();
  if (kept != 0) boot_ = kept_boot_ = kept;
}

void GateModel::drop_data() {
  if (world_.acknowledges()) boot_ = world_.rng.next() | 1U;
  kept_boot_ = 0;
  outcomes_->forget();
}

void GateModel::take_view(const cluster::View& view) {
  if (!world_.acknowledges()) return;
  falls_back_ = view.self().is_primary() && !view.acknowledge_fallback.empty();
  if (view.member_rule.losses != wait_.rule().losses && view.self().is_primary()) outcomes_->drop_replies();
  if (!wait_.set(view.member_rule, self_.data.position().offset)) ++losses_;
  if (!view.self().is_primary()) {
    feeds_.clear();
    return outcomes_->follow();
  }
  kept_boot_ = 0;
  for (const auto& [node, feed] : feeds_)
    wait_.note_received({feed.progress.node, feed.progress.boot}, feed.progress.received.value);
  uint64_t owned = 0;
  for (size_t cell = 0; cell < kCells; ++cell) {
    const Slot slot = world_.slot_of_cell(cell);
    owned = owned * 3 + (view.owns(slot) ? 1 : view.slots->import_of(slot) != nullptr ? 2 : 0);
  }
  outcomes_->lead(view.self().config_epoch.value, owned);
  append_summary();
}

void GateModel::report(cluster::ReplicationStatus& status) {
  // A link that was closed tells so, unless the network or the machine is silent.
  std::erase_if(feeds_, [this](const auto& entry) {
    const Process& replica = world_.process(entry.first);
    const bool linked = replica.incarnation() == entry.second.incarnation && replica.data.in_sync() &&
                        replica.data.following() == self_.id();
    return !linked && !replica.host_silent() && !world_.network.is_cut(entry.first, self_.index());
  });
  status.boot = boot_;
  status.rule_version = wait_.rule().version;
  for (const auto& [node, feed] : feeds_) status.replicas.push_back(feed.progress);
}

void GateModel::append_summary() {
  while (outcomes_->is_summary_due() && self_.data.may_append()) self_.data.append_note(outcomes_->take_summary());
}

void GateModel::take_stream(int64_t after, const Position& to) {
  for (const std::string& text : world_.histories.notes(after, to)) {
    const auto batch = outcomes::parse_batch(text);
    batch ? outcomes_->take_batch(*batch) : outcomes_->read_summary(text);
  }
}

void GateModel::send_receipt(Process& primary) {
  if (self_.view() == nullptr || !self_.view()->primary_keeps_roster()) return;
  kept_boot_ = boot_;
  const Feed feed{{self_.id(), boot_, ReplOffset(self_.data.position().offset)}, self_.incarnation()};
  const Micros late(static_cast<int64_t>(world_.rng.below(world_.rng.below(20) == 0 ? 90'000 : 2'000)));
  world_.after(late, [&primary, feed, from = self_.index(), incarnation = primary.incarnation(),
                      history = primary.data.position().history] {
    const bool same_link = primary.incarnation() == incarnation && primary.data.following().is_null() &&
                           (primary.data.position().history == history || feed.progress.received.value == 0);
    if (same_link && primary.running()) primary.data.gate.take_receipt(from, feed);
  });
}

void GateModel::take_receipt(int replica, const Feed& feed) {
  feeds_[replica] = feed;
  wait_.note_received({feed.progress.node, feed.progress.boot}, feed.progress.received.value);
}

}  // namespace guccho::sim
