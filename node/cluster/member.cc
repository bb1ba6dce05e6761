// Member: one step = the event's rule, then the rules that any event may have made due, then the output in its order.
#include "node/cluster/member.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

constexpr Millis kDiskHungAfter{5000};

void first_step(Core& c) {
  c.started = c.now;
  c.started_as_primary = c.self->is_primary() && c.self->owns_slots();
  c.slots.note_start();
  for (Node* n : c.nodes) {
    n->known_since = c.now;
    n->failed_before_start = n->failed();
    if (n->failed()) c.failures.mark_failed(*n);
  }
  if (c.own.shard_id.is_null()) {
    const Node* primary = c.self->primary;
    c.own.shard_id = primary != nullptr && !primary->shard_id.is_null() ? primary->shard_id : c.rng.node_id();
    c.self->shard_id = c.own.shard_id;
    c.shard_made_up = c.self->is_primary() && c.self->owns_slots();
    c.must_save_own();
  }
  for (const PersistedNode::Moving& m : c.moves.dropped) {
    c.log(LogLevel::kWarning,
          fmt::format("nodes.conf: slot {} moves to or from the unknown node {}: it does not move now", m.slot.value,
                      m.peer.view()));
  }
  c.save_conf |= !c.moves.dropped.empty();
  c.moves.dropped.clear();
  c.forgot_at = c.now;
  if (c.voters.unsure()) {
    c.notice(
        "VotesForgotten: what this node did as a voter is not known. It votes for nobody, and nobody can elect it, "
        "until "
        "others have shown that nothing depends on that.");
  }
  apply_announce(c);
}

void on_event(Core& c, const Tick&) {
  const bool in_time = !c.last_tick || c.now - *c.last_tick <= c.config.node_timeout / 2;
  if (in_time && !c.absence.active) c.settled_epoch = c.epochs.current();
  c.last_tick = c.now;
  flat_bus_tick(c);
  peers_tick(c);
  manual_failover_tick(c);
  awaiting_tick(c);
  electorate_tick(c);
  release_unclaimed(c);
  review_spare_keys(c);
  shard_moves_tick(c);
  settle_awaited(c);
  drop_outdated_votes(c);
  drop_outdated_rosters(c);
  review_shard_wait(c);
  if (c.now - c.reminded_at >= c.config.node_timeout) {
    c.reminded_at = c.now;
    tell_of_failed_candidates(c);
    ask_for_missed_rosters(c);
  }
  if (c.self->is_replica() && (!c.orphans_looked_for || c.now - *c.orphans_looked_for >= c.pace())) {
    c.orphans_looked_for = c.now;
    track_orphans(c);
    if (c.can_save()) migrate_to_orphan(c);
  }
}

void on_event(Core&, const LinkAccepted&) {}

void on_event(Core& c, const FilesFound& e) {
  if (!c.loaded) c.history = e.history;
}

void on_event(Core& c, const Fitness& e) {
  c.fitness = e;
}

void on_event(Core& c, const ConfigChanged& e) {
  c.config = e.config;
  c.nodes.touch_all();
  apply_announce(c);
}

void on_event(Core& c, const DatasetStatus& e) {
  c.non_empty = e.non_empty;
  c.other_databases = e.other_databases;
  c.moves.remains &= e.non_empty;
}

void on_event(Core& c, const ReplicationStatus& e) {
  c.changed(e.boot != c.replication.boot ? Urgency::kTick : Urgency::kRefresh);
  if (e.link_up || c.replication.link_up) c.linked_until = e.last_interaction;
  if (c.loaded) c.history = e.history;
  c.replication = e;
  if (c.manual.until && c.self->is_primary() && e.writes_stopped) c.manual.writes_stopped = true;
  manual_failover_tick(c);
}

bool is_shard_peer(const Core& c, const Node& node) {
  const auto shard = [](const Node& n) { return n.is_replica() ? static_cast<const Node*>(n.primary) : &n; };
  return shard(node) == shard(*c.self) && shard(node) != nullptr;
}

