// Faults that aim at the members of a shard.
#include "tests/sim/move_faults.h"

namespace guccho::sim {

void MoveFaults::at_members() {
  const int primary = clients_.leader_of(clients_.shard_of(any_node()));
  const int replica = replica_of(primary);
  if (replica == primary) return;
  hold_back(replica, primary);
  // Before the replica is dropped, at about that moment, or long after.
  const Micros timeout = world_.node_timeout();
  const Micros moments[] = {up_to(timeout), timeout + up_to(Millis(300)), up_to(4 * timeout)};
  world_.after(moments[rng_.below(std::size(moments))], [this, primary, replica] {
    if (!calm_) depose(primary, replica);
  });
  if (rng_.below(3) == 0) soon(3 * timeout, [this] { rng_.below(2) == 0 ? restart_voters() : kill(any_node()); });
  if (rng_.below(3) == 0) soon(2 * timeout, [this] { force_failover(any_node()); });
}

void MoveFaults::hold_back(int replica, int primary) {
  switch (rng_.below(5)) {
    case 0:
      return stall(replica);
    case 1:
      return restart_with_less(replica);
    case 2:
      return cut_off({replica, any_node()});
    default:
      world_.network.cut(primary, replica, true);
      world_.after(up_to(Millis(8'000)), [this, primary, replica] { world_.network.cut(primary, replica, false); });
  }
}

void MoveFaults::depose(int primary, int replica) {
  switch (rng_.below(6)) {
    case 0:
      return kill(primary);
    case 1:
      return stall(primary);
    case 2:
      return cut_off({primary, any_node()});
    case 3:
      return cut_off({primary});
    case 4:
      return force_failover(replica);
    default:
      // One replica wins and nobody hears of it. Then another one stands.
      force_failover(replica);
      soon(Micros(4'000), [this, replica] { cut_off({replica}); });
      return soon(Millis(500), [this, primary] { kill(primary); });
  }
}

// It comes back with files that lack its last writes, and cannot reach its primary at first.
void MoveFaults::restart_with_less(int replica) {
  Process& p = world_.process(replica);
  if (!has_other_copies(replica) || p.data.following().is_null()) return;
  const int primary = clients_.leader_of(clients_.shard_of(replica));
  p.stop(true);
  world_.network.cut(replica, primary, true);
  world_.after(Millis(20), [&p] {
    if (!p.alive()) p.start(Process::Loaded::kPartial);
  });
  world_.after(up_to(Millis(4'000)), [this, primary, replica] { world_.network.cut(replica, primary, false); });
}

}  // namespace guccho::sim
