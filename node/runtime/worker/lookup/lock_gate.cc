// The slots that a command needs, and whether they are locked.
#include "node/runtime/worker/lookup/lock_gate.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/commands/keys/listing.h"
#include "node/commands/scripts/scripting.h"
#include "node/commands/text.h"
#include "node/runtime/worker/core/exec_plan.h"

namespace guccho::runtime {
namespace {

using RequestKind = locks::Request::Kind;

bool needs_all_slots(const commands::CommandSpec& spec, std::span<const std::string_view> args) {
  return spec.needs_all_slots != nullptr ? spec.needs_all_slots(args) : commands::has_patterns_beyond_slot(spec, args);
}

bool only_adds_or_reads(const commands::CommandSpec& spec) {
  return spec.plain && (spec.wakes_clients || spec.has(commands::kReadonly));
}

void sort_slots(locks::Request& request) {
  std::ranges::sort(request.slots);
  const auto repeated = std::ranges::unique(request.slots);
  request.slots.erase(repeated.begin(), repeated.end());
}

}  // namespace

void LockGate::add_command(locks::Request& request, const commands::Caller& caller, const commands::CommandSpec& spec,
                           std::span<const std::string_view> args) {
  request.all |= needs_all_slots(spec, args) || uses_.script_inspector.may_use_undeclared_keys(caller, spec, args);
  if (const std::optional<commands::Listing> listing = commands::listing_of(caller, spec, args)) {
    if (listing->slot) return request.slots.push_back(*listing->slot);
    // A router gives it a connection of its own.
    request.kind = RequestKind::kCommand;
    request.surveys = true;
  }
  if (spec.keys.empty() || spec.where != commands::Where::kOwner || !commands::find_keys(spec, args, key_scratch_)) {
    return;
  }
  for (const commands::KeyPosition& key : key_scratch_) request.slots.push_back(key_slot(args[key.index]));
}

// A router gives a blocking command, and a transaction with a watch, a connection of its own.
locks::Request LockGate::request_of(const commands::Caller& caller, const commands::CommandSpec& spec,
                                    std::span<const std::string_view> args) {
  const bool watches = spec.role == commands::Role::kWatch;
  const bool shares = caller.of_router && !spec.has(commands::kBlocking) && !watches;
  locks::Request request{.kind = shares ? RequestKind::kSharedLink : RequestKind::kCommand,
                         .waiter = {caller.client_id, worker_.index()},
                         .origin = caller.origin(),
                         .takes = !caller.peeks && !watches && !only_adds_or_reads(spec),
                         .only_reads = watches || (spec.has(commands::kReadonly) && !has_effect(spec.flags))};
  if (!caller.importing) add_command(request, caller, spec, args);
  sort_slots(request);
  return request;
}

locks::Request LockGate::request_of(const commands::Caller& caller, std::span<const commands::QueuedCommand> queue,
                                    std::span<const commands::WatchedKey> watched, const commands::Part& part) {
  locks::Request request{.waiter = {caller.client_id, worker_.index()}, .origin = caller.origin()};
  if (part && !part.takes_lock()) return request;
  if (caller.of_router && watched.empty()) request.kind = RequestKind::kSharedLink;
  if (part) request.kind = part.tries_lock() ? RequestKind::kTryLock : RequestKind::kLock;
  request.first = part.step == commands::Part::Step::kFirstLock;
  request.all = part.takes_primary_lock();
  request.lock = part.lock;
  for (const commands::QueuedCommand& q : queue) add_command(request, caller, *q.spec, q.args);
  for (const commands::WatchedKey& key : watched) request.slots.push_back(key_slot(key.name));
  sort_slots(request);
  return request;
}

locks::Verdict LockGate::admit(const locks::Request& request) {
  const bool is_lock = request.kind == RequestKind::kLock || request.kind == RequestKind::kTryLock;
  const auto is_marked = [this](Slot slot) { return node_.locks.is_marked(slot); };
  const bool asks = is_lock || request.all || request.surveys || std::ranges::any_of(request.slots, is_marked);
  if (!asks || !worker_.routes().is_primary) return locks::Verdict::kGo;
  return node_.locks.with([&](locks::LockTable& table) { return table.admit(request, monotonic_now()); });
}

Refusal LockGate::refusal_of(const locks::Request& request) {
  const bool names_slot = request.kind != RequestKind::kTryLock && !request.slots.empty();
  std::string text = names_slot ? std::string(commands::kSlotLocked) + std::to_string(request.slots.front().value)
                                : std::string(commands::kLockBusy);
  node_.locks.with([&](const locks::LockTable& table) {
    const locks::Lock* lock = table.doubtful_holder(request);
    if (lock == nullptr) return;
    const bool is_lost = lock->prepared->doubt == locks::Prepared::Doubt::kUnknown;
    text += fmt::format("{}shard {} decides it, and {}", commands::kInDoubt, lock->prepared->decider.shard.view(),
                        is_lost ? "has lost its data; see CLUSTER TRANSACTIONS" : "has not answered");
  });
  return {Refusal::Kind::kLocked, text};
}

// A pause and a move wait for locks. So a lock must not wait for them while its transaction has others.
std::string_view LockGate::obstacle_to_lock(std::span<const Slot> slots, bool writes) const {
  if (node_.pauses.holds(worker_.now(), writes) || worker_.cannot_probe()) return commands::kLockPaused;
  const bool holds = node_.slot_hold.holds(worker_.now(), writes);
  const auto is_moving = [&](Slot slot) {
    if (holds && node_.slot_hold.contains(slot)) return true;
    if (worker_.routes().served.contains(slot)) return false;
    const cluster::SlotTable::Moving* moving = worker_.view().slots->migration_of(slot);
    return moving == nullptr || !moving->whole;
  };
  return std::ranges::any_of(slots, is_moving) ? commands::kSlotMoving : "";
}

bool LockGate::is_locked_against(const commands::Caller& caller, const commands::CommandSpec& spec,
                                 std::span<const std::string_view> args) {
  if (node_.locks.is_idle() || !worker_.routes().is_primary) return false;
  const locks::Request request = request_of(caller, spec, args);
  if (node_.locks.primary_lock() != 0 && !request.only_reads) return true;
  return node_.locks.with([&](const locks::LockTable& table) {
    if (request.surveys && table.has_open_writes()) return true;
    return std::ranges::any_of(request.slots,
                               [&](Slot s) { return table.holder_of(s) != 0 && table.holder_of(s) != caller.lock; });
  });
}

void LockGate::step() {
  const Instant now = monotonic_now();
  if (now < next_tick_) return;
  next_tick_ = now + kTick;
  node_.locks.with([now](locks::LockTable& table) { table.tick(now); });
}

}  // namespace guccho::runtime
