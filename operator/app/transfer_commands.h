// The commands that copy keys or manage backups.
#pragma once

#include "operator/app/options.h"
#include "operator/app/transfer_screen.h"
#include "operator/transfer/attempt.h"
#include "operator/transfer/client/topology.h"
#include "operator/transfer/store/store.h"

namespace guccho::ops::app {

using OrderedJson = nlohmann::ordered_json;

// A part is null if the command does not use it.
struct TransferParts {
  std::unique_ptr<transfer::Store> store;
  std::unique_ptr<transfer::Cluster> cluster;
  std::unique_ptr<transfer::Cluster> source;
};

Result<TransferResult> do_backup(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_list(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_verify(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_prune(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_restore(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_import(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_takeover(const Transfer& command, TransferParts& parts, const transfer::Run& run);
Result<TransferResult> do_compare(TransferParts& parts, const transfer::Run& run);

}  // namespace guccho::ops::app
