// Hands catalogs and questions to the workers.
#include "node/runtime/worker/node_search.h"

#include "node/base/clock.h"
#include "node/runtime/state/shard_query.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

void NodeSearch::set_catalog(search::CatalogPtr catalog) {
  catalog_.store(std::move(catalog));
  ++generation_;
}

void NodeSearch::answer(search::ParsedQuestion&& question, search::CatalogStamp catalog, commands::Deferred reply_to) {
  Worker& home = node_.workers.at(reply_to.worker);
  const Instant deadline = monotonic_now() + question.timeout;
  const auto query = std::make_shared<ShardQuery>(
      ShardQuery::Order{std::move(question), catalog, home.routes().owned, deadline, reply_to}, node_.workers.size());
  for (const auto& worker : node_.workers.all()) {
    if (worker.get() != &home) worker->post([&searches = worker->searches(), query] { searches.add(query); });
  }
  home.searches().add(query);
}

}  // namespace guccho::runtime
