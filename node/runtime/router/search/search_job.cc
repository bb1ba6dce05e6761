// Asks all shards until their answers cover each slot exactly once, under one catalog.
#include "node/runtime/router/search/search_job.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/commands/permission.h"
#include "node/indexer/answers.h"
#include "node/indexer/stored_keys.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/worker/connection/rights.h"

namespace guccho::runtime {
namespace {

constexpr Millis kLongestQuery = std::chrono::hours(1);

bool has_room_for_copies(size_t bytes) {
  return bytes < indexer::kUncheckedResultBytes || has_room_for(2 * bytes);
}

}  // namespace

SearchJob::SearchJob(Job& its_job, ClusterCatalog& its_catalog)
    : job(its_job), catalog(its_catalog), reply(output, job.client->resp), user_(job.client->user) {}

Status SearchJob::check_rights(const search::Definition& definition, acl::Access access) const {
  if (user_->unrestricted()) return {};
  std::vector<std::string_view> words = job.args;
  std::vector<acl::Request::Key> keys;
  for (const std::string& prefix : definition.prefixes) {
    keys.push_back({.argument = static_cast<uint32_t>(words.size()), .access = access, .is_prefix = true});
    words.emplace_back(prefix);
  }
  const acl::Verdict verdict = user_->check({.command = job.spec->id, .arguments = words, .keys = keys});
  if (verdict) return {};
  if (job.client != nullptr)
    note_denial(*job.client, commands::denial_entry(*user_, *job.spec, words, verdict, acl::LogContext::kTopLevel));
  return guccho::fail("NOPERM User does not have the required permissions to query the index");
}

void SearchJob::set_deadline(search::Topic topic, const search::RequestPtr& request) {
  const Millis timeout = (request ? request->timeout() : std::nullopt).value_or(job.worker.config().search_timeout);
  const bool is_patient = timeout == Millis(0) || topic == search::Topic::kBuild;
  deadline_ = began_ + (is_patient ? kLongestQuery : std::min(timeout, kLongestQuery));
  job.limit_reads(deadline_);
}

Status SearchJob::parse(search::Question& question, Answers& answers) {
  question.catalog = catalog.cached()->stamp();
  question.default_dialect = job.worker.config().search_default_dialect;
  question.statistics.clear();
  if (const search::DefinitionPtr definition = catalog.cached()->find(question.args.front())) {
    if (Status allowed = check_rights(*definition, acl::kRead); !allowed) return allowed;
  }
  Result<search::ParsedQuestion> parsed = search::parse_question(question, *catalog.cached());
  if (!parsed) {
    // This worker's catalog may be older than the node's. The query's TIMEOUT must then limit the refresh too.
    if (const auto with_own = search::parse_question(question, *job.worker.node().search.catalog()))
      set_deadline(question.topic, with_own->request);
    return std::unexpected(parsed.error());
  }
  set_deadline(question.topic, parsed->request);
  answers.catalog = question.catalog;
  answers.question = std::move(*parsed);
  return {};
}

// An error under the cached catalog counts only after a refresh has confirmed that catalog.
Steps SearchJob::ask_shards(search::Question question, Answers& answers) {
  began_ = monotonic_now();
  deadline_ = began_ + job.worker.config().search_timeout;
  job.limit_reads(deadline_);
  while (status) {
    const Status parsed = parse(question, answers);
    if (parsed) {
      const search::RequestPtr& request = answers.question.request;
      const bool needs_statistics = request && request->uses_scores() && search::needs_statistics(request->query());
      if (needs_statistics) co_await add_statistics(question);
      if (!needs_statistics || !question.statistics.empty()) co_await ask_with_catalog(question, answers.partials);
      if (!answers.partials.empty()) break;
    }
    job.renew_deadline();
    co_await catalog.refresh(job, status);
    if (status && !parsed && catalog.cached()->stamp() == question.catalog) status = parsed;
    if (status && !parsed) status = parse(question, answers);
  }
  job.limit_reads(Instant::max());
  if (!status && monotonic_now() >= deadline_) fail(indexer::kTimeIsUp);
}

Steps SearchJob::add_statistics(search::Question& question) {
  search::Question about_terms = question;
  about_terms.topic = search::Topic::kStatistics;
  std::vector<std::string> partials;
  co_await ask_with_catalog(std::move(about_terms), partials);
  search::Statistics sum;
  for (const std::string& partial : partials) {
    if (status) status = sum.add(partial);
  }
  if (!partials.empty()) question.statistics = sum.encode();
}

Steps SearchJob::ask_with_catalog(search::Question question, std::vector<std::string>& partials) {
  for (bool is_first = true; status; is_first = false) {
    question.timeout = std::chrono::ceil<Millis>(deadline_ - monotonic_now());
    if (question.timeout <= Millis(0)) co_return fail(indexer::kTimeIsUp);
    std::vector<Call> shards =
        procedures::for_each_shard(job, {.request = encode({"CLUSTER", "SEARCH", question.encode()})});
    for (Call& call : shards) {
      call.purpose = Purpose::kQuestions;
      call.alone = true;  // a slow query must not hold up other clients
    }
    job.renew_deadline();
    co_await job.at_owners(shards);
    status = status_of(job, shards);
    std::vector<std::string_view> answers;
    size_t bytes = 0;
    for (const Call& call : shards) {
      // An idle connection would keep its large buffers.
      if (call.lease && call.reply.size() > reply_allowance() / Upstreams::kMaxIdle + indexer::kUncheckedResultBytes)
        call.lease->spoil();
      if (!status || call.reply.starts_with('+')) co_return;
      bytes += answers.emplace_back(call.reply).size();
    }
    if (!has_room_for_copies(bytes)) co_return fail(indexer::kNoRoomForResult);
    if (auto joined = indexer::join_answers(answers)) {
      partials = std::move(*joined);
      co_return;
    }
    // A slot has changed its owner between two answers.
    job.worker.stats().search_retries.add();
    if (!is_first) co_await job.sleep();
  }
}

Steps SearchJob::run_query(search::Args args, bool aggregates, Cursor& result) {
  constexpr size_t kMergeBudget = 100'000;  // 1 ms
  search::Question question{.aggregates = aggregates, .args = {args.begin(), args.end()}};
  Answers answers;
  co_await ask_shards(std::move(question), answers);
  if (!status) co_return;
  result.catalog = answers.catalog;
  result.definition = answers.question.definition;
  result.request = answers.question.request;
  result.rows = result.request->merger(std::move(answers.partials));
  for (;;) {
    const Result<bool> is_done = result.rows->step(kMergeBudget);
    if (!is_done) co_return fail(is_done.error().text);
    if (!has_room_for_copies(result.rows->memory())) co_return fail(indexer::kNoRoomForResult);
    if (*is_done) co_return;
    if (monotonic_now() >= deadline_) co_return fail(indexer::kTimeIsUp);
    result.memory.set(result.rows->memory());
    co_await job.yield();
  }
}

}  // namespace guccho::runtime
