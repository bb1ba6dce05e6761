// Which way a command of the router port takes. Pure: the router supplies the facts, and acts on the choice.
#pragma once

#include <span>

#include "node/config/config.h"
#include "node/runtime/worker/core/target.h"

namespace guccho::runtime {

// Each has a procedure (forwarding/job.h).
enum class JobKind : uint8_t {
  kNone,
  kEachKey,
  kWhole,
  kBlocking,
  kWatch,
  kAcross,
  kBlockingAcross,
  kSearch,
  kFanout,
  kWriteToAll,
  kOrder,
  kPublishAtMember,
  // These come before the command.
  kFetchScript,
  kCountReceivers,
  kOpenRelay,
  kFindPorts,
};

// Facts about a command and its client that only the worker has. The choice asks for each one when it needs it.
class RouteFacts {
 public:
  struct Scripts {
    bool begin_with_locks = false;
    bool may_span = false;
  };

  virtual ~RouteFacts() = default;
  // Of a script call, or of the queue that an EXEC runs.
  virtual Scripts scripts() const = 0;
  virtual bool knows_script(std::string_view sha) const = 0;
  virtual bool has_busy_script() const = 0;
  virtual bool knows_receivers(std::string_view channel) const = 0;
  virtual bool needs_relay() const = 0;
  virtual bool knows_ports() const = 0;
  virtual bool has_lane(Slot slot) const = 0;
  virtual bool has_written_elsewhere() const = 0;
  virtual bool names_client_of_other_node() const = 0;
  virtual bool sets_shared_directive() const = 0;
  virtual bool asks_only_for_functions() const = 0;
};

struct RouteQuestion {
  const commands::Session& client;
  const commands::CommandSpec& spec;
  std::span<const std::string_view> args;
  const RouteTable& routes;
  const RouteFacts& facts;
  bool may_span = false;  // primaries
  bool is_queued = false;
  bool has_outstanding = false;
  bool is_prepared = false;  // the job that comes before it has run
};

struct RouteChoice {
  enum class Kind : uint8_t {
    kRefused,     // by the target's refusal
    kClosed,      // the connection ends without a reply
    kLater,       // when the connection has nothing outstanding
    kPrepared,    // `job` comes first, and then the choice is made again
    kQueuedHere,  // the state of this node may refuse it
    kQueuedAway,
    kMember,  // a node that is no member any more passes it on
    // The command runs now.
    kHere,
    kLane,
    kJob,
  };
  Kind kind = Kind::kHere;
  Target target = {};
  JobKind job = JobKind::kNone;

  bool runs() const { return kind >= Kind::kHere; }
};

// `target` is that of the command's keys, or of the queue for EXEC.
RouteChoice choose_route(const RouteQuestion& question, Target target);
// kNone: the command goes into a lane.
JobKind job_for(const commands::CommandSpec& spec, std::span<const std::string_view> args, const Target& target,
                bool may_span);

}  // namespace guccho::runtime
