// The effects of handlers: on the replication log, and on clients that watch, wait, subscribe or cache.
#include <array>

#include "node/base/clock.h"
#include "node/commands/log_notes.h"
#include "node/locks/writes.h"
#include "node/migration/outflow.h"
#include "node/runtime/worker/core/target.h"
#include "node/runtime/worker/execution/execute.h"

namespace guccho::runtime {

void Executor::tell_move(std::span<const std::string_view> args) {
  const commands::CommandSpec* spec = commands::resolve(args);
  if (spec == nullptr || !spec->has(commands::kWrite)) return;
  std::vector<commands::KeyPosition> keys;
  if (!spec->keys.empty()) commands::find_keys(*spec, args, keys);
  const migration::Write write{.db = worker_.running().db, .spec = *spec, .args = args, .keys = keys};
  // A write without keys runs inside the exclusive section.
  migration::Outflow* own = keys.empty() ? worker_.partition().leaving.outflow() : nullptr;
  if (own != nullptr) own->note_keyless(write);
  for (const commands::KeyPosition& key : keys) {
    migration::Outflow* outflow = worker_.partition_of(key_slot(args[key.index])).leaving.outflow();
    if (outflow != nullptr) outflow->note(write, key);
  }
}

void Executor::replicate(std::span<const std::string_view> args) {
  bool may_leave = false;
  worker_.held().for_each([&](const Partition& partition) { may_leave |= partition.leaving.outflow() != nullptr; });
  if (may_leave) [[unlikely]]
    tell_move(args);
  if (Tentative* held = worker_.running().tentative; held != nullptr && held->of == Tentative::Of::kLock) [[unlikely]]
    return locks::append_write(held->writes, worker_.running().db, args);
  if (!node_.log.active() || !worker_.routes().is_primary) return;
  if (!worker_.running().replicates) return;
  node_.log_dialect.note(args);
  worker_.log_batch().add(worker_.running().db, args);
}

// A node that serves all slots or none tells no ages. A change of its slots counts as a write to all of them.
void Executor::note_write(std::optional<Slot> slot) {
  has_noted_write_ = true;
  if (worker_.routes().serves_all || !worker_.routes().is_primary) return;
  locks::CommitTimes& times = node_.locks.commit_times;
  slot ? times.note_write(*slot, monotonic_now()) : times.note_new_slots(monotonic_now());
}

void Executor::key_changed(Slot slot, std::string_view key, uint32_t event_class, std::string_view event) {
  note_write(slot);
  Partition& owner = worker_.partition_of(slot);
  if (Tentative* held = worker_.running().tentative) [[unlikely]] {
    held->wakes_clients |= !owner.blocked.empty() && owner.blocked.next(key, 0);
    const bool is_published = (worker_.config().notify_keyspace_events & event_class) != 0;
    const bool may_be_awaited = held->of == Tentative::Of::kLock || !owner.watches.empty() || !owner.blocked.empty() ||
                                uses_.tracker.is_wanted(owner);
    const auto is_same = [&](const Tentative::Effect& last) {
      return last.event_class == event_class && last.name == key && last.db == worker_.running().db &&
             last.client == worker_.running().client;
    };
    if (!is_published && (!may_be_awaited || (!held->effects.empty() && is_same(held->effects.back())))) return;
    return held->add({.client = worker_.running().client,
                      .db = worker_.running().db,
                      .slot = slot,
                      .event_class = event_class,
                      .name = std::string(key),
                      .text = std::string(event)});
  }
  if (!owner.watches.empty()) {
    // The cycle tells of a key before it goes.
    const auto is_gone = [&] {
      return event_class == config::kNotifyExpired ||
             owner.databases[worker_.running().db].find({slot, key}) == nullptr;
    };
    owner.watches.touch(key, is_gone, worker_.running().db);
  }
  if (!owner.blocked.empty()) {
    owner.blocked.touch(key);
    if (owner.blocked.has_ready()) worker_.held().set_unsettled(true);
  }
  if (uses_.tracker.is_wanted(owner)) uses_.tracker.touch(owner, key, worker_.running().client);
  if ((worker_.config().notify_keyspace_events & event_class) != 0) [[unlikely]] {
    // The owner of a slot that arrives tells of its changes.
    if (!worker_.routes().arriving.contains(slot)) uses_.pubsub.notify_key_event(event_class, event, key);
  }
}

void Executor::commit(Tentative& tentative) {
  tentative.journal.commit();
  const uint64_t outer = worker_.running().client;
  for (const Tentative::Effect& effect : std::exchange(tentative.effects, {})) {
    const InDatabase selected(*this, effect.db);
    worker_.running().client = effect.client;
    if (effect.kind == Tentative::Effect::Kind::kChange) {
      key_changed(effect.slot, effect.name, effect.event_class, effect.text);
    } else if (effect.kind == Tentative::Effect::Kind::kRead) {
      uses_.tracker.remember_key(effect.name, {effect.client, effect.home});
    } else {
      const bool sharded = effect.kind == Tentative::Effect::Kind::kShardMessage;
      uses_.pubsub.publish(effect.is_for_node ? PubSub::Scope::kNode : PubSub::Scope::kCluster, sharded, effect.name,
                           effect.text);
    }
  }
  worker_.running().client = outer;
}

void Executor::announce_drop(Database db, std::span<const std::string> keys) {
  const InDatabase selected(*this, db);
  std::vector<std::string_view> request{"UNLINK"};
  request.insert(request.end(), keys.begin(), keys.end());
  worker_.log_batch().begin_unit(LogBatch::Wrap::kAlways);
  if (node_.log.active() && worker_.routes().is_primary && worker_.running().replicates)
    worker_.log_batch().add(db, std::array<std::string_view, 2>{"PING", commands::kCleanUpPing});
  replicate(request);
  worker_.log_batch().end_unit();
  Partition& partition = worker_.partition();
  for (const std::string& key : keys) {
    partition.watches.touch(key, [] { return true; }, db);
    if (uses_.tracker.is_wanted(partition)) uses_.tracker.touch(partition, key, 0);
  }
}

void Executor::key_missed(Slot, std::string_view key) {
  if ((worker_.config().notify_keyspace_events & config::kNotifyKeyMiss) != 0 && worker_.running().counts_lookups)
      [[unlikely]] {
    const GrowthMeter::Pause pause;
    uses_.pubsub.notify_key_event(config::kNotifyKeyMiss, "keymiss", key);
  }
}

// In a trial, only a script's OOM undoes the rest.
bool Executor::undoes_refused_write() const {
  const Tentative* held = worker_.running().tentative;
  return held != nullptr && (held->of == Tentative::Of::kLock || worker_.running().in_script);
}

bool Executor::keeps_expired() const {
  // Time stands still for the holder of a primary lock, so other clients' reads must leave it its keys.
  const Tentative* own = worker_.running().tentative;
  const bool is_holder = own != nullptr && own->of == Tentative::Of::kLock;
  return !node_.may_drop_keys(worker_.now()) || (node_.locks.primary_lock() != 0 && !is_holder);
}

bool Executor::can_reach(Slot slot) const {
  return (applies_log_ || allows_links_between_slots(worker_.routes())) &&
         worker_.held().has(PartitionSet::of(worker_.partition_index(slot)));
}

void Executor::send_again(const store::KeyRef& key) {
  if (migration::Outflow* outflow = worker_.partition_of(key.slot).leaving.outflow())
    outflow->note_any_change(key.bytes);
}

void Executor::replacing_databases(Database a, Database b) {
  note_write(std::nullopt);
  node_.workers.databases_change(a, b);
}

void Executor::removing_all_keys() {
  note_write(std::nullopt);
  node_.workers.all_keys_go();
  // Else a restart would bring the keys back.
  if (!worker_.config().save.empty() && !node_.loading()) node_.host.begin_save();
}

void Executor::block(const commands::Context& context, const commands::Block& block) {
  blocked_now_ = true;
  blocking_->block(context, block);
}

uint64_t Executor::publish(const commands::Caller& caller, bool sharded, std::string_view channel,
                           std::string_view message) {
  using enum Tentative::Effect::Kind;
  Tentative* held = worker_.running().tentative;
  const auto scope = caller.router || caller.of_router ? PubSub::Scope::kCluster : PubSub::Scope::kNode;
  if (held == nullptr) return uses_.pubsub.publish(scope, sharded, channel, message);
  held->add({.kind = sharded ? kShardMessage : kMessage,
             .is_for_node = scope == PubSub::Scope::kNode,
             .name = std::string(channel),
             .text = std::string(message)});
  return uses_.pubsub.count_receivers(scope, sharded, channel);
}

void Executor::run_script(commands::Context& context, const commands::ScriptCall& call) {
  scripts_->run_script(context, call);
}

scripting::Evaluator& Executor::evaluator() {
  return uses_.script_inspector.evaluator();
}

// The output gets room for the whole reply, so limits and statistics see its true size. execute() closes the gap.
void Executor::reply_stored(commands::Context& context, std::string_view bytes) {
  auto* c = context.caller.in_exec ? nullptr : static_cast<Connection*>(context.session);
  resp::Buffer& out = context.reply.buffer();
  if (c == nullptr || &out != &c->replies.ready() || c->tls || context.caller.kept_number != 0)
    return context.reply.bulk(bytes);
  const std::string head = "$" + std::to_string(bytes.size()) + "\r\n";
  out.reserve(head.size() + bytes.size() + 2);
  out.append(head);
  out.commit(bytes.size());
  out.append("\r\n");
  gap_in_ = c;
  gap_bytes_ = bytes;
}

void Executor::count_hit() {
  if (worker_.running().counts_lookups) worker_.stats().keyspace_hits.add();
}

void Executor::count_miss() {
  if (worker_.running().counts_lookups) worker_.stats().keyspace_misses.add();
}

void Executor::count_expired() {
  worker_.stats().expired_keys.add();
}

void Executor::count_expired_fields(size_t fields) {
  worker_.stats().expired_fields.add(fields);
}

}  // namespace guccho::runtime
