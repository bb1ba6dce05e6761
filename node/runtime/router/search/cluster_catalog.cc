// A change reads all shards, is decided by the owner of slot 0, and is then copied to the other shards.
#include "node/runtime/router/search/cluster_catalog.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/search/catalog/changes.h"
#include "node/search/catalog/question.h"

namespace guccho::runtime {
namespace {

// A repeated copy does no harm, so the router may treat it as a read.
Steps copy_catalog(Job& job, search::CatalogPtr catalog, std::vector<Call>& shards) {
  const Message copy{.request = encode({"CLUSTER", "SETINDEXES", catalog->encoded()})};
  for (Call& call : shards) call = {.message = copy, .route = Route(call.route.slot())};
  co_await job.at_owners(shards);
  for (const Call& call : shards) {
    if (call.ok() && job.command().spec != nullptr && job.command().spec->has(commands::kWrite))
      job.note_write_at(call.upstream);
  }
  // The change is decided, and a shard that refuses writes must still answer queries.
  for (Call& call : shards) {
    if (call.ok() || call.state != Call::State::kDone) continue;
    Call unlogged{.message = {.request = encode({"CLUSTER", "USEINDEXES", catalog->encoded()})},
                  .route = Route(call.route.slot())};
    co_await job.at_owner(unlogged);
    if (unlogged.ok()) call = std::move(unlogged);
  }
}

// A shard that has the catalog `known` does not send it.
std::string_view catalog_in(const Call& call, const search::Catalog& known) {
  return call.reply.starts_with('+') ? std::string_view(known.encoded()) : resp::text_of(call.reply);
}

Result<search::CatalogPtr> newest_of(std::span<const Call> shards, const search::CatalogPtr& known) {
  search::CatalogPtr newest = search::Catalog::empty();
  for (const Call& call : shards) {
    const std::string_view bytes = catalog_in(call, *known);
    if (bytes == newest->encoded()) continue;
    const Result<search::CatalogPtr> other = bytes == known->encoded() ? known : search::Catalog::decode(bytes);
    if (!other) return fail("ERR " + other.error().text);
    if ((*other)->stamp() > newest->stamp()) newest = *other;
  }
  return newest;
}

// Such a primary would answer with an unknown subcommand.
Status check_primaries(const Job& job) {
  for (const cluster::NodeView& node : job.view().nodes) {
    if (node.slot_count != 0 && node.is_other_server())
      return fail("ERR Search needs Guccho on all primaries, and this one runs another server: " +
                  name_of(job.view(), node.id));
  }
  return {};
}

}  // namespace

Status status_of(const Job& job, std::span<const Call> calls) {
  const auto failed = std::ranges::find_if_not(calls, &Call::ok);
  if (failed == calls.end()) return {};
  // That error says that the command has run, which is true only of this call.
  if (failed->fault == Fault::kReplyTooLarge) return fail("OOM A shard's answer does not fit into the node's memory");
  const Status supported = check_primaries(job);
  return supported ? fail(job.failure(*failed)) : supported;
}

Steps ClusterCatalog::refresh(Job& job, Status& status) {
  if (!status) co_return;
  const search::CatalogPtr known = cached_;  // another job may replace it meanwhile
  std::vector<Call> shards =
      procedures::for_each_shard(job, {.request = encode({"CLUSTER", "GETINDEXES", known->stamp().text()})});
  for (Call& call : shards) call.purpose = Purpose::kQuestions;
  co_await job.at_owners(shards);
  status = status_of(job, shards);
  if (!status) co_return;
  const Result<search::CatalogPtr> newest = newest_of(shards, known);
  if (!newest) {
    status = std::unexpected(newest.error());
    co_return;
  }
  std::erase_if(shards, [&](const Call& call) { return catalog_in(call, *known) == (*newest)->encoded(); });
  co_await copy_catalog(job, *newest, shards);
  status = status_of(job, shards);
  cached_ = *newest;
}

Steps ClusterCatalog::change(Job& job, Change change, Status& status) {
  for (job.renew_deadline();;) {
    co_await refresh(job, status);
    if (!status) co_return;
    const Result<search::CatalogPtr> next = change(*cached_);
    if (!next) {
      status = std::unexpected(next.error());
      co_return;
    }
    Call order{.message = {.request = encode({"CLUSTER", "SETINDEXES", (*next)->encoded(), "NEXT"}), .writes = true},
               .route = Route(Slot())};
    co_await job.at_owner(order);
    if (resp::text_of(order.reply) == search::kOtherCatalog) {
      if (job.is_overdue()) status = fail("TRYAGAIN Other clients keep changing the indexes");
      continue;
    }
    status = status_of(job, {&order, 1});
    if (!status) co_return;
    // The change holds from here on. A shard that misses this copy gets one before it answers a query.
    std::vector<Call> shards = procedures::for_each_shard(job, {});
    std::erase_if(shards, [](const Call& call) { return call.route.slot() == Slot(); });
    co_await copy_catalog(job, *next, shards);
    cached_ = *next;
    co_return;
  }
}

Steps ClusterCatalog::drop_all(Job& job) {
  Status status;
  job.renew_deadline();
  co_await refresh(job, status);
  const Change drop = [](const search::Catalog& catalog) { return search::without_indexes(catalog); };
  if (!cached_->contents().indexes.empty()) co_await change(job, drop, status);
  if (!status)
    log::warning("A transaction has flushed the keys, and their indexes may remain: {}", status.error().text);
}

void ClusterCatalog::watch_shards(WorkerState& worker, Jobs& jobs) {
  const RouteTable& routes = worker.routes();
  if (!routes.is_primary || routes.shard_slots.size() < (routes.owned.empty() ? 1 : 2)) return;
  if (monotonic_now() < next_repair_ || worker.node().search.catalog()->stamp().version == 0) return;
  std::vector<NodeId> primaries;
  primaries.reserve(routes.shard_slots.size());
  for (const Slot slot : routes.shard_slots) primaries.push_back(worker.view().owner_of(slot)->id);
  // FLUSHALL changes only the catalog of the owner of slot 0.
  const uint64_t generation = worker.node().search.generation();
  if (std::exchange(seen_generation_, generation) != generation && routes.owned.contains(Slot()))
    repaired_primaries_.clear();
  if (primaries == repaired_primaries_ && !worker.node().search.has_unlogged_catalog()) return;
  next_repair_ = Instant::max();
  jobs.start([this, &primaries](Job& job) { return repair(job, primaries); }, nullptr, 0);
}

Steps ClusterCatalog::repair(Job& job, std::vector<NodeId> primaries) {
  constexpr Millis kPauseAfterFailure{5000};
  Status status;
  co_await refresh(job, status);
  // A node without slots may come from another cluster. Its catalog must not win once SETSLOT gives it a slot.
  // A node with slots uses the same command to log a catalog that it took while it refused writes.
  const bool needs_copy = job.worker.routes().owned.empty() || job.worker.node().search.has_unlogged_catalog();
  if (status && needs_copy && cached_->stamp().version != 0) {
    Call own{.message = {.request = encode({"CLUSTER", "SETINDEXES", cached_->encoded(), "FIRST"})},
             .node = job.view().self().id};
    co_await job.at_node(own, job.time_left());
    status = status_of(job, {&own, 1});
  }
  if (status) repaired_primaries_ = std::move(primaries);
  next_repair_ = monotonic_now() + (status ? Millis(0) : kPauseAfterFailure);
}

}  // namespace guccho::runtime
