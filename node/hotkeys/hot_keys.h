// The hot and big keys of a node: the lists that its workers publish, and the session of HOTKEYS START.
#pragma once

#include <cstddef>
#include <mutex>
#include <optional>
#include <vector>

#include "node/base/time.h"
#include "node/hotkeys/tracker.h"

namespace guccho::hotkeys {

class HotKeys {
 public:
  struct Moment {
    UnixMillis time;
    Micros user_cpu;  // of the process
    Micros system_cpu;
  };
  struct SessionReport {
    SessionOptions options;
    bool is_active = false;
    Moment start;
    Moment end;
    SessionResult result;
  };

  explicit HotKeys(size_t workers);

  Tracker& tracker(size_t worker) { return trackers_[worker]; }

  // ---- any thread ----
  void publish(size_t worker, Rankings rankings);
  Rankings top(size_t most = kMostListed) const;

  // ---- inside the exclusive section ----
  void start_session(const SessionOptions& options, UnixMillis now);
  void stop_session(UnixMillis now);
  void drop_session();
  std::optional<SessionReport> report_session(UnixMillis now);
  // Ends a session whose duration is over. The first worker may also call it outside of the section.
  bool continue_session(UnixMillis now);

 private:
  std::vector<Tracker> trackers_;
  std::optional<SessionReport> session_;  // without a result
  mutable std::mutex mutex_;
  std::vector<Rankings> published_;  // by worker
};

}  // namespace guccho::hotkeys
