// Keeps the best hits of one worker for FT.SEARCH.
#include "node/search/request/search_collector.h"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>

#include "node/search/index/index.h"

namespace guccho::search {
namespace {

constexpr size_t kCompareCost = 2;
constexpr size_t kKeepCost = 30;
constexpr size_t kOpenKeyCost = 50;
constexpr size_t kContentBytesPerUnit = 4;
// Until the first step has read some keys, they are assumed to be big enough for an embedding.
constexpr size_t kAssumedContentBytes = 4096;

constexpr size_t cost_of_reading(size_t bytes) {
  return kOpenKeyCost + bytes / kContentBytesPerUnit;
}

HitSortKey number_key(std::optional<double> number) {
  return number && !std::isnan(*number) ? HitSortKey{HitSortKey::Kind::kNumber, *number} : HitSortKey();
}

HitSortKey text_key(std::optional<std::string_view> text) {
  return text ? HitSortKey{HitSortKey::Kind::kText, 0, *text} : HitSortKey();
}

}  // namespace

size_t SearchCollector::Kept::bytes() const {
  constexpr size_t kMapNodeAndPointers = 80;
  return kMapNodeAndPointers + sizeof(Kept) + hit.key.size() + sort_text.capacity() + content.capacity() +
         distances.size() * sizeof(double);
}

SearchCollector::SearchCollector(const SearchPlan& plan, const Index& index, KeyReader& keys)
    : plan_(plan),
      index_(index),
      keys_(keys),
      contents_(plan, keys),
      order_{plan.query.knn.has_value(), plan.descending},
      capacity_(plan.candidates()),
      read_cost_(cost_of_reading(contents_.reads_keys() ? kAssumedContentBytes : 0)) {}

size_t SearchCollector::add(const Match& match) {
  ++total_;
  cost_ = kCompareCost;
  if (capacity_ == 0) return cost_;
  const SearchHit hit = hit_of(match);
  if (heap_.size() == capacity_ && order_.before(heap_.front()->hit, hit)) return cost_;
  if (kept_.contains(match.key)) {
    --total_;  // The key was deleted and created again during the query. Its first version stays.
  } else {
    keep(hit, match.distances);
  }
  return cost_ + kKeepCost;
}

SearchHit SearchCollector::hit_of(const Match& match) {
  // Extreme weights and vectors can overflow to NaN, which has no order.
  SearchHit hit{match.key, std::isnan(match.score) ? 0 : match.score};
  if (plan_.query.knn) hit.distance = std::fmin(match.distances[plan_.query.knn->distance_place], HUGE_VAL);
  hit.sort = plan_.sort ? sort_key(match) : number_key(hit.score);
  return hit;
}

HitSortKey SearchCollector::sort_key(const Match& match) {
  const HitProperty& sort = *plan_.sort;
  if (sort.distance) return number_key(match.distances[*sort.distance]);
  const Field& field = plan_.definition->fields[*sort.field];
  if (field.type == FieldType::kNumeric) return number_key(index_.number(match.id, *sort.field));
  if (field.sortable) return text_key(index_.sort_text(match.id, *sort.field));

  keys_.open(match.key);
  std::optional<LoadedValue> value = keys_.first(field.identifier);
  cost_ += cost_of_reading(value ? value->text.size() : 0);
  if (!value || value->kind == LoadedValue::Kind::kNull) return {};
  loaded_sort_text_ = std::move(value->text);
  return text_key(loaded_sort_text_);
}

void SearchCollector::keep(const SearchHit& hit, std::span<const double> distances) {
  Kept& kept = make_room(hit.key);
  kept.sort_text = hit.sort.text;
  kept.distances.assign(distances.begin(), distances.end());
  kept.hit = {kept.hit.key, hit.score, hit.distance, {hit.sort.kind, hit.sort.number, kept.sort_text}};
  bytes_ += kept.bytes();
  heap_.push_back(&kept);
  std::ranges::push_heap(heap_, heap_order());
  cost_ += hit.sort.text.size() / kContentBytesPerUnit;
  if (kept.is_unread) return;
  kept.is_unread = true;
  unread_.push_back(&kept);
  cost_ += read_cost_;
}

// When the newest documents sort first, every match displaces a hit. So it takes over the memory of that hit.
SearchCollector::Kept& SearchCollector::make_room(std::string_view key) {
  auto entry = kept_.end();
  if (heap_.size() < capacity_) {
    entry = kept_.emplace(key, Kept()).first;
  } else {
    std::ranges::pop_heap(heap_, heap_order());
    bytes_ -= heap_.back()->bytes();
    auto node = kept_.extract(kept_.find(heap_.back()->hit.key));
    heap_.pop_back();
    node.key() = key;
    entry = kept_.insert(std::move(node)).position;
  }
  entry->second.hit.key = entry->first;
  return entry->second;
}

Status SearchCollector::end_step() {
  size_t cost = 0;
  for (Kept* kept : unread_) {
    Result<std::string> content = contents_.read(kept->hit.key, kept->distances, kMostBytes);
    if (!content) return std::unexpected(content.error());
    bytes_ -= kept->bytes();
    kept->content = std::move(*content);
    kept->hit.content = kept->content;
    kept->is_unread = false;
    bytes_ += kept->bytes();
    cost += cost_of_reading(kept->content.size()) + contents_.markup_cost();
    if (bytes_ > kMostBytes)
      return fail(fmt::format("The hits exceed {} bytes: use a smaller LIMIT, or RETURN fewer fields", kMostBytes));
  }
  if (!unread_.empty()) read_cost_ = cost / unread_.size();
  unread_.clear();
  return {};
}

std::string SearchCollector::take_partial() {
  constexpr size_t kUsualHitOverhead = 32;
  size_t size = kUsualHitOverhead;
  for (const Kept* kept : heap_)
    size += kUsualHitOverhead + kept->hit.key.size() + kept->sort_text.size() + kept->content.size();
  std::string partial;
  partial.reserve(size);
  WireWriter out(partial);
  out.integer(kSearchPartialFormat);
  out.integer(total_);
  for (const Kept* kept : heap_) encode_hit(out, kept->hit);
  return partial;
}

}  // namespace guccho::search
