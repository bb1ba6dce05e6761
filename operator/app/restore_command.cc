// Runs and words the result of restore.
#include <fmt/format.h>

#include "operator/app/transfer_commands.h"
#include "operator/transfer/backups/manifest.h"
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

void add_count(TransferResult& out, const char* field, uint64_t count, std::string_view text = {}) {
  if (count == 0) return;
  out.json[field] = count;
  if (!text.empty()) out.lines.push_back(fmt::format("{} {}", count, text));
}

void add_restore_counts(const Restored& done, bool shifts_ttl, TransferResult& out) {
  const bool is_plan = done.outcome == Restored::Outcome::kWouldRestore && !done.checkpoint;
  add_count(out, "commands", done.commands, is_plan ? "commands of the AOF would run on those keys" : "");
  add_count(out, "expired", done.expired,
            shifts_ttl  ? "other keys had expired already"
            : done.time ? "other keys have expired since they were saved. --shift-ttl brings them back"
                        : "other keys have expired since they were saved");
  add_count(out, "evicted", done.evicted, "keys were then evicted, since the cluster is full");
  add_skipped(out, done.skipped);
}

TransferResult restore_summary(const Transfer& command, const Restored& source, uint64_t keys) {
  TransferResult out{{fmt::format("{} {} keys from {}", command.dry_run ? "would restore" : "restored", keys,
                                  source_text(source, command.place))},
                     {{"outcome", command.dry_run ? "WouldRestore" : "Restored"}, {"id", source.id}, {"keys", keys}}};
  if (source.checkpoint) out.json["checkpoint"] = transfer::time_text(*source.checkpoint);
  if (!source.time) return out;
  out.lines.push_back(fmt::format("that is the cluster {} as of {}{}", source.cluster,
                                  transfer::time_text(*source.time),
                                  source.checkpoint ? ", in the chain " + source.id : ""));
  out.json.update({{"cluster", source.cluster}, {"time", transfer::time_text(*source.time)}});
  return out;
}

}  // namespace

void add_skipped(TransferResult& out, const SkippedModules& skipped) {
  if (skipped.empty()) return;
  out.lines.push_back(skipped.text());
  out.json.update({{"skippedModuleKeys", skipped.keys},
                   {"skippedModuleRecords", skipped.records},
                   {"skippedModuleCommands", skipped.commands}});
}

void add_merged(TransferResult& out, const Merged& merged, bool is_dry_run) {
  add_count(out, "overwritten", merged.overwritten,
            is_dry_run ? "of them would replace a key" : "of them replaced a key");
  add_count(out, "kept", merged.kept, "other keys exist, and stay as they are. --overwrite replaces them");
  add_count(out, "expired", merged.expired, "other keys have expired");
  add_skipped(out, merged.skipped);
}

Result<TransferResult> do_restore(const Transfer& command, TransferParts& parts, const Run& run) {
  const RestoreOrder order{.id = command.id,
                           .cluster = command.cluster_id,
                           .replaces = command.replace,
                           .only_if_empty = command.if_empty,
                           .may_be_missing = command.missing_ok,
                           .is_dry_run = command.dry_run,
                           .skips_modules = command.skip_modules,
                           .checks_sums = !command.wrong_checksum_ok,
                           .time = parts.time,
                           .identity = parts.identity,
                           .shifts_ttl = command.shift_ttl,
                           .replay_memory = command.replay_mebibytes << 20};
  if (parts.merge.selection.is_given()) {
    const Result<RestoredSelection> some = restore_selected(*parts.store, *parts.cluster, order, parts.merge, run);
    if (!some) return error_of(some);
    TransferResult out = restore_summary(command, some->source, some->merged.keys);
    add_merged(out, some->merged, command.dry_run);
    return out;
  }
  const Result<Restored> done = restore(*parts.store, *parts.cluster, order, run);
  if (!done) return error_of(done);
  if (done->outcome == Restored::Outcome::kHadKeys) {
    return TransferResult{{"nothing was restored: the cluster has keys"},
                          {{"outcome", "HadKeys"}, {"keys", done->keys}}};
  }
  if (done->outcome == Restored::Outcome::kNoBackup) {
    return TransferResult{{fmt::format("nothing was restored: {} is empty", command.place)}, {{"outcome", "NoBackup"}}};
  }
  TransferResult out = restore_summary(command, *done, done->keys);
  add_restore_counts(*done, command.shift_ttl, out);
  if (command.dry_run) add_restore_plan(*done, out);
  return out;
}

}  // namespace guccho::ops::app
