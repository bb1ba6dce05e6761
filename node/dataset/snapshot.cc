// The cut, each worker's walk, and whose turn it is.
#include "node/dataset/snapshot.h"

#include <algorithm>
#include <utility>

#include "node/base/clock.h"
#include "node/base/growth.h"
#include "node/base/version.h"
#include "node/commands/log_notes.h"
#include "node/locks/commit_record.h"
#include "node/timelines/history_text.h"

namespace guccho::dataset {
namespace {

constexpr size_t kPieceBytes = 64 * 1024;
// What one worker serialises in a turn of its loop.
constexpr size_t kStepBytes = 32 * 1024;

}  // namespace

size_t Snapshot::pause_bytes() {
  constexpr size_t kMost = size_t{8} << 20;
  return memory_limit() == 0 ? kMost : std::clamp<size_t>(memory_lines().band / 4, 8 * kPieceBytes, kMost);
}

Summary Summary::of(Host& node) {
  Summary summary{.functions = node.function_records(),
                  .intake = node.intake_mark(),
                  .checkpoints = node.checkpoints(),
                  .index_catalog = node.index_catalog(),
                  .workers = node.worker_count(),
                  .history = node.timeline_history()};
  for (const store::Keyspace* keyspace : node.keyspaces()) {
    summary.keys += keyspace->keys();
    summary.expiring_keys += keyspace->keys_with_expiry();
    summary.used_memory += keyspace->used_bytes();
    summary.note_features(*keyspace);
  }
  return summary;
}

void Summary::note_features(const store::Keyspace& keyspace) {
  for (const commands::Feature feature : commands::kAllFeatures) {
    if (keyspace.values_with(feature) != 0) features.set(std::to_underlying(feature));
  }
}

void Summary::write(rdb::StreamWriter& writer, const rdb::AuxFields& more) const {
  rdb::AuxFields fields = {{"redis-ver", std::string(kRedisVersion)},
                           {"redis-bits", "64"},
                           {"ctime", std::to_string(wall_now().time_since_epoch().count() / 1000)},
                           {"used-mem", std::to_string(used_memory)}};
  if (workers != 0) fields.emplace_back(commands::kWorkersField, std::to_string(workers));
  if (intake.is_set()) fields.emplace_back(kIntakeField, intake.str());
  if (!checkpoints.empty()) fields.emplace_back(kCheckpointsField, checkpoints);
  if (history.is_known()) fields.emplace_back(timelines::kHistoryField, timelines::print_history(history));
  fields.insert(fields.end(), more.begin(), more.end());
  // These may be long, and read_aux_fields() reads only the head of a file.
  for (const std::string& record : transactions) fields.emplace_back(locks::kCommitField, record);
  if (!index_catalog.empty()) fields.emplace_back(commands::kCatalogField, index_catalog);
  writer.begin(fields, functions, keys, expiring_keys, uses(commands::Feature::kFieldExpiry));
}

rdb::AuxFields replication_fields(const std::string& id, int64_t offset) {
  return {{"repl-stream-db", "0"}, {"repl-id", id}, {"repl-offset", std::to_string(offset)}, {"aof-base", "0"}};
}

// One keyspace's part: a sink that serialises entries into pieces. Between pieces the stream is in database 0.
class Snapshot::Walk final : public rdb::SnapshotWriter {
 public:
  Walk(std::shared_ptr<Snapshot> snapshot, store::Keyspace& keyspace, Database db, size_t index)
      : SnapshotWriter(snapshot->options_),
        snapshot_(std::move(snapshot)),
        pieces_(snapshot_->pieces_),
        keyspace_(keyspace),
        db_(db),
        index_(index) {}

  // Steps the first walk that can go on. Any of them may have the open value, for which the others wait.
  static SnapshotStep step_one(std::vector<std::shared_ptr<Walk>>& walks) {
    for (auto walk = walks.begin(); walk != walks.end(); ++walk) {
      const SnapshotStep outcome = (*walk)->step();
      if (outcome == SnapshotStep::kWait) continue;
      if (outcome == SnapshotStep::kDone) walks.erase(walk);
      return walks.empty() ? SnapshotStep::kDone : SnapshotStep::kMore;
    }
    return SnapshotStep::kWait;
  }

  // One turn's work.
  SnapshotStep step() {
    switch (pieces_.state(index_)) {
      case Pieces::State::kGo:
        break;
      case Pieces::State::kWait:
        return SnapshotStep::kWait;
      case Pieces::State::kOver:
        keyspace_.abort_snapshot();
        return SnapshotStep::kDone;
    }
    if (!pass_part()) return SnapshotStep::kWait;
    if (keyspace_.snapshot_step(kStepBytes)) return SnapshotStep::kMore;
    pass_records();
    pieces_.finished();
    snapshot_->news_.notify();
    return SnapshotStep::kDone;
  }

  void entry(Slot slot, const store::Entry& whole) override {
    ++keys_;
    SnapshotWriter::entry(slot, whole);
  }
  void end_value(uint64_t id) override {
    ++keys_;
    SnapshotWriter::end_value(id);
  }

 private:
  void grew() override {
    if (record_bytes() >= kPieceBytes) pass_records();
    pass_part();
    // What was there before, since a part may be of any size.
    const size_t before = std::exchange(unfinished_before_, unfinished_bytes());
    if (unfinished_bytes() != before) {
      unfinished_memory_.hold(unfinished_bytes());
      note_growth(unfinished_bytes() - std::min(before, unfinished_bytes()));
    }
    if (before > kAbortBytes) give_up();
    if (memory_pressure() == Pressure::kFull) [[unlikely]] {
      if (kept_bytes() > 4 * pause_bytes() + memory_limit() / 32 && is_memory_full()) give_up();
    }
  }

