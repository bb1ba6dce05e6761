// One mutex guards all of it. Nobody holds that mutex during a system call that may wait.
#include "node/runtime/state/shared_settings.h"

namespace guccho::runtime {

void SharedSettings::change(const std::function<void(settings::Table&)>& changer) {
  std::unique_lock lock(mutex_);
  changer(table_);
  has_news_ = true;
  lock.unlock();
  wakeup_.notify();
}

bool SharedSettings::take_news() {
  const std::scoped_lock lock(mutex_);
  return std::exchange(has_news_, false);
}

SharedSettings::Progress SharedSettings::progress() const {
  const std::scoped_lock lock(mutex_);
  return progress_;
}

void SharedSettings::note_saved(settings::Sequence saved, std::string error) {
  std::unique_lock lock(mutex_);
  progress_.saved = saved;
  progress_.save_error = std::move(error);
  has_news_ = true;
  wake_watchers(std::move(lock));
  wakeup_.notify();
}

std::vector<SharedSettings::Receipt> SharedSettings::receipts() const {
  const std::scoped_lock lock(mutex_);
  return receipts_;
}

void SharedSettings::note_receipts(std::vector<Receipt> receipts) {
  std::unique_lock lock(mutex_);
  if (receipts == receipts_) return;
  receipts_ = std::move(receipts);
  wake_watchers(std::move(lock));
}

void SharedSettings::watch_progress(std::function<void()> wake) {
  const std::scoped_lock lock(mutex_);
  watchers_.push_back(std::move(wake));
}

void SharedSettings::wake_watchers(std::unique_lock<std::mutex> lock) {
  const std::vector<std::function<void()>> watchers = std::exchange(watchers_, {});
  lock.unlock();
  for (const auto& wake : watchers) wake();
}

std::vector<NodeId> SharedSettings::differing_members() const {
  const std::scoped_lock lock(mutex_);
  return differing_members_;
}

void SharedSettings::set_differing_members(std::vector<NodeId> members) {
  const std::scoped_lock lock(mutex_);
  differing_members_ = std::move(members);
}

}  // namespace guccho::runtime
