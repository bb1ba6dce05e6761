// Records one chain on a thread of its own: a checkpoint each second, and a segment when the data has changed.
#pragma once

#include <future>

#include "operator/transfer/archive/timeline.h"

namespace guccho::transfer {

class Recorder {
 public:
  struct Standing {
    std::optional<UnixMillis> stored = std::nullopt;  // the store has all data of this checkpoint
    std::string last_segment = {};
    uint64_t log_bytes = 0;
    size_t windows = 0;
    std::optional<Status> outcome = std::nullopt;  // once it has ended. An error says why it could not go on
  };
  enum class End : uint8_t { kNone, kLeaveOpen, kClose };

  // It reads the logs from `last` on at once. They wait until write_to() is called.
  Recorder(Cluster& cluster, const Manifest& base, const Moment& last, Millis hold, const Run& run);
  // Drops all that is not stored yet.
  ~Recorder() { attempt_.cancel(); }

  // Until the first segment is stored, the nodes are told of the checkpoint `stored`.
  void write_to(std::unique_ptr<ChainWriter> writer, std::optional<UnixMillis> stored);
  // It then takes a last checkpoint, and stores all.
  void request_end(End end) { end_ = end; }
  Standing standing() const;

 private:
  void run();
  Status record();
  Status try_checkpoint();
  void store_if_due(bool is_ending);
  Status insist(const std::function<Status()>& step);
  ChainWriter* writer() const;
  std::optional<UnixMillis> last_stored() const;

  Cluster& cluster_;
  Attempt attempt_;
  const Run run_;
  Checkpointer checkpointer_;
  Timeline timeline_;
  Status obstacle_;  // of the last try
  Instant next_checkpoint_{};
  Millis retry_pause_{0};
  Instant drafted_at_{};
  std::atomic<End> end_{End::kNone};

  mutable std::mutex mutex_;  // guards the next three
  std::unique_ptr<ChainWriter> writer_;
  std::optional<UnixMillis> stored_before_;
  Standing standing_;

  std::future<Status> upload_;
  std::jthread thread_;
};

}  // namespace guccho::transfer
