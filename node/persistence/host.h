// What the data files need of the node. The runtime implements it. Any thread.
#pragma once

#include <memory>

#include "node/config/config.h"
#include "node/dataset/host.h"
#include "node/oplog/replication_log.h"

namespace guccho::persistence {

class Host : public virtual dataset::Host {
 public:
  virtual std::shared_ptr<const config::Config> config() const = 0;
  virtual oplog::ReplicationLog& replication_log() = 0;
  // The data in memory is not whole, and must not be saved.
  virtual bool loading() const = 0;
  virtual bool stop_requested() const = 0;
  // Write commands since the start.
  virtual uint64_t write_count() const = 0;
  // The reply gate or the synced position has changed. Must not wait, nor call what takes the AOF's lock.
  virtual void aof_advanced() = 0;
};

}  // namespace guccho::persistence
