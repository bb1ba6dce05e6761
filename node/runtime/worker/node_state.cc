// Making the shared state, and the few answers that need several of its parts.
#include "node/runtime/worker/node_state.h"

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/permission.h"
#include "node/migration/outflow.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

acl::Users default_users(const config::Config& config) {
  acl::Users users(commands::acl_rules(config));
  if (!config.requirepass.empty()) users.set_default_password(commands::acl_rules(config), config.requirepass);
  return users;
}

NodeState::NodeState(const config::Config& config, WorkerHost& node)
    : host(node),
      may_be_lone(!config.cluster_enabled),
      locks([this](const locks::Waiter& waiter) {
        Worker& worker = workers.at(waiter.worker);
        worker.post([&worker, client = waiter.client] { worker.wake_at_lock(client); });
      }),
      users(default_users(config)),
      hot_keys(config.io_threads),
      directory(static_cast<uint16_t>(config.io_threads)),
      relay_directory(static_cast<uint16_t>(config.io_threads)),
      log(config.io_threads + 1),
      exclusive(
          config.io_threads, [this](size_t i) { workers.all()[i]->wake(); },
          [this](uint64_t nanos) {
            metrics::WorkerStats& stats = workers.at(0).stats();
            stats.exclusive_sections.add();
            stats.exclusive_nanos.add(nanos);
            stats.exclusive_latency.record(nanos);
          }),
      partition_locks(static_cast<uint16_t>(config.io_threads), [this](uint16_t i) { workers.at(i).wake(); }),
      workers(*this, static_cast<uint16_t>(config.io_threads)),
      config_(std::make_shared<const config::Config>(config)) {}

// A lone node with keys shows the slots that it will take, since `redis-cli --cluster add-node` wants all covered.
std::shared_ptr<const cluster::View> NodeState::view() const {
  std::shared_ptr<const cluster::View> newest = routes.view();
  return newest && newest->lone && workers.key_count() != 0 ? routes.current().first->view : newest;
}

SlotSet NodeState::locked_slots() {
  SlotSet slots;
  const bool covers_all = locks.with([&slots](const locks::LockTable& table) {
    for (const auto& [id, lock] : table.locks()) {
      for (const Slot slot : lock.slots) slots.insert(slot);
    }
    return table.primary_lock() != 0;
  });
  if (covers_all) slots |= routes.current().first->owned;
  return slots;
}

bool NodeState::may_be_asked_to_decide() {
  const bool may = locks.with_state([](const SharedLocks::State& state) {
    return state.participant.lineage() != 0 && state.unnamed_at != state.grants;
  });
  if (may && !locks.wants_survey.exchange(true)) workers.at(0).wake();
  return may;
}

void NodeState::undo(Tentative& tentative) {
  tentative.journal.undo([this](const store::KeyRef& key) {
    if (migration::Outflow* outflow = workers.at(workers.owner_of(key.slot)).leaving().outflow())
      outflow->note_any_change(key.bytes);
  });
  tentative.effects.clear();
}

void NodeState::undo_all_tentative() {
  const auto all = locks.with_state([](SharedLocks::State& state) {
    state.participant.end_unprepared(monotonic_now());
    return std::exchange(state.tentative, {});
  });
  for (const auto& [id, tentative] : all) undo(*tentative);
}

void NodeState::forget_transactions() {
  undo_all_tentative();
  locks.with_state([](SharedLocks::State& state) { state.participant.clear(monotonic_now()); });
}

void NodeState::take_role(const cluster::View& view, const routing::RouteTable& fresh) {
  if (std::exchange(leads_, fresh.is_primary) != fresh.is_primary) {
    term_ += leads_ ? 1 : 0;
    locks.with_state([](SharedLocks::State& state) { state.participant.revoke_permit(); });
  }
  if (std::exchange(slot_losses_, view.member_rule.losses) != view.member_rule.losses && leads_) {
    outcomes.with([](auto& state) { state.kept.drop_replies(); });
  }
  if (!fresh.is_primary) locks.with([](locks::LockTable& table) { table.drop_locks(monotonic_now()); });
  if (member_gate.set_rule(view.member_rule, log.head())) workers.wake_all();
  uint64_t digest = 0;
  for (const SlotSet* slots : {&fresh.owned, &fresh.arriving}) {
    for (const SlotRange& range : slots->ranges()) {
      digest = (digest ^ (uint64_t{range.first.value} << 16 | range.last.value)) * 0x100000001b3 + 1;
    }
    ++digest;
  }
  outcomes.with([&](auto& state) {
    fresh.is_primary ? state.kept.lead(view.self().config_epoch.value, digest) : state.kept.follow();
  });
}

// Replicas confirm the keys of slots that arrive, and so have this summary before the slots are ours. With an older
// one, they could take the slots for unchanged after these have left again.
void NodeState::log_summary(WorkerState& worker) {
  // A starting node has no replication ID of its own yet, so a replica could take the record for one that it has.
  if (!log.active() || loading() || worker.view().lacks_valid_data() || pauses.is_for_failover()) return;
  const std::string summary =
      outcomes.with([](auto& state) { return state.kept.is_summary_due() ? state.kept.take_summary() : ""; });
  if (summary.empty()) return;
  const std::string_view request[] = {"PING", summary};
  worker.log_batch().add(Database(), request);
  worker.append_finished_units();
}

bool NodeState::is_epoch_record_due(const cluster::View& view) const {
  const cluster::NodeView& self = view.self();
  return self.is_primary() && self.slot_count != 0 && view.cluster_ok && !pauses.is_for_failover() &&
         log_history.is_news({self.config_epoch, view.root});
}

void NodeState::log_epoch(const cluster::View& view) {
  if (!is_epoch_record_due(view)) return;
  const timelines::EpochRecord record{view.self().config_epoch, view.root};
  resp::Buffer request;
  resp::append_request(request, std::array<std::string_view, 2>{"PING", timelines::print_epoch_record(record)});
  log.append(0, request.view());
  log_history.apply(record);
  host.log_grew();
}

void NodeState::notice_absence() {
  const Instant now = monotonic_now();
  fence.check_lease(now);
  const std::optional<cluster::WasAbsent> absence = fence.overdue(now);
  // Peers suspect a node after the whole timeout. Half of it is far from that, and far above a busy turn.
  if (!absence || absence->duration <= config()->cluster_node_timeout / 2) return;
  if (shutdown.is_stopping() || !routes.current().first->is_primary || !fence.raise(*absence)) return;
  log::warning(
      "This process did not run for {} ms. Clients wait until a majority confirms that its slots are still its own.",
      absence->duration.count());
  host.tell_core(*absence);
}

}  // namespace guccho::runtime
