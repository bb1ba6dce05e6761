// What a worker needs of the router port: somebody who takes the commands that other nodes must serve. router/router.h
// implements it.
#pragma once

#include "node/commands/host.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/core/exec_job.h"
#include "node/runtime/worker/core/target.h"

namespace guccho::runtime {

class Forwarder {
 public:
  // How often waiting commands look for a node; a change of the view comes before.
  static constexpr Millis kTick{20};

  enum class Way : uint8_t {
    kHere,   // as on the cluster port
    kAway,   // take() or take_exec(), unless it is only being queued
    kLater,  // dispatch it again when the connection has nothing outstanding
    kHeld,   // only from choose(): the router holds the connection, and will release it
  };

  virtual ~Forwarder() = default;

  // Whether a command may use keys of several primaries.
  virtual bool may_span() const = 0;
  // For a command of the router port. `target` is that of the queue for EXEC. With kHere its refusal holds.
  virtual Way choose(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                     Target& target, bool queueing) = 0;
  // In place of choose() while Routed::gathers holds. False: the command waits until nothing is outstanding.
  // `target` is that of the queue for EXEC.
  virtual bool may_join(const Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                        const Target& target) const = 0;
  // Takes a command over and reserves its place in the reply order.
  virtual void take(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                    const Target& target) = 0;
  virtual void take_exec(Connection& c, std::unique_ptr<ExecJob> job, const Target& target, bool watches_elsewhere) = 0;
  // choose() and take() at once, for a CommandSpec::plain.
  virtual Way take_plain(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                         Slot slot) = 0;
  // A command that was to run, or waited, at this node and cannot do so any longer: the request, a transaction's from
  // MULTI to EXEC, to be sent elsewhere.
  virtual void take_back(uint64_t client, uint64_t sequence, std::string_view request) = 0;

  // A client of the router port has subscribed or unsubscribed.
  virtual void subscription_changed(commands::SubscriptionKind kind, std::string_view name, bool added) = 0;
  // How many subscribers of other nodes get what this client publishes now. Nullopt: the router has not asked them.
  virtual std::optional<uint64_t> receivers_asked(uint64_t client, std::string_view channel) const = 0;

  // To the connection of another node that the client has named for REDIRECT. No keys: all of them.
  virtual void redirect_invalidation(const Connection& c, std::span<const std::string> keys) = 0;

  // CLIENT UNBLOCK; false when the client does not wait at another node.
  virtual bool unblock(uint64_t client, bool with_error) = 0;
  virtual bool blocks(uint64_t client) const = 0;
  virtual size_t blocked_count() const = 0;
  // Of these, the clients whose command waits at another node, which counts them too.
  virtual size_t forwarded_blocked_count() const = 0;
  // The client sends no more: its command does not wait for other clients any longer.
  virtual void client_closed(uint64_t client) = 0;
  virtual void client_gone(uint64_t client) = 0;
  virtual void rights_changed(const Connection& c) = 0;
  // This node ends soon: a client that waits at another one is to wait elsewhere.
  virtual void send_away(uint64_t client) = 0;

  // Sends what the turn collected.
  virtual void flush() = 0;
  // Whether step() has work soon: the loop then sleeps at most kTick.
  virtual bool active() const = 0;
  // Whether flush() has kept messages back: the loop then sleeps at most a millisecond.
  virtual bool has_delayed_messages() const = 0;
  virtual void step() = 0;
};

// A worker gets its router after its parts are made.
using ForwarderPtr = std::unique_ptr<Forwarder>;

}  // namespace guccho::runtime
