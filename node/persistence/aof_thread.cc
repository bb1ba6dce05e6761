// The loop of the AOF's thread: write, begin parts, sync.
#include <sys/prctl.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/persistence/aof_writer.h"

namespace guccho::persistence {
namespace {

constexpr Millis kSecond(1000);
// No reply waits for a replica's writes to its AOF, so it gathers them for so long, or up to so many bytes.
constexpr Millis kGatherTime(10);
constexpr int64_t kGatheredBytes = int64_t{256} << 10;
constexpr size_t kMostCopied = size_t{1} << 20;

bool syncs_each_second(config::Fsync policy) {
  return policy == config::Fsync::kEverysec || policy == config::Fsync::kAuto;
}

}  // namespace

void AofWriter::run() {
  prctl(PR_SET_TIMERSLACK, 1000);  // a group is gathered for less than the default slack of 50 us
  Lock lock(mutex_);
  for (std::string logged; !stopping_; sleep(lock)) {
    if (background_.has_ended()) end_background_sync();
    catch_up(lock);
    if (is_sync_due()) sync(lock);
    for (; !calls_.empty(); calls_.pop_front()) calls_.front()(lock);
    if (logged == facts_.error) continue;
    logged = facts_.error;
    lock.unlock();  // log messages may go to the same disk
    logged.empty() ? log::notice("The error of the AOF is over") : log::warning("AofNotWritten: {}", logged);
    lock.lock();
  }
  retry_at_ = {};
  catch_up(lock);
  if (attached_ && promised_ && written_ == log_.head()) {
    const Status ended = on_disk(lock, [this] { return files_.mark_end(log_.head()); });
    if (!ended) log::warning("AofNotWritten: {}", ended.error().text);
  }
  (void)background_.wait();
  files_.detach();
}

void AofWriter::sleep(Lock& lock) {
  const Instant now = monotonic_now();
  Instant until = now + kSecond;
  int64_t wake_at = kNever;
  if (now < retry_at_) {
    until = retry_at_;
  } else if (!cuts_.empty()) {
    return;
  } else if (writing_) {
    wake_at = written_ + 1;
    if (syncs_each_second(policy_) && synced_ < written_ && !background_.is_begun()) until = last_sync_ + kSecond;
    if (is_replica_ && !is_strict() && now < last_write_ + kGatherTime) {
      wake_at += kGatheredBytes;
      until = std::min<Instant>(until, last_write_ + kGatherTime);
    }
    // The clients that were just answered write again in a moment. A sync that began with the first of them would make
    // the others wait for two. So the next one begins when about as much has come, or after a quarter of a sync's time.
    if (const Instant gathered = last_sync_ + sync_took_ + sync_took_ / 4; is_strict() && now < gathered) {
      wake_at += group_bytes_ - group_bytes_ / 16 - 1;
      until = gathered;
    }
  }
  lock.unlock();
  wake_at_.store(wake_at);
  if (log_.head() < wake_at && until > now) wakeup_.wait(until - now);
  wake_at_.store(kNever);
  lock.lock();
}

// Waits for the sync in the background first. If that has failed, so does this call, since no sync is ever repeated.
Status AofWriter::on_disk(Lock& lock, const std::function<Status()>& work) {
  return beside_sync(lock, [&] {
    const Status synced = background_.wait();
    return synced ? work() : synced;
  });
}

// Fails, too, when the writer stopped following the log meanwhile.
Status AofWriter::beside_sync(Lock& lock, const std::function<Status()>& work) {
  const uint64_t attempt = attempt_;
  busy_since_.store(nanos_now());
  lock.unlock();
  Status outcome = work();
  lock.lock();
  busy_since_.store(0);
  facts_.size = files_.size();
  facts_.base_size = files_.base_size();
  facts_.parts = files_.part_count();
  if (hung_ && !is_hung()) {
    hung_ = false;
    publish();
  }
  return attempt == attempt_ ? outcome : Status(fail("the AOF was given up meanwhile"));
}

// For work with a sync in it: an error ends the following of the log.
Status AofWriter::slow_on_disk(Lock& lock, const std::function<Status()>& work) {
  const uint64_t attempt = attempt_;
  const uint64_t late = nanos_now() + std::chrono::nanoseconds(kSecond).count();
  Status outcome = on_disk(lock, work);
  if (nanos_now() > late) ++facts_.delayed_syncs;
  if (!outcome && attempt == attempt_) stop_following(outcome.error().text);
  return outcome;
}

void AofWriter::catch_up(Lock& lock) {
  if (monotonic_now() < retry_at_) return;
  while (!cuts_.empty()) {
    if (writing_ && !write_until(lock, cuts_.front().mark.offset)) return;
    take_cut(lock);
  }
  if (writing_) {
    write_until(lock, log_.head());
  } else {
    (void)on_disk(lock, [this] {
      files_.detach();
      return Status();
    });
  }
}

// `end` is the end of a command.
bool AofWriter::write_until(Lock& lock, int64_t end) {
  if (written_ == end && shortage_.empty()) return true;
  const uint64_t attempt = attempt_;
  while (log_.committed() < end) std::this_thread::yield();
  Status room;
  int64_t at = written_;
  do {
    // A copy, so that the log can be trimmed while a write hangs.
    buffer_.assign(log_.read(at, end).substr(0, kMostCopied));
    const bool notes_time = at == written_ && at < end && timestamps_.load();
    at += std::ssize(buffer_);
    const Status wrote = beside_sync(lock, [this, &room, notes_time, is_last = at == end] {
      Status s = notes_time ? files_.note_time(wall_now().time_since_epoch().count() / 1000) : Status();
      if (s && !buffer_.empty()) s = files_.append(buffer_, is_last);
      room = files_.check_room();
      return s;
    });
    if (wrote) continue;
    if (attempt != attempt_) return false;
    failure_ = wrote.error().text;
    retry_at_ = monotonic_now() + kSecond;
    publish();
    const Status cut = on_disk(lock, [this] { return files_.cut_back(); });
    if (attempt == attempt_ && (!cut || !attached_ || !promised_)) stop_following(wrote.error().text);
    return false;
  } while (at < end);
  written_ = end;
  if (is_replica_) last_write_ = monotonic_now();
  log_.pin(end);
  if (attached_) failure_.clear();
  shortage_ = room ? "" : room.error().text;
  if (!is_strict() || error() != facts_.error) publish();
  return true;
}

void AofWriter::take_cut(Lock& lock) {
  const Cut cut = cuts_.front();
  int64_t part = 0;
  const Status taken = slow_on_disk(lock, [&]() -> Status {
    if (cut.kind == Cut::Kind::kEnd) return files_.sync();
    if (cut.kind == Cut::Kind::kFresh) files_.detach();
    const Result<int64_t> begun = files_.begin_part(cut.mark);
    if (!begun) return fail(begun.error().text);
    part = *begun;
    return {};
  });
  if (!taken) return;
  writing_ = cut.kind != Cut::Kind::kEnd;
  attached_ = writing_ && files_.is_attached();
  if (cuts_.front().for_base || !writing_) base_part_ = part;
  cuts_.pop_front();
  part_is_complete_ = cut.mark.complete;
  written_ = synced_ = cut.mark.offset;
  writing_ || !cuts_.empty() ? log_.pin(written_) : log_.unpin();
  publish();
}

bool AofWriter::is_sync_due() const {
  if (!writing_ || synced_ == written_) return false;
  if (is_strict()) return true;
  if (background_.is_begun()) return false;
  if (synced_ < sync_wanted_) return true;
  return syncs_each_second(policy_) && monotonic_now() >= last_sync_ + kSecond;
}

// Replies that wait only for their write() must not wait for a sync, so this thread goes on writing meanwhile.
void AofWriter::sync(Lock& lock) {
  last_sync_ = monotonic_now();
  if (!is_strict()) {
    syncing_until_ = written_;
    syncing_attempt_ = attempt_;
    return background_.begin([this] { return files_.sync(); });
  }
  if (!slow_on_disk(lock, [this] { return files_.sync(); })) return;
  sync_took_ = monotonic_now() - last_sync_;
  group_bytes_ = log_.head() - synced_;
  synced_ = written_;
  publish();
}

void AofWriter::end_background_sync() {
  const Status synced = background_.wait();
  hung_ = false;
  if (monotonic_now() > last_sync_ + kSecond) ++facts_.delayed_syncs;
  if (syncing_attempt_ != attempt_) return publish();
  if (!synced) return stop_following(synced.error().text);
  synced_ = syncing_until_;
  publish();
}

Status AofWriter::install(Lock& lock, files::NewFile& base) {
  catch_up(lock);
  // The old part cannot be written up to the cut. The base has all of that.
  if (const auto cut = std::ranges::find(cuts_, true, &Cut::for_base); cut != cuts_.end()) {
    cut->kind = Cut::Kind::kFresh;
    cuts_.erase(cuts_.begin(), cut);
    writing_ = attached_ = false;
    retry_at_ = {};
    catch_up(lock);
  }
  if (base_part_ == 0) return fail(failure_.empty() ? "the AOF was given up meanwhile" : failure_);
  if (Status s = slow_on_disk(lock, [&, part = base_part_] { return files_.install_base(base, part); }); !s) return s;
  if (!std::exchange(attached_, true)) failure_.clear();
  promised_ = wanted_ && following_;
  publish();
  return {};
}

}  // namespace guccho::persistence
