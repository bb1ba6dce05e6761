// A snapshot's walk through one consumer group: its pending entries in the order of their IDs, and then its consumers.
// The group's numbers and its consumers are copied when the walk is made. A pending entry ahead of the walk is copied
// just before its first change.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "node/types/stream/stream_group.h"
#include "node/types/stream/stream_image.h"

namespace guccho::store {

class GroupParts {
 public:
  // The items, in the order in which they come. The last two repeat for each consumer.
  struct Head {
    std::string name;
    StreamId last_id;
    int64_t entries_read = 0;
    size_t pending = 0;
  };
  using PendingEntries = std::span<const StreamImage::Pending>;
  struct ConsumerCount {
    size_t count = 0;
  };
  struct ConsumerHead {
    std::string name;
    UnixMillis seen{};
    size_t pending = 0;
  };
  using ConsumerIds = std::span<const StreamId>;
  using Item = std::variant<const Head*, PendingEntries, ConsumerCount, const ConsumerHead*, ConsumerIds>;

  // The group's changes come here, until it is removed or the owner calls StreamGroup::set_walk(nullptr).
  explicit GroupParts(StreamGroup& group);
  GroupParts(const GroupParts&) = delete;
  GroupParts& operator=(const GroupParts&) = delete;

  const std::string& name() const { return head_.name; }
  void before_change(const StreamGroup& group, const StreamId& id);
  // Delivers one item, and returns about how many bytes it has. `live` is null once the group has been removed.
  size_t step(const StreamGroup* live, const std::function<void(const Item&)>& deliver);
  bool done() const { return phase_ == Phase::kConsumers && next_consumer_ == consumers_.size(); }

 private:
  enum class Phase : uint8_t { kHead, kPending, kConsumers };
  struct Consumer {
    ConsumerHead head;
    std::vector<StreamId> ids;  // gathered while the pending entries are walked
  };
  struct Kept {
    StreamImage::Pending entry;
    size_t consumer = 0;
  };

  Kept copy_of(const StreamId& id, const PendingEntry& entry) const;
  std::vector<StreamImage::Pending> next_pending(const StreamGroup* live);
  size_t step_consumer(const std::function<void(const Item&)>& deliver);

  const Head head_;
  std::vector<Consumer> consumers_;  // in the order of their names
  StreamId last_;                    // the last pending ID at the cut
  Phase phase_ = Phase::kHead;
  std::optional<StreamId> passed_;
  std::map<StreamId, std::optional<Kept>> kept_;  // nothing: the ID was not pending at the cut
  size_t next_consumer_ = 0;
  std::optional<size_t> next_id_;  // of that consumer; nothing before its head
};

}  // namespace guccho::store
