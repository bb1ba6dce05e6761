// Blocking commands: waiting, being served, giving up.
#include "node/runtime/worker/execution/blocking.h"

#include <algorithm>
#include <limits>
#include <map>
#include <variant>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/meter.h"
#include "node/commands/room.h"
#include "node/resp/reply_reader.h"
#include "node/routing/routing.h"
#include "node/runtime/worker/connection/rights.h"

namespace guccho::runtime {

using commands::CommandSpec;

namespace {

constexpr std::string_view kByRequest = "UNBLOCKED client unblocked via CLIENT UNBLOCK";

std::string error_reply(std::string_view text) {
  return "-" + std::string(text) + "\r\n";
}

std::string timeout_reply(const BlockedCommand& command) {
  resp::Buffer out;
  resp::ReplyWriter reply(out, command.caller.resp);
  command.null_array ? reply.null_array() : reply.null();
  return std::string(out.view());
}

std::vector<std::string_view> keys_of(const CommandSpec& spec, std::span<const std::string_view> args) {
  std::vector<commands::KeyPosition> positions;
  commands::find_keys(spec, args, positions);
  std::vector<std::string_view> keys;
  for (const commands::KeyPosition& position : positions) keys.push_back(args[position.index]);
  return keys;
}

// The meter cannot interrupt a command while it gets in line for its keys.
bool has_room_to_wait(std::span<const std::string_view> args) {
  constexpr uint64_t kBytesPerKey = 384;
  constexpr uint64_t kCopiesOfName = 3;
  uint64_t bytes = 0;
  for (const std::string_view word : args) bytes += kBytesPerKey + kCopiesOfName * word.size();
  return bytes < commands::kLargeAllocation || has_room_for(bytes);
}

// For a command that ends without running again.
void count_call(metrics::WorkerStats& stats, const BlockedCommand& command) {
  stats.commands[command.spec->id].record(0);
  stats.commands_processed.add();
}

}  // namespace

// ---- beginning to wait ----

void Blocking::run(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                   const commands::Caller& caller) {
  if (!has_room_to_wait(args)) {
    worker_.stats().memory_refusals.add();
    return resp::ReplyWriter(c.replies.target(), caller.resp).error(commands::kNoRoomForCommand);
  }
  running_ = &c;
  const bool answered = execute_with_receipt(spec, args, slot, caller, &c, c.replies.target());
  running_ = nullptr;
  if (caller.peeks) end_reservations(spec, args, caller.client_id);
  if (answered) return;
  c.replies.reserve();
  c.hold(Hold::kDrain);
}

// The router's next peek is in line now, so the keys go to the client that has waited longest.
void Blocking::end_reservations(const CommandSpec& spec, std::span<const std::string_view> args, uint64_t link) {
  SharedLocks& locks = worker_.node().locks;
  for (const std::string_view key : keys_of(spec, args)) {
    const Slot slot = key_slot(key);
    if (locks.is_marked(slot))
      locks.with([&](locks::LockTable& table) { table.end_reservation(slot, link, monotonic_now()); });
    worker_.partition_of(slot).blocked.touch(key);
    held_.set_unsettled(true);
  }
}

void Blocking::reserve(const commands::Caller& caller, std::string_view key) {
  const locks::Reservation reservation{.origin = caller.origin(), .link = caller.client_id, .since = monotonic_now()};
  worker_.node().locks.with([&](locks::LockTable& table) { table.reserve(key_slot(key), reservation); });
}

// See receipts.h.
bool Blocking::execute_with_receipt(const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                                    const commands::Caller& caller, commands::Session* session, resp::Buffer& out) {
  if (caller.receipt == 0) return uses_.executor.execute(spec, args, slot, caller, session, out);
  LogBatch& log = worker_.log_batch();
  const size_t before = log.size();
  log.begin_unit(LogBatch::Wrap::kIfSeveral);
  const bool answered = uses_.executor.execute(spec, args, slot, caller, session, out);
  if (answered && log.size() != before) {
    const std::string number = std::to_string(caller.receipt);
    const std::string_view request[] = {"PING", number};
    log.add(caller.db, request);
  }
  log.end_unit();
  return answered;
}

// A keeper wakes for its timers anyway, so only an earlier deadline costs a wake-up.
void Blocking::publish_counts(Partition& partition) {
  const BlockedClients& blocked = partition.blocked;
  WorkerState& keeper = worker_.at_worker(partition.index);
  partition.blocked_clients.set(blocked.size());
  keeper.stats().blocking_keys.set(blocked.keys());
  keeper.stats().blocking_keys_when_gone.set(blocked.keys_when_gone());
  keeper.stats().clients_with_timeout.set(blocked.timed());
  const uint64_t next = blocked.next_deadline();
  const uint64_t before = partition.next_deadline.exchange(next);
  const uint64_t period = 1'000'000'000 / worker_.config().hz;
  const bool is_earlier = next != 0 && (before == 0 || next < before);
  if (is_earlier && next < nanos_now() + period && &keeper != &worker_) keeper.wake();
}

void Blocking::add(Partition& partition, BlockedCommand command) {
  partition.blocked.add(std::move(command));
  publish_counts(partition);
}

BlockedCommand Blocking::remove(Partition& partition, Ticket ticket) {
  BlockedCommand command = partition.blocked.remove(ticket);
  publish_counts(partition);
  if (command.is_stand_in) return command;
  command.state->end();
  command.partitions.for_each(worker_.node().workers.size(), [&](uint16_t index) {
    if (index != partition.index) sweep_client(index, command.place.client);
  });
  return command;
}

void Blocking::block(const commands::Context& context, const commands::Block& block) {
  if (serving_) return;  // it keeps its place and its deadline
  if (running_ == nullptr) {
    log::warning("{} cannot wait here", context.spec.full_name);
    std::abort();
  }
  BlockedCommand command;
  // Nothing is outstanding: a blocking command is a barrier.
  command.place = {.worker = worker_.index(), .client = running_->id, .sequence = running_->replies.outstanding().next()};
  command.spec = &context.spec;
  command.args = OwnedWords(block.request.empty() ? context.args : block.request);
  command.slot = context.slot;
  command.caller = context.caller;
  command.type = block.type;
  command.null_array = block.null_array;
  command.when_gone = block.when_gone;
  command.polls = block.polls;
  command.since = nanos_now();
  // A deadline further away than the clock reaches is none.
  constexpr uint64_t kNanosPerMilli = 1'000'000;
  const auto timeout = static_cast<uint64_t>(block.timeout.count());
  const uint64_t room = (std::numeric_limits<uint64_t>::max() - command.since) / kNanosPerMilli;
  if (timeout != 0 && timeout < room) command.deadline = command.since + timeout * kNanosPerMilli;
  command.since -= std::min(command.since, context.caller.waited_ms * kNanosPerMilli);
  command.state = running_->blocked_state = std::make_shared<WaitState>();
  running_->blocked_at = worker_.partition_index(context.slot);
  command.partitions = PartitionSet::of(running_->blocked_at);
  std::map<uint16_t, std::vector<std::string>> other_keys;
  for (const std::string_view key : keys_of(context.spec, context.args))
    command.partitions |= PartitionSet::of(worker_.partition_index(key_slot(key)));
  for (const std::string_view key : block.keys) {
    const uint16_t index = worker_.partition_index(key_slot(key));
    (index == running_->blocked_at ? command.keys : other_keys[index]).emplace_back(key);
  }
  for (auto& [index, keys] : other_keys) {
    add(held_.at(index), {.place = command.place,
                          .slot = command.slot,
                          .caller = {.db = command.caller.db, .waited_ms = command.caller.waited_ms},
                          .keys = std::move(keys),
                          .type = command.type,
                          .when_gone = command.when_gone,
                          .polls = command.polls,
                          .partitions = command.partitions,
                          .state = command.state,
                          .is_stand_in = true,
                          .since = command.since});
  }
  add(held_.at(running_->blocked_at), std::move(command));
}

// ---- being served ----

// Serving changes keys too (BLMOVE), for which others may wait.
void Blocking::serve_ready() {
  if (serving_ || worker_.only_answers()) return;  // the latter: the script is not over
  held_.for_each([](Partition& partition) {
    if (std::exchange(partition.needed_by_waiters, {}).empty()) return;
    for (const std::string& key : std::exchange(partition.deferred_keys, {})) partition.blocked.touch(key);
  });
  for (bool again = true; std::exchange(again, false);) {
    held_.for_each([&](Partition& partition) {
      for (; partition.blocked.has_ready(); again = true) serve_waiters_of(partition, partition.blocked.take_ready());
    });
  }
  bool is_unsettled = false;
  held_.for_each([&](const Partition& partition) { is_unsettled |= partition.is_unsettled(); });
  held_.set_unsettled(is_unsettled);
}

void Blocking::serve_waiters_of(Partition& partition, const std::string& key) {
  const store::KeyRef name(key_slot(key), key);
  BlockedClients& blocked = partition.blocked;
  Ticket last = 0;
  while (const auto ticket = blocked.next(key, last)) {
    last = *ticket;
    const BlockedCommand& entry = *blocked.find(*ticket);
    if (entry.state->is_over()) {
      remove_if_over(partition, entry.place.client);
      continue;
    }
    const store::Entry* value = partition.databases[entry.caller.db].find_live(name, worker_.now(), store::Touch::kNo);
    // However many wait for it, the first who finds it gone is the last who looks.
    const auto has_it = [&](store::Keyspace& data) { return data.find(name) != nullptr; };
    if (value == nullptr && !blocked.wanted_when_gone(key) && partition.databases.sum(has_it) == 0) return;
    if (!entry.when_gone && (value == nullptr || value->type() != entry.type)) continue;
    if (is_paused(name.slot)) {
      partition.paused_keys.insert(key);
      return;
    }
    if (!held_.try_add(entry.partitions)) {
      partition.deferred_keys.insert(key);
      partition.needed_by_waiters |= entry.partitions;
      return;
    }
    // The command may have ended before its partition was taken.
    if (entry.state->is_over()) {
      remove_if_over(partition, entry.place.client);
      continue;
    }
    Partition& home = worker_.partition_of(entry.slot);
    const Ticket whole = home.blocked.of_client(entry.place.client).value();
    if (!worker_.node().locks.is_idle() && !passes_locks(partition, *home.blocked.find(whole))) {
      partition.locked_keys.insert(key);
      return;
    }
    serve(home, whole);
  }
}

// A key is ready without a write when its reservation ends.
bool Blocking::is_paused(Slot slot) const {
  const NodeState& node = worker_.node();
  if (!worker_.routes().is_primary || !node.holds_writes(worker_.now())) return false;
  return node.pauses.holds(worker_.now(), true) || node.slot_hold.contains(slot);
}

void Blocking::retry_paused() {
  for (const std::string& key : std::exchange(own_.paused_keys, {})) own_.blocked.touch(key);
  if (own_.blocked.has_ready()) held_.set_unsettled(true);
}

// They are served at once, since the other commands that waited for the lock have come later.
void Blocking::retry_locked() {
  if (own_.locked_clients.empty()) return;
  for (const std::string& key : std::exchange(own_.locked_keys, {})) own_.blocked.touch(key);
  const std::set<uint64_t> clients = std::exchange(own_.locked_clients, {});
  serve_ready();
  worker_.node().locks.with([&](locks::LockTable& table) {
    for (const uint64_t client : clients) {
      if (!own_.locked_clients.contains(client)) table.withdraw({client, own_.index}, monotonic_now());
    }
  });
}

bool Blocking::passes_locks(Partition& partition, const BlockedCommand& command) {
  const std::span<const std::string_view> args = command.args;
  LockGate& gate = uses_.lock_gate;
  locks::Request request = gate.request_of(command.caller, *command.spec, args);
  request.waiter.worker = partition.index;
  request.patient = true;
  request.takes = !command.caller.peeks || command.caller.stands_in_line();
  if (gate.admit(request) == locks::Verdict::kGo) return true;
  partition.locked_clients.insert(request.waiter.client);
  return false;
}

void Blocking::serve(Partition& partition, Ticket ticket) {
  const BlockedCommand& command = *partition.blocked.find(ticket);
  const CommandSpec& spec = *command.spec;
  const std::span<const std::string_view> args = command.args;
  // Since it began to wait, its user's rules may have changed, too.
  std::string refusal = denial(worker_.node(), command.caller, spec, args, acl::LogContext::kTopLevel);
  if (!refusal.empty()) refusal.insert(0, "NOPERM ");
  if (refusal.empty()) refusal = worker_.node().intake.refusal(spec.flags, worker_.config().await_data);
  if (refusal.empty()) refusal = uses_.node_checks.node_refusal(spec.flags);
  const bool is_served =
      command.caller.reach == commands::Reach::kSlot && worker_.routes().served.contains(command.slot);
  if (refusal.empty() && !is_served) {
    refusal = uses_.locator.recheck_route(spec, args, command.caller).text;
    if (!refusal.empty() && command.caller.router) return send_elsewhere(partition, ticket);
  }
  if (!refusal.empty()) {
    count_refusal(worker_.stats(), &spec, Refusal::other(refusal));
    return end_block(partition, ticket, error_reply(refusal));
  }
  const std::shared_ptr<WaitState> state = command.state;
  if (!state->begin_serving()) return remove_if_over(partition, command.place.client);
  served_reply_.clear();
  serving_ = true;
  commands::Caller caller = command.caller;
  if (caller.peeks) caller.routed_for = 0;  // its turn has come, so it answers as any peek does
  const bool answered = execute_with_receipt(spec, args, command.slot, caller, nullptr, served_reply_);
  serving_ = false;
  if (answered && command.caller.stands_in_line() && served_reply_.view().starts_with('$'))
    reserve(command.caller, resp::text_of(served_reply_.view()));
  if (answered) end_block(partition, ticket, served_reply_.view());
  state->end_serving();
}

// ---- the end of waiting ----

void Blocking::end_block(Partition& partition, Ticket ticket, std::string_view reply, ReplyBatch::Kind kind) {
  send_reply(remove(partition, ticket).place, reply, kind);
}

void Blocking::send_reply(const ReplyPlace& place, std::string_view reply, ReplyBatch::Kind kind) {
  std::unique_ptr<ReplyBatch>& replies = worker_.mailbox().to(place.worker).replies;
  if (!replies) replies = std::make_unique<ReplyBatch>();
  replies->bytes.append(reply);
  replies->headers.push_back({place.client, place.sequence, reply.size(), kind});
}

void Blocking::time_out() {
  const uint64_t now = nanos_now();
  while (const auto ticket = own_.blocked.due(now)) {
    const BlockedCommand& command = *own_.blocked.find(*ticket);
    count_call(worker_.stats(), command);
    // Its client keeps its place until the next peek has arrived.
    if (command.caller.stands_in_line()) {
      for (const std::string_view key : keys_of(*command.spec, command.args)) reserve(command.caller, key);
    }
    end_block(own_, *ticket, timeout_reply(command));
  }
}

bool Blocking::unblock(uint64_t client, bool with_error) {
  const auto ticket = own_.blocked.of_client(client);
  if (!ticket || own_.blocked.find(*ticket)->is_stand_in) return false;
  const BlockedCommand& command = *own_.blocked.find(*ticket);
  count_call(worker_.stats(), command);
  if (with_error) {
    worker_.stats().commands[command.spec->id].failed.add();
    worker_.stats().errors.record(kByRequest);
  }
  end_block(own_, *ticket, with_error ? error_reply(kByRequest) : timeout_reply(command));
  worker_.wake();  // the reply waits for the next turn
  return true;
}

void Blocking::cancel(const Connection& c) {
  if (c.blocked_at == Connection::kNowhere || !c.has_outstanding()) return;
  // The connection need not wait for a busy partition. A second reply for the same place is ignored.
  if (c.blocked_state->end()) {
    send_reply({.worker = worker_.index(), .client = c.id, .sequence = c.replies.outstanding().first()}, "",
               ReplyBatch::Kind::kLastReply);
  }
  sweep_client(c.blocked_at, c.id);
  worker_.wake();  // the reply waits for the next turn
}

void Blocking::sweep_client(uint16_t partition, uint64_t client) {
  if (held_.try_add(PartitionSet::of(partition))) return remove_if_over(held_.at(partition), client);
  Blocking& keeper = at_worker(partition);
  const auto note = [&keeper, client] {
    keeper.to_sweep_.push_back(client);
    keeper.own_.needs_keeper.store(true);
  };
  keeper.worker_.post(note);
}

void Blocking::sweep() {
  for (const uint64_t client : std::exchange(to_sweep_, {})) remove_if_over(own_, client);
}

void Blocking::remove_if_over(Partition& partition, uint64_t client) {
  const auto ticket = partition.blocked.of_client(client);
  const BlockedCommand* entry = ticket ? partition.blocked.find(*ticket) : nullptr;
  if (entry == nullptr || !entry->state->is_over()) return;
  if (entry->is_stand_in) return static_cast<void>(remove(partition, *ticket));
  // A connection that its client has closed waits for this answer.
  end_block(partition, *ticket, "", ReplyBatch::Kind::kLastReply);
}

// The role of this node or the owner of a slot has changed.
void Blocking::recheck(bool was_primary) {
  const bool lost_role = was_primary && !worker_.routes().is_primary;
  if (own_.blocked.empty()) return;
  for (const Ticket ticket : own_.blocked.all()) {
    const BlockedCommand& command = *own_.blocked.find(ticket);
    if (command.is_stand_in) continue;
    const std::string error = lost_role ? std::string(kUnblockedByRole) : why_not_here(command);
    if (error.empty()) continue;
    worker_.stats().errors.record(error);
    if (command.caller.router) {
      send_elsewhere(own_, ticket);
    } else {
      end_block(own_, ticket, error_reply(error), lost_role ? ReplyBatch::Kind::kLastReply : ReplyBatch::Kind::kReply);
    }
  }
  worker_.wake();
}

// A client of the router port does not learn of it: its command waits at another node from now on.
void Blocking::send_elsewhere(Partition& partition, Ticket ticket) {
  const BlockedCommand& command = *partition.blocked.find(ticket);
  resp::Buffer request;
  resp::append_request(request, command.args);
  end_block(partition, ticket, request.view(), ReplyBatch::Kind::kRequest);
}

// The error for a command whose keys cannot come to be here any more; empty while they may.
std::string Blocking::why_not_here(const BlockedCommand& command) const {
  if (command.caller.reach != commands::Reach::kSlot) {
    return uses_.locator.find_target(command.caller, *command.spec, command.args).refusal.text;
  }
  const cluster::View& view = *worker_.routes().view;
  const auto is_slot = [&](const auto& moving) { return moving.slot == command.slot; };
  const bool importing = std::any_of(view.slots->importing.begin(), view.slots->importing.end(), is_slot);
  if (view.cluster_ok && (importing || view.owner_of(command.slot) == &view.self())) return {};
  const routing::Query query{.slot = command.slot,
                             .writes = command.spec->has(commands::kWrite),
                             .readonly_connection = command.caller.readonly};
  const routing::Decision decision = routing::route(view, query);
  if (std::holds_alternative<routing::Serve>(decision)) return {};
  return routing::error_text(view, decision, routing::client_of(command.caller));
}

}  // namespace guccho::runtime
