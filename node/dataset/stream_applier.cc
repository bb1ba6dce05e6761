// Which worker applies a command, and which commands nobody can apply.
#include "node/dataset/stream_applier.h"

#include <algorithm>
#include <utility>

#include "node/commands/dialects.h"
#include "node/commands/log_notes.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/locks/commit_record.h"

namespace guccho::dataset {

namespace {

constexpr std::string_view kOnlyDatabase0 = "only database 0 is replicated from a primary that is not Guccho";
// From this size on, a command or a transaction is not copied into a batch.
constexpr size_t kLongCommand = size_t{4} << 20;

size_t bytes_of(std::span<const std::string_view> args) {
  size_t bytes = 0;
  for (const std::string_view arg : args) bytes += arg.size();
  return bytes;
}

}  // namespace

void StreamApplier::take(std::span<const std::string_view> args, uint64_t position) {
  Command command{.position = position, .spec = commands::resolve(args)};
  if (role_of(command.spec) == commands::Role::kMulti) {
    in_transaction_ = true;
    return;
  }
  if (role_of(command.spec) == commands::Role::kExec) {
    in_transaction_ = false;
    if (db_ == Database() || dealer_.feedback().source == Source::kFile) return apply_transaction();
    refuse(position, "SELECT", kOnlyDatabase0);
    return drop_transaction();
  }
  if (!in_transaction_) last_command_ = command.spec;
  if (!is_to_be_applied(command, args)) return;
  find_place(command, args);
  if (!in_transaction_ && bytes_of(args) >= kLongCommand) {
    apply_joint();
    return in_section([&] { apply_now(command, args); });
  }
  if (!in_transaction_) {
    const Batch& batch = add(command, args, !command.worker);
    // A script may take any time, and nobody is answered during a section.
    return joint_ && command.spec->group == "scripting" ? apply_joint() : pass_on_if_full(batch);
  }
  transaction_.push_back({command, args.size()});
  for (const std::string_view arg : args) {
    queued_bytes_.append(arg);
    queued_sizes_.push_back(arg.size());
  }
}

bool StreamApplier::refuse(uint64_t position, std::string_view command, std::string_view why) {
  dealer_.feedback().failed(position, command, why);
  return false;
}

void StreamApplier::select(uint64_t position, std::string_view number) {
  const auto wanted = static_cast<uint64_t>(commands::parse_integer(number).value_or(-1));
  if (wanted != 0 && !in_transaction_ && dealer_.feedback().source == Source::kPrimary) {
    refuse(position, "SELECT", kOnlyDatabase0);
  } else if (const Status s = select_database(db_, wanted, node_.database_count()); !s) {
    refuse(position, "SELECT", s.error().text);
  }
}

bool StreamApplier::is_to_be_applied(Command& command, std::span<const std::string_view> args) {
  const auto refuse = [&](std::string_view why) { return this->refuse(command.position, args[0], why); };
  const commands::CommandSpec* spec = command.spec;
  if (commands::is_cluster_order(args)) return false;
  if (spec == nullptr || spec->handler == nullptr) return refuse("the command is not known here");
  if (!commands::arity_fits(*spec, args.size())) return refuse("wrong number of arguments");
  if (spec->role == commands::Role::kSelect) {
    select(command.position, args[1]);
    return false;
  }
  if (spec->role == commands::Role::kReplconf) {
    acknowledgement_requested_ |= args.size() > 1 && commands::same_word(args[1], "getack");
    return false;
  }
  if (spec->role == commands::Role::kPing) {
    if (args.size() == 2) take_note(command.position, args[1]);
    return false;
  }
  // The others may need a connection. Redis 6 also replicates SCRIPT LOAD.
  const bool about_data = spec->where == commands::Where::kOwner || spec->group == "scripting" ||
                          spec->has(commands::kMayReplicate) ||
                          (spec->has(commands::kWrite) && !spec->has(commands::kSendsKeysAway));
  return about_data || refuse("no server replicates this command");
}

void StreamApplier::take_commit_record(uint64_t position, std::string_view record) {
  if (in_transaction_) {
    queued_records_.emplace_back(position, record);
  } else if (const Status s = node_.take_commit_record(record); !s) {
    refuse(position, "PING", s.error().text);
  }
}

// A mark vouches for the writes before it, so those are applied first.
void StreamApplier::take_note(uint64_t position, std::string_view text) {
  if (text.starts_with(locks::kCommitPrefix)) return take_commit_record(position, text);
  if (text.starts_with(kCheckpointsPing)) {
    queued_checkpoints_ += text.substr(kCheckpointsPing.size());
    if (!in_transaction_) apply_transaction();
    return;
  }
  if (text.starts_with(commands::kCatalogPing)) {
    queued_catalog_.emplace(position, text.substr(commands::kCatalogPing.size()));
    if (!in_transaction_) apply_transaction();
    return;
  }
  if (!text.starts_with(kIntakePing)) return node_.note_receipt(text);
  apply_joint();
  in_section([&] { node_.set_intake_mark(IntakeMark::read(text.substr(kIntakePing.size()))); });
}

void StreamApplier::find_place(Command& command, std::span<const std::string_view> args) {
  const commands::CommandSpec& spec = *command.spec;
  command.place.db = db_;
  if (!spec.one_key && (spec.keys.empty() || !commands::find_keys(spec, args, keys_) || keys_.empty())) return;
  command.key = spec.one_key ? 1 : keys_.front().index;
  command.place.slot = key_slot(args[command.key]);
  command.worker = node_.owner_of(command.place.slot);
  command.has_keys = true;
  if (spec.has(commands::kUsesLinkedKeys) && node_.worker_count() > 1) command.worker.reset();
  if (spec.one_key) return;
  for (const commands::KeyPosition& k : std::span(keys_).subspan(1)) {
    const Slot slot = key_slot(args[k.index]);
    if (slot == command.place.slot) continue;
    command.place.reach = commands::Reach::kKeys;
    if (command.worker != node_.owner_of(slot)) command.worker.reset();
  }
  if (!commands::has_patterns_beyond_slot(spec, args)) return;
  command.place.reach = commands::Reach::kAll;
  command.worker.reset();
}

Batch& StreamApplier::add(const Command& command, std::span<const std::string_view> args, bool is_joint) {
  if (is_joint && !joint_) joint_ = std::make_unique<Batch>(dealer_.feedback());
  Batch& batch = joint_ ? *joint_ : dealer_.batch_for(command.place.slot);
  batch.add_command(command.position, command.place, *command.spec, args, command.key);
  if (!joint_) return batch;
  if (command.worker) {
    batch.add_partition(*command.worker);
  } else if (!command.has_keys || command.place.reach == commands::Reach::kAll) {
    joint_needs_section_ = true;
  } else if (command.spec->has(commands::kUsesLinkedKeys)) {
    for (uint16_t worker = 0; worker < node_.worker_count(); ++worker) batch.add_partition(worker);
  } else if (commands::find_keys(*command.spec, args, keys_)) {
    for (const commands::KeyPosition& key : keys_) batch.add_partition(node_.owner_of(key_slot(args[key.index])));
  }
  return batch;
}

// A batch is applied at once, while the replica's clients wait.
void StreamApplier::pass_on_if_full(const Batch& batch) {
  constexpr size_t kMostCommands = 256;
  constexpr size_t kMostJoint = 1024;
  constexpr size_t kMostJointBytes = size_t{2} << 20;
  if (joint_) {
    if (batch.size() >= kMostJoint || batch.bytes() >= kMostJointBytes) apply_joint();
  } else if (batch.size() >= kMostCommands && dealer_.feedback().source == Source::kPrimary) {
    dealer_.deliver(read_offset_);
  }
}

void StreamApplier::clear_transaction() {
  constexpr size_t kKeptBytes = size_t{1} << 20;
  transaction_.clear();
  queued_sizes_.clear();
  queued_checkpoints_.clear();
  queued_catalog_.reset();
  queued_records_.clear();
  queued_bytes_.clear();
  if (queued_bytes_.capacity() <= kKeptBytes) return;
  queued_bytes_.shrink(kKeptBytes);
  transaction_.shrink_to_fit();
  queued_sizes_.shrink_to_fit();
}

void StreamApplier::drop_transaction() {
  in_transaction_ = false;
  db_ = Database();
  clear_transaction();
}

void StreamApplier::apply_transaction() {
  // No client reads while a file is loaded, so there the workers need not keep step.
  const bool watched = dealer_.feedback().source == Source::kPrimary;
  const bool is_joint = std::ranges::any_of(transaction_, [&](const Queued& q) {
    return !q.command.worker || (watched && q.command.worker != transaction_.front().command.worker);
  });
  const auto for_each_command = [this](const auto& visit) {
    const char* next = queued_bytes_.data();
    auto size = queued_sizes_.begin();
    for (const auto& [command, argc] : transaction_) {
      for (args_.clear(); args_.size() < argc; next += *size++) args_.emplace_back(next, *size);
      visit(command);
    }
  };
  Batch* batch = nullptr;
  // No snapshot may be cut between a transaction's writes and its checkpoints.
  if (queued_bytes_.size() >= kLongCommand || !queued_checkpoints_.empty() || queued_catalog_) {
    apply_joint();
    in_section([&] {
      for_each_command([&](const Command& command) { apply_now(command, args_); });
      node_.update_checkpoints(queued_checkpoints_);
      const Status loaded = queued_catalog_ ? node_.load_index_catalog(queued_catalog_->second) : Status();
      if (!loaded) refuse(queued_catalog_->first, "PING", loaded.error().text);
    });
  } else {
    for_each_command([&](const Command& command) { batch = &add(command, args_, is_joint); });
  }
  for (const auto& [position, record] : queued_records_) take_commit_record(position, record);
  clear_transaction();
  if (batch != nullptr) pass_on_if_full(*batch);
}

void StreamApplier::apply_joint() {
  if (!joint_) return;
  std::unique_ptr<Batch> batch = std::move(joint_);
  if (!std::exchange(joint_needs_section_, false)) return dealer_.apply_alone(std::move(batch), read_offset_);
  in_section([&] { batch->apply(node_.worker(0)); });
}

void StreamApplier::in_section(const std::function<void()>& work) {
  dealer_.deliver(read_offset_);
  dealer_.wait_until_applied();
  node_.run_exclusively([&] {
    work();
    // For what follows from it: keyspace events, clients that wait for the keys.
    for (uint16_t i = 0; i < node_.worker_count(); ++i) node_.worker(i).wake();
  });
}

void StreamApplier::apply_now(const Command& command, std::span<const std::string_view> args) {
  Worker& worker = node_.worker(node_.owner_of(command.place.slot));
  const std::string_view error = worker.apply(dealer_.feedback().source, *command.spec, args, command.place);
  if (!error.empty()) refuse(command.position, command.spec->full_name, error);
}

void StreamApplier::advance(int64_t bytes) {
  apply_joint();
  dealer_.deliver(std::exchange(read_offset_, read_offset_ + bytes));
}

void StreamApplier::settle() {
  apply_joint();
  dealer_.deliver(read_offset_);
  dealer_.wait_until_applied();
}

}  // namespace guccho::dataset
