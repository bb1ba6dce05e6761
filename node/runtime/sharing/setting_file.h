// Saves the shared settings, on a thread of its own. It appends each change, so a change costs the same with any number
// of users. It writes the whole file at first, after an error, and when most lines are outdated.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "node/files/disk.h"
#include "node/runtime/state/shared_settings.h"
#include "node/settings/journal.h"

namespace guccho::runtime {

class SettingFile {
 public:
  using Describe = std::function<settings::Configured(std::string_view setting)>;

  // The file's thread calls `describe`.
  SettingFile(std::string path, SharedSettings& shared, Describe describe);

  // Any thread; returns at once. SharedSettings::progress() tells the outcome.
  void save_changes() { request(false); }
  // Likewise, after a change that no appended line can express.
  void save_whole() { request(true); }
  // Saves the last changes. Later requests have no effect.
  void stop() { thread_ = {}; }

 private:
  void request(bool is_whole);
  void run(const std::stop_token& stop);
  bool save(bool is_whole);
  Status write(const std::vector<settings::Setting>& settings, bool is_whole);

  const std::string path_;
  SharedSettings& shared_;
  const Describe describe_;

  // Only the thread uses these.
  std::unique_ptr<files::File> file_;  // null: the next save writes the whole file
  settings::Sequence saved_ = 0;
  size_t lines_ = 0;
  bool is_failing_ = false;

  std::mutex mutex_;
  std::condition_variable_any requested_;
  bool is_requested_ = false;
  bool is_whole_requested_ = false;
  std::jthread thread_;
};

}  // namespace guccho::runtime
