// The users in force, and the log of denials. Any thread.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "node/acl/log.h"
#include "node/acl/users.h"

namespace guccho::runtime {

class UserRegistry {
 public:
  explicit UserRegistry(acl::Users users) { replace(std::move(users)); }

  std::shared_ptr<const acl::Users> current() const { return users_.load(); }
  // Whether new connections must authenticate.
  bool password_required() const { return password_required_.load(std::memory_order_relaxed); }
  void replace(acl::Users users) {
    password_required_.store(users.password_required());
    users_.store(std::make_shared<const acl::Users>(std::move(users)));
  }

  void note_denial(acl::LogEntry entry, UnixMillis now, size_t most_entries) {
    const std::lock_guard lock(mutex_);
    denials_.note(std::move(entry), now, most_entries);
  }
  // The newest first.
  std::vector<acl::LogEntry> denials(size_t count) const {
    const std::lock_guard lock(mutex_);
    return denials_.newest(count);
  }
  void forget_denials() {
    const std::lock_guard lock(mutex_);
    denials_.clear();
  }

 private:
  std::atomic<std::shared_ptr<const acl::Users>> users_;
  std::atomic<bool> password_required_{false};
  mutable std::mutex mutex_;  // guards denials_
  acl::Log denials_;
};

}  // namespace guccho::runtime