  size_t kept_bytes() const {
    return pieces_.bytes() + unfinished_bytes() + keyspace_.snapshot_overhead() + keyspace_.bytes_kept_for_snapshot();
  }
  void give_up() {
    pieces_.give_up();
    snapshot_->news_.notify();
  }

  rdb::Chunks in_database(rdb::Chunks chunks, bool first, bool last) const {
    if (db_ == Database()) return chunks;
    if (first) chunks.insert(chunks.begin(), rdb::select_record(db_));
    if (last) chunks.push_back(rdb::select_record(Database()));
    return chunks;
  }

  void pass_records() {
    pieces_.add(in_database(take_records(), true, true));
    snapshot_->keys_done_.fetch_add(std::exchange(keys_, 0), std::memory_order_relaxed);
    snapshot_->news_.notify();
  }

  // Lets a value that is large leave before it is whole. False: it is another worker's turn.
  bool pass_part() {
    const bool first = !open_;
    if (first) {
      if (oldest_bytes() < pause_bytes() / 2) return true;
      open_ = pieces_.open(index_);
      if (!open_) return false;
    } else if (oldest_bytes() < kPieceBytes && !last_part_is_there()) {
      return true;
    }
    Part part = take_part();
    open_ = !part.last;
    pieces_.add_part(in_database(std::move(part.chunks), first, part.last), part.last);
    snapshot_->news_.notify();
    return true;
  }

  const std::shared_ptr<Snapshot> snapshot_;
  Pieces& pieces_;
  store::Keyspace& keyspace_;
  const Database db_;
  const size_t index_;
  bool open_ = false;  // our oldest value leaves in parts
  size_t unfinished_before_ = 0;
  MemoryReservation unfinished_memory_{MemoryUse::kSnapshots};
  uint64_t keys_ = 0;  // since the last pass_records()
};

void Snapshot::cancel() {
  const std::lock_guard lock(cut_mutex_);
  cancelled_.store(true);
  pieces_.cancel();
}

void Snapshot::cut(Host& node, const std::shared_ptr<Snapshot>& snapshot) {
  const std::lock_guard lock(snapshot->cut_mutex_);
  if (snapshot->cancelled_.load()) return;
  std::vector<std::string> transactions = node.cut_transactions();
  const SlotSet all = SlotSet::where([](Slot) { return true; });
  size_t count = 0;
  for (uint16_t i = 0; i < node.worker_count(); ++i) {
    std::vector<std::shared_ptr<Walk>> walks;
    node.worker(i).databases().for_each([&](Database db, store::Keyspace& keyspace) {
      if (db != Database() && keyspace.keys() == 0) return;
      keyspace.begin_snapshot(all, *walks.emplace_back(std::make_shared<Walk>(snapshot, keyspace, db, count++)));
    });
    node.worker(i).set_snapshot([walks]() mutable { return Walk::step_one(walks); });
  }
  snapshot->pieces_.begin(count);
  snapshot->summary_ = Summary::of(node);
  snapshot->summary_.transactions = std::move(transactions);
  snapshot->at_cut_(snapshot->summary_);
  snapshot->is_cut_.store(true, std::memory_order_release);
  snapshot->news_.notify();
}

Result<bool> Snapshot::pump(rdb::StreamWriter& writer) {
  if (cancelled_.load()) return fail("the snapshot was cancelled");
  if (next_piece_ == taken_.pieces.size()) {
    std::optional<Pieces::Taken> taken = pieces_.take();
    if (!taken) return fail("there is no more memory for the old values of keys that were written meanwhile");
    taken_ = std::move(*taken);
    next_piece_ = 0;
  }
  for (size_t budget = pause_bytes() / 2; budget > 0 && next_piece_ < taken_.pieces.size();) {
    std::string& piece = taken_.pieces[next_piece_];
    const std::string_view part = std::string_view(piece).substr(written_of_piece_, budget);
    writer.entries(part);
    budget -= part.size();
    written_of_piece_ += part.size();
    if (written_of_piece_ < piece.size()) break;
    taken_.bytes -= piece.size();
    std::string().swap(piece);
    written_of_piece_ = 0;
    ++next_piece_;
  }
  taken_memory_.hold(taken_.bytes);
  const bool finished = taken_.last && next_piece_ == taken_.pieces.size();
  if (finished) writer.finish();
  // The news of pieces that came while the consumer wrote these may be used up.
  if (!finished && !taken_.pieces.empty()) news_.notify();
  return finished;
}

void SnapshotQueue::add(std::shared_ptr<Snapshot> snapshot) {
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(waiting_, [](const auto& earlier) { return earlier->cancelled_.load(); });
    waiting_.push_back(std::move(snapshot));
    if (std::exchange(in_turn_, true)) return;
  }
  begin_next_turn();
}

std::shared_ptr<void> SnapshotQueue::try_turn() {
  {
    const std::lock_guard lock(mutex_);
    if (closed_ || std::exchange(in_turn_, true)) return nullptr;
  }
  return {this, [this](void*) { begin_next_turn(); }};
}

void SnapshotQueue::close() {
  const std::lock_guard lock(mutex_);
  closed_ = true;
}

void SnapshotQueue::begin_next_turn() {
  std::unique_lock lock(mutex_);
  in_turn_ = !waiting_.empty() && !closed_;
  if (!in_turn_) return;
  const std::shared_ptr<Snapshot> next = std::move(waiting_.front());
  waiting_.pop_front();
  lock.unlock();
  // The cut and the walks share this pointer, and the last of them to end begins the next turn.
  const std::shared_ptr<Snapshot> turn(next.get(), [this, next](Snapshot*) { begin_next_turn(); });
  node_.request_cut([this, turn] { Snapshot::cut(node_, turn); });
}

}  // namespace guccho::dataset
