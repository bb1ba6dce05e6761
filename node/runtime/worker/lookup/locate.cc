// Finding the target of a command, and checking it again later.
#include "node/runtime/worker/lookup/locate.h"

#include <algorithm>

#include "node/commands/scripts/scripting.h"
#include "node/runtime/worker/core/exec_plan.h"

namespace guccho::runtime {

namespace {

// As "{prefix}name" does, and JSON does not.
bool begins_with_hash_tag(std::string_view word) {
  const size_t end = word.starts_with('{') ? word.find_first_of("}\"") : 0;
  return end > 1 && end < word.size() && word[end] == '}';
}

// Most nodes have no links between slots, and there a RENAME must not wait for other partitions.
bool may_follow_links(WorkerState& worker, const commands::CommandSpec& spec) {
  const Workers& workers = worker.node().workers;
  return spec.has(commands::kUsesLinkedKeys) && workers.size() > 1 && allows_links_between_slots(worker.routes()) &&
         (!spec.renames() || workers.has_links_between_slots());
}

}  // namespace

Target Locator::find_import_target(const commands::CommandSpec& spec, std::span<const std::string_view> args) {
  if (!spec.has(commands::kWrite) || !commands::find_keys(spec, args, key_scratch_) || key_scratch_.empty()) {
    return {.refusal = Refusal::other("ERR This connection only writes the keys of slots that arrive")};
  }
  const Slot slot = key_slot(args[key_scratch_.front().index]);
  const auto is_in_slot = [&](const commands::KeyPosition& key) { return key_slot(args[key.index]) == slot; };
  if (worker_.routes().arriving.contains(slot) && std::ranges::all_of(key_scratch_, is_in_slot)) return {.slot = slot};
  return {.refusal = Refusal::other("ERR The key's slot is not arriving at this node")};
}

Target Locator::find_target(const commands::Caller& caller, const commands::CommandSpec& spec,
                            std::span<const std::string_view> args, std::optional<Slot> first_slot) {
  if (spec.keys.empty()) return {};
  if (caller.importing) return find_import_target(spec, args);
  const bool needs_one_key = spec.one_key && !spec.has(commands::kUsesLinkedKeys);
  if (needs_one_key && first_slot && worker_.routes().served.contains(*first_slot)) return {.slot = first_slot};
  KeySurvey survey(worker_.routes(), node_.workers.size(), caller);
  survey.add_command(spec, args, key_scratch_);
  if (may_follow_links(worker_, spec)) survey.add_all_partitions();
  // The router splits it, so nobody would read the error.
  if (caller.router && !caller.in_exec && spec.scope == commands::Scope::kEachKey && survey.spans_primaries()) {
    return {.slot = key_slot(args[1]),
            .reach = commands::Reach::kKeys,
            .nowhere_whole = true,
            .refusal = Refusal::other("CROSSSLOT")};
  }
  if (caller.router && commands::is_script_call(spec)) {
    survey.add_any_slot();
    // Some frameworks declare no keys and pass them as arguments.
    const auto passed = args.subspan(args[2] == "0" && !worker_.routes().has_one_primary ? 3 : args.size());
    if (const auto key = std::ranges::find_if(passed, begins_with_hash_tag); key != passed.end()) survey.add_key(*key);
  }
  return survey.target(!survey.is_all_served() &&
                       (uses_.script_inspector.effective_flags(spec, args) & commands::kWrite) != 0);
}

Target Locator::find_target(const commands::Caller& caller, std::span<const commands::QueuedCommand> queue,
                            std::span<const commands::WatchedKey> watched) {
  using commands::Scope;
  KeySurvey survey(worker_.routes(), node_.workers.size(), caller);
  bool writes = false;
  for (const commands::QueuedCommand& q : queue) {
    const std::span<const std::string_view> args = q.args;
    survey.add_command(*q.spec, args, key_scratch_);
    if (may_follow_links(worker_, *q.spec)) survey.add_all_partitions();
    writes |= (uses_.script_inspector.effective_flags(*q.spec, args) & commands::kWrite) != 0;
    if (!caller.any_keys) continue;
    if (q.spec->scope == Scope::kAllShards || q.spec->scope == Scope::kOnePrimary)
      survey.add_all_slots(may_span_all_keys(*q.spec, worker_.routes()));
    if (q.spec->scope == Scope::kAnyShard || commands::is_script_call(*q.spec)) survey.add_any_slot();
  }
  if (caller.any_keys) {
    for (const commands::WatchedKey& key : watched) survey.add_watched(key.name);
  }
  return survey.target(writes);
}

PartitionSet Locator::partitions_of(const commands::CommandSpec& spec, const Target& target) const {
  if (spec.where == commands::Where::kExclusive) return worker_.held().all();
  if (spec.where == commands::Where::kHome && spec.role != commands::Role::kWatch) return {};
  if (!target.partitions.empty() || commands::is_script_call(spec)) return target.partitions;
  return PartitionSet::of(worker_.partition_index(target.slot.value_or(Slot())));
}

// The keys are of one slot.
Refusal Locator::route_in_slot(const commands::Caller& caller, std::span<const std::string_view> keys, uint32_t flags) {
  const Slot slot = key_slot(keys.front());
  Partition& owner = worker_.partition_of(slot);
  // A script may have waited for the partition, whose last holder knew newer routes.
  const auto newer = owner.routes_version > worker_.routes_version() ? node_.routes.current().first : nullptr;
  const RouteTable& routes = newer ? *newer : worker_.routes();
  if (routes.served.contains(slot)) return {};
  const cluster::SlotTable::Moving* moving = routes.view->slots->migration_of(slot);
  if (owner.leaving.puts_off(slot) || (moving != nullptr && moving->in_doubt)) {
    return Refusal::other(migration::kLeavingError);
  }
  routing::Query query{.slot = slot,
                       .writes = (flags & commands::kWrite) != 0,
                       .asking = caller.asking || (flags & commands::kAsking) != 0,
                       .readonly_connection = caller.readonly};
  for (const std::string_view key : keys) {
    const bool here = owner.databases[caller.db].find_live({slot, key}, worker_.now(), store::Touch::kNo) != nullptr;
    ++(here ? query.keys_present : query.keys_missing);
    query.multiple_keys |= key != keys.front();
    if (owner.leaving.holds_back(key, here, has_effect(flags))) return Refusal::other(migration::kLeavingError);
  }
  const routing::Decision decision = routing::route(*routes.view, query);
  if (std::holds_alternative<routing::Ask>(decision)) worker_.stats().redirects_ask.add();
  return Refusal::of(*routes.view, decision, routing::client_of(caller));
}

Refusal Locator::route_keys(const commands::Caller& caller, std::span<const std::string_view> keys, uint32_t flags) {
  if (keys.empty()) return {};
  if (caller.reach == commands::Reach::kSlot) return route_in_slot(caller, keys, flags);
  for (const std::string_view& key : keys) {
    Refusal refusal = route_in_slot(caller, {&key, 1}, flags);
    // ASK tells a coordinator that the slot moves key by key, and cannot be locked.
    if (caller.lock != 0 && refusal.text.starts_with("ASK ")) return refusal;
    if (refusal) return Refusal::of(*worker_.routes().view, routing::TryAgain{}, {});
  }
  return {};
}

void Locator::collect_keys(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                           std::vector<std::string_view>& keys) {
  if (spec.keys.empty() || !commands::find_keys(spec, args, key_scratch_)) return;
  for (const commands::KeyPosition& k : key_scratch_) keys.push_back(args[k.index]);
}

Refusal Locator::route_by_keys(const commands::Caller& caller, const commands::CommandSpec& spec,
                               std::span<const std::string_view> args) {
  std::vector<std::string_view> keys;
  collect_keys(spec, args, keys);
  return route_keys(caller, keys, uses_.script_inspector.effective_flags(spec, args));
}

Refusal Locator::recheck_route(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                               const commands::Caller& caller) {
  if (spec.keys.empty())
    return !worker_.routes().is_primary && spec.has(commands::kWrite) ? Refusal::other(kReadonlyError) : Refusal();
  const Target target = find_target(caller, spec, args);
  return target.route_at_owner ? route_by_keys(caller, spec, args) : target.refusal;
}

Refusal Locator::recheck_route(const ExecJob& job, const commands::Caller& caller) {
  const Target target = find_target(caller, job.queue, {});
  if (target.refusal) return target.refusal;
  std::vector<std::string_view> keys;
  uint32_t flags = job.effect ? uint32_t{commands::kMayReplicate} : 0;
  for (const commands::QueuedCommand& q : job.queue) {
    collect_keys(*q.spec, q.args, keys);
    flags |= q.spec->flags & commands::kWrite;
  }
  if (target.route_at_owner) return route_keys(caller, keys, flags);
  if (target.slot || (flags & commands::kWrite) == 0 || worker_.routes().is_primary) return {};
  return Refusal::other(exec_abort(kReadonlyError));
}

}  // namespace guccho::runtime
