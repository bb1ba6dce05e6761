// Writes that have run and can still be undone, and their effects that nobody may see yet.
#pragma once

#include <string>
#include <vector>

#include "node/base/memory_reservation.h"
#include "node/base/types.h"
#include "node/store/journal.h"

namespace guccho::runtime {

// Of a trial's journal, and of the requests for the log, at one node.
inline constexpr size_t kMostTentativeBytes = size_t{256} << 20;
inline constexpr std::string_view kNoRoomForJournal =
    "OOM The transaction over several primaries needs more than 256 MB at one of them, or more memory than that node "
    "has left; nothing was written";

struct Tentative {
  enum class Of : bool {
    kLock,
    kTrial,  // it ends before another command runs, so its requests wait in the worker's open unit of the log
  };
  // A change of a key, a tracked read of a key, or a message.
  struct Effect {
    enum class Kind : uint8_t { kChange, kRead, kMessage, kShardMessage };
    Kind kind = Kind::kChange;
    bool is_for_node = false;  // the message is of a client of the cluster port
    uint16_t home = 0;         // the worker of a client that read the key
    uint64_t client = 0;       // that changed or read the key
    Database db = {};
    Slot slot = {};
    uint32_t event_class = 0;
    std::string name;  // of the key or the channel
    std::string text;  // the event or the message
  };

  explicit Tentative(Of its_owner)
      : of(its_owner),
        journal(of == Of::kLock ? store::Journal::WhenFull::kThrow : store::Journal::WhenFull::kGiveUp,
                of == Of::kLock ? fits_lock : fits_trial) {}

  static bool fits_lock(size_t /*bytes*/, size_t more) { return has_room_for(more); }
  static bool fits_trial(size_t bytes, size_t more) {
    return bytes + more <= kMostTentativeBytes && has_room_for(more);
  }

  void add(Effect effect) {
    effect_bytes += sizeof effect + effect.name.size() + effect.text.size();
    effects.push_back(std::move(effect));
  }

  const Of of;
  store::Journal journal;
  std::string writes;                // see locks/writes.h
  bool has_deferred_writes = false;  // some have not run (Part::kDeferred)
  bool wakes_clients = false;        // a blocked client waits for a key that has changed
  std::vector<Effect> effects;
  size_t effect_bytes = 0;
  MemoryReservation memory{MemoryUse::kRouter};
};

}  // namespace guccho::runtime
