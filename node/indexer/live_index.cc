// Updates of single keys, and the sweep of all documents.
#include "node/indexer/live_index.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/search/schema/arguments.h"

namespace guccho::indexer {
namespace {

constexpr size_t kPutCost = 1000;
// Smaller documents fit into the margin below the memory limit.
constexpr size_t kLargeDocumentBytes = size_t{64} << 10;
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

size_t LiveIndex::update(const store::KeyRef& key, const Turn& turn, LargeDocuments& large) {
  if (lacks_memory_) return 0;
  store::Entry* entry = keyspace_.find(key);
  if (entry == nullptr || !extractor_.takes(*entry)) {
    remove(key.bytes);
    return kLookupCost;
  }
  Status indexed = extractor_.read(keyspace_, key, *entry, turn.now);
  const bool is_cut = indexed && extractor_.limit_text(turn.max_text_bytes);
  const size_t bytes = extractor_.bytes();
  if (indexed && bytes >= kLargeDocumentBytes && !large.reserve(key, extractor_.estimate_growth(), turn)) {
    extractor_.free_buffers();
    return kPutCost + bytes;
  }
  set_field_expiry(key.bytes, std::nullopt);
  if (indexed) indexed = extractor_.convert_vectors();
  if (indexed) indexed = index_.put(extractor_.document());
  if (indexed) {
    set_field_expiry(key.bytes, extractor_.next_field_expiry());
  } else {
    index_.remove(key.bytes);
  }
  if (!indexed || is_cut) {
    ++failures_;
    last_error_ = indexed ? fmt::format("Only {} bytes of the texts and tags are indexed; see search-max-document-text",
                                        turn.max_text_bytes)
                          : indexed.error().text;
    last_error_key_ = search::excerpt(key.bytes);
  }
  if (bytes >= kMostKeptBytes || !indexed) extractor_.free_buffers();
  return kPutCost + 4 * bytes;
}

void LiveIndex::remove(std::string_view key) {
  set_field_expiry(key, std::nullopt);
  index_.remove(key);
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

bool LiveIndex::sweep_step(size_t& budget, const Turn& turn) {
  for (search::DocumentId id = next_id_.value_or(0); id < index_.id_limit(); next_id_ = ++id) {
    if (budget == 0) return true;
    store::spend(budget, kLookupCost);
    const auto key = index_.key_of(id);
    if (!key) continue;
    if (turn.tentative.contains(key->first)) return false;
    if (keyspace_.find({key->first, key->second}) != nullptr) continue;
    remove(std::string(key->second));
    store::spend(budget, kPutCost);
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
