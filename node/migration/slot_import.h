// The target's side of a move, and that of its replicas: answers the steps of CLUSTER IMPORTSLOTS. The keys themselves
// come as commands on the source's connection.
//
// The copy belongs to that connection until the target offers a claim: when the connection ends before that, the copy
// is removed. From then on it stays until the outcome is known (moves/target.cc).
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "node/commands/host.h"
#include "node/migration/move_log.h"
#include "node/migration/shard_copies.h"

namespace guccho::migration {

class Host;

// For the thread of the moves, unless it says otherwise.
class SlotImporter {
 public:
  SlotImporter(Host& node, MoveLog& log, const Wakeup& stop) : node_(node), log_(log), stop_(stop), own_(node, stop) {}

  // Returns the reply.
  std::string answer(const commands::SlotImport& step, commands::Deferred asking);
  void connection_closed(uint64_t client);
  // Ends an import whose source has failed or was replaced. False: slots arrive from a living source.
  bool end_if_orphaned();

  // Any thread: the source's connection; 0: none.
  uint64_t client() const { return client_.load(std::memory_order_relaxed); }
  // Any thread: all keys of a database are removed, and with them those that have arrived.
  void keys_removed() { flushes_.fetch_add(1); }

 private:
  struct Import {
    uint16_t worker = 0;  // that has the connection
    NodeId from;
    std::string token;
    SlotSet slots;
    bool confirmed = false;  // the voters decide on the switch
    uint64_t flushes = 0;    // flushes_ when it began
    MoveLog::Handle entry = 0;
    bool claimed = false;
    // The offsets that the shard is waited for at. Later writes do not move them, so a lagging replica gets there.
    std::optional<int64_t> save_offset = {};
    std::optional<int64_t> sync_offset = {};
  };

  std::string begin(const commands::SlotImport& step, commands::Deferred asking);
  std::string confirm(const commands::SlotImport& step);
  std::string prepare(const commands::SlotImport& step);
  std::string finish(const commands::SlotImport& step);
  std::string confirm_as_replica(const commands::SlotImport& step);
  std::string claim_unconfirmed(const commands::SlotImport& step);
  std::string tell_outcome(const commands::SlotImport& step);
  Status check_copy() const;
  int64_t log_offset();
  bool owns_slots() const;
  void cut_off();
  void end(const std::string& reason, bool given_up = false);

  Host& node_;
  MoveLog& log_;
  const Wakeup& stop_;
  OwnCopy own_;
  std::optional<ShardCopies> copies_;
  Import import_;  // the one that runs, or the last one
  std::atomic<uint64_t> client_{0};
  std::atomic<uint64_t> flushes_{0};
};

std::string error_reply(std::string_view text);

}  // namespace guccho::migration
