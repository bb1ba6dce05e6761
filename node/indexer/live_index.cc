// Updates of single keys, and the sweep of all documents.
#include "node/indexer/live_index.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/indexer/document_copy.h"
#include "node/indexer/growth.h"
#include "node/search/schema/arguments.h"
#include "node/search/schema/limits.h"

namespace guccho::indexer {
namespace {

constexpr size_t kPutCost = 1000;
// A smaller document takes about 10 ms at most, and fits into the margin below the memory limit.
constexpr size_t kLargeDocumentBytes = size_t{64} << 10;
constexpr size_t kLargeRecordBytes = 2 * kLargeDocumentBytes;
// A worker may have a thousand indexes, so each keeps only the buffers of a small document.
constexpr size_t kMostKeptBytes = size_t{4} << 10;

}  // namespace

LiveIndex::LiveIndex(search::DefinitionPtr definition, store::Keyspace& keyspace, const KeyScan& scan)
    : definition_(std::move(definition)), keyspace_(keyspace), scan_(scan) {
  begin_scan();
}

search::IndexFigures LiveIndex::figures() const {
  const uint64_t unscanned = lacks_memory_ ? kSlotCount : scan_end_ - std::min(scan_end_, scan_.place());
  return {.documents = index_.size(),
          .terms = index_.term_count(),
          .records = index_.record_count(),
          .bytes = bytes(),
          .failures = failures_,
          .vector_backlog = index_.backlog(),
          .queries = queries_,
          .indexing = is_building(),
          .percent_indexed = 1 - static_cast<double>(std::min<uint64_t>(unscanned, kSlotCount)) / kSlotCount,
          .last_error = last_error_,
          .last_error_key = last_error_key_};
}

std::optional<Status> LiveIndex::read(const store::KeyRef& key, UnixMillis now) {
  store::Entry* entry = keyspace_.find(key);
  if (entry == nullptr || !extractor_.takes(*entry)) return std::nullopt;
  return extractor_.read(keyspace_, key, *entry, now);
}

void LiveIndex::count_failure(std::string_view key, const Error& error) {
  ++failures_;
  last_error_ = error.text;
  last_error_key_ = search::excerpt(key);
}

LiveIndex::Outcome LiveIndex::update(const store::KeyRef& key, UnixMillis now, bool is_in_steps) {
  if (lacks_memory_) return {};
  std::optional<Status> indexed = read(key, now);
  const size_t bytes = indexed ? extractor_.bytes() : 0;
  const size_t old_bytes = index_.bytes_of(key.bytes);
  Outcome outcome{.cost = indexed || old_bytes != 0 ? kPutCost : kLookupCost};
  if (indexed && extractor_.is_beyond_limits()) {
    outcome.kind = Outcome::Kind::kBeyondLimits;
  } else if (bytes >= kLargeDocumentBytes || old_bytes >= kLargeRecordBytes || is_in_steps) {
    outcome.kind = Outcome::Kind::kLarge;
    outcome.bytes = 2 * bytes;
  } else {
    outcome.cost += 4 * bytes;
    set_field_expiry(key.bytes, std::nullopt);
    if (indexed && *indexed) indexed = extractor_.convert_vectors();
    if (indexed && *indexed) indexed = index_.put(extractor_.document());
    if (indexed && *indexed) {
      set_field_expiry(key.bytes, extractor_.next_field_expiry());
    } else if (old_bytes != 0) {
      index_.remove(key.bytes);
    }
  }
  const bool has_failed = indexed && !*indexed;
  if (has_failed && outcome.kind != Outcome::Kind::kLarge) count_failure(key.bytes, indexed->error());
  if (bytes >= kMostKeptBytes || has_failed) extractor_.free_buffers();
  return outcome;
}

search::Stepwise LiveIndex::update_in_steps(store::KeyRef key, UnixMillis now, Outcome& outcome) {
  std::optional<Status> indexed = read(key, now);
  bool is_beyond_limits = indexed && extractor_.is_beyond_limits();
  if (indexed && *indexed) indexed = extractor_.convert_vectors();
  std::optional<DocumentCopy> copy;
  if (indexed && *indexed) copy.emplace(extractor_.document(), memory_);
  const std::optional<UnixMillis> field_expiry = extractor_.next_field_expiry();
  extractor_.free_buffers();

  search::Pace pace(memory_);
  Growth growth;
  outcome.bytes = 0;
  if (copy) co_yield std::ranges::elements_of(estimate_growth(*definition_, copy->document(), pace, growth));
  if (growth.words > search::kMostDocumentWords) {
    indexed = fail(fmt::format("Document has more than {} words and tags", search::kMostDocumentWords));
    is_beyond_limits = true;
  }
  if (is_beyond_limits) {
    outcome.kind = Outcome::Kind::kBeyondLimits;
    co_return count_failure(key.bytes, indexed->error());
  }
  outcome.bytes = growth.bytes;
  co_yield {};

  outcome.has_changed_index = true;
  set_field_expiry(key.bytes, std::nullopt);
  const uint64_t expected = bytes() + growth.bytes;
  for (const search::Pause pause :
       copy ? index_.put(copy->document(), pace, *indexed) : index_.remove(key.bytes, pace)) {
    outcome.bytes = std::min(growth.bytes, expected - std::min<uint64_t>(expected, bytes()));
    co_yield pause;
  }
  if (indexed && *indexed) set_field_expiry(key.bytes, field_expiry);
  if (indexed && !*indexed) count_failure(key.bytes, indexed->error());
}

void LiveIndex::set_field_expiry(std::string_view key, std::optional<UnixMillis> expiry) {
  const std::optional<search::DocumentId> id = expiry || !field_expiries_.empty() ? index_.find(key) : std::nullopt;
  if (!id) return;
  if (const auto old = field_expiries_.extract(*id)) by_field_expiry_.erase({old.mapped(), *id});
  if (!expiry) return;
  field_expiries_[*id] = *expiry;
  by_field_expiry_.emplace(*expiry, *id);
}

std::optional<std::string> LiveIndex::take_outdated(UnixMillis now) {
  if (by_field_expiry_.empty() || by_field_expiry_.begin()->first >= now) return std::nullopt;
  const search::DocumentId id = by_field_expiry_.extract(by_field_expiry_.begin()).value().second;
  field_expiries_.erase(id);
  return index_.key_of(id).transform([](const auto& key) { return std::string(key.second); });
}

bool LiveIndex::sweep_step(size_t& budget, const Turn& turn, const KeyScan::Visit& remove) {
  for (search::DocumentId id = next_id_.value_or(0); id < index_.id_limit(); next_id_ = ++id) {
    if (budget == 0) return true;
    store::spend(budget, kLookupCost);
    const auto key = index_.key_of(id);
    if (!key) continue;
    if (turn.tentative.contains(key->first)) return false;
    if (keyspace_.find({key->first, key->second}) != nullptr) continue;
    const std::string name(key->second);
    store::spend(budget, remove({key->first, name}));
  }
  next_id_.reset();
  return true;
}

bool LiveIndex::free_step(size_t budget) {
  for (; budget != 0 && !field_expiries_.empty(); store::spend(budget, kLookupCost)) {
    field_expiries_.erase(field_expiries_.begin());
    by_field_expiry_.erase(by_field_expiry_.begin());
  }
  return budget == 0 || index_.free_step(budget);
}

}  // namespace guccho::indexer
