// A world in memory behind the interfaces of the operator. Its nodes are real cluster cores with a model of their keys.
// It has the faults that real worlds show too rarely: parts that cannot be observed, stale observations, acts whose
// answer is lost, an operator that dies after any act.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "operator/backend/backend.h"
#include "operator/backend/node_admin.h"
#include "operator/backend/resources.h"
#include "tests/sim/whole/sim_nodes.h"

namespace guccho::ops {

struct Faults {
  bool incomplete = false;       // observe() cannot see everything: the unseen places are left out
  std::set<InstanceId> unseen;   // the places that an incomplete observation leaves out
  std::set<InstanceId> unknown;  // their life is Unknown and their nodes are silent
  bool stale = false;            // observe() answers with the world of before the last change
  bool observe_fails = false;
  bool observe_throws = false;
  int lose_every = 0;   // each n-th act happens but is not answered; 0: none
  int drop_every = 0;   // each n-th act does not happen and is not answered; 0: none
  int dies_after = -1;  // so many acts succeed, then nothing works any more; -1: never
};

// Everything happens in the calling thread; time passes with step(), and while a node answers an order. One operator calls at a time; act_as() says
// which.
class FakeWorld : public Backend, public NodeAdmin, public ResourceStore, public Leadership {
 public:
  explicit FakeWorld(uint64_t seed = 1, bool prints_trace = false) : nodes_(seed, prints_trace) {}

  Faults faults;
  SimNodes& nodes() { return nodes_; }
  const SimNodes& nodes() const { return nodes_; }
  // Processes start and end, and 100 ms pass.
  void step();
  UnixMillis now() const { return nodes_.wall_clock() + skipped_; }
  void skip(Millis time) { skipped_ += time; }  // only the operator's clock goes on
  // Grows when a place changes, which wakes a real operator.
  uint64_t changes() const { return changes_; }

  void put_resource(const RedisCluster& cluster);
  RedisCluster& resource() { return resource_; }
  const RedisCluster& resource() const { return resource_; }

  // What a person or a machine does to it.
  void kill(InstanceId place);                  // the process dies; its supervisor starts another with the next step
  void hold_down(InstanceId place, bool down);  // its supervisor does not start it any more (a crash loop)
  void freeze(InstanceId place, bool frozen);
  void cut_power(InstanceId place);     // as kill(), and its files lose some of the writes that were not synced
  void move_ports(InstanceId place);    // it gets another address at its next start
  void lose_storage(InstanceId place);  // kills it too: comes back as another node
  // A person deletes the claim or the folder of a node that does not run.
  void give_storage_up(InstanceId place);
  // As cut_power(), and the next process finds this volume.
  void restore_volume(InstanceId place, const sim::Volume& snapshot);
  bool has_place(InstanceId place) const { return places_.contains(place); }
  // The place is deleted by force while nobody reaches its machine: another node begins there, and the old process runs
  // on, found under unseen(place). Nothing proves its end before end_unseen().
  void replace_unseen(InstanceId place);
  static InstanceId unseen(InstanceId place) { return {place.shard, place.ordinal + kUnseen}; }
  void end_unseen(InstanceId place);
  void evict(InstanceId place, bool soon) { places_.at(place).instance.evicting = soon; }
  std::set<std::string> bad_revisions;  // a process that is started with one of them ends at once

