// What other threads ask of the AOF's writer, and what it tells them. aof_thread.cc has its loop.
#include "node/persistence/aof_writer.h"

#include <future>

#include "node/base/clock.h"
#include "node/base/log.h"

namespace guccho::persistence {

AofWriter::AofWriter(files::Disk& disk, const AofNames& names, oplog::ReplicationLog& log,
                     std::function<void()> advanced)
    : disk_(disk), log_(log), advanced_(std::move(advanced)), files_(disk, names) {}

void AofWriter::start() {
  background_.start();
  thread_ = std::thread([this] { run(); });
}

void AofWriter::stop() {
  if (!thread_.joinable()) return;
  {
    const Lock lock(mutex_);
    stopping_ = true;
  }
  wakeup_.notify();
  thread_.join();
  background_.stop();
}

Status AofWriter::call(const std::function<Status(Lock&)>& work) {
  const auto outcome = std::make_shared<std::promise<Status>>();
  std::future<Status> done = outcome->get_future();
  {
    const Lock lock(mutex_);
    calls_.emplace_back([&work, outcome](Lock& held) { outcome->set_value(work(held)); });
  }
  wakeup_.notify();
  return done.get();
}

// ---- the mark ----

void AofWriter::configure(bool wanted, config::Fsync policy, uint64_t kernel) {
  const Lock lock(mutex_);
  policy_ = policy;
  kernel_ = kernel;
  const bool was_wanted = std::exchange(wanted_, wanted);
  update_mark(mark_.origin);
  if (was_wanted && !wanted) {
    promised_ = false;
    following_ && !gate_.stuck_.load() ? add_cut(Cut::Kind::kEnd) : stop_following("");
  }
  publish();
}

void AofWriter::set_role(const Origin& origin, bool is_replica, uint64_t sync_order) {
  const Lock lock(mutex_);
  if (origin == mark_.origin && is_replica == is_replica_ && sync_order == sync_order_) return;
  is_replica_ = is_replica;
  sync_order_ = sync_order;
  update_mark(origin);
  publish();
  wakeup_.notify();
}

// Replies go on waiting for the disk until the part with the new mark is there (is_strict()).
void AofWriter::update_mark(const Origin& origin) {
  const bool is_auto = wanted_ && policy_ == config::Fsync::kAuto;
  const Mark before = mark_;
  mark_.origin = origin;
  mark_.complete = (wanted_ && policy_ == config::Fsync::kAlways) || (is_auto && sync_order_ != 0);
  mark_.kernel = is_auto && origin.generation != 0 ? kernel_ : 0;
  if (mark_ != before && following_) add_cut(Cut::Kind::kContinue);
}

void AofWriter::change_mark(const std::function<void(Mark&)>& change) {
  const Lock lock(mutex_);
  const Mark before = mark_;
  change(mark_);
  if (mark_ != before && following_) add_cut(Cut::Kind::kContinue);
}

Mark AofWriter::mark() const {
  const Lock lock(mutex_);
  Mark now = mark_;
  now.offset = log_.head();
  return now;
}

// The thread chooses how far it writes under the same lock, so it has not passed the cut.
void AofWriter::add_cut_at(int64_t offset, Cut::Kind kind, bool for_base) {
  mark_.offset = offset;
  if (!writing_ && cuts_.empty()) log_.pin(mark_.offset);
  cuts_.push_back({kind, mark_, for_base});
  following_ = kind != Cut::Kind::kEnd;
  wakeup_.notify();
}

// ---- beginning, and new bases ----

Status AofWriter::open() {
  return call([this](Lock& lock) { return on_disk(lock, [this] { return files_.open(); }); });
}

Status AofWriter::resume(uint64_t last_part_size, int64_t end) {
  return call([&](Lock& lock) -> Status {
    promised_ = true;
    if (Status s = on_disk(lock, [&] { return files_.resume(last_part_size); }); !s) return s;
    // The log may have grown meanwhile, and the next start refuses files with a gap.
    add_cut_at(end, Cut::Kind::kContinue, false);
    catch_up(lock);
    return attached_ ? Status() : Status(fail(failure_));
  });
}

Status AofWriter::note_loaded() {
  return call([this](Lock&) {
    files_.note_loaded();
    return Status();
  });
}

Mark AofWriter::cut_for_base() {
  const Lock lock(mutex_);
  base_part_ = 0;
  for (Cut& earlier : cuts_) earlier.for_base = false;
  add_cut(following_ ? Cut::Kind::kContinue : Cut::Kind::kFresh, true);
  return mark_;
}

Status AofWriter::install_base(files::NewFile& base) {
  std::vector<std::string> history;
  Status installed = base.finish();
  if (installed) {
    installed = call([&](Lock& lock) {
      Status s = install(lock, base);
      history = files_.history();
      return s;
    });
  }
  if (!installed) {
    base_failed();
    return installed;
  }
  for (const std::string& path : history) {
    if (Status s = disk_.remove(path); !s) log::warning("{}", s.error().text);
  }
  return call([this](Lock& lock) {
    Status forgotten = attached_ ? slow_on_disk(lock, [this] { return files_.forget_history(); }) : Status();
    if (!wanted_ && following_) add_cut(Cut::Kind::kEnd);
    return forgotten;
  });
}

void AofWriter::base_failed() {
  const Lock lock(mutex_);
  if (!attached_ || !promised_) stop_following(failure_);
}

void AofWriter::abandon() {
  const Lock lock(mutex_);
  ++mark_.era;
  gate_.released_.store(-1);
  stop_following(failure_);
}

bool AofWriter::needs_base() const {
  const Lock lock(mutex_);
  return wanted_ && !(attached_ && promised_);
}

void AofWriter::stop_following(const std::string& error) {
  ++attempt_;
  failure_ = wanted_ ? error : "";
  shortage_.clear();
  cuts_.clear();
  following_ = writing_ = attached_ = false;
  base_part_ = sync_wanted_ = 0;
  retry_at_ = {};
  log_.unpin();
  publish();
}

// ---- while it runs ----

void AofWriter::request_sync() {
  const Lock lock(mutex_);
  sync_wanted_ = log_.head();
  wakeup_.notify();
}

Status AofWriter::wait_until_synced() {
  const int64_t head = log_.head();
  if (gate_.is_active()) request_sync();
  while (gate_.is_active() && synced() < head) {
    watch();
    if (is_stuck() || log_.head() < head) return fail("AofNotWritten: " + facts().error);
    std::this_thread::sleep_for(Micros(200));
  }
  return {};
}

bool AofWriter::is_hung() const {
  const auto is_long_ago = [](uint64_t since) {
    return since != 0 && std::chrono::nanoseconds(nanos_now() - since) > kHungAfter;
  };
  return is_long_ago(busy_since_.load()) || is_long_ago(background_.busy_since());
}

void AofWriter::watch() {
  if (!is_hung() && !gate_.stuck_.load()) return;
  const Lock lock(mutex_);
  hung_ = is_hung();
  if (log_.pinned_bytes() > kMostBytes && (hung_ || !failure_.empty())) return stop_following(error());
  publish();
}

std::string AofWriter::error() const {
  if (!wanted_) return {};
  if (hung_) return fmt::format("the disk has not answered for {} s", kHungAfter.count() / 1000);
  return failure_.empty() ? shortage_ : failure_;
}

void AofWriter::publish() {
  facts_.error = error();
  using Mode = ReplyGate::Mode;
  const bool counts = attached_ && promised_;
  refuses_writes_.store(promised_ && !facts_.error.empty());
  published_synced_.store(counts ? synced_ : -1);
  if (counts) gate_.released_.store(is_strict() ? synced_ : written_);
  gate_.stuck_.store(hung_ || !failure_.empty() || (promised_ && !attached_));
  const Mode unsynced = policy_ == config::Fsync::kAuto ? Mode::kAllWritten : Mode::kWritten;
  gate_.mode_.store(!promised_ ? Mode::kOff : is_strict() ? Mode::kSynced : unsynced);
  // The start of a part syncs the part before it.
  if (!promised_ || (attached_ && cuts_.empty() && part_is_complete_)) done_sync_order_.store(sync_order_);
  gate_.version_.fetch_add(1);
  advanced_();
}

AofWriter::Facts AofWriter::facts() const {
  const Lock lock(mutex_);
  return facts_;
}

}  // namespace guccho::persistence
