// Converts events and effects between the two cores. Messages cross as their bytes, so both codecs take part.
#include "tests/sim/whole/released/released_core.h"

#include <stdexcept>
#include <variant>

#include "node/bus/codec.h"
#include "node/cluster/claim_text.h"
#include "released/bus/codec.h"
#include "released/cluster/claim_text.h"
#include "released/cluster/member.h"
#include "released/release.h"
#include "tests/sim/overloaded.h"

namespace guccho::sim {
namespace {

namespace old = released::cluster;

template <class Decoded>
auto shared_message(Decoded decoded) {
  if (!decoded) throw std::logic_error("one release cannot decode a message of the other one");
  return std::make_shared<const typename Decoded::value_type>(std::move(*decoded));
}

// --- from the simulator to the old core ---

old::TimelineHistory to_old(const cluster::TimelineHistory& history) {
  old::TimelineHistory out{.root = old::TimelineName(history.root.value),
                           .epoch = history.epoch,
                           .last_write = history.last_write,
                           .end = history.end};
  out.timelines.reserve(history.timelines.size());
  for (const auto& each : history.timelines) out.timelines.push_back({old::TimelineName(each.name.value), each.start});
  return out;
}

old::Config to_old(const cluster::Config& config) {
  const cluster::Announce& announce = config.announce;
  return {.node_timeout = config.node_timeout,
          .allow_replica_migration = config.allow_replica_migration,
          .require_full_coverage = config.require_full_coverage,
          .replica_no_failover = config.replica_no_failover,
          .acknowledge_replica = config.acknowledge == cluster::Acknowledge::kReplica,
          .classic_voters = config.classic_voters,
          .announce = {.ip = announce.ip,
                       .tcp_port = announce.tcp_port,
                       .bus_port = announce.bus_port,
                       .zone = announce.zone,
                       .machine = announce.machine}};
}

old::Request to_old(const cluster::Request& request) {
  using namespace cluster::request;
  namespace to = old::request;
  using R = old::Request;
  return std::visit(
      Overloaded{
          [](const Meet& r) -> R { return to::Meet{r.ip, r.port, r.bus_port, r.expected}; },
          [](const Forget& r) -> R { return to::Forget{r.node}; },
          [](const ForgetOnProof& r) -> R { return to::ForgetOnProof{r.node}; },
          [](const AddSlots& r) -> R { return to::AddSlots{r.slots}; },
          [](const DelSlots& r) -> R { return to::DelSlots{r.slots}; },
          [](const BumpEpoch&) -> R { return to::BumpEpoch{}; },
          [](const SetConfigEpoch& r) -> R { return to::SetConfigEpoch{r.epoch}; },
          [](const Replicate& r) -> R { return to::Replicate{r.primary}; },
          [](const Failover& r) -> R { return to::Failover{static_cast<to::Failover::Mode>(r.mode), r.accepts_loss}; },
          [](const TakeoverOnProof& r) -> R { return to::TakeoverOnProof{r.node, r.data_gone, r.ended_voters}; },
          [](const DropVoters& r) -> R { return to::DropVoters{r.ended}; },
          [](const ElectOnProof& r) -> R { return to::ElectOnProof{r.node}; },
          [](const AcceptLoss&) -> R { return to::AcceptLoss{}; },
          [](const LeaveSlots& r) -> R { return to::LeaveSlots{r.slots, r.to}; },
          [](const ExpectSlots& r) -> R { return to::ExpectSlots{r.slots, r.from, r.from_epoch}; },
          [](const OfferClaim& r) -> R { return to::OfferClaim{r.copies}; },
          [](const EndArrival& r) -> R { return to::EndArrival{r.given_up}; },
          [](const HandOver& r) -> R { return to::HandOver{old::parse_claim(cluster::print_claim(r.claim)).value()}; },
          [](const auto&) -> R { throw std::logic_error("the released core has no conversion of this request"); },
      },
      request);
}

old::ReplicationStatus to_old(const cluster::ReplicationStatus& status) {
  old::ReplicationStatus out{status.offset,     status.link_up,        status.last_interaction,
                             status.down_since, status.writes_stopped, status.diverged,
                             status.full_sync,  status.boot,           status.rule_version};
  for (const auto& replica : status.replicas) out.replicas.push_back({replica.node, replica.boot, replica.received});
  out.history = to_old(status.history);
  return out;
}

old::DatasetLoaded to_old(const cluster::DatasetLoaded& loaded) {
  old::DatasetLoaded out{static_cast<old::DatasetLoaded::Outcome>(loaded.outcome), loaded.offset, loaded.non_empty,
                         loaded.outdated};
  out.history = to_old(loaded.history);
  return out;
}

old::Event to_old(const cluster::Event& event) {
  using namespace cluster;
  using E = old::Event;
  return std::visit(
      Overloaded{
          [](const Tick&) -> E { return old::Tick{}; },
          [](const LinkEstablished& e) -> E { return old::LinkEstablished{old::LinkId(e.link.value)}; },
          [](const LinkFailed& e) -> E { return old::LinkFailed{old::LinkId(e.link.value), e.refused}; },
          [](const LinkLost& e) -> E { return old::LinkLost{old::LinkId(e.link.value), e.reset}; },
          [](const LinkAccepted& e) -> E { return old::LinkAccepted{old::LinkId(e.link.value), e.remote_ip}; },
          [](const MessageReceived& e) -> E {
            return old::MessageReceived{old::LinkId(e.link.value),
                                        shared_message(released::bus::decode(bus::encode(*e.message))), e.remote_ip,
                                        e.local_ip};
          },
          [](const ClientRequest& e) -> E { return old::ClientRequest{old::RequestId(e.id.value), to_old(e.request)}; },
          [](const ConfigChanged& e) -> E { return old::ConfigChanged{to_old(e.config)}; },
          [](const DatasetLoaded& e) -> E { return to_old(e); },
          [](const DatasetStatus& e) -> E { return old::DatasetStatus{e.non_empty, e.other_databases}; },
          [](const ReplicationStatus& e) -> E { return to_old(e); },
          [](const DataDropped&) -> E { return old::DataDropped{}; },
          [](const WasAbsent& e) -> E { return old::WasAbsent{e.number, e.duration}; },
          [](const DiskStatus& e) -> E { return old::DiskStatus{e.error}; },
          [](const SyncedFrom& e) -> E { return old::SyncedFrom{e.primary, to_old(e.history)}; },
          [](const Fitness& e) -> E { return old::Fitness{e.files_fail, e.stopping, e.is_stalled}; },
          [](const FilesFound& e) -> E { return old::FilesFound{to_old(e.history)}; },
          [](const auto&) -> E { throw std::logic_error("the released core has no conversion of this event"); },
      },
      event);
}

// --- from the old core to the simulator, as far as the simulator reads it ---

cluster::NodeView to_new(const old::NodeView& node) {
  const released::bus::GenerationInfo& told = node.generation;
  const released::bus::Release& release = node.version.release;
  return {.id = node.id,
          .ip = node.ip,
          .tcp_port = node.tcp_port,
          .bus_port = node.bus_port,
          .zone = node.zone,
          .flags = node.flags,
          .primary = node.primary,
          .primary_id = node.primary_id,
          .config_epoch = node.config_epoch,
          .link_up = node.link_up,
          .offset = node.offset,
          .shard_id = node.shard_id,
          .version = {.server = static_cast<cluster::PeerVersion::Server>(node.version.server),
                      .release = {release.major, release.minor, release.patch}},
          .generation = {.generation = told.generation,
                         .base = told.base,
                         .awaiting_takeover = told.awaiting_takeover,
                         .loss_accepted = told.loss_accepted,
                         .keeps_roster = told.keeps_roster},
          .slot_count = node.slot_count};
}

std::shared_ptr<const cluster::SlotTable> to_new(const old::SlotTable& table) {
  auto out = std::make_shared<cluster::SlotTable>();
  out->owner = table.owner;
  out->assigned = table.assigned;
  for (const auto& m : table.migrating) out->migrating.push_back({m.slot, m.peer, m.whole, m.in_doubt});
  for (const auto& m : table.importing) out->importing.push_back({m.slot, m.peer, m.whole, m.in_doubt});
  return out;
}

cluster::DownReason to_new(old::DownReason reason) {
  using To = cluster::DownReason;
  constexpr To kByOldValue[] = {To::kNone,      To::kLoading,   To::kAwaitingTakeover, To::kAskingReplicas,
                                To::kDuplicate, To::kRejoining, To::kMinority,         To::kUncovered};
  return kByOldValue[static_cast<size_t>(reason)];
}

class ConvertedCore final : public Core {
 public:
  explicit ConvertedCore(old::Member member) : member_(std::move(member)) {}

