// A load under a memory limit.
#include "node/dataset/room.h"

#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdlib>

#include "node/base/descriptor.h"
#include "node/base/memory_limit.h"
#include "node/dataset/load.h"

namespace guccho::dataset {
namespace {

constexpr uint64_t kMegabyte = uint64_t{1} << 20;

// A node of one worker, which does its work on the caller's thread.
class OneWorker final : public Host, public Worker {
 public:
  bool push_batch(std::unique_ptr<Batch>& batch) override {
    std::exchange(batch, nullptr)->apply(static_cast<Worker&>(*this));
    ++applied_;
    return true;
  }
  uint64_t applied_batches() const override { return applied_; }
  void wake() override { databases_.free_step(SIZE_MAX); }
  Databases& databases_of(Slot) override { return databases(); }
  Databases& databases() override { return databases_; }
  std::string_view apply(Source, const commands::CommandSpec&, std::span<const std::string_view>, Place) override {
    return {};
  }
  void set_snapshot(std::function<SnapshotStep()>) override {}

  uint16_t worker_count() const override { return 1; }
  uint16_t owner_of(Slot) const override { return 0; }
  Worker& worker(uint16_t) override { return *this; }
  std::vector<store::Keyspace*> keyspaces() const override { return {databases_.find(Database())}; }
  uint32_t database_count() const override { return 1; }
  void note_receipt(std::string_view) override {}
  Status take_commit_record(std::string_view) override { return {}; }
  std::vector<std::string> cut_transactions() override { return {}; }
  IntakeMark intake_mark() const override { return {}; }
  void set_intake_mark(const IntakeMark&) override {}
  std::string checkpoints() const override { return {}; }
  timelines::TimelineHistory timeline_history() const override { return {}; }
  std::string index_catalog() const override { return {}; }
  Status load_index_catalog(std::string_view) override { return {}; }
  void update_checkpoints(std::string_view) override {}
  uint64_t key_count() const override { return keyspaces()[0]->keys(); }
  std::string function_records() override { return {}; }
  SnapshotQueue& snapshots() override { std::abort(); }
  bool stopping() const override { return false; }
  void run_exclusively(const std::function<void()>& work) override { work(); }
  void request_cut(std::function<void()>) override {}
  void clear_data(const discard::Permit& /*permit*/) override { keyspaces()[0]->flush_all(); }
  Status load_library(std::string_view) override { return {}; }

 private:
  Databases databases_{0, 1, 1};
  uint64_t applied_ = 0;
};

class UnderALimit : public testing::Test {
 protected:
  void TearDown() override { set_memory_limit(0); }

  // So many compressed strings of 1 MB.
  void write_file(uint64_t keys) {
    std::string value;
    rdb::append_string(value, std::string(kMegabyte, 'v'), true);
    std::string bytes = "REDIS0010";
    for (uint64_t i = 0; i < keys; ++i) bytes += std::string(1, '\0') + "\x04" + std::to_string(1000 + i) + value;
    bytes += '\xff' + std::string(8, '\0');
    ASSERT_EQ(pwrite(file.get(), bytes.data(), bytes.size(), 0), std::ssize(bytes));
  }

  static void leave_room(uint64_t bytes) {
    give_back_free_memory();
    const uint64_t ceiling = read_resident().anonymous + bytes;
    uint64_t limit = ceiling;
    while (MemoryLines::of(limit).ceiling < ceiling) limit += ceiling - MemoryLines::of(limit).ceiling;
    set_memory_limit(limit);
  }

  static void expect_no_room(const Status& outcome) {
    ASSERT_FALSE(outcome);
    EXPECT_TRUE(is_lack_of_room(outcome.error()));
    EXPECT_TRUE(outcome.error().text.contains("limit of " + std::to_string(memory_limit() >> 20) + " MB"))
        << outcome.error().text;
  }

  Descriptor file{memfd_create("room-test", MFD_CLOEXEC)};
  OneWorker node;
  Wakeup wakeup;
};

TEST_F(UnderALimit, ALoadEndsBeforeTheLimit) {
  write_file(100);
  leave_room(16 * kMegabyte);
  expect_no_room(replace_data(node, discard::pass_by_order(), wakeup, file.get(), [] {}));
  EXPECT_LE(node.key_count(), 17U);
}

TEST_F(UnderALimit, SoDoesALoadInOneSection) {
  write_file(100);
  leave_room(16 * kMegabyte);
  expect_no_room(replace_data_at_once(node, discard::pass_by_order(), file.get()));
  EXPECT_LE(node.key_count(), 17U);
}

TEST_F(UnderALimit, TheCheckRefusesDataThatIsSureNotToFit) {
  write_file(20);
  set_memory_limit(19 * kMegabyte);
  const Status checked = check_rdb(file.get(), 1, [] {});
  expect_no_room(checked);
  set_memory_limit(21 * kMegabyte);
  EXPECT_TRUE(check_rdb(file.get(), 1, [] {})) << "the data that the node holds now does not count";
}

TEST_F(UnderALimit, OldDataIsFreedBeforeNewDataComes) {
  write_file(20);
  ASSERT_TRUE(replace_data(node, discard::pass_by_order(), wakeup, file.get(), [] {}));
  const size_t used = node.keyspaces()[0]->used_bytes();
  size_t most = 0;
  ASSERT_TRUE(replace_data(node, discard::pass_by_order(), wakeup, file.get(),
                           [&] { most = std::max(most, node.keyspaces()[0]->used_bytes()); }));
  EXPECT_LE(most, used);
  ASSERT_TRUE(replace_data_at_once(node, discard::pass_by_order(), file.get()));
  EXPECT_LE(node.keyspaces()[0]->used_bytes(), used);
}

}  // namespace
}  // namespace guccho::dataset
