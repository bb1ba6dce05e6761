// The commands that read indexes and cursors.
#include <fmt/core.h>

#include "node/base/clock.h"
#include "node/indexer/answers.h"
#include "node/runtime/router/search/procedures.h"
#include "node/search/schema/arguments.h"

namespace guccho::runtime::procedures {
namespace {

constexpr std::string_view kNoSuchCursor = "Cursor not found";

void keep_cursor(SearchJob& search, uint64_t id, std::unique_ptr<Cursor> cursor) {
  if (!search.job.worker.node().search.cursors().put(id, std::move(cursor), monotonic_now()))
    search.fail(fmt::format("Too many cursors allocated: a node keeps at most {}", Cursors::kMost));
}

// Returns whether rows are left.
bool write_rows(SearchJob& search, search::Merger& rows, size_t most_rows) {
  const uint64_t began = nanos_now();
  const bool has_more = rows.write(search.reply, most_rows);
  search.work_nanos += nanos_now() - began;
  return has_more;
}

void write_page(SearchJob& search, uint64_t id, std::unique_ptr<Cursor> cursor, bool is_new) {
  search.reply.array(2);
  const bool has_more = write_rows(search, *cursor->rows, cursor->options.count);
  search.reply.integer(has_more ? static_cast<int64_t>(id) : 0);
  if (!has_more) return;
  if (is_new && !Cursors::has_room_for(*cursor))
    return search.fail("OOM The cursor does not fit into the node's memory beside the open ones");
  keep_cursor(search, id, std::move(cursor));
}

// After a refusal, the cursor stays as it was.
Steps read_page(SearchJob& search, uint64_t id, std::unique_ptr<Cursor> cursor, size_t count) {
  if (count == 0) count = cursor->options.count;
  co_await search.reserve(SearchJob::kReplyCopies * cursor->rows->reply_bytes(count), indexer::kNoRoomForResult);
  if (!search.status) co_return keep_cursor(search, id, std::move(cursor));
  cursor->options.count = count;
  write_page(search, id, std::move(cursor), false);
}

// Two nodes can have the same number in their cursors' IDs, so each of them is asked.
Steps forward_to_cursor(SearchJob& search, uint64_t id) {
  Job& job = search.job;
  std::vector<Call> calls;
  for (const cluster::NodeView& node : job.view().nodes) {
    if (!job.client->of_router && &node != &job.view().self() && Cursors::may_be_at(id, node.id))
      calls.push_back({.message = {.request = job.command().request}, .alone = true, .node = node.id});
  }
  co_await job.at_nodes(calls, job.time_left());
  const auto found = std::ranges::find_if(calls, &Call::ok);
  if (found == calls.end()) co_return search.fail(fmt::format("{}, id: {}", kNoSuchCursor, id));
  search.reply.raw(found->reply);
}

}  // namespace

Steps list_indexes(SearchJob& search) {
  co_await search.catalog.refresh(search.job, search.status);
  const auto& indexes = search.catalog.cached()->contents().indexes;
  search.reply.set(indexes.size());
  for (const auto& [name, definition] : indexes) search.reply.bulk(name);
}

// The options are Valkey's. The figures here are always those of all shards.
Steps describe_index(SearchJob& search) {
  constexpr std::string_view kOptions[] = {"LOCAL",      "PRIMARY",    "CLUSTER",     "ALLSHARDS",
                                           "SOMESHARDS", "CONSISTENT", "INCONSISTENT"};
  for (const std::string_view arg : search::Args(search.job.command().args).subspan(2)) {
    if (std::ranges::none_of(kOptions, [arg](std::string_view option) { return search::same_word(arg, option); }))
      co_return search.fail("Unknown argument `" + search::excerpt(arg) + "`");
  }
  search::Question question{.topic = search::Topic::kFigures, .args = {search.job.command().args[1]}};
  SearchJob::Answers answers;
  co_await search.ask_shards(std::move(question), answers);
  if (search.status) write_info(search.reply, *answers.question.definition, indexer::join_figures(answers.partials));
}

Steps list_tags(SearchJob& search) {
  search::Question question{.topic = search::Topic::kTagValues,
                            .args = {search.job.command().args[1], search.job.command().args[2]}};
  SearchJob::Answers answers;
  co_await search.ask_shards(std::move(question), answers);
  Result<std::set<std::string_view>> tags;
  const std::function<void()> join = [&] { tags = indexer::join_tags(answers.partials); };
  co_await search.run_with_room(join);
  if (!tags) co_return search.fail(tags.error().text);
  size_t bytes = 0;
  for (const std::string_view tag : *tags) bytes += tag.size() + search::kPairFraming;
  co_await search.reserve(SearchJob::kReplyCopies * bytes, indexer::kNoRoomForResult);
  if (!search.status) co_return;
  search.reply.set(tags->size());
  for (const std::string_view tag : *tags) search.reply.bulk(tag);
}

Steps query_index(SearchJob& search) {
  Job& job = search.job;
  auto result = std::make_unique<Cursor>();
  auto kind = search::QueryKind::kSearch;
  if (job.command().spec->search == commands::SearchAction::kAggregate) kind = search::QueryKind::kAggregate;
  if (job.command().spec->search == commands::SearchAction::kHybrid) kind = search::QueryKind::kHybridText;
  co_await search.run_query(search::Args(job.command().args).subspan(1), kind, *result);
  if (!search.status) co_return;
  if (const std::optional<search::CursorOptions> options = result->request->cursor()) {
    result->options = *options;
    write_page(search, Cursors::make_id(job.view().self().id, job.jobs.random().next()), std::move(result), true);
  } else {
    write_rows(search, *result->rows, SIZE_MAX);
  }
}

Steps use_cursor(SearchJob& search) {
  Job& job = search.job;
  search::ArgumentReader args(search::Args(job.command().args).subspan(2));
  const std::string_view index = args.text();
  const auto id = static_cast<uint64_t>(args.integer(0, INT64_MAX));
  const auto count = static_cast<size_t>(args.consume("COUNT") ? args.integer(0, INT32_MAX) : 0);
  if (!args.at_end()) args.reject_unknown();
  search.status = args.status();
  // The rights depend on the index's current prefixes.
  co_await search.catalog.refresh(job, search.status);
  if (!search.status) co_return;
  const search::DefinitionPtr definition = search.catalog.cached()->find(index);
  if (!definition) co_return search.fail(search::excerpt(index) + ": no such index");
  search.status = search.check_rights(*definition, acl::kRead);
  if (!search.status) co_return;
  std::unique_ptr<Cursor> cursor = job.worker.node().search.cursors().take(id, *definition);
  if (!cursor) {
    co_await forward_to_cursor(search, id);
  } else if (job.command().spec->search == commands::SearchAction::kDeleteCursor) {
    search.reply.ok();
  } else {
    co_await read_page(search, id, std::move(cursor), count);
  }
}

}  // namespace guccho::runtime::procedures
