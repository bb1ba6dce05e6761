// Chooses the procedure of an FT command, and gives the command its reply and its statistics.
#include "node/runtime/router/search/procedures.h"

#include <fmt/core.h>

#include "node/base/clock.h"
#include "node/indexer/answers.h"

namespace guccho::runtime::procedures {
namespace {

Steps procedure_of(SearchJob& search) {
  using enum commands::SearchAction;
  switch (search.job.command().spec->search) {
    case kCreate:
      return create_index(search);
    case kAlter:
      return alter_index(search);
    case kDrop:
    case kDropWithDocuments:
      return drop_index(search);
    case kAddAlias:
    case kUpdateAlias:
    case kDeleteAlias:
      return change_alias(search);
    case kDescribe:
      return describe_index(search);
    case kListTags:
      return list_tags(search);
    case kSearch:
    case kAggregate:
    case kHybrid:
      return query_index(search);
    case kReadCursor:
    case kDeleteCursor:
      return use_cursor(search);
    case kList:
    case kNone:
      break;
  }
  return list_indexes(search);
}

// The command's latency includes the wait for the shards. Its total time does not, since each shard adds its own work.
void count_call(SearchJob& search, uint64_t client, uint64_t nanos) {
  WorkerState& worker = search.job.worker;
  const commands::CommandSpec& spec = *search.job.command().spec;
  metrics::CommandStats& stats = worker.stats().commands[spec.id];
  stats.record(nanos, search.work_nanos);
  if (!search.status) stats.failed.add();
  if (!search.status && search.status.error().text == indexer::kTimeIsUp) worker.stats().search_timeouts.add();
  const commands::CommandCost cost{.micros = nanos / 1000, .reply_bytes = search.output.size()};
  if (commands::may_be_logged(worker.config(), search.job.command().args.size(), search.job.command().request.size(),
                              cost))
    worker.node().command_logs.note(worker.config(), spec, search.job.command().args, cost, worker.now(), client);
}

}  // namespace

Steps search_command(Job& job, ClusterCatalog& catalog, Coordinator& coordinator) {
  const uint64_t began = nanos_now();
  const uint64_t client = job.client->id;
  SearchJob search(job, catalog, coordinator);
  if (job.client->db == Database() || job.command().spec->search == commands::SearchAction::kList) {
    job.outlives_client = job.command().spec->has(commands::kWrite);
    co_await procedure_of(search);
  } else {
    search.fail("Cannot create or use an index on db != 0");
  }
  constexpr size_t kUncheckedReply = size_t{32} << 10;
  const bool lists = job.command().spec->search == commands::SearchAction::kList ||
                     job.command().spec->search == commands::SearchAction::kDescribe;
  if (lists && search.output.size() > kUncheckedReply && !has_room_for(search.output.size()))
    search.fail(kNoRoomForReply);
  count_call(search, client, nanos_now() - began);
  if (search.status) co_return job.answer(search.output.view());
  const std::string error = worded_for(search.library, search.status.error().text,
                                       job.command().args.size() > 1 ? job.command().args[1] : "");
  const std::string_view code = std::string_view(error).substr(0, error.find(' '));
  if (std::ranges::all_of(code, [](char letter) { return letter >= 'A' && letter <= 'Z'; })) co_return job.fail(error);
  // Most errors of search have no code, and some begin with a user's text. That must not become a metric's label.
  job.worker.stats().errors.record("ERR");
  search.output.clear();
  search.reply.error(error);
  job.answer(search.output.view());
}

}  // namespace guccho::runtime::procedures
