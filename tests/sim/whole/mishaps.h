// The faults of a run. Each one ends by itself after a few seconds.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string_view>

#include "tests/sim/whole/changes.h"
#include "tests/sim/whole/key_checker.h"
#include "tests/sim/whole/operated_cluster.h"

namespace guccho::ops {

class Mishaps {
 public:
  struct Kind {
    std::string_view name;
    void (Mishaps::*strike)(InstanceId);
    bool is_harmless = false;      // it may cost no acknowledged write, and raise no alarm
    bool needs_files = false;      // it is about volumes with data
    bool needs_peers = false;      // only the histories of other nodes reveal it
    bool is_only_by_name = false;  // it takes long, so no run chooses it by itself
    bool is_mistake = false;       // of a person (mistakes.cc). Sweeps leave it out
  };
  static std::span<const Kind> all_kinds();
  // Random runs draw from these, so that a new kind does not change what a seed plays.
  static std::span<const Kind> drawn_kinds() { return all_kinds().first(12); }
  static std::span<const Kind> mistakes() { return all_kinds().last(5); }

  Mishaps(OperatedCluster& cluster, KeyChecker& checker)
      : cluster_(cluster), checker_(checker), nodes_(cluster.nodes()) {}

  // Some faults bring these states back.
  void take_snapshots();
  // Before the change is applied.
  void remember_change(const Change& change) {
    former_spec_ = cluster_.spec();
    last_change_ = &change;
  }
  void strike(const Kind& kind, InstanceId victim);
  // The time until the last fault has ended.
  Millis time_left() const;
  int harmless_strikes() const { return harmless_strikes_; }

 private:
  void kill(InstanceId victim);
  void fail_machine(InstanceId victim);
  void cut_all_power(InstanceId victim);
  void freeze(InstanceId victim);
  void isolate(InstanceId victim);
  void lose_volume(InstanceId victim);
  void return_old_volume(InstanceId victim);
  void start_copied_volume(InstanceId victim);
  void delete_pod(InstanceId victim);
  void kill_operator(InstanceId victim);
  void take_change_back(InstanceId victim);
  void limit_quota(InstanceId victim);
  void misspell_class(InstanceId victim);
  void misspell_image(InstanceId victim);
  void take_slots(InstanceId victim);
  void take_slots_and_move_back(InstanceId victim);
  void take_slots_and_kill_in_load(InstanceId victim);
  void take_slots_and_kill_in_set_aside(InstanceId victim);
  void return_volume_behind_move(InstanceId victim);

  SimNode* primary_of(InstanceId place) const;
  SimNode* other_primary(InstanceId place);
  SlotSet some_slots_of(const SimNode& owner);
  void give_without_keys(const SlotSet& slots, SimNode& taker);
  void move(SimNode& source, SimNode& target, const SlotSet& slots);
  std::vector<InstanceId> places() const;
  void keep_down(InstanceId place, Millis time);
  void end_after(Micros time, std::function<void()> action);

  OperatedCluster& cluster_;
  KeyChecker& checker_;
  sim::KeyedCluster& nodes_;
  std::map<InstanceId, sim::Volume> snapshots_;
  RedisClusterSpec former_spec_;
  const Change* last_change_ = nullptr;
  Instant end_{};
  int harmless_strikes_ = 0;
};

}  // namespace guccho::ops