  // fake_pods.cc: places as pods, which a scheduler puts on machines.
  struct Pods {
    bool claims = false;                // else a pod's files end with it
    std::set<std::string> machines;     // that take new pods
    std::map<std::string, std::string> zones = {};  // of the machines
    bool local_volumes = false;         // a claim binds its pod to the first machine that it had
    std::set<std::string> unschedulable;  // revisions whose pods stay Pending
    std::set<std::string> refused;      // revisions whose pods are not made, as under a quota
    std::set<std::string> short_lived;  // revisions whose nodes answer and are then killed, again and again
    std::set<std::string> missing_classes;  // pods with such a claim stay Pending
    uint64_t memory_quota = 0;          // for the sum of the pods' limits; 0: none
    Millis linger{0};                   // a terminating node serves on for so long
  };
  std::optional<Pods> pods;
  void delete_pod(InstanceId place);
  std::set<std::string> old_revisions;  // their pods were rendered for a release before kOldestRelease
  // A person scales a StatefulSet; 0 deletes it. Claims stay.
  void scale_by_hand(int shard, int size);
  void restart_by_hand(int shard);
  const Instance& instance(InstanceId place) const { return places_.at(place).instance; }
  void ask_for_replacement(InstanceId place, bool asks) { places_.at(place).instance.replacement_asked = asks; }
  Answer start_successor(const RedisCluster& cluster, InstanceId place, InstanceId replaced,
                         const CallContext& call) override;

  // fake_machines.cc. A drain cordons the machine, and evicts its pods as their budgets allow.
  void drain_machine(const std::string& machine);
  // It is switched off, and nothing proves that: its pods stay.
  void silence_machine(const std::string& machine);
  // It is switched off and marked out of service: its pods are gone, and their claims wait for it.
  void lose_machine(const std::string& machine);
  // Ends any of the three.
  void restore_machine(const std::string& machine);

  // fake_volumes.cc: claims and hibernation.
  Answer replace_volume(const RedisCluster& cluster, InstanceId id, const Incarnation& incarnation,
                        const std::string& volume, const CallContext& call) override;
  Answer hibernate(const ObjectKey& cluster, int shard, const CallContext& call) override;
  Answer wake(const ObjectKey& cluster, int shard, const CallContext& call) override;
  const std::map<InstanceId, StorageSpec>& claims() const { return claims_; }
  std::set<InstanceId> foreign_claims;  // of an earlier cluster. A pod that mounts one breaks an invariant

  // fake_resize.cc: a pod's memory limit grows in place.
  Answer resize(const RedisCluster& cluster, InstanceId id, const Incarnation& incarnation, const CallContext& call) override;
  Answer confirm_resize(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation, const std::string& revision,
                        const CallContext& call) override;

  // fake_settings.cc: the live settings.
  SettingsSources sources{.password = {.kind = PasswordSource::Kind::kGenerated},
                          .first_password = "first",
                          .names = {"c.default.svc"},
                          .node_tls = NodeTls::kAll};
  std::optional<SettingsRecord> stored;
  std::optional<SettingsRecord> shown;  // the record whose published parts applications see
  UserVerdicts verdicts;
  // Why a node refuses these settings; empty: it takes them.
  std::function<std::string(InstanceId, const config::LiveSettings&)> settings_refusal;
  std::function<void()> after_act;
  void set_zone(InstanceId place, const std::string& zone) { places_.at(place).instance.zone = zone; }
  Result<std::optional<SettingsRecord>> stored_settings(const RedisCluster& cluster, FencingTerm term,
                                                        const CallContext& call) override;
  SettingsSources settings_sources(const RedisCluster& cluster, const CallContext& call) override;
  Answer store_settings(const RedisCluster& cluster, const SettingsRecord& record, const CallContext& call) override;
  void report_users(const ObjectKey&, const UserVerdicts& given) override { verdicts = given; }
  Answer set_live_settings(const NodeRef& node, const std::string& text, bool only_check, const CallContext& call) override;
  Result<std::string> live_settings(const NodeRef& node, const CallContext& call) override;

  int acts() const { return acts_; }
  // Every act that happened, as text, in order.
  const std::vector<std::string>& journal() const { return journal_; }
  const std::vector<Event>& events() const { return events_; }
  const std::map<InstanceId, Role>& published_roles() const { return roles_; }
  int status_writes() const { return status_writes_; }
  int charges() const { return charges_; }
  int role_writes() const { return role_writes_; }

