// A node's data files as a whole: what happens to them at the start, at a full sync and at the end. docs/persistence.md
// says what they promise.
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "node/persistence/aof_writer.h"
#include "node/persistence/kept_boot.h"
#include "node/persistence/last_copies.h"
#include "node/persistence/restore.h"
#include "node/persistence/saver.h"

namespace guccho::persistence {

class Persistence {
 public:
  explicit Persistence(Host& node);

  // ---- the start, in this order ----

  // Locks the files and chooses which to load. Returns their size.
  Result<uint64_t> open();
  timelines::TimelineHistory estimate_history() const { return sources_.estimate_history(); }
  // Needs the workers.
  Result<Restored> load();
  // The replication log goes on behind what was loaded, and the AOF follows it.
  Status begin(const Restored& restored);

  // ---- the replication thread ----

  // These two wait for the disk when they change something. See KeptBoot.
  void keep_boot(uint64_t boot);
  bool erase_kept_boot() { return kept_boot_.erase(); }
  void before_full_sync();
  // `fd` is the payload that was loaded, or -1. Returns when the files hold it, or have failed to.
  void after_full_sync(int fd, const std::function<void()>& between);

  // ---- any thread ----

  AofWriter& aof() { return aof_; }
  const AofWriter& aof() const { return aof_; }
  Saver& saver() { return saver_; }
  SetAsideFolder& set_aside() { return set_aside_; }
  LastCopies& last_copies() { return last_copies_; }
  void reconfigure(const config::Config& old, const config::Config& fresh);
  void watch();

  bool refuses_writes(const config::Config& config) const {
    return aof_.refuses_writes() ||
           (saver_.last_save_failed() && config.stop_writes_on_bgsave_error && !config.save.empty());
  }
  // The error for a write while refuses_writes() holds.
  std::string refusal() const;
  // Waits until the AOF has all that the replication log has now. Succeeds at once without an AOF.
  Status sync_aof();
  // Once writes have ended: waits for the AOF, and with `save` for a snapshot file, as long as `go_on` holds.
  Status prepare_exit(bool save, const std::function<bool()>& go_on);
  metrics::PersistencePart measure() const;

 private:
  SetAsideLimits set_aside_limits() const;

  Host& node_;
  AofWriter aof_;
  SetAsideFolder set_aside_;
  Saver saver_;
  LastCopies last_copies_;
  KeptBoot kept_boot_;
  Sources sources_;
  Wakeup loader_wakeup_;
  std::atomic<int64_t> load_began_{0};  // milliseconds since 1970
  std::atomic<uint64_t> bytes_to_load_{0};
  std::atomic<uint64_t> bytes_loaded_{0};
  std::atomic<uint64_t> keys_loaded_{0};
};

}  // namespace guccho::persistence