  cluster::Effects step(Instant now, UnixMillis wall, const cluster::Event& event) override {
    old::Effects effects = member_.step(now, wall, to_old(event));
    cluster::Effects out{.immediate = convert(effects.immediate), .wake_at = effects.wake_at};
    if (!effects.after_persist.without_disk()) out.after_persist.mark_claim();
    const auto receipt = effects.persist.write([&](const old::PersistFile& file) {
      out.persist.add({static_cast<cluster::PersistFile::Kind>(file.kind), file.text});
      return Status();
    });
    for (cluster::Effect& effect : convert(std::move(effects.after_persist).redeem(*receipt))) {
      out.after_persist.add(std::move(effect));
    }
    return out;
  }

  std::vector<cluster::Effect> signs_of_life(Micros waited) const override {
    return convert(member_.signs_of_life(waited));
  }

 private:
  std::vector<cluster::Effect> convert(const std::vector<old::Effect>& effects) const;
  std::shared_ptr<const cluster::View> convert(const old::View& view) const;

  old::Member member_;
  // Views share their table of slots while it does not change.
  mutable std::shared_ptr<const old::SlotTable> old_table_;
  mutable std::shared_ptr<const cluster::SlotTable> table_;
};

std::shared_ptr<const cluster::View> ConvertedCore::convert(const old::View& view) const {
  if (std::exchange(old_table_, view.slots) != view.slots) table_ = to_new(*view.slots);
  const released::bus::VoterList& list = view.electorate.voters;
  const old::MemberRule& rule = view.member_rule;
  auto out = std::make_shared<cluster::View>(cluster::View{
      .slots = table_,
      .current_epoch = view.current_epoch,
      .cluster_ok = view.cluster_ok,
      .down_reason = to_new(view.down_reason),
      .slots_fail = view.slots_fail,
      .electorate = {view.electorate.primaries,
                     {list.version, list.founder, list.primaries, list.voters, list.chosen, list.joint},
                     view.electorate.no_automatic_failover,
                     view.electorate.is_voter},
      .placement = {view.placement.machine, view.placement.wants_classic},
      .shard_waits = view.shard_waits,
      .held = {view.held.source, view.held.generation},
      .loss = {static_cast<cluster::DataLoss::Kind>(view.loss.kind), view.loss.at, view.loss.missed_bytes},
      .shard_peers = view.shard_peers,
      .member_rule = {rule.version, rule.active, rule.closed, {}, rule.members, rule.losses},
      .members = view.members,
      .writes_paused = view.writes_paused});
  for (const auto& entry : rule.awaited) out->member_rule.awaited.push_back({entry.node, entry.boot});
  out->root = cluster::TimelineName(view.root.value);
  out->released_root = cluster::TimelineName(view.released_root.value);
  out->leftovers = view.leftovers;
  for (const old::NodeView& node : view.nodes) out->nodes.push_back(to_new(node));
  return out;
}

std::vector<cluster::Effect> ConvertedCore::convert(const std::vector<old::Effect>& effects) const {
  using namespace cluster;
  std::vector<Effect> out;
  const auto add = [&out](Effect effect) { out.push_back(std::move(effect)); };
  const Overloaded visitor{
      [&](const old::SendMessage& e) {
        add(SendMessage{LinkId(e.link.value), shared_message(bus::decode(released::bus::encode(*e.message)))});
      },
      [&](const old::OpenLink& e) { add(OpenLink{LinkId(e.link.value), e.ip, e.bus_port, e.hostname}); },
      [&](const old::CloseLink& e) { add(CloseLink{LinkId(e.link.value)}); },
      [&](const old::Reply& e) {
        add(Reply{RequestId(e.request.value),
                  e.result ? Answer(*e.result)
                           : refuse(static_cast<Refusal::Kind>(e.result.error().kind), e.result.error().text)});
      },
      [&](const old::PublishView& e) { add(PublishView{convert(*e.view)}); },
      [&](const old::SetReplicaOf& e) { add(SetReplicaOf{e.primary, e.reason}); },
      [&](const old::PromoteSelf& e) { add(PromoteSelf{e.reason}); },
      [&](const old::DropKeysInSlots& e) { add(DropKeysInSlots{e.slots, e.proof}); },
      [&](const old::PauseWrites& e) { add(PauseWrites{e.until}); },
      [&](const old::ResumeWrites&) { add(ResumeWrites{}); },
      [&](const old::PresenceConfirmed& e) { add(PresenceConfirmed{e.number}); },
      [&](const old::LogLine& e) { add(LogLine{static_cast<LogLevel>(e.level), e.text}); },
      [](const auto&) {},
  };
  for (const old::Effect& effect : effects) std::visit(visitor, effect);
  return out;
}

Result<std::unique_ptr<Core>> make_core(const cluster::Config& config, const Disk& disk, const NodeId& fresh_id,
                                        Rng rng) {
  using old::PersistedState;
  const Result<PersistedState> state =
      disk.nodes_conf.empty() ? PersistedState::fresh(fresh_id) : PersistedState::parse(disk.nodes_conf, disk.own);
  if (!state) return std::unexpected(state.error());
  return std::make_unique<ConvertedCore>(old::Member(to_old(config), *state, rng));
}

}  // namespace

ReleasedCore last_release() {
  return {.version = released::kVersion, .make = make_core};
}

}  // namespace guccho::sim
