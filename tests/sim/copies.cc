// Each execution plays in shard 0, whose first primary is node 0.
#include "tests/sim/copies.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "tests/sim/convergence.h"

namespace guccho::sim {
namespace {

using Loaded = Process::Loaded;

constexpr int kFirstPrimary = 0;
constexpr int64_t kLongLog = 1'000'000;

}  // namespace

bool Copies::play() {
  static constexpr void (Copies::* kExecutions[])() = {&Copies::a_volume_returns_from_a_snapshot,
                                                       &Copies::a_volume_returns_while_the_replicas_are_silent,
                                                       &Copies::an_old_primary_has_the_longer_log,
                                                       &Copies::a_replica_brings_the_data_of_another_shard,
                                                       &Copies::an_empty_primary_learns_its_root_from_peers,
                                                       &Copies::a_cut_off_replica_takes_over,
                                                       &Copies::a_linked_replica_takes_over};
  world_.files_lose_tails = false;
  world_.worse_copy_may_win = net_only_;
  write_and_rest(kFirstPrimary);
  (this->*kExecutions[world_.seed() % std::size(kExecutions)])();
  return world_.ok();
}

std::vector<int> Copies::replicas_of(int shard) const {
  std::vector<int> replicas;
  for (int node = world_.shape().primaries; node < world_.size(); ++node) {
    if (world_.shape().shard_of(node) == shard) replicas.push_back(node);
  }
  return replicas;
}

void Copies::cut(int node, const std::vector<int>& others, bool on) {
  for (const int other : others) {
    world_.network.cut(node, other, on);
    world_.network.cut(other, node, on);
  }
}

Position Copies::write_and_rest(int node) {
  world_.set_writes(true);
  world_.run_for(Millis(1000) + up_to(Millis(2000)));
  world_.process(node).data.write(1);
  world_.set_writes(false);
  world_.run_for(Millis(3000));
  return world_.process(node).data.position();
}

void Copies::stop_all() {
  for (int node = 0; node < world_.size(); ++node) world_.process(node).stop(true);
  world_.network.heal();
}

void Copies::start_later(int node, Millis delay, Loaded outcome) {
  world_.after(delay, [this, node, outcome] { world_.process(node).start(outcome); });
}

int Copies::wait_for_server(int shard) {
  const std::string reason = world_.wait(Millis(20'000) + 30 * world_.node_timeout(), [&]() -> std::string {
    const int server = server_of(world_, shard);
    if (server < 0) return fmt::format("nobody serves shard {}", shard);
    for (int node = 0; node < world_.size(); ++node) {
      const Process& p = world_.process(node);
      const bool follows = p.running() && p.data.following() == world_.process(server).id();
      if (follows && !p.data.in_sync()) return fmt::format("n{} does not sync with n{}", node, server);
    }
    return {};
  });
  if (world_.ok() && !reason.empty()) world_.broken("converges", reason);
  return world_.ok() ? server_of(world_, shard) : -1;
}

void Copies::expect_served(const Position& best) {
  world_.run_for(Millis(3000));
  const int server = wait_for_server(0);
  if (server < 0 || world_.histories.contains(world_.process(server).data.position(), best)) return;
  if (net_only_ && world_.checker.is_kept(best)) return;
  world_.broken("best_copy_serves", fmt::format("n{} serves shard 0 without its last writes", server));
}

void Copies::expect_loss_reported(bool is_expected) {
  world_.run_for(Millis(1500));
  const int server = wait_for_server(0);
  if (server < 0 || net_only_) return;
  const bool is_reported = world_.process(server).view()->loss.kind != cluster::DataLoss::Kind::kNone;
  if (is_reported == is_expected) return;
  world_.broken(is_expected ? "loss_is_reported" : "no_false_alarm",
                fmt::format("n{} serves shard 0, and reports {}", server, is_reported ? "a loss" : "no loss"));
}

// A replica may load for many node timeouts, and must answer from its marks meanwhile.
void Copies::a_volume_returns_from_a_snapshot() {
  Process& primary = world_.process(kFirstPrimary);
  const ReplicationModel::Files snapshot = primary.data.files();
  const Position best = write_and_rest(kFirstPrimary);
  stop_all();
  primary.data.restore_files(snapshot);
  for (const int replica : replicas_of(0)) {
    if (world_.rng.below(2) == 0) world_.process(replica).load_time = up_to(Millis(2000) + 4 * world_.node_timeout());
  }
  for (int node = 0; node < world_.size(); ++node)
    start_later(node, up_to(world_.node_timeout() / 2), Loaded::kComplete);
  expect_served(best);
}

void Copies::a_volume_returns_while_the_replicas_are_silent() {
  Process& primary = world_.process(kFirstPrimary);
  const ReplicationModel::Files snapshot = primary.data.files();
  const Position best = write_and_rest(kFirstPrimary);
  stop_all();
  primary.data.restore_files(snapshot);
  const std::vector<int> silent = replicas_of(0);
  for (int node = 0; node < world_.size(); ++node) {
    if (std::ranges::count(silent, node) == 0) start_later(node, up_to(Millis(300)), Loaded::kComplete);
  }
  world_.run_for(Millis(1000));
  if (wait_for_server(0) < 0) return;
  for (const int node : silent) world_.process(node).start(Loaded::kComplete);
  world_.run_for(Millis(1000));
  expect_loss_reported(true);
  if (!world_.checker.is_kept(best)) world_.broken("copy_set_aside", "the writes after the snapshot are gone");
}

void Copies::an_old_primary_has_the_longer_log() {
  Process& old = world_.process(kFirstPrimary);
  old.data.write(kLongLog);
  old.stop(false);
  const int successor = wait_for_server(0);
  if (successor < 0) return;
  const Position best = write_and_rest(successor);
  for (const int replica : replicas_of(0)) {
    world_.process(replica).stop(false);
    start_later(replica, up_to(Millis(300)), Loaded::kPartial);
  }
  start_later(kFirstPrimary, up_to(Millis(300)), Loaded::kPartial);
  expect_served(best);
}

int Copies::attach_foreign_replica() {
  const int stranger = replicas_of(1).front();
  world_.process(1).data.write(kLongLog);
  world_.run_for(Millis(3000));
  cut(stranger, {kFirstPrimary}, true);
  world_.process(stranger).request(cluster::request::Replicate{world_.process(kFirstPrimary).id()}, nullptr);
  world_.run_for(Millis(200) + up_to(Millis(300)));
  return stranger;
}

// As after a scale-in, when the emptied shard follows the target and the power fails before its sync.
void Copies::a_replica_brings_the_data_of_another_shard() {
  const Position best = world_.process(kFirstPrimary).data.position();
  const int stranger = attach_foreign_replica();
  stop_all();
  if (world_.rng.below(2) == 0) world_.process(stranger).lose_own_file();
  for (int node = 0; node < world_.size(); ++node) start_later(node, up_to(Millis(300)), Loaded::kPartial);
  expect_served(best);
}

void Copies::an_empty_primary_learns_its_root_from_peers() {
  const Position best = world_.process(kFirstPrimary).data.position();
  const int stranger = attach_foreign_replica();
  stop_all();
  for (const int node : {kFirstPrimary, stranger}) world_.process(node).lose_own_file();
  for (int node = 0; node < world_.size(); ++node) {
    start_later(node, up_to(Millis(300)), node == kFirstPrimary ? Loaded::kNothing : Loaded::kPartial);
  }
  expect_served(best);
}

// With `acknowledge replica`, the primary drops a replica that is cut off, and nobody is elected.
void Copies::a_cut_off_replica_takes_over() {
  if (world_.acknowledges()) return a_linked_replica_takes_over();
  cut(kFirstPrimary, replicas_of(0), true);
  world_.run_for(Millis(1000));
  world_.process(kFirstPrimary).data.write(1);
  world_.run_for(world_.node_timeout() + Millis(1000) + up_to(Millis(3000)));
  world_.process(kFirstPrimary).stop(world_.rng.below(2) == 0);
  expect_loss_reported(true);
}

void Copies::a_linked_replica_takes_over() {
  world_.set_writes(true);
  world_.run_for(up_to(Millis(2000)));
  world_.process(kFirstPrimary).stop(world_.rng.below(2) == 0);
  expect_loss_reported(false);
}

}  // namespace guccho::sim
