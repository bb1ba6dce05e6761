// Asks for the room of one document after another.
#include "node/indexer/large_documents.h"

#include <algorithm>
#include <utility>

namespace guccho::indexer {

bool LargeDocuments::reserve(const store::KeyRef& key, uint64_t bytes, const Turn& turn) {
  if (const uint64_t granted = std::exchange(granted_, 0); bytes <= granted) return true;
  const bool may_ask = waiting_.empty() || round_ended_at_.has_value();
  if (may_ask && turn.room.reserve_for_document(bytes) == Grant::kGo) return true;
  Document& document = waiting_[std::string(key.bytes)];
  document = {key.slot, std::max(document.bytes, bytes)};
  if (may_ask) next_ = key.bytes;
  round_ended_at_.reset();
  return false;
}

void LargeDocuments::forget(std::string_view key) {
  if (const auto found = waiting_.find(key); found != waiting_.end()) waiting_.erase(found);
}

void LargeDocuments::keep_only(const std::function<bool(const store::KeyRef&)>& stays) {
  std::erase_if(waiting_, [&](const auto& entry) { return !stays({entry.second.slot, entry.first}); });
}

bool LargeDocuments::is_due(UnixMillis now) const {
  return !waiting_.empty() && (!round_ended_at_ || std::chrono::abs(now - *round_ended_at_) >= kRetryPause);
}

void LargeDocuments::retry(const Turn& turn, const std::function<void(const store::KeyRef&)>& index) {
  if (!is_due(turn.now)) return;
  round_ended_at_.reset();
  const auto next = waiting_.lower_bound(next_);
  if (next == waiting_.end()) {
    next_.clear();
    if (std::ranges::all_of(waiting_, [](const auto& entry) { return entry.second.was_refused; }))
      round_ended_at_ = turn.now;
    return;
  }
  next_ = next->first;
  if (turn.tentative.contains(next->second.slot)) return;
  const Grant grant = turn.room.reserve_for_document(next->second.bytes);
  if (grant == Grant::kWait) return;
  if (grant == Grant::kRefuse) {
    next->second.was_refused = true;
    next_ += '\0';
    return;
  }
  const auto document = waiting_.extract(next);
  granted_ = document.mapped().bytes;
  index({document.mapped().slot, document.key()});
  granted_ = 0;
}

Grant LargeDocuments::state_of(const search::Definition& definition) const {
  Grant state = Grant::kGo;
  for (const auto& [key, document] : waiting_) {
    if (definition.covers(key)) state = std::max(state, document.was_refused ? Grant::kRefuse : Grant::kWait);
  }
  return state;
}

std::optional<std::string_view> LargeDocuments::refused_key() const {
  const auto refused = std::ranges::find_if(waiting_, [](const auto& entry) { return entry.second.was_refused; });
  return refused != waiting_.end() ? std::optional<std::string_view>(refused->first) : std::nullopt;
}

}  // namespace guccho::indexer