  // Backend
  Result<World> observe(const RedisCluster& cluster, const CallContext& call) override;
  void take_charge(const RedisCluster&, const CallContext&) override { ++charges_; }
  Answer restore_owners(const RedisCluster&, const CallContext&) override {
    return perform("restore_owners", Answer::accepted);
  }
  Answer accept_term(const RedisCluster& cluster, FencingTerm term, const CallContext& call) override;
  Answer maintain(const RedisCluster& cluster, const CallContext& call) override;
  Answer ensure_shard(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                      const CallContext& call) override;
  Answer restart(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                 const CallContext& call) override;
  Answer check_restart(const ObjectKey& cluster, InstanceId id, const CallContext& call) override;
  Answer remove_highest(const ObjectKey& cluster, InstanceId highest, const Incarnation& incarnation,
                        const CallContext& call) override;
  Answer remove_shard(const ObjectKey& cluster, int shard, const CallContext& call) override;
  Answer release_storage(const ObjectKey& cluster, const std::string& storage_id, const std::string& evidence,
                         const CallContext& call) override;
  Answer set_roles(const ObjectKey& cluster, const std::map<InstanceId, Role>& roles, const CallContext& call) override;
  void emit(const ObjectKey& cluster, const Event& event) override;

  // NodeAdmin
  void set_term(FencingTerm term) override { seat().sent = term; }
  std::vector<Result<NodeStatus>> status(std::span<const NodeRef> nodes, const CallContext& call) override;
  Answer accept_term(const NodeRef& node, const CallContext& call) override;
  Answer meet(const NodeRef& node, const Endpoints& peer, const NodeId& expected, const CallContext& call) override;
  Answer assign_slots(const NodeRef& node, std::span<const SlotRange> slots, ConfigEpoch epoch,
                      const CallContext& call) override;
  Answer replicate(const NodeRef& node, const NodeId& primary, const CallContext& call) override;
  Answer failover(const NodeRef& node, FailoverMode mode, const ProofOfDeath* proof, const CallContext& call) override;
  Answer forget(const NodeRef& node, const NodeId& forgotten, const ProofOfDeath* proof,
                const CallContext& call) override;
  Answer set_config(const NodeRef& node, const std::map<std::string, std::string>& values,
                    const CallContext& call) override;
  Answer migrate(const NodeRef& node, const MigrationOrder& order, const CallContext& call) override;
  Answer cancel_migration(const NodeRef& node, const std::string& id, const CallContext& call) override;
  Answer drain(const NodeRef& node, const CallContext& call) override;
  Answer shutdown(const NodeRef& node, bool hand_over, const CallContext& call) override;

  // ResourceStore
  Result<std::vector<ObjectKey>> list(const CallContext& call) override;
  Result<std::optional<RedisCluster>> get(const ObjectKey& key, const CallContext& call) override;
  Answer write_status(RedisCluster& cluster, const CallContext& call) override;
  std::unique_ptr<Subscription> watch(std::function<void(const ObjectKey&)> changed) override;

  // Leadership
  Result<FencingTerm> term() override;
  Result<FencingTerm> outgrow(FencingTerm seen, const CallContext& call) override;
  // From now on another operator leads: this one's acts are fenced off.
  void depose(FencingTerm successor) {
    lease_ = successor;
    seat().leads = false;
  }

  // Several operators: who calls from now on. The first is 0.
  void act_as(int number) { acting_ = number; }
  // The one that acts leads from now on. Whoever led before goes on believing that it does, as one that was frozen.
  void take_lead();
  // Called once, at the next act of an operator: what happens between its decision and its act.
  std::function<void()> before_act;

 private:
  static constexpr int kUnseen = 1000;  // added to an ordinal

