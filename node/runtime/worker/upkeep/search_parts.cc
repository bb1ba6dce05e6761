// A worker's part of a query: when it may begin, when it must be repeated, and its steps.
#include <fmt/core.h>

#include "node/base/clock.h"
#include "node/base/growth.h"
#include "node/indexer/stored_keys.h"
#include "node/runtime/worker/upkeep/searches.h"

namespace guccho::runtime {
namespace {

using search::Progress;

constexpr uint64_t kQueryNanosPerTurn = 1'000'000;
constexpr size_t kQueryStepBudget = 50'000;  // 0.5 ms
constexpr size_t kMostPartialBytes = size_t{256} << 20;

// The asking node repeats the question after this error.
std::unexpected<Error> ask_again(std::string_view reason) {
  return fail(fmt::format("TRYAGAIN {}", reason));
}

}  // namespace

void Searches::add(std::shared_ptr<ShardQuery> query) {
  parts_.emplace_back().query = std::move(query);
  longest_sleep_ = Millis(0);
}

bool Searches::delays_purge_of(Slot slot) const {
  return is_behind_ ||
         std::ranges::any_of(parts_, [slot](const Part& part) { return part.query->order().slots.contains(slot); });
}

bool Searches::has_all_keys_of(Slot slot) const {
  const cluster::SlotTable::Moving* leaving = worker_.view().slots->migration_of(slot);
  return worker_.routes().owned.contains(slot) && (leaving == nullptr || leaving->whole);
}

void Searches::note_lost_keys(Slot slot) {
  for (Part& part : parts_) part.has_lost_keys |= part.index && part.query->order().slots.contains(slot);
}

void Searches::run_parts() {
  if (parts_.empty()) return;
  const uint64_t end = nanos_now() + kQueryNanosPerTurn;
  for (size_t left = parts_.size(); left != 0; --left) {
    if (nanos_now() >= end) return ask_for_turn(Progress::kMore);
    Part& part = parts_.front();
    const Result<Progress> progress = step(part);
    if (progress && *progress != Progress::kDone) {
      ask_for_turn(*progress);
      parts_.splice(parts_.end(), parts_, parts_.begin());
      continue;
    }
    finish(part, progress ? Result<std::string>(part.scan->take_partial()) : std::unexpected(progress.error()));
    parts_.pop_front();
  }
}

Result<Progress> Searches::step(Part& part) {
  const ShardQuery::Order& order = part.query->order();
  const bool is_unwanted =
      order.reply_to.worker == worker_.index() && uses_.connections.find(order.reply_to.client_id) == nullptr;
  if (is_unwanted || part.query->is_abandoned()) return ask_again("The query was abandoned");
  if (monotonic_now() >= order.deadline) return fail(std::string(indexer::kTimeIsUp));
  if (!worker_.routes().is_primary || part.has_lost_keys) return ask_again("The shard has lost keys during the query");
  if (!part.index) {
    if (Result<Progress> begun = begin(part); !begun || *begun != Progress::kDone) return begun;
  }
  const bool needs_all = order.question.topic != search::Topic::kFigures;
  if (needs_all && part.index->lacks_memory()) return fail(std::string(indexer::kNoRoomForIndex));
  if (part.index != indexes_.find(order.question.definition->name)) return ask_again("The index has changed");
  if (is_behind_ || waits_for_memory(part)) return Progress::kBlocked;
  if (needs_all && (part.index->is_building() || indexes_.has_notes_until(*part.index, part.last_note)))
    return Progress::kBlocked;
  return scan(part);
}

// When the results grow large together, only the largest goes on. Its end makes the most room.
bool Searches::waits_for_memory(const Part& part) const {
  const size_t allowance = reply_allowance() / node_.workers.size();
  if (bytes_of_parts_ <= allowance) return false;
  const size_t largest = std::ranges::max_element(parts_, {}, &Part::bytes)->bytes;
  return part.bytes < largest && bytes_of_parts_ - largest > allowance;
}

// From here on the worker has each write that was acknowledged before the query, even if a slot moves away later.
Result<Progress> Searches::begin(Part& part) {
  const ShardQuery::Order& order = part.query->order();
  if (!worker_.view().cluster_ok) return fail("CLUSTERDOWN The cluster is down");
  if (node_.slot_hold.holds(worker_.now(), false) || node_.routes.version() != worker_.routes_version())
    return Progress::kBlocked;
  for (const cluster::SlotTable::Moving& leaving : worker_.view().slots->migrating) {
    if (!leaving.whole) return ask_again(fmt::format("Slot {} moves key by key", leaving.slot.value));
    if (leaving.in_doubt || worker_.leaving().puts_off(leaving.slot)) return ask_again("The slots are changing");
  }
  if (order.slots != worker_.routes().owned) return ask_again("The slots are changing");
  if (order.catalog != catalog_) return ask_again("The index has changed");
  part.index = indexes_.find(order.question.definition->name);
  part.last_note = indexes_.last_note();
  return Progress::kDone;
}

Result<Progress> Searches::scan(Part& part) {
  const ShardQuery::Order& order = part.query->order();
  if (!part.scan) part.scan = indexer::make_scan(order.question, *part.index, has_room_for);
  SlotSet foreign = keyspace_->non_empty_slots();
  (foreign |= tentative_) -= order.slots;
  const std::vector<search::DocumentId> tentative = indexes_.noted_documents(*part.index);
  Result<Progress> progress =
      part.scan->step({.slots = foreign.empty() ? nullptr : &order.slots, .now = worker_.now(), .tentative = tentative},
                      kQueryStepBudget);
  const size_t bytes = part.scan->memory();
  if (bytes > part.bytes) note_growth(bytes - part.bytes);
  bytes_of_parts_ += bytes - std::exchange(part.bytes, bytes);
  part.memory.set(bytes);
  if (bytes < part.checked_bytes + indexer::kUncheckedResultBytes) return progress;
  part.checked_bytes = bytes;
  // The result is copied on its way to the socket.
  if (bytes > kMostPartialBytes || !has_room_for(2 * bytes * node_.workers.size()))
    return fail(std::string(indexer::kNoRoomForResult));
  return progress;
}

void Searches::finish(Part& part, Result<std::string> partial) {
  bytes_of_parts_ -= part.bytes;
  if (std::optional<std::string> reply = part.query->add(std::move(partial)))
    node_.workers.complete(part.query->order().reply_to, std::move(*reply), Workers::Errors::kUncounted);
}

}  // namespace guccho::runtime
