// The client's own connection passes the output gate in place of the router's link.
#include "node/runtime/router/search/own_shard.h"

namespace guccho::runtime {

bool can_ask_own_shard(const Job& job, const search::Question& question) {
  NodeState& node = job.worker.node();
  const config::Config& config = job.worker.config();
  const bool is_query = question.topic == search::Topic::kMatches || question.topic == search::Topic::kStatistics;
  const bool is_open = !node.loading() && !node.intake.is_marked() && !config.await_data && !node.busy_scripts.any();
  return is_query && is_open && job.client != nullptr && job.worker.routes().serves_all && !config.linearizable_reads &&
         question.catalog == node.search.catalog()->stamp();
}

Steps ask_own_shard(Job& job, const search::Question& question, search::ParsedQuestion parsed, Instant deadline,
                    std::vector<std::string>& partials, ShardQuery::Times& times) {
  parsed.topic = question.topic;
  if (!question.statistics.empty() && !parsed.statistics.add(question.statistics)) co_return;
  const auto answer = std::make_shared<std::optional<std::pair<std::vector<std::string>, ShardQuery::Times>>>();
  job.client->replies.note_use_of_data();
  job.worker.node().search.start({.question = std::move(parsed),
                                  .command = command_of(question.topic, question.kind),
                                  .catalog = question.catalog,
                                  .deadline = deadline,
                                  .reply_to = {.worker = job.worker.index(), .client_id = job.client->id},
                                  .take_partials = [answer, &jobs = job.jobs, id = job.id()](
                                                       std::vector<std::string> all, ShardQuery::Times its_times) {
                                    answer->emplace(std::move(all), its_times);
                                    jobs.wake(id);
                                  }});
  while (!*answer) co_await job.sleep();
  std::tie(partials, times) = std::move(**answer);
}

}  // namespace guccho::runtime
