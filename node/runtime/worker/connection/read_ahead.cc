// Most of what a small command costs is waiting for memory: the slot's table, its bucket, its entry, and in a big hash,
// set or sorted set the element's bucket and item, or the last sample of a time series. So before the first command is
// executed, first all tables are asked for, then all buckets, and so on: their waits overlap. And before the first
// batch is executed, the batches of other connections are read. A needless prefetch (the first argument is no key)
// costs little and changes nothing. The keys of a partition that is busy are left out.
#include "node/runtime/worker/connection/read_ahead.h"

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <utility>

#include "node/base/prefetch.h"
#include "node/resp/batch.h"
#include "node/slots/slots.h"
#include "node/store/keyspace.h"
#include "node/store/structure.h"

namespace guccho::runtime {

namespace {

using Commands = std::span<Ahead::Command* const>;

void fetch_buckets(Commands commands) {
  for (const Ahead::Command* c : commands) c->data->prefetch_bucket(*c->key);
}

void fetch_entries(Commands commands) {
  for (Ahead::Command* c : commands) c->is_displaced = c->data->prefetch_entry(*c->key);
}

void fetch_elements(Commands commands) {
  // One in six is not in its home bucket, nearly all of these in the next one.
  bool has_elements = false;
  for (const Ahead::Command* c : commands) {
    if (c->is_displaced) c->data->prefetch_entry(*c->key, 1);
    has_elements |= !c->element.empty();
  }
  if (!has_elements) return;
  for (Ahead::Command* c : commands) c->structure = c->element.empty() ? nullptr : c->data->prefetch_structure(*c->key);
  for (Ahead::Command* c : commands) {
    c->elements = c->structure != nullptr ? c->structure->element_table() : nullptr;
    if (c->elements != nullptr) {
      prefetch(c->elements);
      c->element_hash = store::hash_bytes(c->element);
    } else if (c->structure != nullptr) {
      c->structure->prefetch_end();
    }
  }
  for (const Ahead::Command* c : commands) {
    if (c->elements != nullptr) c->elements->prefetch(c->element_hash);
  }
  for (const Ahead::Command* c : commands) {
    if (c->elements != nullptr) c->elements->prefetch_items(c->element_hash);
  }
}

constexpr std::array kStages = {fetch_buckets, fetch_entries, fetch_elements};

}  // namespace

void ReadAhead::expect(Ahead::Command& command, std::span<const std::string_view> args, Slot slot, Database db) {
  command.key.emplace(slot, args[1]);
  const Partition& partition = worker_.partition_of(slot);
  command.partition = partition.index;
  command.data = partition.databases.find(db);
  if (command.data == nullptr || command.spec == nullptr || command.spec->keys.empty()) return;
  partitions_ |= PartitionSet::of(partition.index);
  const int element = command.spec->element;
  const size_t at = element < 0 ? args.size() - static_cast<size_t>(-element) : static_cast<size_t>(element);
  command.element = element != 0 && at < args.size() ? args[at] : std::string_view();
  command.data->prefetch_table(*command.key);
  if (command.spec->has(commands::kWrite)) command.data->prefetch_counters(slot);
  expected_.push_back(&command);
}

// A command with many keys fetches them itself (commands/each_key.h).
void ReadAhead::expect_further_keys(const commands::CommandSpec& spec, std::span<const std::string_view> args, Database db) {
  constexpr ptrdiff_t kMostArguments = 6;
  if (spec.first_key < 1 || spec.key_step < 1 || std::ssize(args) > kMostArguments) return;
  const ptrdiff_t last = spec.last_key < 0 ? std::ssize(args) + spec.last_key : spec.last_key;
  for (ptrdiff_t at = spec.first_key; at <= last && at < std::ssize(args); at += spec.key_step) {
    if (at == 1 || further_count_ == further_.size()) continue;
    Ahead::Command& further = further_[further_count_++];
    further.spec = &spec;
    const auto from_key = args.subspan(static_cast<size_t>(at) - 1, 2);
    expect(further, from_key, key_slot(from_key[1]), db);
  }
}

void ReadAhead::expect(Ahead& ahead, Database db) {
  std::string_view name;
  const commands::CommandSpec* named = nullptr;
  for (size_t i = 0; i < ahead.commands.size(); ++i) {
    const auto args = ahead.commands.args(i);
    Ahead::Command& command = ahead.known[i];
    // A pipeline is often of one command.
    if (named == nullptr || !store::same_bytes(name, args[0])) {
      named = commands::resolve(args);
      name = args[0];
    }
    command.spec = named;
    if (named != nullptr && (named->parent != nullptr || !named->subcommands.empty())) named = nullptr;
    command.key.reset();
    if (args.size() >= 2) expect(command, args, key_slot(args[1]), db);
    if (command.spec != nullptr && !command.spec->one_key) expect_further_keys(*command.spec, args, db);
  }
}

void ReadAhead::fetch_expected() {
  HeldPartitions& held = worker_.held();
  const PartitionSet partitions = std::exchange(partitions_, {});
  if (expected_.size() > 1 && held.is_saturated()) {
    fetch_briefly();
  } else if (expected_.size() > 1 && !worker_.only_answers()) {
    if (!held.has(partitions) && !held.try_add(partitions)) {
      partitions.for_each_lock([&held](uint16_t lock) { held.try_add(PartitionSet::of(lock)); });
      std::erase_if(expected_, [&held](const Ahead::Command* c) { return !held.has(PartitionSet::of(c->partition)); });
    }
    for (const auto stage : kStages) stage(expected_);
  }
  expected_.clear();
  further_count_ = 0;
}

// Each stage holds one partition at a time, so no other worker waits while the memory arrives.
void ReadAhead::fetch_briefly() {
  HeldPartitions& held = worker_.held();
  const auto same_partition = [](const Ahead::Command* a, const Ahead::Command* b) {
    return a->partition == b->partition;
  };
  std::ranges::sort(expected_, {}, &Ahead::Command::partition);
  for (const auto stage : kStages) {
    for (const auto group : expected_ | std::views::chunk_by(same_partition)) {
      const PartitionSet added = PartitionSet::of(group.front()->partition) - held.usable();
      if (!held.try_add(added, HeldPartitions::Length::kBrief)) continue;
      stage(group);
      held.release(added);
    }
  }
}

void ReadAhead::prefetch(Ahead& ahead, Database db) {
  expect(ahead, db);
  fetch_expected();
}

bool ReadAhead::gather(Connection& connection) {
  if (!gathering_) return false;
  if (gathered_count_ == gathered_.size()) {
    run_gathered();
    gathering_ = true;
  }
  Gathered& g = gathered_[gathered_count_];
  if (!connection.requests.look_ahead(g.ahead)) return false;
  g.connection = &connection;
  expect(g.ahead, connection.db);
  ++gathered_count_;
  return true;
}

// While they run, connections may end, be held or be read anew: process() sees to that.
void ReadAhead::run_gathered() {
  gathering_ = false;
  fetch_expected();
  run_rest_of_gathered();
  gathered_run_ = gathered_count_ = 0;
}

// Also within the turn of a script that takes long, whether it came with one of these or had to run while they were
// gathered.
void ReadAhead::run_rest_of_gathered() {
  while (gathered_run_ < gathered_count_) gathered_[gathered_run_++].connection->requests.process();
}

}  // namespace guccho::runtime