  // What one operator believes.
  struct Seat {
    FencingTerm own;   // of its leadership
    FencingTerm sent;  // by set_term(): goes with its acts
    bool leads = false;
  };
  struct EndedAt {
    InstanceId place;
    Evidence evidence = Evidence::kProcessReaped;
  };
  // Why a process stops in order.
  enum class Ending { kNone, kRestart, kRemoval };
  struct Place {
    Instance instance;
    std::string revision;  // to be started with
    bool down = false;
    Ending ending = Ending::kNone;
    int age = 0;                // steps since its process started
    InstanceId replaced;        // of a successor
    std::string made_as;        // the revision with which its pod was made
    uint64_t memory_limit = 0;  // of its pod
    std::optional<UnixMillis> resize_began;
    std::string resize_refusal;
    std::optional<Instant> claim_deleted_at = {};  // the claim goes with this pod
  };

  // Runs `act` unless a fault is due, and decides what the caller hears of it.
  Answer perform(std::string description, const std::function<Answer()>& act);
  Answer on_node(const NodeRef& node, const std::string& description, const std::function<Answer(SimNode&)>& act);
  Answer show_settings();
  bool dead() const { return faults.dies_after >= 0 && acts_ >= faults.dies_after; }
  Seat& seat() { return seats_[acting_]; }
  void interrupt();
  std::vector<EndedRun> ended_runs(const World& world, const RedisClusterStatus& status) const;
  void begin(Place& place);
  void end(Place& place, const std::string& detail);
  void terminate(Place& place, Ending ending);
  // Returns true if the place is gone.
  bool finish_ending(Place& place);
  void forget_volume(InstanceId place);
  World look() const;
  // False: no process can start there now.
  bool schedule(Place& place);
  std::string machine_for(InstanceId place) const;
  void end_pod(Place& place);
  void evict_drained_pods();
  bool is_on_silent_machine(const Place& place) const;
  // Nothing is known of its present run.
  bool is_hidden(InstanceId place) const;
  void add_machines(World& world) const;
  void add_place(const ObjectKey& cluster, InstanceId id, const std::string& revision);
  void erase_claim(InstanceId place);
  void check_release(InstanceId place);
  void add_places(const ObjectKey& cluster, int shard, int size, const std::string& revision);
  void add_volumes(World& world, const RedisCluster& cluster) const;
  Answer keep_claim_templates(const RedisCluster& cluster);
  // False: the claim gets no volume.
  bool bind_claim(Place& place);
  bool fits_quota(const Place& place, uint64_t memory_limit) const;
  Resizing resizing_of(const Place& place, const RedisCluster& cluster) const;
  InstanceId place_of(const std::string& admin) const;
  int size_of(int shard) const;  // without a successor

  SimNodes nodes_;
  std::map<InstanceId, Place> places_;
  std::vector<StorageInfo> left_;
  std::set<std::string> drained_;
  std::map<std::string, UnixMillis> silent_since_;  // by machine
  std::map<InstanceId, std::string> bound_to_;      // the only machine that can mount a claim
  std::map<InstanceId, StorageSpec> claims_;
  std::map<int, StorageSpec> claim_templates_;
  std::map<int, std::pair<int, std::string>> hibernated_;  // each shard's size and revision
  std::map<std::string, RedisCluster> templates_;  // by revision
  std::optional<World> before_;  // what a stale observation shows
  RedisCluster resource_;
  bool has_resource_ = false;
  std::vector<std::string> journal_;
  std::vector<Event> events_;
  Millis skipped_{0};
  uint64_t changes_ = 0;
  std::map<int, Seat> seats_{{0, {.own = {1}, .sent = {}, .leads = true}}};
  int acting_ = 0;
  FencingTerm lease_{1};                  // of who leads
  FencingTerm world_term_;                // the greatest that accept_term() told
  uint64_t version_ = 1;                  // of the resource
  std::map<std::string, EndedAt> ended_;  // by incarnation
  uint64_t starts_ = 0;
  uint16_t next_port_ = 7000;
  int acts_ = 0;
  std::map<InstanceId, Role> roles_;
  int status_writes_ = 0;
  int role_writes_ = 0;
  int charges_ = 0;
};

}  // namespace guccho::ops
