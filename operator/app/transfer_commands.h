// The commands that copy keys or manage backups.
#pragma once

#include "operator/app/options.h"
#include "operator/app/transfer_screen.h"
#include "operator/transfer/attempt.h"
#include "operator/transfer/client/cluster.h"
#include "operator/transfer/merge/merge.h"
#include "operator/transfer/store/packing.h"

namespace guccho::ops::app {

using OrderedJson = nlohmann::ordered_json;

// A part is null if the command does not use it.
struct TransferParts {
  std::unique_ptr<transfer::Store> store;
  std::unique_ptr<transfer::Cluster> cluster;
  std::unique_ptr<transfer::Cluster> source;
  std::stop_token store_stop;  // an archiver's store works for some seconds after a signal
  transfer::Packing packing;
  transfer::AgeIdentity identity;
  std::optional<UnixMillis> time;
  transfer::MergeOrder merge;
};

// Adds the counts that a restore and an import of selected keys share.
void add_merged(TransferResult& out, const transfer::Merged& merged, bool is_dry_run);
void add_skipped(TransferResult& out, const transfer::SkippedModules& skipped);

Result<TransferResult> do_backup(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_archive(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_list(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_verify(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_prune(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_restore(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_recover(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_import(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_takeover(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_compare(TransferParts& parts, const transfer::Run& run);

}  // namespace guccho::ops::app
