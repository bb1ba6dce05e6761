// Merges the partial results of FT.SEARCH into one page.
#include "node/search/request/search_merger.h"

namespace guccho::search {

SearchMerger::SearchMerger(const SearchPlan& plan, std::vector<std::string> partials)
    : plan_(plan),
      partials_(std::move(partials)),
      decoded_(Later{{plan.query.knn.has_value(), plan.descending}}),
      selected_(Later{{false, plan.descending}}) {}

Result<bool> SearchMerger::step(size_t budget) {
  constexpr size_t kHitCost = 30;
  for (size_t spent = 0; spent <= budget; spent += kHitCost) {
    bool intact = true;
    if (!in_.at_end()) {
      intact = decode_next();
    } else if (opened_ < partials_.size()) {
      intact = open_next_partial();
    } else if (!decoded_.empty() && selected_keys_.size() < plan_.candidates()) {
      select_next();
    } else if (!selected_.empty() && page_.size() < plan_.count) {
      intact = page_next();
    } else {
      return true;
    }
    if (!intact) return fail("ERR a shard sent a search result that this node cannot read");
  }
  return false;
}

bool SearchMerger::open_next_partial() {
  in_ = WireReader(partials_[opened_++]);
  if (in_.integer() != kSearchPartialFormat) return false;
  uncollected_ = in_.integer();
  if (in_.failed() || uncollected_ > INT64_MAX - total_) return false;
  total_ += uncollected_;
  return true;
}

bool SearchMerger::decode_next() {
  const std::optional<SearchHit> hit = decode_hit(in_);
  if (!hit || uncollected_ == 0) return false;
  --uncollected_;
  decoded_.push(&hits_.emplace_back(*hit));
  return true;
}

void SearchMerger::select_next() {
  const SearchHit* hit = decoded_.top();
  decoded_.pop();
  if (selected_keys_.insert(hit->key).second) {
    selected_.push(hit);
  } else {
    --total_;
  }
}

bool SearchMerger::page_next() {
  const SearchHit* hit = selected_.top();
  selected_.pop();
  if (skipped_ < plan_.offset) {
    ++skipped_;
    return true;
  }
  const std::optional<HitContent> content = decode_content(hit->content);
  if (content) page_.push_back({hit, *content});
  return content.has_value();
}

bool SearchMerger::write(resp::ReplyWriter& reply, size_t /*most_rows*/) {
  write_search_reply(reply, plan_, plan_.query.knn ? std::min<uint64_t>(total_, plan_.query.knn->k) : total_, page_);
  return false;
}

size_t SearchMerger::reply_bytes(size_t /*most_rows*/) const {
  size_t bytes = 0;
  for (const auto& [hit, content] : page_) {
    bytes +=
        kRowFraming + hit->key.size() + hit->sort.text.size() + hit->content.size() + content.pair_count * kPairFraming;
  }
  return bytes;
}

size_t SearchMerger::memory() const {
  constexpr size_t kSetNodeAndPointers = 64;
  size_t bytes = hits_.size() * (sizeof(SearchHit) + kSetNodeAndPointers) + page_.capacity() * sizeof(PageEntry);
  for (const std::string& partial : partials_) bytes += partial.capacity();
  return bytes;
}

}  // namespace guccho::search
