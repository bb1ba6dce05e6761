// The course of the scenario, and the states in which a shard need not serve.
#include "tests/sim/liveness.h"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>

#include "tests/sim/convergence.h"

namespace guccho::sim {

Liveness::Liveness(World& world, Nemesis& nemesis) : world_(world), nemesis_(nemesis) {
  world_.loses = [this](int from, int, const bus::Message& message) {
    observe(from, message);
    return false;
  };
}

bool Liveness::play() {
  clients_.emplace(world_);
  faults_.emplace(world_, nemesis_, *clients_);
  if (world_.acknowledges()) routers_.emplace(world_, *clients_);
  world_.set_writes(true);
  if (!demand("cluster_forms", Millis(20'000), [this] { return several_electorates(world_); })) return false;
  world_.run_for(Millis(world_.has_zones() ? 4000 : 2000));
  Disasters disasters(world_, *clients_, *faults_);
  elections_.clear();
  false_failures_ = 0;
  disasters.happen();
  faults_->calm_down();
  // A primary drops a silent replica only after that has missed a write. The random writes may leave a shard out for
  // longer than the bound.
  for (int node = 0; node < world_.size() && world_.acknowledges(); ++node) {
    ReplicationModel& data = world_.process(node).data;
    if (data.serves() && data.may_append()) data.write(1);
  }
  const Instant calm = world_.now();
  // Restarted nodes must have loaded their data and heard each other, before their state can exempt a shard.
  const auto trouble = [&] {
    const std::string down = shard_that_is_down();
    const bool is_early = recovery_.exempt != 0 && world_.now() - calm < disasters.bound() / 3;
    return down.empty() && is_early ? "the survivors have not settled" : down;
  };
  if (!demand("shard_comes_back", disasters.bound(), trouble)) return false;
  recovery_.took = std::chrono::duration_cast<Millis>(world_.now() - calm);
  check_cost(disasters);

  world_.file_delay = {};
  for (int node = 0; node < world_.size(); ++node) world_.process(node).stay_down(false);
  faults_->calm_down();
  if (!demand("converges", Millis(60'000), [this] { return disagreement(world_); }) || !routers_) return world_.ok();
  routers_->expect_writes();
  return demand("writes_go_on", Millis(60'000), [this] { return routers_->stuck_cell(); });
}

void Liveness::check_cost(const Disasters& disasters) {
  // Half of the primaries die. A few collisions are chance, so only a large cluster tells.
  const int primaries = world_.shape().primaries;
  if (disasters.only_primaries_died() && primaries >= 20 && std::ssize(elections_) >= primaries) {
    world_.broken("shards_take_turns", fmt::format("{} elections", elections_.size()));
  }
  if (disasters.only_a_zone_died() && recovery_.exempt != 0) world_.broken("zone_may_fail", "a shard waits");
  if (disasters.only_disks_slowed() && false_failures_ != 0)
    world_.broken("slow_is_not_dead", "a running node was declared failed");
}

bool Liveness::demand(const char* invariant, Micros within, const std::function<std::string()>& why_not) {
  const std::string reason = world_.wait(within, why_not);
  if (world_.ok() && !reason.empty()) world_.broken(invariant, reason);
  return world_.ok();
}

void Liveness::observe(int from, const bus::Message& message) {
  if (message.header.cluster_ok && !message.header.primary) served_at_[world_.shape().shard_of(from)] = world_.now();
  if (message.header.type == bus::MessageType::kFailoverAuthRequest)
    elections_.emplace(from, message.header.current_epoch);
  const auto* failure = std::get_if<bus::FailBody>(&message.body);
  if (failure != nullptr && world_.process_of(failure->failed)->running()) ++false_failures_;
  if (failure != nullptr) failed_at_[failure->failed] = world_.now();
  const auto* body = std::get_if<bus::ClaimBody>(&message.body);
  if (body == nullptr || message.header.primary || message.header.slots == nullptr) return;
  const auto own = std::ranges::find(body->ledger.rosters, message.header.sender, &bus::Roster::primary);
  if (own == body->ledger.rosters.end() || own->number == 0) return;
  SentRoster& newest = rosters_[world_.shape().shard_of(from)];
  if (std::tie(own->epoch, own->number) <= std::tie(newest.roster.epoch, newest.roster.number)) return;
  newest = {*own, world_.process(from).data.gate.boot()};
}

// A dead node of the voter's shard has stood for election. It may have won, and would vote in the voter's place.
bool Liveness::is_in_doubt(const Process& voter) const {
  for (int node = world_.shape().shard_of(voter.index()); node < world_.size(); node += world_.shape().primaries) {
    const Process& rival = world_.process(node);
    if (!rival.running() && rival.stood_in().value > voter.view()->self().config_epoch.value) return true;
  }
  return false;
}

bool Liveness::has_majority() const {
  bus::VoterList list{.primaries = true};
  int primaries = 0;
  for (int node = 0; node < world_.size(); ++node) {
    const Process& p = world_.process(node);
    if (!p.running() || p.view() == nullptr) continue;
    if (p.view()->electorate.voters.version > list.version) list = p.view()->electorate.voters;
    primaries += p.view()->self().slot_count > 0 && !is_in_doubt(p) ? 1 : 0;
  }
  const bool of_primaries = 2 * primaries > world_.shape().primaries;
  const auto listed =
      std::ranges::count_if(list.voters, [this](const NodeId& id) { return world_.process_of(id)->running(); });
  return list.primaries ? of_primaries : 2 * listed > std::ssize(list.voters) && (of_primaries || !list.joint);
}

// The copy was declared failed, and another node has restarted since then and since the shard last served.
bool Liveness::is_age_forgotten(const Process& copy) const {
  const auto failed = failed_at_.find(copy.id());
  if (failed == failed_at_.end()) return false;
  const Instant since = std::max(failed->second, served_at_.at(world_.shape().shard_of(copy.index())));
  for (int node = 0; node < world_.size(); ++node) {
    if (world_.process(node).running() && world_.process(node).started_at() > since) return true;
  }
  return false;
}

bool Liveness::may_serve(const Process& copy) const {
  if (!copy.running() || copy.view() == nullptr || copy.data.was_emptied()) return false;
  if (copy.view()->self().slot_count > 0) return !copy.view()->self().generation.awaiting_takeover;
  const int shard = world_.shape().shard_of(copy.index());
  if (!world_.acknowledges()) {
    // By the default cluster-replica-validity-factor. A copy from an earlier primary is too old much sooner.
    const Millis validity(copy.view()->held.source != copy.view()->self().primary_id ? 800 : 20'000);
    const Instant served = is_age_forgotten(copy) ? world_.now() : served_at_.at(shard);
    return copy.data.current_at() && served - *copy.data.current_at() < validity;
  }
  const auto newest = rosters_.find(shard);
  if (newest == rosters_.end()) return false;
  const auto& [roster, primary_boot] = newest->second;
  // The roster's primary has stood again after its successor failed at once. That has replaced the roster.
  const Process& author = *world_.process_of(roster.primary);
  if (&author != &copy && author.stood_in().value > roster.epoch.value) return false;
  const bus::Roster::Entry self{copy.id(), copy.data.gate.boot()};
  return std::ranges::count(roster.members, self) != 0 || self == bus::Roster::Entry{roster.primary, primary_boot};
}

bool Liveness::answers(int shard) const {
  const int server = server_of(world_, shard);
  if (server < 0 || world_.process(server).view()->writes_paused) return false;
  if (!world_.acknowledges()) return true;
  const cluster::MemberRule& rule = world_.process(server).view()->member_rule;
  const auto follows = [this](const bus::Roster::Entry& member) {
    return world_.process_of(member.node)->running() && world_.process_of(member.node)->data.in_sync();
  };
  return rule.active && !rule.closed && std::ranges::all_of(rule.awaited, follows);
}

std::string Liveness::shard_that_is_down() {
  recovery_ = {};
  const bool majority = has_majority();
  for (int shard = 0; shard < world_.shape().primaries; ++shard) {
    if (answers(shard)) continue;
    ++recovery_.exempt;
    for (int node = shard; majority && node < world_.size(); node += world_.shape().primaries) {
      if (may_serve(world_.process(node))) return fmt::format("shard {} is down, though n{} may serve it", shard, node);
    }
  }
  return {};
}

}  // namespace guccho::sim
