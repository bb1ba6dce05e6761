// The timers. One upload runs at a time, and checkpoints go on beside it.
#include "operator/transfer/archive/recorder.h"

#include "node/base/clock.h"
#include "operator/transfer/archive/leadership.h"

namespace guccho::transfer {
namespace {

constexpr Millis kCheckpointPeriod{1000};
constexpr Millis kRecorderTurn{20};
// With its base backups, an idle cluster still stores less than one object a minute.
constexpr Millis kIdleSegmentPeriod{65'000};
// A shorter time without a checkpoint is not worth a message, nor a longer wait at the end.
constexpr Millis kUsualDelay{3000};
// An archiver that stores nothing for so long no longer keeps another one from trying.
constexpr Millis kLongestStall{30'000};

}  // namespace

Recorder::Recorder(Cluster& cluster, const Manifest& base, const Moment& last, ArchiverReport own, Millis hold,
                   const Run& run)
    : cluster_(cluster),
      attempt_(run),
      run_{attempt_.stop(), run.progress, run.patience},
      own_(std::move(own)),
      checkpointer_(cluster, hold, run_),
      timeline_(last, head_of_base(base).moments.front()),
      clock_(last.times.back(), monotonic_now()),
      thread_(&Recorder::run, this) {}

void Recorder::write_to(std::unique_ptr<ChainWriter> writer, std::optional<UnixMillis> stored) {
  const std::lock_guard lock(mutex_);
  standing_.windows = writer->head().coverage.windows;
  writer_ = std::move(writer);
  stored_before_ = stored;
  advanced_at_ = monotonic_now();
}

void Recorder::set_other_windows(Windows windows) {
  const std::lock_guard lock(mutex_);
  other_windows_ = std::move(windows);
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
  if (!recorded && !is_login_refusal(recorded.error()))
    run_.progress.say("the archive has a gap: " + recorded.error().text);
  timeline_.unlink();
  Instant told = monotonic_now();
  while ((writer() == nullptr || upload_.valid() || timeline_.has_accepted()) && pause_for(run_.stop, kRecorderTurn)) {
    store_if_due(true);
    show_problem("");
    if (monotonic_now() - told < kCheckpointPeriod) continue;
    (void)checkpointer_.survey(news());
    told = monotonic_now();
  }
  Status stored = run_.stop.stop_requested() ? fail("the store has not taken the last writes") : Status();
  if (stored) stored = insist([&] { return writer()->close(); });
  Checkpointer::News last = news();
  if (last.report) last.report->chain.clear();
  checkpointer_.tell(std::move(last));
  const std::lock_guard lock(mutex_);
  standing_.outcome = recorded ? stored : recorded;
}

Status Recorder::record() {
  std::optional<Instant> ending_since;
  Instant advanced = monotonic_now();
  do {
    if (is_ending_ && !ending_since) {
      ending_since = advanced = monotonic_now();
      next_checkpoint_ = {};
    }
    const Instant before = timeline_.newest_taken();
    Status status = monotonic_now() >= next_checkpoint_ ? try_checkpoint() : Status();
    if (status) status = timeline_.advance();
    if (!status) return status;
    store_if_due(false);
    if (timeline_.newest_taken() != before) advanced = monotonic_now();
    const bool is_late = monotonic_now() - advanced > kUsualDelay;
    if (ending_since && (is_late || timeline_.newest_taken() >= *ending_since)) break;
    const std::string obstacle = is_late && !obstacle_ ? "waiting for a checkpoint: " + obstacle_.error().text : "";
    if (!obstacle.empty() && is_login_refusal(obstacle_.error())) return obstacle_;
    if (!obstacle.empty()) run_.progress.say(obstacle);
    show_problem(obstacle);
  } while (pause_for(run_.stop, kRecorderTurn));
  return {};
}

// A failed try may have held writes too, so the pause after it grows.
Status Recorder::try_checkpoint() {
  const Instant began = monotonic_now();
  const Status surveyed = checkpointer_.survey(news());
  Result<HeldShards> held = surveyed ? checkpointer_.take() : error_of(surveyed);
  if (held) held->time = clock_.label(held->time, held->taken);
  if (Status added = held ? timeline_.add(*held) : Status(); !added) return added;
  const Status linked = timeline_.relink(cluster_, checkpointer_);
  obstacle_ = held ? linked : error_of(held);
  retry_pause_ = held ? Millis(0) : std::min(retry_pause_ + 2 * kRecorderTurn, kCheckpointPeriod / 2);
  next_checkpoint_ = held ? began + kCheckpointPeriod : monotonic_now() + retry_pause_;
  const std::lock_guard lock(mutex_);
  standing_.is_ahead_of_clock = clock_.is_ahead();
  standing_.archivers = held ? checkpointer_.archivers() : std::vector<ArchiverReport>();
  return {};
}

// The archiver's own thread may be waiting for the store too.
void Recorder::show_problem(const std::string& obstacle) const {
  const std::lock_guard lock(mutex_);
  if (!writer_) return;
  run_.progress.set_problem(standing_.store_error.empty() ? obstacle
                                                          : "waiting for the store: " + standing_.store_error);
}

bool Recorder::is_upload_late() const {
  return upload_.valid() && monotonic_now() - drafted_at_ > kUsualDelay;
}

Checkpointer::News Recorder::news() const {
  const Instant now = monotonic_now();
  const std::lock_guard lock(mutex_);
  if (!writer_) return {};
  Checkpointer::News out{.report = own_};
  if (const auto stored = standing_.stored ? standing_.stored : stored_before_)
    out.stored = now - (clock_.time_at(wall_now(), now) - *stored);
  if (now - advanced_at_ < kLongestStall) out.report->chain = writer_->base().id();
  Windows windows = other_windows_;
  windows.insert(windows.end(), standing_.windows.begin(), standing_.windows.end());
  out.report->windows = windows_text(merge_windows(std::move(windows)));
  out.report->store_error = standing_.store_error;
  out.report->is_buffering = is_upload_late() || !standing_.store_error.empty();
  return out;
}

// No upload runs.
void Recorder::note_stored(const ChainWriter& chain) {
  const SegmentHead& head = chain.head();
  const UnixMillis stored = timeline_.has_changes() ? head.coverage.newest : timeline_.newest();
  const std::lock_guard lock(mutex_);
  standing_.store_error.clear();
  if (standing_.stored < stored) {
    standing_.stored = stored;
    advanced_at_ = monotonic_now();
  }
  if (standing_.last_segment == chain.last()) return;
  standing_.last_segment = chain.last();
  standing_.log_bytes = head.log_bytes;
  standing_.windows = head.coverage.windows;
}

void Recorder::store_if_due(bool is_ending) {
  ChainWriter* const chain = writer();
  if (chain == nullptr) return;
  if (upload_.valid() && upload_.wait_for(Millis(0)) != std::future_status::ready) {
    const std::string trouble = chain->store().trouble();
    const std::lock_guard lock(mutex_);
    if (!trouble.empty() && is_upload_late()) standing_.store_error = trouble;
    return;
  }
  if (upload_.valid() && !upload_.get()) return;  // only a stop ends its tries
  if (drafted_at_ != Instant()) note_stored(*chain);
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
    std::unique_lock lock(mutex_);
    standing_.store_error = status.error().text;
    lock.unlock();
    pause_for(run_.stop, kCheckpointPeriod);
  }
}

}  // namespace guccho::transfer
