// Asks all shards until their answers cover each slot exactly once, under one catalog.
#include "node/runtime/router/search/search_job.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/commands/permission.h"
#include "node/indexer/answers.h"
#include "node/locks/commit_times.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/search/own_shard.h"
#include "node/runtime/router/transactions/one_moment.h"
#include "node/runtime/worker/connection/rights.h"
#include "node/search/schema/arguments.h"

namespace guccho::runtime {
namespace {

constexpr Millis kLongestQuery = std::chrono::hours(1);

bool is_params(std::string_view arg) {
  return search::same_word(arg, "PARAMS");
}

}  // namespace

SearchJob::SearchJob(Job& its_job, ClusterCatalog& its_catalog, Coordinator& coordinator)
    : job(its_job),
      catalog(its_catalog),
      library(library_of(*job.client)),
      reply(output, search_protocol(*job.client)),
      coordinator_(coordinator),
      user_(job.client->user),
      began_(monotonic_now()),
      deadline_(began_ + job.time_left()) {}

// ---- memory ----

Steps SearchJob::wait_after(Grant grant, std::string_view refusal) {
  if (grant == Grant::kRefuse || monotonic_now() >= deadline_) co_return fail(refusal);
  co_await job.sleep();
}

Steps SearchJob::reserve(uint64_t bytes, std::string_view refusal) {
  while (status) {
    const Grant grant = memory_.reserve(bytes);
    if (grant == Grant::kGo) co_return;
    co_await wait_after(grant, refusal);
  }
}

Grant SearchJob::run_timed(const std::function<void()>& work) {
  const uint64_t began = nanos_now();
  const Grant grant = memory_.run(work);
  work_nanos += nanos_now() - began;
  return grant;
}

Steps SearchJob::run_with_room(std::function<void()> work) {
  while (status) {
    const Grant grant = run_timed(work);
    if (grant == Grant::kGo) co_return;
    co_await wait_after(grant, indexer::kNoRoomForQuery);
  }
}

// The job keeps the new catalog, and a message with it for each shard, which the link copies.
Steps SearchJob::change_catalog(ClusterCatalog::Change change) {
  const uint64_t bytes = job.worker.node().search.catalog()->encoded().size() + job.command().request.size();
  memory_.release();
  deadline_ = monotonic_now() + job.worker.config().router_max_wait;
  co_await reserve(2 * bytes * (1 + job.worker.routes().shard_slots.size()),
                   "OOM The index definitions do not fit into the node's memory");
  co_await catalog.change(job, std::move(change), status);
  memory_.release();
}

// ---- questions ----

Status SearchJob::check_rights(const search::Definition& definition, acl::Access access) const {
  if (user_->unrestricted()) return {};
  std::vector<std::string_view> words = job.command().args;
  std::vector<acl::Request::Key> keys;
  for (const std::string& prefix : definition.prefixes) {
    keys.push_back({.argument = static_cast<uint32_t>(words.size()), .access = access, .is_prefix = true});
    words.emplace_back(prefix);
  }
  const acl::Verdict verdict = user_->check({.command = job.command().spec->id, .arguments = words, .keys = keys});
  if (verdict) return {};
  if (job.client != nullptr)
    note_denial(*job.client,
                commands::denial_entry(*user_, *job.command().spec, words, verdict, acl::LogContext::kTopLevel));
  return guccho::fail("NOPERM User does not have the required permissions to query the index");
}

void SearchJob::set_deadline(search::Topic topic, const search::RequestPtr& request) {
  const Millis timeout = (request ? request->timeout() : std::nullopt).value_or(job.worker.config().search_timeout);
  const bool is_patient = timeout == Millis(0) || topic == search::Topic::kBuild;
  deadline_ = began_ + (is_patient ? kLongestQuery : std::min(timeout, kLongestQuery));
  job.limit_reads(deadline_);
}

Steps SearchJob::parse(search::Question& question, Answers& answers, Status& parsed) {
  const search::CatalogPtr known = catalog.cached();
  question.catalog = known->stamp();
  question.default_dialect = job.worker.config().search_default_dialect;
  question.statistics.clear();
  const search::DefinitionPtr definition = known->find(question.args.front());
  parsed = definition ? check_rights(*definition, acl::kRead) : Status();
  if (!parsed) co_return;
  const uint64_t before = memory_.held();
  const std::function<void()> work = [&] {
    Result<search::ParsedQuestion> result = search::parse_question(question, *known);
    // Valkey has no dialect 1, so its programs name none. Parameters need dialect 2 in any case.
    if (!result && question.default_dialect == 1 && std::ranges::any_of(question.args, is_params)) {
      question.default_dialect = 2;
      result = search::parse_question(question, *known);
    }
    if (result) {
      answers.question = std::move(*result);
      return set_deadline(question.topic, answers.question.request);
    }
    parsed = std::unexpected(result.error());
    // This worker's catalog may be older than the node's. The query's TIMEOUT must then limit the refresh too.
    result = search::parse_question(question, *job.worker.node().search.catalog());
    if (result) set_deadline(question.topic, result->request);
  };
  co_await run_with_room(work);
  request_bytes_ = std::max(request_bytes_, memory_.held() - std::min(before, memory_.held()));
  answers.catalog = question.catalog;
}

Steps SearchJob::ask_shards(search::Question question, Answers& answers) {
  began_ = monotonic_now();
  if (question.topic != search::Topic::kTagValues) return collect_answers(std::move(question), answers);
  return collect_at_one_moment([this, question, &answers] { return collect_answers(question, answers); }, answers);
}

// The deletion of an index's documents needs no such moment.
Steps SearchJob::collect_at_one_moment(std::function<Steps()> collect, Answers& answers) {
  const uint64_t before = memory_.held();
  const auto try_once = [&](bool& is_final) -> Steps {
    answers = {};
    memory_.hold(before);
    first_read_ = Instant::max();
    has_met_transaction_ = false;
    co_await collect();
    is_final = !status || !has_met_transaction_ || job.command().spec->has(commands::kWrite);
  };
  bool ignored = false;
  const procedures::ReadOfAll read{.unlocked = try_once,
                                   .locked = [&](Attempt& /*attempt*/) { return try_once(ignored); }};
  co_await procedures::read_at_one_moment(job, coordinator_, read, status);
}

// An error under the cached catalog counts only after a refresh has confirmed that catalog.
Steps SearchJob::collect_answers(search::Question question, Answers& answers) {
  set_deadline(question.topic, nullptr);
  while (status) {
    Status parsed;
    co_await parse(question, answers, parsed);
    if (status && parsed) {
      const search::RequestPtr& request = answers.question.request;
      const bool needs_statistics = request && request->uses_scores() && search::needs_statistics(request->query());
      if (needs_statistics) co_await add_statistics(question, answers.question);
      if (!needs_statistics || !question.statistics.empty())
        co_await ask_with_catalog(question, answers.question, answers.partials);
      if (!answers.partials.empty()) break;
    }
    job.renew_deadline();
    co_await catalog.refresh(job, status);
    if (status && !parsed && catalog.cached()->stamp() != question.catalog) co_await parse(question, answers, parsed);
    if (status) status = parsed;
  }
  job.limit_reads(Instant::max());
  if (!status && monotonic_now() >= deadline_) fail(indexer::kTimeIsUp);
}

Steps SearchJob::add_statistics(search::Question& question, const search::ParsedQuestion& parsed) {
  const uint64_t before = memory_.held();
  search::Question about_terms = question;
  about_terms.topic = search::Topic::kStatistics;
  std::vector<std::string> partials;
  co_await ask_with_catalog(std::move(about_terms), parsed, partials);
  if (partials.empty()) co_return;
  const std::function<void()> work = [&] {
    search::Statistics sum;
    for (const std::string& partial : partials) {
      if (status) status = sum.add(partial);
    }
    question.statistics = sum.encode();
  };
  co_await run_with_room(work);
  memory_.hold(before + question.statistics.size());
}

Steps SearchJob::ask_with_catalog(search::Question question, const search::ParsedQuestion& parsed,
                                  std::vector<std::string>& partials) {
  const uint64_t before = memory_.held();
  // The counts of terms only weigh the scores.
  const bool reads_documents = question.topic == search::Topic::kMatches || question.topic == search::Topic::kTagValues;
  if (status && can_ask_own_shard(job, question)) {
    ShardQuery::Times times;
    co_await ask_own_shard(job, question, parsed, deadline_, partials, times);
    if (reads_documents && !partials.empty()) {
      first_read_ = std::min(first_read_, times.first_scan);
      has_met_transaction_ |= times.last_transaction >= first_read_;
    }
    size_t bytes = 0;
    for (const std::string& partial : partials) bytes += partial.size();
    if (!partials.empty()) co_return memory_.hold(before + bytes);
  }
  for (bool is_first = true; status; is_first = false) {
    question.timeout = std::chrono::ceil<Millis>(deadline_ - monotonic_now());
    if (question.timeout <= Millis(0)) co_return fail(indexer::kTimeIsUp);
    std::vector<Call> shards;
    const std::function<void()> work = [&] {
      shards = procedures::for_each_shard(job, {.request = encode({"CLUSTER", "SEARCH", question.encode()})});
    };
    co_await run_with_room(work);
    if (!status) co_return;
    for (Call& call : shards) {
      call.kind = {.purpose = Purpose::kAgedReads};
      call.alone = true;  // a slow query must not hold up other clients
    }
    job.renew_deadline();
    const Instant asked = monotonic_now();
    co_await job.at_owners(shards);
    memory_.hold(before);
    status = status_of(job, shards);
    std::vector<std::string_view> answers;
    size_t bytes = 0;
    for (const Call& call : shards) {
      if (!status || call.reply.starts_with('+')) co_return;
      bytes += answers.emplace_back(call.reply).size();
    }
    if (bytes >= kUncheckedBytes && !has_room_for(bytes)) co_return fail(indexer::kNoRoomForResult);
    if (auto joined = indexer::join_answers(answers)) {
      partials = std::move(joined->partials);
      if (reads_documents) {
        first_read_ = std::min(first_read_, asked);
        const auto duration = std::chrono::ceil<Micros>(monotonic_now() - first_read_);
        has_met_transaction_ |= joined->least_age && !locks::CommitTimes::precedes_read(joined->least_age, duration);
      }
      co_return memory_.hold(before + bytes);
    }
    // A slot has changed its owner between two answers.
    job.worker.stats().search_retries.add();
    if (!is_first) co_await job.sleep();
  }
}

// ---- queries ----

// `missing` gets the memory that the query needs beyond what it holds, if that is not there now.
Steps SearchJob::merge(Answers& answers, Cursor& result, uint64_t& missing) {
  constexpr size_t kMergeBudget = 100'000;  // 1 ms
  result.catalog = answers.catalog;
  result.definition = answers.question.definition;
  result.request = answers.question.request;
  result.request_bytes = request_bytes_;
  Result<bool> is_done = false;
  const std::function<void()> work = [&] {
    if (!result.rows) result.rows = result.request->merger(std::move(answers.partials));
    is_done = result.rows->step(kMergeBudget);
  };
  for (;;) {
    if (run_timed(work) != Grant::kGo) co_return void(missing = 1);
    if (!is_done) co_return fail(is_done.error().text);
    if (*is_done) break;
    if (monotonic_now() >= deadline_) co_return fail(indexer::kTimeIsUp);
    co_await job.yield();
  }
  if (const int32_t most = job.worker.config().search_max_results; std::cmp_greater(result.rows->ranked_hits(), most))
    co_return fail(
        fmt::format("LIMIT exceeds maximum of {}, since the query finds more; see search-max-results", most));
  result.rows->set_duration(std::chrono::ceil<Micros>(monotonic_now() - began_));
  const std::optional<search::CursorOptions> cursor = result.request->cursor();
  const uint64_t bytes = kReplyCopies * result.rows->reply_bytes(cursor ? cursor->count : SIZE_MAX);
  if (memory_.reserve(bytes) != Grant::kGo) missing = bytes;
}

// The columns of both sides agree only under one catalog.
Steps SearchJob::collect_both_sides(search::Args args, Answers& answers) {
  for (;;) {
    Answers nearest;
    search::Question question{.kind = search::QueryKind::kHybridText, .args = {args.begin(), args.end()}};
    co_await collect_answers(question, answers);
    question.kind = search::QueryKind::kHybridVector;
    co_await collect_answers(std::move(question), nearest);
    std::ranges::move(nearest.partials, std::back_inserter(answers.partials));
    if (!status || nearest.catalog == answers.catalog) co_return;
    answers = {};
  }
}

// A query that must wait for memory frees its results first, or a crowd of them would leave room for none. It asks the
// shards again once it holds the memory that it was missing.
Steps SearchJob::run_query(search::Args args, search::QueryKind kind, Cursor& result) {
  began_ = monotonic_now();
  memory_.release();
  for (uint64_t expected = 0; status;) {
    uint64_t missing = 0;
    {
      Answers answers;
      const std::function<Steps()> collect = [&] {
        if (kind == search::QueryKind::kHybridText) return collect_both_sides(args, answers);
        return collect_answers({.kind = kind, .args = {args.begin(), args.end()}}, answers);
      };
      co_await collect_at_one_moment(collect, answers);
      memory_.hold(memory_.held() - std::min(expected, memory_.held()));
      if (status) co_await merge(answers, result, missing);
    }
    if (missing == 0) co_return;
    result.rows.reset();
    result.request.reset();
    expected = memory_.start_over() + missing;
    co_await reserve(expected, indexer::kNoRoomForResult);
  }
}

}  // namespace guccho::runtime
