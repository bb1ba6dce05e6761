// The timers. One upload runs at a time, and checkpoints go on beside it.
#include "operator/transfer/archive/recorder.h"

#include "node/base/clock.h"

namespace guccho::transfer {
namespace {

constexpr Millis kCheckpointPeriod{1000};
constexpr Millis kRecorderTurn{20};
// With its base backups, an idle cluster still stores less than one object a minute.
constexpr Millis kIdleSegmentPeriod{65'000};
// A shorter time without a checkpoint is not worth a message, nor a longer wait at the end.
constexpr Millis kUsualDelay{3000};

}  // namespace

Recorder::Recorder(Cluster& cluster, const Manifest& base, const Moment& last, Millis hold, const Run& run)
    : cluster_(cluster),
      attempt_(run),
      run_{attempt_.stop(), run.progress, run.patience},
      checkpointer_(cluster, hold, run_),
      timeline_(last, head_of_base(base).moments.front()),
      thread_(&Recorder::run, this) {}

void Recorder::write_to(std::unique_ptr<ChainWriter> writer, std::optional<UnixMillis> stored) {
  const std::lock_guard lock(mutex_);
  writer_ = std::move(writer);
  stored_before_ = stored;
}

std::optional<UnixMillis> Recorder::last_stored() const {
  const std::lock_guard lock(mutex_);
  return standing_.stored ? standing_.stored : stored_before_;
}

ChainWriter* Recorder::writer() const {
  const std::lock_guard lock(mutex_);
  return writer_.get();
}

Recorder::Standing Recorder::standing() const {
  const std::lock_guard lock(mutex_);
  return standing_;
}

void Recorder::run() {
  const Status recorded = record();
  const bool has_gap = !recorded && !is_login_refusal(recorded.error());
  if (has_gap) run_.progress.say("the archive has a gap: " + recorded.error().text);
  timeline_.unlink();
  while ((writer() == nullptr || upload_.valid() || timeline_.has_accepted()) && pause_for(run_.stop, kRecorderTurn))
    store_if_due(true);
  Status stored = run_.stop.stop_requested() ? fail("the store has not taken the last writes") : Status();
  if (stored) stored = insist([&] { return writer()->close(timeline_.forks(), has_gap || end_ == End::kClose); });
  const std::lock_guard lock(mutex_);
  standing_.outcome = recorded ? stored : recorded;
}

Status Recorder::record() {
  std::optional<UnixMillis> ending_since;
  Instant advanced = monotonic_now();
  do {
    if (end_ != End::kNone && !ending_since) {
      ending_since = wall_now();
      advanced = monotonic_now();
      next_checkpoint_ = {};
    }
    const UnixMillis before = timeline_.newest();
    Status status = monotonic_now() >= next_checkpoint_ ? try_checkpoint() : Status();
    if (status) status = timeline_.advance();
    if (!status) return status;
    store_if_due(false);
    if (timeline_.newest() != before) advanced = monotonic_now();
    const bool is_late = monotonic_now() - advanced > kUsualDelay;
    if (ending_since && (is_late || timeline_.newest() >= *ending_since)) break;
    if (is_late && !obstacle_) {
      if (is_login_refusal(obstacle_.error())) return obstacle_;
      run_.progress.say("waiting for a checkpoint: " + obstacle_.error().text);
    }
  } while (pause_for(run_.stop, kRecorderTurn));
  return {};
}

// A failed try may have held writes too, so the pause after it grows.
Status Recorder::try_checkpoint() {
  const Instant began = monotonic_now();
  const Status surveyed = checkpointer_.survey(last_stored());
  const Result<HeldShards> held = surveyed ? checkpointer_.take() : error_of(surveyed);
  if (Status added = held ? timeline_.add(*held) : Status(); !added) return added;
  const Status linked = timeline_.relink(cluster_, checkpointer_);
  obstacle_ = held ? linked : error_of(held);
  retry_pause_ = held ? Millis(0) : std::min(retry_pause_ + 2 * kRecorderTurn, kCheckpointPeriod / 2);
  next_checkpoint_ = held ? began + kCheckpointPeriod : monotonic_now() + retry_pause_;
  return {};
}

void Recorder::store_if_due(bool is_ending) {
  ChainWriter* const chain = writer();
  if (chain == nullptr || (upload_.valid() && upload_.wait_for(Millis(0)) != std::future_status::ready)) return;
  if (upload_.valid() && !upload_.get()) return;  // only a stop ends its tries
  if (drafted_at_ != Instant()) {
    const SegmentHead& head = chain->head();
    const std::lock_guard lock(mutex_);
    const UnixMillis stored = timeline_.has_changes() ? head.coverage.newest : timeline_.newest();
    standing_ = {std::max(stored, standing_.stored.value_or(stored)), chain->last(), head.log_bytes,
                 head.coverage.windows.size()};
  }
  const bool is_due = is_ending || timeline_.has_changes() || monotonic_now() - drafted_at_ >= kIdleSegmentPeriod;
  if (!is_due || !timeline_.has_accepted()) return;
  drafted_at_ = monotonic_now();
  upload_ = std::async(std::launch::async, [this, chain, draft = timeline_.take_draft()] {
    return insist([&] { return chain->append(draft); });
  });
}

Status Recorder::insist(const std::function<Status()>& step) {
  for (;;) {
    Status status = step();
    if (status || run_.stop.stop_requested()) return status;
    run_.progress.say("waiting for the store: " + status.error().text);
    pause_for(run_.stop, kCheckpointPeriod);
  }
}

}  // namespace guccho::transfer
