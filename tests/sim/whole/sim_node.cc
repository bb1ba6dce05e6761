// The decisions about each order are those of the real admin service.
#include "tests/sim/whole/sim_node.h"

#include <fmt/core.h>

#include <utility>

namespace guccho::ops {
namespace {

constexpr Millis kCallTimeout{2000};
constexpr Millis kLookEvery{1};

bool proves_loss(const ProofOfDeath* proof) {
  return proof != nullptr &&
         (proof->evidence == Evidence::kStorageDeleted || proof->evidence == Evidence::kMachineDeleted);
}

Answer timed_out() {
  return Answer::unanswered("no answer in time");
}

}  // namespace

void SimNode::start(const RedisCluster& resource, sim::NodeSettings settings) {
  spec_ = resource.spec;
  version = resource.spec.version.empty() ? resource.status.version : resource.spec.version;
  live_digest_ = config::digest_of(live);
  process.start(with_directives(std::move(settings)));
}

sim::NodeSettings SimNode::with_directives(sim::NodeSettings settings) const {
  const std::map<std::string, std::string>& directives = live.directives;
  const auto has = [&](const char* name, const char* value) {
    return directives.contains(name) && directives.at(name) == value;
  };
  settings.cluster.acknowledge = has("acknowledge", "replica")   ? cluster::Acknowledge::kReplica
                                 : has("acknowledge", "primary") ? cluster::Acknowledge::kPrimary
                                                                 : cluster::Acknowledge::kAuto;
  settings.cluster.replica_no_failover = has("cluster-replica-no-failover", "yes");
  switch (spec_.persistence.mode) {
    case PersistenceMode::kNone:
      settings.persistence = sim::Persistence::kNone;
      break;
    case PersistenceMode::kSnapshot:
      settings.persistence = sim::Persistence::kSnapshot;
      break;
    case PersistenceMode::kLog:
      settings.persistence = has("appendfsync", "always") ? sim::Persistence::kAlways : sim::Persistence::kEverySecond;
  }
  return settings;
}

void SimNode::take_live_settings(config::LiveSettings settings) {
  live = std::move(settings);
  live_digest_ = config::digest_of(live);
  process.reconfigure(with_directives(process.settings()));
}

void SimNode::set_memory_limit(uint64_t bytes) {
  sim::NodeSettings settings = process.settings();
  settings.memory_limit = bytes;
  process.reconfigure(settings);
}

Answer SimNode::set_config(const std::map<std::string, std::string>& values) {
  sim::NodeSettings settings = process.settings();
  for (const auto& [name, value] : values) {
    if (name == "availability-zone") {
      settings.cluster.announce.zone = value;
    } else if (name == "cluster-announce-machine") {
      settings.cluster.announce.machine = value;
    } else {
      return Answer::refused("the model lacks " + name);
    }
  }
  process.reconfigure(settings);
  return Answer::accepted();
}

std::optional<NodeStatus> SimNode::status() {
  if (!answers()) return std::nullopt;
  NodeStatus status = reader_.read(process, cluster_);
  status.version = version;
  status.instance = status.process = incarnation.value;
  status.persistence = to_string(spec_.persistence.mode);
  status.live_settings = live_digest_;
  // The model evicts nothing, so only the planner reads this limit.
  const config::LiveDirectives& directives = live.directives;
  if (directives.contains("maxmemory")) {
    const auto loaded = config::with_live_settings({}, {.directives = {{"maxmemory", directives.at("maxmemory")}}});
    status.memory.maxmemory = loaded ? loaded->maxmemory : 0;
  }
  return status;
}

std::vector<SlotRange> SimNode::slots() const {
  return process.view() != nullptr ? process.view()->slots_of(0) : std::vector<SlotRange>();
}

std::map<NodeId, PeerView> SimNode::peers() {
  std::map<NodeId, PeerView> peers;
  if (process.view() == nullptr) return peers;
  const NodeStatus status = reader_.read(process, cluster_);
  for (const PeerView* peer : status.peers.entries()) peers.emplace(peer->id, *peer);
  return peers;
}

bool SimNode::wait_until(const std::function<bool()>& is_answered) {
  const Instant deadline = cluster_.now() + kCallTimeout;
  const uint32_t run = process.incarnation();
  while (!is_answered() && process.incarnation() == run && cluster_.now() < deadline && cluster_.run_for(kLookEvery)) {
  }
  return is_answered();
}

Answer SimNode::carry_out(const admin::Decision& decision) {
  if (decision.verdict == admin::Decision::Verdict::kRefused) return Answer::refused(decision.reason);
  if (decision.verdict == admin::Decision::Verdict::kConflict) return Answer::conflict(decision.reason);
  for (const cluster::Request& request : decision.requests) {
    const auto reply = std::make_shared<std::optional<cluster::Answer>>();
    process.request(request, [reply](const cluster::Answer& answer) { *reply = answer; });
    if (!wait_until([&] { return reply->has_value(); })) return timed_out();
    const cluster::Answer& answer = **reply;
    if (!answer && answer.error().kind != decision.already_done) return Answer::refused(answer.error().text);
  }
  return Answer::accepted();
}

Answer SimNode::meet(const Endpoints& peer, const NodeId& expected) {
  cluster_.note_reset(expected);
  cluster_.note_reset(id());
  return carry_out({.requests = {cluster::request::Meet{peer.host, peer.port, peer.bus_port, expected}}});
}

Answer SimNode::assign(std::span<const SlotRange> slots, ConfigEpoch epoch) {
  return carry_out(admin::decide_assignment(*process.view(), SlotSet::of(slots), epoch));
}

Answer SimNode::replicate(const NodeId& primary) {
  return carry_out(admin::decide_replication(*process.view(), primary));
}

Answer SimNode::failover(FailoverMode mode, const ProofOfDeath* proof) {
  using Mode = cluster::request::Failover::Mode;
  admin::FailoverOrder order;
  if (mode == FailoverMode::kForce) order = {.mode = Mode::kForce, .dead = proof != nullptr ? proof->node : NodeId()};
  if (mode == FailoverMode::kTakeover) {
    if (proof == nullptr) return Answer::refused("proof: demanded by a takeover");
    order = {Mode::kTakeover, proof->node, proves_loss(proof), proof->ended_voters};
  }
  return carry_out(admin::decide_failover(*process.view(), std::move(order)));
}

Answer SimNode::forget(const NodeId& forgotten, const ProofOfDeath* proof) {
  if (proof != nullptr && (proof->node != forgotten || !proves_loss(proof))) {
    return Answer::refused("proof: does not say that the data of this node is gone");
  }
  Answer answer = carry_out(admin::decide_forgetting(*process.view(), forgotten, proof != nullptr));
  if (answer.ok()) cluster_.note_forgotten(forgotten);
  return answer;
}

void SimNode::begin_move(sim::KeyedNode& target, sim::KeyMover::Order order, sim::KeyMover::OnAnswer on_answer) {
  if (mover_ != nullptr && mover_->runs()) return;
  mover_ = std::make_shared<sim::KeyMover>(cluster_, process, target, std::move(order), std::move(on_answer));
  mover_->start();
}

Answer SimNode::migrate(const MigrationOrder& order) {
  const SlotSet asked = SlotSet::of(order.slots);
  if (Answer checked = carry_out(admin::decide_move(*process.view(), asked, order.target)); !checked.ok())
    return checked;
  if (mover_ != nullptr && mover_->runs()) {
    return mover_->id() == order.id ? Answer::accepted()
                                    : Answer::refused(fmt::format("migration {} runs already", mover_->id()));
  }
  SlotSet own = SlotSet::of(slots());
  own &= asked;
  if (own.empty()) {
    process.volume.last_move = {order.id, order.target, sim::MoveProgress::State::kDone, asked.size(), asked.size()};
    return Answer::accepted();
  }
  sim::KeyedNode* target = cluster_.dial(process, order.target);
  if (target == nullptr || !target->is_loaded() || !process.is_loaded())
    return Answer::refused("the target cannot be reached");
  const auto reply = std::make_shared<std::optional<Status>>();
  begin_move(*target, {order.id, own, asked.size(), order.bytes_per_second},
             [reply](const Status& status) { *reply = status; });
  if (!wait_until([&] { return reply->has_value(); })) return timed_out();
  return **reply ? Answer::accepted() : Answer::refused((*reply)->error().text);
}

Answer SimNode::cancel_migration(const std::string& id) {
  if (mover_ != nullptr && mover_->id() == id) mover_->cancel();
  return Answer::accepted();
}

}  // namespace guccho::ops
