// Blocking commands on the worker that owns their keys: waiting, being served, giving up.
#include <algorithm>
#include <limits>
#include <variant>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/routing/routing.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/worker.h"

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

}  // namespace

// ---- beginning to wait ----

bool Blocking::run(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                   const commands::Caller& caller) {
  // Nothing is outstanding: a blocking command is a barrier.
  const ReplyPlace place{.worker = worker_.index(), .client = c.id, .sequence = c.next_sequence()};
  if (execute(spec, args, slot, caller, &c, place, c.reply_target())) return true;
  c.reserve_reply();
  c.blocked_at = worker_.index();
  c.hold(Hold::kDrain);
  return true;
}

bool Blocking::execute(const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                       const commands::Caller& caller, commands::Session* session, const ReplyPlace& place,
                       resp::Buffer& out) {
  place_ = &place;
  const bool answered = worker_.execute(spec, args, slot, caller, session, out);
  place_ = nullptr;
  return answered;
}

void Blocking::block(const commands::Context& context, const commands::Block& block) {
  blocked_now_ = true;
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
  command.since = nanos_now();
  // A deadline further away than the clock reaches is none.
  constexpr uint64_t kNanosPerMilli = 1'000'000;
  const auto timeout = static_cast<uint64_t>(block.timeout.count());
  const uint64_t room = (std::numeric_limits<uint64_t>::max() - command.since) / kNanosPerMilli;
  if (timeout != 0 && timeout < room) command.deadline = command.since + timeout * kNanosPerMilli;
  blocked_.add(std::move(command));
  worker_.count_blocked();
}

// ---- being served ----

// Serving changes keys too (BLMOVE), for which others may wait.
void Blocking::serve_ready() {
  if (serving_ || worker_.serves_busy()) return;  // the latter: the script is not over
  while (blocked_.has_ready()) {
    const std::string key = blocked_.take_ready();
    const Slot slot = key_slot(key);
    BlockedClients::Ticket last = 0;
    while (const auto ticket = blocked_.next(key, last)) {
      last = *ticket;
      const store::Entry* entry = worker_.keyspace().find_live({slot, key}, worker_.now(), store::Touch::kNo);
      // However many wait for it, the first who finds it gone is the last who looks.
      if (entry == nullptr && !blocked_.wanted_when_gone(key)) break;
      const BlockedCommand& command = *blocked_.find(*ticket);
      if (command.when_gone || (entry != nullptr && entry->type() == command.type)) serve(*ticket);
    }
  }
}

void Blocking::serve(BlockedClients::Ticket ticket) {
  const BlockedCommand& command = *blocked_.find(ticket);
  // Nothing is taken for a connection that is about to be forgotten.
  const bool ours = command.place.worker == worker_.index();
  const Connection* c = ours ? worker_.find_connection(command.place.client) : nullptr;
  if (ours && (c == nullptr || c->closing())) {
    blocked_.remove(ticket);
    return worker_.count_blocked();
  }
  const CommandSpec& spec = *command.spec;
  const std::vector<std::string_view> args(command.args.begin(), command.args.end());
  // Since it began to wait, its user's rules may have changed, too.
  std::string refusal = worker_.denial(command.caller, spec, args, acl::LogContext::kTopLevel);
  if (!refusal.empty()) refusal.insert(0, "NOPERM ");
  if (refusal.empty()) refusal = worker_.node_refusal(spec.flags);
  if (refusal.empty() && !worker_.routes().served.contains(command.slot)) {
    refusal = worker_.route_by_keys(command.slot, command.caller, spec, args);
  }
  if (!refusal.empty()) {
    worker_.stats().commands[spec.id].rejected.add();
    worker_.stats().errors.record(refusal.substr(0, refusal.find(' ')));
    return end_block(ticket, error_reply(refusal));
  }
  served_reply_.clear();
  serving_ = true;
  const bool answered = worker_.execute(spec, args, command.slot, command.caller, nullptr, served_reply_);
  serving_ = false;
  if (answered) end_block(ticket, served_reply_.view());
}

// ---- the end of waiting ----

void Blocking::end_block(BlockedClients::Ticket ticket, std::string_view reply, ReplyBatch::Kind kind) {
  const BlockedCommand command = blocked_.remove(ticket);
  worker_.count_blocked();
  ReplyBatch& replies = worker_.replies_to(command.place.worker);
  replies.bytes.append(reply);
  replies.headers.push_back({command.place.client, command.place.sequence, reply.size(), kind});
}

void Blocking::time_out() {
  const uint64_t now = nanos_now();
  while (const auto ticket = blocked_.due(now)) {
    const BlockedCommand& command = *blocked_.find(*ticket);
    worker_.stats().commands[command.spec->id].record(0);
    worker_.stats().commands_processed.add();
    end_block(*ticket, timeout_reply(command));
  }
}

bool Blocking::unblock(uint64_t client, bool with_error) {
  const auto ticket = blocked_.of_client(client);
  if (!ticket) return false;
  end_block(*ticket, with_error ? error_reply(kByRequest) : timeout_reply(*blocked_.find(*ticket)));
  worker_.wake();  // the reply waits for the next turn
  return true;
}

void Blocking::end_client(uint64_t client) {
  blocked_.end(client);
  worker_.count_blocked();
}

// The role of this node or the owner of a slot has changed.
void Blocking::recheck(bool was_primary) {
  const bool lost_role = was_primary && !worker_.routes().is_primary;
  for (const BlockedClients::Ticket ticket : blocked_.all()) {
    const BlockedCommand& command = *blocked_.find(ticket);
    const std::string error = lost_role ? std::string(kUnblockedByRole) : why_not_here(command);
    if (error.empty()) continue;
    worker_.stats().errors.record(error.substr(0, error.find(' ')));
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
  const cluster::View& view = *worker_.routes().view;
  const auto is_slot = [&](const auto& moving) { return moving.slot == command.slot; };
  const bool importing = std::any_of(view.slots->importing.begin(), view.slots->importing.end(), is_slot);
  if (view.cluster_ok && (importing || view.owner_of(command.slot) == &view.self())) return {};
  const routing::Query query{.slot = command.slot,
                             .writes = command.spec->has(commands::kWrite),
                             .readonly_connection = command.caller.readonly};
  const routing::Decision decision = routing::route(view, query);
  if (std::holds_alternative<routing::Serve>(decision)) return {};
  return routing::error_text(view, decision, {.tls = command.caller.tls, .ipv6 = command.caller.ipv6});
}

}  // namespace guccho::runtime
