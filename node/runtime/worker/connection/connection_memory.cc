// A connection under a memory limit: replies that wait, and its buffers.
#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/net/sockets.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"

namespace guccho::runtime {

// ---- replies ----

// Commands wait while so much is unsent. Where the commands that wait take more than that, running them is cheaper.
size_t Connection::most_output() const {
  const size_t most = std::max(reply_allowance(), requests.query().size());
  return router ? std::min(most, kMostRouted) : most;
}

bool Connection::reads_while_held() const {
  if (uses_.memory_gate.reads_little()) return requests.query().empty();
  if (requests.query().size() <= RequestReader::kReadChunk) return true;
  return waits_for_reader() && (memory_limit() == 0 || would_fit(0, memory_lines().evict));
}

// For output that the client did not ask for, or whose size nobody knew.
bool Connection::make_room_for(size_t bytes) {
  if (closing_) return false;
  if (memory_limit() == 0 || internal || would_fit(bytes, memory_lines().ceiling) || has_room_for(bytes)) return true;
  close_for_memory("there is no room for its output");
  return false;
}

// ---- buffers ----

void Connection::free_buffers() {
  if (requests.processing()) return;
  requests.shrink(0);
  replies.shrink(0);
}

void Connection::read_again() {
  if (hold_ != Hold::kNone && !closing_ && !requests.processing()) update_interest();
}

bool Connection::is_stalled(Millis time) const {
  const UnixMillis now = home_.now();
  if (!replies.ready().empty()) return socket.unsent_since() < now - time;
  return hold_ == Hold::kNone && requests.room().admitted() != 0 &&
         now - std::max(last_interaction, requests.room().admitted_at()) > time;
}

bool Connection::is_deadlocked(Millis time) const {
  return waits_for_reader() && !socket.client_closed() && is_stalled(time) && !reads() &&
         net::has_unread_input(socket.stream().fd());
}

void Connection::close_for_memory(std::string_view why) {
  if (closing_) return;
  log::warning("Client id={} addr={} closed at the memory limit, with {} bytes of buffers: {}", id, address, memory(),
               why);
  home_.stats().evicted_clients.add();
  close_soon();
}

}  // namespace guccho::runtime
