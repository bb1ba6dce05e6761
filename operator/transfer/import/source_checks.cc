// Both checks only read.
#include "operator/transfer/import/source_checks.h"

#include <fmt/format.h>

#include "operator/transfer/keys/dump.h"

namespace guccho::transfer {

Status check_apart(const std::string& node, const std::string& history, const Cluster& target,
                   const std::vector<Shard>& shards, Attempt& attempt) {
  for (const Shard& shard : shards) {
    if (!node.empty() && node == shard.primary.id) return attempt.give_up("the source is the target itself");
    if (history.empty()) continue;
    Result<Connection> primary = target.connect(shard.primary, attempt.stop());
    const Result<std::string_view> info = primary ? primary->call({"INFO", "replication"}) : error_of(primary);
    if (!info && !is_reply(info.error(), "NOPERM")) return error_of(info);
    if (info && info_field(*info, "master_replid") == history)
      return attempt.give_up("the source is the target itself, or a replica of it");
  }
  return {};
}

Result<SkippedModules> check_hidden_indexes(Connection& server, bool skips) {
  const Result<std::optional<int64_t>> own = count_guccho_indexes(server);
  if (!own) return error_of(own);
  if (own->has_value()) return SkippedModules();  // the scan copies them
  const Result<std::string_view> info = server.call({"INFO", "everything"});
  if (!info) return error_of(info);
  const std::string_view number = info_field(*info, "search_number_of_indexes");
  if (number.empty() && info->contains("module:name=search") && !skips)
    return module_refusal(fmt::format("{} refuses FT._LIST, and may have search indexes", server.name()));
  const auto count = static_cast<uint64_t>(number_in(number));
  if (count == 0) return SkippedModules();
  if (skips) return SkippedModules{.records = count, .names = {"search"}};
  return module_refusal(fmt::format("{} has {} index definitions of the module search", server.name(), count));
}

}  // namespace guccho::transfer
