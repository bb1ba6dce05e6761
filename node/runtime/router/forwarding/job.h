// A command of the router port that is more than one message to the owner of one slot: it asks several nodes, asks in
// rounds, or waits. It is a coroutine (a Procedure) and a barrier of its connection, so it need not keep an order with
// anything. When the client goes, the job ends where it is, unless it outlives the client.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <unordered_map>

#include "node/base/random.h"
#include "node/runtime/router/forwarding/job_command.h"
#include "node/runtime/router/forwarding/steps.h"
#include "node/runtime/router/links/route.h"
#include "node/runtime/router/links/upstreams.h"
#include "node/runtime/worker/connection/callers.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/waiting_clients.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/runtime/worker/execution/section_jobs.h"
#include "node/runtime/worker/lookup/locate.h"
#include "node/runtime/worker/lookup/script_inspector.h"
#include "node/runtime/worker/notify/invalidate.h"

namespace guccho::runtime {

class Jobs;

// One message of a job, and what became of it. It must stay where it is while it is under way.
struct Call {
  enum class State : uint8_t {
    kNotDone,
    kUnderWay,
    kDone,     // `reply` is the node's, which may be an error
    kRefused,  // `reply` says why
    kUnknown,  // it was sent, and no reply came
  };

  Message message;
  Route route;
  Purpose purpose = Purpose::kCommands;
  std::optional<UpstreamKind> kind = {};  // in place of `purpose` and the client's state
  std::string preface;                    // a command that goes first, and whose reply does not count
  bool asking = false;
  bool alone = false;             // on a connection of its own, where it may wait
  resp::Marks marks = 0;          // of its message, if the node takes them
  bool is_exec = false;           // it is the job's whole transaction
  Fault stops_at = Fault::kNone;  // Job::at_owners() leaves this refusal to the procedure

  State state = State::kNotDone;
  std::string reply;
  Fault fault = Fault::kNone;  // of `reply`
  NodeId node;                 // that was asked last
  // Of the Upstream, when the reply came.
  bool marked = false;
  uint64_t generation = 0;
  uint32_t upstream = 0;  // its number
  Instant unchanged_since = Instant::max();
  std::unique_ptr<Lease> lease;

  bool ok() const { return state == State::kDone && !reply.starts_with('-'); }
  // Nothing was executed, since the node has only some of the keys, or a script has found that out.
  bool keys_apart() const { return fault == Fault::kKeysApart || fault == Fault::kScriptSpans; }
};

class Job {
 public:
  // The parts of the worker that procedures may call.
  struct Uses {
    ScriptInspector& script_inspector;
    Locator& locator;
    ConnectionTable& connections;
    WaitingClients& waiting;
    Tracker& tracker;
    Executor& executor;
    SectionJobs& section_jobs;
  };
  Job(Jobs& all, uint64_t id);

  Jobs& jobs;
  WorkerState& worker;
  Upstreams& upstreams;
  const Uses& uses;

  // ---- what it is about ----
  Connection* client = nullptr;            // null: the node's own job, or answered already
  uint64_t sequence = 0;                   // place in the client's reply order
  bool outlives_client = false;            // `client` may become null at any co_await
  commands::RoutedClient routed_for = {};  // for the messages that carry the client's commands

  // Later commands of the client's pipeline that run in this job too. An answer makes the first one the job's command.
  struct Follower {
    uint64_t sequence;
    JobCommand::Ptr command;
  };
  static constexpr size_t kMaxFollowers = 15;
  std::list<Follower> followers;
  // Its own command, and those of its followers.
  std::vector<const JobCommand*> all_commands() const;
  bool takes_followers() const { return !has_begun_ && followers.size() < kMaxFollowers; }
  // A procedure that may have followers calls this first. The client's further commands then wait.
  void end_gathering();

  // For a job that runs a command in place of a lane or a script. It has no `client`.
  struct Errand {
    commands::Caller caller;
    std::vector<uint32_t> wrote_at = {};  // see Connection::Routed
  };
  std::optional<Errand> errand;

  // While this is set, the answer goes here and not to the client. It is for errands, and for a part of a command.
  std::function<void(std::string_view reply)> answer_to;

