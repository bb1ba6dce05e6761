// One FT command at the node of its client, and the steps that those commands share.
#pragma once

#include "node/acl/selector.h"
#include "node/runtime/router/search/cluster_catalog.h"
#include "node/search/catalog/question.h"

namespace guccho::runtime {

// The first error stays in `status` and becomes the reply. Later steps then do nothing.
class SearchJob {
 public:
  SearchJob(Job& its_job, ClusterCatalog& its_catalog);

  // The answers of all workers of all shards.
  struct Answers {
    search::CatalogStamp catalog;
    search::ParsedQuestion question;
    std::vector<std::string> partials;
  };
  Steps ask_shards(search::Question question, Answers& answers);
  // Leaves the whole result of FT.SEARCH or FT.AGGREGATE in `result`. `args` begin with the index's name.
  Steps run_query(search::Args args, bool aggregates, Cursor& result);
  // The user needs this access to every key that the index could cover.
  Status check_rights(const search::Definition& definition, acl::Access access) const;
  void fail(std::string_view error) { status = guccho::fail(std::string(error)); }

  Job& job;
  ClusterCatalog& catalog;
  Status status;
  resp::Buffer output;
  resp::ReplyWriter reply;

 private:
  void set_deadline(search::Topic topic, const search::RequestPtr& request);
  Status parse(search::Question& question, Answers& answers);
  // Leaves `partials` empty if a shard has another catalog.
  Steps ask_with_catalog(search::Question question, std::vector<std::string>& partials);
  Steps add_statistics(search::Question& question);

  const std::shared_ptr<const acl::User> user_;
  Instant began_;
  Instant deadline_;
};

}  // namespace guccho::runtime
