// Walks the candidates of a query and tests them.
#include "node/search/index/execution/selection.h"

namespace guccho::search::indexing {

Selection::Selection(Contents& contents, const Query& query, const Statistics* statistics)
    : query_(query),
      evaluation_{contents, Scoring(query.scorer, statistics), contents.watchers.watch()},
      plan_(make_plan(contents, query, evaluation_)),
      gathering_(plan_),
      distances_(query.distance_names.size()),
      id_limit_(contents.records.id_limit()) {}

void Selection::begin_step(const Visibility& visibility, size_t budget) {
  visibility_ = visibility;
  evaluation_.budget = {std::max<size_t>(budget, 1)};
  advanced_ = false;
  rewind_to(next_);
}

void Selection::rewind_to(DocumentId id) {
  ++evaluation_.epoch;
  next_ = id;
  next_replaced_ = evaluation_.changes->replaced.seek(id);
  untested_ = {};
}

bool Selection::look_up_keys() {
  for (; next_key_ < query_.in_keys->size(); ++next_key_, budget().spend(kLookupCost)) {
    if (budget().exhausted()) return false;
    if (const auto found = evaluation_.contents.records.find((*query_.in_keys)[next_key_])) in_keys_.insert(*found);
  }
  return true;
}

bool Selection::prepare(size_t most_tests) {
  if (prepared_for_ && *prepared_for_ >= most_tests) return true;
  if (query_.in_keys && !look_up_keys()) return false;
  if (!gathering_.step(query_.in_keys ? std::min(most_tests, in_keys_.size()) : most_tests, budget())) return false;
  prepared_for_ = most_tests;
  return true;
}

size_t Selection::estimate() {
  return std::min(plan_.root->estimate(), query_.in_keys ? in_keys_.size() : evaluation_.contents.records.size());
}

bool Selection::has_all_documents() const {
  return std::holds_alternative<MatchAll>(query_.root.node) && !query_.in_keys && visibility_.slots == nullptr &&
         !evaluation_.contents.totals.any_expires() && evaluation_.changes->created.empty();
}

bool Selection::test(DocumentId id) {
  budget().spend(kCacheMissCost);
  const Record* record = evaluation_.contents.records[id];
  if (record == nullptr || !record->is_visible(visibility_) || evaluation_.changes->created.contains(id)) return false;
  if (query_.in_keys && !in_keys_.contains(id)) return false;
  evaluation_.id = id;
  evaluation_.record = record;
  ++evaluation_.serial;
  return plan_.root->matches();
}

// Each replaced document is a candidate, since its value may have moved to a place that gathering had passed.
DocumentId Selection::seek(DocumentId from) {
  if (query_.in_keys) return in_keys_.seek(from);
  if (next_replaced_ < from) next_replaced_ = evaluation_.changes->replaced.seek(from);
  return std::min(plan_.root->seek(from), next_replaced_);
}

void Selection::fill_batch() {
  const NameTable<Record>& records = evaluation_.contents.records;
  size_t count = 0;
  after_batch_ = next_;
  do {
    const DocumentId proposed = seek(after_batch_);
    if (proposed == after_batch_) {
      records.prefetch_entry(proposed);
      batch_[count++] = after_batch_++;
    } else {
      after_batch_ = proposed;
    }
  } while (count < batch_.size() && after_batch_ < id_limit_ && !budget().exhausted());

  untested_ = std::span(batch_).first(count);
  for (const DocumentId candidate : untested_) {
    if (const Record* record = records[candidate]) record->prefetch_start();
  }
}

bool Selection::find_next() {
  while (!at_end() && !(advanced_ && budget().exhausted())) {
    advanced_ = true;
    if (untested_.empty()) fill_batch();
    bool found = false;
    if (!untested_.empty()) {
      found = test(untested_.front());
      untested_ = untested_.subspan(1);
    }
    next_ = untested_.empty() ? after_batch_ : untested_.front();
    if (found) return true;
  }
  return false;
}

void Selection::give(MatchSink& sink, std::optional<double> knn_distance) {
  std::ranges::fill(distances_, std::numeric_limits<double>::quiet_NaN());
  for (VectorCondition* range : plan_.vector_ranges) range->yield_distance(distances_);
  if (knn_distance) distances_[query_.knn->distance_place] = *knn_distance;

  const Scoring& scoring = evaluation_.scoring;
  const double score = scoring.wanted() ? scoring.of_document(plan_.root->score(), *evaluation_.record) : 0;
  const size_t cost = sink.add({.id = id(), .key = key(), .score = score, .distances = distances_});
  budget().spend(std::min(cost, budget().left));
}

}  // namespace guccho::search::indexing
