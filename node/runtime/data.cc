// Restoring the data, and saving it on request.
#include "node/runtime/data.h"

#include <utility>

#include "node/base/log.h"
#include "node/commands/log_notes.h"
#include "node/replication/replication.h"
#include "node/runtime/node.h"

namespace guccho::runtime {

Status DataFiles::restore() {
  if (!is_restoring()) return {};
  const Result<persistence::Restored> restored = node_.persistence().load();
  if (!restored) return state_.shutdown.is_requested() ? Status() : Status(fail(restored.error().text));
  if (restored->found)
    node_.replication().continue_files(restored->replication_id, restored->offset, restored->history);
  if (Status s = node_.persistence().begin(*restored); !s) return fail("appendonly: " + s.error().text);

  // A restored backup is complete too, but of an earlier generation.
  const uint64_t generation = state_.view()->self().generation.generation.value;
  const bool current =
      generation != 0 && restored->origin == persistence::Origin{state_.routes.view()->self().id, generation};
  using Outcome = cluster::DatasetLoaded::Outcome;
  // Only the process has ended, so the kernel still has each write that was not synced.
  const bool is_same_kernel = restored->kernel != 0 && restored->kernel == state_.config()->kernel;
  const Outcome found = current && (restored->complete || is_same_kernel) ? Outcome::kComplete : Outcome::kPartial;
  // Files that never had data must not pass for a copy of a primary's.
  const bool empty = !restored->found || (!current && restored->offset == 0 && state_.workers.key_count() == 0);
  node_.run_exclusively([&] {
    node_.replication().begin(state_.view()->self().is_replica() ? restored->boot : 0);
    // A primary that hears another boot ID first would stop waiting for this replica.
    state_.host.tell_core(node_.replication().status_event());
    state_.host.tell_core(cluster::DatasetLoaded{.outcome = empty ? Outcome::kNothing : found,
                                                 .offset = ReplOffset(restored->offset),
                                                 .non_empty = state_.workers.non_empty_slots(),
                                                 .outdated = !current,
                                                 .history = state_.log_history.current()});
    restoring_.store(false);
    state_.set_loading(false);
  });
  log::notice("Ready to accept connections tcp: port {}, bus {}, {} worker(s), node id {}", state_.config()->port,
              node_.bus_port(), state_.workers.size(), state_.routes.view()->self().id.view());
  return {};
}

void DataFiles::mark_origin(const cluster::View& view) {
  const cluster::NodeView& self = view.self();
  const bool serves =
      self.is_primary() && view.held.source == self.id && view.down_reason != cluster::DownReason::kLoading;
  const persistence::Origin origin{self.id, serves ? self.generation.generation.value : 0};
  node_.persistence().aof().set_role(origin, self.is_replica(), view.sync_order);
}

void DataFiles::flush_and_log() {
  // Else a restart from the AOF would bring the transactions back.
  using enum locks::CommitRecord::Kind;
  resp::Buffer records;
  for (const locks::CommitRecord& kept :
       state_.locks.with_state([](const auto& state) { return state.participant.snapshot(); })) {
    locks::CommitRecord end;
    if (kept.kind == kPrepare) end.id = kept.id;
    if (kept.kind != kPrepare) end.kind = kept.kind == kCommit ? kForget : kLineage;
    end.forgotten.push_back(kept.id);
    resp::append_request(records, std::array<std::string_view, 2>{"PING", locks::print_commit_record(end)});
  }
  if (state_.search.catalog()->stamp().version != 0) {
    resp::append_request(records, std::array<std::string_view, 2>{"PING", commands::kCatalogPing});
    state_.search.set_catalog(search::Catalog::empty());
  }
  if (!records.empty()) state_.log.append(0, records.view());
  state_.forget_transactions();
  state_.workers.all()[0]->executor().removing_all_keys();
  state_.workers.flush_all(discard::pass_by_order());
  state_.log.note_write(0, state_.log.append(0, "*1\r\n$8\r\nFLUSHALL\r\n"));
  state_.host.log_grew();
}

// Keys that cannot be set aside stay. No client reaches them, and the operator reports them as ForeignKeys.
void DataFiles::drop_keys(const SlotSet& slots, discard::Proof proof) {
  if (state_.locked_slots().intersects(slots)) state_.undo_all_tentative();
  const SlotSet with_keys =
      SlotSet::where([&](Slot s) { return slots.contains(s) && state_.workers.keys_in_slot(s) > 0; });
  const auto permit = node_.persistence().last_copies().prepare_drop(with_keys, proof);
  if (permit && *permit) return state_.workers.drop_keys(with_keys, **permit);
  log::warning("CopyNotSetAside: {}. This node keeps the keys of {} slots that it has lost, and does not serve them.",
               permit ? "" : permit.error().text, with_keys.size());
}

// ---- commands ----

void DataFiles::save(bool reload, commands::Deferred reply_to) {
  using Reason = persistence::Saver::Reason;
  const auto done = [this, reply_to](const Status& saved) {
    resp::Buffer out;
    resp::ReplyWriter reply(out, resp::Version::kResp2);
    saved ? reply.ok() : reply.error("ERR " + saved.error().text);
    state_.workers.complete(reply_to, std::string(out.view()));
  };
  if (!node_.persistence().saver().save(reload ? Reason::kReload : Reason::kCommand, done)) {
    done(fail("Background save already in progress"));
  }
}

commands::FileOrder DataFiles::save_in_background() {
  const bool waits = node_.persistence().measure().rewrite.in_progress;
  if (!node_.persistence().saver().save(persistence::Saver::Reason::kCommand)) return commands::FileOrder::kAlreadyRuns;
  return waits ? commands::FileOrder::kScheduled : commands::FileOrder::kStarted;
}

bool DataFiles::cancel_save() {
  return node_.persistence().saver().cancel_save();
}

commands::FileOrder DataFiles::rewrite_aof() {
  const bool waits = node_.persistence().measure().save.in_progress;
  if (!node_.persistence().saver().rewrite()) return commands::FileOrder::kAlreadyRuns;
  return waits ? commands::FileOrder::kScheduled : commands::FileOrder::kStarted;
}

int64_t DataFiles::last_save() const {
  return static_cast<int64_t>(node_.persistence().measure().rdb_last_save_time);
}

}  // namespace guccho::runtime
