// After an error the thread tries again each second. It saves once more when the node stops.
#include "node/runtime/sharing/setting_file.h"

#include <utility>

#include "node/base/log.h"
#include "node/files/data_dir.h"

namespace guccho::runtime {

SettingFile::SettingFile(std::string path, SharedSettings& shared, Describe describe)
    : path_(std::move(path)),
      shared_(shared),
      describe_(std::move(describe)),
      thread_(std::bind_front(&SettingFile::run, this)) {}

void SettingFile::request(bool is_whole) {
  {
    const std::scoped_lock lock(mutex_);
    is_requested_ = true;
    is_whole_requested_ |= is_whole;
  }
  requested_.notify_one();
}

void SettingFile::run(const std::stop_token& stop) {
  constexpr std::chrono::seconds kRetryPause(1);
  const auto is_requested = [this] { return is_requested_; };
  for (bool is_last = false; !is_last;) {
    std::unique_lock lock(mutex_);
    is_failing_ ? requested_.wait_for(lock, stop, kRetryPause, is_requested)
                : requested_.wait(lock, stop, is_requested);
    is_last = stop.stop_requested();
    is_requested_ = false;
    const bool is_whole = std::exchange(is_whole_requested_, false);
    lock.unlock();
    // An append leaves room for other files, so a whole file may succeed where an append has failed.
    if (!save(is_whole || is_failing_)) save(true);
  }
}

// Returns false if an append has failed.
bool SettingFile::save(bool is_whole) {
  constexpr size_t kHarmlessLines = 1000;
  std::vector<settings::Setting> changed;
  const settings::Sequence head = shared_.read([&](const settings::Table& table) {
    if (table.head() != saved_) is_whole |= !file_ || lines_ > 2 * table.size() + kHarmlessLines;
    table.for_each_after(is_whole ? 0 : saved_, [&](settings::Sequence /*sequence*/, const settings::Setting& setting) {
      changed.push_back(setting);
      return true;
    });
    return table.head();
  });
  if (head == 0 || (head == saved_ && !is_whole)) return true;
  const Status written = write(changed, is_whole);
  if (!written && !is_whole) return false;
  if (written) saved_ = head;
  if (!std::exchange(is_failing_, !written) && !written)
    log::warning("SettingsNotSaved: {}. This node tries again each second.", written.error().text);
  shared_.note_saved(saved_, written ? "" : written.error().text);
  return true;
}

Status SettingFile::write(const std::vector<settings::Setting>& settings, bool is_whole) {
  std::string text(is_whole ? settings::kJournalHead : "");
  for (const settings::Setting& setting : settings) settings::append_record(text, {setting, describe_(setting.name)});
  lines_ = (is_whole ? 0 : lines_) + settings.size();
  if (!is_whole) {
    const Status appended = file_->append(text);
    return appended ? file_->sync() : appended;
  }
  file_.reset();
  if (Status replaced = files::replace_file(path_, text); !replaced) return replaced;
  if (auto opened = files::system_disk().open(path_)) file_ = std::move(*opened);
  return {};
}

}  // namespace guccho::runtime
