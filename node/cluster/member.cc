// Member: one step = the event's rule, then the rules that any event may have made due, then the output in its order.
#include "node/cluster/member.h"

#include <type_traits>
#include <utility>

#include "node/cluster/core.h"

namespace guccho::cluster {
namespace {

constexpr Millis kDiskHungAfter{5000};

void on_tick(Core& c) {
  c.presence.note_tick();
  c.flat_bus.tick();
  c.peer_ticks.tick();
  c.manual_failovers.tick();
  c.recovery.tick();
  c.list_agreement.tick();
  c.ownership.release_unclaimed();
  c.ownership.review_spare_keys();
  c.move_news.tick();
  c.move_news.settle_awaited();
  c.acceptor.drop_outdated();
  c.shard_waits.review();
  if (c.step.now - c.reminded_at >= c.config.node_timeout) {
    c.reminded_at = c.step.now;
    c.reelection.tell_of_failed_candidates();
    c.rosters.ask_for_missed_rosters();
  }
  c.replica_migration.look_for_orphans();
}

// Each rule that has a handler for the event gets it, in this order.
template <class Kind, class... Rules>
void deliver(const Kind& event, Rules&... rules) {
  static_assert((requires { rules.on_event(event); } || ...), "no rule handles this event");
  const auto offer = [&event](auto& rule) {
    if constexpr (requires { rule.on_event(event); }) rule.on_event(event);
  };
  (offer(rules), ...);
}

template <class Kind>
void dispatch(Core& c, const Kind& event) {
  if constexpr (std::is_same_v<Kind, Tick>) {
    on_tick(c);
  } else if constexpr (!std::is_same_v<Kind, LinkAccepted>) {
    deliver(event, c.port_probes, c.links, c.packets, c.requests, c.reports, c.generations, c.roles, c.recovery,
            c.leftovers, c.ownership, c.failovers, c.presence, c.saving);
  }
}

}  // namespace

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
  if (own_text.empty()) own->forgot = own->electorate.unsure = true;
  return PersistedState(
      std::make_shared<const PersistedData>(PersistedData{.conf = std::move(*conf), .own = std::move(*own)}));
}

const NodeId& PersistedState::self() const {
  return data_->conf.self().id;
}

Member::Member(Config config, const PersistedState& persisted, Rng rng)
    : core_(std::make_unique<Core>(std::move(config), *persisted.data_, rng)) {
  core_->snapshots.publish_view();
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
  const StepCheck::Commitments before = c.step_check.commitments();
  if (!c.step.started) {
    c.reports.first_step();
    c.leftovers.withdraw_stale_proofs();
  }
  c.presence.notice_stand_still();
  c.saves.delay.note_step(c.step.now);
  std::visit([&c](const auto& e) { dispatch(c, e); }, event);
  c.incarnations.review_rejections();
  c.restart_checks.review();
  c.admission.review_loneness();
  c.claims.review();
  c.arrivals.review();
  c.port_probes.review();
  c.outdated_copy.review();
  c.reliefs.review();
  c.elections.run();
  c.reelection.run();
  c.presence.check_presence();
  c.leftovers.review();
  c.roots.review();
  c.in_sync.review();
  c.heartbeats.send_news();
  const bool tick = std::holds_alternative<Tick>(event);
  if (tick || c.step.changes.urgency() >= Urgency::kSoon) c.availability.update();
  c.snapshots.publish_if_due(tick);
  c.saving.save_if_due();
  c.step_check.check(before);
  for (Effect& e : c.step.promises) c.step.fx.after_persist.add(std::move(e));
  return std::move(c.step.fx);
}

std::vector<Effect> Member::signs_of_life(Micros waited) const {
  std::vector<Effect> signs;
  if (waited >= kDiskHungAfter) return signs;
  const auto alive = std::make_shared<const bus::Message>(
      bus::Message{.header = {.type = bus::MessageType::kAlive, .sender = core_->self->id}});
  for (const Node* n : core_->nodes) {
    if (n->link_open && n->version.knows_healing()) signs.emplace_back(SendMessage{n->link, alive});
  }
  return signs;
}

bool Member::knows(const NodeId& id) const {
  const Node* node = core_->nodes.find(id);
  return node != nullptr && node != core_->self && !node->in_handshake();
}

bool Member::leads_into_shard(LinkId link) const {
  const Node* node = core_->nodes.at_link(link);
  return node != nullptr && core_->shards.is_shard_peer(*node);
}

NodeId Member::target_of(LinkId link) const {
  const Node* node = core_->nodes.at_link(link);
  return node != nullptr ? node->id : NodeId();
}

std::shared_ptr<const View> Member::view() const {
  return core_->service.view;
}

const Config& Member::config() const {
  return core_->config;
}

}  // namespace guccho::cluster
