// What a worker needs of the router port: somebody who takes the commands that other nodes must serve. router/router.h
// implements it.
#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "node/runtime/worker/connection.h"
#include "node/runtime/worker/parcels.h"

namespace guccho::runtime {

class Forwarder {
 public:
  // How often waiting commands look for a node; a change of the view comes before.
  static constexpr Millis kTick{20};

  virtual ~Forwarder() = default;

  // The error for a command that the router port does not offer; empty for the others.
  virtual std::string_view refusal(const commands::CommandSpec& spec) const = 0;
  // Whether commands of the slot are in custody, so that later ones must come here too.
  virtual bool busy(Slot slot) const = 0;
  // A limit is reached: the connection may have only one command under way.
  virtual bool full(const Connection& c) const = 0;

  // Takes a command over and reserves its place in the reply order.
  virtual void take(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                    Slot slot) = 0;
  virtual void take_exec(Connection& c, const commands::CommandSpec& spec, std::unique_ptr<ExecJob> job, Slot slot,
                         bool writes) = 0;
  // A command that was to run, or waited, at another worker and cannot do so any longer: the request, a transaction's
  // from MULTI to EXEC, to be sent elsewhere.
  virtual void take_back(uint64_t client, uint64_t sequence, std::string_view request) = 0;
  // A reply of another worker of this node; true when it belonged to the router. `refused`: nothing was executed.
  virtual bool take_local_reply(uint64_t client, uint64_t sequence, std::string_view reply, bool refused) = 0;

  // CLIENT UNBLOCK; false when the client does not wait at another node.
  virtual bool unblock(uint64_t client, bool with_error) = 0;
  virtual bool blocks(uint64_t client) const = 0;
  virtual size_t blocked_count() const = 0;
  virtual void client_gone(uint64_t client) = 0;
  virtual void rights_changed(const Connection& c) = 0;
  // This node ends soon: a client that waits at another one is to wait elsewhere.
  virtual void send_away(uint64_t client) = 0;

  // Sends what the turn collected.
  virtual void flush() = 0;
  // Whether step() has work soon: the loop then sleeps at most kTick.
  virtual bool active() const = 0;
  virtual void step() = 0;
};

}  // namespace guccho::runtime
