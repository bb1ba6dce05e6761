// Which nodes die, and at which moment.
#include "tests/sim/disasters.h"

#include <algorithm>
#include <iterator>

namespace guccho::sim {
namespace {

constexpr int kLargeCluster = 30;
// A file takes two syncs of 0.6 s.
constexpr Millis kSlowFile{1200};

}  // namespace

void Disasters::happen() {
  static constexpr void (Disasters::* kDisasters[])() = {&Disasters::lose_primaries, &Disasters::lose_zone,
                                                         &Disasters::lose_any_node,  &Disasters::lose_candidate,
                                                         &Disasters::lose_candidate, &Disasters::lose_majority_for_long,
                                                         &Disasters::cut_power,      &Disasters::slow_down_disks,
                                                         &Disasters::passing_fault,  &Disasters::passing_fault};
  if (world_.has_zones()) {
    hand_over_some();
    only_a_zone_died_ = world_.size() > kLargeCluster || below(3) == 0;
    if (only_a_zone_died_) return lose_zone();
    if (below(2) == 0) begin_switch_of_voters();
  }
  only_primaries_died_ = world_.size() > kLargeCluster || below(10) == 0;
  if (only_primaries_died_) return lose_primaries();
  count_ = 1 + below(3);
  for (int left = count_; left > 0 && world_.ok(); --left) {
    (this->*kDisasters[below(std::size(kDisasters))])();
    world_.run_for(Micros(below(below(2) == 0 ? 20'000 : 3'000'000)));
  }
}

Micros Disasters::bound() const {
  if (only_primaries_died_ || only_a_zone_died_) return world_.node_timeout() + Millis(2000);
  return 15 * world_.node_timeout() + (30 + 10 * world_.shape().primaries) * world_.file_delay;
}

void Disasters::lose(int node) {
  Process& p = world_.process(node);
  const int way = below(3);
  way == 0 ? p.freeze() : p.stop(way == 1);
  p.stay_down(true);
}

// As many as leave a majority.
void Disasters::lose_primaries() {
  const int shards = world_.shape().primaries;
  const int first = below(shards);
  for (int i = 0; i < std::max((shards - 1) / 2, 1); ++i) lose(clients_.leader_of((first + i) % shards));
}

void Disasters::lose_zone() {
  const int zone = below(Shape::kZones);
  for (int node = 0; node < world_.size(); ++node) {
    if (world_.shape().zone_of(node) == zone) lose(node);
  }
}

// A replica dies in its election or just after it. Its primary has handed over, or has died.
void Disasters::lose_candidate() {
  const int node = world_.shape().primaries + below(world_.size() - world_.shape().primaries);
  Process& p = world_.process(node);
  const int primary = clients_.leader_of(clients_.shard_of(node));
  if (!p.running() || node == primary) return;
  world_.shape().replicas > 1 && below(2) == 0 ? lose(primary) : p.request(cluster::request::Failover{}, nullptr);
  const CurrentEpoch before = p.stood_in();
  for (int waited = 0; waited < 3000 && p.stood_in() == before && world_.ok(); ++waited) world_.run_for(Millis(1));
  world_.run_for(Micros(below(below(3) == 0 ? 300'000 : 6'000)));
  // A winner's announcement may reach only some nodes.
  for (int other = 0; other < world_.size(); ++other) world_.network.cut(node, other, below(2) == 0);
  world_.run_for(Micros(below(4'000)));
  lose(node);
}

// One primary stays dead. The others return after cluster-replica-validity-factor has run out.
void Disasters::lose_majority_for_long() {
  const int shards = world_.shape().primaries;
  const int first = below(shards);
  std::vector<Process*> away;
  for (int i = 1; i <= shards / 2; ++i) away.push_back(&world_.process(clients_.leader_of((first + i) % shards)));
  for (Process* p : away) below(2) == 0 ? p->freeze() : p->stop(true);
  lose(clients_.leader_of(first));
  world_.run_for(Millis(30'000));
  for (Process* p : away) p->alive() ? p->thaw() : p->start(Process::Loaded::kComplete);
}

void Disasters::cut_power() {
  lose_any_node();
  for (int node = 0; node < world_.size(); ++node) {
    Process& p = world_.process(node);
    p.stop(true);
    world_.after(Millis(100 + below(1000)), [&p] {
      if (!p.alive()) p.start(Process::Loaded::kComplete);
    });
  }
}

void Disasters::slow_down_disks() {
  world_.trace_event("slow disks", -1);
  world_.file_delay = kSlowFile;
  lose(clients_.leader_of(below(world_.shape().primaries)));
}

// Afterwards the primaries lie in any zones.
void Disasters::hand_over_some() {
  const int shards = world_.shape().primaries;
  for (int left = below(4); left > 0; --left) {
    world_.process(shards + below(world_.size() - shards)).request(cluster::request::Failover{}, nullptr);
    world_.run_for(Millis(3000));
  }
}

// Returns about when the list becomes joint, on the way to classic voters or back.
void Disasters::begin_switch_of_voters() {
  Process& p = world_.process(below(world_.size()));
  p.switch_voters();
  if (below(2) == 0) {
    world_.run_for(Millis(3000));
    p.switch_voters();
  }
  for (int waited = 0; waited < 3000 && !p.view()->electorate.voters.joint; ++waited) world_.run_for(Millis(1));
  world_.run_for(Micros(below(150'000)));
}

void Disasters::passing_fault() {
  world_.acknowledges() && below(2) == 0 ? faults_.at_members() : faults_.anywhere();
}

}  // namespace guccho::sim
