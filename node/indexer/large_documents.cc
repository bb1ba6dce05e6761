// Each step of a document first reserves the memory that the rest of the document needs.
#include "node/indexer/large_documents.h"

#include <fmt/core.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "node/indexer/answers.h"
#include "node/search/schema/arguments.h"

namespace guccho::indexer {
namespace {

using search::Progress;
using OutcomeKind = LiveIndex::Outcome::Kind;

// The entries of one index.
auto entries_of(auto& entries, LiveIndex& index) {
  const auto first = entries.lower_bound({&index, ""});
  return std::ranges::subrange(first, entries.end()) |
         std::views::take_while([&index](const auto& entry) { return entry.first.first == &index; });
}

// A removal needs no room.
Grant reserve_for_step(const Turn& turn, uint64_t bytes) {
  return bytes == 0 ? Grant::kGo : turn.room.reserve_for_document(bytes);
}

}  // namespace

LargeDocuments::Running::Running(Name its_name, UnixMillis now)
    : name(std::move(its_name)),
      work(name.first->update_in_steps({key_slot(name.second), name.second}, now, outcome)),
      next(work.begin()) {}

// ---- arriving and leaving ----

size_t LargeDocuments::update(LiveIndex& index, const store::KeyRef& key, UnixMillis now, Source source) {
  const bool is_running = is_changing(index) && running_->name.second == key.bytes;
  const LiveIndex::Outcome outcome = index.update(key, now, is_running);
  const bool is_empty = written_.empty() && found_.empty() && beyond_limits_.empty() && refused_.empty();
  if (outcome.kind == OutcomeKind::kDone && is_empty) [[likely]]
    return outcome.cost;
  Name name(&index, key.bytes);
  for (Queue* queue : {&written_, &found_, &refused_}) queue->erase(name);
  beyond_limits_.erase(name);
  if (outcome.kind == OutcomeKind::kBeyondLimits) {
    beyond_limits_.emplace(std::move(name), index.last_error());
  } else if (outcome.kind == OutcomeKind::kLarge) {
    (source == Source::kWrite ? written_ : found_).emplace(std::move(name), outcome.bytes);
    is_behind_ |= source == Source::kWrite && has_late_write_;
  }
  return outcome.cost;
}

void LargeDocuments::forget(LiveIndex& index) {
  const auto is_of_index = [&index](const auto& entry) { return entry.first.first == &index; };
  for (Queue* queue : {&written_, &found_, &refused_}) std::erase_if(*queue, is_of_index);
  std::erase_if(beyond_limits_, is_of_index);
  if (is_changing(index)) running_.reset();
}

void LargeDocuments::follow_flush() {
  const auto has_gone = [](const Name& name) {
    return name.first->keyspace().find({key_slot(name.second), name.second}) == nullptr;
  };
  const auto is_obsolete = [&](const auto& entry) { return has_gone(entry.first); };
  // The sweep of each index finds those that it has a record of.
  for (Queue* queue : {&written_, &found_, &refused_}) std::erase_if(*queue, is_obsolete);
  std::erase_if(beyond_limits_, is_obsolete);
  if (running_ && has_gone(running_->name)) found_.try_emplace(running_->name);
}

// ---- steps ----

bool LargeDocuments::is_retry_due(UnixMillis now) const {
  return !refused_.empty() && std::chrono::abs(now - refused_at_) >= kRetryPause;
}

bool LargeDocuments::has_work(UnixMillis now) const {
  return running_ || !written_.empty() || !found_.empty() || is_retry_due(now);
}

LargeDocuments::Step LargeDocuments::step(const Turn& turn) {
  const Step step = running_ ? go_on(turn) : begin(turn);
  has_late_write_ = !written_.empty() || (running_ && runs_write_);
  is_behind_ &= has_late_write_;
  return step;
}

LargeDocuments::Step LargeDocuments::begin(const Turn& turn) {
  if (found_.empty() && is_retry_due(turn.now)) found_ = refused_;
  const auto is_readable = [&](const auto& entry) { return !turn.tentative.contains(key_slot(entry.first.second)); };
  for (Queue* queue : {&written_, &found_}) {
    const auto next = std::ranges::find_if(*queue, is_readable);
    if (next == queue->end()) continue;
    const Grant grant = reserve_for_step(turn, next->second);
    if (grant == Grant::kWait) return {Progress::kBlocked};
    auto document = queue->extract(next);
    if (grant == Grant::kRefuse) {
      refuse(std::move(document.key()), document.mapped(), turn.now);
      return {Progress::kMore};
    }
    runs_write_ = queue == &written_;
    running_.emplace(std::move(document.key()), turn.now);
    return end_step();
  }
  return {written_.empty() && found_.empty() ? Progress::kDone : Progress::kBlocked};
}

LargeDocuments::Step LargeDocuments::go_on(const Turn& turn) {
  const Grant grant = reserve_for_step(turn, running_->outcome.bytes);
  if (grant == Grant::kWait) return {Progress::kBlocked};
  if (grant == Grant::kGo) {
    ++running_->next;
    return end_step();
  }
  if (running_->outcome.has_changed_index) return {.progress = Progress::kMore, .failed = running_->name.first};
  refuse(running_->name, running_->outcome.bytes, turn.now);
  running_.reset();
  return {Progress::kMore};
}

// A key that has changed meanwhile is in a queue again, and the old document's failure does not count.
LargeDocuments::Step LargeDocuments::end_step() {
  const bool has_ended = running_->next == std::default_sentinel;
  const Name& name = running_->name;
  if (has_ended || running_->outcome.has_changed_index) refused_.erase(name);
  if (!has_ended) return {Progress::kMore};
  LiveIndex* index = name.first;
  if (running_->outcome.kind == OutcomeKind::kBeyondLimits && !written_.contains(name) && !found_.contains(name))
    beyond_limits_.emplace(name, index->last_error());
  running_.reset();
  return {.progress = Progress::kMore, .changed = index};
}

void LargeDocuments::refuse(Name name, uint64_t bytes, UnixMillis now) {
  if (written_.contains(name) || found_.contains(name)) return;
  refused_[std::move(name)] = bytes;
  refused_at_ = now;
}

// ---- queries ----

Result<bool> LargeDocuments::is_complete(LiveIndex& index) const {
  if (auto beyond = entries_of(beyond_limits_, index); !beyond.empty()) {
    const auto& [name, reason] = beyond.front();
    return fail(fmt::format("ERR The index cannot take the key `{}`: {}", search::excerpt(name.second), reason));
  }
  if (!entries_of(refused_, index).empty()) return fail(std::string(kNoRoomForIndex));
  return !is_changing(index) && entries_of(written_, index).empty() && entries_of(found_, index).empty();
}

std::optional<std::string_view> LargeDocuments::refused_key() const {
  return refused_.empty() ? std::nullopt : std::optional<std::string_view>(refused_.begin()->first.second);
}

}  // namespace guccho::indexer
