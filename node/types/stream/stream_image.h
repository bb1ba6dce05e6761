// A stream as plain data, as it is read from RDB: what is checked before it becomes a value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "node/base/time.h"
#include "node/store/keyspace.h"
#include "node/types/stream/stream_id.h"

namespace guccho::store {

// A big stream comes as several images, each of which continues the one before it.
struct StreamImage {
  struct Block {
    StreamId master;
    std::string listpack;
  };
  struct Pending {
    StreamId id;
    UnixMillis delivered{};
    uint64_t deliveries = 0;
  };
  struct Consumer {
    std::string name;
    UnixMillis seen{};
    UnixMillis active{};
    std::vector<StreamId> pending;
    bool continued = false;  // it began in an earlier image: only `name` and `pending` count
  };
  struct Group {
    std::string name;
    StreamId last_id;
    int64_t entries_read = -1;
    std::vector<Pending> pending;
    std::vector<Consumer> consumers;
    bool continued = false;   // it began in an earlier image: only `name`, `pending` and `consumers` count
    bool unfinished = false;  // it goes on in the next image
  };

  std::vector<Block> blocks;
  bool has_numbers = true;  // the fields from `length` to `entries_added`
  uint64_t length = 0;
  StreamId last_id;
  // Not known of streams written before Redis 7: then made from the blocks.
  bool has_history = true;
  StreamId first_id;
  StreamId max_deleted_id;
  uint64_t entries_added = 0;
  std::vector<Group> groups;
};

// Checks an untrusted image part by part, in the order in which it is read. Each answers what is wrong, nothing when it
// is right.
class StreamCheck {
 public:
  std::optional<std::string> block(const StreamImage::Block& block);
  // After the blocks: the numbers that belong to them.
  std::optional<std::string> numbers(const StreamImage& image) const;
  std::optional<std::string> group(const StreamImage::Group& group) const;
  // Names that must differ.
  static bool distinct(std::vector<std::string_view> names);

 private:
  StreamId last_;  // of all entries, deleted or not
  std::optional<StreamId> last_valid_;
  uint64_t entries_ = 0;
  bool any_ = false;
};

// Adds one of several images to the stream at `entry`, or makes the absent key for null. The blocks and numbers must
// have passed the checks. A group may span images, so this function checks the groups.
Result<Entry*> extend_stream(Keyspace& keyspace, const KeyRef& key, Entry* entry, StreamImage&& image);

}  // namespace guccho::store
