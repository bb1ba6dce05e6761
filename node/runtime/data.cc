// The node's data as a whole: restoring it at the start, and what snapshots and files ask of it.
#include "node/base/log.h"
#include "node/migration/slot_moves.h"
#include "node/rdb/functions.h"
#include "node/replication/replication.h"
#include "node/runtime/node.h"

namespace guccho::runtime {

Status Node::restore() {
  if (!is_restoring()) return {};
  const Result<persistence::Restored> restored = persistence_.load();
  if (!restored) return stop_requested() ? Status() : Status(fail(restored.error().text));
  if (Status s = persistence_.begin(*restored); !s) return fail("appendonly: " + s.error().text);

  // A restored backup is complete too, but of an earlier generation.
  const uint64_t generation = view()->self().generation.generation.value;
  const bool current = generation != 0 && restored->origin == persistence::Origin{my_id(), generation};
  using Outcome = cluster::DatasetLoaded::Outcome;
  const Outcome found = current && restored->complete ? Outcome::kComplete : Outcome::kPartial;
  // Files that never had data must not pass for a copy of a primary's.
  const bool empty = !restored->found || (!current && restored->offset == 0 && key_count() == 0);
  run_exclusively([&] {
    replication_->begin(restored->replication_id);
    tell_core(cluster::DatasetLoaded{.outcome = empty ? Outcome::kNothing : found,
                                     .offset = ReplOffset(restored->offset),
                                     .non_empty = non_empty_slots(),
                                     .outdated = !current});
    restoring_.store(false);
    loading_.store(false);
    settle_foreign_keys(*restored);
  });
  log::notice("Ready to accept connections tcp: port {}, bus {}, {} worker(s), node id {}", config()->port, bus_port_,
              workers_.size(), my_id().view());
  return {};
}

// They may be the only copy, so they stay. Only what a move left goes: the owner of those slots has the keys, as
// the source that never gave them up, or as the target that synced its AOF before it took them.
void Node::settle_foreign_keys(const persistence::Restored& restored) {
  const auto v = view();
  if (!v->self().is_primary()) return;
  SlotSet foreign = SlotSet::where([&](Slot s) { return !v->owns(s) && keys_in_slot(s) > 0; });
  for (const auto& moving : v->slots->importing) foreign.erase(moving.slot);
  if (restored.from_aof && restored.origin.node == my_id()) {
    const SlotSet moved = SlotSet::where([&](Slot s) {
      return foreign.contains(s) && v->owner_of(s) != nullptr && slot_moves_->was_last_partner(v->owner_of(s)->id);
    });
    drop_keys(moved);
    wake_aof();
    foreign -= moved;
  }
  if (foreign.empty()) return;
  log::warning("The files have keys of {} slots that this node does not own. They are kept, and not served.",
               foreign.size());
}

void Node::mark_origin(const cluster::View& view) {
  const cluster::NodeView& self = view.self();
  const bool serves =
      self.is_primary() && view.held.source == self.id && view.down_reason != cluster::DownReason::kLoading;
  const persistence::Origin origin{self.id, serves ? self.generation.generation.value : 0};
  persistence_.aof().change_mark([&](persistence::Mark& mark) { mark.origin = origin; });
}

void Node::replication_id_changed(const std::string& id) {
  persistence_.aof().change_mark([&](persistence::Mark& mark) { mark.replication_id = id; });
}

void Node::aof_advanced() {
  for (auto& w : workers_) w->aof_wait().notify();
  replication_->aof_synced(persistence_.aof().synced());
}

// Calls of commands that write. Cheaper than to count changes, which would cost each of them.
uint64_t Node::write_count() const {
  uint64_t sum = writes_before_reset_.load();
  for (size_t id = 0; id < commands::command_id_count(); ++id) {
    if (!commands::command_by_id(static_cast<uint16_t>(id)).has(commands::kWrite)) continue;
    for (const auto& w : workers_) {
      const uint64_t failed = w->stats().commands[id].failed.value();
      sum += std::max(w->stats().commands[id].calls.value(), failed) - failed;
    }
  }
  return sum;
}

// ---- commands ----

void Node::save(bool reload, commands::Deferred reply_to) {
  using Reason = persistence::Saver::Reason;
  const auto done = [this, reply_to](const Status& saved) {
    resp::Buffer out;
    resp::ReplyWriter reply(out, resp::Version::kResp2);
    saved ? reply.ok() : reply.error("ERR " + saved.error().text);
    complete(reply_to, std::string(out.view()));
  };
  if (!persistence_.saver().save(reload ? Reason::kReload : Reason::kCommand, done)) {
    done(fail("Background save already in progress"));
  }
}

commands::FileOrder Node::save_in_background() {
  const bool waits = persistence_.measure().rewrite.in_progress;
  if (!persistence_.saver().save(persistence::Saver::Reason::kCommand)) return commands::FileOrder::kAlreadyRuns;
  return waits ? commands::FileOrder::kScheduled : commands::FileOrder::kStarted;
}

commands::FileOrder Node::rewrite_aof() {
  const bool waits = persistence_.measure().save.in_progress;
  if (!persistence_.saver().rewrite()) return commands::FileOrder::kAlreadyRuns;
  return waits ? commands::FileOrder::kScheduled : commands::FileOrder::kStarted;
}

int64_t Node::last_save() const {
  return static_cast<int64_t>(persistence_.measure().rdb_last_save_time);
}

void Node::flush_and_log() {
  workers_[0]->removing_all_keys();
  flush_everything();
  log_.append(0, "*1\r\n$8\r\nFLUSHALL\r\n");
  log_grew();
}

// ---- snapshots and loading ----

void Node::request_cut(std::function<void()> work) {
  replication_->request_cut(std::move(work));
}

std::string Node::function_records() {
  const scripting::LibrariesPtr libraries = functions_.current();
  std::string records;
  for (const auto& [name, library] : libraries->by_name) rdb::append_function(records, library->code);
  return records;
}

Status Node::load_library(std::string_view code) {
  const Result<std::string> name = functions_.load(code, scripting::Catalog::OnCollision::kRefuse);
  if (!name) return fail("a function library in it does not load: " + name.error().text);
  return {};
}

void Node::clear_data() {
  flush_everything();
  functions_.flush();
}

}  // namespace guccho::runtime
