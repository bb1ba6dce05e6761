// Most of what a small command costs is waiting for memory: the slot's table, its bucket, its entry, and in a big hash,
// set or sorted set the element's bucket and item. So before the first command is executed, first all tables are asked
// for, then all buckets, and so on: their waits overlap. And before the first batch is executed, the batches of other
// connections are read. What is fetched for nothing (the first argument is no key, its slot is another worker's) costs
// little and changes nothing.
#include "node/runtime/worker/connection/read_ahead.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "node/base/prefetch.h"
#include "node/resp/batch.h"
#include "node/slots/slots.h"
#include "node/store/keyspace.h"

namespace guccho::runtime {

void ReadAhead::expect(Ahead::Command& command, std::span<const std::string_view> args, Slot slot, Database db) {
  command.key.emplace(slot, args[1]);
  command.here = slot.value % workers_ == worker_;
  command.data = databases_.find(db);
  if (!command.here || command.data == nullptr) return;
  const int element = command.spec == nullptr ? 0 : command.spec->element;
  const size_t at = element < 0 ? args.size() - static_cast<size_t>(-element) : static_cast<size_t>(element);
  command.element = element != 0 && at < args.size() ? args[at] : std::string_view();
  command.data->prefetch_table(*command.key);
  expected_.push_back(&command);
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
    command.here = false;
    if (args.size() >= 2) expect(command, args, key_slot(args[1]), db);
  }
}

void ReadAhead::fetch_expected() {
  if (expected_.size() > 1) {
    for (const Ahead::Command* c : expected_) c->data->prefetch_bucket(*c->key);
    displaced_.clear();
    for (Ahead::Command* c : expected_) {
      if (c->data->prefetch_entry(*c->key)) displaced_.push_back(c);
    }
    // One in six is not in its home bucket, nearly all of these in the next one.
    for (const Ahead::Command* c : displaced_) c->data->prefetch_entry(*c->key, 1);
    // Only those that are about an element stay.
    std::erase_if(expected_, [this](Ahead::Command* c) {
      c->elements = c->element.empty() ? nullptr : c->data->element_table(*c->key);
      if (c->elements == nullptr) return true;
      guccho::prefetch(c->elements);
      c->element_hash = store::hash_bytes(c->element);
      return false;
    });
    for (const Ahead::Command* c : expected_) c->elements->prefetch(c->element_hash);
    for (const Ahead::Command* c : expected_) c->elements->prefetch_items(c->element_hash);
  }
  expected_.clear();
}

void ReadAhead::prefetch(Ahead& ahead, Database db) {
  expect(ahead, db);
  fetch_expected();
}

void ReadAhead::prefetch(ArgumentReader& reader, std::span<const Task> tasks) {
  std::array<Ahead::Command, resp::CommandBatch::kMaxCommands> commands;
  const size_t count = std::min(tasks.size(), commands.size());
  for (size_t i = 0; i < count; ++i) {
    const auto args = reader.next(tasks[i]);
    commands[i].spec = tasks[i].spec;
    if (args.size() >= 2) expect(commands[i], args, tasks[i].slot, tasks[i].caller.db);
  }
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
