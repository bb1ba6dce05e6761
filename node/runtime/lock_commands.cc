// The questions of routers and administrators about locks, and about the settings that routers share.
#include <array>
#include <utility>

#include "node/base/clock.h"
#include "node/commands/context.h"
#include "node/runtime/replica_commands.h"
#include "node/runtime/state/setting_rules.h"
#include "node/runtime/worker/node_state.h"

namespace guccho::runtime {

void ReplicaCommands::reopen_slot(uint64_t client, Slot slot) {
  state_.locks.with([&](locks::LockTable& table) { table.reopen(client, slot); });
}

bool ReplicaCommands::uses_lock(uint64_t lock) {
  return state_.locks.is_used(lock);
}

std::vector<uint64_t> ReplicaCommands::used_locks() {
  return state_.locks.all_used();
}

std::optional<Slot> ReplicaCommands::next_slot_with_open_writes(Slot after) {
  if (state_.locks.is_idle()) return std::nullopt;
  return state_.locks.with([after](const locks::LockTable& table) { return table.next_with_open_writes(after); });
}

std::optional<Micros> ReplicaCommands::age_of_last_commit() {
  return state_.locks.commit_times.age_of_all(monotonic_now());
}

std::vector<std::string> ReplicaCommands::shared_settings() {
  std::vector<std::string> words;
  state_.shared_settings.read([&](const settings::Table& table) {
    table.for_each_after(0, [&](settings::Sequence /*sequence*/, const settings::Setting& setting) {
      append_words(words, setting);
      return true;
    });
  });
  return words;
}

void ReplicaCommands::note_shared_settings(std::span<const std::string_view> words) {
  state_.shared_settings.change([&](settings::Table& table) { merge_words(table, words); });
}

void ReplicaCommands::list_doubtful_transactions(commands::Context& context) {
  constexpr std::array<std::string_view, 4> kStates = {"", "asking", "unreachable", "unknown"};
  std::vector<locks::Lock> doubtful;
  state_.locks.with([&](const locks::LockTable& table) {
    for (const auto& [id, lock] : table.locks()) {
      if (context.is_primary && lock.prepared && lock.prepared->doubt != locks::Prepared::Doubt::kNone)
        doubtful.push_back(lock);
    }
  });
  resp::ReplyWriter& reply = context.reply;
  reply.array(doubtful.size());
  for (const locks::Lock& lock : doubtful) {
    reply.map(5);
    reply.bulk("id");
    reply.bulk(std::to_string(lock.prepared->decider.lock));
    reply.bulk("state");
    reply.bulk(kStates[std::to_underlying(lock.prepared->doubt)]);
    reply.bulk("deciding-shard");
    reply.bulk(lock.prepared->decider.shard.view());
    reply.bulk("age-ms");
    reply.integer(std::chrono::floor<Millis>(monotonic_now() - lock.since).count());
    reply.bulk("slots");
    reply.array(lock.slots.size());
    for (const Slot slot : lock.slots) reply.integer(slot.value);
  }
}

bool ReplicaCommands::decide_transaction(uint64_t id, bool commits) {
  return state_.locks.with([&](locks::LockTable& table) {
    bool found = false;
    for (const auto& [own_id, lock] : table.locks()) {
      if (!lock.prepared || lock.prepared->decider.lock != id ||
          lock.prepared->doubt < locks::Prepared::Doubt::kOverdue || lock.prepared->order)
        continue;
      table.find(own_id)->prepared->order = commits ? locks::Decision::kCommitted : locks::Decision::kAborted;
      found = true;
    }
    return found;
  });
}

}  // namespace guccho::runtime
