// The fake world: places and their processes, resources, and the faults.
#include "tests/sim/whole/fake_world.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace guccho::ops {
namespace {

Result<NodeStatus> silence() {
  return fail("no answer in time");
}

}  // namespace

Answer FakeWorld::perform(std::string description, const std::function<Answer()>& act) {
  interrupt();
  if (dead()) return Answer::unanswered("this operator is dead");
  if (seat().sent < world_term_) return Answer::fenced("the world is led by another");
  const int number = acts_ + 1;
  if (faults.drop_every > 0 && number % faults.drop_every == 0) {
    ++acts_;
    return Answer::unanswered("the call was lost");
  }
  if (!faults.stale) before_ = look();
  const Answer answer = act();
  if (!answer.ok()) return answer;
  ++acts_;
  journal_.push_back(std::move(description));
  if (after_act) after_act();
  if (faults.lose_every > 0 && number % faults.lose_every == 0) return Answer::unanswered("the answer was lost");
  return answer;
}

// ---- the passing of time ----

void FakeWorld::begin(Place& place) {
  Instance& instance = place.instance;
  ++changes_;
  instance.incarnation = Incarnation{fmt::format("start-{}/0", ++starts_)};
  instance.life = Running{};
  if (!pods) place.made_as = instance.revision = place.revision;
  instance.storage.state = StorageState::kPresent;
  place.age = 0;
  if (bad_revisions.contains(place.made_as)) return end(place, "exited with 1");
  nodes_.start({.instance = instance,
                .cluster = templates_.at(place.made_as),
                .live = stored ? std::optional(stored->live) : std::nullopt,
                .memory_limit = place.memory_limit,
                .is_pod = pods.has_value()});
}

void FakeWorld::end(Place& place, const std::string& detail) {
  ++changes_;
  if (SimNode* node = nodes_.find(place.instance.id)) node->process.stop(false);
  place.instance.life = Gone{Evidence::kProcessReaped, detail};
  ended_.try_emplace(place.instance.incarnation.value, place.instance.id, Evidence::kProcessReaped);
}

// The place stays Terminating until its node has stopped by itself.
void FakeWorld::terminate(Place& place, Ending ending) {
  ++changes_;
  place.ending = place.instance.is_successor ? Ending::kRemoval : std::max(place.ending, ending);
  if (nodes_.find(place.instance.id) == nullptr && place.ending == Ending::kRestart && !is_on_silent_machine(place)) {
    finish_ending(place);
    return;
  }
  place.instance.life = Terminating{};
  nodes_.stop_in_order(place.instance.id, pods ? pods->linger : Millis(0));
}

bool FakeWorld::finish_ending(Place& place) {
  const bool is_removed = std::exchange(place.ending, Ending::kNone) == Ending::kRemoval;
  pods ? end_pod(place) : end(place, is_removed ? "removed" : "restarted");
  if (is_removed && (!pods || claims_.contains(place.instance.id))) left_.push_back(place.instance.storage);
  return is_removed;
}

void FakeWorld::step() {
  if (!faults.stale) before_ = look();
  evict_drained_pods();
  for (auto it = places_.begin(); it != places_.end();) {
    const bool has_ended = it->second.ending != Ending::kNone && nodes_.find(it->first) == nullptr &&
                           !is_on_silent_machine(it->second);
    it = has_ended && finish_ending(it->second) ? places_.erase(it) : std::next(it);
  }
  for (auto& [id, place] : places_) {
    const bool idle =
        std::holds_alternative<Gone>(place.instance.life) || std::holds_alternative<Pending>(place.instance.life);
    if (idle && !place.down && !is_on_silent_machine(place) && (!pods || schedule(place))) begin(place);
    if (!idle && pods && pods->short_lived.contains(place.made_as) && ++place.age > 1) {
      end(place, "OOMKilled");
      place.instance.crash_loop = true;
    }
  }
  nodes_.step();
}

// ---- what happens to it ----

void FakeWorld::put_resource(const RedisCluster& cluster) {
  resource_ = cluster;
  resource_.version = std::to_string(++version_);
  has_resource_ = true;
}

void FakeWorld::kill(InstanceId place) {
  end(places_.at(place), "killed by signal 9");
}

void FakeWorld::hold_down(InstanceId place, bool down) {
  places_.at(place).down = down;
}

void FakeWorld::freeze(InstanceId place, bool frozen) {
  if (SimNode* node = nodes_.find(place)) frozen ? node->process.freeze() : node->process.thaw();
}

void FakeWorld::cut_power(InstanceId place) {
  if (SimNode* node = nodes_.find(place)) node->process.cut_power();
  end(places_.at(place), "its machine lost power");
}

