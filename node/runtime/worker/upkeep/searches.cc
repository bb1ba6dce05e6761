// Keeps a worker's indexes in step with its keys, its catalog and its transactions.
#include "node/runtime/worker/upkeep/searches.h"

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/locks/writes.h"
#include "node/runtime/state/running_handler.h"
#include "node/runtime/worker/core/atomic_unit.h"

namespace guccho::runtime {

Searches::~Searches() {
  if (keyspace_ != nullptr) keyspace_->observe(nullptr);
}

void Searches::before_change(const store::KeyRef& key) {
  if (indexes_.covers(key.bytes)) {
    indexes_.note(key, node_.locks.is_marked(key.slot));
    worker_.partition().needs_keeper.store(true, std::memory_order_relaxed);
    // No query reads the copies of a slot that is arriving.
    const commands::Caller* writer =
        RunningHandler::innermost() != nullptr ? &RunningHandler::innermost()->caller : nullptr;
    if (writer != nullptr && !writer->from_primary && AtomicUnit::note_document(key.hash))
      indexes_.note_transaction(key.bytes, node_.search.transactions(), monotonic_now());
  }
  if (!parts_.empty() && !has_all_keys_of(key.slot)) note_lost_keys(key.slot);
}

void Searches::before_flush(Slot slot) {
  indexes_.note_flush();
  note_lost_keys(slot);
}

// SWAPDB can give database 0 another keyspace.
void Searches::adopt_catalog() {
  store::Keyspace& keyspace = worker_.databases()[Database()];
  const uint64_t generation = node_.search.generation();
  if (std::exchange(generation_, generation) == generation && keyspace_ == &keyspace) return;
  const search::CatalogPtr catalog = node_.search.catalog();
  catalog_ = catalog->stamp();
  indexes_.adopt(*catalog, keyspace);
  if (keyspace_ != nullptr) keyspace_->observe(nullptr);
  keyspace_ = &keyspace;
  if (!catalog->contents().indexes.empty()) keyspace.observe(this);
}

// A new lock has no writes before its first step. So a slot that is always locked is still indexed in between.
void Searches::find_tentative_slots() {
  tentative_.clear();
  if (node_.locks.is_idle() || !worker_.routes().is_primary) return;
  node_.locks.with([this](const locks::LockTable& table) {
    for (const auto& [id, lock] : table.locks()) {
      if (lock.part == 0 && !lock.prepared) continue;
      for (const Slot slot : lock.slots) tentative_.insert(slot);
    }
  });
}

// After a failover or a snapshot's cut, prepared writes are only in their record. They may be acknowledged already.
void Searches::note_unapplied_writes() {
  if (node_.locks.is_idle()) return;
  std::vector<std::shared_ptr<const std::string>> records;
  node_.locks.with_state([&](const SharedLocks::State& state) {
    for (const auto& [id, lock] : state.table.locks()) {
      const auto run = state.tentative.find(id);
      if (lock.prepared && (run == state.tentative.end() || run->second->has_deferred_writes))
        records.push_back(lock.prepared->writes);
    }
  });
  std::vector<commands::KeyPosition> keys;
  for (const auto& writes : records) {
    locks::for_each_write(*writes, [&](Database /*db*/, std::span<const std::string_view> args) {
      const commands::CommandSpec* spec = commands::resolve(args);
      if (spec == nullptr || !commands::find_keys(*spec, args, keys)) return;
      for (const commands::KeyPosition& key : keys) {
        const std::string_view name = args[key.index];
        if (const Slot slot = key_slot(name); keyspace_->owns(slot) && indexes_.covers(name))
          indexes_.note({slot, name}, true);
      }
    });
  }
}

void Searches::ask_for_turn(search::Progress progress) {
  if (progress == search::Progress::kDone) return;
  longest_sleep_ = std::min(longest_sleep_, Millis(progress == search::Progress::kMore ? 0 : 1));
}

void Searches::hold_writers(bool holds) {
  if (std::exchange(holds_writers_, holds) == holds) return;
  node_.search.count_behind(holds ? 1 : -1);
  if (!holds) node_.workers.wake_all();
}

void Searches::work_on_indexes() {
  constexpr size_t kBackgroundBudget = 40'000;  // 0.4 ms
  constexpr uint64_t kIndexingNanos = 2'000'000;
  const indexer::Turn turn{worker_.now(), tentative_, memory_, node_.search.transactions(), monotonic_now()};
  const uint64_t began = nanos_now();
  const auto has_time = [began] { return nanos_now() < began + kIndexingNanos; };
  if (memory_.must_give_way()) indexes_.give_up_largest(turn.now);
  const bool had_work = indexes_.has_work(turn.now);
  const search::Progress notes = indexes_.apply_notes(turn, has_time);
  const search::Progress background = indexes_.work(kBackgroundBudget, turn);
  const search::Progress large = indexes_.work_on_large_documents(turn, has_time);
  is_behind_ = notes == search::Progress::kMore;
  hold_writers(is_behind_ || (large == search::Progress::kMore && indexes_.has_large_backlog()));
  for (const search::Progress progress : {notes, background, large}) ask_for_turn(progress);
  memory_.end_turn();
  const auto command = command_of(search::Topic::kBuild, search::QueryKind::kSearch);
  if (had_work) worker_.stats().commands[command].nanos.add(nanos_now() - began);
}

void Searches::publish_state() {
  indexer::IndexState state = indexes_.state();
  retired_bytes_.set(state.retired_bytes);
  claimed_bytes_.set(memory_.is_being_filled() ? 0 : state.claimed_bytes);
  if (state == state_ && generation_ == generation_of_state_) return;
  if (state.lost_index && !state_.lost_index)
    log::warning("IndexMissing: the index {} does not fit the memory limit, and refuses queries", *state.lost_index);
  const std::lock_guard lock(state_mutex_);
  state_ = std::move(state);
  generation_of_state_ = generation_;
}

// A worker that has not seen the newest catalog has not begun its builds.
indexer::IndexState Searches::state() const {
  const std::lock_guard lock(state_mutex_);
  indexer::IndexState state = state_;
  state.is_building |=
      generation_of_state_ != node_.search.generation() && !node_.search.catalog()->contents().indexes.empty();
  return state;
}

bool Searches::is_active() const {
  return generation_ != node_.search.generation() || holds_writers_ || !parts_.empty() || !arrived_.empty() ||
         !waiting_.empty() || indexes_.has_work(worker_.now()) ||
         (!indexes_.empty() && (keyspace_ != &worker_.databases()[Database()] || is_memory_tight()));
}

void Searches::turn() {
  has_work_ = is_active();
  if (!has_work_) return;
  longest_sleep_ = Millis::max();
  parts_.splice(parts_.end(), arrived_);
  adopt_catalog();
  find_tentative_slots();
  if (std::ranges::any_of(parts_, [](const Part& part) { return !part.index; })) note_unapplied_writes();
  work_on_indexes();
  publish_state();
  waiting_.remove_if([](const auto& start) { return start(); });
  if (!waiting_.empty()) ask_for_turn(search::Progress::kBlocked);
  run_parts();
  has_work_ = is_active();
}

void Searches::periodic() {
  if (!memory_.is_being_filled()) indexes_.retry_lost(worker_.now());
  publish_state();
  const indexer::IndexSet::Totals totals = indexes_.totals();
  metrics::WorkerStats& stats = worker_.stats();
  stats.search_documents.set(totals.documents);
  stats.search_bytes.set(totals.bytes);
  stats.search_vector_backlog.set(state_.vector_backlog);
  stats.search_builds.set(indexes_.building());
  stats.search_builds_without_memory.set(indexes_.lost());
  if (worker_.index() == 0) node_.search.cursors().drop_unusable(monotonic_now(), *node_.search.catalog());
}

}  // namespace guccho::runtime
