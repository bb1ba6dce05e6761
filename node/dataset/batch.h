// What a dealing thread gives a worker at once: commands of a stream, or records of an RDB.
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "node/base/memory_reservation.h"
#include "node/base/wakeup.h"
#include "node/dataset/host.h"
#include "node/rdb/record.h"
#include "node/resp/buffer.h"

namespace guccho::dataset {

// Who hears how the batches went. Workers use it until they have applied the last one.
struct Feedback {
  Source source;
  Wakeup& applied;  // must live as long as the workers
  // `position` is the one that the item was added with; `what` is the name of the command, or the key.
  std::function<void(uint64_t position, std::string_view what, std::string_view why)> failed;
};

// Puts a record into the keyspace. Fails when the key was there before the record's first part.
Status load_new_key(store::Keyspace& keyspace, rdb::Record&& record);

class Batch {
 public:
  explicit Batch(const Feedback& feedback) : feedback_(feedback) {}

  // `key` is the index of the first key in `args`.
  void add_command(uint64_t position, Place place, const commands::CommandSpec& spec,
                   std::span<const std::string_view> args, size_t key);
  void add_string(uint64_t position, Place place, std::string_view key, std::string_view value,
                  std::optional<UnixMillis> expiry);
  // `size` is about what the record takes in memory.
  void add_record(uint64_t position, Place place, rdb::Record&& record, size_t size);

  size_t size() const { return items_.size(); }
  bool has_only_short_commands() const { return has_only_short_commands_; }
  // Its memory. A batch of one short command takes about 2 kB.
  size_t bytes() const { return kEmptyBytes + items_.capacity() * sizeof(Item) + strings_.capacity() + record_bytes_; }
  // It is full: its bytes stand in the memory account until it ends.
  void count_memory() { memory_.hold(bytes()); }
  Wakeup& applied() const { return feedback_.applied; }

  // The workers whose partitions it needs, beside that of the worker that gets it.
  void add_partition(uint16_t worker) {
    if (!std::ranges::contains(partitions_, worker)) partitions_.push_back(worker);
  }
  std::span<const uint16_t> partitions() const { return partitions_; }

  // On the worker's thread, or inside the exclusive section.
  void apply(Worker& worker);

 private:
  static constexpr size_t kEmptyBytes = 768;  // with the first block of records_

  enum class Kind : uint8_t { kCommand, kString, kExpiringString, kRecord };
  struct Item {
    uint64_t position = 0;
    const commands::CommandSpec* spec = nullptr;
    UnixMillis expiry{};
    uint32_t strings = 0;  // how many of strings_ are its own
    uint32_t key = 0;      // which of them is the key
    Place place;
    Kind kind = Kind::kCommand;
  };

  void add(Item item, std::span<const std::string_view> strings);
  void apply(Worker& worker, const Item& item, const store::KeyRef& key, std::span<const std::string_view> strings);

  const Feedback& feedback_;
  std::vector<Item> items_;
  resp::Buffer strings_;             // each as a length of 32 bits and its bytes
  std::deque<rdb::Record> records_;  // of the items of kind kRecord
  std::vector<uint16_t> partitions_;
  size_t record_bytes_ = 0;
  bool has_only_short_commands_ = true;
  MemoryReservation memory_{MemoryUse::kLoads};
};

}  // namespace guccho::dataset
