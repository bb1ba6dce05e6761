// Runs and words the result of restore.
#include <fmt/format.h>

#include "operator/app/transfer_commands.h"
#include "operator/transfer/backups/restore.h"

namespace guccho::ops::app {

using namespace transfer;

Result<TransferResult> do_restore(const Transfer& command, TransferParts& parts, const Run& run) {
  const Result<Restored> done =
      restore(*parts.store, *parts.cluster, {command.id, command.replace, command.if_empty, command.missing_ok}, run);
  if (!done) return error_of(done);
  if (done->outcome == Restored::Outcome::kHadKeys) {
    return TransferResult{{"nothing was restored: the cluster has keys"},
                          {{"outcome", "HadKeys"}, {"keys", done->keys}}};
  }
  if (done->outcome == Restored::Outcome::kNoBackup) {
    return TransferResult{{fmt::format("nothing was restored: {} is empty", command.place)}, {{"outcome", "NoBackup"}}};
  }
  return TransferResult{{fmt::format("restored {} keys from {}", done->keys,
                                     done->id.empty() ? command.place : "the backup " + done->id)},
                        {{"outcome", "Restored"}, {"id", done->id}, {"keys", done->keys}}};
}

}  // namespace guccho::ops::app
