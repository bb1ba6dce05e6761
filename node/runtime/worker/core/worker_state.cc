// Appends a worker's batch to the replication log.
#include "node/runtime/worker/core/worker_state.h"

#include <sys/epoll.h>

#include "node/base/clock.h"
#include "node/base/memory_limit.h"

namespace guccho::runtime {

WorkerState::WorkerState(NodeState& node, uint16_t index, uint16_t count, size_t events_per_turn)
    : node_(node),
      index_(index),
      count_(count),
      clock_{.now = wall_now()},
      poller_(events_per_turn),
      stats_(commands::command_id_count()),
      partition_(index, count, node.config()->database_count()) {
  partition_.databases.set_gate(node.replica_gate);
  poller_.add(mailbox_.fd(), EPOLLIN | EPOLLET, mailbox_.handler());
}

void WorkerState::note_if_slow(std::string_view event, uint64_t nanos) {
  const auto micros = Micros(static_cast<int64_t>(nanos / 1000));
  if (config_->latency_monitor_threshold.count() != 0 && micros >= config_->latency_monitor_threshold) {
    node_.latency.note(event, clock_.now, micros);
  }
}

int64_t WorkerState::append_log_batch() {
  std::string_view record;
  if (!log_batch_.outcomes().empty()) {
    const uint64_t lineage = node_.outcomes.with([this](auto& state) {
      state.kept.add(log_batch_.outcomes().bytes());
      return state.kept.lineage();
    });
    if (node_.log.active()) record = log_batch_.record_of_outcomes(lineage);
  }
  // A long write enters the log when its partition is released, which may be before its request is freed. MemoryGate
  // has promised no room for a fourth copy.
  using Source = oplog::ReplicationLog::Source;
  const std::string_view units = log_batch_.finished();
  const Source source =
      units.size() >= resp::Buffer::kLeastPoured && memory_limit() != 0 ? Source::kDiscarded : Source::kKept;
  const int64_t end =
      record.empty() ? node_.log.append(index_, units, {}, source) : node_.log.append(index_, record, units, source);
  if (log_batch_.has_write() && !units.empty()) node_.log.note_write(index_, end);
  log_batch_.consume_finished();
  return end;
}

void WorkerState::append_finished_units() {
  const bool has_units = !log_batch_.finished().empty() || !log_batch_.outcomes().empty();
  if (has_units) append_log_batch();
  if (std::exchange(has_log_grown_, false) || has_units) node_.host.log_grew();
}

void WorkerState::publish_units() {
  if (!log_batch_.empty()) {
    append_log_batch();
    has_log_grown_ = true;
  }
  mailbox_.send();
}

}  // namespace guccho::runtime
