// The commands of a transfer, each tried once.
#include "operator/transfer/target/rights.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/random.h"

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
  const std::vector<std::vector<std::string_view>> commands = {{"FLUSHALL", "SYNC"},
                                                               {"FUNCTION", "FLUSH"},
                                                               {"FUNCTION", "LOAD", "REPLACE", ""},
                                                               {"SELECT", "65535"},
                                                               {"UNLINK", ""},
                                                               {"MSET", "", ""},
                                                               {"SETRANGE", "", "0", ""},
                                                               {"RPUSH", "", ""},
                                                               {"SADD", "", ""},
                                                               {"ZADD", "", "0", ""},
                                                               {"HSET", "", "", ""},
                                                               {"HPEXPIREAT", "", "1", "FIELDS", "1", ""},
                                                               {"RESTORE", "", "0", ""},
                                                               {"XADD", "", "1", "", ""},
                                                               {"XSETID", "", "1"},
                                                               {"PEXPIREAT", "", "1"}};
  for (const auto& command : commands) feed.add_to_all(command);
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
