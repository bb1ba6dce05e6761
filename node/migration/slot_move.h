// Moves whole slots from this node to another one of ours, a group of slots after the other (NodeAdmin's Migrate).
//
// This node serves a slot as ever while its keys are copied: what changes meanwhile is sent again. When little is left,
// writes to the group are answered TRYAGAIN until the rest has arrived, the target's replicas have it, and the target
// has claimed the slots, which is on its disk before it says so. While it claims them, reads are, too: the first who
// hears of it may write there. Only then are the keys removed here. So each slot has one owner with all its keys,
// whoever dies when; a copy that nobody claimed is removed by whoever has it.
//
// Slots that SETSLOT had opened come last, and go key by key (open_slot.h).
//
// Memory: two chunks of kChunkBytes or one larger key each, and the names of changed keys.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "node/cluster/events.h"
#include "node/migration/leaving_keys.h"
#include "node/net/dialogue.h"
#include "node/resp/buffer.h"
#include "node/slots/slots.h"
#include "node/store/entry.h"

namespace guccho::migration {

class Migrations;
class Host;
class Worker;

struct SlotOrder {
  std::string id;  // the caller's name for it
  SlotSet slots;
  NodeId target;
  uint64_t bytes_per_second = 0;  // 0: no limit
};

class SlotMove {
 public:
  struct Counts {
    uint32_t slots = 0;
    uint64_t keys = 0;
    uint64_t bytes = 0;
  };
  // `count` is told of what has moved since it was told last.
  SlotMove(Host& node, Migrations& migrations, const SlotOrder& order, const Wakeup& stop,
           std::function<void(const Counts&)> count);

  // Reaches the target and engages it; nothing has moved then.
  Status begin();
  // Returns when all slots are the target's. The error says why the rest stays where it was.
  Status run();

 private:
  // The slots of the group that one worker owns, and how far they are copied.
  struct Part {
    uint16_t worker = 0;
    SlotSet set;
    std::vector<Slot> slots;
    Database db;
    size_t next = 0;
    uint64_t position = 0;
    std::vector<std::pair<Database, std::string>> changed;  // keys to be sent again
    bool flushed = false;
  };
  // Requests for the target, as they are sent.
  struct Chunk {
    resp::Buffer requests;
    size_t replies = 0;
    size_t keys = 0;
    Database db;  // that the target has selected behind them; 0 between chunks

    void select(Database wanted);
  };

  Status connect();
  Result<std::string> ask(const std::vector<std::string>& request);
  Result<std::string> ask_import(const char* step, const SlotSet& slots);

  Status find_open_slots();
  void choose_group();
  Status engage();
  Status move_group();
  Status finish_open_slots();
  Status copy_group();
  Status copy_all(Part& part);
  Status send_changes(size_t& sent);
  Status hold(LeavingKeys::Held held);
  Status claim();
  Status learn_outcome();
  std::optional<Status> outcome_by_view();
  Status give_slots();
  void release();

  void append_entry(Chunk& chunk, const store::Entry& entry) const;
  void append_removal(Chunk& chunk, const std::string& key) const;
  Status fill(Part& part, Chunk& chunk);
  Status fill_changed(Part& part, Chunk& chunk);
  Status send(Chunk& chunk);
  Status read_replies();
  Status wait_for_replicas(Millis limit);
  bool pause_for(Millis time) const;
  size_t chunk_bytes() const;

  Host& node_;
  Migrations& migrations_;
  const SlotOrder& order_;
  const Wakeup& stop_;
  const std::function<void(const Counts&)> count_;
  const std::string token_;  // by which the target knows this move
  std::optional<net::Dialogue> there_;
  SlotSet left_;   // to be moved
  SlotSet open_;   // likewise, but key by key
  SlotSet group_;  // of left_, what is under way
  std::vector<Part> parts_;
  bool engaged_ = false;  // the target takes the group
  size_t unread_ = 0;     // replies
  uint64_t sent_ = 0;     // bytes since began_
  Instant began_{};
};

}  // namespace guccho::migration
