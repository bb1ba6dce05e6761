// What both ends of replication share on their one thread.
#pragma once

#include <atomic>
#include <functional>

#include "node/base/wakeup.h"
#include "node/net/poller.h"
#include "node/replication/replication_ids.h"

namespace guccho::replication {

struct ThreadContext {
  Host& node;
  net::Poller& poller;
  Wakeup& wakeup;
  ReplicationIds& ids;
  const std::atomic<bool>& stopping;
  // Renews the copy of the state that other threads read.
  std::function<void()> publish_status;
  // Gives the member core that copy, with the present boot ID and progress of members.
  std::function<void()> report_to_core;
};

}  // namespace guccho::replication