  // That of the node's own jobs is empty.
  const JobCommand& command() const {
    static const JobCommand kNone;
    return command_ ? *command_ : kNone;
  }
  // Returns the former command, whose words end with it.
  JobCommand::Ptr set_command(JobCommand::Ptr command);
  bool is_abandoned() const { return client == nullptr && !errand; }
  commands::Caller caller() const;
  // Tells an owner how long the client has been blocked.
  commands::RoutedClient place_in_line() const;
  void note_write_at(uint32_t upstream);
  uint64_t id() const { return id_; }

  // Not to be kept over a co_await.
  const cluster::View& view() const { return worker.view(); }
  // The client's command as it came.
  Call call_of_command(Slot at) const;
  // Runs a command of Where::kHome at this node, and returns its reply.
  std::string run_here(const commands::CommandSpec& command, std::span<const std::string_view> words);

  // ---- asking ----
  // Each call goes to the owner of its slot, again and again until it has waited, or its shard has been down, for
  // router-max-wait. One that is done, and a write that may be, are never sent again. A wait for a lock does not count.
  Steps at_owners(std::span<Call> calls);
  Steps at_owner(Call& call) { return at_owners({&call, 1}); }
  // Each call goes once to its `node`, unless that is suspected.
  Steps at_nodes(std::span<Call> calls, std::optional<Millis> patience);
  struct Patience {
    Millis for_silence;
    Millis for_work{0};  // while the nodes answer on the bus
  };
  Steps at_nodes(std::span<Call> calls, Patience patience);
  Steps at_node(Call& call, std::optional<Millis> patience) { return at_nodes({&call, 1}, patience); }

  struct Suspension {
    Job& job;
    bool await_ready() const { return job.missing_ == 0 && !job.sleeps_; }
    void await_suspend(std::coroutine_handle<> handle) const { job.resume_at_ = handle; }
    void await_resume() const {}
  };
  // Until the next tick, or Jobs::wake_sleepers().
  Suspension sleep();
  // Until Jobs::wake().
  Suspension await_wake();
  // Until the worker's next turn.
  Suspension yield();
  // Until the other jobs that are ready have run.
  Suspension let_others_run();
  bool is_overdue() const;
  Millis time_left() const;
  void renew_deadline() { renew_deadline(upstreams.now()); }
  void renew_deadline(Instant from) { deadline_ = from + worker.config().router_max_wait; }
  // at_owners() gives up on reads at this time, even if their node is not suspected. Instant::max() lifts the limit.
  void limit_reads(Instant until) { patient_until_ = until; }

  // ---- the end. The client's next commands run inside these ----
  void answer(std::string_view reply);
  void answer_integer(int64_t number);
  void fail(std::string_view error);
  // With its reply, or with why there is none.
  void answer(const Call& call);
  // Ends a job that came before its command. The connection dispatches the command now.
  void proceed();
  // The job ends without answers. Returns its client, unless that is gone or was answered.
  Connection* take_client();
  // The error of a call that is not ok().
  std::string failure(const Call& call) const;

  // ---- from outside ----
  bool blocks = false;   // it waits as a blocking command does
  bool endless = false;  // ... without a timeout
  // Its reply, unless a node's is on its way: CLIENT UNBLOCK came, or its user lost a right.
  std::string interruption;
  bool unblock(bool with_error);
  void rights_changed();
  void client_closed();

 private:
  friend class Jobs;

  enum class Counted : uint8_t { kNo, kHere, kAlsoAtOwner };  // as a blocked client

  void send(Call& call, const cluster::NodeView& node);
  bool prepare_retry(Call& call);
  bool find_keys_apart(Call& call);
  void judge_again();
  void extend_patience();
  void hang_up();
  std::vector<Lease*> waiting_leases() const;
  bool has_follower();
  void take_follower();
  void set_counted(Counted counted);

