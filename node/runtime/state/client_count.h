// Client IDs, and the count of connections for maxclients. Any thread.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace guccho::runtime {

class ClientCount {
 public:
  void begin_ids_after(uint64_t id) { last_id_.store(id); }
  uint64_t next_id() { return last_id_.fetch_add(1) + 1; }

  // False when maxclients is reached.
  bool client_joined(uint64_t maxclients) {
    if (clients_.fetch_add(1) < maxclients) return true;
    client_left();
    return false;
  }
  void client_left() { clients_.fetch_sub(1); }

  // Takes a router's connection out of the count for maxclients. Routers get as many connections again, where the limit
  // of open files has room for them. False: they have them all.
  bool count_as_router(uint64_t maxclients, uint64_t most_files) {
    constexpr uint64_t kKeptBack = 128;
    // Each client may need a second descriptor, for a command that waits at another node.
    const uint64_t spare = most_files - std::min(most_files, 2 * maxclients + kKeptBack);
    if (routers_.fetch_add(1) >= std::min(maxclients, spare)) {
      router_left();
      return false;
    }
    client_left();
    return true;
  }
  void router_left() { routers_.fetch_sub(1); }

 private:
  std::atomic<uint64_t> last_id_{0};
  std::atomic<uint64_t> clients_{0};
  std::atomic<uint64_t> routers_{0};
};

}  // namespace guccho::runtime
