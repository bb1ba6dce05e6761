// A worker's part of a query: when it may begin, when it must be repeated, and its steps.
#include <fmt/core.h>

#include "node/base/clock.h"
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
  arrived_.emplace_back().query = std::move(query);
  has_work_ = true;
  longest_sleep_ = Millis(0);
}

void Searches::add_waiting(std::function<bool()> start) {
  waiting_.push_back(std::move(start));
  has_work_ = true;
  ask_for_turn(Progress::kBlocked);
}

bool Searches::delays_purge_of(Slot slot) const {
  const auto reads_slot = [slot](const Part& part) { return part.query->order().slots.contains(slot); };
  return is_behind_ || std::ranges::any_of(parts_, reads_slot) || std::ranges::any_of(arrived_, reads_slot);
}

bool Searches::has_all_keys_of(Slot slot) const {
  const cluster::SlotTable::Moving* leaving = worker_.view().slots->migration_of(slot);
  return worker_.routes().owned.contains(slot) && (leaving == nullptr || leaving->whole);
}

void Searches::note_lost_keys(Slot slot) {
  for (Part& part : parts_) part.has_lost_keys |= part.index && part.query->order().slots.contains(slot);
}

// The former owner of new slots may have committed just now. CommitTimes tells that for no keys at all.
Instant Searches::last_transaction(const search::Definition& definition) const {
  const Instant latest = node_.search.transactions().latest(definition.name);
  const Instant now = monotonic_now();
  const std::optional<Micros> of_slots = node_.locks.commit_times.age_for({}, now);
  return of_slots ? std::max(latest, now - *of_slots) : latest;
}

void Searches::run_parts() {
  if (parts_.empty()) return;
  uint64_t now = nanos_now();
  const uint64_t end = now + kQueryNanosPerTurn;
  for (size_t left = parts_.size(); left != 0; --left) {
    if (now >= end) return ask_for_turn(Progress::kMore);
    Part& part = parts_.front();
    const Progress progress = advance(part);
    const uint64_t began = std::exchange(now, nanos_now());
    worker_.stats().commands[part.query->order().command].nanos.add(now - began);
    ask_for_turn(progress);
    progress == Progress::kDone ? parts_.pop_front() : parts_.splice(parts_.end(), parts_, parts_.begin());
  }
}

Progress Searches::advance(Part& part) {
  if (!part.replies) {
    const Result<Progress> progress = step(part);
    if (progress && *progress != Progress::kDone) return *progress;
    part.scan.reset();
    part.memory.release();
    part.replies =
        part.query->add(progress ? Result<std::string>(std::move(part.result)) : std::unexpected(progress.error()),
                        {part.scan_began, last_transaction(*part.query->order().question.definition)});
    if (!part.replies) return Progress::kDone;
  }
  if (part.query->order().take_partials) {
    node_.workers.post_to(part.query->order().reply_to.worker, [query = part.query] { query->hand_over_partials(); });
    return Progress::kDone;
  }
  std::optional<std::string> reply = part.query->take_reply(monotonic_now());
  if (!reply) return Progress::kBlocked;
  node_.workers.complete(part.query->order().reply_to, std::move(*reply), Workers::Errors::kUncounted);
  return Progress::kDone;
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
  const Result<bool> is_ready = needs_all ? indexes_.is_ready(*part.index, part.last_note) : true;
  if (!is_ready) return std::unexpected(is_ready.error());
  // The asking node takes a new index back after this error.
  const bool is_too_large =
      order.question.topic == search::Topic::kBuild && part.index->index().size() != 0 && memory_.is_above_data_limit();
  if (is_too_large) return fail(std::string(indexer::kNoRoomForIndex));
  if (part.index != indexes_.find(order.question.definition->name)) return ask_again("The index has changed");
  return is_behind_ || !*is_ready ? Progress::kBlocked : scan(part);
}

// From here on the worker has each write that was acknowledged before the query, even if a slot moves away later.
Result<Progress> Searches::begin(Part& part) {
  const ShardQuery::Order& order = part.query->order();
  if (!worker_.view().cluster_ok) return fail("CLUSTERDOWN The cluster is down");
  if (node_.slot_hold.holds(worker_.now(), false) || node_.routes.version() != worker_.routes_version())
    return Progress::kBlocked;
  for (const cluster::SlotTable::Moving& leaving : worker_.view().slots->migrating) {
    if (!leaving.whole) return ask_again(fmt::format("Slot {} moves key by key", leaving.slot.value));
    if (leaving.in_doubt || worker_.partition().leaving.puts_off(leaving.slot))
      return ask_again("The slots are changing");
  }
  if (order.slots != worker_.routes().owned) return ask_again("The slots are changing");
  if (order.catalog != catalog_) return ask_again("The index has changed");
  const indexer::IndexSet::IndexPtr index = indexes_.find(order.question.definition->name);
  // The index knows the expiry of a document's fields only after the last step.
  if (indexes_.is_changing(*index) && order.question.topic != search::Topic::kFigures) return Progress::kBlocked;
  part.index = index;
  if (indexes_.note_expired_fields(*part.index, worker_.now())) ask_for_turn(Progress::kMore);
  part.last_note = indexes_.last_note();
  return Progress::kDone;
}

// A scan that must wait for memory frees all of its own, so scans never wait for each other in a cycle.
Result<Progress> Searches::scan(Part& part) {
  const ShardQuery::Order& order = part.query->order();
  if (!part.scan && !part.query->may_begin_scan()) return Progress::kBlocked;
  if (!part.scan) part.scan_began = monotonic_now();
  SlotSet foreign = keyspace_->non_empty_slots();
  (foreign |= tentative_) -= order.slots;
  const std::vector<search::DocumentId> tentative = indexes_.noted_documents(*part.index);
  const search::Visibility visibility{
      .slots = foreign.empty() ? nullptr : &order.slots, .now = worker_.now(), .tentative = tentative};
  Result<Progress> progress = Progress::kBlocked;
  const Grant grant = part.memory.run([&] {
    if (!part.scan) part.scan = indexer::make_scan(order.question, *part.index, has_room_for);
    progress = part.scan->step(visibility, kQueryStepBudget);
    if (progress == Progress::kDone) part.result = part.scan->take_partial();
  });
  if (grant == Grant::kWait) {
    part.scan.reset();
    part.memory.start_over();
    return Progress::kBlocked;
  }
  const bool is_too_large = grant == Grant::kRefuse || part.result.size() > kMostPartialBytes ||
                            (progress == Progress::kMore && part.scan->memory() > kMostPartialBytes);
  return is_too_large ? fail(std::string(indexer::kNoRoomForResult)) : progress;
}

}  // namespace guccho::runtime
