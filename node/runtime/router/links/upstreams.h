// All connections of one worker's router. Most commands share one for each node and kind. What waits, or leaves state
// at the node (WATCH), leases one of its own.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "node/runtime/router/links/inquiries.h"
#include "node/runtime/router/links/outages.h"
#include "node/runtime/router/links/router_upstream.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/dispatch/clients.h"

namespace guccho::runtime {

// When it ends, the connection serves the next one. It is closed instead if it waits for a reply or was spoiled.
class Lease {
 public:
  Lease(Upstreams& pool, Upstream& upstream) : pool_(pool), upstream_(upstream) {}
  ~Lease();
  Lease(const Lease&) = delete;
  Lease& operator=(const Lease&) = delete;

  Upstream& upstream() const { return upstream_; }
  // It is no longer what its kind says.
  void spoil() { spoiled_ = true; }

 private:
  Upstreams& pool_;
  Upstream& upstream_;
  bool spoiled_ = false;
};

class Upstreams {
 public:
  // So many connections are kept for the next leases. Further ones are kept for kIdleTime, while memory is not short.
  static constexpr size_t kAlwaysKept = 64;
  static constexpr Millis kIdleTime{10'000};
  static constexpr Micros kLeastDelay{500};

  struct Uses {
    MemoryGate& memory_gate;
    Clients& clients;
  };
  Upstreams(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  const Uses& uses() const { return uses_; }

  // `node` is an element of the worker's view.
  Upstream& shared(const cluster::NodeView& node, UpstreamKind kind);
  std::unique_ptr<Lease> lease(const NodeId& node, UpstreamKind kind);
  // See Upstream::number().
  const NodeId& node_of(uint32_t number) const { return nodes_[number]; }

  // Whether nodes keep the outcomes of writes, so that these can be sent again.
  bool retries_writes() const;
  Outages& outages() { return outages_; }
  // The slot's shard has been down for router-max-wait, so a command that it has not served waits no longer.
  bool is_given_up(Slot slot);
  // Whether the node has just answered on the bus. A call makes this node ask it.
  bool shows_life(const NodeId& id);
  Inquiries& inquiries() { return inquiries_; }
  const Inquiries& inquiries() const { return inquiries_; }

  // A node that has refused a command for a lock goes on refusing the link's commands for that slot, until it is told
  // to stop (locks/lock_table.h). That is safe when no command could overtake an earlier one afterwards.
  void set_reopen_check(std::function<bool(Slot)> check) { may_reopen_ = std::move(check); }
  bool may_reopen(Slot slot) const { return !may_reopen_ || may_reopen_(slot); }

  // Read once in a turn.
  Instant now();
  void flush_later(Upstream& upstream) { dirty_.push_back(&upstream); }
  // The link's bytes leave with the next message to its node, or after about a millisecond. It must be a shared one.
  void delay(Upstream& upstream);
  bool has_delays() const { return !delayed_.empty(); }
  // Those bytes leave now, and their nodes answer at once.
  void end_delays();
  // False: nothing was to be sent.
  bool flush();
  // Outside of the connections' own calls, and after flush().
  void end_turn();
  void check();

 private:
  friend class Lease;

  uint32_t number_of(const NodeId& node);
  Upstream& make(const NodeId& node, UpstreamKind kind);
  void end_plain_links();
  void give_back(Upstream& upstream, bool reusable);
  void close(Upstream& upstream);
  void close_unused();

  WorkerState& worker_;
  const Uses uses_;
  Inquiries inquiries_{worker_, *this};
  std::function<bool(Slot)> may_reopen_;
  std::optional<Instant> now_;
  std::vector<NodeId> nodes_;
  std::unordered_map<uint32_t, Instant> pings_due_;  // by the node's number
  std::unordered_map<Upstream*, std::unique_ptr<Upstream>> all_;
  std::map<std::pair<NodeId, UpstreamKind>, Upstream*> shared_;
  std::vector<Upstream*> recent_;  // of shared_, by the node's index in the view
  struct Idle {
    Upstream* upstream = nullptr;
    Instant since;
  };
  std::deque<Idle> idle_;  // in the order of their return
  std::vector<Upstream*> dirty_;
  std::vector<Upstream*> delayed_;
  Instant delayed_until_{};
  std::vector<Upstream*> dead_;
  Outages outages_;
};

}  // namespace guccho::runtime
