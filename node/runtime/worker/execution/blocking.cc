// Blocking commands on the worker that owns their keys: waiting, being served, giving up.
#include "node/runtime/worker/execution/blocking.h"

#include <algorithm>
#include <limits>
#include <variant>

#include "node/base/clock.h"
#include "node/base/log.h"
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

// For a command that ends without running again.
void count_call(metrics::WorkerStats& stats, const BlockedCommand& command) {
  stats.commands[command.spec->id].record(0);
  stats.commands_processed.add();
}

}  // namespace

// ---- beginning to wait ----

void Blocking::run(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                   const commands::Caller& caller) {
  // Nothing is outstanding: a blocking command is a barrier.
  const ReplyPlace place{.worker = worker_.index(), .client = c.id, .sequence = c.replies.outstanding().next()};
  if (execute(spec, args, slot, caller, &c, place, c.replies.target())) return;
  c.replies.reserve();
  c.blocked_at = worker_.index();
  c.hold(Hold::kDrain);
}

bool Blocking::execute(const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                       const commands::Caller& caller, commands::Session* session, const ReplyPlace& place,
                       resp::Buffer& out) {
  place_ = &place;
  const bool answered = execute_with_receipt(spec, args, slot, caller, session, out);
  place_ = nullptr;
  if (caller.peeks) end_reservations(spec, args, caller.client_id);
  return answered;
}

