// What replication needs of the node. The runtime implements it. Any thread.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "node/cluster/events.h"
#include "node/cluster/view.h"
#include "node/commands/context.h"
#include "node/config/config.h"
#include "node/dataset/host.h"
#include "node/files/data_dir.h"
#include "node/net/tls.h"
#include "node/oplog/log_history.h"
#include "node/oplog/replication_log.h"
#include "node/replication/dialect.h"
#include "node/replication/member_gate.h"
#include "node/replication/shared_outcomes.h"
#include "node/timelines/comparison.h"

namespace guccho::replication {

class Host : public virtual dataset::Host {
 public:
  virtual std::shared_ptr<const config::Config> config() const = 0;
  virtual std::shared_ptr<const net::TlsContexts> tls() const = 0;
  virtual files::DataDir& data_dir() = 0;

  virtual oplog::ReplicationLog& replication_log() = 0;
  virtual oplog::LogHistory& log_history() = 0;
  // The writer index of the replication thread.
  virtual size_t replication_writer() const = 0;
  virtual LogDialect& log_dialect() = 0;
  // What any connected replica lacks.
  virtual void set_unknown_features(std::span<const Feature> features) = 0;
  virtual SharedOutcomes& outcomes() = 0;
  virtual MemberGate& member_gate() = 0;
  // Replies that wait for the members may leave now.
  virtual void members_advanced() = 0;
  // Whether other databases than 0 hold keys.
  virtual bool uses_other_databases() const = 0;

  virtual std::shared_ptr<const cluster::View> view() const = 0;
  virtual void tell_core(cluster::Event event) = 0;
  virtual bool paused_for_failover() const = 0;
  // Clients are answered LOADING.
  virtual void set_loading(bool loading) = 0;
  // As run_exclusively(), but returns at once.
  virtual void request_section(std::function<void()> work) = 0;

  // Grows with each key that a command reads.
  virtual uint64_t lookups() const = 0;

  // ---- the data files ----

  // Before the first byte under this ID is appended. The marks of the files also take the log's history.
  virtual void timeline_changed(const std::string& id) = 0;
  // The replication thread has appended.
  virtual void wake_aof() = 0;
  // The primary's stream must wait: the AOF is far behind, or memory is short.
  virtual bool must_pause_stream() const = 0;
  // See persistence/kept_boot.h.
  virtual void keep_boot(uint64_t boot) = 0;
  virtual bool erase_kept_boot() = 0;
  // Sets aside what a full sync would destroy. See persistence/last_copies.h.
  virtual Result<std::optional<discard::Permit>> prepare_full_sync(const timelines::Remainder& remainder,
                                                                   const std::function<void()>& between) = 0;
  virtual bool is_setting_copy_aside() const = 0;
  // Around the load of a full sync. `fd` is its payload, or -1 when the load failed. The second call waits for the
  // disk.
  virtual void before_full_sync() = 0;
  virtual void after_full_sync(int fd, const std::function<void()>& between) = 0;

  // ---- clients ----

  virtual uint64_t next_client_id() = 0;
  virtual void complete(commands::Deferred reply_to, std::string resp_bytes) = 0;
  // As complete() for a client that waits and may not, since this node is a primary no more; its connection ends.
  virtual void end_wait_by_role(commands::Deferred reply_to) = 0;
};

}  // namespace guccho::replication
