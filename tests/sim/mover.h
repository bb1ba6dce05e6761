// One move of cells: the real MoveProtocol and the real cores, with a model of the connection and of the copying.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/bus/message.h"
#include "node/cluster/move_protocol.h"
#include "tests/sim/clients.h"
#include "tests/sim/world.h"

namespace guccho::sim {

struct MoveOrder {
  int source = 0;
  int target = 0;
  std::vector<size_t> cells;
  bool old_switch = false;
};

class Mover : public std::enable_shared_from_this<Mover> {
 public:
  enum class State : uint8_t { kRunning, kDone, kFailed };

  // `at_switch` is called when the source is about to ask the voters.
  Mover(World& world, Clients& clients, MoveOrder order, std::function<void()> at_switch);

  void start() { schedule(); }
  void cancel() { protocol_.cancel(); }
  State state() const { return state_; }
  const MoveOrder& order() const { return order_; }
  const std::string& reason() const { return reason_; }

 private:
  using Outcome = cluster::StepResult::Kind;
  using Then = std::function<void(const Result<std::string>&)>;

  Process& source() const { return world_.process(order_.source); }
  Process& target() const { return world_.process(order_.target); }
  bool source_runs() const { return source().incarnation() == source_run_; }
  bool reaches(const Process& from, const Process& to) const;
  // False: the step has been ended, since the target cannot answer.
  bool has_target();

  void schedule();
  void time_out(uint64_t step);
  void perform();
  void report(Outcome outcome, std::string reason = {});
  void ask_source(cluster::Request request, Then then);
  void ask_target(cluster::Request request, Then then);
  void open();
  void send();
  bool find_copies(std::vector<NodeId>& copies);
  void prepare();
  void hand_over();
  void hand_over_unconfirmed();
  void purge(Process& p) const;
  void end(State state, bool given_up);
  void close_at_target(bool given_up);

  World& world_;
  Clients& clients_;
  const MoveOrder order_;
  const std::function<void()> at_switch_;
  SlotSet slots_;
  const uint32_t source_run_;
  const uint32_t target_run_;
  cluster::MoveProtocol protocol_;
  State state_ = State::kRunning;
  std::string reason_;
  uint64_t step_ = 0;  // numbers the steps, so that a late answer finds that its step is over
  Instant last_answer_;
  bool opened_ = false;
  bool asked_voters_ = false;
  bus::Claim claim_;
};

}  // namespace guccho::sim
