// The one ordered log: every write of every worker, in one stream with one offset. The backlog, replicas and the AOF
// are readers of it. Per slot its order is the order of execution, since one worker executes a slot's commands
// and appends its batches in order.
//
// Offsets are positions: `committed()` bytes have been written, the byte at position p is Redis' byte number p + 1, and
// committed() is Redis' master_repl_offset.
//
// Writers reserve a range with one atomic step and copy in parallel; readers see only the prefix in which nothing is
// missing. Replication reads and trims. The AOF's thread reads too, and pins what it has not read yet.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace guccho::oplog {

class ReplicationLog {
 public:
  static constexpr size_t kSegmentBytes = 256 * 1024;
  static constexpr size_t kMaxSegments = 65536;  // 16 GiB

  // `writers`: how many different writer indexes append. `segments`: how many are between the oldest kept byte and the
  // head at most; a writer that would pass that waits for the reader to trim, which must see to it that this is rare.
  explicit ReplicationLog(size_t writers, size_t segments = kMaxSegments);
  ~ReplicationLog();
  ReplicationLog(const ReplicationLog&) = delete;
  ReplicationLog& operator=(const ReplicationLog&) = delete;

  // While inactive nothing is kept and the offset stands still, as in Redis before the first replica.
  bool active() const { return active_.load(std::memory_order_acquire); }

  // Inside the exclusive section (or before any writer runs): starts anew at `offset` with nothing kept.
  void restart(int64_t offset);
  void deactivate() { active_.store(false, std::memory_order_release); }
  // Of its segments. Any thread.
  uint64_t resident_bytes() const { return segment_count_.load(std::memory_order_relaxed) * kSegmentBytes; }
  // The most bytes that it can keep.
  int64_t capacity() const { return static_cast<int64_t>(segments_.size() * kSegmentBytes); }
  // Whether what begins at `position` can be kept no longer: the last eighth is for what writers append until the
  // reader has looked again.
  bool is_full_from(int64_t position) const { return head() - position > capacity() - capacity() / 8; }

  // kDiscarded: nobody reads the caller's bytes again. Their pages go back to the system during the copy, so that they
  // never take their memory twice.
  enum class Source : uint8_t { kKept, kDiscarded };
  // A writer's thread: adds bytes; returns the position after them. Nothing happens while inactive (returns the head).
  // No reply of the batch may leave before this has returned.
  // Nothing comes between `bytes` and `more`.
  int64_t append(size_t writer, std::string_view bytes, std::string_view more = {}, Source source = Source::kKept);

  // That writer's thread: what it has appended up to `end` changes data. PINGs and other records do not.
  void note_write(size_t writer, int64_t end) { in_flight_[writer].last_write.store(end, std::memory_order_relaxed); }
  // Any thread: the greatest such position since restart(), or 0.
  int64_t last_write() const;

  // Any thread: everything below is complete. A later call may answer less; what was once complete stays so.
  int64_t committed() const;
  // Where the next reservation will start.
  int64_t head() const { return head_.load(std::memory_order_seq_cst); }

  // The reader's thread: the oldest position that is still kept.
  int64_t first() const { return first_.load(std::memory_order_acquire); }
  // The reader's thread: bytes at `from` as far as one segment holds them; empty when from == until.
  std::string_view read(int64_t from, int64_t until) const;
  // The reader's thread: forgets whole segments below `keep_from`.
  void trim(int64_t keep_from);
  // trim() keeps everything from `position` on, which must be kept now. restart() needs the log unpinned.
  void pin(int64_t position) { pinned_.store(position); }
  void unpin() { pinned_.store(INT64_MAX); }
  int64_t pinned_bytes() const { return std::max<int64_t>(head() - pinned_.load(), 0); }

 private:
  struct Segment {
    char bytes[kSegmentBytes];
  };
  struct alignas(64) InFlight {
    // A position up to which nothing is missing in the range that this writer is copying; kIdle when it copies none.
    std::atomic<int64_t> from;
    std::atomic<int64_t> last_write{0};
  };
  static constexpr int64_t kIdle = INT64_MAX;

  Segment* segment_for_writing(int64_t number);
  void drop_segments();
  void free_segment(Segment* segment);

  std::atomic<bool> active_{false};
  std::atomic<int64_t> head_{0};
  std::atomic<int64_t> first_{0};
  std::atomic<int64_t> pinned_{INT64_MAX};
  std::vector<InFlight> in_flight_;
  std::vector<std::atomic<Segment*>> segments_;
  std::atomic<Segment*> spare_{nullptr};
  std::atomic<uint64_t> segment_count_{0};
};

}  // namespace guccho::oplog
