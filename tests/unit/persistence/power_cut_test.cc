// The real writer runs on a recorded disk, and the real loader opens what a power cut leaves at each point of the run.
// The data is one text to which each write appends a letter, so its length is a position in the log.
// --gtest_random_seed=N chooses other states.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "node/base/log.h"
#include "node/persistence/aof_writer.h"
#include "node/persistence/rdb_file.h"
#include "node/persistence/restore.h"
#include "tests/unit/persistence/recorded_disk.h"
#include "tests/unit/sampling.h"

namespace guccho::persistence {
namespace {

namespace fs = std::filesystem;
using Kind = RecordedDisk::Kind;
using Fate = RecordedDisk::Fate;

struct Text final : dataset::LoadTarget {
  void record(uint64_t, rdb::Record&& record, size_t) override { text = std::get<std::string>(record.value); }
  Status library(std::string_view) override { return {}; }
  Status select(uint64_t) override { return {}; }
  void command(uint64_t, std::span<const std::string_view> args) override {
    if (args[0] == "APPEND") queued += args[2];
    if (args[0] == "EXEC") text += std::exchange(queued, {});
  }
  Status pace() override { return {}; }
  Status finish_file() override {
    queued.clear();
    return {};
  }
  std::string text;
  std::string queued;
};

std::string write_of(char letter) {
  return fmt::format("*1\r\n$5\r\nMULTI\r\n*3\r\n$6\r\nAPPEND\r\n$1\r\nk\r\n$1\r\n{}\r\n*1\r\n$4\r\nEXEC\r\n", letter);
}

Result<Restored> load(const config::Config& config, Text& into) {
  const Result<Sources> sources = choose_sources(config);
  if (!sources) return fail(sources.error().text);
  return restore(*sources, {.torn_end = true}, into, [](size_t) { return Status(); });
}

config::Config in_new_directory() {
  config::Config config;
  config.appendonly = true;
  config.dir = (fs::exists("/dev/shm") ? fs::path("/dev/shm") : fs::temp_directory_path()) / "power-cut-XXXXXX";
  EXPECT_NE(mkdtemp(config.dir.data()), nullptr);
  return config;
}

class Life {
 public:
  explicit Life(RecordedDisk::Faults faults) : disk_(config_.dir, std::move(faults)) {
    log::configure(log::Level::kWarning, "/dev/null");
    log_.restart(0);
    start();
    rewrite(0);
    write(2);
    rewrite(2);
    aof_->change_mark([](Mark& mark) { mark.replication_id = std::string(40, 'b'); });
    write(1);
    set_policy(config::Fsync::kNo);
    write(2);
    rewrite(1);
    write(2);
    save();
    set_policy(config::Fsync::kAlways);
    write(1);
    take_full_sync();
    write(1);
    restart();
    write(2);
    aof_->stop();
  }
  ~Life() { fs::remove_all(config_.dir); }

  // What is wrong with the first bad one of `states` states at each point from `first` on; empty when all are good.
  std::string first_violation(int states, size_t first = 0) const {
    const auto seed = static_cast<uint64_t>(GTEST_FLAG_GET(random_seed));
    Rng rng(seed);
    for (size_t point = first; point <= disk_.changes(); ++point) {
      for (int state = 0; state < states; ++state) {
        const config::Config after = in_new_directory();
        disk_.cut_power(point, rng, after.dir);
        const std::string wrong = violation(after, point);
        fs::remove_all(after.dir);
        if (!wrong.empty()) return fmt::format("seed {}, after change {}: {}", seed, point, wrong);
      }
    }
    return {};
  }

 private:
  struct Promise {
    size_t point = 0;
    size_t letters = 0;
    bool durable = false;  // else only acknowledged
  };

  std::string violation(const config::Config& after, size_t point) const {
    Text loaded;
    const Result<Restored> restored = load(after, loaded);
    if (!restored) return restored.error().text;
    if (!text_.starts_with(loaded.text)) return "the data is of no position: " + loaded.text;
    if (restored->offset != std::ssize(loaded.text) * std::ssize(write_of('a'))) return "the offset is not the data's";
    for (const Promise& promise : promises_) {
      if (promise.point > point || promise.letters <= loaded.text.size()) continue;
      if (promise.durable) return "a durable write is lost";
      if (restored->complete) return "the files lack an acknowledged write and say that they are complete";
    }
    return {};
  }

  void promise(bool durable) { promises_.push_back({disk_.changes(), text_.size(), durable}); }

