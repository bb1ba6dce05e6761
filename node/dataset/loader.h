// Loading files while the workers run: one thread reads, and each worker builds the keys of its own slots.
#pragma once

#include <functional>
#include <mutex>
#include <span>
#include <string_view>

#include "node/dataset/stream_applier.h"
#include "node/rdb/record.h"

namespace guccho::dataset {

// Takes what a file holds, in the order of the file. A `position` is an offset in the file.
class LoadTarget {
 public:
  virtual ~LoadTarget() = default;
  // The record takes about `size` bytes of memory. It may be a part of a value (rdb::Record::first).
  virtual void record(uint64_t position, rdb::Record&& record, size_t size) = 0;
  // See rdb::RecordSink.
  virtual void string_record(uint64_t position, std::string_view key, std::string_view value,
                             std::optional<UnixMillis> expiry) {
    record(position, {.key = std::string(key), .expiry = expiry, .value = std::string(value)}, value.size());
  }
  // The records that follow are of this database. Each file begins with database 0.
  virtual Status select(uint64_t database) = 0;
  virtual Status library(std::string_view code) = 0;
  virtual void intake_mark(const IntakeMark& /*mark*/) {}
  virtual void checkpoints(std::string_view /*notes*/) {}
  virtual Status index_catalog(std::string_view /*encoded*/) { return {}; }
  virtual Status commit_record(std::string_view /*record*/) { return {}; }
  virtual void command(uint64_t position, std::span<const std::string_view> args) = 0;
  // After each part of a file. May wait. Fails when something earlier could not be applied, and names its offset.
  virtual Status pace() = 0;
  // Before the reader or the data takes so many bytes at once. Fails when they do not fit into the memory limit.
  virtual Status make_room(uint64_t /*bytes*/) { return {}; }
  // After each file, also a bad one: waits until all of it is applied, but for a transaction without its EXEC.
  virtual Status finish_file() = 0;
};

class Loader final : public LoadTarget {
 public:
  // The reader waits while so much is on its way to the workers.
  static constexpr size_t kMostUnderWay = size_t{2} << 20;

  // `wakeup` must live as long as the workers.
  Loader(Host& node, Wakeup& wakeup, std::function<void()> while_waiting);

  void record(uint64_t position, rdb::Record&& record, size_t size) override;
  void string_record(uint64_t position, std::string_view key, std::string_view value,
                     std::optional<UnixMillis> expiry) override;
  Status select(uint64_t database) override;
  Status library(std::string_view code) override;
  void intake_mark(const IntakeMark& mark) override;
  void checkpoints(std::string_view notes) override;
  Status index_catalog(std::string_view encoded) override;
  Status commit_record(std::string_view record) override { return node_.take_commit_record(record); }
  void command(uint64_t position, std::span<const std::string_view> args) override { applier_.take(args, position); }
  Status pace() override;
  Status make_room(uint64_t bytes) override;
  Status finish_file() override;
  // Waits until the workers have freed the values that were deleted or flushed.
  void wait_until_freed();
  void wait_for_compaction(uint64_t bytes);

 private:
  void note_failure(uint64_t position, std::string_view what, std::string_view why);
  Status outcome();

  Host& node_;
  const std::function<void()> while_waiting_;
  Dealer dealer_;
  StreamApplier applier_;
  Database db_;  // of records
  std::mutex mutex_;
  Status outcome_;
  uint64_t failed_at_ = UINT64_MAX;
};

}  // namespace guccho::dataset