// The router's next peek is in line now, so the keys go to the client that has waited longest.
void Blocking::end_reservations(const CommandSpec& spec, std::span<const std::string_view> args, uint64_t link) {
  SharedLocks& locks = worker_.node().locks;
  for (const std::string_view key : keys_of(spec, args)) {
    const Slot slot = key_slot(key);
    if (locks.is_marked(slot))
      locks.with([&](locks::LockTable& table) { table.end_reservation(slot, link, monotonic_now()); });
    worker_.data_owner(slot).blocked().touch(key);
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

// The section is held. The command keeps the keys of this worker.
void Blocking::place_stand_ins(BlockedCommand& command) {
  NodeState& node = worker_.node();
  std::vector<std::vector<std::string>> keys(node.workers.size());
  for (std::string& key : command.keys) keys[node.workers.owner_of(key_slot(key))].push_back(std::move(key));
  command.keys = std::exchange(keys[worker_.index()], {});
  for (uint16_t i = 0; i < node.workers.size(); ++i) {
    if (keys[i].empty()) continue;
    worker_.at_worker(i).blocked().add({.place = command.place,
                                        .caller = {.db = command.caller.db, .waited_ms = command.caller.waited_ms},
                                        .keys = std::move(keys[i]),
                                        .type = command.type,
                                        .when_gone = command.when_gone,
                                        .polls = command.polls,
                                        .needs_section = true,
                                        .is_stand_in = true,
                                        .since = command.since});
  }
}

std::optional<BlockedClients::Ticket> Blocking::ticket_of(const ReplyPlace& place) const {
  const auto ticket = blocked_.of_client(place.client);
  return ticket && blocked_.find(*ticket)->place.sequence == place.sequence ? ticket : std::nullopt;
}

// A stand-in that outlives its command serves nobody.
BlockedCommand Blocking::remove(BlockedClients::Ticket ticket) {
  BlockedCommand command = blocked_.remove(ticket);
  uses_.waiting.count_blocked();
  if (!command.needs_section || command.is_stand_in) return command;
  NodeState& node = worker_.node();
  for (uint16_t i = 0; i < node.workers.size(); ++i) {
    if (i == worker_.index()) continue;
    const auto forget = [&other = at_worker(i), place = command.place] {
      if (const auto stand_in = other.ticket_of(place)) other.remove(*stand_in);
    };
    node.exclusive.inside() && !worker_.serves_busy() ? forget() : worker_.at_worker(i).post(forget);
  }
  return command;
}

void Blocking::block(const commands::Context& context, const commands::Block& block) {
  if (serving_) return;  // it keeps its place and its deadline
  if (place_ == nullptr) {
    log::warning("{} cannot wait here", context.spec.full_name);
    std::abort();
  }
  BlockedCommand command;
  command.place = *place_;
  command.spec = &context.spec;
  const std::span<const std::string_view> request = block.request.empty() ? context.args : block.request;
  command.args.assign(request.begin(), request.end());
  command.slot = context.slot;
  command.caller = context.caller;
  command.keys.assign(block.keys.begin(), block.keys.end());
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
  command.needs_section = context.caller.reach != commands::Reach::kSlot &&
                          uses_.locator.find_target(context.caller, context.spec, context.args).several_workers;
  if (command.needs_section) place_stand_ins(command);
  blocked_.add(std::move(command));
  uses_.waiting.count_blocked();
}

// ---- being served ----

// Serving changes keys too (BLMOVE), for which others may wait.
void Blocking::serve_ready() {
  if (serving_ || worker_.serves_busy()) return;  // the latter: the script is not over
  while (blocked_.has_ready()) serve_waiters_of(blocked_.take_ready());
}

void Blocking::serve_waiters_of(const std::string& key) {
  const store::KeyRef name(key_slot(key), key);
  dataset::Databases& databases = worker_.databases();
  BlockedClients::Ticket last = 0;
  while (const auto ticket = blocked_.next(key, last)) {
    last = *ticket;
    const BlockedCommand& command = *blocked_.find(*ticket);
    const store::Entry* entry = databases[command.caller.db].find_live(name, worker_.now(), store::Touch::kNo);
    // However many wait for it, the first who finds it gone is the last who looks.
    const auto has_it = [&](store::Keyspace& data) { return data.find(name) != nullptr; };
    if (entry == nullptr && !blocked_.wanted_when_gone(key) && databases.sum(has_it) == 0) return;
    if (!command.when_gone && (entry == nullptr || entry->type() != command.type)) continue;
    if (is_paused(name.slot)) {
      paused_keys_.insert(key);
      return;
    }
    if (command.needs_section && !uses_.section.take()) {
      deferred_keys_.insert(key);
      return;
    }
    if (!worker_.node().locks.is_idle() && !passes_locks(command)) {
      locked_keys_.insert(key);
      return;
    }
    command.is_stand_in ? serve_at_home(command.place) : serve(*ticket);
  }
}

// A key is ready without a write when its reservation ends.
bool Blocking::is_paused(Slot slot) const {
  const NodeState& node = worker_.node();
  if (!worker_.routes().is_primary || !node.holds_writes(worker_.now())) return false;
  return node.pauses.holds(worker_.now(), true) || node.slot_hold.contains(slot);
}

void Blocking::retry_paused() {
  for (const std::string& key : std::exchange(paused_keys_, {})) blocked_.touch(key);
}

void Blocking::retry_deferred() {
  for (const std::string& key : std::exchange(deferred_keys_, {})) blocked_.touch(key);
}

// They are served at once, since the other commands that waited for the lock have come later.
void Blocking::retry_locked() {
  if (locked_clients_.empty()) return;
  for (const std::string& key : std::exchange(locked_keys_, {})) blocked_.touch(key);
  const std::set<uint64_t> clients = std::exchange(locked_clients_, {});
  serve_ready();
  worker_.node().locks.with([&](locks::LockTable& table) {
    for (const uint64_t client : clients) {
      if (!locked_clients_.contains(client)) table.withdraw({client, worker_.index()}, monotonic_now());
    }
  });
}

bool Blocking::passes_locks(const BlockedCommand& command) {
  const BlockedCommand* whole = &command;
  if (command.is_stand_in) {
    Blocking& home = at_worker(command.place.worker);
    const auto ticket = home.ticket_of(command.place);
    if (!ticket) return true;
    whole = home.blocked_.find(*ticket);
  }
  const std::vector<std::string_view> args(whole->args.begin(), whole->args.end());
  LockGate& gate = uses_.lock_gate;
  locks::Request request = gate.request_of(whole->caller, *whole->spec, args);
  request.patient = true;
  request.takes = !whole->caller.peeks || whole->caller.stands_in_line();
  if (gate.admit(request) == locks::Verdict::kGo) return true;
  locked_clients_.insert(request.waiter.client);
  return false;
}

void Blocking::serve_at_home(ReplyPlace place) {
  Blocking& home = at_worker(place.worker);
  if (const auto ticket = home.ticket_of(place)) {
    uses_.section.act_for(home.worker_, [&] { home.serve(*ticket); });
  }
}

void Blocking::serve(BlockedClients::Ticket ticket) {
  const BlockedCommand& command = *blocked_.find(ticket);
  // Nothing is taken for a connection that is about to be forgotten.
  const bool ours = command.place.worker == worker_.index();
  const Connection* c = ours ? uses_.connections.find(command.place.client) : nullptr;
  if (ours && (c == nullptr || c->closing())) {
    remove(ticket);
    return;
  }
  const CommandSpec& spec = *command.spec;
  const std::vector<std::string_view> args(command.args.begin(), command.args.end());
  // Since it began to wait, its user's rules may have changed, too.
  std::string refusal = denial(worker_.node(), command.caller, spec, args, acl::LogContext::kTopLevel);
  if (!refusal.empty()) refusal.insert(0, "NOPERM ");
  if (refusal.empty()) refusal = worker_.node().intake.refusal(spec.flags, worker_.config().await_data);
  if (refusal.empty()) refusal = uses_.node_checks.node_refusal(spec.flags);
  const bool is_served =
      command.caller.reach == commands::Reach::kSlot && worker_.routes().served.contains(command.slot);
  if (refusal.empty() && !is_served) {
    refusal = uses_.locator.recheck_route(spec, args, command.caller).text;
    if (!refusal.empty() && command.caller.router) return send_elsewhere(ticket);
  }
  if (!refusal.empty()) {
    count_refusal(worker_.stats(), &spec, Refusal::other(refusal));
    return end_block(ticket, error_reply(refusal));
  }
  served_reply_.clear();
  serving_ = true;
  commands::Caller caller = command.caller;
  if (caller.peeks) caller.routed_for = 0;  // its turn has come, so it answers as any peek does
  const bool answered = execute_with_receipt(spec, args, command.slot, caller, nullptr, served_reply_);
  serving_ = false;
  if (answered && command.caller.stands_in_line() && served_reply_.view().starts_with('$'))
    reserve(command.caller, resp::text_of(served_reply_.view()));
  if (answered) end_block(ticket, served_reply_.view());
}

// ---- the end of waiting ----

void Blocking::end_block(BlockedClients::Ticket ticket, std::string_view reply, ReplyBatch::Kind kind) {
  const BlockedCommand command = remove(ticket);
  ReplyBatch& replies = worker_.mailbox().replies_to(command.place.worker);
  replies.bytes.append(reply);
  replies.headers.push_back({command.place.client, command.place.sequence, reply.size(), kind});
}

void Blocking::time_out() {
  const uint64_t now = nanos_now();
  while (const auto ticket = blocked_.due(now)) {
    const BlockedCommand& command = *blocked_.find(*ticket);
    count_call(worker_.stats(), command);
    // Its client keeps its place until the next peek has arrived.
    if (command.caller.stands_in_line()) {
      const std::vector<std::string_view> args(command.args.begin(), command.args.end());
      for (const std::string_view key : keys_of(*command.spec, args)) reserve(command.caller, key);
    }
    end_block(*ticket, timeout_reply(command));
  }
}

bool Blocking::unblock(uint64_t client, bool with_error) {
  const auto ticket = blocked_.of_client(client);
  if (!ticket || blocked_.find(*ticket)->is_stand_in) return false;
  const BlockedCommand& command = *blocked_.find(*ticket);
  count_call(worker_.stats(), command);
  if (with_error) {
    worker_.stats().commands[command.spec->id].failed.add();
    worker_.stats().errors.record(kByRequest);
  }
  end_block(*ticket, with_error ? error_reply(kByRequest) : timeout_reply(command));
  worker_.wake();  // the reply waits for the next turn
  return true;
}

void Blocking::end_client(uint64_t client) {
  if (const auto ticket = blocked_.of_client(client)) remove(*ticket);
  blocked_.end(client);
}

void Blocking::forget_client(uint64_t client) {
  const auto ticket = blocked_.of_client(client);
  // A connection that its client has closed waits for this answer.
  if (ticket && !blocked_.find(*ticket)->is_stand_in) end_block(*ticket, "", ReplyBatch::Kind::kLastReply);
  blocked_.forget(client);
}

// The role of this node or the owner of a slot has changed.
void Blocking::recheck(bool was_primary) {
  const bool lost_role = was_primary && !worker_.routes().is_primary;
  for (const BlockedClients::Ticket ticket : blocked_.all()) {
    const BlockedCommand& command = *blocked_.find(ticket);
    if (command.is_stand_in) continue;
    const std::string error = lost_role ? std::string(kUnblockedByRole) : why_not_here(command);
    if (error.empty()) continue;
    worker_.stats().errors.record(error);
    if (command.caller.router) {
      send_elsewhere(ticket);
    } else {
      end_block(ticket, error_reply(error), lost_role ? ReplyBatch::Kind::kLastReply : ReplyBatch::Kind::kReply);
    }
  }
  worker_.wake();
}

// A client of the router port does not learn of it: its command waits at another node from now on.
void Blocking::send_elsewhere(BlockedClients::Ticket ticket) {
  const BlockedCommand& command = *blocked_.find(ticket);
  const std::vector<std::string_view> args(command.args.begin(), command.args.end());
  resp::Buffer request;
  resp::append_request(request, args);
  end_block(ticket, request.view(), ReplyBatch::Kind::kRequest);
}

// The error for a command whose keys cannot come to be here any more; empty while they may.
std::string Blocking::why_not_here(const BlockedCommand& command) const {
  if (command.caller.reach != commands::Reach::kSlot) {
    const std::vector<std::string_view> args(command.args.begin(), command.args.end());
    return uses_.locator.find_target(command.caller, *command.spec, args).refusal.text;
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
