// Member builds the core, and turns each of its steps into effects.
#include "node/cluster/member.h"

#include <utility>

#include "node/cluster/core.h"

namespace guccho::cluster {
namespace {

constexpr Millis kDiskHungAfter{5000};

}  // namespace

Core::Core(Config settings, const PersistedData& stored, Rng rng)
    : config(std::move(settings)), step{.rng = rng}, nodes(step, stored) {}

Context::Context(Core& core)
    : config_(core.config),
      step_(&core.step),
      nodes_(&core.nodes),
      self_(&core.nodes.self()),
      files_(&core.files),
      membership_(&core.membership),
      links_(&core.links),
      gossip_(&core.gossip),
      failures_(&core.failures),
      incarnations_(&core.incarnations),
      voters_(&core.voters),
      acceptor_(&core.acceptor),
      election_(&core.election),
      reelection_(&core.reelection),
      manual_failover_(&core.manual_failover),
      step_down_(&core.step_down),
      slots_(&core.slots),
      moves_(&core.moves),
      leftovers_(&core.leftovers),
      in_sync_(&core.in_sync),
      copy_(&core.copy),
      recovery_(&core.recovery),
      roles_(&core.roles),
      availability_(&core.availability),
      leases_(&core.leases),
      orders_(&core.orders) {}

PersistedState PersistedState::fresh(const NodeId& self) {
  PersistedData data{.fresh = true};
  data.conf.nodes.push_back(PersistedNode{.id = self, .flags = bus::kFlagMyself | bus::kFlagPrimary});
  return PersistedState(std::make_shared<const PersistedData>(std::move(data)));
}

Result<PersistedState> PersistedState::parse(std::string_view nodes_conf_text, std::string_view own_text) {
  auto conf = parse_nodes_conf(nodes_conf_text);
  if (!conf) return fail(conf.error().text);
  auto own = parse_own_file(own_text);
  if (!own) return fail(own.error().text);
  // Each start writes both files: it was lost, or redis-server wrote nodes.conf.
  if (own_text.empty()) own->forgot = own->lost_sets = own->electorate.unsure = true;
  return PersistedState(
      std::make_shared<const PersistedData>(PersistedData{.conf = std::move(*conf), .own = std::move(*own)}));
}

const NodeId& PersistedState::self() const {
  return data_->conf.self().id;
}

Member::Member(Config config, const PersistedState& persisted, Rng rng)
    : core_(std::make_unique<Core>(std::move(config), *persisted.data_, rng)) {
  core_->dispatcher.restore(*persisted.data_);
}

Member::~Member() = default;

Member::Member(Member&&) noexcept = default;

Member& Member::operator=(Member&&) noexcept = default;

Effects Member::step(Instant now, UnixMillis wall, const Event& event) {
  Core& c = *core_;
  c.step.now = now;
  c.step.wall = wall;
  c.step.fx = Effects();
  c.step.promises.clear();
  c.dispatcher.run_step(event, c.config);
  for (Effect& e : c.step.promises) c.step.fx.after_persist.add(std::move(e));
  return std::move(c.step.fx);
}

std::vector<Effect> Member::signs_of_life(Micros waited) const {
  return waited < kDiskHungAfter ? core_->links.signs_of_life() : std::vector<Effect>();
}

void Member::audit() const {
  core_->dispatcher.audit();
}

bool Member::knows(const NodeId& id) const {
  const Node* node = core_->nodes.find(id);
  return node != nullptr && node->is_peer();
}

bool Member::has_peers() const {
  return core_->nodes.has_peers();
}

bool Member::owns_slots() const {
  return core_->nodes.self().owns_slots();
}

bool Member::leads_into_shard(LinkId link) const {
  const Node* node = core_->links.node_at(link);
  return node != nullptr && core_->nodes.is_shard_peer(*node);
}

NodeId Member::target_of(LinkId link) const {
  const Node* node = core_->links.node_at(link);
  return node != nullptr ? node->id : NodeId();
}

std::shared_ptr<const View> Member::view() const {
  return core_->step.view;
}

const Config& Member::config() const {
  return core_->config;
}

}  // namespace guccho::cluster
