// Orders, and how they ended. saver_files.cc writes the files.
#include "node/persistence/saver.h"

#include "node/base/clock.h"
#include "node/base/log.h"

namespace guccho::persistence {

Saver::Saver(Host& node, files::Disk& disk, AofWriter& aof, SetAsideFolder& set_aside)
    : node_(node), disk_(disk), aof_(aof), set_aside_(set_aside), last_save_(wall_now()) {
  saves_.last_success = monotonic_now();
}

void Saver::start() {
  thread_ = std::thread([this] { run(); });
}

void Saver::stop() {
  if (!thread_.joinable()) return;
  stopping_.store(true);
  suspend();
  thread_.join();
}

bool Saver::save(Reason reason, Done done) {
  const std::lock_guard lock(mutex_);
  if (reason == Reason::kCommand && reason_ != Reason::kOwn) return false;
  reason_ = std::max(reason_, reason);
  saves_.wanted = true;
  if (done) waiting_.push_back(std::move(done));
  if (saves_.running_since || reason == Reason::kExit) interrupted_.store(true);
  wakeup_.notify();
  return true;
}

bool Saver::cancel_save() {
  const std::lock_guard lock(mutex_);
  if (!saves_.wanted || reason_ > Reason::kCommand || !waiting_.empty()) return false;
  saves_.wanted = false;
  reason_ = Reason::kOwn;
  if (saves_.running_since) interrupted_.store(true);
  wakeup_.notify();
  return true;
}

bool Saver::rewrite() {
  const std::lock_guard lock(mutex_);
  wakeup_.notify();
  return !std::exchange(rewrites_.wanted, true);
}

void Saver::suspend() {
  const std::lock_guard lock(mutex_);
  suspended_ = true;
  interrupted_.store(true);
  wakeup_.notify();
}

void Saver::resume() {
  const std::lock_guard lock(mutex_);
  suspended_ = stopping_.load();
}

bool Saver::is_unused() const {
  const auto config = node_.config();
  const std::lock_guard lock(mutex_);
  return config->save.empty() && !config->appendonly && !saves_.wanted && !rewrites_.wanted;
}

void Saver::run() {
  while (!stopping_.load()) {
    wakeup_.wait(is_unused() ? Millis(1000) : Millis(100));
    const std::lock_guard job(job_mutex_);
    if (node_.loading()) continue;
    if (node_.config()->save.empty()) dump_lock_.reset();
    order_what_is_due();
    run_save();
    run_rewrite();
    run_set_aside();
    set_aside_.review();
  }
}

void Saver::order_what_is_due() {
  const auto config = node_.config();
  const Instant now = monotonic_now();
  const uint64_t writes = config->save.empty() ? 0 : node_.write_count();
  const std::lock_guard lock(mutex_);
  if (suspended_) return;
  // A later save would replace the one that says that nothing is missing.
  saves_.wanted |=
      !node_.stop_requested() && is_save_due(*config, saves_, writes - std::min(writes, writes_saved_), now);
  const AofWriter::Facts aof = aof_.facts();
  const AofSizes sizes{aof.size, aof.base_size, aof.parts, !aof.error.empty()};
  rewrites_.wanted |=
      aof_.needs_base() ? may_try_again(rewrites_, now) : is_rewrite_due(*config, rewrites_, sizes, now);
}

// These two need mutex_.
void Saver::begin_job(JobHistory& job) {
  interrupted_.store(false);
  last_sign_ = job.running_since = monotonic_now();
}

void Saver::end_job(JobHistory& job, const Status& outcome) {
  const Instant now = monotonic_now();
  const Instant began = std::exchange(job.running_since, std::nullopt).value_or(now);
  last_sign_.reset();
  wakeup_.notify();  // the job may have taken the wake-up of another order
  if (interrupted_.load()) return;
  job.wanted = false;
  job.last_took = now - began;
  job.last_end = now;
  if (outcome) job.last_success = now;
  ++job.count;
  job.failures = outcome ? 0 : job.failures + 1;
  job.error = outcome ? "" : outcome.error().text;
}

void Saver::run_save() {
  std::unique_lock lock(mutex_);
  if (suspended_ || !saves_.wanted) return;
  begin_job(saves_);
  const Reason reason = reason_;
  const std::string earlier_error = saves_.error;
  lock.unlock();

  const auto fill = [this](RdbFile& file, const std::function<Mark()>& at_cut) { return write_snapshot(file, at_cut); };
  const Status saved = reason == Reason::kReload ? reload() : write_marked_dump(reason == Reason::kExit, fill);

  lock.lock();
  end_job(saves_, saved);
  if (interrupted_.load()) return;
  reason_ = Reason::kOwn;
  save_failed_.store(!saved);
  if (saved) {
    last_save_ = wall_now();
    writes_saved_ = writes_at_cut_;
  }
  const std::vector<Done> waiting = std::exchange(waiting_, {});
  lock.unlock();
  if (saved) log::notice("DB saved on disk");
  if (!saved && saved.error().text != earlier_error) log::warning("SnapshotNotSaved: {}", saved.error().text);
  for (const Done& done : waiting) done(saved);
}

void Saver::run_rewrite() {
  std::unique_lock lock(mutex_);
  if (suspended_ || !rewrites_.wanted || reason_ == Reason::kExit) return;
  begin_job(rewrites_);
  const std::string earlier_error = rewrites_.error;
  lock.unlock();

  const Status rewritten =
      write_base([this](RdbFile& file) { return write_snapshot(file, [this] { return aof_.cut_for_base(); }); });

  lock.lock();
  end_job(rewrites_, rewritten);
  if (rewrites_.wanted) return;
  lock.unlock();
  if (rewritten) log::notice("Background AOF rewrite finished successfully");
  if (!rewritten && rewritten.error().text != earlier_error)
    log::warning("AofNotRewritten: {}", rewritten.error().text);
}

// A copy that is interrupted stays ordered.
void Saver::run_set_aside() {
  const SetAsideFolder::Order order = set_aside_.ordered_copy();
  std::unique_lock lock(mutex_);
  if (order.name.empty() || suspended_ || reason_ == Reason::kExit) return;
  interrupted_.store(false);
  lock.unlock();

  const Status written = set_aside_.add(order.name, [&] { return write_copy(order); });

  lock.lock();
  last_sign_.reset();
  lock.unlock();
  wakeup_.notify();  // the job may have taken the wake-up of another order
  if (!written && interrupted_.load()) return;
  if (written) set_aside_.report(order);
  set_aside_.end_copy(written);
}

void Saver::watch() {
  const std::lock_guard lock(mutex_);
  if (!last_sign_ || monotonic_now() - *last_sign_ < kHungAfter) return;
  if (snapshot_) snapshot_->cancel();
  if (!saves_.running_since) return;
  saves_.error = fmt::format("the disk has not answered for {} s", kHungAfter.count() / 1000);
  save_failed_.store(true);
}

void Saver::measure(metrics::PersistencePart& into) const {
  const Instant now = monotonic_now();
  const auto describe = [now](const JobHistory& job) {
    const auto seconds = [](Micros time) { return std::chrono::floor<config::Seconds>(time).count(); };
    return metrics::FileJob{
        .in_progress = job.wanted,
        .current_seconds = job.running_since ? seconds(std::max(now - *job.running_since, Micros(0))) : -1,
        .last_seconds = job.last_took ? seconds(*job.last_took) : -1,
        .count = job.count,
        .failures = job.failures,
        .error = job.error};
  };
  const uint64_t writes = node_.write_count();
  const std::lock_guard lock(mutex_);
  into.save = describe(saves_);
  into.rewrite = describe(rewrites_);
  into.rewrite_scheduled = rewrites_.wanted && !rewrites_.running_since && saves_.wanted;
  into.rdb_changes_since_last_save = writes - std::min(writes, writes_saved_);
  into.rdb_last_save_time = static_cast<uint64_t>(last_save_.time_since_epoch().count() / 1000);
  if (!snapshot_) return;
  into.keys_to_save = snapshot_->summary().keys;
  into.keys_saved = snapshot_->keys_done();
}

}  // namespace guccho::persistence
