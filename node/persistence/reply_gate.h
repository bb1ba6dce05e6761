// Which replies may leave, by how far the AOF has come. The AOF's writer sets it, and workers read it without a lock.
#pragma once

#include <atomic>
#include <cstdint>

namespace guccho::persistence {

class ReplyGate {
 public:
  enum class Verdict : uint8_t {
    kSend,
    kWait,
    kUncertain  // the write is in memory and may never reach the disk: no reply would be true
  };

  // False: there is no AOF to wait for.
  bool is_active() const { return mode_.load() != Mode::kOff; }
  // Changes when a kWait may have become something else.
  uint64_t version() const { return version_.load(); }

  // For replies that were made before the replication log passed `position`. `wrote`: some of them are to writes.
  Verdict judge(int64_t position, bool wrote) const {
    const Mode mode = mode_.load();
    if (mode == Mode::kOff || position <= released_.load()) return Verdict::kSend;
    if (stuck_.load()) return wrote ? Verdict::kUncertain : Verdict::kSend;
    return wrote || mode != Mode::kWritten ? Verdict::kWait : Verdict::kSend;
  }

 private:
  friend class AofWriter;

  enum class Mode : uint8_t {
    kOff,
    kWritten,     // a reply to a write waits until the kernel has the write, so that it survives the process
    kAllWritten,  // so does a reply to a read
    kSynced       // every reply waits until the disk has all that it may tell of
  };

  std::atomic<Mode> mode_{Mode::kOff};
  std::atomic<bool> stuck_{false};
  std::atomic<int64_t> released_{-1};
  std::atomic<uint64_t> version_{0};
};

}  // namespace guccho::persistence
