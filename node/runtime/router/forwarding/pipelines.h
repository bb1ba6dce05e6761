// Gives each connection's commands on single slots the order of one server. docs/internals/router.md has the reasons.
//
// A connection's commands wait in its *pipeline*, and leave in waves (waves.h).
//
//   - A write takes effect only after all earlier commands have, and after their writes are safe.
//   - A reply counts only if all earlier commands have their results, and precede it. Otherwise it is revoked.
//   - A command that meets any obstacle goes on alone in its slot's lane, which knows how to wait and when to give up.
//
// A wave ends with its replies or with its link, and a transaction with its job. The wait for the connection's writes
// at this node ends as the wait of their replies does (OutputGate).
#pragma once

#include <memory>
#include <unordered_map>
#include <vector>

#include "node/runtime/router/forwarding/lanes.h"
#include "node/runtime/router/forwarding/waves.h"
#include "node/runtime/worker/connection/output_gate.h"

namespace guccho::runtime {

class Pipelines final : public Sender {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
    ConnectionTable& connections;
    OutputGate& output;
    Lanes& lanes;
    Jobs& jobs;
    Procedure commit;  // runs a job's command and its followers in one transaction, and answers all or none
  };
  Pipelines(WorkerState& worker, Upstreams& upstreams, Uses uses)
      : worker_(worker), upstreams_(upstreams), uses_(std::move(uses)) {}

  // Whether such a command can wait here although this node serves its slot.
  static bool is_simple(const Connection& c, const commands::CommandSpec& spec) {
    return (spec.plain || spec.scope == commands::Scope::kEachKey) && c.is_plain();
  }

  bool empty() const { return spare_.size() == entries_.size() && unsafe_.empty(); }
  // A connection may then have only one command here.
  bool full() const;

  // As Lanes::take().
  void take(Connection& c, uint64_t sequence, const commands::CommandSpec& spec, std::span<const std::string_view> args,
            Slot slot, const Lanes::Extras& extras);
  // Holds the connection until its writes at this node are safe.
  void hold_until_safe(Connection& c);
  // The connection's last command has left the lanes.
  void go_on(const Connection& c);
  void rights_changed(const Connection& c);
  void client_gone(uint64_t client);

  // At the end of a turn: begins the waves that are due. False: none was.
  bool run();
  // Once in each turn, before run().
  void look_at_own_writes();
  // Each tick.
  void step();

  void replied(uint64_t ticket, std::string_view reply, std::string_view first_error, const Upstream& from) override;
  void lost(uint64_t ticket, bool sent) override;
  const Message* message_of(uint64_t ticket) const override;

 private:
  struct Pipeline;
  struct Entry : Upcoming {
    enum class State : uint8_t { kQueued, kSent, kAnswered };
    State state = State::kQueued;
    bool awaits_invalidations = false;
    bool spans = false;  // a script that has asked for locks
    Slot slot;
    uint32_t index = 0;   // in entries_
    uint64_t ticket = 0;  // the index, and above it the number of its try; 0: no reply counts
    Pipeline* pipeline = nullptr;
    const commands::CommandSpec* spec = nullptr;
    uint64_t sequence = 0;  // place in the client's reply order
    std::optional<Instant> deadline;
    Message message;
  };
  struct Pipeline {
    static constexpr size_t kMostCredit = Connection::kMaxOutstanding;

    Connection& client;
    std::vector<Upcoming*> entries = {};  // those before `first` have left
    size_t first = 0;
    uint64_t routes_version = 0;  // of their owners
    size_t under_way = 0;         // commands of the wave
    Instant began{};              // of the wave
    bool has_broken_chain = false;
    bool is_due = false;
    bool awaits_own_writes = false;
    // The size of a wave. Each result adds two, and each repeated command takes one, which bounds the wasted work.
    size_t credit = kMostCredit / 4;
    size_t without_commit = 0;    // commands until the next transaction may begin
    size_t commit_backoff = 0;    // that number after the next failure
    uint8_t after_long_read = 0;  // reads for which no reply is kept

    std::span<Upcoming* const> waiting() const { return std::span(entries).subspan(first); }
  };
  struct Unsafe {
    uint64_t client = 0;
    uint64_t since = 0;  // by nanos_now()
    bool is_held = false;
  };

  static Entry& entry_of(Upcoming* command) { return static_cast<Entry&>(*command); }
  Pipeline& pipeline_of(Connection& c);
  Entry& make_entry();
  void release(Entry& entry);
  void drop_first(Pipeline& p);
  void make_due(Pipeline& p);

  void advance(Pipeline& p);
  Wave plan(Pipeline& p);
  void give_to_lane(Pipeline& p);
  void send_wave(Pipeline& p, Wave wave);
  bool run_here(Entry& entry);
  Upstream* link_for(const Entry& entry);
  void begin_commit(Pipeline& p, size_t size);
  Steps commit(Job& job, size_t size);

  Entry* entry_of(uint64_t ticket) const;
  Entry* end_try(uint64_t ticket);
  void repeat_reads_behind(const Entry& entry);
  void fail_overtaken(const Entry& entry);
  Connection& conclude(Entry& entry);

  WorkerState& worker_;
  Upstreams& upstreams_;
  const Uses uses_;
  // They are used again, with the room of their strings, so that a command allocates nothing.
  std::vector<std::unique_ptr<Entry>> entries_;
  std::vector<Entry*> spare_;
  size_t held_bytes_ = 0;
  uint32_t tries_ = 0;
  std::unordered_map<uint64_t, Pipeline> pipelines_;  // by client
  size_t busy_ = 0;                                   // of these, those with commands
  Pipeline* recent_ = nullptr;
  std::vector<Pipeline*> due_;
  std::vector<Unsafe> unsafe_;
  bool has_new_holds_ = false;  // since look_at_own_writes()
  // Scratch.
  std::vector<Pipeline*> running_;
  std::vector<Upcoming*> wave_;
  std::vector<std::string_view> words_;
  resp::Buffer reply_;
};

}  // namespace guccho::runtime
