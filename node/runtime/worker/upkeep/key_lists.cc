// A greater `hz` does not make the search or the sampling more frequent.
#include "node/runtime/worker/upkeep/key_lists.h"

#include <chrono>
#include <ranges>
#include <span>
#include <utility>

namespace guccho::runtime {
namespace {

constexpr Millis kKeyListTick{90};
constexpr Millis kKeyListPeriod{1000};

}  // namespace

void KeyLists::step() {
  const Instant now = monotonic_now();
  if (now - ticked_at_ < kKeyListTick) return;
  ticked_at_ = now;
  hot_keys_.tracker(worker_.index()).tick();
  if (worker_.index() == 0) hot_keys_.continue_session(worker_.now());
  search_next_database();
  if (now - published_at_ >= kKeyListPeriod)
    publish(std::chrono::round<Millis>(now - std::exchange(published_at_, now)));
}

void KeyLists::search_next_database() {
  if (big_keys_.empty()) return;
  const auto next = big_keys_.upper_bound(searched_);
  auto& [database, big_keys] = next != big_keys_.end() ? *next : *big_keys_.begin();
  searched_ = database;
  if (store::Keyspace* keyspace = worker_.databases().find(Database{database}))
    big_keys.search(*keyspace, worker_.node().workers.size());
}

void KeyLists::publish(Millis elapsed) {
  hotkeys::Rankings lists = hot_keys_.tracker(worker_.index()).take_rates(elapsed);
  // Other workers run commands on this partition too.
  const hotkeys::Rankings of_node = hot_keys_.top(hotkeys::kMostListed);
  worker_.databases().for_each([&](Database database, store::Keyspace& keyspace) {
    if (keyspace.keys() == 0) return static_cast<void>(big_keys_.erase(database.value));
    hotkeys::BigKeys& big_keys = big_keys_[database.value];
    for (const hotkeys::Rankings* rankings : {&std::as_const(lists), &of_node}) {
      for (const hotkeys::RankedKey& key : std::span(*rankings).first(hotkeys::kMemoryBytes) | std::views::join) {
        if (key.database == database.value) big_keys.look_up(keyspace, key.name);
      }
    }
    big_keys.list(keyspace, database.value, lists[hotkeys::kMemoryBytes]);
  });
  hotkeys::rank(lists[hotkeys::kMemoryBytes], hotkeys::kMemoryBytes, hotkeys::kMostListed);
  hot_keys_.publish(worker_.index(), std::move(lists));
}

}  // namespace guccho::runtime
