// Gives the replies and the news in a worker's mailbox to its connections.
#pragma once

#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/notify/invalidate.h"
#include "node/runtime/worker/notify/publish.h"

namespace guccho::runtime {

class MailReader {
 public:
  struct Uses {
    ConnectionTable& connections;
    PubSub& pubsub;
    Tracker& tracker;
    const ForwarderPtr& router;
  };
  MailReader(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // It runs before the input of clients. So once a PUBLISH or a write is acknowledged, its messages and invalidations
  // arrive before the reply to any later command. A client that gets its reply may run its next commands here.
  void read() {
    if (worker_.mailbox().has_mail()) read_all();
  }

 private:
  void read_all();
  void deliver_replies(const ReplyBatch& batch);

  WorkerState& worker_;
  const Uses uses_;
};

}  // namespace guccho::runtime
