// The machines of a simulation: virtual time, the network and the trace. A subclass owns the processes, with its own
// model of their data and its own invariants.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "node/base/random.h"
#include "tests/sim/core_process.h"
#include "tests/sim/network.h"
#include "tests/sim/scheduler.h"
#include "tests/sim/trace.h"
#include "tests/sim/transport.h"

namespace guccho::sim {

struct Violation {
  std::string invariant;
  std::string detail;
};

class Simulation {
 public:
  struct Setup {
    uint64_t seed = 1;
    int most_nodes = 0;
    bool uses_codec = false;  // messages pass through the encoder and the decoder of the bus
    bool prints_trace = false;
  };

  explicit Simulation(const Setup& setup);
  virtual ~Simulation() = default;
  Simulation(const Simulation&) = delete;
  Simulation& operator=(const Simulation&) = delete;

  virtual CoreProcess& process(int node) = 0;
  // The process at one end of a bus link, which may run another server.
  virtual CoreProcess& link_end(int node) { return process(node); }
  virtual Millis node_timeout() const = 0;

  Instant now() const { return queue_.now(); }
  void at(Instant when, std::function<void()> action) { queue_.push(when, std::move(action)); }
  void after(Micros delay, std::function<void()> action) { at(now() + delay, std::move(action)); }
  // Runs all events that are due until then. Returns false when an invariant broke.
  bool run_for(Micros duration);
  // Runs until `why_not` returns an empty text or `bound` has passed. Returns its last text.
  std::string wait(Micros bound, const std::function<std::string()>& why_not);

  // Returns -1 if no machine has the address.
  int node_at(const std::string& ip) const;
  // The node's former address then belongs to no machine.
  void set_address(int node, const std::string& former, const std::string& ip);
  // Whether `to` runs, and packets pass in both directions.
  bool reaches(const CoreProcess& from, const CoreProcess& to) const;
  Micros write_time();

  void trace_event(const char* what, int node, int peer = -1, uint64_t x = 0, uint64_t y = 0, std::string note = {},
                   bool minor = false) {
    trace.add({now(), what, node, peer, x, y, std::move(note), minor});
  }
  // A frequent event is a part of the hash and of --trace, but not of the last events.
  void trace_minor(const char* what, int node, int peer, uint64_t x, uint64_t y) {
    trace_event(what, node, peer, x, y, {}, true);
  }
  // Keeps only the first violation, since the later ones follow from it.
  void broken(std::string invariant, std::string detail);
  const std::optional<Violation>& violation() const { return violation_; }
  bool ok() const { return !violation_; }

  // Keeps a core that may still be on the call stack until the next event.
  void bury(std::unique_ptr<Core> core) { graveyard_.push_back(std::move(core)); }

  Rng rng;
  cluster::Marks marks;  // of all cores
  Trace trace;
  Network network;
  Transport transport;
  // Each write of a state file takes this much longer.
  Micros file_delay{0};
  // Messages for which this holds never arrive.
  std::function<bool(int from, int to, const bus::Message&)> loses;
  // For a scenario with checks of its own.
  std::function<void(int from, cluster::LinkId, const bus::Message&)> on_send;
  std::function<void(int node, const cluster::View* old)> on_view;

 private:
  Scheduler<std::function<void()>> queue_;
  std::optional<Violation> violation_;
  std::unordered_map<std::string, int> by_address_;
  std::vector<std::unique_ptr<Core>> graveyard_;
};

}  // namespace guccho::sim
