// Making the workers, reaching their clients, and counting and removing the keys of all of them.
#include "node/runtime/worker/workers.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

// Breaks the watches in one database on the keys that `holder` has.
void break_watches(Worker& worker, Database watched, Database holder) {
  store::Keyspace* data = worker.databases().find(holder);
  if (data == nullptr) return;
  worker.partition().watches.touch_existing(
      [&](std::string_view key) { return data->find({key_slot(key), key}) != nullptr; }, watched);
}

}  // namespace

using commands::Deferred;

Workers::Workers(NodeState& node, uint16_t count) : node_(node), count_(count) {}

Workers::~Workers() = default;

void Workers::create(const std::function<std::unique_ptr<Forwarder>(Worker&)>& make_router) {
  for (uint16_t i = 0; i < count_; ++i) {
    Worker& worker = *workers_.emplace_back(std::make_unique<Worker>(node_, i, count_));
    worker.set_router(make_router(worker));
    worker.set_config(node_.config());
  }
  for (const auto& worker : workers_) worker->connect_parts();
}

void Workers::destroy() {
  node_.locks.with_state([](SharedLocks::State& state) { state.tentative.clear(); });
  workers_.clear();
}

void Workers::wake_all() {
  for (auto& w : workers_) w->wake();
}

void Workers::send_released_replies() {
  size_t connections_left = 16;  // more replies leave sooner if the workers send them side by side
  for (auto& w : workers_) w->send_released_replies(connections_left);
}

void Workers::post_to(uint16_t worker, std::function<void()> work) const {
  at(worker).post(std::move(work));
}

void Workers::post_to_client(uint16_t worker, uint64_t client, std::function<void(Connection&)> work) const {
  auto find = [&home = at(worker), client, work = std::move(work)] {
    if (Connection* c = home.find_connection(client)) work(*c);
  };
  at(worker).post(std::move(find), Mailbox::Order::kBesideScript);
}

void Workers::complete(Deferred reply_to, std::string resp_bytes, Errors errors) {
  post_to_client(reply_to.worker, reply_to.client_id, [errors, bytes = std::move(resp_bytes)](Connection& c) {
    if (c.closing()) return;
    if (errors == Errors::kCounted && bytes.starts_with('-'))
      c.home().stats().errors.record(std::string_view(bytes).substr(1));
    c.push_output(bytes);
    c.release();
  });
}

void Workers::end_wait_by_role(Deferred reply_to) {
  Worker& w = at(reply_to.worker);
  w.post([&w, id = reply_to.client_id] {
    Connection* c = w.find_connection(id);
    if (c == nullptr || c->closing()) return;
    w.stats().errors.record("UNBLOCKED");
    c->close_after_reply = true;
    c->push_output("-" + std::string(kUnblockedByRole) + "\r\n");
    c->release();
  });
}

Millis Workers::slowest_turn_age() const {
  const uint64_t now = nanos_now();
  uint64_t age = 0;
  for (const auto& w : workers_) age = std::max(age, now - std::min(now, w->last_turn_nanos()));
  return Millis(int64_t(age / 1'000'000));
}

// ---- counting ----

std::vector<store::Keyspace*> Workers::keyspaces() const {
  std::vector<store::Keyspace*> out;
  for (const auto& w : workers_) {
    for (const auto& keyspace : w->databases().all()) out.push_back(keyspace.get());
  }
  return out;
}

std::vector<store::Keyspace*> Workers::keyspaces(Database db) const {
  std::vector<store::Keyspace*> out;
  for (const auto& w : workers_) {
    if (store::Keyspace* keyspace = w->databases().find(db)) out.push_back(keyspace);
  }
  return out;
}

bool Workers::has_links_between_slots() const {
  return std::ranges::any_of(workers_,
                             [](const auto& w) { return w->databases().sum(&store::Keyspace::links_slots) != 0; });
}

uint64_t Workers::key_count() const {
  uint64_t sum = 0;
  for (const auto& w : workers_) sum += w->databases().sum(&store::Keyspace::keys);
  return sum;
}

uint64_t Workers::used_memory() const {
  uint64_t sum = size() * Worker::kBaseMemory;
  for (const auto& w : workers_) sum += w->databases().sum(&store::Keyspace::used_bytes);
  return sum;
}

