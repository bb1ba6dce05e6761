// The work of a worker's indexes between commands, and their figures.
#include <algorithm>

#include "node/indexer/index_set.h"
#include "node/search/schema/arguments.h"

namespace guccho::indexer {

using search::Progress;

// Freeing comes first, so that an index and its successor need not fit together.
Progress IndexSet::work(size_t budget, const Turn& turn) {
  if (!retired_.empty()) {
    // A query lets go of a retired index at its next step.
    if (retired_.back().use_count() == 1 && !retired_.back()->free_step(budget)) retired_.pop_back();
    return Progress::kMore;
  }
  if (!building_.empty() && build(budget, turn) == Progress::kMore) return Progress::kMore;
  if (linking_.empty()) return building_.empty() ? Progress::kDone : Progress::kBlocked;
  link(budget);
  return Progress::kMore;
}

// It takes at least one step, so that a stream of small documents does not starve a large one.
Progress IndexSet::work_on_large_documents(const Turn& turn, const std::function<bool()>& has_time) {
  const auto held_of = [this](const LiveIndex& index) -> Held& { return indexes_.at(index.definition()->name); };
  LargeDocuments::Step step;
  do {
    step = large_.step(turn);
    if (step.changed != nullptr) list_if_linking(held_of(*step.changed));
    if (step.failed != nullptr) give_up(held_of(*step.failed), turn.now);
  } while (step.progress == Progress::kMore && has_time());
  return step.progress;
}

Progress IndexSet::build(size_t budget, const Turn& turn) {
  bool is_blocked = false;
  for (Held* held : building_) {
    const auto remove = [&](const store::KeyRef& key) {
      return update(*held, key, turn, LargeDocuments::Source::kBuild);
    };
    if (budget != 0 && held->index->is_sweeping()) is_blocked |= !held->index->sweep_step(budget, turn, remove);
  }
  is_blocked |= budget != 0 && scan(budget, turn) == Progress::kBlocked;
  std::erase_if(building_, [&turn](Held* held) {
    if (held->index->is_building()) return false;
    // A build takes in transactions without their notes.
    turn.transactions.note(held->index->definition()->name, turn.began);
    held->claimed_bytes = 0;
    held->gave_up_at.reset();
    return true;
  });
  return is_blocked ? Progress::kBlocked : Progress::kMore;
}

Progress IndexSet::scan(size_t budget, const Turn& turn) {
  constexpr int64_t kGrowthStep = int64_t{256} << 10;
  KeyScan::Place end = 0;
  for (const Held* held : building_) end = std::max(end, held->index->scan_end());
  if (end <= scan_.place()) return Progress::kDone;
  // Builds that find no document need no room.
  if (scanned_bytes_ >= kGrowthStep) {
    const Grant grant = turn.room.reserve_for_build(kGrowthStep);
    if (grant == Grant::kWait) return Progress::kBlocked;
    scanned_bytes_ = 0;
    if (grant == Grant::kRefuse) {
      give_up(**std::ranges::max_element(building_, {}, [](const Held* held) { return held->index->bytes(); }),
              turn.now);
      return Progress::kMore;
    }
  }
  const bool has_advanced = scan_.step(*keyspace_, turn.tentative, end, budget, [&](const store::KeyRef& key) {
    size_t cost = LiveIndex::kLookupCost;
    by_prefix_.for_each_owner(key.bytes, [&](Held* held) {
      if (!held->index->is_scanning()) return;
      scanned_bytes_ -= static_cast<int64_t>(held->index->bytes());
      cost += update(*held, key, turn, LargeDocuments::Source::kBuild);
      scanned_bytes_ += static_cast<int64_t>(held->index->bytes());
    });
    return cost;
  });
  return has_advanced ? Progress::kMore : Progress::kBlocked;
}

void IndexSet::link(size_t budget) {
  const auto backlog_of = [](const Held* held) { return held->index->index().backlog(); };
  (*std::ranges::max_element(linking_, {}, backlog_of))->index->index().work(budget);
  std::erase_if(linking_, [&](Held* held) {
    held->is_linking = backlog_of(held) != 0;
    return !held->is_linking;
  });
}

// ---- indexes without memory ----

// An empty index takes the place of the incomplete one.
void IndexSet::give_up(Held& held, UnixMillis now) {
  held.index->give_up();
  replace(held, held.index->definition());
  held.index->give_up();
  held.gave_up_at = now;
  list_work();
}

void IndexSet::give_up_largest(UnixMillis now) {
  const auto largest =
      std::ranges::max_element(indexes_, {}, [](const auto& named) { return named.second.index->bytes(); });
  if (retired_.empty() && largest != indexes_.end() && largest->second.index->index().size() != 0)
    give_up(largest->second, now);
}

void IndexSet::retry_lost(UnixMillis now) {
  bool has_retried = false;
  for (Held* held : lost_) {
    if (std::chrono::abs(now - held->gave_up_at.value_or(now)) < kRetryPause) continue;
    replace(*held, held->index->definition());
    has_retried = true;
  }
  if (has_retried) list_work();
}

// ---- figures ----

IndexState IndexSet::state() const {
  IndexState state;
  for (const IndexPtr& index : retired_) state.retired_bytes += index->bytes();
  for (const Held* held : linking_) {
    state.retired_bytes += held->index->index().retired_bytes();
    state.vector_backlog += held->index->index().backlog();
  }
  for (const auto* list : {&lost_, &building_}) {
    for (const Held* held : *list) {
      state.claimed_bytes += held->claimed_bytes - std::min<uint64_t>(held->claimed_bytes, held->index->bytes());
      state.is_building |= !held->gave_up_at;
      if (held->gave_up_at && !state.lost_index) state.lost_index = search::excerpt(held->index->definition()->name);
    }
  }
  state.visited_keys = scan_.visited_keys();
  state.refused_key = large_.refused_key().transform(search::excerpt);
  return state;
}

IndexSet::Totals IndexSet::totals() const {
  Totals totals;
  for (const IndexPtr& index : retired_) totals.bytes += index->bytes();
  for (const auto& [name, held] : indexes_) {
    totals.documents += held.index->index().size();
    totals.bytes += held.index->bytes();
  }
  return totals;
}

}  // namespace guccho::indexer
