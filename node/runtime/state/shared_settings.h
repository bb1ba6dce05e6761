// The table of shared settings (node/settings), and how far its changes have come. Any thread.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "node/base/wakeup.h"
#include "node/settings/table.h"

namespace guccho::runtime {

class SharedSettings {
 public:
  struct Progress {
    settings::Sequence saved = 0;
    std::string save_error;  // of the last attempt
  };
  // Of a member that shares settings and is not suspected.
  struct Receipt {
    NodeId member;
    settings::Sequence through = 0;
    uint64_t refusals = 0;  // its digest
    friend bool operator==(const Receipt&, const Receipt&) = default;
  };

  template <class Read>
  auto read(const Read& reader) const {
    const std::scoped_lock lock(mutex_);
    return reader(table_);
  }
  // The control thread then has the change saved, applied and sent.
  void change(const std::function<void(settings::Table&)>& changer);
  // For the control thread, which need not wake itself.
  template <class Use>
  auto use(const Use& user) {
    const std::scoped_lock lock(mutex_);
    return user(table_);
  }

  Progress progress() const;
  void note_saved(settings::Sequence saved, std::string error);
  std::vector<Receipt> receipts() const;
  void note_receipts(std::vector<Receipt> receipts);
  // Calls `wake` once, on any thread, when the progress or a receipt next changes.
  void watch_progress(std::function<void()> wake);

  // The members whose directives or users have differed from this node's for some seconds.
  std::vector<NodeId> differing_members() const;
  void set_differing_members(std::vector<NodeId> members);

  Wakeup& wakeup() { return wakeup_; }
  // Whether the table or the progress has changed since the last call.
  bool take_news();

 private:
  void wake_watchers(std::unique_lock<std::mutex> lock);

  mutable std::mutex mutex_;
  settings::Table table_;
  Progress progress_;
  std::vector<Receipt> receipts_;
  std::vector<std::function<void()>> watchers_;
  std::vector<NodeId> differing_members_;
  bool has_news_ = false;
  Wakeup wakeup_;
};

}  // namespace guccho::runtime
