// Which worker applies a command, and which commands nobody can apply.
#include "node/dataset/stream_applier.h"

#include <algorithm>
#include <utility>

#include "node/commands/text.h"

namespace guccho::dataset {

void StreamApplier::take(std::span<const std::string_view> args, uint64_t position) {
  if (commands::same_word(args[0], "multi")) {
    in_transaction_ = true;
    return;
  }
  if (commands::same_word(args[0], "exec")) {
    in_transaction_ = false;
    return apply_transaction();
  }
  Command command{.position = position, .spec = commands::resolve(args)};
  if (!in_transaction_) last_command_ = command.spec;
  if (!is_to_be_applied(command, args)) return;
  if (command.slot && !in_transaction_) {
    Batch& batch = dealer_.batch_for(*command.slot);
    batch.add_command(position, *command.slot, *command.spec, args, command.key);
    // A worker applies a batch in one turn, while the replica's clients wait.
    constexpr size_t kMostCommands = 256;
    if (batch.size() >= kMostCommands && dealer_.feedback().source == Source::kPrimary) dealer_.deliver(read_offset_);
    return;
  }
  transaction_.push_back({command, {args.begin(), args.end()}});
  if (!in_transaction_) apply_transaction();
}

// Also finds the slot.
bool StreamApplier::is_to_be_applied(Command& command, std::span<const std::string_view> args) {
  const auto refuse = [&](std::string_view why) {
    dealer_.feedback().failed(command.position, args[0], why);
    return false;
  };
  const commands::CommandSpec* spec = command.spec;
  if (spec == nullptr || spec->handler == nullptr) return refuse("the command is not known here");
  if (!commands::arity_fits(*spec, args.size())) return refuse("wrong number of arguments");
  if (spec->name == "select") return args[1] != "0" && refuse("there is only database 0 here");
  if (spec->name == "replconf") {
    acknowledgement_requested_ |= args.size() > 1 && commands::same_word(args[1], "getack");
    return false;
  }
  if (spec->name == "ping") return false;
  // The others may need a connection. Redis 6 also replicates SCRIPT LOAD.
  const bool about_data = spec->where == commands::Where::kOwner || spec->group == "scripting" ||
                          spec->has(commands::kMayReplicate) ||
                          (spec->has(commands::kWrite) && spec->name != "migrate");
  if (!about_data) return refuse("no server replicates this command");

  if (spec->one_key) {
    command.key = 1;
    command.slot = key_slot(args[1]);
    return true;
  }
  if (spec->keys.empty() || !commands::find_keys(*spec, args, keys_) || keys_.empty()) return true;
  command.key = keys_.front().index;
  command.slot = key_slot(args[command.key]);
  const auto in_slot = [&](const commands::KeyPosition& k) { return key_slot(args[k.index]) == command.slot; };
  return std::all_of(keys_.begin() + 1, keys_.end(), in_slot) ||
         refuse("its keys are in several slots (run BGREWRITEAOF first on the server that wrote it)");
}

void StreamApplier::drop_transaction() {
  in_transaction_ = false;
  transaction_.clear();
}

void StreamApplier::apply_transaction() {
  const std::vector<Queued> queue = std::exchange(transaction_, {});
  // No client reads while a file is loaded, so there the workers need not keep step.
  const bool watched = dealer_.feedback().source == Source::kPrimary;
  const bool can_be_dealt = std::ranges::all_of(queue, [&](const Queued& q) {
    return q.command.slot &&
           (!watched || node_.owner_of(*q.command.slot) == node_.owner_of(*queue.front().command.slot));
  });
  if (!can_be_dealt) return apply_everywhere(queue);
  for (const auto& [command, words] : queue) {
    const std::vector<std::string_view> args(words.begin(), words.end());
    dealer_.batch_for(*command.slot).add_command(command.position, *command.slot, *command.spec, args, command.key);
  }
}

void StreamApplier::apply_everywhere(std::span<const Queued> queue) {
  settle();
  const Feedback& feedback = dealer_.feedback();
  node_.run_exclusively([&] {
    for (const auto& [command, words] : queue) {
      const std::vector<std::string_view> args(words.begin(), words.end());
      const Slot slot = command.slot.value_or(Slot());
      Worker& owner = node_.worker(node_.owner_of(slot));
      const std::string_view error = owner.apply(feedback.source, *command.spec, args, slot);
      if (!error.empty()) feedback.failed(command.position, command.spec->full_name, error);
      owner.wake();  // for what follows from it: keyspace events, clients that wait for the key
    }
  });
}

void StreamApplier::advance(int64_t bytes) {
  dealer_.deliver(std::exchange(read_offset_, read_offset_ + bytes));
}

void StreamApplier::settle() {
  dealer_.deliver(read_offset_);
  dealer_.wait_until_applied();
}

}  // namespace guccho::dataset
