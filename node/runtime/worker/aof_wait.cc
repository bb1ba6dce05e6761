// Output leaves in stretches, each with the position that it waits for. So a client that never stops sending still
// gets its earlier replies.
#include "node/runtime/worker/aof_wait.h"

#include "node/runtime/node.h"

namespace guccho::runtime {

void AofWait::begin_round() {
  const uint64_t version = gate_.version();
  if (std::exchange(version_, version) == version) return;
  for (const uint64_t id : clients_) {
    if (Connection* c = worker_.find_connection(id)) worker_.schedule_flush(*c);
  }
  clients_.clear();
}

bool AofWait::flush_through_gate(Connection& c, bool all_logged, size_t most) {
  using Verdict = persistence::ReplyGate::Verdict;
  Connection::Durability& d = c.durability;
  while (d.cleared < c.ready_bytes()) {
    if (d.waiting == 0) {
      d.waiting = c.ready_bytes() - d.cleared;
      d.waiting_wrote = std::exchange(d.wrote, d.wrote && !all_logged);
      // What a replica shows, its primary has promised.
      d.position = d.waiting_wrote || worker_.routes().is_primary ? worker_.node().replication_log().head() : -1;
    }
    const Verdict verdict = gate_.judge(d.position, d.waiting_wrote);
    if (verdict == Verdict::kUncertain) return false;
    if (verdict == Verdict::kWait) {
      clients_.push_back(c.id);
      break;
    }
    d.cleared += std::exchange(d.waiting, 0);
  }
  return c.flush(std::min(most, d.cleared));
}

void AofWait::end_round() {
  if (clients_.empty()) return;
  wants_news_.store(true);
  if (gate_.version() != version_) notify();
}

void AofWait::notify() {
  if (wants_news_.exchange(false)) worker_.wake();
}

}  // namespace guccho::runtime
