// One round for one object: lead? read it, look at its world and its nodes, plan, act, say what happened. Keeps nothing
// that a new operator would need: what it remembers is only for politeness (pacing, repetitions, write rates).
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "operator/backend/backend.h"
#include "operator/backend/node_admin.h"
#include "operator/backend/resources.h"
#include "operator/engine/clock.h"
#include "operator/engine/event_choice.h"
#include "operator/engine/events.h"
#include "operator/engine/idle_watch.h"
#include "operator/engine/pacer.h"
#include "operator/engine/release.h"
#include "operator/engine/rival_watch.h"
#include "operator/engine/settings_keeper.h"
#include "operator/plan/plan.h"

namespace guccho::ops {

// All that the engine works with. They must outlive it.
struct Parts {
  ResourceStore& resources;
  Backend& backend;
  NodeAdmin& nodes;
  Leadership& leadership;
  const Clock& clock;
};

struct EngineOptions {
  Millis call_timeout{2000};     // of each call on the world, and of acts on nodes
  Millis status_timeout{1000};   // of asking all nodes of an object at once
  Millis status_interval{5000};  // a status is written at most this often
  Millis count_interval{60'000};  // and this often when only its time and counts of keys have changed
  Release release;               // for clusters whose spec names none
  // Of acts on the world and writes of the status, where these may take longer than call_timeout.
  std::optional<Millis> write_timeout;
  // In place of a longer status_interval, when a condition's status or the observed generation changed.
  Millis urgent_interval{1000};
  bool log_events = false;  // each event also goes to the log
  // With more objects than this, a settled one has an IdleWatch between its rounds. Nothing: none has.
  std::optional<size_t> idle_watch_above;
};

// Asks those nodes of the world that can possibly answer, all at once. Also what `guccho plan` and the table look at.
Observed ask_nodes(World world, NodeAdmin& nodes, const CallContext& call);

// The world and the answers of its nodes. An error: unknown.
Result<Observed> observe(Backend& backend, NodeAdmin& nodes, const RedisCluster& cluster, const EngineOptions& options,
                         std::stop_token stop);

// Carries one step out, on the endpoints and in the state that were observed.
Answer execute(const Step& step, const Observed& observed, const RedisCluster& cluster, Backend& backend,
               NodeAdmin& nodes, const CallContext& call);

struct Outcome {
  bool failed = false;          // try again after a back-off
  std::optional<Millis> again;  // at the latest; nothing, when not failed: the object is gone
  std::string error;            // one line, for the log; empty when all is well
  Millis duration{};            // of the round
  std::optional<Plan> plan;     // what was decided, when it came that far
  bool error_is_event = false;  // an event has told of the error
};

// Safe to call from several threads for different objects.
class Reconciler {
 public:
  Reconciler(const Parts& parts, const EngineOptions& options) : parts_(parts), options_(options) {}

  // An exception in the round is this object's failure, and no other's.
  Outcome reconcile(const ObjectKey& key, std::stop_token stop);
  // As reconcile(), when only the time of the last outcome has come. An idle object then needs no whole round.
  Outcome look_again(const ObjectKey& key, std::stop_token stop);
  // Writes the statuses that wait for their interval. Once, at a clean stop.
  void flush();

 private:
  struct Idle {
    IdleWatch watch;
    FencingTerm term;
    Millis interval;  // between two looks
    Instant until;    // then a whole round is due
  };
  struct State {
    std::string uid;
    std::optional<RedisCluster> cluster;  // as of the last round, with the newest status
    std::optional<RedisClusterStatus> written;
    Instant written_at;  // of more than counts of keys
    Instant counted_at;  // of any status
    bool write_failed = false;
    // As the resource was read or written last: whoever else writes its status changes both.
    std::string version;
    RedisClusterStatus stored;
    std::map<InstanceId, Role> roles;
    EventChoice choice;
    EventFilter events;
    std::vector<std::string> warnings;  // the messages of this round
    Instant observed_at;                // when this round's observation was complete
    std::optional<Answer> maintained;   // the answer of a slow maintain(), for the next round
    Pacer pacer;
    SettingsKeeper settings;
    std::map<NodeId, RefusedMove> refused_moves;  // for the next plans
    std::optional<Idle> idle;
    RivalWatch rivals;
    FencingTerm world_told;  // our term, once the world has it
  };

  Outcome run_round(const ObjectKey& key, std::stop_token stop);
  // The round of a cluster that the operator does not work with. `cluster` is as it is stored.
  Outcome leave_untouched(Plan plan, const World& world, RedisCluster cluster, State& state, FencingTerm term,
                          std::stop_token stop);
  // Puts the failure where the object's owner looks: into an event and the status.
  void report_exception(const ObjectKey& key, const std::string& error, std::stop_token stop);
  // A new one if the object was deleted and made again since the last round.
  State& state_of(const RedisCluster& cluster);
  State* find_state(const ObjectKey& key);  // null: none
  bool has_many_objects(std::stop_token stop);
  bool is_event(const ObjectKey& key, const std::string& error);
  CallContext write_call(std::stop_token stop) const;
  // The resource with the status of the last round, unless somebody else wrote it since.
  RedisCluster recall(State& state, RedisCluster found) const;
  // Carries the plan out, once the world and the nodes know who leads.
  Answer carry_out(const Plan& plan, const Observed& observed, const RedisCluster& cluster, State& state,
                   FencingTerm term, std::stop_token stop);
  SettingsKeeper::Round settings_round(const RedisCluster& cluster, FencingTerm term, std::stop_token stop) const;
  Answer keep_settings(const Observed& observed, const RedisCluster& cluster, State& state, FencingTerm term,
                       std::stop_token stop);
  Answer maintain(const RedisCluster& cluster, State& state, FencingTerm term, std::stop_token stop);
  // Carries out the steps that `chosen` picks.
  Answer act(const Plan& plan, const Observed& observed, const RedisCluster& cluster, State& state, FencingTerm term,
             bool (*chosen)(const Step&), std::stop_token stop);
  bool is_outdated(const State& state) const;
  void say(const RedisCluster& cluster, State& state, Event::Severity severity, std::string reason,
           std::string message);
  void say(const RedisCluster& cluster, State& state, Event event);
  void publish_roles(const Plan& plan, const RedisCluster& cluster, State& state, std::stop_token stop);
  // How long until a changed status may be written; nothing when there is none to write.
  std::optional<Millis> status_due(const State& state) const;
  Answer write_status(State& state, const CallContext& call);
  void write_status_if_due(State& state, FencingTerm term, std::stop_token stop);

  // leading.cc
  Answer tell_term(const Observed& observed, const RedisCluster& cluster, State& state, FencingTerm term,
                   std::stop_token stop);
  Answer still_leading(FencingTerm term);
  Outcome outgrow(State& state, FencingTerm own, FencingTerm seen, std::stop_token stop);

  Parts parts_;
  EngineOptions options_;
  std::mutex mutex_;  // guards the map, not the states: an object is worked on by one thread
  std::map<ObjectKey, std::unique_ptr<State>> states_;
};

}  // namespace guccho::ops
