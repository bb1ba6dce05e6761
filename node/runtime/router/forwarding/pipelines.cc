// Sending a connection's waves, and what their replies mean.
#include "node/runtime/router/forwarding/pipelines.h"

#include <algorithm>
#include <ranges>

#include "node/base/clock.h"
#include "node/base/growth.h"
#include "node/runtime/router/forwarding/client.h"

namespace guccho::runtime {

namespace {

constexpr std::string_view kOvertakenInChain =
    "TRYAGAIN The command has no result, and a later write of the same pipeline may have been executed";
constexpr uint64_t kNextTry = uint64_t{1} << 32;
constexpr size_t kKeptEntryBytes = 1024;
constexpr size_t kKeptEntries = 4096;
// A node keeps few long replies, so a write waits for such reads instead.
constexpr size_t kLongReadBytes = 4096;
constexpr uint8_t kReadsAfterLongOne = 64;

}  // namespace

// ---- custody ----

Pipelines::Pipeline& Pipelines::pipeline_of(Connection& c) {
  if (recent_ == nullptr || &recent_->client != &c) recent_ = &pipelines_.try_emplace(c.id, c).first->second;
  return *recent_;
}

bool Pipelines::full() const {
  constexpr size_t kAlwaysAllowed = size_t{256} << 10;
  const size_t bytes = held_bytes_ + ((entries_.size() - spare_.size()) * sizeof(Entry));
  return bytes >= kAlwaysAllowed &&
         (bytes >= Lanes::kMaxHeldBytes || bytes * worker_.node().workers.size() >= memory_share(MemoryUse::kRouter));
}

Pipelines::Entry& Pipelines::make_entry() {
  if (spare_.empty()) {
    note_growth(sizeof(Entry));
    spare_.push_back(entries_.emplace_back(std::make_unique<Entry>()).get());
    spare_.back()->index = static_cast<uint32_t>(entries_.size() - 1);
  }
  Entry& entry = *spare_.back();
  spare_.pop_back();
  return entry;
}

void Pipelines::release(Entry& entry) {
  Message& message = entry.message;
  held_bytes_ -= message.request.size();
  if (message.checks_rights || message.script) message = {};
  if (message.request.capacity() > kKeptEntryBytes) std::string().swap(message.request);
  message.writes = false;
  entry.ticket = 0;
  spare_.push_back(&entry);
}

void Pipelines::drop_first(Pipeline& p) {
  release(entry_of(p.entries[p.first++]));
  if (--p.client.routed.in_pipeline == 0) --busy_;
  p.without_commit -= std::min<size_t>(p.without_commit, 1);
  if (p.first < p.entries.size() && p.first < kKeptEntries) return;
  p.entries.erase(p.entries.begin(), p.entries.begin() + static_cast<ptrdiff_t>(std::exchange(p.first, 0)));
  constexpr size_t kKeptPlaces = 64;
  if (p.entries.empty() && p.entries.capacity() > kKeptPlaces) p.entries.shrink_to_fit();
}

void Pipelines::take(Connection& c, uint64_t sequence, const commands::CommandSpec& spec,
                     std::span<const std::string_view> args, Slot slot, const Lanes::Extras& extras) {
  const bool is_only_one =
      c.routed.in_lanes + c.routed.in_pipeline == 0 && c.requests.query().size() <= resp::request_bytes(args);
  if (is_only_one && (spec.has(commands::kReadonly) || !uses_.output.has_unsafe_writes(c)))
    return uses_.lanes.take(c, sequence, spec, args, slot, extras);
  Pipeline& p = pipeline_of(c);
  Entry& e = make_entry();
  e.message.request.clear();
  append_encoded(e.message.request, args);
  e.message.describe(uses_.script_inspector, spec, args);
  e.message.client = extras.client;
  static_cast<Upcoming&>(e) = {.owner = worker_.view().slots->owner[slot.value],
                               .writes = e.message.writes,
                               .is_simple = is_simple(c, spec) && !e.message.checks_rights,
                               .is_alone = extras.awaits_invalidations,
                               .bytes = static_cast<uint32_t>(std::min<size_t>(e.message.request.size(), UINT32_MAX))};
  e.state = Entry::State::kQueued;
  e.awaits_invalidations = extras.awaits_invalidations;
  e.spans = false;
  e.slot = slot;
  e.pipeline = &p;
  e.spec = &spec;
  e.sequence = sequence;
  e.deadline.reset();
  held_bytes_ += e.message.request.size();
  if (c.routed.in_pipeline++ == 0) {
    p.routes_version = worker_.routes_version();
    ++busy_;
  }
  p.entries.push_back(&e);
  make_due(p);
}

// The lanes judge the rights of a command that has waited.
void Pipelines::rights_changed(const Connection& c) {
  const auto found = pipelines_.find(c.id);
  if (found == pipelines_.end() || c.user->unrestricted()) return;
  for (Upcoming* command : found->second.waiting()) command->is_alone = true;
}

void Pipelines::client_gone(uint64_t client) {
  const auto gone = pipelines_.extract(client);
  if (!gone) return;
  if (!gone.mapped().waiting().empty()) --busy_;
  for (Upcoming* command : gone.mapped().waiting()) release(entry_of(command));
  std::erase(due_, &gone.mapped());
  recent_ = nullptr;
}

void Pipelines::step() {
  if (!empty() || entries_.size() <= kKeptEntries) return;
  spare_ = std::vector<Entry*>();
  entries_ = std::vector<std::unique_ptr<Entry>>();
}

// ---- when a wave begins ----

void Pipelines::make_due(Pipeline& p) {
  if (p.under_way == 0 && !std::exchange(p.is_due, true)) due_.push_back(&p);
}

void Pipelines::go_on(const Connection& c) {
  make_due(pipelines_.at(c.id));
}

void Pipelines::hold_until_safe(Connection& c) {
  c.hold(Hold::kPaused);
  c.paused_command_blocks = false;
  unsafe_.push_back({.client = c.id, .since = nanos_now(), .is_held = true});
  has_new_holds_ = true;
}

void Pipelines::look_at_own_writes() {
  uses_.output.forget_awaited_writes();
  // A released connection may be held again, and is then asked about in this turn too.
  for (size_t i = 0; i < unsafe_.size();) {
    const Unsafe waiter = unsafe_[i];
    Connection* c = uses_.connections.find(waiter.client);
    if (c != nullptr && !c->closing() && uses_.output.awaits_own_writes(*c, waiter.since)) {
      ++i;
      continue;
    }
    unsafe_[i] = unsafe_.back();
    unsafe_.pop_back();
    if (c == nullptr || c->closing()) continue;
    if (!waiter.is_held) {
      Pipeline& p = pipeline_of(*c);
      p.awaits_own_writes = false;
      make_due(p);
    } else if (c->held() == Hold::kPaused) {
      c->release();
    }
  }
  has_new_holds_ = false;
}

bool Pipelines::run() {
  if (has_new_holds_) look_at_own_writes();
  if (due_.empty()) return false;
  worker_.clock().command_start = nanos_now();
  running_.swap(due_);
  for (Pipeline* p : running_) {
    advance(*p);
    p->is_due = false;
  }
  running_.clear();
  return true;
}

Wave Pipelines::plan(Pipeline& p) {
  if (std::exchange(p.routes_version, worker_.routes_version()) != worker_.routes_version()) {
    for (Upcoming* command : p.waiting()) command->owner = worker_.view().slots->owner[entry_of(command).slot.value];
  }
  const UpcomingCommands commands = p.waiting();
  // The owners of a commit would send their keyspace events in any order.
  if (p.without_commit == 0 && isolates_commands(worker_) && !is_memory_tight() &&
      worker_.config().notify_keyspace_events == 0) {
    const CommitChoice choice = choose_commit(commands, busy_);
    if (choice.pays) return {Wave::Kind::kCommit, choice.size};
    p.without_commit = choice.size;
  }
  return next_wave(commands.first(std::min(commands.size(), std::max<size_t>(p.credit, 2))));
}

void Pipelines::advance(Pipeline& p) {
  Connection& c = p.client;
  while (p.under_way == 0 && !p.waiting().empty() && c.routed.in_lanes == 0 && !p.awaits_own_writes && !c.closing()) {
    const Wave wave = plan(p);
    const UpcomingCommands commands = p.waiting().first(wave.size);
    // The log of this node keeps the order of its own writes. A lane may take its command to another node.
    const bool stays_here = wave.kind == Wave::Kind::kChain && commands.front()->owner == 0;
    if (!stays_here && std::ranges::any_of(commands, &Upcoming::writes) &&
        uses_.output.awaits_own_writes(c, worker_.clock().command_start)) {
      p.awaits_own_writes = true;
      return unsafe_.push_back({.client = c.id, .since = worker_.clock().command_start});
    }
    if (wave.kind == Wave::Kind::kAlone) {
      give_to_lane(p);
    } else if (wave.kind == Wave::Kind::kCommit) {
      begin_commit(p, wave.size);
    } else {
      send_wave(p, wave);
    }
  }
}

// ---- sending ----

void Pipelines::give_to_lane(Pipeline& p) {
  Entry& e = entry_of(p.waiting().front());
  const Lanes::Extras extras{.client = e.message.client,
                             .awaits_invalidations = e.awaits_invalidations,
                             .has_waited = true,
                             .spans = e.spans,
                             .deadline = e.deadline};
  const commands::CommandSpec& spec = *e.spec;
  const uint64_t sequence = e.sequence;
  const Slot slot = e.slot;
  // The lane may answer at once, and the client's next commands then come here.
  const std::string request = std::exchange(e.message.request, {});
  held_bytes_ -= request.size();
  drop_first(p);
  uses_.lanes.take(p.client, sequence, spec, decode(request), slot, extras);
}

bool Pipelines::run_here(Entry& e) {
  Connection& c = e.pipeline->client;
  decode(e.message.request, words_);
  reply_.clear();
  if (!e.is_simple || !c.uses().handler.run_out_of_turn(c, *e.spec, words_, e.slot, reply_)) return false;
  const uint64_t sequence = e.sequence;
  conclude(e).fill_reply(sequence, reply_.view());
  reply_.clear();
  reply_.shrink(kLongReadBytes);
  return true;
}

// Null: the command has met an obstacle.
Upstream* Pipelines::link_for(const Entry& e) {
  const Connection& c = e.pipeline->client;
  const cluster::NodeView& node = worker_.view().nodes[e.owner];
  if (node.has(bus::kFlagFail) || is_cluster_down(worker_.view()) || uses_.lanes.has_lane(e.slot)) return nullptr;
  Upstream& upstream = upstreams_.shared(node, {Purpose::kCommands, c.resp, c.db});
  return upstream.ready(node) ? &upstream : nullptr;
}

// The wave ends early at a command that meets an obstacle, and behind one whose owner takes no marks.
void Pipelines::send_wave(Pipeline& p, Wave wave) {
  wave_.assign_range(p.waiting().first(wave.size));
  const auto writes = [](const Upcoming* command) { return command->writes; };
  if (p.after_long_read != 0 && wave_.front()->owner != 0)
    wave_.erase(std::find_if(std::ranges::find_if_not(wave_, writes), wave_.end(), writes), wave_.end());
  // Reads behind the last write need no chain, since they can be repeated.
  const auto chained = static_cast<size_t>(wave_.rend() - std::ranges::find_if(wave_ | std::views::reverse, writes));
  p.began = upstreams_.now();
  p.has_broken_chain = false;
  for (size_t i = 0; i < wave_.size() && !p.client.closing(); ++i) {
    Entry& e = entry_of(wave_[i]);
    if (e.owner == 0 && run_here(e)) continue;
    Upstream* link = e.owner != 0 ? link_for(e) : nullptr;
    if (link == nullptr) return void(e.is_alone = true);
    resp::Marks marks = wave.kind == Wave::Kind::kReads && i + 1 < wave_.size() ? resp::kAsksAge : 0;
    if (i < chained && chained > 1) marks = i == 0 ? resp::kLeadsChain : resp::kFollowsInChain;
    e.message.marks = link->takes_marks() ? marks : 0;
    e.message.kept = e.writes || (i < chained && link->takes_marks() && upstreams_.retries_writes());
    if (!e.deadline) e.deadline = p.began + worker_.config().router_max_wait;
    e.state = Entry::State::kSent;
    e.ticket = (uint64_t{++tries_ | 1U << 31} * kNextTry) + e.index;
    ++p.under_way;
    attach_rights(e.message, p.client);
    link->send(e.message, false, *e.deadline, *this, e.ticket);
    if (e.message.marks != marks) return;
  }
}

// ---- a shared commit ----

void Pipelines::begin_commit(Pipeline& p, size_t size) {
  const UpcomingCommands commands = p.waiting().first(size);
  Job& job = uses_.jobs.start([this, size](Job& own) { return commit(own, size); }, &p.client,
                              entry_of(commands.front()).sequence);
  for (Upcoming* command : commands) {
    const Entry& e = entry_of(command);
    decode(e.message.request, words_);
    job.followers.push_back({e.sequence, JobCommand::of(*e.spec, words_, e.slot)});
  }
  job.set_command(std::move(job.followers.front().command));
  job.followers.pop_front();
  p.under_way = size;
}

// After a failure, each command gets its own result in a plain wave.
Steps Pipelines::commit(Job& job, size_t size) {
  constexpr size_t kLongestBackoff = size_t{1} << 16;
  const uint64_t client = job.client->id;
  Steps transaction = uses_.commit(job);
  co_await transaction;
  const bool has_failed = job.take_client() != nullptr;
  const auto found = pipelines_.find(client);
  if (found == pipelines_.end()) co_return;
  Pipeline& p = found->second;
  for (size_t i = 0; i < size && !has_failed; ++i) drop_first(p);
  p.commit_backoff = has_failed ? std::clamp(2 * p.commit_backoff, size, kLongestBackoff) : p.commit_backoff / 2;
  p.without_commit = has_failed ? p.commit_backoff : 0;
  p.under_way = 0;
  make_due(p);
}

// ---- replies ----

// Null: the try was given up.
Pipelines::Entry* Pipelines::entry_of(uint64_t ticket) const {
  const uint64_t index = ticket % kNextTry;
  return index < entries_.size() && entries_[index]->ticket == ticket ? entries_[index].get() : nullptr;
}

const Message* Pipelines::message_of(uint64_t ticket) const {
  const Entry* e = entry_of(ticket);
  return e != nullptr ? &e->message : nullptr;
}

Pipelines::Entry* Pipelines::end_try(uint64_t ticket) {
  Entry* e = entry_of(ticket);
  if (e == nullptr) return nullptr;
  e->state = Entry::State::kQueued;
  --e->pipeline->under_way;
  make_due(*e->pipeline);
  return e;
}

// The caller fills the command's place in the reply order. `entry` may be used for another command from here on.
Connection& Pipelines::conclude(Entry& entry) {
  Pipeline& p = *entry.pipeline;
  entry.state = Entry::State::kAnswered;
  while (!p.waiting().empty() && entry_of(p.waiting().front()).state == Entry::State::kAnswered) {
    drop_first(p);
    p.credit = std::min(p.credit + 2, Pipeline::kMostCredit);
  }
  return p.client;
}

void Pipelines::repeat_reads_behind(const Entry& entry) {
  Pipeline& p = *entry.pipeline;
  for (Upcoming* command : p.waiting()) {
    Entry& later = entry_of(command);
    if (later.sequence <= entry.sequence || later.state == Entry::State::kQueued) continue;
    p.credit -= std::min<size_t>(p.credit, 1);
    if (later.writes) continue;
    later.state == Entry::State::kSent ? void(--p.under_way) : p.client.replies.revoke(later.sequence);
    later.state = Entry::State::kQueued;
    later.deadline.reset();
    later.ticket = 0;
    worker_.stats().router_repeated_reads.add();
  }
  make_due(p);
}

// A command without a result must not run after a later write. Only a link that breaks can leave one.
void Pipelines::fail_overtaken(const Entry& entry) {
  while (entry.pipeline->waiting().front() != &entry) {
    Entry& earlier = entry_of(entry.pipeline->waiting().front());
    const uint64_t sequence = earlier.sequence;
    answer_error(conclude(earlier), sequence, kOvertakenInChain);
  }
}

void Pipelines::replied(uint64_t ticket, std::string_view reply, std::string_view first_error, const Upstream& from) {
  Entry* e = end_try(ticket);
  if (e == nullptr || e->pipeline->client.closing()) return;
  Pipeline& p = *e->pipeline;
  const Outcome outcome(e->message, reply, first_error);
  if (is_refusal(outcome.fault())) {
    if (outcome.fault() == Fault::kBehindFailure && p.has_broken_chain) return;
    p.has_broken_chain = reply.starts_with('-');
    e->is_alone = outcome.fault() != Fault::kBehindFailure;
    e->spans = outcome.fault() == Fault::kScriptSpans;
    return repeat_reads_behind(*e);
  }
  if (e->writes) {
    note_write(p.client, upstreams_, from.number());
    fail_overtaken(*e);
  } else {
    p.after_long_read =
        reply.size() > kLongReadBytes ? kReadsAfterLongOne : std::max<uint8_t>(p.after_long_read, 1) - 1;
    if ((e->message.marks & resp::kAsksAge) != 0 && from.unchanged_since() >= p.began) repeat_reads_behind(*e);
  }
  const uint64_t sequence = e->sequence;
  conclude(*e).fill_reply(sequence, outcome.reply());
}

void Pipelines::lost(uint64_t ticket, bool sent) {
  Entry* e = end_try(ticket);
  if (e == nullptr || e->pipeline->client.closing()) return;
  Pipeline& p = *e->pipeline;
  if (sent && e->writes && !p.has_broken_chain) {
    fail_overtaken(*e);
    const uint64_t sequence = e->sequence;
    return answer_error(conclude(*e), sequence, kUncertainWrite);
  }
  if (!e->writes) repeat_reads_behind(*e);
  e->is_alone = p.waiting().front() == e;
}

}  // namespace guccho::runtime