  const uint64_t id_;
  JobCommand::Ptr command_;
  uint64_t command_bytes_ = 0;
  MemoryReservation memory_{MemoryUse::kRouter};
  Instant deadline_;
  Instant patient_until_ = Instant::max();
  Instant works_from_{};  // from then until `works_until_`, signs of life extend `patient_until_`
  Instant works_until_{};
  bool awaits_wake_ = false;
  bool has_begun_ = false;
  bool waited_ = false;
  bool has_written_ = false;
  Counted counted_ = Counted::kNo;
  bool sleeps_ = false;
  std::vector<uint64_t> tickets_;  // of the calls that it awaits now
  size_t missing_ = 0;             // of their replies
  std::coroutine_handle<> resume_at_;
  std::optional<Steps> steps_;  // last, so that it ends first
};

// Makes a job's coroutine. The function object ends before the coroutine, so it must not be a coroutine itself.
using Procedure = std::function<Steps(Job&)>;

// Binds a procedure to the state of its layer, which outlives all jobs.
template <class State>
Procedure with_state(Steps (*procedure)(Job&, State&), State& state) {
  return [procedure, &state](Job& job) { return procedure(job, state); };
}

// The jobs of one worker. They run at the end of a turn only.
class Jobs final : public Sender {
 public:
  // `await_invalidations` answers with that reply once the invalidations of the client's writes are here.
  using DelayedAnswer = std::function<Steps(Job&, std::string reply)>;
  Jobs(WorkerState& worker, Upstreams& upstreams, const Job::Uses& uses, DelayedAnswer await_invalidations)
      : worker_(worker), upstreams_(upstreams), uses_(uses), await_invalidations_(std::move(await_invalidations)) {}

  // The caller fills in what it is about. `client` may be null.
  Job& start(const Procedure& procedure, Connection* client, uint64_t sequence);
  // Gives the client a write's reply once the invalidations that the write has caused are here. The connection is held.
  void answer_with_invalidations(Connection& c, uint64_t sequence, std::string_view reply);
  // Whether the client's next command has had the job that comes before it. See Job::proceed().
  bool take_prepared(uint64_t client) { return std::exchange(prepared_client_, 0) == client; }
  // The client's blocking command begins now, wherever it will wait.
  void note_blocking(uint64_t client) { blocked_since_[client] = upstreams_.now(); }
  // Drops the index definitions of all shards.
  Procedure drop_indexes;
  Rng& random() { return random_; }
  // Null: it has none.
  Job* of_client(uint64_t client) const;
  void client_gone(uint64_t client);
  // Whether the memory limit allows a further job that may wait for locks. `transactions` also counts those whose
  // clients have left.
  bool has_room(size_t transactions) const;
  size_t blocked_count() const { return blocked_; }
  size_t forwarded_blocked_count() const { return forwarded_blocked_; }
  void count_as_blocked(Job& job);
  void end_blocking(Job& job);

  // False: none could go on.
  bool run();
  bool has_sleepers() const { return !sleepers_.empty(); }
  void wake_sleepers();
  void wake(uint64_t id);
  void step();

  void replied(uint64_t ticket, std::string_view reply, std::string_view first_error, const Upstream& from) override;
  void lost(uint64_t ticket, bool sent) override;
  void undone(uint64_t ticket) override;
  const Message* message_of(uint64_t ticket) const override {
    const auto sent = sent_.find(ticket);
    return sent != sent_.end() ? &sent->second.call->message : nullptr;
  }

 private:
  friend class Job;

  struct Sent {
    Job* job = nullptr;
    Call* call = nullptr;
  };
  Sent end_call(uint64_t ticket);
  void remove(uint64_t id);

  WorkerState& worker_;
  Upstreams& upstreams_;
  const Job::Uses uses_;
  const DelayedAnswer await_invalidations_;
  Rng random_{random_seed()};
  MemoryReservation memory_{MemoryUse::kRouter};  // beside that of each job
  uint64_t prepared_client_ = 0;
  std::unordered_map<uint64_t, Instant> blocked_since_;  // by client
  uint64_t last_id_ = 0;                                 // of jobs and tickets
  std::unordered_map<uint64_t, std::unique_ptr<Job>> jobs_;
  std::unordered_map<uint64_t, Job*> by_client_;
  std::unordered_map<uint64_t, Sent> sent_;  // by ticket
  std::vector<uint64_t> ready_;
  std::vector<uint64_t> sleepers_;
  size_t blocked_ = 0;
  size_t forwarded_blocked_ = 0;
};

}  // namespace guccho::runtime
