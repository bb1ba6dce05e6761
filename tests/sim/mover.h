// One move of slots: the real MoveProtocol and the real cores, with a model of the connection. A subclass copies the
// data.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/bus/message.h"
#include "node/cluster/move_protocol.h"
#include "tests/sim/simulation.h"

namespace guccho::sim {

class Mover : public std::enable_shared_from_this<Mover> {
 public:
  enum class State : uint8_t { kRunning, kDone, kFailed };

  // With `old_switch`, the slots change their owner without a confirmation by the voters.
  Mover(Simulation& world, CoreProcess& source, CoreProcess& target, const SlotSet& slots, bool old_switch);
  virtual ~Mover() = default;
  Mover(const Mover&) = delete;
  Mover& operator=(const Mover&) = delete;

  void start() { schedule(); }
  void cancel() { protocol_.cancel(); }
  State state() const { return state_; }
  const std::string& reason() const { return reason_; }

  const SlotSet& slots() const { return slots_; }

 protected:
  // Commands on the slots wait at the source until the next call.
  virtual void hold(cluster::MoveStep::Hold hold) = 0;
  // Copies data to the target. Returns false while some is left.
  virtual bool send_data() = 0;
  // Whether this other node of the target's shard has all of the target's log.
  virtual bool confirms(const NodeId& peer) = 0;
  // Deletes the node's data of the slots.
  virtual void purge_data(CoreProcess& node, const SlotSet& slots) = 0;
  // A refusal at the start may pass. Returns true if the source asks again.
  virtual bool retries(const cluster::Refusal& /*refusal*/) { return false; }
  virtual void on_open() {}
  // The target and its peers make the data durable. Returns false while they cannot.
  virtual bool save(const std::vector<NodeId>& /*peers*/) { return true; }
  // The source is about to ask the voters.
  virtual void on_switch() = 0;
  virtual void on_end() {}

  // Deletes the data of those slots that the node neither owns nor may get.
  void purge(CoreProcess& node);
  bool source_runs() const { return source_.incarnation() == source_run_; }
  void fail(std::string reason) { report(Outcome::kFailed, std::move(reason)); }

 private:
  using Outcome = cluster::StepResult::Kind;
  using Then = CoreProcess::OnReply;

  // False: the step has been ended, since the target cannot answer.
  bool has_target();

  void schedule();
  void time_out(uint64_t step);
  void perform();
  void report(Outcome outcome, std::string reason = {});
  void ask_source(cluster::Request request, Then then);
  void ask_target(cluster::Request request, Then then);
  void open();
  void refused(const cluster::Refusal& refusal);
  void send();
  bool find_copies(std::vector<NodeId>& copies);
  void prepare();
  void hand_over();
  void hand_over_unconfirmed();
  void end(State state, bool given_up);
  void close_at_target(bool given_up);

  Simulation& world_;
  CoreProcess& source_;
  CoreProcess& target_;
  const SlotSet slots_;
  const Slot first_slot_;
  const bool old_switch_;
  const uint32_t source_run_;
  const uint32_t target_run_;
  cluster::MoveProtocol protocol_;
  State state_ = State::kRunning;
  std::string reason_;
  uint64_t step_ = 0;  // numbers the steps, so that a late answer finds that its step is over
  Instant last_answer_;
  bool opened_ = false;
  bool scanned_ = true;  // false while the first copy of the data is under way
  bool asked_voters_ = false;
  bus::Claim claim_;
};

}  // namespace guccho::sim
