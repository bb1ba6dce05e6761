// One simulated node process: a real member core on a virtual disk, clock and network. A subclass models its data.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

#include "node/cluster/view.h"
#include "tests/sim/clock.h"
#include "tests/sim/core.h"
#include "tests/sim/disk.h"

namespace guccho::sim {

class Simulation;

class CoreProcess {
 public:
  using OnReply = std::function<void(const cluster::Answer&)>;

  CoreProcess(Simulation& world, int index, NodeId id, NodeClock clock, cluster::Config config);
  virtual ~CoreProcess() = default;
  CoreProcess(const CoreProcess&) = delete;
  CoreProcess& operator=(const CoreProcess&) = delete;

  int index() const { return index_; }
  const NodeId& id() const { return id_; }
  const std::string& ip() const { return ip_; }
  uint32_t incarnation() const { return incarnation_; }
  bool alive() const { return member_ != nullptr; }
  bool frozen() const { return frozen_; }
  bool host_silent() const { return host_silent_; }
  bool running() const { return alive() && !frozen_; }
  // It takes an event at once.
  bool is_idle() const { return running() && !writing_ && !handling_; }
  // Since its start or its last thaw.
  Instant running_since() const { return running_since_; }
  // Its last thaw; nothing if it was never stopped.
  const std::optional<Instant>& last_thaw() const { return last_thaw_; }
  // The effects of a step may come much later: they wait for the disk, and for a thaw.
  Instant last_step() const { return last_step_; }
  // Clients get no answer. It was stopped for so long that it may have been replaced, or its lease has ended.
  bool fenced() const { return absence_ != 0 || (lease_ != Instant::max() && local_now() >= lease_); }
  // The view in force; null while the process is down or before its first view.
  const cluster::View* view() const { return view_.get(); }
  // Its own clock's reading of this moment.
  Instant local_now() const;
  Millis node_timeout() const { return config_.node_timeout; }

  // Ends without warning. `host_silent`: its machine went too; no kernel answers for it until the next start.
  void stop(bool host_silent);
  void freeze();
  void thaw();
  // While this is set, start() and thaw() do nothing.
  void stay_down(bool on) { stays_down_ = on; }
  Instant started_at() const { return started_at_; }
  // Ends in the middle of its next write to disk, at a point that the seed chooses.
  void stop_at_next_write(bool on = true) { stop_at_write_ = on; }
  // Writes fail, each after a part of its files that the seed chooses.
  void break_disk(bool broken) { disk_.broken = broken; }
  // While it is down: our own file beside nodes.conf is removed.
  void lose_own_file() { disk_.own.clear(); }
  const Disk& disk() const { return disk_; }
  // While it is down: its state files return from a snapshot.
  void restore_disk(const Disk& snapshot) { disk_ = snapshot; }
  // Switches cluster-voters between auto and classic.
  void switch_voters() {
    config_.classic_voters = !config_.classic_voters;
    if (alive()) post(cluster::ConfigChanged{config_});
  }
  void jump_wall_clock(Millis by) { clock_.jump_wall(by); }
  void change_address(std::string ip);

  // Hands an event to the core, now or when the process runs again.
  void post(cluster::Event event);
  // The reply comes once, or never when the process ends before.
  void request(cluster::Request request, OnReply on_reply);

 protected:
  // A start has these two steps, and the subclass reads its data files between them. Returns false if no process starts.
  bool start_core(CoreFactory make_core);
  void take_first_steps(const cluster::TimelineHistory& files);

  // Each effect and each message passes here, before the process acts on it.
  virtual void on_effect(const cluster::Effect& effect) = 0;
  virtual void on_message(const bus::Message& /*received*/) {}
  virtual void on_view(const cluster::View* old) = 0;
  virtual void on_stop() = 0;
  // The process reaches the moment that stop_at_next_write() has asked for.
  virtual void crash_in_write() { stop(false); }
  virtual cluster::DatasetStatus dataset_status() const = 0;

  NodeId id_;
  cluster::Config config_;
  Disk disk_;

 private:
  static constexpr size_t kMaxInbox = 200'000;  // beyond this a stopped process's peers would have been blocked

  bool busy() const { return frozen_ || writing_; }
  void handle(const cluster::Event& event);
  void carry_out(cluster::Effects fx);
  void begin_write(cluster::Effects fx);
  void finish_write();
  void fail_write();
  void apply(const std::vector<cluster::Effect>& effects);
  void apply_one(const cluster::Effect& effect);
  void drain();
  void schedule_tick(Instant at);
  void tick_due();
  void publish(const std::shared_ptr<const cluster::View>& view);
  void notice_absence(Micros duration);

  Simulation& world_;
  int index_;
  std::string ip_;
  NodeClock clock_;
  std::unique_ptr<Core> member_;
  std::shared_ptr<const cluster::View> view_;
  uint32_t incarnation_ = 0;
  bool stays_down_ = false;
  Instant started_at_{};
  bool frozen_ = false;
  Instant frozen_since_{};
  uint64_t absence_ = 0;   // number of the one that waits for its confirmation; 0: none
  uint64_t absences_ = 0;  // so far
  Instant lease_ = Instant::max();
  Instant running_since_{};
  Instant last_step_{};
  std::optional<Instant> last_thaw_;
  bool host_silent_ = false;
  bool stop_at_write_ = false;
  bool handling_ = false;
  bool writing_ = false;
  bool disk_failed_ = false;  // as the core was told
  cluster::Effects pending_;  // of the step whose write is under way
  std::deque<cluster::Event> inbox_;
  Instant next_tick_ = Instant::max();
  bool tick_missed_ = false;
  Instant ticks_since_{};  // start of the period in which ticks are counted
  int ticks_ = 0;
  uint64_t next_request_ = 1;
  std::unordered_map<uint64_t, OnReply> requests_;
};

}  // namespace guccho::sim
