// The calls from workers to the node's other threads. The node implements it. Any thread.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "node/base/result.h"
#include "node/cluster/events.h"
#include "node/cluster/refusal.h"
#include "node/commands/host.h"
#include "node/config/config.h"
#include "node/metrics/snapshot.h"
#include "node/persistence/reply_gate.h"

namespace guccho::runtime {

// A request to the member core. The control thread calls `done`; `integer` says that the text is a number.
using CoreRequest = std::pair<cluster::Request, std::function<void(const cluster::Answer& answer, bool integer)>>;

class WorkerHost {
 public:
  virtual ~WorkerHost() = default;

  // For the handlers of commands.
  virtual const commands::Host& commands() = 0;
  virtual metrics::Snapshot measure() = 0;

  virtual void tell_core(cluster::Event event) = 0;
  // No other request comes between these.
  virtual void submit_together(std::vector<CoreRequest> requests) = 0;

  virtual void log_grew() = 0;
  virtual bool link_to_primary_up() const = 0;
  virtual uint64_t good_replicas() const = 0;
  virtual uint64_t replica_buffer_bytes() const = 0;
  // `waited`: its last command has no reply yet.
  virtual void client_gone(uint64_t client, bool waited) = 0;
  // Inside the exclusive section: a whole database is emptied or replaced.
  virtual void keys_removed() = 0;

  struct FileTrouble {
    bool refuses_writes = false;
    bool congested = false;  // the AOF is so far behind that writes wait
  };
  virtual FileTrouble file_trouble(const config::Config& config) const = 0;
  // The error for writes while the files refuse them.
  virtual std::string file_refusal() const = 0;
  virtual const persistence::ReplyGate& aof_gate() const = 0;
  // About ten times a second.
  virtual void watch_files() = 0;
  virtual void begin_save() = 0;
  virtual Status sync_aof() = 0;
};

}  // namespace guccho::runtime