void FakeWorld::move_ports(InstanceId place) {
  Endpoints& endpoints = places_.at(place).instance.endpoints;
  endpoints.host = nodes_.cluster.new_address();
  if (nodes_.find(place) == nullptr) nodes_.set_address(place, endpoints.host);
  endpoints.port = next_port_++;
  endpoints.bus_port = static_cast<uint16_t>(endpoints.port + 10000);
}

void FakeWorld::forget_volume(InstanceId place) {
  nodes_.mount(place, {});
  for (auto& [incarnation, end] : ended_) {
    if (end.place == place) end.evidence = Evidence::kStorageDeleted;
  }
}

void FakeWorld::lose_storage(InstanceId place) {
  kill(place);
  forget_volume(place);
}

void FakeWorld::restore_volume(InstanceId place, const sim::Volume& snapshot) {
  cut_power(place);
  nodes_.mount(place, snapshot);
}

void FakeWorld::replace_unseen(InstanceId id) {
  Place& place = places_.at(id);
  nodes_.rename(id, unseen(id));
  place.instance.incarnation = {};
  place.instance.life = Pending{"being started"};
  move_ports(id);
}

void FakeWorld::end_unseen(InstanceId place) {
  SimNode* node = nodes_.find(unseen(place));
  ended_[node->incarnation.value] = {place, Evidence::kMachineDeleted};
  node->process.stop(true);
}

// ---- Backend ----

World FakeWorld::look() const {
  World world{.complete = true, .instances = {}, .left_storage = left_, .at = now()};
  for (const auto& [id, place] : places_) {
    world.instances.push_back(place.instance);
    world.revisions[id.shard] = place.revision;
  }
  if (!pods) return world;
  world.has_pods = true;
  add_machines(world);
  world.foreign_claims = foreign_claims;
  for (const auto& [shard, former] : hibernated_) {
    world.hibernated_shards.insert(shard);
    world.revisions[shard] = former.second;
  }
  for (const auto& [id, place] : places_) {
    if (!place.instance.absent && old_revisions.contains(place.made_as)) world.old_pods.insert(id);
  }
  for (const auto& [shard, revision] : world.revisions) world.has_old_template |= old_revisions.contains(revision);
  for (const StorageInfo& left : left_) world.unused_claims.push_back(left.place);
  return world;
}

// Of a place that cannot be seen, only what ended before its present run is known.
std::vector<EndedRun> FakeWorld::ended_runs(const World& world, const RedisClusterStatus& status) const {
  std::vector<EndedRun> out;
  for (const NodeSummary& node : status.nodes) {
    const auto end = ended_.find(node.run.value);
    if (end == ended_.end()) continue;
    const Instance* place = world.find(node.instance);
    const bool hidden = is_hidden(node.instance) || faults.unseen.contains(node.instance);
    if (hidden && (!place || place->incarnation == node.run)) continue;
    out.push_back({node.id, node.run, end->second.evidence});
  }
  return out;
}

Result<World> FakeWorld::observe(const RedisCluster& cluster, const CallContext& call) {
  if (call.stop.stop_requested()) return fail("stopped");
  if (faults.observe_throws) throw std::runtime_error("a library threw: \xff");
  if (dead() || faults.observe_fails) return fail("the world does not answer");
  World world = faults.stale && before_ ? *before_ : look();
  if (pods) world.memory_limit = memory_limit_of(cluster);
  if (pods) add_volumes(world, cluster);
  for (Instance& instance : world.instances) {
    if (pods && has_place(instance.id)) instance.resizing = resizing_of(places_.at(instance.id), cluster);
    if (is_hidden(instance.id)) instance.life = UnknownLife{now()};
  }
  if (faults.incomplete) {
    world.complete = false;
    std::erase_if(world.instances, [&](const Instance& i) { return faults.unseen.contains(i.id); });
  }
  world.ended = ended_runs(world, cluster.status);
  return world;
}

Answer FakeWorld::accept_term(const RedisCluster&, FencingTerm term, const CallContext&) {
  interrupt();
  if (dead()) return Answer::unanswered("this operator is dead");
  if (term < world_term_) return Answer::fenced("the world is led by another");
  world_term_ = term;
  return Answer::accepted();
}

Answer FakeWorld::maintain(const RedisCluster& cluster, const CallContext&) {
  if (dead()) return Answer::unanswered("this operator is dead");
  if (seat().sent < world_term_) return Answer::fenced("the world is led by another");
  const Answer shown_now = show_settings();
  return shown_now.ok() ? keep_claim_templates(cluster) : shown_now;
}

