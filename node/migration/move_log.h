// The running and the recent moves of slots from and to this node. Any thread.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "node/commands/host.h"

namespace guccho::migration {

struct SlotProgress {
  enum class State : uint8_t { kUnknown, kRunning, kDone, kEnded };
  std::string id;
  NodeId target;
  State state = State::kUnknown;
  uint32_t slots_moved = 0;  // of these, some may have been there before
  uint32_t slots_total = 0;
  uint64_t keys_moved = 0;
  uint64_t bytes_moved = 0;
  std::string reason;     // why it ended early
  std::string waits_for;  // of a running one that gets no further
  // Only for CLUSTER GETSLOTMIGRATIONS.
  std::string_view phase = "waiting";
  bool cancelled = false;
  uint64_t backlog = 0;
};

class MoveLog {
 public:
  using Handle = uint64_t;

  Handle add(const std::string& id, const SlotSet& slots, const NodeId& source, const NodeId& target, bool is_import);
  void update(Handle move, const std::function<void(SlotProgress&)>& change);
  void finish(Handle move, const Status& outcome, bool cancelled = false);
  // For an order that was refused.
  void remove(Handle move);
  // Of the process before this one.
  void set_recorded(const SlotProgress& recorded);

  SlotProgress get(Handle move) const;
  // The one from this node that runs, or the last one since this process started.
  SlotProgress last_export() const;
  // Also the last one before this process started.
  SlotProgress export_named(const std::string& id) const;
  std::vector<commands::SlotMigration> list() const;

 private:
  struct Entry {
    Handle handle = 0;
    SlotProgress progress;
    commands::SlotMigration listed;
  };

  mutable std::mutex mutex_;
  std::deque<Entry> entries_;  // the newest first
  Handle last_ = 0;
  SlotProgress recorded_;
};

}  // namespace guccho::migration
