// A snapshot's walk through the blocks of a big stream, in the order of their ids. A block ahead of the walk is copied
// for it just before its first change or its removal; one that is made later is passed over. The stream's counters
// and its groups (group_parts.h) follow the blocks.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>

#include "node/store/value_walk.h"
#include "node/types/stream/group_parts.h"
#include "node/types/stream/stream.h"

namespace guccho::store {

class StreamParts final : public ValueWalk {
 public:
  struct Block {
    StreamId master;
    std::string_view listpack;
  };

  struct Numbers {
    explicit Numbers(const Stream& stream);

    uint64_t length;
    uint64_t entries_added;
    StreamId last_id;
    StreamId first_id;
    StreamId max_deleted_id;
    size_t groups;
  };
  // The item that the sink gets.
  using Item = std::variant<Block, Numbers, GroupParts::Item>;

  StreamParts(uint64_t id, Slot slot, const Entry& entry, SnapshotSink& sink);
  ~StreamParts() override;

  void before_change(const StreamId& master, const StreamBlock& block);
  // A block was made.
  void added(const StreamId& master);
  size_t step(size_t budget_bytes) override;

 private:
  const Stream& stream() const { return *static_cast<const Stream*>(structure()); }
  void deliver(const Item& item) { deliver_one(Type::kStream, &item); }
  size_t step_blocks(size_t budget_bytes);
  StreamGroup* live_group(const GroupParts& parts) const;
  void drop_group();
  bool ahead(const StreamId& master) const {
    return has_blocks_ && master <= last_ && (!delivered_ || master > *delivered_);
  }

  const Numbers numbers_;
  std::deque<GroupParts> groups_;      // those that are yet to be delivered
  bool has_blocks_ = true;             // the numbers are yet to be delivered
  StreamId last_;                      // master id of the last block of the cut
  std::optional<StreamId> delivered_;  // the last one
  std::map<StreamId, std::string> kept_;
  // Made since, and yet not behind the last block of the cut: XSETID may lower the last id once entries are gone.
  std::set<StreamId> fresh_;
};

}  // namespace guccho::store