int FakeWorld::size_of(int shard) const {
  return static_cast<int>(std::ranges::count_if(
      places_, [&](const auto& entry) { return entry.first.shard == shard && !entry.second.instance.is_successor; }));
}

void FakeWorld::add_place(const ObjectKey& cluster, InstanceId id, const std::string& revision) {
  Place& place = places_[id];
  const std::string storage = cluster.name + "/" + id.str();
  place.revision = revision;
  place.instance.id = id;
  place.instance.life = Pending{"its supervisor is starting"};
  place.instance.absent = pods.has_value();
  place.instance.keeps_files = !pods || pods->claims || claims_.contains(id);
  place.instance.storage = {.id = storage, .place = id, .state = StorageState::kPresent};
  place.instance.endpoints = {.admin = "fake:" + id.str()};
  move_ports(id);
  std::erase_if(left_, [&](const StorageInfo& left) { return left.id == storage; });
}

void FakeWorld::add_places(const ObjectKey& cluster, int shard, int size, const std::string& revision) {
  for (InstanceId id{shard, 0}; id.ordinal < size; ++id.ordinal) {
    if (!has_place(id)) add_place(cluster, id, revision);
    places_.at(id).instance.is_successor = false;
  }
  for (auto& [id, place] : places_) {
    if (id.shard == shard) place.revision = revision;
  }
}

Answer FakeWorld::ensure_shard(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                               const CallContext&) {
  if (!stored && revision == revision_of(cluster)) return Answer::conflict("the first live settings are not stored yet");
  return perform(fmt::format("ensure_shard {} {}", shard, size), [&] {
    if (size < size_of(shard)) return Answer::refused(fmt::format("shard {} has {} places", shard, size_of(shard)));
    templates_.try_emplace(revision, cluster);
    if (size_of(shard) == 0) claim_templates_[shard] = cluster.spec.persistence.storage;
    add_places(cluster.key, shard, size, revision);
    return Answer::accepted();
  });
}

Answer FakeWorld::restart(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                          const CallContext& call) {
  return perform("restart " + id.str(), [&] {
    const auto it = places_.find(id);
    if (it == places_.end()) return Answer::conflict("no such place");
    if (it->second.instance.incarnation != incarnation) return Answer::conflict("another incarnation runs");
    Answer checked = check_restart(cluster, id, call);
    if (checked.ok()) terminate(it->second, Ending::kRestart);
    return checked;
  });
}

Answer FakeWorld::check_restart(const ObjectKey&, InstanceId id, const CallContext&) {
  const auto it = places_.find(id);
  if (it == places_.end()) return Answer::conflict("no such place");
  const bool fits = fits_quota(it->second, memory_limit_of(templates_.at(it->second.revision)));
  return fits ? Answer::accepted() : Answer::refused("the quota has no room for the next pod");
}

Answer FakeWorld::remove_highest(const ObjectKey&, InstanceId highest, const Incarnation& incarnation,
                                 const CallContext&) {
  return perform("remove_highest " + highest.str(), [&] {
    const auto it = places_.find(highest);
    if (it == places_.end()) return Answer::accepted();
    if (!it->second.instance.is_successor && highest.ordinal != size_of(highest.shard) - 1)
      return Answer::refused("not the highest of its shard");
    if (it->second.instance.incarnation != incarnation) return Answer::conflict("another incarnation runs");
    terminate(it->second, Ending::kRemoval);
    return Answer::accepted();
  });
}

Answer FakeWorld::remove_shard(const ObjectKey&, int shard, const CallContext&) {
  return perform(fmt::format("remove_shard {}", shard), [&] {
    if (!places_.empty() && places_.rbegin()->first.shard > shard) return Answer::refused("not the highest shard");
    for (auto& [id, place] : places_) {
      if (id.shard == shard) terminate(place, Ending::kRemoval);
    }
    return Answer::accepted();
  });
}

Answer FakeWorld::release_storage(const ObjectKey&, const std::string& storage_id, const std::string&,
                                  const CallContext&) {
  return perform("release_storage " + storage_id, [&] {
    const bool used =
        std::ranges::any_of(places_, [&](const auto& e) { return e.second.instance.storage.id == storage_id; });
    if (used) return Answer::refused("a place uses it");
    const auto left = std::ranges::find(left_, storage_id, &StorageInfo::id);
    if (left == left_.end()) return Answer::accepted();
    nodes_.mount(left->place, {});
    erase_claim(left->place);
    left_.erase(left);
    return Answer::accepted();
  });
}

