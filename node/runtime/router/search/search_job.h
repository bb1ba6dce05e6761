// One FT command at the node of its client, and the steps that those commands share.
#pragma once

#include "node/acl/selector.h"
#include "node/runtime/router/search/client_library.h"
#include "node/runtime/router/search/cluster_catalog.h"
#include "node/runtime/router/transactions/coordinator.h"
#include "node/search/catalog/question.h"

namespace guccho::runtime {

// The first error stays in `status` and becomes the reply. Later steps then do nothing.
class SearchJob {
 public:
  // A reply is written into the job's buffer, and copied into that of the client.
  static constexpr uint64_t kReplyCopies = 2;
  // A smaller reply fits into the margin below the memory limit.
  static constexpr size_t kUncheckedBytes = size_t{64} << 10;

  SearchJob(Job& its_job, ClusterCatalog& its_catalog, Coordinator& coordinator);

  // The answers of all workers of all shards.
  struct Answers {
    search::CatalogStamp catalog;
    search::ParsedQuestion question;
    std::vector<std::string> partials;
  };
  Steps ask_shards(search::Question question, Answers& answers);
  // Leaves the whole result of a query command in `result`, with room for its first reply. `args` begin with the
  // index's name. FT.HYBRID has the kind of its text.
  Steps run_query(search::Args args, search::QueryKind kind, Cursor& result);
  Steps change_catalog(ClusterCatalog::Change change);
  // Both wait for memory, or fail. `work` runs again after an interruption.
  Steps reserve(uint64_t bytes, std::string_view refusal);
  Steps run_with_room(std::function<void()> work);
  // The user needs this access to every key that the index could cover.
  Status check_rights(const search::Definition& definition, acl::Access access) const;
  void fail(std::string_view error) { status = guccho::fail(std::string(error)); }

  Job& job;
  ClusterCatalog& catalog;
  const ClientLibrary library;
  Status status;
  resp::Buffer output;
  resp::ReplyWriter reply;
  uint64_t work_nanos = 0;  // at this node, without the time in which it waits

 private:
  void set_deadline(search::Topic topic, const search::RequestPtr& request);
  Grant run_timed(const std::function<void()>& work);
  Steps wait_after(Grant grant, std::string_view refusal);
  Steps parse(search::Question& question, Answers& answers, Status& parsed);
  Steps collect_answers(search::Question question, Answers& answers);
  Steps collect_at_one_moment(std::function<Steps()> collect, Answers& answers);
  Steps collect_both_sides(search::Args args, Answers& answers);
  Steps merge(Answers& answers, Cursor& result, uint64_t& missing);
  // Leaves `partials` empty if a shard has another catalog.
  Steps ask_with_catalog(search::Question question, const search::ParsedQuestion& parsed,
                         std::vector<std::string>& partials);
  Steps add_statistics(search::Question& question, const search::ParsedQuestion& parsed);

  Coordinator& coordinator_;
  const std::shared_ptr<const acl::User> user_;
  Instant began_;
  Instant deadline_;
  Instant first_read_ = Instant::max();  // of documents, in this try
  bool has_met_transaction_ = false;     // in this try, so it may have seen half of one
  MemoryReservation memory_{MemoryUse::kQuery};
  uint64_t request_bytes_ = 0;  // of the parsed query
};

}  // namespace guccho::runtime
