// The findings of each feature. A new feature adds its own here.
#include "node/runtime/completeness.h"

#include <fmt/core.h>

#include "node/base/clock.h"
#include "node/replication/replication.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

using Findings = std::vector<metrics::IncompleteFinding>;

void find_missing_keys(Node& node, Findings& findings) {
  using enum metrics::IncompleteKind;
  NodeState& state = node.state();
  const auto view = state.view();
  int64_t applied = 0;
  for (const auto& worker : state.workers.all()) applied += static_cast<int64_t>(worker->applied_batches());
  if (state.loading()) {
    findings.push_back({kLoading, "loads its data", applied});
  } else if (view->down_reason == cluster::DownReason::kAwaitingTakeover) {
    findings.push_back({kAwaitingData, "came back without its data, and waits for a replica", 0});
  } else if (!state.intake.refusal(commands::kReadonly, state.config()->await_data).empty()) {
    findings.push_back({kFilling, "waits for a restore or an import to fill its shard",
                        static_cast<int64_t>(state.workers.used_memory())});
  }
  if (view->self().is_replica() && !state.host.link_to_primary_up()) {
    findings.push_back(
        {kSyncing, "is not in sync with its primary", static_cast<int64_t>(node.replication().bytes().first)});
  }
}

void find_missing_indexes(NodeState& state, Findings& findings) {
  using enum metrics::IncompleteKind;
  // A query scans so many vectors in about the time of its walk through a graph.
  constexpr uint64_t kHarmlessBacklog = 256;
  indexer::IndexState all;
  for (const auto& worker : state.workers.all()) {
    indexer::IndexState own = worker->searches().state();
    all.is_building |= own.is_building;
    all.visited_keys += own.visited_keys;
    all.vector_backlog += own.vector_backlog;
    all.claimed_bytes += own.claimed_bytes;
    if (!all.lost_index) all.lost_index = std::move(own.lost_index);
    if (!all.refused_key) all.refused_key = std::move(own.refused_key);
  }
  if (all.is_building) {
    findings.push_back({kIndexBuilding, "builds its indexes", static_cast<int64_t>(all.visited_keys)});
  } else if (all.vector_backlog > kHarmlessBacklog && !state.loading()) {
    findings.push_back(
        {kVectorsUnlinked, "links vectors into their graphs", -static_cast<int64_t>(all.vector_backlog)});
  }
  if (all.lost_index) {
    // An attempt to build it again advances only if it gets further than the earlier ones.
    findings.push_back({kIndexMissing, fmt::format("has lost the index {} for lack of memory", *all.lost_index),
                        -static_cast<int64_t>(all.claimed_bytes)});
  } else if (all.refused_key) {
    findings.push_back(
        {kIndexMissing, fmt::format("has no memory to index the key {}", *all.refused_key), std::nullopt});
  }
}

}  // namespace

std::vector<metrics::IncompleteReason> Completeness::reasons() {
  const std::lock_guard lock(mutex_);
  Findings findings;
  find_missing_keys(node_, findings);
  find_missing_indexes(node_.state(), findings);
  return reasons_.update(monotonic_now(), findings);
}

}  // namespace guccho::runtime