// Publishing roles is not an act of a plan: it is not counted and no fault touches it.
Answer FakeWorld::set_roles(const ObjectKey&, const std::map<InstanceId, Role>& roles, const CallContext&) {
  if (dead()) return Answer::unanswered("this operator is dead");
  roles_ = roles;
  ++role_writes_;
  return Answer::accepted();
}

void FakeWorld::emit(const ObjectKey&, const Event& event) {
  if (!dead()) events_.push_back(event);
}

// ---- NodeAdmin ----

InstanceId FakeWorld::place_of(const std::string& admin) const {
  for (const auto& [id, place] : places_) {
    if (place.instance.endpoints.admin == admin) return id;
  }
  return {-1, -1};
}

std::vector<Result<NodeStatus>> FakeWorld::status(std::span<const NodeRef> nodes, const CallContext& call) {
  std::vector<Result<NodeStatus>> out;
  for (const NodeRef& node : nodes) {
    const InstanceId place = place_of(node.admin);
    SimNode* found = nodes_.find(place);
    auto status = found != nullptr ? found->status() : std::nullopt;
    const bool silent = dead() || call.stop.stop_requested() || faults.unknown.contains(place) || !status;
    out.push_back(silent ? silence() : Result<NodeStatus>(std::move(*status)));
  }
  return out;
}

Answer FakeWorld::on_node(const NodeRef& ref, const std::string& description, const std::function<Answer(SimNode&)>& act) {
  interrupt();
  const InstanceId place = place_of(ref.admin);
  SimNode* node = nodes_.find(place);
  if (!node || !node->answers() || faults.unknown.contains(place)) return Answer::unanswered("no answer in time");
  if (seat().sent.value < node->fencing_term()) return Answer::fenced("an old term");
  return perform(description + " at " + place.str(), [&] {
    if (node->id() != ref.id) return Answer::conflict("this is another node");
    node->fencing_term() = seat().sent.value;
    return act(*node);
  });
}

// Like publishing roles, it is not an act of a plan.
Answer FakeWorld::accept_term(const NodeRef& ref, const CallContext&) {
  SimNode* node = nodes_.find(place_of(ref.admin));
  if (dead() || !node || !node->answers()) return Answer::unanswered("no answer in time");
  if (seat().sent.value < node->fencing_term()) return Answer::fenced("an old term");
  if (node->id() != ref.id) return Answer::conflict("this is another node");
  node->fencing_term() = seat().sent.value;
  return Answer::accepted();
}

Answer FakeWorld::meet(const NodeRef& node, const Endpoints& peer, const NodeId& expected, const CallContext&) {
  return on_node(node, "meet " + peer.admin, [&](SimNode& n) { return n.meet(peer, expected); });
}

Answer FakeWorld::assign_slots(const NodeRef& node, std::span<const SlotRange> slots, ConfigEpoch epoch,
                               const CallContext&) {
  return on_node(node, "assign_slots", [&](SimNode& n) { return n.assign(slots, epoch); });
}

Answer FakeWorld::replicate(const NodeRef& node, const NodeId& primary, const CallContext&) {
  return on_node(node, "replicate", [&](SimNode& n) { return n.replicate(primary); });
}

Answer FakeWorld::failover(const NodeRef& node, FailoverMode mode, const ProofOfDeath* proof, const CallContext&) {
  return on_node(node, fmt::format("failover {}", to_string(mode)),
                 [&](SimNode& n) { return n.failover(mode, proof); });
}

Answer FakeWorld::forget(const NodeRef& node, const NodeId& forgotten, const ProofOfDeath* proof, const CallContext&) {
  return on_node(node, "forget", [&](SimNode& n) { return n.forget(forgotten, proof); });
}

Answer FakeWorld::set_config(const NodeRef& node, const std::map<std::string, std::string>& values, const CallContext&) {
  return on_node(node, "set config", [&](SimNode& n) { return n.set_config(values); });
}

Answer FakeWorld::migrate(const NodeRef& node, const MigrationOrder& order, const CallContext&) {
  return on_node(node, "migrate", [&](SimNode& n) { return nodes_.migrate(n, order); });
}

Answer FakeWorld::cancel_migration(const NodeRef& node, const std::string& id, const CallContext&) {
  return on_node(node, "cancel migration", [&](SimNode& n) { return n.cancel_migration(id); });
}

Answer FakeWorld::drain(const NodeRef&, const CallContext&) {
  return Answer::refused("simulated nodes do not drain");
}

Answer FakeWorld::shutdown(const NodeRef& node, bool, const CallContext&) {
  const InstanceId place = place_of(node.admin);
  return on_node(node, "shutdown", [&](SimNode&) {
    terminate(places_.at(place), Ending::kRestart);
    return Answer::accepted();
  });
}

}  // namespace guccho::ops
