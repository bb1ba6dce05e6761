// Each plot loses the messages that would tell a node the truth too soon.
#include "tests/sim/default_plots.h"

#include <iterator>
#include <vector>

namespace guccho::sim {
namespace {

using bus::MessageType;
namespace request = cluster::request;

constexpr int kPrimary = 0;
constexpr int kInformedVoter = 1;
constexpr int kUninformedVoter = 2;
constexpr int kReplica = 3;
constexpr int kReplicaOfInformedVoter = 4;

// Each node of two shards is a voter.
constexpr int kOtherOfTwoPrimaries = 1;
constexpr int kReplicaOfTwoShards = 2;

}  // namespace

const DefaultPlots::Plot& DefaultPlots::plot_of(uint64_t seed) {
  static constexpr Plot kPlots[] = {
      {&DefaultPlots::nobody_hears_the_primary},
      {&DefaultPlots::an_old_suspicion_fails_the_primary},
      {&DefaultPlots::a_dropped_replica_gets_takeover},
      {&DefaultPlots::a_replaced_primary_gets_bumpepoch},
      {&DefaultPlots::the_only_informed_voter_loses_its_state},
      {&DefaultPlots::the_primary_returns_from_a_snapshot},
      {&DefaultPlots::an_emptied_primary_outlives_its_successor},
      {.play = &DefaultPlots::the_primary_votes_for_its_successor, .shards = 2},
      {.play = &DefaultPlots::a_primary_misses_the_longer_voter_list, .shards = 2, .begins_in_sync = false}};
  return kPlots[seed % std::size(kPlots)];
}

Shape DefaultPlots::shape_of(uint64_t seed) {
  return {.primaries = plot_of(seed).shards, .replicas = 1};
}

bool DefaultPlots::play() {
  const Plot& plot = plot_of(world_.seed());
  const auto until_in_sync = Millis(6000 + world_.rng.below(1000));
  if (!plot.begins_in_sync || world_.run_for(until_in_sync)) (this->*plot.play)();
  world_.loses = nullptr;
  return world_.ok();
}

void DefaultPlots::split_off(std::initializer_list<int> nodes) {
  std::vector<int> side(static_cast<size_t>(world_.size()));
  for (const int node : nodes) side[static_cast<size_t>(node)] = 1;
  world_.network.partition(side);
}

void DefaultPlots::run_for_timeouts(int count) {
  world_.run_for(count * Micros(world_.node_timeout()));
}

void DefaultPlots::cut_replica_link(bool on) {
  world_.network.cut(kPrimary, kReplica, on);
  world_.network.cut(kReplica, kPrimary, on);
}

// Only the primary and one voter store the set without the replica. The primary then acknowledges further writes.
void DefaultPlots::drop_replica_in_secret() {
  world_.loses = [](int, int to, const bus::Message& message) {
    return message.header.type == MessageType::kClaim && to != kPrimary && to != kInformedVoter;
  };
  cut_replica_link(true);
  run_for_timeouts(5);
}

// The voters' heartbeats still arrive, so the primary does not take them for silent.
void DefaultPlots::nobody_hears_the_primary() {
  cut_replica_link(true);
  world_.loses = [](int from, int to, const bus::Message& message) {
    return from == kPrimary || (to == kPrimary && message.header.type != MessageType::kPing);
  };
  run_for_timeouts(5);
}

// One voter suspects the primary, and later grants it leases again. The other voter misses that change, and declares
// the primary failed by the old suspicion.
void DefaultPlots::an_old_suspicion_fails_the_primary() {
  const auto is_between = [](int from, int to, int voter) {
    return (from == kPrimary && to == voter) || (from == voter && to == kPrimary);
  };
  world_.loses = [=](int from, int to, const bus::Message&) { return is_between(from, to, kInformedVoter); };
  run_for_timeouts(3);
  cut_replica_link(true);
  world_.loses = [=](int from, int to, const bus::Message& message) {
    const bool is_heartbeat = message.header.type == MessageType::kPing || message.header.type == MessageType::kPong;
    if (from == kPrimary || to == kPrimary) return !is_heartbeat || is_between(from, to, kUninformedVoter);
    return is_heartbeat && from == kInformedVoter && to == kUninformedVoter;
  };
  run_for_timeouts(5);
}

void DefaultPlots::a_dropped_replica_gets_takeover() {
  drop_replica_in_secret();
  world_.process(kReplica).request(request::Failover{request::Failover::Mode::kTakeover}, nullptr);
  run_for_timeouts(3);
}

void DefaultPlots::a_replaced_primary_gets_bumpepoch() {
  // A primary that has the greatest epoch would take no new one.
  world_.process(kInformedVoter).request(request::BumpEpoch{}, nullptr);
  run_for_timeouts(2);
  split_off({kPrimary});
  run_for_timeouts(5);
  world_.process(kPrimary).request(request::BumpEpoch{}, nullptr);
  run_for_timeouts(2);
}

void DefaultPlots::the_only_informed_voter_loses_its_state() {
  drop_replica_in_secret();
  for (const int node : {kPrimary, kInformedVoter, kReplicaOfInformedVoter}) world_.process(node).stop(true);
  world_.loses = nullptr;
  cut_replica_link(false);
  world_.process(kInformedVoter).lose_own_file();
  world_.process(kInformedVoter).start(Process::Loaded::kComplete);
  run_for_timeouts(20);
}

// Only the replica has the writes after the snapshot, and it is silent when the primary starts.
void DefaultPlots::the_primary_returns_from_a_snapshot() {
  Process& primary = world_.process(kPrimary);
  const ReplicationModel::Files data = primary.data.files();
  const Disk state = primary.disk();
  cut_replica_link(true);
  run_for_timeouts(3);
  cut_replica_link(false);
  world_.run_for(Millis(8000));
  for (const int node : {kReplica, kPrimary}) world_.process(node).stop(true);
  primary.data.restore_files(data);
  primary.restore_disk(state);
  primary.start(Process::Loaded::kComplete);
  run_for_timeouts(20);
}

// The successor fails before the voters have its first in-sync set, and before the old primary has synced from it.
void DefaultPlots::an_emptied_primary_outlives_its_successor() {
  Process& primary = world_.process(kPrimary);
  primary.stop(true);
  primary.start(Process::Loaded::kNothing);
  world_.loses = [](int from, int, const bus::Message& message) {
    return from == kReplica && message.header.type == MessageType::kClaim;
  };
  const Instant latest = world_.now() + Millis(10'000);
  while (world_.now() < latest && world_.run_for(Millis(1))) {
    if (primary.view() == nullptr || primary.view()->self().is_primary()) continue;
    world_.process(kReplica).stop(true);
    return run_for_timeouts(20);
  }
}

// The replica wins by its own vote, its primary's and the other replica's. The primary does not hear of that, and the
// other primary still grants it leases.
void DefaultPlots::the_primary_votes_for_its_successor() {
  world_.loses = [](int, int to, const bus::Message& message) {
    return message.header.type == MessageType::kFailoverAuthRequest && to != kPrimary;
  };
  world_.process(kReplicaOfTwoShards).request(request::Failover{request::Failover::Mode::kForce}, nullptr);
  world_.run_for(Millis(50));
  split_off({kPrimary, kOtherOfTwoPrimaries});
  world_.loses = nullptr;
  run_for_timeouts(15);
}

// The first voter list has only its founder, who then adds the others without asking them.
void DefaultPlots::a_primary_misses_the_longer_voter_list() {
  const Instant latest = world_.now() + Millis(10'000);
  while (world_.now() < latest && world_.run_for(Millis(5))) {
    for (const int primary : {kPrimary, kOtherOfTwoPrimaries}) {
      const cluster::ElectorateView& electorate = world_.process(primary).view()->electorate;
      if (electorate.voters.voters.size() != 1 || electorate.is_voter) continue;
      split_off({primary});
      return run_for_timeouts(10);
    }
  }
}

}  // namespace guccho::sim
