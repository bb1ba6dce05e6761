// Looking and acting: the two borders between the planner's values and the interfaces of the world and its nodes.
#include <fmt/format.h>

#include <algorithm>

#include "operator/engine/reconciler.h"

namespace guccho::ops {
namespace {

// Who can possibly answer: a place whose process is certainly not there is not asked.
bool may_answer(const Instance& instance) {
  return !instance.endpoints.admin.empty() && !std::holds_alternative<Gone>(instance.life) &&
         !std::holds_alternative<Pending>(instance.life);
}

// The place that gets slots or a role by this step.
std::optional<InstanceId> receiver_of(const Step& step) {
  if (const auto* assign = std::get_if<AssignSlots>(&step)) return assign->at.place;
  if (const auto* move = std::get_if<MoveSlots>(&step)) return move->target.place;
  if (const auto* replicate = std::get_if<Replicate>(&step)) return replicate->at.place;
  if (const auto* failover = std::get_if<Failover>(&step)) return failover->at.place;
  return std::nullopt;
}

class Executor {
 public:
  Executor(const Observed& observed, const RedisCluster& cluster, Backend& backend, NodeAdmin& nodes,
           const CallContext& call)
      : observed_(observed), cluster_(cluster), backend_(backend), nodes_(nodes), call_(call) {}

  Answer operator()(const EnsureShard& s) {
    return backend_.ensure_shard(cluster_, s.shard, s.size, s.revision, call_);
  }
  Answer operator()(const StartSuccessor& s) { return backend_.start_successor(cluster_, s.place, s.replaced, call_); }
  Answer operator()(const RemoveHighest& s) {
    return backend_.remove_highest(cluster_.key, s.place, s.incarnation, call_);
  }
  Answer operator()(const RemoveShard& s) { return backend_.remove_shard(cluster_.key, s.shard, call_); }
  Answer operator()(const Restart& s) {
    const Answer given = backend_.ensure_shard(cluster_, s.at.place.shard, s.size, s.revision, call_);
    return given.ok() ? backend_.restart(cluster_.key, s.at.place, s.incarnation, call_) : given;
  }
  Answer operator()(const Resize& s) {
    return s.confirmed ? backend_.confirm_resize(cluster_.key, s.place, s.incarnation, s.revision, call_)
                       : backend_.resize(cluster_, s.place, s.incarnation, call_);
  }
  Answer operator()(const ReleaseStorage& s) {
    return backend_.release_storage(cluster_.key, s.storage, s.evidence, call_);
  }
  Answer operator()(const ReplaceVolume& s) {
    return backend_.replace_volume(cluster_, s.at.place, s.incarnation, s.volume, call_);
  }
  Answer operator()(const Hibernate& s) { return backend_.hibernate(cluster_.key, s.shard, call_); }
  Answer operator()(const Wake& s) { return backend_.wake(cluster_.key, s.shard, call_); }
  Answer operator()(const Meet& s) {
    const Instance* peer = observed_.world.find(s.peer.place);
    if (!peer) return Answer::conflict(s.peer.place.str() + " is not there");
    return on(s.at, [&](const NodeRef& ref) { return nodes_.meet(ref, peer->endpoints, s.peer.node, call_); });
  }
  Answer operator()(const AssignSlots& s) {
    return on(s.at, [&](const NodeRef& ref) { return nodes_.assign_slots(ref, s.slots, s.epoch, call_); });
  }
  Answer operator()(const Replicate& s) {
    return on(s.at, [&](const NodeRef& ref) { return nodes_.replicate(ref, s.primary.node, call_); });
  }
  Answer operator()(const Failover& s) {
    if (s.restarts_next) {
      if (Answer admitted = backend_.check_restart(cluster_.key, *s.restarts_next, call_); !admitted.ok()) return admitted;
    }
    return on(s.at,
              [&](const NodeRef& ref) { return nodes_.failover(ref, s.mode, s.proof ? &*s.proof : nullptr, call_); });
  }
  Answer operator()(const MoveSlots& s) {
    const MigrationOrder order{s.id, s.slots, s.target.node, s.bytes_per_second};
    return on(s.at, [&](const NodeRef& ref) { return nodes_.migrate(ref, order, call_); });
  }
  Answer operator()(const CancelMove& s) {
    return on(s.at, [&](const NodeRef& ref) { return nodes_.cancel_migration(ref, s.id, call_); });
  }
  Answer operator()(const Forget& s) {
    return on(s.at,
              [&](const NodeRef& ref) { return nodes_.forget(ref, s.node, s.proof ? &*s.proof : nullptr, call_); });
  }
  Answer operator()(const SetMaxmemory& s) {
    return on(s.at, [&](const NodeRef& ref) {
      return nodes_.set_config(ref, {{"maxmemory", std::to_string(s.bytes)}, {"maxmemory-policy", s.policy}}, call_);
    });
  }

 private:
  Answer on(const NodeAt& at, auto call) {
    const Instance* instance = observed_.world.find(at.place);
    if (!instance) return Answer::conflict(at.place.str() + " is not there");
    return call(NodeRef{instance->endpoints.admin, at.node, observed_.world.credentials});
  }

  const Observed& observed_;
  const RedisCluster& cluster_;
  Backend& backend_;
  NodeAdmin& nodes_;
  const CallContext& call_;
};

}  // namespace

Observed ask_nodes(World world, NodeAdmin& nodes, const CallContext& call) {
  Observed observed{.world = std::move(world), .nodes = {}};
  std::vector<InstanceId> places;
  std::vector<NodeRef> refs;
  for (const Instance& instance : observed.world.instances) {
    if (!may_answer(instance)) continue;
    places.push_back(instance.id);
    refs.push_back({instance.endpoints.admin, NodeId(), observed.world.credentials});
  }
  auto answers = nodes.status(refs, call);
  for (size_t i = 0; i < answers.size() && i < places.size(); ++i) {
    if (!answers[i]) {
      observed.errors.emplace(places[i], answers[i].error().text);
      continue;
    }
    // An address may be another run's by now: that one is not who was asked.
    Instance& asked = *std::ranges::find(observed.world.instances, places[i], &Instance::id);
    NodeStatus& status = *answers[i];
    if (!asked.incarnation.value.starts_with(status.instance)) continue;
    asked.end_is_ordered |= status.draining;
    if (asked.is_going() && status.role == Role::kReplica) status.in_sync = false;
    observed.nodes.emplace(places[i], std::move(status));
  }
  return observed;
}

Result<Observed> observe(Backend& backend, NodeAdmin& nodes, const RedisCluster& cluster, const EngineOptions& options,
                         std::stop_token stop) {
  auto world = backend.observe(cluster, {options.call_timeout, stop});
  if (!world) return fail(world.error().text);
  return ask_nodes(std::move(*world), nodes, {options.status_timeout, stop});
}

Answer execute(const Step& step, const Observed& observed, const RedisCluster& cluster, Backend& backend,
               NodeAdmin& nodes, const CallContext& call) {
  const std::optional<InstanceId> place = receiver_of(step);
  if (const Instance* receiver = place ? observed.world.find(*place) : nullptr; receiver && receiver->is_going()) {
    return Answer::conflict(place->str() + " is terminating");
  }
  return std::visit(Executor(observed, cluster, backend, nodes, call), step);
}

}  // namespace guccho::ops