  void start() {
    aof_.emplace(disk_, AofNames(config_), log_, [] {});
    set_policy(config::Fsync::kAlways);
    aof_->change_mark([this](Mark& mark) {
      mark.replication_id = std::string(40, 'a');
      mark.origin = {*NodeId::parse(mark.replication_id), 1};
      mark.era = disk_.changes() + 1;
    });
    aof_->start();
    while (!aof_->open()) {
    }
  }

  void restart() {
    for (bool resumed = false; !resumed;) {
      aof_.reset();
      Text loaded;
      const Result<Restored> restored = load(config_, loaded);
      if (text_.ends_with('!') && loaded.text != text_) text_.pop_back();  // the last start has failed
      ASSERT_EQ(loaded.text, text_);
      start();
      // A record that is logged before the AOF follows again must not leave a gap between the files.
      log_.unpin();
      log_.restart(restored->offset);
      log_.append(0, write_of('!'));
      text_ += '!';
      resumed = aof_->resume(restored->last_part_size, restored->offset).has_value();
    }
  }

  void set_policy(config::Fsync policy) {
    config_.appendfsync = policy;
    aof_->configure(true, policy);
  }

  // False: the disk has failed.
  bool write_one() {
    text_ += static_cast<char>('a' + text_.size() % 26);
    const int64_t end = log_.append(0, write_of(text_.back()));
    aof_->log_grew();
    ReplyGate::Verdict verdict = ReplyGate::Verdict::kWait;
    while ((verdict = aof_->gate().judge(end, true)) == ReplyGate::Verdict::kWait) std::this_thread::yield();
    if (verdict == ReplyGate::Verdict::kSend) promise(config_.appendfsync == config::Fsync::kAlways);
    return verdict == ReplyGate::Verdict::kSend;
  }

  void write(int count) {
    for (int i = 0; i < count; ++i) {
      if (!write_one()) rewrite(0);
    }
  }

  void fill(RdbFile& file, const Mark& mark) const {
    std::string record(1, '\0');
    rdb::append_string(record, "k", false);
    rdb::append_string(record, text_, false);
    rdb::StreamWriter& writer = file.begin({}, mark);
    writer.entries(record);
    writer.finish();
  }

  void rewrite(int writes_meanwhile) {
    const AofNames names(config_);
    for (bool installed = false; !installed;) {
      RdbFile base(disk_, names.directory, names.temporary("base"), true);
      fill(base, aof_->cut_for_base());
      for (; writes_meanwhile > 0; --writes_meanwhile) write_one();
      installed = aof_->install_base(base).has_value();
    }
  }

  void save() {
    RdbFile dump(disk_, config_.dir, "temp-dump", true);
    fill(dump, aof_->mark());
    if (dump.commit(config_.dbfilename)) promise(true);
  }

  void take_full_sync() {
    aof_->abandon();
    text_ += "SYNC";
    log_.restart(std::ssize(text_) * std::ssize(write_of('a')));
    rewrite(0);
    promise(true);
  }

  config::Config config_ = in_new_directory();
  RecordedDisk disk_;
  oplog::ReplicationLog log_{1, 4};
  std::optional<AofWriter> aof_;
  std::string text_;
  std::vector<Promise> promises_;
};

TEST(PowerCut, EveryStateLoadsWithAllThatWasPromised) {
  const Life life([](Kind, const std::string&) { return Fate::kDone; });
  EXPECT_EQ(life.first_violation(24), "");
}

TEST(PowerCut, AlsoAfterAnyOneCallHasFailed) {
  size_t calls = 1;
  for (size_t failing = 0; failing < calls; failing += sampling_step()) {
    calls = 0;
    const Life life([&](Kind, const std::string&) { return calls++ == failing ? Fate::kFails : Fate::kDone; });
    EXPECT_EQ(life.first_violation(1, failing), "") << "call " << failing << " failed";
  }
}

TEST(PowerCut, EachKindOfSyncIsMissedWhenItIsLeftOut) {
  const std::pair<Kind, std::string_view> planted[] = {
      {Kind::kSync, ".incr.aof"},          {Kind::kSync, ".base"},
      {Kind::kSync, ".manifest"},          {Kind::kSync, ".first"},
      {Kind::kSync, "temp-dump"},          {Kind::kSyncDirectory, "appendonlydir"},
      {Kind::kSyncDirectory, "power-cut-"}};
  for (const auto& missing : planted) {
    const Life life([&](Kind kind, const std::string& path) {
      return kind == missing.first && path.substr(path.rfind('/')).contains(missing.second) ? Fate::kSkipped
                                                                                            : Fate::kDone;
    });
    EXPECT_NE(life.first_violation(8), "") << missing.second;
  }
}

}  // namespace
}  // namespace guccho::persistence
