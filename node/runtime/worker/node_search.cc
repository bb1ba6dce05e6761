// Hands catalogs and questions to the workers.
#include "node/runtime/worker/node_search.h"

#include "node/base/clock.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

void add_to_workers(Workers& workers, ShardQuery::Order&& order) {
  Worker& home = workers.at(order.reply_to.worker);
  order.slots = home.routes().owned;
  const auto query = std::make_shared<ShardQuery>(std::move(order), workers.size());
  for (const auto& worker : workers.all()) {
    if (worker.get() != &home) worker->post([&searches = worker->searches(), query] { searches.add(query); });
  }
  home.searches().add(query);
}

// Parses the question, and gives it to all workers. Returns false while it waits for memory.
bool start_query(Workers& workers, const search::Question& question, const search::Catalog& catalog,
                 ShardQuery::Order& order) {
  Worker& home = workers.at(order.reply_to.worker);
  Result<search::ParsedQuestion> parsed;
  const Grant grant = order.memory->run([&] { parsed = search::parse_question(question, catalog); });
  const bool is_wanted = home.has_client(order.reply_to.client_id) && monotonic_now() < order.deadline;
  if (grant == Grant::kWait && is_wanted) return false;
  if (grant != Grant::kGo) parsed = fail(std::string(indexer::kNoRoomForQuery));
  if (!parsed) {
    workers.complete(order.reply_to, ShardQuery::error_reply(parsed.error().text), Workers::Errors::kUncounted);
    return true;
  }
  order.question = std::move(*parsed);
  add_to_workers(workers, std::move(order));
  return true;
}

}  // namespace

void NodeSearch::set_catalog(search::CatalogPtr catalog) {
  catalog_.store(std::move(catalog));
  is_unlogged_.store(false);
  ++generation_;
}

void NodeSearch::set_unlogged_catalog(search::CatalogPtr catalog) {
  set_catalog(std::move(catalog));
  is_unlogged_.store(true);
}

void NodeSearch::start(ShardQuery::Order&& order) {
  add_to_workers(node_.workers, std::move(order));
}

void NodeSearch::answer(const search::Question& question, search::CatalogPtr catalog, bool tells_age,
                        commands::Deferred reply_to) {
  auto order = std::make_unique<ShardQuery::Order>();
  order->memory = std::make_unique<MemoryReservation>(MemoryUse::kQuestion);
  order->command = command_of(question.topic, question.kind);
  order->catalog = catalog->stamp();
  order->deadline = monotonic_now() + question.timeout;
  order->reply_to = reply_to;
  order->tells_age = tells_age;
  if (start_query(node_.workers, question, *catalog, *order)) return;
  struct Waiting {
    std::unique_ptr<ShardQuery::Order> order;
    std::string bytes;
    search::Question question = {};  // refers to `bytes`
    MemoryReservation memory{MemoryUse::kRouter};
  };
  const std::shared_ptr<Waiting> waiting(new Waiting{std::move(order), question.encode()});
  waiting->question = search::Question::decode(waiting->bytes).value();
  waiting->memory.hold(waiting->bytes.size() + question.statistics.size());
  node_.workers.at(reply_to.worker).searches().add_waiting([this, waiting, catalog = std::move(catalog)] {
    return start_query(node_.workers, waiting->question, *catalog, *waiting->order);
  });
}

}  // namespace guccho::runtime
