// Runs and words the result of restore.
#include <fmt/format.h>

#include "operator/app/transfer_commands.h"
#include "operator/transfer/restore/restore.h"

namespace guccho::ops::app {

using namespace transfer;

namespace {

void add_restore_plan(const Restored& done, TransferResult& out) {
  out.lines.push_back(fmt::format("would delete the cluster's {} keys", done.keys_to_delete));
  out.json["keysToDelete"] = done.keys_to_delete;
  out.json["primaries"] = OrderedJson::array();
  for (const Restored::Share& share : done.shares) {
    out.lines.push_back(fmt::format("{}: {} keys in about {}, {}", share.primary, share.keys, size_text(share.bytes),
                                    share.room == 0 ? "without a limit" : "of " + size_text(share.room)));
    out.json["primaries"].push_back(
        {{"address", share.primary}, {"keys", share.keys}, {"bytes", share.bytes}, {"room", share.room}});
  }
}

void add_restore_counts(const Restored& done, TransferResult& out) {
  const auto add = [&](const char* field, uint64_t count, std::string_view text) {
    if (count == 0) return;
    out.json[field] = count;
    if (!text.empty()) out.lines.push_back(fmt::format("{} {}", count, text));
  };
  const bool is_plan = done.outcome == Restored::Outcome::kWouldRestore;
  add("commands", done.commands, is_plan ? "commands of the AOF would run on those keys" : "");
  add("expired", done.expired, "other keys have expired since they were saved");
  add("evicted", done.evicted, "keys were then evicted, since the cluster is full");
  add("skippedModuleKeys", done.skipped.keys, "");
  add("skippedModuleRecords", done.skipped.records, "");
  add("skippedModuleCommands", done.skipped.commands, "");
  if (!done.skipped.empty()) out.lines.push_back(done.skipped.text());
}

}  // namespace

Result<TransferResult> do_restore(const Transfer& command, TransferParts& parts, const Run& run) {
  const RestoreOrder order{.id = command.id,
                           .cluster = command.cluster_id,
                           .replaces = command.replace,
                           .only_if_empty = command.if_empty,
                           .may_be_missing = command.missing_ok,
                           .is_dry_run = command.dry_run,
                           .skips_modules = command.skip_modules};
  const Result<Restored> done = restore(*parts.store, *parts.cluster, order, run);
  if (!done) return error_of(done);
  if (done->outcome == Restored::Outcome::kHadKeys) {
    return TransferResult{{"nothing was restored: the cluster has keys"},
                          {{"outcome", "HadKeys"}, {"keys", done->keys}}};
  }
  if (done->outcome == Restored::Outcome::kNoBackup) {
    return TransferResult{{fmt::format("nothing was restored: {} is empty", command.place)}, {{"outcome", "NoBackup"}}};
  }
  const std::string place = command.place == "-" ? "standard input" : command.place;
  TransferResult out{
      {fmt::format("{} {} keys from {}", command.dry_run ? "would restore" : "restored", done->keys,
                   done->id.empty() ? place : "the backup " + done->id)},
      {{"outcome", command.dry_run ? "WouldRestore" : "Restored"}, {"id", done->id}, {"keys", done->keys}}};
  add_restore_counts(*done, out);
  if (command.dry_run) add_restore_plan(*done, out);
  return out;
}

}  // namespace guccho::ops::app
