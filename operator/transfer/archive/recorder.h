// Records one chain on a thread of its own: a checkpoint each second, and a segment when the data has changed.
#pragma once

#include <future>

#include "operator/transfer/archive/label_clock.h"
#include "operator/transfer/archive/timeline.h"

namespace guccho::transfer {

class Recorder {
 public:
  struct Standing {
    std::optional<UnixMillis> stored = std::nullopt;  // the store has all data of this checkpoint
    std::string last_segment = {};
    uint64_t log_bytes = 0;
    Windows windows = {};
    std::string store_error = {};
    bool is_ahead_of_clock = false;
    std::vector<ArchiverReport> archivers = {};    // of the cluster, with this one
    std::optional<Status> outcome = std::nullopt;  // once it has ended. An error says why it could not go on
  };

  // It reads the logs from `last` on at once. They wait until write_to() is called. `own` has the ID and the series.
  Recorder(Cluster& cluster, const Manifest& base, const Moment& last, ArchiverReport own, Millis hold, const Run& run);
  // Drops all that is not stored yet.
  ~Recorder() { attempt_.cancel(); }

  // Until the first segment is stored, the nodes are told of the checkpoint `stored`.
  void write_to(std::unique_ptr<ChainWriter> writer, std::optional<UnixMillis> stored);
  // Those of the series' other chains, for the report to the nodes.
  void set_other_windows(Windows windows);
  // It then takes a last checkpoint, and stores all.
  void request_end() { is_ending_ = true; }
  Standing standing() const;

 private:
  void run();
  Status record();
  Status try_checkpoint();
  Checkpointer::News news() const;
  void store_if_due(bool is_ending);
  void note_stored(const ChainWriter& chain);
  Status insist(const std::function<Status()>& step);
  void show_problem(const std::string& obstacle) const;
  ChainWriter* writer() const;
  bool is_upload_late() const;

  Cluster& cluster_;
  Attempt attempt_;
  const Run run_;
  const ArchiverReport own_;
  Checkpointer checkpointer_;
  Timeline timeline_;
  LabelClock clock_;
  Status obstacle_;  // of the last try
  Instant next_checkpoint_{};
  Millis retry_pause_{0};
  Instant drafted_at_{};
  std::atomic<bool> is_ending_{false};

  mutable std::mutex mutex_;  // guards the next five
  std::unique_ptr<ChainWriter> writer_;
  std::optional<UnixMillis> stored_before_;
  Instant advanced_at_{};  // of Standing::stored
  Windows other_windows_;
  Standing standing_;

  std::future<Status> upload_;
  std::jthread thread_;
};

}  // namespace guccho::transfer