void on_event(Core& c, const PublishToCluster& e) {
  const bus::PublishBody body{.channel = e.channel, .message = e.message};
  const auto type = e.sharded ? bus::MessageType::kPublishShard : bus::MessageType::kPublish;
  for (const Node* n : c.nodes) {
    if (n == c.self || n->in_handshake() || !n->link_open || n->link_light) continue;
    if (e.sharded && !is_shard_peer(c, *n)) continue;
    send_message(c, n->link, bus::Message{.header = make_header(c, type, n), .body = body});
  }
}

void on_event(Core& c, const LightMessages& e) {
  constexpr auto kPlain = static_cast<size_t>(bus::MessageType::kPublish);
  constexpr auto kShard = static_cast<size_t>(bus::MessageType::kPublishShard);
  c.stats.sent[kPlain] += e.sent;
  c.stats.received[kPlain] += e.received;
  c.stats.sent[kShard] += e.shard_sent;
  c.stats.received[kShard] += e.shard_received;
  c.changed(Urgency::kRefresh);
  for (const NodeId& id : e.silent) {
    if (Node* n = c.find(id); n != nullptr && !n->is_watched && !n->ping_sent) send_ping(c, *n);
  }
}

void publish_if_due(Core& c, bool tick) {
  const Instant paced = c.view_at + c.pace();
  const bool due = c.changes.urgency() == Urgency::kNow || (c.changes.urgency() == Urgency::kSoon && c.now >= paced) ||
                   (c.changes.urgency() == Urgency::kTick && tick && c.now >= paced) ||
                   (c.changes.urgency() == Urgency::kRefresh && c.now - c.view_at >= c.config.view_refresh);
  if (!due) {
    if (c.changes.urgency() == Urgency::kSoon) c.wake_at(paced);
    return;
  }
  publish_view(c);
  c.changes.view_published();
  // First of all: a view that takes a role or a slot away is in force before anything that follows from it.
  c.promises.insert(c.promises.begin(), PublishView{.view = c.view});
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
  publish_view(*core_);
}

Member::~Member() = default;
Member::Member(Member&&) noexcept = default;
Member& Member::operator=(Member&&) noexcept = default;

Effects Member::step(Instant now, UnixMillis wall, const Event& event) {
  Core& c = *core_;
  c.now = now;
  c.wall = wall;
  c.fx = Effects();
  c.promises.clear();
  c.wake.reset();
  const Commitments before = commitments_of(c);
  if (!c.started) first_step(c);
  notice_stand_still(c);
  c.disk_delay.note_step(c.now);
  std::visit([&c](const auto& e) { on_event(c, e); }, event);
  review_rejections(c);
  review_restart_check(c);
  review_loneness(c);
  review_claims(c);
  review_arrival(c);
  review_probes(c);
  review_relief(c);
  run_election(c);
  run_reelection(c);
  check_presence(c);
  review_root(c);
  review_members(c);
  send_news(c);
  const bool tick = std::holds_alternative<Tick>(event);
  if (tick || c.changes.urgency() >= Urgency::kSoon) update_state(c);
  publish_if_due(c, tick);
  save_if_due(c);
  check_step(c, before);
  for (Effect& e : c.promises) c.fx.after_persist.add(std::move(e));
  c.fx.wake_at = c.wake;
  return std::move(c.fx);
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
  const Node* node = core_->find(id);
  return node != nullptr && node != core_->self && !node->in_handshake();
}

bool Member::leads_into_shard(LinkId link) const {
  const Node* node = core_->nodes.at_link(link);
  return node != nullptr && is_shard_peer(*core_, *node);
}

NodeId Member::target_of(LinkId link) const {
  const Node* node = core_->nodes.at_link(link);
  return node != nullptr ? node->id : NodeId();
}

std::shared_ptr<const View> Member::view() const {
  return core_->view;
}
const Config& Member::config() const {
  return core_->config;
}

}  // namespace guccho::cluster
