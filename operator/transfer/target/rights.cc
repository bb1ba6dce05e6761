// The commands of a transfer, each tried once.
#include "operator/transfer/target/rights.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/random.h"
#include "node/types/definition.h"

namespace guccho::transfer {
namespace {

Status try_marks(Feed& feed) {
  feed.add_to_all(Words{"CLUSTER", "INTAKEMARK", "", ""});
  feed.add_to_all(Words{"WAIT", "0", "1"});
  return {};
}

Status try_all_writes(Feed& feed) {
  // Only a pattern for all keys matches both.
  for (const std::string& key : {std::string(), fmt::format("{:x}", random_seed())})
    feed.add_to_all(Words{"SET", key, ""});
  const types::Definition::Requests for_all_types = {
      {"FLUSHALL", "SYNC"}, {"FUNCTION", "FLUSH"}, {"FUNCTION", "LOAD", "REPLACE", ""},
      {"SELECT", "65535"},  {"UNLINK", ""},        {"PEXPIREAT", "", "1"}};
  for (const auto& request : for_all_types) feed.add_to_all(request);
  for (const types::Definition* type : types::all_definitions()) {
    for (const auto& request : type->sample_requests()) feed.add_to_all(request);
  }
  return {};
}

}  // namespace

Status rehearse(const Cluster& cluster, const std::vector<Shard>& shards, Attempt& attempt, const Writes& write) {
  Feed feed(cluster, shards, attempt, Feed::Mode::kRehearsal);
  if (!feed.status()) {
    if (!is_reply(feed.status().error(), "NOPERM")) return feed.status();
    const std::string why = "the user's rights cannot be checked: " + feed.status().error().text;
    if (std::ranges::any_of(shards, [](const Shard& shard) { return shard.keys != 0; })) return fail(why);
    attempt.progress().say(why);
    return {};
  }
  const Status written = write(feed);
  return feed.settle() ? written : feed.status();
}

Status check_rights(const Cluster& cluster, const std::vector<Shard>& shards, Attempt& attempt, const Writes& write) {
  if (Status marks = rehearse(cluster, shards, attempt, try_marks); !marks) return marks;
  Status all = rehearse(cluster, shards, attempt, try_all_writes);
  if (all || !write || !is_reply(all.error(), "NOPERM")) return all;
  return rehearse(cluster, shards, attempt, write);
}

}  // namespace guccho::transfer