uint64_t Workers::data_memory() const {
  const auto data = [](const store::Keyspace& k) {
    const size_t used = k.used_bytes();
    return used - std::min(used, k.bytes_kept_for_snapshot());
  };
  uint64_t sum = size() * Worker::kBaseMemory;
  for (const auto& w : workers_) {
    const size_t used = w->databases().sum(data);
    sum += used - std::min(used, w->searches().retired_bytes()) + w->searches().claimed_bytes();
  }
  return sum;
}

uint64_t Workers::claimed_memory() const {
  uint64_t sum = 0;
  for (const auto& w : workers_) sum += w->searches().claimed_bytes();
  return sum;
}

uint64_t Workers::keys_in_slot(Slot slot) const {
  return workers_[owner_of(slot)]->databases().sum([slot](const store::Keyspace& k) { return k.slot_keys(slot); });
}

uint64_t Workers::keys_in_slot(Slot slot, Database db) const {
  const store::Keyspace* keyspace = workers_[owner_of(slot)]->databases().find(db);
  return keyspace != nullptr ? keyspace->slot_keys(slot) : 0;
}

// The slots of a worker share its indexes' memory in proportion to their keys' bytes.
uint64_t Workers::bytes_in_slot(Slot slot) const {
  Worker& owner = at(owner_of(slot));
  const uint64_t bytes = owner.databases().sum([slot](const store::Keyspace& k) { return k.slot_bytes(slot); });
  const uint64_t of_indexes = owner.stats().search_bytes.value();
  const uint64_t used = owner.stats().store_bytes.value();
  if (of_indexes == 0 || used <= of_indexes) return bytes;
  const double share = std::min(1.0, static_cast<double>(bytes) / static_cast<double>(used - of_indexes));
  return bytes + static_cast<uint64_t>(share * static_cast<double>(of_indexes));
}

bool Workers::uses_other_databases() const {
  bool uses = false;
  for (const auto& w : workers_) {
    w->databases().for_each([&](Database db, const store::Keyspace& k) { uses |= db != Database() && k.keys() != 0; });
  }
  return uses;
}

SlotSet Workers::non_empty_slots() const {
  SlotSet slots;
  for (const store::Keyspace* keyspace : keyspaces()) {
    if (keyspace->keys() != 0) slots |= keyspace->non_empty_slots();
  }
  return slots;
}

// ---- changing many keys ----

store::Keyspace& Workers::keyspace_of(Slot slot, Database db) {
  return at(owner_of(slot)).databases()[db];
}

void Workers::swap_databases(Database a, Database b) {
  for (auto& w : workers_) w->databases().exchange(a, b);
}

void Workers::flush_all(const discard::Permit& /*permit*/) {
  all_keys_go();
  for (store::Keyspace* keyspace : keyspaces()) keyspace->flush_all();
}

void Workers::drop_keys(const SlotSet& slots, const discard::Permit& permit) {
  constexpr size_t kKeysPerRequest = 256;
  if (node_.locked_slots().intersects(slots)) node_.undo_all_tentative();
  slots.for_each([&](Slot slot) {
    Worker& w = at(owner_of(slot));
    w.databases().for_each([&](Database db, store::Keyspace& keyspace) {
      std::vector<std::string> keys;
      keyspace.for_each_in_slot(slot, [&](const store::Entry& e) {
        keys.emplace_back(e.key());
        if (keys.size() == kKeysPerRequest) w.announce_drop(db, std::exchange(keys, {}), permit);
      });
      if (!keys.empty()) w.announce_drop(db, keys, permit);
      keyspace.flush_slot(slot);
    });
  });
  for (auto& w : workers_) {
    w->append_log_batch();
    w->wake();  // who read the keys is told
  }
}

void Workers::all_keys_go() {
  for (auto& w : workers_) w->databases().for_each([&](Database db, store::Keyspace&) { break_watches(*w, db, db); });
  many_keys_change();
}

void Workers::databases_change(Database a, Database b) {
  for (auto& w : workers_) {
    for (const Database watched : {a, b}) {
      for (const Database holder : {a, b}) break_watches(*w, watched, holder);
    }
  }
  many_keys_change();
}

void Workers::many_keys_change() {
  node_.undo_all_tentative();
  node_.host.keys_removed();
  for (auto& w : workers_) {
    w->partition().blocked.touch_all();
    w->partition().needs_keeper.store(true);
    w->tracker().all_keys_changed();
    w->wake();
  }
}

}  // namespace guccho::runtime
