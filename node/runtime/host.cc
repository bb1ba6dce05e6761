// The calls that need more than the shared state.
#include "node/runtime/host.h"

#include "node/base/clock.h"
#include "node/rdb/functions.h"
#include "node/replication/replication.h"
#include "node/runtime/control/control.h"
#include "node/runtime/node.h"

namespace guccho::runtime {

files::DataDir& Host::data_dir() {
  return node_.data_dir();
}

void Host::hold_slots(const SlotSet& slots, migration::HoldKind kind, Millis longest) {
  state_.slot_hold.begin(slots, kind, wall_now() + longest);
}

void Host::tell_core(cluster::Event event) {
  state_.host.tell_core(std::move(event));
}

void Host::release_slots() {
  if (!state_.slot_hold.end()) return;
  for (const auto& worker : state_.workers.all()) {
    worker->post([w = worker.get()] {
      if (w->is_nested()) return;  // its timer releases them
      w->refresh_routes();
      w->release_paused();
    });
  }
}

Status Host::take_commit_record(std::string_view record) {
  const std::optional<locks::CommitRecord> parsed = locks::parse_commit_record(record);
  if (!parsed) return fail("the record of a transaction is malformed");
  state_.locks.with_state([&](SharedLocks::State& state) {
    state.participant.apply(*parsed, monotonic_now());
    ++state.grants;
  });
  return {};
}

std::vector<std::string> Host::cut_transactions() {
  state_.undo_all_tentative();
  std::vector<std::string> records;
  for (const locks::CommitRecord& record :
       state_.locks.with_state([](const auto& state) { return state.participant.snapshot(); }))
    records.push_back(locks::print_commit_record(record));
  return records;
}

bool Host::has_locks(const SlotSet& slots) {
  SlotSet kept = state_.routes.current().first->owned;
  return state_.locked_slots().intersects(slots) || ((kept -= slots).empty() && state_.may_be_asked_to_decide());
}

commands::ReplicationStatus Host::replication_status() const {
  return node_.replication().status();
}

bool Host::has_diverged() const {
  return node_.replication().status_event().diverged;
}

void Host::save_snapshot(std::function<void(const Status&)> done) {
  node_.persistence().saver().save(persistence::Saver::Reason::kOwn, std::move(done));
}

void Host::run_exclusively(const std::function<void()>& work) {
  node_.run_exclusively(work);
}

void Host::note_receipt(std::string_view text) {
  node_.replica_commands().note_receipt(text);
}

uint64_t Host::write_count() const {
  return node_.diagnostics().write_count();
}

void Host::wake_aof() {
  node_.persistence().aof().log_grew();
}

void Host::after_full_sync(int fd, const std::function<void()>& between) {
  node_.persistence().after_full_sync(fd, between);
}

void Host::submit_to_core(cluster::Request request, std::function<void(const cluster::Answer&)> done) {
  node_.control().submit(std::move(request), [done = std::move(done)](const auto& result, bool) { done(result); });
}

void Host::request_cut(std::function<void()> work) {
  node_.replication().request_cut(std::move(work));
}

std::string Host::function_records() {
  const scripting::LibrariesPtr libraries = state_.functions.current();
  std::string records;
  for (const auto& [name, library] : libraries->by_name) rdb::append_function(records, library->code);
  return records;
}

Status Host::load_library(std::string_view code) {
  const Result<std::string> name = state_.functions.load(code, scripting::Catalog::OnCollision::kRefuse, false);
  if (!name) return fail("a function library in it does not load: " + name.error().text);
  return {};
}

Status Host::load_index_catalog(std::string_view encoded) {
  Result<search::CatalogPtr> decoded = search::Catalog::decode(encoded);
  if (!decoded) return std::unexpected(decoded.error());
  state_.search.set_catalog(std::move(*decoded));
  return {};
}

void Host::clear_data(const discard::Permit& permit) {
  state_.forget_transactions();
  state_.workers.flush_all(permit);
  state_.functions.flush();
  state_.search.set_catalog(search::Catalog::empty());
  state_.intake.set_mark({});
}

IntakeMark Host::intake_mark() const {
  return state_.intake.mark();
}

void Host::set_intake_mark(const IntakeMark& mark) {
  state_.intake.set_mark(mark);
}

std::string Host::checkpoints() const {
  return state_.intake.checkpoints();
}

void Host::update_checkpoints(std::string_view notes) {
  state_.intake.update_checkpoints(notes);
}

void Host::timeline_changed(const std::string& id) {
  node_.persistence().aof().change_mark([&](persistence::Mark& mark) {
    mark.replication_id = id;
    mark.lineage = state_.log_history.lineage();
  });
}

void Host::aof_advanced() {
  state_.workers.send_released_replies();
  const persistence::AofWriter& aof = node_.persistence().aof();
  node_.replication().aof_synced(aof.synced());
  // The writer calls this under its lock.
  if (const uint64_t order = aof.done_sync_order(); std::exchange(told_sync_order_, order) != order)
    tell_core(cluster::LogSynced{order});
}

void Host::members_advanced() {
  state_.workers.send_released_replies();
}

uint64_t Host::lookups() const {
  uint64_t count = 0;
  for (const auto& worker : state_.workers.all())
    count += worker->stats().keyspace_hits.value() + worker->stats().keyspace_misses.value();
  return count;
}

// After the longest wait, the stream goes on up to the ceiling: its own deletions may be what frees memory.
bool Host::must_pause_stream() const {
  const Pressure pressure = memory_pressure();
  const bool lacks_memory =
      pressure == Pressure::kFull || (pressure == Pressure::kHold && !state_.memory_keeper.refuses_writes());
  return lacks_memory || node_.persistence().aof().is_congested();
}

void Host::keep_boot(uint64_t boot) {
  node_.persistence().keep_boot(boot);
}

bool Host::erase_kept_boot() {
  return node_.persistence().erase_kept_boot();
}

Result<std::optional<discard::Permit>> Host::prepare_full_sync(const timelines::Remainder& remainder,
                                                               const std::function<void()>& between) {
  return node_.persistence().last_copies().prepare_full_sync(remainder, between);
}

bool Host::is_setting_copy_aside() const {
  return node_.persistence().last_copies().is_writing();
}

void Host::before_full_sync() {
  state_.host.tell_core(cluster::DataDropped{});
  node_.persistence().before_full_sync();
}

}  // namespace guccho::runtime
